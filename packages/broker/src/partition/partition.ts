// One partition on one broker: its leader, its high watermark, and the requests that wait for it.
//
// Invariants: highWatermark <= written offset of every ISR member; the leader counts its own
// written offset; the high watermark moves only while the ISR has min.insync.replicas members; a
// log that is being truncated has no leader on this broker. Appends are synchronous: they succeed
// or are refused at once. Acknowledgements are sent when a write completes and when the high
// watermark moves. Only reads from disk and truncations await anything.

import type { PartitionImage } from '@weir/controller'
import { assert, type Env } from '@weir/core'
import type {
  AppendOptions,
  AppendOutcome,
  Log,
  LogFailure,
  LogListener,
  ReadOutcome,
} from '@weir/log'
import type { ErrorName, RecordValidationOptions } from '@weir/protocol'
import { AppendQueue } from './append-queue.ts'
import { DedupWindow } from './dedup-window.ts'
import type { FollowerFetch } from './follower-state.ts'
import { type LeaderOptions, LeaderState } from './leader-state.ts'
import { LowWatermark } from './low-watermark.ts'
import { isThrottled, type PartitionConfig, validationOptions } from './partition-config.ts'
import type {
  AppendRefusal,
  FollowerListener,
  PartitionOptions,
  PartitionRead,
  PartitionStart,
  ReadView,
} from './partition-types.ts'
import { PartitionWatchers } from './partition-watchers.ts'
import { type AckWaiter, PendingAcks } from './pending-acks.ts'
import type { WriterRun } from './record-writers.ts'
import { RecordsEnd } from './records-end.ts'
import { markerBatch, type TransactionMarker } from './transaction-marker.ts'

export class Partition implements LogListener {
  readonly topic: string
  readonly topicId: string
  readonly partitionIndex: number
  readonly log: Log
  readonly watchers = new PartitionWatchers()
  readonly #env: Env
  readonly #nodeId: number
  #config: PartitionConfig
  // Created on first use, since there may be 20,000 idle partitions.
  #validation: RecordValidationOptions | null = null
  #appendQueue: AppendQueue | null = null
  #lowWatermark: LowWatermark | null = null
  #dedup: DedupWindow | null = null
  #recordsEnd: RecordsEnd | null = null
  #leaderOptions: LeaderOptions | null = null
  #image: PartitionImage
  readonly #options: PartitionOptions
  /** Null while this broker does not lead, or may not lead yet. */
  #leader: LeaderState | null = null
  #followerListener: FollowerListener | null = null
  /** The number of running truncations. */
  #cutCount = 0
  readonly #writtenAcks = new PendingAcks()
  readonly #committedAcks = new PendingAcks()
  #isClosed = false
  /** On a follower, the value of `compactedByAllOffset` that the leader sent last. */
  leaderCompactedOffset = 0
  /** For record-writers.ts. */
  writerRun: WriterRun | null = null

  constructor(env: Env, options: PartitionOptions, log: Log, state: PartitionStart) {
    this.#env = env
    this.#options = options
    this.#nodeId = options.nodeId
    this.log = log
    this.topic = state.topic
    this.topicId = state.image.topicId
    this.partitionIndex = state.image.partitionIndex
    this.#config = state.config
    this.#image = { ...state.image, leader: -1, leaderEpoch: -1 }
    log.setListener(this)
    this.applyImage(state.image)
  }

  get isLeader(): boolean {
    return this.#leader !== null
  }
  /** Whether this broker follows another leader. */
  get isFollower(): boolean {
    return this.#image.leader !== this.#nodeId && !this.#isClosed
  }
  get leaderId(): number {
    return this.#image.leader
  }
  get leaderEpoch(): number {
    return this.#image.leaderEpoch
  }
  /** The committed ISR, as far as this broker knows. */
  get isr(): readonly number[] {
    return this.#leader?.isr ?? this.#image.isr
  }
  /** The ISR in the metadata. The leader may know a newer one. */
  get imageIsr(): readonly number[] {
    return this.#image.isr
  }
  /** Null on followers. */
  get leaderState(): LeaderState | null {
    return this.#leader
  }
  get replicas(): readonly number[] {
    return this.#image.replicas
  }
  get config(): PartitionConfig {
    return this.#config
  }
  /** The options for validating produced records. */
  get validation(): RecordValidationOptions {
    this.#validation ??= validationOptions(this.#config)
    return this.#validation
  }
  /** Batches that are validated elsewhere. Until they are done, all later ones wait behind them. */
  get appendQueue(): AppendQueue {
    this.#appendQueue ??= new AppendQueue(this.#env, this, this.#options.turns)
    return this.#appendQueue
  }
  get hasQueuedAppends(): boolean {
    return this.#appendQueue?.isBusy === true
  }
  /** The ids that were seen lately; null for topics without weir.dedup.by. */
  get dedup(): DedupWindow | null {
    const rules = this.#config.dedup
    const known = this.#dedup
    if (rules === null) return null
    if (known !== null && !known.isBroken) return known
    this.#dedup = new DedupWindow(this.#env, this, rules, this.#options.dedupMemory)
    return this.#dedup
  }
  /** Where the records end for consumers; null for topics without weir.dedup.by. */
  get recordsEnd(): RecordsEnd | null {
    if (this.#config.dedup === null) return null
    this.#recordsEnd ??= new RecordsEnd(this)
    return this.#recordsEnd
  }
  get lowWatermark(): LowWatermark {
    this.#lowWatermark ??= new LowWatermark(this.#env, () => this.#leader?.lowWatermark() ?? null)
    return this.#lowWatermark
  }
  get highWatermark(): number {
    return this.log.highWatermark
  }
  /** False on a new leader that does not know yet how far its log is committed. */
  get knowsEndOffset(): boolean {
    return this.log.highWatermark >= (this.#leader?.epochStartOffset ?? 0)
  }
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Applies what the controller decided. */
  applyImage(image: PartitionImage): void {
    const before = this.#image
    if (image === before || this.#isClosed) return
    this.#image = image
    const isNewEpoch = image.leaderEpoch !== before.leaderEpoch
    // A replica that was added has compacted nothing yet.
    if (image.replicas.some(id => !before.replicas.includes(id))) this.leaderCompactedOffset = 0
    if (isNewEpoch) {
      this.#leader?.close()
      this.#leader = null
      this.#dedup?.close()
      if (image.leader !== this.#nodeId) {
        // These records were appended and may still be committed, so the result is neither a
        // success nor "not leader".
        this.#writtenAcks.failAll('REQUEST_TIMED_OUT')
        this.#committedAcks.failAll('REQUEST_TIMED_OUT')
      }
      this.#maybeLead()
    } else {
      this.#leader?.applyImage(image)
    }
    this.#lowWatermark?.check()
    // Readers only notice an ISR change if it commits records.
    const hasMoved = this.#maybeAdvanceHighWatermark()
    if (isNewEpoch || hasMoved) this.watchers.tellAll(this)
  }

  /**
   * Starts the leader epoch, unless the log is being truncated, because its end is not known before
   * that.
   */
  #maybeLead(): void {
    if (this.#image.leader !== this.#nodeId || this.#cutCount > 0 || this.#isClosed) return
    this.#leaderOptions ??= {
      nodeId: this.#nodeId,
      log: this.log,
      authority: this.#options.authority,
      minInsyncReplicas: () => this.#config.minInsyncReplicas,
      nowMs: () => this.#env.clock.monotonicMs(),
      onIsrChange: () => this.#onIsrChange(),
      sweepLater: delayMs => this.#env.clock.after(delayMs, () => this.sweepIsr()),
    }
    this.#leader = new LeaderState(this.#leaderOptions, this.#image)
    // Records the epoch even if it gets no records, since followers may ask where the previous
    // epoch ended.
    this.log.assignEpoch(this.#image.leaderEpoch)
  }

  #onIsrChange(): void {
    if (this.#maybeAdvanceHighWatermark()) this.watchers.tellAll(this)
  }

  /** Runs on a timer. Removes lagging replicas from the ISR and adds caught-up ones. */
  sweepIsr(): void {
    if (this.#leader === null) return
    this.#leader.sweep()
    // A replica that DeleteRecords waits for may be gone.
    this.#lowWatermark?.check()
    if (this.#maybeAdvanceHighWatermark()) this.watchers.tellAll(this)
  }

  /** Live brokers changed. Nothing to do if the ISR is full and no DeleteRecords is waiting. */
  brokersChanged(): void {
    if (this.#leader?.isFull === true && this.#lowWatermark === null) return
    this.sweepIsr()
  }

  updateConfig(config: PartitionConfig): void {
    const before = this.#config.dedup
    const { dedup } = config
    if (dedup?.header !== before?.header || dedup?.windowMs !== before?.windowMs) {
      this.#dedup?.close()
    }
    this.#config = config
    this.#validation = null
    this.#leader?.readMinInsync()
    // A smaller ISR may be sufficient now.
    this.#onIsrChange()
  }

  /**
   * Null if this broker may serve a request with this epoch; -1 means that the client does not know
   * epochs.
   */
  checkLeader(currentLeaderEpoch: number): ErrorName | null {
    const refusal = this.checkLeaderEpoch(currentLeaderEpoch)
    if (refusal !== null) return refusal
    // After a pause another broker may be the leader.
    return this.#isInDoubt ? 'NOT_LEADER_OR_FOLLOWER' : null
  }

  /**
   * Like `checkLeader`, for replicas, and also allowed after a pause: reads and acknowledgements
   * within one leader epoch are correct, whoever leads the next one.
   */
  checkLeaderEpoch(currentLeaderEpoch: number): ErrorName | null {
    if (this.#isClosed) return 'UNKNOWN_TOPIC_OR_PARTITION'
    return this.#checkEpoch(currentLeaderEpoch) ?? (this.isLeader ? null : 'NOT_LEADER_OR_FOLLOWER')
  }

  /** Null if a consumer may read here, from the leader or from a follower (KIP-392). */
  checkReader(currentLeaderEpoch: number): ErrorName | null {
    if (this.isLeader || !this.isFollower) return this.checkLeader(currentLeaderEpoch)
    const refusal = this.#checkEpoch(currentLeaderEpoch)
    return refusal ?? (this.#isInDoubt ? 'NOT_LEADER_OR_FOLLOWER' : null)
  }

  get #isInDoubt(): boolean {
    return this.#options.guard?.mayServe() === false
  }

  #checkEpoch(currentLeaderEpoch: number): ErrorName | null {
    if (currentLeaderEpoch < 0) return null
    if (currentLeaderEpoch < this.#image.leaderEpoch) return 'FENCED_LEADER_EPOCH'
    return currentLeaderEpoch > this.#image.leaderEpoch ? 'UNKNOWN_LEADER_EPOCH' : null
  }

  /** Null if an append with acks=all may start. */
  checkInsyncReplicas(): ErrorName | null {
    return this.#leader?.hasEnoughInsync === true ? null : 'NOT_ENOUGH_REPLICAS'
  }

  /**
   * Appends one batch as the leader; batches of producers have to be validated before. Synchronous:
   * wait for `lastOffset + 1` with `awaitWritten` or `awaitCommitted`. The first batch of a
   * transaction needs a guard.
   */
  appendAsLeader(
    records: Buffer,
    origin: AppendOptions['origin'],
    nowMs: number,
    guard: AppendOptions['guard'] = null,
  ): AppendOutcome | AppendRefusal {
    const refusal = this.checkLeader(-1)
    if (refusal !== null) return failed(refusal, 'this broker is not the leader of the partition')
    const leaderEpoch = this.#image.leaderEpoch
    return this.log.append(records, { leaderEpoch, origin, nowMs, guard })
  }

  /** Ends a producer's transaction in this partition. Wait for it with `awaitCommitted`. */
  appendMarker(marker: TransactionMarker, nowMs: number): AppendOutcome | AppendRefusal {
    const refusal = this.checkLeader(-1)
    if (refusal !== null) return failed(refusal, 'this broker is not the leader of the partition')
    return this.log.append(markerBatch(marker, nowMs), {
      leaderEpoch: this.#image.leaderEpoch,
      origin: 'coordinator',
      nowMs,
      transactionVersion: marker.transactionVersion,
    })
  }

  /**
   * Appends what was fetched from the leader of `leaderEpoch`, if that is still the current epoch.
   * The next offset is only fetched after this was written.
   */
  appendAsFollower(records: Buffer, leaderEpoch: number): AppendOutcome | AppendRefusal {
    if (!this.isFollower || leaderEpoch !== this.#image.leaderEpoch) {
      return failed(
        'FENCED_LEADER_EPOCH',
        `fetched in leader epoch ${leaderEpoch}, which has ended`,
      )
    }
    const nowMs = this.#env.clock.nowMs()
    return this.log.append(records, { leaderEpoch, origin: 'replication', nowMs })
  }

  /**
   * Whether this leader serves the follower at a throttled rate. A member of the ISR never waits,
   * because acknowledgements wait for it, and what it fetches does not use up the rate of others.
   */
  throttlesFollower(replicaId: number): boolean {
    const isNamed = isThrottled(this.#config.leaderThrottled, this.partitionIndex, this.#nodeId)
    return isNamed && !this.isr.includes(replicaId)
  }

  /** Whether this follower fetches at a throttled rate, which again no member of the ISR does. */
  get isThrottledFollower(): boolean {
    const isNamed = isThrottled(this.#config.followerThrottled, this.partitionIndex, this.#nodeId)
    return isNamed && !this.isr.includes(this.#nodeId)
  }

  /** One listener; null removes it. */
  setFollowerListener(listener: FollowerListener | null): void {
    this.#followerListener = listener
  }

  /**
   * Adopts the leader's high watermark, limited to the local log. It only decreases by a
   * truncation.
   */
  updateFollowerHighWatermark(leaderHighWatermark: number): void {
    const highWatermark = Math.min(leaderHighWatermark, this.log.logEndOffset)
    if (!this.isFollower || highWatermark <= this.log.highWatermark) return
    this.log.updateHighWatermark(highWatermark)
    this.watchers.tellAll(this)
  }

  /**
   * Removes everything at and above `offset`. This broker cannot lead the partition until that is
   * durable.
   */
  truncateTo(offset: number): Promise<void> {
    return this.#cut(() => this.log.truncateTo(offset))
  }

  /** Removes everything; the next offset is `offset`. */
  restartAt(offset: number): Promise<void> {
    return this.#cut(() => this.log.truncateFullyAndStartAt(offset))
  }

  /** Whether records are being removed: the end of the log is not known. */
  get isBeingCut(): boolean {
    return this.#cutCount > 0
  }

  async #cut(task: () => Promise<void>): Promise<void> {
    this.#cutCount++
    try {
      await task()
    } finally {
      this.#cutCount--
      this.#recordsEnd = null
      if (this.#cutCount === 0) this.#followerListener?.onFollowerCut()
      if (this.#cutCount === 0 && this.#leader === null) {
        this.#maybeLead()
        if (this.isLeader) this.#options.onLateLeader?.(this)
      }
      this.watchers.tellAll(this)
    }
  }

  /**
   * Calls the waiter when everything below `endOffset` is written on this broker, or at once if it
   * is.
   */
  awaitWritten(endOffset: number, waiter: AckWaiter, slot: number): void {
    if (this.log.writtenEndOffset >= endOffset) waiter.onAck(slot, null)
    else this.#writtenAcks.add(endOffset, waiter, slot)
  }

  /** Calls the waiter when everything below `endOffset` is committed, or at once if it is. */
  awaitCommitted(endOffset: number, waiter: AckWaiter, slot: number): void {
    if (this.log.highWatermark >= endOffset) waiter.onAck(slot, this.#committedError())
    else this.#committedAcks.add(endOffset, waiter, slot)
  }

  get hasPendingAcks(): boolean {
    return this.#writtenAcks.size > 0 || this.#committedAcks.size > 0
  }

  expireAcks(monotonicMs: number): void {
    this.#writtenAcks.expire(monotonicMs)
    this.#committedAcks.expire(monotonicMs)
  }

  /** The end of the visible records, exclusive. */
  endOffsetOf(view: ReadView): number {
    if (view === 'logEnd') return this.log.logEndOffset
    if (view === 'replica') return this.log.writtenEndOffset
    return view === 'committed' ? this.log.lastStableOffset : this.log.highWatermark
  }

  /** Like `endOffsetOf`, without the offsets of dropped duplicates at the end. Lag counts up to it. */
  async consumerEndOffset(view: ReadView = 'uncommitted'): Promise<number> {
    const endOffset = this.endOffsetOf(view)
    return (await this.recordsEnd?.below(endOffset)) ?? endOffset
  }

  /**
   * Reads records; the caller has checked the epochs. Returns a value at once if everything is in
   * memory.
   */
  read(request: PartitionRead): ReadOutcome | Promise<ReadOutcome> {
    return this.log.read({
      fromOffset: request.fetchOffset,
      maxBytes: request.maxBytes,
      limitOffset: this.endOffsetOf(request.view),
      minOneBatch: request.minOneBatch,
      withAborted: request.view === 'committed',
    })
  }

  /**
   * Handles a follower's fetch in the current leader epoch, which the caller has checked. False if
   * this broker does not lead, or the follower is no replica of the partition.
   */
  onFollowerFetch(fetch: FollowerFetch): boolean {
    if (this.#leader === null || !this.#leader.onFetch(fetch)) return false
    this.#lowWatermark?.check()
    if (this.#maybeAdvanceHighWatermark()) this.watchers.tellAll(this)
    return true
  }

  /** The log start moved because of DeleteRecords, retention, or the leader. */
  onLogStartOffset(): void {
    this.watchers.tellAll(this)
  }

  onWritten(): void {
    const hasMoved = this.#maybeAdvanceHighWatermark()
    if (this.#writtenAcks.size > 0) {
      this.#writtenAcks.completeBelow(this.log.writtenEndOffset, null)
    }
    if (hasMoved) this.watchers.tellAll(this)
    else this.watchers.tellReplicas(this)
    this.#followerListener?.onFollowerWritten()
  }

  onFailure(failure: LogFailure): void {
    this.#env.log.warn('truncating appended records, none of which was acknowledged', {
      topic: this.topic,
      partitionIndex: this.partitionIndex,
      fromOffset: failure.fromOffset,
      cause: failure.cause.message,
    })
    this.#writtenAcks.failAbove(failure.fromOffset, 'KAFKA_STORAGE_ERROR')
    this.#committedAcks.failAbove(failure.fromOffset, 'KAFKA_STORAGE_ERROR')
    this.watchers.onAppendsLost(this, failure.fromOffset)
    // The lost records may include the start of the epoch: it now continues at the end of the log.
    if (this.#leader !== null && failure.kind === 'space') {
      this.#leader.onAppendsLost(failure.fromOffset)
      this.log.assignEpoch(this.#leader.leaderEpoch)
    }
    if (failure.kind === 'space') this.#options.onDiskFull?.(this)
    this.watchers.tellAll(this)
    this.#followerListener?.onFollowerWritten()
  }

  compactedByAllOffset(): number {
    if (this.#leader === null) return this.leaderCompactedOffset
    let offset = this.log.compactedOffset
    for (const follower of this.#leader.followers) {
      offset = Math.min(offset, follower.compactedOffset)
    }
    return offset
  }

  /** A consumer that has read everything stands after the last record, and must not fall out of range. */
  retainedFrom(endOffset: number): number | Promise<number> {
    return this.recordsEnd?.below(endOffset) ?? endOffset
  }

  onDamage(): void {
    this.#followerListener?.onFollowerDamaged()
  }

  /** The partition was removed from this broker, or the node stops. */
  close(): void {
    this.#isClosed = true
    this.#leader?.close()
    this.#leader = null
    this.#dedup?.close()
    this.#lowWatermark?.check()
    this.#followerListener = null
    this.log.setListener(null)
    this.#writtenAcks.failAll('REQUEST_TIMED_OUT')
    this.#committedAcks.failAll('REQUEST_TIMED_OUT')
    this.watchers.tellAll(this)
    this.watchers.clear()
  }

  /**
   * Records that are committed while the ISR is too small are written, but may be lost with it:
   * they are reported as an error.
   */
  #committedError(): ErrorName | null {
    const isEnough = this.#leader?.hasEnoughMaximal ?? true
    return isEnough ? null : 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
  }

  #maybeAdvanceHighWatermark(): boolean {
    const highWatermark = this.#leader?.highWatermark() ?? null
    if (highWatermark === null || highWatermark <= this.log.highWatermark) return false
    assert(highWatermark <= this.log.logEndOffset, 'high watermark beyond log end', {
      highWatermark,
      logEndOffset: this.log.logEndOffset,
    })
    this.log.updateHighWatermark(highWatermark)
    if (this.#committedAcks.size > 0) {
      this.#committedAcks.completeBelow(highWatermark, this.#committedError())
    }
    this.watchers.onHighWatermark(this)
    return true
  }
}

function failed(error: ErrorName, message: string): AppendRefusal {
  return { kind: 'failed', error, message }
}
