// A topic partition as consumed by one share group, on the partition's leader. It reads the log for
// members, tracks their locks, writes acknowledgements to the share state, and passes dead letters
// on.
//
// An instance is valid for one leader epoch and one state epoch. After a change of leader or a
// reset it is lost: waiting requests get NOT_LEADER_OR_FOLLOWER, and the next request loads the
// durable state.

import type { Env, Timer } from '@weir/core'
import { type ErrorName, KafkaError } from '@weir/protocol'
import {
  type AcknowledgementBatch,
  PartitionDeliveries,
  type SharePartitionKey,
  type StateWrite,
} from '@weir/shares'
import type { ShareStates } from '../../coordinator/share-state/share-state-client.ts'
import type { Partition } from '../../partition/partition.ts'
import type { DeadLetterSender } from '../dead-letters/dead-letters.ts'
import type { DeliveryJournal } from './delivery-journal.ts'
import type { AcquireLimits, Delivered, FoundRecords } from './found-records.ts'
import { OldestRecord } from './oldest-record.ts'
import { OrderedReader } from './ordered-reader.ts'
import { RecordChooser } from './record-chooser.ts'
import type { ShareGroupRules } from './share-rules.ts'
import { ShareWaiters } from './share-waiters.ts'
import { initialOffset } from './start-offset.ts'
import { PartitionState } from './stored-share-state.ts'

/** How often a share partition checks that its state is in force, at most: always, and when members come. */
const VERIFY_INTERVAL_MS = 30_000
const MIN_VERIFY_INTERVAL_MS = 1_000

export interface SharePartitionParts {
  readonly key: SharePartitionKey
  readonly partition: Partition
  readonly rules: ShareGroupRules
  readonly states: ShareStates
  readonly deadLetters: DeadLetterSender
  /** Called when the share partition must no longer be used. */
  readonly onLost: (share: SharePartition) => void
  readonly journal: DeliveryJournal
}

interface PendingAcknowledgement {
  readonly resolve: (error: ErrorName | null) => void
}

export class SharePartition {
  readonly key: SharePartitionKey
  readonly partition: Partition
  readonly leaderEpoch: number
  readonly rules: ShareGroupRules
  /** Resolves after loading: to null, or to the error. */
  readonly loaded: Promise<ErrorName | null>
  /** The number of expired locks, for the metrics. */
  expiredCount = 0
  readonly oldest: OldestRecord
  /** The requests that wait for records. */
  readonly waiters: ShareWaiters
  /** The last deliveries, for administrators. */
  readonly journal: DeliveryJournal
  readonly #env: Env
  readonly #parts: SharePartitionParts
  readonly #state: PartitionState
  #deliveries: PartitionDeliveries | null = null
  #reader: OrderedReader | null = null
  #chooser: RecordChooser | null = null
  #isClosed = false
  #verifiedMs: number
  #verifyAfterMs = VERIFY_INTERVAL_MS
  #timer: Timer | null = null
  #timerDeadlineMs = Number.POSITIVE_INFINITY
  #nextRequestId = 1
  readonly #pending = new Map<number, PendingAcknowledgement>()

  constructor(env: Env, parts: SharePartitionParts) {
    this.#env = env
    this.#parts = parts
    this.key = parts.key
    this.partition = parts.partition
    this.leaderEpoch = parts.partition.leaderEpoch
    this.rules = parts.rules
    this.waiters = new ShareWaiters(parts.partition)
    this.#state = new PartitionState(env, parts.states, parts.key, parts.partition.leaderEpoch)
    this.oldest = new OldestRecord(env, this)
    this.journal = parts.journal
    this.#verifiedMs = env.clock.monotonicMs()
    this.loaded = this.#load()
    env.log.background(this.loaded, 'load of a share partition')
  }

  get deliveries(): PartitionDeliveries | null {
    return this.#deliveries
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Whether no member holds or waits for records here. */
  get isIdle(): boolean {
    const deliveries = this.#deliveries
    const isBusy = deliveries !== null && (deliveries.lockedCount > 0 || deliveries.isWriting)
    return !isBusy && this.#pending.size === 0 && this.waiters.count === 0
  }

  async #load(): Promise<ErrorName | null> {
    const { key, partition } = this.#parts
    const { clock } = this.#env
    try {
      const stored = await this.#state.read()
      const startOffset =
        stored.startOffset >= 0
          ? stored.startOffset
          : await initialOffset(this.#env, partition, this.rules)
      if (this.#isClosed) return 'NOT_LEADER_OR_FOLLOWER'
      const state = { startOffset, stateBatches: stored.stateBatches }
      const nowMs = clock.monotonicMs()
      const deliveries = new PartitionDeliveries(this.rules, state, stored.startOffset, nowMs)
      this.#deliveries = deliveries
      this.#reader = new OrderedReader(clock, partition, deliveries, this.waiters)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#env.log.debug('a share partition could not be loaded', { ...key, error })
      this.#lose()
      return isFenced(error.errorName) ? 'NOT_LEADER_OR_FOLLOWER' : error.errorName
    }
    this.#sendDeadLetters()
    this.#settle()
    this.waiters.news()
    return null
  }

  /** Records that no member has got, or that were given back. */
  get waitingCount(): number {
    const deliveries = this.#deliveries
    if (deliveries === null) return 0
    const { startOffset, doneCount, lockedCount, waitingCount, setAsideCount } = deliveries
    const others = doneCount + lockedCount + waitingCount + setAsideCount
    return Math.max(0, this.partition.endOffsetOf(this.rules.view) - startOffset - others)
  }

  /** Returns null if this broker may serve the group here. */
  check(): ErrorName | null {
    if (this.#isClosed) return 'NOT_LEADER_OR_FOLLOWER'
    return this.partition.checkLeader(-1)
  }

  /**
   * Reads the records that a member could get next, or returns null if there are none. The result
   * is synchronous if the records are in memory.
   */
  find(limits: AcquireLimits): FoundRecords | null | Promise<FoundRecords | null> {
    const deliveries = this.#deliveries
    if (deliveries === null) return null
    this.#verifyState()
    this.#followLogStart(deliveries)
    if (this.rules.isPaused) return null
    const chooser = this.#chooserNow(deliveries)
    if (chooser !== null) return chooser.find(limits)
    return this.#reader?.find(limits, this.rules.view) ?? null
  }

  /**
   * A group can be reset while sessions of former members are still open. The next write would notice it, but
   * the old state may leave nothing to write.
   */
  onMemberBegins(): void {
    this.#verifyAfterMs = MIN_VERIFY_INTERVAL_MS
    this.#verifyState()
  }

  #verifyState(): void {
    const nowMs = this.#env.clock.monotonicMs()
    if (this.#deliveries === null || nowMs - this.#verifiedMs < this.#verifyAfterMs) return
    this.#verifiedMs = nowMs
    this.#verifyAfterMs = VERIFY_INTERVAL_MS
    const checked = this.#state.isInForce().then(isInForce => {
      if (!isInForce) this.#lose()
    })
    this.#env.log.background(checked, 'check of a share state')
  }

  /** What was deleted is settled, also for those who only look at the state: until consumed, and the lag. */
  #followLogStart(deliveries: PartitionDeliveries): void {
    const { startOffset } = deliveries
    deliveries.logStartMoved(this.partition.log.logStartOffset)
    if (deliveries.startOffset > startOffset) this.#settle()
  }

  /** The settings may have changed. */
  #chooserNow(deliveries: PartitionDeliveries): RecordChooser | null {
    // Records with a time to live have to be looked at one by one.
    const isPlain = this.partition.config.ttlMs === Number.POSITIVE_INFINITY
    const choice = deliveries.chooseBy(this.rules.choice ?? (isPlain ? null : this.rules.logOrder))
    if (choice === (this.#chooser?.choice ?? null)) return this.#chooser
    this.#chooser?.close()
    this.#chooser =
      choice &&
      new RecordChooser(this.#env, {
        groupId: this.key.groupId,
        partition: this.partition,
        rules: this.rules,
        deliveries,
        choice,
        waiters: this.waiters,
        onProgress: () => {
          this.#settle()
          this.waiters.news()
        },
      })
    return this.#chooser
  }

  /** Looks at all records ahead, if the group chooses among them. */
  async readAhead(): Promise<void> {
    const chooser = this.#deliveries && this.#chooserNow(this.#deliveries)
    await chooser?.readAhead()
  }

  /** The rules have changed: what members wait for may be there now. */
  onRulesChanged(): void {
    this.waiters.news()
  }

  /** Gives up records that nobody holds. Resolves to their number when that is durable. */
  async purge(
    ranges: readonly { readonly firstOffset: number; readonly endOffset: number }[],
  ): Promise<number> {
    const requestId = this.#nextRequestId++
    let count = 0
    for (const { firstOffset, endOffset } of ranges) {
      count += this.#deliveries?.purge(requestId, firstOffset, endOffset) ?? 0
    }
    if (count === 0) return 0
    const result = this.#result(requestId)
    this.#settle()
    const error = await result
    if (error !== null) throw new KafkaError(error, 'the records could not be purged')
    return count
  }

  #result(requestId: number): Promise<ErrorName | null> {
    return new Promise(resolve => this.#pending.set(requestId, { resolve }))
  }

  /** Locks records that were found. */
  acquire(found: FoundRecords, limits: AcquireLimits): Delivered {
    const deliveries = this.#deliveries
    if (deliveries === null) return { acquired: [], records: [], bytes: 0 }
    const takenBefore = deliveries.endOffset - deliveries.availableCount
    const { acquired, records } = found.lock(limits)
    // Only markers and aborted records were there: those who wait have to look behind them.
    const isEmpty = acquired.length === 0
    if (isEmpty && deliveries.endOffset - deliveries.availableCount > takenBefore) {
      this.waiters.news()
    }
    this.journal.note('delivered', limits.owner, acquired)
    let bytes = 0
    for (const each of records) bytes += each.length
    this.#settle()
    return { acquired, records, bytes }
  }

  /**
   * Resolves when the acknowledgements are durable: to null, or to the reason why they are invalid.
   */
  acknowledge(
    owner: number,
    batches: readonly AcknowledgementBatch[],
    maxType: number,
  ): Promise<ErrorName | null> | ErrorName | null {
    const deliveries = this.#deliveries
    if (deliveries === null) return 'INVALID_RECORD_STATE'
    const requestId = this.#nextRequestId++
    const acknowledged = { owner, batches, maxType }
    const nowMs = this.#env.clock.monotonicMs()
    const outcome = deliveries.acknowledge(requestId, acknowledged, nowMs)
    if (outcome.kind === 'refused') return outcome.error
    this.journal.noteAcknowledged(owner, batches)
    if (outcome.kind === 'done') {
      this.#armTimer()
      return null
    }
    const result = this.#result(requestId)
    this.#settle()
    return result
  }

  /** Releases all records of a member that is gone. */
  releaseAll(owner: number): void {
    const released = this.#deliveries?.releaseAll(owner, this.#env.clock.monotonicMs()) ?? []
    if (released.length === 0) return
    this.journal.noteReleased('left', released)
    this.#settle()
  }

  /** Writes pending changes and sets the timer for the next lock or back-off to expire. */
  #settle(): void {
    const write = this.#deliveries?.takeWrite() ?? null
    if (write !== null) this.#env.log.background(this.#write(write), 'write of a share state')
    this.#armTimer()
  }

  async #write(write: StateWrite): Promise<void> {
    const error = await this.#state.write(write)
    if (this.#isClosed) return
    if (error !== null && (isFenced(error) || error === 'INVALID_REQUEST')) this.#lose()
    else this.#finishWrite(error)
  }

  #finishWrite(error: ErrorName | null): void {
    const deliveries = this.#deliveries
    if (deliveries === null) return
    const nowMs = this.#env.clock.monotonicMs()
    for (const requestId of deliveries.finishWrite(error === null, nowMs)) {
      this.#pending.get(requestId)?.resolve(error)
      this.#pending.delete(requestId)
    }
    this.#sendDeadLetters()
    this.#settle()
    this.waiters.news()
  }

  #sendDeadLetters(): void {
    for (const letters of this.#deliveries?.takeDeadLetters() ?? []) {
      this.#parts.deadLetters.send(this, letters, sent => {
        if (this.#isClosed) return
        this.#deliveries?.deadLettersDone(sent)
        this.#settle()
      })
    }
  }

  #armTimer(): void {
    const deadlineMs = this.#deliveries?.nextDeadlineMs() ?? Number.POSITIVE_INFINITY
    // A timer that fires too early finds nothing to do and sets the next one.
    if (this.#isClosed || deadlineMs >= this.#timerDeadlineMs) return
    this.#timer?.cancel()
    this.#timerDeadlineMs = deadlineMs
    const delayMs = Math.max(0, deadlineMs - this.#env.clock.monotonicMs())
    this.#timer = this.#env.clock.after(delayMs, () => this.#onTimer())
  }

  #onTimer(): void {
    this.#timer = null
    this.#timerDeadlineMs = Number.POSITIVE_INFINITY
    const availableCount = this.#deliveries?.availableCount ?? 0
    const expired = this.#deliveries?.expire(this.#env.clock.monotonicMs()) ?? []
    for (const range of expired) this.expiredCount += range.endOffset - range.firstOffset
    this.journal.noteReleased('expired', expired)
    this.#settle()
    if ((this.#deliveries?.availableCount ?? 0) > availableCount) this.waiters.news()
  }

  #lose(): void {
    if (this.#isClosed) return
    this.close()
    this.#parts.onLost(this)
  }

  /** Clears everything in memory. The durable share state remains. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#timer?.cancel()
    this.#chooser?.close()
    for (const { resolve } of this.#pending.values()) resolve('NOT_LEADER_OR_FOLLOWER')
    this.#pending.clear()
    this.waiters.close()
  }
}

function isFenced(error: ErrorName): boolean {
  return error === 'FENCED_LEADER_EPOCH' || error === 'FENCED_STATE_EPOCH'
}
