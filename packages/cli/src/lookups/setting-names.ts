// Suggests the right name when a broker refuses a misspelt setting.
import {
  type Cluster,
  type ConfigResource,
  type ConfigResourceType,
  describeConfigs,
} from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { CommandError } from '../errors.ts'
import { nearest } from '../values/nearest.ts'

/** Runs `change`. Passes its error on, or throws a CommandError with a suggestion. */
export async function withSuggestion<R>(
  type: ConfigResourceType,
  names: readonly string[],
  change: () => Promise<R>,
): Promise<R> {
  try {
    return await change()
  } catch (error) {
    const isRefused =
      error instanceof KafkaError && ['INVALID_CONFIG', 'INVALID_REQUEST'].includes(error.errorName)
    const advice = isRefused ? await suggestion(type, names) : null
    if (!isRefused || advice === null) throw error
    throw new CommandError(`${error.message.replace(/\.$/, '')}: ${advice}`, error)
  }
}

/**
 * Throws a CommandError for a name that no setting has: a broker that is to forget it says that it did. Newer
 * brokers may have settings that this program does not know.
 */
export async function refuseUnknownNames(
  cluster: Cluster,
  resource: ConfigResource,
  names: readonly string[],
): Promise<void> {
  const { brokerRow } = await import('@weir/settings')
  const known = await knownNames(resource.type)
  const isStrange = (name: string) =>
    !known.includes(name) && (resource.type !== 'broker' || brokerRow(name) === undefined)
  const strange = names.filter(isStrange)
  if (known.length === 0 || strange.length === 0) return
  const { entries, error } = await describeConfigs(cluster, resource)
  const unknown = strange.find(name => !entries.some(entry => entry.name === name))
  if (error === null && unknown !== undefined) throw noSuchSetting(unknown, known)
}

export function noSuchSetting(name: string, known: readonly string[]): CommandError {
  const near = nearest(name, known)
  const advice = near === null ? '' : `: did you mean '${near}'?`
  return new CommandError(`this resource has no setting '${name}'${advice}`)
}

/** Settings whose values must not be shown. */
export async function secretsAmong(
  type: ConfigResourceType,
  names: readonly string[],
): Promise<readonly string[]> {
  if (type !== 'broker') return []
  const { brokerRow } = await import('@weir/settings')
  return names.filter(name => brokerRow(name)?.type === 'password')
}

async function suggestion(
  type: ConfigResourceType,
  names: readonly string[],
): Promise<string | null> {
  const known = await knownNames(type)
  const ofTopics = type === 'group' ? await knownNames('topic') : []
  for (const name of names) {
    if (known.includes(name)) continue
    if (ofTopics.includes(name)) return "it is a topic setting, for 'weir configs set topic/NAME'"
    const near = nearest(name, known)
    if (near !== null) return `did you mean '${near}'?`
  }
  return null
}

async function knownNames(type: ConfigResourceType): Promise<readonly string[]> {
  const { allGroupRows, allTopicRows, brokerRows } = await import('@weir/settings')
  switch (type) {
    case 'topic':
      return [...allTopicRows()].map(row => row.key)
    case 'broker':
      return [...brokerRows()].map(row => row.key)
    case 'group':
      return [...allGroupRows()].map(row => row.key)
    case 'broker-logger':
    case 'client-metrics':
      return []
  }
}
