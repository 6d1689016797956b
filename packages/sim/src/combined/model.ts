// The model of the combined simulation, first half: what a run knows, and which records the partition
// must store. The second half, what each consumer must see of them, is in visibility.ts. Both are pure.
//
// Every record has a unique name in a header. Times are wall-clock milliseconds, equal on all machines.

/** The rules that the switches of a seed put in force. Null means that a feature is off. */
export interface Rules {
  deleteRetentionMs: number | null
  retentionMs: number | null
  dedup: { readonly by: 'key' | 'header'; readonly windowMs: number } | null
  ttlMs: number | null
  isOrderedByKey: boolean
  /** The number of records of one tenant that a share group may hold at a time. */
  tenantLimit: number | null
  hasDeadLetters: boolean
}

export interface Transaction {
  /** What its producer knows. */
  outcome: 'unknown' | 'committed' | 'aborted'
}

/** A record as its producer knows it. */
export interface Sent {
  readonly name: string
  readonly key: string
  /** The deduplication id, whether that is the key or a header. */
  readonly id: string
  readonly tenant: string
  readonly isTombstone: boolean
  readonly ttlMs: number | null
  /** Set for a record that went to the scheduled topic. */
  readonly dueMs: number | null
  readonly transaction: Transaction | null
  readonly sentMs: number
  ackedMs: number | null
  /** The offset in the producer's response. */
  ackedOffset: number | null
}

/** A record that was below the high watermark at some time, whatever happened to it later. */
export interface Stored {
  readonly offset: number
  readonly sent: Sent
  readonly timestamp: number
  readonly committedMs: number
  /** Whether an earlier offset has the same record. Only a redrive may cause that. */
  readonly isCopy: boolean
  /** Follows the markers in the log. */
  state: 'open' | 'committed' | 'aborted'
}

export interface DeadLetter {
  /** The offset of the record that failed. */
  readonly offset: number
  /** Empty if that record was removed before it could be copied. */
  readonly name: string
}

export interface History {
  readonly rules: Rules
  /** In the order of sending. One producer sends all plain records, so their order is that of the log. */
  readonly sent: Sent[]
  readonly stored: Stored[]
}

/** The first record that is stored and must not be, or the reverse; null if there is none. */
export function checkStorage(history: History): string | null {
  for (const sent of history.sent) {
    const stored = originalOf(history, sent)
    const problem = checkSent(history, sent, stored)
    if (problem !== null) return `${sent.name} (key ${sent.key}, id ${sent.id}) ${problem}`
  }
  return null
}

export function originalOf({ stored }: History, sent: Sent): Stored | undefined {
  return stored.find(each => each.sent === sent)
}

function checkSent(history: History, sent: Sent, stored: Stored | undefined): string | null {
  if (stored !== undefined && sent.ackedOffset !== null && sent.ackedOffset !== stored.offset) {
    return `was acknowledged at offset ${sent.ackedOffset} and is stored at ${stored.offset}`
  }
  if (sent.transaction !== null) {
    const { outcome } = sent.transaction
    if (stored === undefined) return outcome === 'committed' ? 'was committed and is lost' : null
    const agrees = outcome === 'unknown' ? stored.state !== 'open' : stored.state === outcome
    return agrees ? null : `is ${stored.state} in the log and ${outcome} for its producer`
  }
  if (sent.dueMs !== null) {
    if (stored === undefined) return 'was scheduled and never arrived'
    return stored.committedMs < sent.dueMs ? 'arrived before it was due' : null
  }
  const duplicate = isDuplicate(history, sent)
  if (stored !== undefined) return duplicate === 'yes' ? 'is a duplicate and was stored' : null
  if (duplicate !== 'no') return null
  return `is ${sent.isTombstone ? 'a tombstone' : 'no duplicate'} and was dropped`
}

/** The leader decides between sending and acknowledgement, so near the end of a window both are right. */
function isDuplicate(history: History, sent: Sent): 'yes' | 'no' | 'either' {
  const { dedup } = history.rules
  if (dedup === null || (sent.isTombstone && dedup.by === 'key')) return 'no'
  const ackedMs = sent.ackedMs ?? Number.POSITIVE_INFINITY
  const sameId = history.stored.filter(each => each.sent.id === sent.id)
  const isPlain = (each: Stored) => each.sent.transaction === null && !each.isCopy
  const place = history.sent.indexOf(sent)
  const last = sameId.findLast(each => isPlain(each) && history.sent.indexOf(each.sent) < place)
  // Redriven records and committed transactions are always stored. The window may or may not note them.
  // A tombstone ends the window of a value, and the reverse, before the outcome of its transaction is known.
  const others = sameId.filter(
    each =>
      !isPlain(each) &&
      (each.state !== 'aborted' || each.sent.isTombstone !== sent.isTombstone) &&
      each.offset > (last?.offset ?? -1) &&
      each.timestamp <= ackedMs &&
      sent.sentMs - each.committedMs <= dedup.windowMs,
  )
  const isOver = last === undefined || sent.sentMs - last.committedMs > dedup.windowMs
  // A tombstone and a value are never duplicates of each other.
  if (isOver || last.sent.isTombstone !== sent.isTombstone) {
    return others.length === 0 ? 'no' : 'either'
  }
  const mayBeForgotten = others.some(each => each.sent.isTombstone !== sent.isTombstone)
  return !mayBeForgotten && ackedMs - last.sent.sentMs < dedup.windowMs - 1 ? 'yes' : 'either'
}

/**
 * Each dead-letter record comes back once, unless its transaction was aborted. `before` and `after` are
 * what the dead-letter topic had before and after the last redrive; without a redrive both are empty.
 */
export function checkRedriven(
  { sent, stored }: History,
  before: readonly DeadLetter[],
  after: readonly DeadLetter[],
): string | null {
  const isAborted = ({ offset }: DeadLetter) =>
    stored.some(each => each.offset === offset && each.state === 'aborted')
  for (const { name } of sent) {
    const copies = stored.filter(each => each.sent.name === name && each.isCopy).length
    const least = before.filter(each => each.name === name && !isAborted(each)).length
    const most = after.filter(each => each.name === name).length
    if (copies < least) return `${name} was redriven ${least} times and arrived ${copies} times`
    if (copies > most) return `${name} was stored ${copies + 1} times after ${most} redrives`
  }
  return null
}
