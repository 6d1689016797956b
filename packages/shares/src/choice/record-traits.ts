// What the choice knows of a record: its key and its tenant as hashes, and its priority.

import type { RecordWalker } from '@weir/protocol'
import type { ChoiceRules } from './choice-rules.ts'

/** The hash of a record without a key, or without a tenant. */
export const NOBODY = 0
export const MAX_PRIORITY = 9

export interface RecordTraits {
  readonly key: number
  readonly tenant: number
  /** 0 to 9, higher first. */
  readonly priority: number
}

const FNV_OFFSET = 0x811c9dc5
const FNV_PRIME = 0x01000193

/** FNV-1a; never `NOBODY`. Two keys with one hash wait for each other, which breaks no promise. */
export function hashOf(bytes: Buffer, start = 0, end = bytes.length): number {
  let hash = FNV_OFFSET
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ (bytes[at] ?? 0), FNV_PRIME)
  return hash | 0 || 1
}

/** The traits of the record at which the walker stands. */
export function traitsOf(walker: RecordWalker, payload: Buffer, rules: ChoiceRules): RecordTraits {
  const { keyAt, keyLength, headerCount } = walker
  const { tenant: source, priorityHeader } = rules
  const needsKey = rules.isOrderedByKey || source.kind === 'key'
  const key = needsKey && keyLength >= 0 ? hashOf(payload, keyAt, keyAt + keyLength) : NOBODY
  let tenant = source.kind === 'key' ? key : NOBODY
  let priority = 0
  if (headerCount > 0 && source.kind === 'header') {
    const value = walker.headerValue(Buffer.from(source.name), 'last')
    if (value !== null) tenant = hashOf(value)
  }
  if (headerCount > 0 && priorityHeader !== null) {
    const value = walker.headerValue(Buffer.from(priorityHeader), 'last')
    if (value !== null) priority = priorityOf(value)
  }
  return { key: rules.isOrderedByKey ? key : NOBODY, tenant, priority }
}

/** The number as text; 0 if it is none, the nearest of 0 to 9 if it is outside. */
function priorityOf(value: Buffer): number {
  const number = Number(value.toString('latin1'))
  if (!Number.isFinite(number)) return 0
  return Math.max(0, Math.min(MAX_PRIORITY, Math.trunc(number)))
}
