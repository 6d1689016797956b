// What a partition knows about its producers: epoch, the last batches with their sequences, and
// open transactions. It follows the log: only batches in the log change it.
//
// Invariants: at most KEPT_BATCHES batches per producer, all of its current epoch and in sequence
// order; a producer with an open transaction is never removed; `firstUnstableOffset` is the first
// offset of the oldest transaction that is open, or whose marker is not below the high watermark
// yet.

import { assert } from '@weir/core'
import {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  isControl,
  isTransactional,
} from '@weir/protocol'
import type { ActiveProducer, AppendOptions, LogErrorName, TransactionGuard } from '../log-types.ts'
import type { EndMarker } from './control-batch.ts'
import type { AbortedEntry } from './transaction-index.ts'
import { type UndecidedTransaction, UnstableTransactions } from './unstable-transactions.ts'

const KEPT_BATCHES = 5
const NO_EPOCH = -1
const NO_SEQUENCE = -1
const MAX_SEQUENCE = 2147483647
/**
 * Since this transaction.version a marker has an epoch of its own, higher than that of the records.
 */
const MARKER_EPOCH_VERSION = 2

type ProducerOptions = Pick<AppendOptions, 'origin' | 'guard' | 'transactionVersion'>

export interface ProducerBatch {
  readonly firstSequence: number
  readonly lastSequence: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly timestamp: number
}

/** Plain data, which can be sent to worker threads. */
export interface ProducerEntry {
  readonly producerId: number
  producerEpoch: number
  lastTimestamp: number
  coordinatorEpoch: number
  /** -1 when no transaction is open. */
  transactionFirstOffset: number
  batches: ProducerBatch[]
}

export type ProducerCheck =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'duplicate'; readonly batch: ProducerBatch }
  | { readonly kind: 'refused'; readonly error: LogErrorName; readonly message: string }

const ACCEPTED: ProducerCheck = Object.freeze({ kind: 'accepted' })

export interface ProducerStateData {
  readonly entries: ProducerEntry[]
  /** Transactions whose marker may not be below the high watermark yet. */
  readonly undecided: UndecidedTransaction[]
}

export class ProducerState {
  readonly #producers = new Map<number, ProducerEntry>()
  /** Null until the first transaction, since most partitions never have one. */
  #unstable: UnstableTransactions | null = null

  constructor(data?: ProducerStateData) {
    if (data === undefined) return
    for (const entry of data.entries) {
      const { producerId, transactionFirstOffset } = entry
      this.#producers.set(producerId, entry)
      if (transactionFirstOffset >= 0) this.#transactions().open(producerId, transactionFirstOffset)
    }
    for (const each of data.undecided) this.#transactions().addUndecided(each)
  }

  get size(): number {
    return this.#producers.size
  }

  has(producerId: number): boolean {
    return this.#producers.has(producerId)
  }

  data(): ProducerStateData {
    return { entries: [...this.#producers.values()], undecided: this.#unstable?.undecided() ?? [] }
  }

  entries(): Iterable<ProducerEntry> {
    return this.#producers.values()
  }

  /** Infinity if the markers of all transactions are below the high watermark. */
  get firstUnstableOffset(): number {
    return this.#unstable?.firstOffset ?? Number.POSITIVE_INFINITY
  }

  /** First offset of the oldest open transaction; Infinity if there is none. */
  get firstOpenOffset(): number {
    return this.#unstable?.firstOpenOffset ?? Number.POSITIVE_INFINITY
  }

  /** Markers below this offset are final. */
  highWatermarkMoved(highWatermark: number): void {
    this.#unstable?.decideBelow(highWatermark)
  }

  /** Whether a batch with a producer id may be appended. Changes nothing. */
  check(b: Buffer, at: number, options: ProducerOptions, marker: EndMarker | null): ProducerCheck {
    const { origin } = options
    if (origin === 'replication') return ACCEPTED
    const entry = this.#producers.get(batchProducerId(b, at))
    const epoch = batchProducerEpoch(b, at)
    if (marker !== null) {
      return checkMarker(entry, epoch, marker, options.transactionVersion ?? 0)
    }
    const firstSequence = batchBaseSequence(b, at)
    const isOfTransaction = isTransactional(batchAttributes(b, at))
    if (entry === undefined) {
      return isOfTransaction ? checkGuard(entry, b, at, options.guard ?? null) : ACCEPTED
    }
    if (origin === 'client' && entry.producerEpoch === epoch) {
      const lastSequence = batchLastSequence(b, at)
      for (const batch of entry.batches) {
        if (batch.firstSequence === firstSequence && batch.lastSequence === lastSequence) {
          return { kind: 'duplicate', batch }
        }
      }
    }
    if (epoch < entry.producerEpoch) {
      return refused(
        'INVALID_PRODUCER_EPOCH',
        `producer ${entry.producerId}: epoch ${epoch}, current is ${entry.producerEpoch}`,
      )
    }
    if (isOfTransaction) {
      const check = checkGuard(entry, b, at, options.guard ?? null)
      if (check.kind !== 'accepted') return check
    }
    if (firstSequence !== NO_SEQUENCE) {
      const refusal = checkSequence(entry, epoch, firstSequence)
      if (refusal !== null) return refusal
    }
    if (entry.transactionFirstOffset >= 0 && !isOfTransaction) {
      return refused(
        'INVALID_TXN_STATE',
        `producer ${entry.producerId} has an open transaction but sent a batch without one`,
      )
    }
    return ACCEPTED
  }

  /**
   * Applies a batch of the log that has a producer id. If it is the marker of an aborted
   * transaction, returns that, with the current last stable offset.
   */
  update(b: Buffer, at: number, marker: EndMarker | null): AbortedEntry | null {
    const producerId = batchProducerId(b, at)
    const epoch = batchProducerEpoch(b, at)
    let entry = this.#producers.get(producerId)
    if (entry === undefined) {
      entry = {
        producerId,
        producerEpoch: epoch,
        lastTimestamp: batchMaxTimestamp(b, at),
        coordinatorEpoch: -1,
        transactionFirstOffset: -1,
        batches: [],
      }
      this.#producers.set(producerId, entry)
    }
    if (epoch !== entry.producerEpoch) {
      entry.producerEpoch = epoch
      entry.batches = []
    }
    entry.lastTimestamp = batchMaxTimestamp(b, at)
    if (marker !== null) return this.#applyMarker(entry, marker, batchLastOffset(b, at))
    const attributes = batchAttributes(b, at)
    if (isControl(attributes)) return null
    const firstOffset = batchBaseOffset(b, at)
    if (batchBaseSequence(b, at) !== NO_SEQUENCE) {
      if (entry.batches.length === KEPT_BATCHES) entry.batches.shift()
      entry.batches.push({
        firstSequence: batchBaseSequence(b, at),
        lastSequence: batchLastSequence(b, at),
        firstOffset,
        lastOffset: firstOffset + batchLastOffsetDelta(b, at),
        timestamp: entry.lastTimestamp,
      })
    }
    if (isTransactional(attributes) && entry.transactionFirstOffset < 0) {
      entry.transactionFirstOffset = firstOffset
      this.#transactions().open(producerId, firstOffset)
    }
    return null
  }

  /** Whether the producer has an open transaction with this epoch. */
  hasOpenTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId)
    return entry !== undefined && isOpen(entry, producerEpoch)
  }

  /**
   * Removes producers that were inactive for too long, by the log's own time. True if there were
   * any.
   */
  expire(nowMs: number, expirationMs: number): boolean {
    let hasChanged = false
    for (const entry of this.#producers.values()) {
      if (entry.transactionFirstOffset >= 0) continue
      if (nowMs - entry.lastTimestamp < expirationMs) continue
      this.#producers.delete(entry.producerId)
      hasChanged = true
    }
    return hasChanged
  }

  active(): ActiveProducer[] {
    return [...this.#producers.values()].map(entry => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionStartOffset: entry.transactionFirstOffset,
    }))
  }

  #applyMarker(entry: ProducerEntry, marker: EndMarker, offset: number): AbortedEntry | null {
    entry.coordinatorEpoch = marker.coordinatorEpoch
    const firstOffset = entry.transactionFirstOffset
    if (firstOffset < 0) return null
    assert(firstOffset <= offset, 'transaction ends before it begins', {
      firstOffset,
      offset,
    })
    entry.transactionFirstOffset = -1
    this.#transactions().end(entry.producerId, offset)
    if (marker.kind === 'commit') return null
    const lastStableOffset = Math.min(this.firstOpenOffset, offset + 1)
    return { producerId: entry.producerId, firstOffset, lastOffset: offset, lastStableOffset }
  }

  #transactions(): UnstableTransactions {
    this.#unstable ??= new UnstableTransactions()
    return this.#unstable
  }
}

function isOpen(entry: ProducerEntry, producerEpoch: number): boolean {
  return entry.transactionFirstOffset >= 0 && entry.producerEpoch === producerEpoch
}

/**
 * Requires that a transactional batch continues an open transaction, or that its guard is in force.
 */
function checkGuard(
  entry: ProducerEntry | undefined,
  b: Buffer,
  at: number,
  guard: TransactionGuard | 'unverified' | null,
): ProducerCheck {
  const producerId = batchProducerId(b, at)
  const epoch = batchProducerEpoch(b, at)
  if (guard === 'unverified' || (entry !== undefined && isOpen(entry, epoch))) return ACCEPTED
  if (guard === null || !guard.isInForce || guard.producerEpoch !== epoch) {
    return refused(
      'INVALID_TXN_STATE',
      `producer ${producerId} epoch ${epoch}: the batch is not part of an open transaction`,
    )
  }
  const firstSequence = batchBaseSequence(b, at)
  const isLate = firstSequence > guard.lowestSequence
  if (isLate || (guard.startsAtZero && entry === undefined && firstSequence > 0)) {
    return refused(
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      `producer ${producerId} epoch ${epoch}: the transaction begins with sequence ${firstSequence}, expected ${isLate ? guard.lowestSequence : 0}`,
    )
  }
  return ACCEPTED
}

function checkMarker(
  entry: ProducerEntry | undefined,
  epoch: number,
  marker: EndMarker,
  transactionVersion: number,
): ProducerCheck {
  if (entry === undefined) return ACCEPTED
  // The same epoch without a transaction means a repeated marker: the coordinator received no
  // response.
  const isPast =
    transactionVersion >= MARKER_EPOCH_VERSION &&
    epoch === entry.producerEpoch &&
    entry.transactionFirstOffset >= 0
  if (epoch < entry.producerEpoch || isPast) {
    return refused(
      'INVALID_PRODUCER_EPOCH',
      `marker of producer ${entry.producerId}: epoch ${epoch}, current is ${entry.producerEpoch}`,
    )
  }
  if (marker.coordinatorEpoch < entry.coordinatorEpoch) {
    return refused(
      'TRANSACTION_COORDINATOR_FENCED',
      `marker of producer ${entry.producerId}: coordinator epoch ${marker.coordinatorEpoch}, current is ${entry.coordinatorEpoch}`,
    )
  }
  return ACCEPTED
}

function checkSequence(
  entry: ProducerEntry,
  epoch: number,
  firstSequence: number,
): ProducerCheck | null {
  if (epoch !== entry.producerEpoch) {
    if (firstSequence === 0 || entry.producerEpoch === NO_EPOCH) return null
    return refused(
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      `producer ${entry.producerId}: new epoch ${epoch} begins with sequence ${firstSequence}`,
    )
  }
  const last = entry.batches[entry.batches.length - 1]?.lastSequence ?? NO_SEQUENCE
  if (firstSequence === last + 1 || (firstSequence === 0 && last === MAX_SEQUENCE)) return null
  return refused(
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    `producer ${entry.producerId} epoch ${epoch}: sequence ${firstSequence} after ${last}`,
  )
}

function refused(error: LogErrorName, message: string): ProducerCheck {
  return { kind: 'refused', error, message }
}
