// Names resources that have settings: `topic/orders`, `broker/1`, `broker` (all brokers),
// `group/billing`.
import type { ConfigResource, ConfigResourceType } from '@weir/client'
import { UsageError } from '../errors.ts'

const TYPES: ReadonlyMap<string, ConfigResourceType> = new Map<string, ConfigResourceType>([
  ['topic', 'topic'],
  ['topics', 'topic'],
  ['broker', 'broker'],
  ['brokers', 'broker'],
  ['group', 'group'],
  ['groups', 'group'],
  ['client-metrics', 'client-metrics'],
])

/** Parses a resource. Throws UsageError. */
export function parseConfigResource(text: string): ConfigResource {
  const at = text.indexOf('/')
  const type = TYPES.get(at < 0 ? text : text.slice(0, at))
  const name = at < 0 ? '' : text.slice(at + 1)
  if (type === undefined || (name === '' && type !== 'broker')) {
    throw new UsageError(
      `'${text}' is not a resource with settings: use topic/NAME, broker/ID, broker (the cluster-wide default) or group/NAME`,
    )
  }
  if (type === 'broker' && name !== '' && !/^\d+$/.test(name)) {
    throw new UsageError(`a broker id must be a number, as in broker/1, not '${text}'`)
  }
  return { type, name }
}

export function describeResource({ type, name }: ConfigResource): string {
  return name === '' ? 'all brokers' : `${type} '${name}'`
}
