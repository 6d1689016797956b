// The entities and keys of client quotas, and the rules for which of them can be combined.

import { canonicalAddress, isAddress } from '../acl/address.ts'

/** The names of the entity types in the protocol. */
export const ENTITY_TYPES = ['user', 'client-id', 'ip'] as const
export type EntityType = (typeof ENTITY_TYPES)[number]

/** One or two types with their names. Null is the default for the type. */
export type QuotaEntity = ReadonlyMap<EntityType, string | null>

export const QUOTA_KEYS = {
  producer_byte_rate: { isWhole: true, ofAddresses: false },
  consumer_byte_rate: { isWhole: true, ofAddresses: false },
  /** Percent of one thread. */
  request_percentage: { isWhole: false, ofAddresses: false },
  /** Partitions created or deleted per second. */
  controller_mutation_rate: { isWhole: false, ofAddresses: false },
  connection_creation_rate: { isWhole: true, ofAddresses: true },
} as const
export type QuotaKey = keyof typeof QUOTA_KEYS

/** A unique text for an entity, whatever the order of its types and the spelling of its address. */
export function entityKey(entity: QuotaEntity): string {
  const parts = ENTITY_TYPES.map(type => {
    const name = entity.get(type)
    if (name === undefined) return 0
    return [type === 'ip' && name !== null ? canonicalAddress(name) : name]
  })
  return JSON.stringify(parts)
}

/** Returns why an entity is invalid, or null. */
export function entityProblem(pairs: readonly (readonly [string, string | null])[]): string | null {
  if (pairs.length === 0) return 'Invalid empty client quota entity'
  const seen = new Set<string>()
  for (const [type, name] of pairs) {
    if (!ENTITY_TYPES.some(known => known === type)) {
      return `Unhandled client quota entity type: ${type}`
    }
    if (seen.has(type)) return `Duplicate client quota entity type: ${type}`
    if (name === '') return `Empty ${type} not supported`
    seen.add(type)
  }
  if (!seen.has('ip')) return null
  if (seen.size > 1) return 'An ip entity cannot be combined with a user or client-id'
  const name = pairs[0]?.[1] ?? null
  return name === null || isAddress(name) ? null : `${name} is not a valid IP address`
}

/** Returns why an entity cannot have this value, or null. */
export function quotaProblem(entity: QuotaEntity, key: string, value: number): string | null {
  const keyProblem = quotaKeyProblem(entity, key)
  if (keyProblem !== null) return keyProblem
  if (!(value > 0)) return `Quota ${key} must be greater than 0`
  const rule = QUOTA_KEYS[key as QuotaKey]
  if (rule.isWhole && !Number.isSafeInteger(value)) return `Quota ${key} must be a whole number`
  if (rule.ofAddresses && value > 2 ** 31 - 1) return `Quota ${key} is too large`
  return Number.isFinite(value) ? null : `Quota ${key} must be finite`
}

export function quotaKeyProblem(entity: QuotaEntity, key: string): string | null {
  const rule = Object.hasOwn(QUOTA_KEYS, key) ? QUOTA_KEYS[key as QuotaKey] : undefined
  if (rule === undefined || rule.ofAddresses !== entity.has('ip')) {
    return `Invalid configuration key ${key}`
  }
  return null
}
