// The model of the combined simulation, second half: what each kind of consumer must see of the stored
// records. A consumer sees nothing else, and misses a record only if a rule allows its removal by then.

import type { History, Stored } from './model.ts'

export interface Seen {
  readonly offset: number
  readonly name: string
  readonly atMs: number
}

/** What a consumer or a consumer group has received when it reaches the end of the partition. */
export interface Reading {
  readonly isCommittedOnly: boolean
  /** Whether it read the whole log at once, without a restart and faster than tombstones expire. */
  readonly isSinglePass: boolean
  readonly seen: readonly Seen[]
  readonly endOffset: number
  readonly endMs: number
}

export interface Delivery extends Seen {
  /** The broker acquired the record between this time and `atMs`. */
  readonly askedMs: number
  readonly lockedUntilMs: number
  /** Equal for two deliveries only if no broker can have lost its locks between them. */
  readonly calmPeriod: number | null
  answer: 'accept' | 'release' | 'reject' | null
  answeredMs: number
  /** When the broker confirmed the answer; Infinity if it did not. */
  confirmedMs: number
}

/** What a share group has received when its lag is 0. */
export interface Sharing {
  readonly isCommittedOnly: boolean
  /** Whether the group has the settings for order, fairness and dead letters. */
  readonly isQueue: boolean
  readonly deliveries: readonly Delivery[]
  /** The offsets that its dead-letter records name. */
  readonly deadOffsets: readonly number[]
  readonly endOffset: number
  readonly endMs: number
}

/** Timestamps are whole milliseconds. */
const ROUNDING_MS = 1

/** Whether retention or compaction may have removed the record by that time. */
function mayBeRemoved({ rules, stored }: History, record: Stored, atMs: number): boolean {
  const ageMs = atMs - record.timestamp + ROUNDING_MS
  if (rules.retentionMs !== null && ageMs >= rules.retentionMs) return true
  if (rules.deleteRetentionMs === null) return false
  if (record.state === 'aborted') return true
  if (record.sent.isTombstone && ageMs >= rules.deleteRetentionMs) return true
  return stored.some(each => replaces(each, record) && each.committedMs <= atMs)
}

function replaces(later: Stored, record: Stored): boolean {
  const isLater = later.offset > record.offset && later.state === 'committed'
  return isLater && later.sent.key === record.sent.key
}

function isExpired({ rules }: History, record: Stored, atMs: number): boolean {
  const ttlMs = record.sent.ttlMs ?? rules.ttlMs
  return ttlMs !== null && atMs - record.timestamp >= ttlMs
}

function describe({ sent, offset }: Stored): string {
  return `${sent.name} (key ${sent.key}, offset ${offset})`
}

function checkSeen(
  history: History,
  all: readonly Seen[],
  isCommittedOnly: boolean,
): string | null {
  for (const { offset, name } of all) {
    const record = history.stored.find(each => each.offset === offset)
    if (record?.sent.name !== name)
      return `got ${name} at offset ${offset}, where it was not stored`
    if (isCommittedOnly && record.state !== 'committed') {
      return `got the ${record.state} record ${describe(record)}`
    }
  }
  return null
}

function visible(history: History, consumer: Reading | Sharing): Stored[] {
  return history.stored.filter(
    ({ offset, state }) =>
      offset < consumer.endOffset && (state === 'committed' || !consumer.isCommittedOnly),
  )
}

export function checkReading(history: History, reading: Reading): string | null {
  const { seen, isSinglePass } = reading
  const wrong = checkSeen(history, seen, reading.isCommittedOnly)
  if (wrong !== null) return wrong
  let highest = -1
  const offsets = new Set<number>()
  for (const { offset } of seen) {
    const isRepeated = !isSinglePass && offsets.has(offset)
    if (offset <= highest && !isRepeated) return `got offset ${offset} after ${highest}`
    highest = Math.max(highest, offset)
    offsets.add(offset)
  }
  const records = visible(history, reading)
  for (const record of records) {
    if (offsets.has(record.offset)) {
      const last = records.findLast(each => replaces(each, record))
      if (!isSinglePass || last === undefined || offsets.has(last.offset)) continue
      if (record.state !== 'committed' || record.sent.isTombstone) continue
      return `got ${describe(record)} without the later ${describe(last)}: a deleted key is back`
    }
    const passedMs = seen.find(each => each.offset > record.offset)?.atMs ?? reading.endMs
    if (!mayBeRemoved(history, record, passedMs)) return `missed ${describe(record)}`
  }
  return null
}

export function checkSharing(history: History, sharing: Sharing): string | null {
  const wrong = checkSeen(history, sharing.deliveries, sharing.isCommittedOnly)
  if (wrong !== null) return wrong
  const records = visible(history, sharing)
  for (const record of records) {
    const problem = checkFate(history, sharing, record)
    if (problem !== null) return `${describe(record)} ${problem}`
  }
  const unknown = sharing.deadOffsets.find(
    offset => offset < sharing.endOffset && !records.some(each => each.offset === offset),
  )
  if (unknown !== undefined)
    return `has a dead-letter record for offset ${unknown}, which it cannot see`
  return sharing.isQueue ? checkChoices(history, sharing, records) : null
}

function isFinal({ answer }: Delivery): boolean {
  return answer === 'accept' || answer === 'reject'
}

function checkFate(history: History, sharing: Sharing, record: Stored): string | null {
  const own = sharing.deliveries.filter(each => each.offset === record.offset)
  const settled = own.find(each => isFinal(each) && Number.isFinite(each.confirmedMs))
  for (const { askedMs } of own) {
    if (askedMs > (settled?.confirmedMs ?? askedMs)) return 'was delivered after it was settled'
    if (isExpired(history, record, askedMs - ROUNDING_MS)) return 'was delivered after its TTL'
  }
  const hasExpired = isExpired(history, record, sharing.endMs + ROUNDING_MS)
  const isRemovable = mayBeRemoved(history, record, sharing.endMs)
  if (!own.some(isFinal) && !hasExpired && !isRemovable) return 'was skipped'
  if (!sharing.isQueue || !history.rules.hasDeadLetters) return null
  if (sharing.deadOffsets.includes(record.offset)) {
    if (settled?.answer === 'accept') return 'was accepted and has a dead-letter record'
    const hasReason = hasExpired || own.some(each => each.answer === 'reject')
    return hasReason ? null : 'has a dead-letter record without a reason'
  }
  if (settled?.answer === 'reject') return 'was rejected and has no dead-letter record'
  const mayBeAccepted = own.some(each => each.answer === 'accept')
  return mayBeAccepted || isRemovable ? null : 'was not accepted and has no dead-letter record'
}

/**
 * An acknowledgement names only the offset. If a new leader has delivered the record to the same member again,
 * a late acknowledgement of the earlier delivery ends the new one too.
 */
function answersFor(earlier: Delivery, later: Delivery, atMs: number): boolean {
  const isBetween = earlier.answeredMs > later.askedMs && earlier.answeredMs <= atMs
  return earlier !== later && earlier.offset === later.offset && isBetween
}

/** Order by key, and the limit for each tenant. */
function checkChoices(history: History, sharing: Sharing, records: Stored[]): string | null {
  const { isOrderedByKey, tenantLimit } = history.rules
  const byOffset = new Map(records.map(each => [each.offset, each]))
  for (const [index, { offset, atMs, calmPeriod }] of sharing.deliveries.entries()) {
    const record = byOffset.get(offset)
    if (record === undefined) continue
    const before = sharing.deliveries.slice(0, index)
    const waiting = records.find(
      each =>
        isOrderedByKey &&
        each.offset < offset &&
        each.sent.key === record.sent.key &&
        !before.some(one => one.offset === each.offset && isFinal(one) && one.answeredMs <= atMs) &&
        !isExpired(history, each, atMs + ROUNDING_MS) &&
        !mayBeRemoved(history, each, atMs),
    )
    if (waiting !== undefined)
      return `got ${describe(record)} before ${describe(waiting)} was settled`
    // A held record counts even after its removal from the log.
    const held = before
      .filter(each => calmPeriod !== null && each.calmPeriod === calmPeriod)
      .filter(each => Math.min(each.answeredMs, each.lockedUntilMs) > atMs)
      .filter(each => !before.some(earlier => answersFor(earlier, each, atMs)))
      .flatMap(each => byOffset.get(each.offset) ?? [])
    const ofKey = held.find(each => each.sent.key === record.sent.key)
    if (isOrderedByKey && ofKey !== undefined) {
      return `got ${describe(record)} while it held ${describe(ofKey)}`
    }
    const ofTenant = held.filter(each => each.sent.tenant === record.sent.tenant)
    if (tenantLimit !== null && ofTenant.length >= tenantLimit) {
      return `got ${describe(record)} while it held offset ${ofTenant[0]?.offset} of the same tenant`
    }
  }
  return null
}
