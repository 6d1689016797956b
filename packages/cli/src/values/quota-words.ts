// How `weir quotas` writes whom a quota is for: `user/alice`, `client/app`, `ip/10.0.0.1`,
// `user/alice,client/app` for the two together, and `user/*` for the default of all users.
import type { QuotaEntityNames, QuotaEntityType } from '@weir/client'
import { UsageError } from '../errors.ts'

const TYPES: ReadonlyMap<string, QuotaEntityType> = new Map<string, QuotaEntityType>([
  ['user', 'user'],
  ['client', 'client-id'],
  ['ip', 'ip'],
])

export const QUOTAS: ReadonlyMap<string, string> = new Map([
  ['producer_byte_rate', 'the produce rate in bytes per second'],
  ['consumer_byte_rate', 'the fetch rate in bytes per second'],
  ['request_percentage', "the share of a broker's time, in percent"],
  ['controller_mutation_rate', 'the number of partitions created or deleted per second'],
  ['connection_creation_rate', 'new connections per second (ip)'],
])

export function parseQuotaEntity(text: string): QuotaEntityNames {
  const names: Partial<Record<QuotaEntityType, string | null>> = {}
  for (const part of text.split(/,(?=(?:user|client|ip)\/)/)) {
    const slash = part.indexOf('/')
    const type = TYPES.get(part.slice(0, slash))
    const name = part.slice(slash + 1)
    if (slash < 0 || type === undefined || name === '') {
      throw new UsageError(
        `'${part}' is not a quota entity: use user/NAME, client/ID or ip/ADDRESS, with the name '*' for the default`,
      )
    }
    names[type] = name === '*' ? null : name
  }
  return names
}

export function quotaEntityWord(entity: QuotaEntityNames): string {
  return [...TYPES]
    .filter(([, type]) => entity[type] !== undefined)
    .map(([word, type]) => `${word}/${entity[type] ?? '*'}`)
    .join()
}
