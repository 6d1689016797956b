// The deliveries of one partition to one share group: which records are available, who holds which and
// until when, and what is settled.
//
// Invariants: a record is held by one owner at most (P7). A change that members or later leaders could
// see is written first and takes effect after: while it is being written nobody else gets the record. So
// a delivery count never falls, and what was acknowledged never comes again, whoever leads next. The
// start offset passes settled records only.
//
// The shell reads the log, calls `acquire` with what it found, writes what `takeWrite` gives, and calls
// `expire` when `nextDeadlineMs` has passed.

import type { ChoiceRules } from '../choice/choice-rules.ts'
import { ChosenDeliveries } from '../choice/chosen-deliveries.ts'
import {
  type AcknowledgedRun,
  type AcknowledgementBatch,
  acknowledgedRuns,
  RENEW,
  refused,
} from './acknowledgements.ts'
import { refusalOf, stateAfter, stateOfReleased } from './after-delivery.ts'
import { DeliveryRanges } from './delivery-ranges.ts'
import type { DeliveryRules } from './delivery-rules.ts'
import type {
  AcknowledgeOutcome,
  AcquiredRange,
  AcquireRequest,
  DeadLetters,
  StoredState,
} from './delivery-types.ts'
import { archiveGone } from './gone-records.ts'
import { acquireInOrder } from './log-order.ts'
import { advanceStart, firstAvailable, type NextRecords, nextRecords } from './next-records.ts'
import type { Change, StateWrite } from './pending-changes.ts'
import {
  ACKNOWLEDGED,
  ACQUIRED,
  ARCHIVED,
  ARCHIVING,
  AVAILABLE,
  type DeliveryRange,
  SETTLING,
  settled,
  WAITING,
  waiting,
} from './record-state.ts'
import { nextTryMs, retryGroups } from './retry-backoff.ts'
import { restore } from './stored-batches.ts'
import { WriteCycle } from './write-cycle.ts'

export class PartitionDeliveries {
  readonly #rules: DeliveryRules
  readonly #ranges: DeliveryRanges
  readonly #changes: WriteCycle
  /** The first record that is neither settled nor set aside. */
  #windowStart: number
  #deadLetters: DeadLetters[] = []
  #choice: ChosenDeliveries | null = null

  /** `nowMs` has the same clock as the times of the stored state. */
  constructor(
    rules: DeliveryRules,
    stored: StoredState,
    writtenStartOffset: number,
    nowMs: number,
  ) {
    this.#rules = rules
    this.#ranges = new DeliveryRanges(stored.startOffset)
    this.#changes = new WriteCycle(writtenStartOffset)
    this.#windowStart = stored.startOffset
    for (const each of stored.stateBatches) {
      const deadLetters = restore(this.#ranges, each, rules, nowMs)
      if (deadLetters !== null) this.#deadLetters.push(deadLetters)
    }
    this.advance()
  }

  get startOffset(): number {
    return this.#ranges.startOffset
  }

  /** The first record that was never delivered, if nothing below it is available. */
  get endOffset(): number {
    return this.#ranges.endOffset
  }

  get lockedCount(): number {
    return this.#ranges.countOf(ACQUIRED) + this.#ranges.countOf(SETTLING)
  }

  /** Records that failed and are not given to anybody yet. */
  get waitingCount(): number {
    return this.#ranges.countOf(WAITING)
  }

  /** Records that wait for the dead letter topic to take them. */
  get setAsideCount(): number {
    return this.#ranges.countOf(ARCHIVING)
  }

  get rangeCount(): number {
    return this.#ranges.rangeCount
  }

  get isWriting(): boolean {
    return this.#changes.isWriting
  }

  /** Known records that were delivered and are available again. */
  get availableCount(): number {
    return this.#ranges.countOf(AVAILABLE)
  }

  /** The choice of the next records, if it is not the order of the log. */
  get choice(): ChosenDeliveries | null {
    return this.#choice
  }

  /** Chooses by other rules from now on, with nothing known of the log yet; null: in its order. */
  chooseBy(rules: ChoiceRules | null): ChosenDeliveries | null {
    const isSame = rules === (this.#choice?.rules ?? null)
    if (isSame && this.#choice?.isOutdated !== true) return this.#choice
    const outdated = isSame ? this.#choice : null
    this.#choice = rules && new ChosenDeliveries(this.#ranges, this.#rules, rules)
    if (outdated !== null) this.#choice?.inherit(outdated)
    this.#ranges.observer = this.#choice
    return this.#choice
  }

  /** Where to read the log for the next delivery, from `minOffset` on; null if nothing may be handed out now. */
  next(minOffset = 0): NextRecords | null {
    const { lockedCount } = this
    const window = { windowStart: this.#windowStart, lockedCount, minOffset }
    return nextRecords(this.#ranges, this.#rules, window)
  }

  /** Locks what the order of the log gives the owner, of the records that were read. */
  acquire(request: AcquireRequest): AcquiredRange[] {
    const next = this.next()
    if (next === null) return []
    const acquired = acquireInOrder(this.#ranges, next, request, this.#rules)
    this.advance()
    return acquired
  }

  /** The first record that waits for a member; the end of what is known if none of that does. */
  get firstWaitingOffset(): number {
    return this.#ranges.nextAvailable(this.#windowStart) ?? this.#ranges.endOffset
  }

  /** The first record that may still be given to a member: it waits, rests or is held. */
  get firstOpenOffset(): number {
    return this.#windowStart
  }

  /** Records from the start offset on that the group is done with. */
  get doneCount(): number {
    return this.#ranges.countOf(ACKNOWLEDGED) + this.#ranges.countOf(ARCHIVED)
  }

  /** Null if nobody knows of the record: it is settled, or was never delivered. */
  deliveryOf(offset: number): DeliveryRange | null {
    return this.#ranges.rangeAt(offset)
  }

  /** The records that members would get next, at most `maxCount` below `endOffset`. */
  nextOffsets(maxCount: number, endOffset: number): number[] {
    if (this.#choice !== null) {
      const picked = this.#choice.pick(maxCount)
      this.#choice.putBack(picked)
      return picked
    }
    return firstAvailable(this.#ranges, { maxCount, endOffset })
  }

  /**
   * Gives up the records of [firstOffset, endOffset) that nobody holds. Returns their number; `finishWrite` names
   * the request when that is durable.
   */
  purge(requestId: number, firstOffset: number, endOffset: number): number {
    const count = this.#giveUp(firstOffset, endOffset, { state: ARCHIVED, requestId })
    if (count > 0 && this.#choice !== null) this.#choice.isOutdated = true
    return count
  }

  /** The record is past its time to live: it goes to the dead letters, if there are any. */
  expireRecord(offset: number): void {
    const state = this.#rules.hasDeadLetters ? ARCHIVING : ARCHIVED
    this.#giveUp(offset, offset + 1, { state, requestId: null })
  }

  /** The records are damaged: they go where members would reject them to. */
  rejectDamaged(firstOffset: number, endOffset: number): void {
    const state = this.#rules.hasDeadLetters ? ARCHIVING : ARCHIVED
    this.#giveUp(firstOffset, endOffset, { state, requestId: null, isRejected: true })
  }

  #giveUp(
    firstOffset: number,
    endOffset: number,
    outcome: Pick<Change, 'state' | 'requestId'> & { readonly isRejected?: boolean },
  ): number {
    if (firstOffset >= endOffset) return 0
    this.#ranges.extendTo(endOffset)
    let count = 0
    for (const range of [...this.#ranges.ranges(firstOffset, endOffset)]) {
      if (range.state !== AVAILABLE && range.state !== WAITING) continue
      const { firstOffset: from, endOffset: to, deliveryCount } = range
      const change = { isRejected: false, ...outcome, availableAtMs: 0 }
      this.#changes.add({ firstOffset: from, endOffset: to, deliveryCount, ...change })
      this.#ranges.set(from, to, { ...settled(SETTLING, deliveryCount), deadlineMs: 0 })
      count += to - from
    }
    return count
  }

  /** The log begins at `offset` now: what nobody holds below it is settled. */
  logStartMoved(offset: number): void {
    if (offset <= this.#ranges.startOffset) return
    const waitingOffset = this.#ranges.nextAvailable(0) ?? this.#ranges.endOffset
    if (waitingOffset < offset && this.#choice !== null) this.#choice.isOutdated = true
    if (this.#ranges.endOffset <= offset && this.#ranges.rangeCount === 0) {
      this.#ranges.startAt(offset)
      this.#windowStart = offset
      return
    }
    archiveGone(this.#ranges, this.#ranges.startOffset, offset)
    this.advance()
  }

  /** All or nothing. `requestId` is answered by `finishWrite` if the outcome is 'writing'. */
  acknowledge(
    requestId: number,
    acknowledged: {
      readonly owner: number
      readonly batches: readonly AcknowledgementBatch[]
      /** The greatest type that the request's version knows. */
      readonly maxType: number
    },
    nowMs: number,
  ): AcknowledgeOutcome {
    const runs = acknowledgedRuns(acknowledged.batches, acknowledged.maxType)
    if (!Array.isArray(runs)) return runs
    for (const run of runs) {
      const error = refusalOf(run, this.#ranges, {
        owner: acknowledged.owner,
        mayRenew: this.#rules.mayRenew,
        nowMs,
      })
      if (error !== null) {
        const message = `offsets ${run.firstOffset} to ${run.endOffset - 1} are not acquired by the member`
        return refused(error, message)
      }
    }
    const countBefore = this.#changes.waitingCount
    for (const run of runs) this.#settleRun(run, requestId, nowMs)
    return { kind: this.#changes.waitingCount === countBefore ? 'done' : 'writing' }
  }

  #settleRun({ firstOffset, endOffset, type }: AcknowledgedRun, requestId: number, nowMs: number) {
    for (const range of [...this.#ranges.ranges(firstOffset, endOffset)]) {
      if (type === RENEW) {
        const deadlineMs = nowMs + this.#rules.lockDurationMs
        this.#ranges.set(range.firstOffset, range.endOffset, { ...range, deadlineMs })
      } else {
        this.#change(range, { ...stateAfter(type, range, this.#rules), requestId }, nowMs)
      }
    }
  }

  /** Nobody gets the records until the change is written. */
  #change(
    range: DeliveryRange,
    to: Pick<Change, 'state' | 'isRejected' | 'requestId'>,
    nowMs: number,
  ): void {
    const { firstOffset, endOffset, deliveryCount } = range
    const hasBackoff = to.state === AVAILABLE && this.#rules.retryBackoffMs > 0
    for (const group of hasBackoff ? retryGroups(range) : [{ firstOffset, endOffset }]) {
      const record = { offset: group.firstOffset, deliveryCount }
      const availableAtMs = hasBackoff ? nextTryMs(record, this.#rules, nowMs) : 0
      this.#changes.add({ ...group, deliveryCount, availableAtMs, ...to })
    }
    if (range.state === ACQUIRED) {
      this.#ranges.set(firstOffset, endOffset, { ...range, state: SETTLING })
    }
  }

  #release(range: DeliveryRange, nowMs: number): void {
    const state = stateOfReleased(range, this.#rules)
    this.#change(range, { state, isRejected: false, requestId: null }, nowMs)
  }

  /** The member is gone: all that it holds is released, and returned. */
  releaseAll(owner: number, nowMs: number): DeliveryRange[] {
    const released: DeliveryRange[] = []
    for (const range of [...this.#ranges.ranges()]) {
      if (range.state !== ACQUIRED || range.owner !== owner) continue
      released.push(range)
      this.#release(range, nowMs)
    }
    return released
  }

  /** When the first lock or back-off runs out; Infinity if there is none. */
  nextDeadlineMs(): number {
    return this.#ranges.nextDeadlineMs()
  }

  /**
   * Releases the records whose locks have run out, and returns them. Those whose back-off is over are available.
   */
  expire(nowMs: number): DeliveryRange[] {
    const released: DeliveryRange[] = []
    for (const range of this.#ranges.expired(nowMs)) {
      const { firstOffset, endOffset, deliveryCount } = range
      if (range.state === WAITING) {
        this.#ranges.set(firstOffset, endOffset, settled(AVAILABLE, deliveryCount))
        continue
      }
      released.push(range)
      this.#release(range, nowMs)
    }
    return released
  }

  /** What is to be written next; null if there is nothing, or a write is under way. */
  takeWrite(): StateWrite | null {
    return this.#changes.begin(this.#ranges)
  }

  /** The write is durable, or failed for good. Returns the acknowledgements that are decided by it. */
  finishWrite(isWritten: boolean, nowMs: number): number[] {
    const requestIds = new Set<number>()
    for (const change of this.#changes.end(isWritten)) {
      if (change.requestId !== null) requestIds.add(change.requestId)
      if (isWritten) this.#apply(change, nowMs)
      else this.#undo(change, nowMs)
    }
    if (isWritten) this.advance()
    return [...requestIds]
  }

  #apply(change: Change, nowMs: number): void {
    const { firstOffset, endOffset, state, deliveryCount, isRejected, availableAtMs } = change
    const isWaiting = availableAtMs > nowMs
    this.#ranges.set(
      firstOffset,
      endOffset,
      isWaiting ? waiting(deliveryCount, availableAtMs) : settled(state, deliveryCount),
    )
    if (state === ARCHIVING) {
      this.#deadLetters.push({ firstOffset, endOffset, deliveryCount, isRejected })
    }
  }

  /** The member holds the records as before, or has lost them meanwhile. */
  #undo(change: Change, nowMs: number): void {
    if (change.requestId === null) {
      this.#changes.add(change)
      return
    }
    for (const range of [...this.#ranges.ranges(change.firstOffset, change.endOffset)]) {
      const held: DeliveryRange = { ...range, state: ACQUIRED }
      this.#ranges.set(range.firstOffset, range.endOffset, held)
      if (range.deadlineMs <= nowMs) this.#release(held, nowMs)
    }
  }

  /** Records that were set aside since the last call. */
  takeDeadLetters(): DeadLetters[] {
    const taken = this.#deadLetters
    this.#deadLetters = []
    return taken
  }

  /** The dead letter topic has the records, or the group gave it up: they are settled. */
  deadLettersDone({ firstOffset, endOffset, deliveryCount }: DeadLetters): void {
    this.#changes.add({
      firstOffset,
      endOffset,
      state: ARCHIVED,
      deliveryCount,
      availableAtMs: 0,
      isRejected: false,
      requestId: null,
    })
  }

  /** Moves the start over records that are settled; to be called after `choice` read on. */
  advance(): void {
    this.#windowStart = advanceStart(this.#ranges, this.#windowStart)
  }
}
