// The log of one partition: the interface of the package. The work is done in the modules that it
// calls, which share one LogState.

import { assert } from '@weir/core'
import type {
  ActiveProducer,
  AppendOptions,
  AppendOutcome,
  DamagedRange,
  EpochEndOffset,
  FirstBatch,
  LogConfig,
  LogListener,
  LogWindow,
  ReadOutcome,
  ReadRequest,
  TimestampAndOffset,
  TransactionGuard,
} from '../log-types.ts'
import { TransactionGuards } from '../producers/transaction-guards.ts'
import { append } from './log-append.ts'
import { read } from './log-read.ts'
import type { LogState } from './log-state.ts'
import { applyFlushSettings, flush } from './log-sync.ts'
import { offsetForTimestamp, offsetOfMaxTimestamp } from './log-timestamps.ts'
import { advanceLogStartOffset, truncateFullyAndStartAt, truncateTo } from './log-truncate.ts'
import { windowBefore } from './log-window.ts'
import { loadProducersSync } from './producer-files.ts'
import { applyRetention, previewRetention, type RetentionRules, sizeOf } from './retention.ts'

export class Log {
  readonly #state: LogState

  constructor(state: LogState) {
    this.#state = state
  }

  get topic(): string {
    return this.#state.topic
  }

  get topicId(): string {
    return this.#state.topicId
  }

  get partitionIndex(): number {
    return this.#state.partitionIndex
  }

  /** The data directory of this log. */
  get dataDirectory(): string {
    return this.#state.context.directory.path
  }

  get config(): LogConfig {
    return this.#state.config
  }

  get logStartOffset(): number {
    return this.#state.startOffset
  }

  /** The next offset to be assigned. */
  get logEndOffset(): number {
    return this.#state.endOffset
  }

  /**
   * The end of everything that is as durable as the flush settings require: passed to the disk, and
   * with flush.messages=1 synced. It determines the acknowledgements of acks=1, and a replica's own
   * part in the high watermark.
   */
  get writtenEndOffset(): number {
    return this.#state.writtenEndOffset
  }

  get syncedEndOffset(): number {
    return this.#state.syncedEndOffset
  }

  get highWatermark(): number {
    return this.#state.highWatermark
  }

  /** min(first open transaction, high watermark). */
  get lastStableOffset(): number {
    return this.#state.lastStableOffset
  }

  /** Compaction has cleaned everything below this offset. */
  get compactedOffset(): number {
    return Math.max(this.#state.firstDirtyOffset, this.#state.startOffset)
  }

  /** Bytes of all segments. */
  get sizeInBytes(): number {
    return sizeOf(this.#state.segments)
  }

  /** The largest timestamp of the oldest batch; -1 if it has none. */
  get firstTimestamp(): number {
    return this.#state.segments[0]?.firstTimestamp ?? -1
  }

  /** What retention would delete now under these rules. */
  previewRetention(nowMs: number, rules: RetentionRules): ReturnType<typeof previewRetention> {
    return previewRetention(this.#state, nowMs, rules)
  }

  /** About how many bytes have records of this time: those of a segment are spread over its time. */
  bytesBetween(fromMs: number, toMs: number): number {
    let bytes = 0
    for (const segment of this.#state.segments) {
      const { firstTimestamp, newestMs } = segment
      const from = Math.max(fromMs, firstTimestamp)
      const to = Math.min(toMs, newestMs)
      if (firstTimestamp < 0 || to < from) continue
      bytes += segment.bytes * ((to - from + 1) / (Math.max(0, newestMs - firstTimestamp) + 1))
    }
    return bytes
  }

  get segmentCount(): number {
    return this.#state.segments.length
  }

  /** The largest known epoch; -1 if there is none. */
  get latestEpoch(): number {
    return this.#state.epochs.latestEpoch
  }

  /**
   * Whether appends and reads fail, because the directory is offline or the log was closed or
   * deleted.
   */
  get isOffline(): boolean {
    return this.#state.isGone || this.#state.context.directory.failure !== null
  }

  /** One listener; null removes it. */
  setListener(listener: LogListener | null): void {
    this.#state.listener = listener
  }

  /**
   * Appends whole batches; from clients and coordinators exactly one, which the caller has
   * validated. Offsets and epochs are written into the buffer, which the log owns from now on.
   * Synchronous: the bytes are written at the end of this turn, followed by `onWritten`.
   */
  append(records: Buffer, options: AppendOptions): AppendOutcome {
    return append(this.#state, records, options)
  }

  /** Returns a value at once if everything is in memory. */
  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    return read(this.#state, request)
  }

  /**
   * Sets the high watermark, at most to logEndOffset. The caller decides whether it may decrease,
   * for a new leader.
   */
  updateHighWatermark(highWatermark: number): void {
    const state = this.#state
    assert(highWatermark <= state.endOffset, 'high watermark beyond the log end', {
      highWatermark,
      logEndOffset: state.endOffset,
    })
    state.highWatermark = highWatermark
    state.producers?.highWatermarkMoved(highWatermark)
  }

  /**
   * About `maxBytes` of a segment file that contain everything between their start and the offset, for
   * a worker that searches back from there (`searchWindow`). Null if there is nothing before it.
   */
  windowBefore(beforeOffset: number, maxBytes: number): Promise<LogWindow | null> {
    return windowBefore(this.#state, beforeOffset, maxBytes)
  }

  /** The first record with at least this timestamp; null if there is none. */
  offsetForTimestamp(timestamp: number): Promise<TimestampAndOffset | null> {
    return offsetForTimestamp(this.#state, timestamp)
  }

  /** The record with the largest timestamp (ListOffsets -3); null if the log is empty. */
  offsetOfMaxTimestamp(): Promise<TimestampAndOffset | null> {
    return offsetOfMaxTimestamp(this.#state)
  }

  /** End offset of the largest epoch <= `epoch`, as KIP-101/279 define it; -1, -1 if unknown. */
  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#state.epochs.endOffsetFor(epoch, this.#state.endOffset)
  }

  /** The epoch of the record at `offset`, -1 if unknown. */
  epochForOffset(offset: number): number {
    return this.#state.epochs.epochForOffset(offset)
  }

  /** Called by a newly elected leader: the epoch starts at the end of the log. */
  assignEpoch(epoch: number): void {
    const state = this.#state
    if (!state.epochs.assign(epoch, state.endOffset)) return
    state.isCheckpointDurable = false
    state.isDirty = true
  }

  /** Whether the last append failed for lack of space. Appends are refused until there is some. */
  get isFull(): boolean {
    return this.#state.isFull
  }

  /**
   * Removes everything at and above `offset`; durable when resolved. Appends are refused until
   * then.
   */
  truncateTo(offset: number): Promise<void> {
    return truncateTo(this.#state, offset)
  }

  truncateFullyAndStartAt(offset: number): Promise<void> {
    return truncateFullyAndStartAt(this.#state, offset)
  }

  /** Moves the log start up, at most to the high watermark. For DeleteRecords and followers. */
  advanceLogStartOffset(offset: number): Promise<void> {
    return advanceLogStartOffset(this.#state, offset)
  }

  /** Syncs everything appended so far. */
  flush(): Promise<void> {
    return flush(this.#state)
  }

  /** Deletes segments because of age, size and log start. Returns their number. */
  applyRetention(nowMs: number): Promise<number> {
    return applyRetention(this.#state, nowMs)
  }

  /**
   * The guard that a transactional batch of a producer needs to be appended; null if its transaction is
   * open here already.
   */
  transactionGuard(first: FirstBatch): TransactionGuard | null {
    const state = this.#state
    if (state.producers === null) loadProducersSync(state)
    const { producerId, producerEpoch } = first
    if (state.producers?.hasOpenTransaction(producerId, producerEpoch) === true) return null
    state.guards ??= new TransactionGuards()
    return state.guards.take(first, state.context.env.clock.nowMs())
  }

  /** The producer ids that are in memory; none before they are loaded. */
  get producerCount(): number {
    return this.#state.producers?.size ?? 0
  }

  /** False while the producer ids are not loaded, which the next append does. */
  isNewProducer(producerId: number): boolean {
    return this.#state.producers?.has(producerId) === false
  }

  activeProducers(): ActiveProducer[] {
    const state = this.#state
    if (state.producers === null && !loadProducersSync(state)) return []
    return state.producers?.active() ?? []
  }

  /** Damage that was found and not repaired yet. */
  damagedRanges(): readonly DamagedRange[] {
    return this.#state.segments.flatMap(segment => segment.damage ?? [])
  }

  updateConfig(config: LogConfig): void {
    this.#state.config = config
    applyFlushSettings(this.#state)
  }
}
