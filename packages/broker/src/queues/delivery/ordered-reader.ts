// Reads the log of one partition for the members of a share group, in its order.
//
// Members read at the same time, but never the same records, which only one of them would get: each begins behind
// what the others are reading.

import type { Clock } from '@weir/core'
import type { ReadOutcome } from '@weir/log'
import type { NextRecords, PartitionDeliveries } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { ReadView } from '../../partition/partition-types.ts'
import {
  type AcquireLimits,
  type FoundRecords,
  foundInOrder,
  type ReadRecords,
} from './found-records.ts'
import type { ShareWaiters } from './share-waiters.ts'

/** The minimum size of a read, so that the size of records can be estimated. */
const MIN_READ_BYTES = 64 * 1024
const FIRST_RECORD_BYTES = 1024
/** Batches differ in size: a read asks for a little more than the estimate. */
const SPARE = 1 / 16

/** What a member is reading, or has read and not locked yet. */
interface Turn {
  readonly fromOffset: number
  /** Exclusive; a guess until the records are there. */
  endOffset: number
}

export class OrderedReader {
  readonly #clock: Clock
  readonly #partition: Partition
  readonly #deliveries: PartitionDeliveries
  readonly #waiters: ShareWaiters
  readonly #turns = new Set<Turn>()
  #recordBytes = FIRST_RECORD_BYTES

  constructor(
    clock: Clock,
    partition: Partition,
    deliveries: PartitionDeliveries,
    waiters: ShareWaiters,
  ) {
    this.#clock = clock
    this.#partition = partition
    this.#deliveries = deliveries
    this.#waiters = waiters
  }

  /** Null if there is nothing for this member now. Throws and rejects with KafkaError. */
  find(limits: AcquireLimits, view: ReadView): FoundRecords | null | Promise<FoundRecords | null> {
    const next = this.#next()
    if (next === null || next.fromOffset >= this.#partition.endOffsetOf(view)) {
      this.#waiters.nothingLeft()
      return null
    }
    const { fromOffset } = next
    const wantedBytes = Math.max(MIN_READ_BYTES, limits.maxRecords * this.#recordBytes)
    const maxBytes = Math.floor(Math.min(limits.maxBytes, wantedBytes * (1 + SPARE)))
    const read = { fetchOffset: fromOffset, maxBytes, minOneBatch: true, view }
    const count = Math.min(limits.maxRecords, Math.ceil(maxBytes / this.#recordBytes))
    const turn = { fromOffset, endOffset: fromOffset + count }
    this.#turns.add(turn)
    this.#waiters.found()
    const outcome = this.#partition.read(read)
    if (!(outcome instanceof Promise)) return this.#found(outcome, turn)
    return outcome.then(each => this.#found(each, turn))
  }

  /** The first records that nobody is reading. */
  #next(): NextRecords | null {
    let next = this.#deliveries.next()
    for (;;) {
      const offset = next?.fromOffset ?? -1
      const other = [...this.#turns].find(
        each => each.fromOffset <= offset && offset < each.endOffset,
      )
      if (other === undefined) return next
      next = this.#deliveries.next(other.endOffset)
    }
  }

  #found(outcome: ReadOutcome, turn: Turn): FoundRecords | null {
    let found: ReadRecords | null = null
    try {
      found = foundInOrder(outcome, (spans, { owner, maxRecords, isExact, batchSize }) => {
        const { fromOffset } = turn
        const nowMs = this.#clock.monotonicMs()
        const request = { owner, maxRecords, isExact, batchSize, nowMs, fromOffset, spans }
        return this.#deliveries.acquire(request)
      })
    } finally {
      if (found === null) this.#endTurn(turn)
    }
    if (found === null) return null
    turn.endOffset = Math.min(turn.endOffset, found.endOffset)
    return this.#withTurn(found, turn)
  }

  /** The turn ends when the records are locked, or given back without that. */
  #withTurn(found: ReadRecords, turn: Turn): FoundRecords {
    return {
      bytes: found.bytes,
      lock: limits => {
        const delivered = found.lock(limits)
        this.#estimate(delivered.records, delivered.acquired)
        this.#endTurn(turn)
        return delivered
      },
      release: () => {
        found.release()
        this.#endTurn(turn)
      },
    }
  }

  #estimate(
    records: readonly Buffer[],
    acquired: readonly { readonly firstOffset: number; readonly lastOffset: number }[],
  ): void {
    let bytes = 0
    for (const each of records) bytes += each.length
    let count = 0
    for (const { firstOffset, lastOffset } of acquired) count += lastOffset - firstOffset + 1
    if (count > 0) this.#recordBytes = (3 * this.#recordBytes + bytes / count) / 4
  }

  #endTurn(turn: Turn): void {
    if (this.#turns.delete(turn)) this.#waiters.settled()
  }
}
