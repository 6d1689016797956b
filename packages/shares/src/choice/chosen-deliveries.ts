// The deliveries of a group that does not take records in the order of the log. All records ahead are read once
// and queued by their traits; what the group's members hold, and what becomes of it, stays with the ranges.
//
// Invariant: the ranges decide. A record that the queue offers is given only if it is available there, so that
// a mistake in the choice can never give it to two members.

import { batchPayload, RecordWalker } from '@weir/protocol'
import type { DeliveryRanges, RangeObserver } from '../delivery/delivery-ranges.ts'
import type { DeliveryRules } from '../delivery/delivery-rules.ts'
import { type AcquiredRange, addAcquired, type LogSpan } from '../delivery/delivery-types.ts'
import { archiveGone } from '../delivery/gone-records.ts'
import { maxTogether } from '../delivery/next-records.ts'
import {
  ACQUIRED,
  ARCHIVING,
  AVAILABLE,
  isFinal,
  type RecordState,
  SETTLING,
  WAITING,
} from '../delivery/record-state.ts'
import type { ChoiceRules } from './choice-rules.ts'
import { RecordQueue, type TenantRecords } from './record-queue.ts'
import { NOBODY, type RecordTraits, traitsOf } from './record-traits.ts'

/** The decompressed size of one batch, at most. */
const MAX_PAYLOAD_BYTES = 256 * 1024 * 1024
/**
 * With more ranges than this the group is led back to the order of the log: what is settled far ahead of the
 * first waiting record has to be remembered.
 *
 * @limit Queues | Separate ranges of settled and waiting records in one partition of a fair, ordered or prioritized queue | ranges | The oldest records are delivered first until there are fewer.
 */
export const MAX_RANGES = 200_000

const NO_TRAITS: RecordTraits = { key: NOBODY, tenant: NOBODY, priority: 0 }

/** A batch with its bytes. */
export interface ReadableSpan extends LogSpan {
  readonly chunk: Buffer
  readonly position: number
}

export class ChosenDeliveries implements RangeObserver {
  readonly rules: ChoiceRules
  readonly #ranges: DeliveryRanges
  readonly #deliveryRules: DeliveryRules
  readonly #queue: RecordQueue
  readonly #walker = new RecordWalker()
  /** The traits of records that were held when this choice replaced an outdated one. */
  readonly #inherited = new Map<number, RecordTraits>()
  #scannedOffset: number
  /**
   * Set when waiting records were purged or deleted. The queue would find that when their turn comes, which may be
   * never: a new one has to be made.
   */
  isOutdated = false

  constructor(ranges: DeliveryRanges, deliveryRules: DeliveryRules, rules: ChoiceRules) {
    this.rules = rules
    this.#ranges = ranges
    this.#deliveryRules = deliveryRules
    this.#queue = new RecordQueue(rules)
    this.#scannedOffset = ranges.startOffset
  }

  /** Keeps the keys and tenants of held records, which the log may no longer have. */
  inherit(outdated: ChosenDeliveries): void {
    for (const [offset, traits] of outdated.#inherited) {
      if (offset >= outdated.scannedOffset) this.#inherited.set(offset, traits)
    }
    for (const [offset, traits] of outdated.#queue.held()) this.#inherited.set(offset, traits)
  }

  /** The records below are known. */
  get scannedOffset(): number {
    return Math.max(this.#scannedOffset, this.#ranges.startOffset)
  }

  /** Records of the queue: waiting, held, or resting after a failure. */
  get pendingCount(): number {
    return this.#queue.size
  }

  /** No more records are looked at until some of these are settled. */
  get isFull(): boolean {
    return this.#queue.size >= this.rules.maxPending
  }

  /** Whether so much is settled ahead that the oldest record comes first. */
  get isCrowded(): boolean {
    return this.#ranges.rangeCount >= MAX_RANGES
  }

  /** Queues the records of the next batch of the log. Throws RecordsError at damage. */
  scan(span: ReadableSpan): void {
    const from = this.scannedOffset
    const endOffset = span.lastOffset + 1
    if (endOffset <= from) return
    let expectedOffset = from
    if (span.isDeliverable) {
      const payload = batchPayload(span.chunk, span.position, MAX_PAYLOAD_BYTES)
      const walker = this.#walker
      walker.reset(payload, 0, payload.length)
      while (walker.next()) {
        const offset = span.firstOffset + walker.offsetDelta
        if (offset < from) continue
        this.#skip(expectedOffset, offset)
        expectedOffset = offset + 1
        this.#add(offset, payload)
      }
    }
    // Markers, aborted records, and what compaction removed.
    this.#skip(expectedOffset, endOffset)
    this.#scannedOffset = endOffset
  }

  /** No record is there any more. What members hold, or what rests, comes once more, and is found gone. */
  #skip(firstOffset: number, endOffset: number): void {
    if (firstOffset >= endOffset) return
    archiveGone(this.#ranges, firstOffset, endOffset)
    for (const range of this.#ranges.ranges(firstOffset, endOffset)) {
      const isResting = range.state === WAITING
      if (!isResting && range.state !== ACQUIRED && range.state !== SETTLING) continue
      for (let offset = range.firstOffset; offset < range.endOffset; offset++) {
        this.#queue.addUnderWay(offset, this.#inherited.get(offset) ?? NO_TRAITS, !isResting)
      }
    }
  }

  #add(offset: number, payload: Buffer): void {
    const state = this.#stateOf(offset)
    if (state === AVAILABLE) {
      this.#queue.add(offset, traitsOf(this.#walker, payload, this.rules))
    } else if (state === ACQUIRED || state === SETTLING || state === WAITING) {
      const traits = traitsOf(this.#walker, payload, this.rules)
      this.#queue.addUnderWay(offset, traits, state !== WAITING)
    }
  }

  #stateOf(offset: number): RecordState {
    if (offset >= this.#ranges.endOffset) return AVAILABLE
    return this.#ranges.rangeAt(offset)?.state ?? ACQUIRED
  }

  /**
   * The offsets of the next records, in the order of the choice. Nobody else is offered them until they are
   * acquired or put back.
   */
  pick(maxRecords: number): number[] {
    const room = this.#deliveryRules.maxRecordLocks - this.#queue.heldCount
    const maxCount = Math.min(maxRecords, room)
    const offsets: number[] = []
    // A record that failed often may end its member: it comes alone.
    const isWanted = (offset: number) => offsets.length === 0 || !this.#isSuspicious(offset)
    while (offsets.length < maxCount) {
      const offset = this.isCrowded ? this.#queue.pickOldest() : this.#queue.pick(isWanted)
      if (offset === null) break
      if (!this.#isAvailable(offset)) {
        this.#passOver(offset)
        continue
      }
      if (!isWanted(offset)) {
        this.#queue.returned(offset)
        break
      }
      offsets.push(offset)
      if (this.#isSuspicious(offset)) break
    }
    return offsets
  }

  #isSuspicious(offset: number): boolean {
    const range = this.#ranges.rangeAt(offset)
    return range !== null && maxTogether(range, this.#deliveryRules) < Number.POSITIVE_INFINITY
  }

  #isAvailable(offset: number): boolean {
    return offset >= this.#ranges.startOffset && this.#stateOf(offset) === AVAILABLE
  }

  /**
   * Somebody else has taken the picked record, to give it up or by the order of the log. It may come back: the queue
   * forgets it only when the group is done with it, and hears of the rest by `onRangeChange`.
   */
  #passOver(offset: number): void {
    const state = offset < this.#ranges.startOffset ? null : this.#stateOf(offset)
    if (state === null || isFinal(state) || state === ARCHIVING) this.#queue.done(offset)
    else if (state === WAITING) this.#queue.rests(offset)
  }

  tenants(): IterableIterator<TenantRecords> {
    return this.#queue.tenants()
  }

  putBack(offsets: readonly number[]): void {
    for (const offset of offsets) {
      if (this.#isAvailable(offset)) this.#queue.returned(offset)
      else this.#passOver(offset)
    }
  }

  /** Picked records that are no longer in the log. */
  gone(offsets: readonly number[]): void {
    for (const offset of offsets) archiveGone(this.#ranges, offset, offset + 1)
  }

  /** Locks picked records for their owner. `offsets` ascend. */
  acquire(owner: number, offsets: readonly number[], nowMs: number): AcquiredRange[] {
    const acquired: AcquiredRange[] = []
    const deadlineMs = nowMs + this.#deliveryRules.lockDurationMs
    for (const offset of offsets) {
      if (!this.#isAvailable(offset)) {
        this.#passOver(offset)
        continue
      }
      this.#ranges.extendTo(offset + 1)
      const deliveryCount = (this.#ranges.rangeAt(offset)?.deliveryCount ?? 0) + 1
      this.#ranges.set(offset, offset + 1, { state: ACQUIRED, deliveryCount, owner, deadlineMs })
      const taken = { firstOffset: offset, lastOffset: offset, deliveryCount }
      addAcquired(acquired, taken, Number.POSITIVE_INFINITY)
    }
    return acquired
  }

  onRangeChange(firstOffset: number, endOffset: number, state: RecordState): void {
    if (state === ACQUIRED || state === SETTLING || this.#queue.underWayCount === 0) return
    for (const offset of this.#queue.underWay(firstOffset, endOffset)) {
      if (state === WAITING) this.#queue.rests(offset)
      else if (state === AVAILABLE) this.#queue.returned(offset)
      else this.#queue.done(offset)
    }
  }
}
