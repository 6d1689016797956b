// The state of one open log, shared by the modules that work on it (append, write, read, truncate,
// retention). Only this package sees it; `Log` is its interface.
//
// Invariants: startOffset <= endOffset; syncedEndOffset <= diskEndOffset <= endOffset;
// highWatermark <= endOffset; there is always a segment; segments are in order and end where the
// next one starts, or earlier if data is missing because of damage; `structureEpoch` increases
// whenever readable bytes are replaced, removed or moved, so compare it after an await.

import { type BufferPool, DiskError, type Env, type FewAtOnce } from '@weir/core'
import { type FileCache, FileReference } from '../files/file-cache.ts'
import { LOG_SUFFIX, partitionDirectoryName, segmentPath } from '../files/file-names.ts'
import type { LogConfig, LogListener } from '../log-types.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { SnapshotPace } from '../producers/snapshot-pace.ts'
import type { TransactionGuards } from '../producers/transaction-guards.ts'
import type { IndexCache } from '../segment/index-cache.ts'
import type { LeaderEpochCache } from '../segment/leader-epoch-cache.ts'
import type { Segment } from '../segment/segment.ts'
import type { Journal } from './journal.ts'
import { replaceLostFiles } from './lost-files.ts'
import type { EncodedProducers } from './producer-files.ts'
import type { TailBudget } from './tail-budget.ts'
import type { TailMemory } from './tail-memory.ts'
import type { WriteScheduler } from './write-scheduler.ts'

/** Shared by all logs of a data directory. */
export interface LogContext {
  readonly env: Env
  readonly files: FileCache
  readonly readBuffers: BufferPool
  readonly tailBudget: TailBudget
  readonly indexes: IndexCache
  readonly writes: WriteScheduler<LogState>
  readonly journal: Journal
  /** Logs whose first files are being written: there may be thousands, and each needs an open file. */
  readonly beginnings: FewAtOnce
  readonly spareBytes: number
  readonly directory: DataDirectory
  /** Runs a deletion after a delay, or when the manager is closed. */
  readonly later: (delayMs: number, task: () => Promise<unknown>, what: string) => void
}

export interface DataDirectory {
  readonly path: string
  readonly failure: Error | null
  /** Takes the directory offline until the process ends, and notifies its logs. */
  goOffline(cause: Error): void
  /** Makes the current synced ends and starts of its logs durable. */
  writeOffsets(): Promise<void>
}

/** Why a log refuses appends, temporarily or for good. */
export type Refusal = 'offline' | 'closed' | 'disk full' | 'being truncated' | 'being recovered'

export interface SealJob {
  readonly segment: Segment
  /** The producer state at the end of the segment, encoded for its files. Null if none is due. */
  readonly producers: EncodedProducers | null
  readonly cutEpoch: number
}

/** The number that a file of the shared journal has given to a segment. */
export interface JournalSlot {
  readonly serial: number
  readonly segment: Segment
  readonly number: number
}

export interface LogIdentity {
  readonly topic: string
  readonly topicId: string
  readonly partitionIndex: number
}

const NO_MARKS: readonly number[] = []

export class LogState {
  /** Replaced when the log moves to another data directory. */
  context: LogContext
  readonly topic: string
  readonly topicId: string
  readonly partitionIndex: number
  config: LogConfig
  listener: LogListener | null = null
  refusal: Refusal | null = null
  isGone = false

  segments: Segment[]
  startOffset: number
  endOffset: number
  highWatermark: number
  /** The end of what the segment files have. With the shared journal, `writtenEndOffset` may be ahead. */
  diskEndOffset: number
  syncedEndOffset: number
  /** See `Log.writtenEndOffset`. */
  writtenEndOffset: number
  structureEpoch = 0
  /**
   * Increases with each truncation, which cancels the completion of segments that were closed
   * before.
   */
  cutEpoch = 0

  readonly epochs: LeaderEpochCache
  /** Null if not loaded; then `hasNoProducers` says whether there is a snapshot to load. */
  producers: ProducerState | null = null
  hasNoProducers = true
  /** Null until a segment is closed. */
  snapshotPace: SnapshotPace | null = null
  /** Set by a large snapshot at `untilOffset`. Old ones below `doneOffset` are thinned out already. */
  thinning: { readonly untilOffset: number; doneOffset: number } | null = null
  /** Null until a transactional producer writes here. */
  guards: TransactionGuards | null = null
  /** The value in the snapshot, while the producer state is not loaded. */
  unloadedFirstUnstable = Number.POSITIVE_INFINITY
  tail: TailMemory | null = null
  /** From the log's newest entry in the shared journal. */
  journalSlot: JournalSlot | null = null
  /** Set while records from the journal find no space in their segment. Appends are refused. */
  awaitsSpace = false

  /** Whether the directory and `partition.metadata` exist durably. */
  isCreated: boolean
  /** Set while a previous directory with this name is being renamed. */
  waitsFor: Promise<unknown> | null = null
  /**
   * Whether the checkpoint on disk has all epochs. Batches of an epoch are written only after that.
   */
  isCheckpointDurable: boolean
  checkpointWrite: Promise<void> | null = null
  /** The offsets of the `.start` files in the directory. The next checkpoint replaces them. */
  startMarks: readonly number[] = NO_MARKS
  /** The end of the last segment in the checkpoint on disk; 0 if that is not known. */
  listedEndOffset = 0
  /** The closed segments that the checkpoint on disk lacks, and their bytes. */
  unlistedSegments = 0
  unlistedBytes = 0
  /** The cleaner has processed everything below this offset. */
  firstDirtyOffset: number
  /**
   * Whether offsets may be missing between batches, because the log or its leader's log was
   * cleaned.
   */
  mayHaveGaps: boolean

  /** Set by a recovery that did not sync the log, until its first settings arrive. */
  wasLeftUnsynced = false
  isWriteScheduled = false
  isWriting = false
  isSyncing = false
  needsSync = false
  /** Set during a truncation, when a sync could not tell which bytes it covers. */
  isCutting = false
  syncTimer: { cancel(): void } | null = null
  /** Called after each write or sync. Rarely used. */
  waiters: (() => void)[] | null = null
  seals: SealJob[] | null = null
  /** The last structural change; the next one waits for it. */
  exclusive: Promise<unknown> | null = null
  lastAppendMs = 0
  /** Whether the log changed since it was opened, so that closing it has work to do. */
  isDirty = false
  /**
   * Whether nothing was written since the last checkpoint interval, so that caches can be released.
   */
  wasIdle = false

  constructor(context: LogContext, identity: LogIdentity, config: LogConfig, start: LogStart) {
    this.context = context
    this.topic = identity.topic
    this.topicId = identity.topicId
    this.partitionIndex = identity.partitionIndex
    this.config = config
    this.segments = start.segments
    this.startOffset = start.startOffset
    this.endOffset = start.endOffset
    this.highWatermark = start.highWatermark
    this.diskEndOffset = start.endOffset
    this.syncedEndOffset = start.endOffset
    this.writtenEndOffset = start.endOffset
    this.epochs = start.epochs
    this.isCreated = start.isCreated
    this.isCheckpointDurable = start.isCreated
    this.firstDirtyOffset = start.firstDirtyOffset
    this.mayHaveGaps = start.mayHaveGaps
  }

  get directory(): string {
    return `${this.context.directory.path}/${this.directoryName}`
  }

  get directoryName(): string {
    return partitionDirectoryName(this.topic, this.partitionIndex)
  }

  fileOf(segment: Segment): FileReference {
    segment.reference ??= new FileReference(
      segmentPath(this.directory, segment.baseOffset) + LOG_SUFFIX,
      'write',
    )
    return segment.reference
  }

  /** Whether appends are refused because the disk is full. */
  get isFull(): boolean {
    return this.awaitsSpace || this.refusal === 'disk full'
  }

  /** Whether the shared journal has records that the segment file still lacks. */
  get hasJournaledBytes(): boolean {
    const isOpen = !this.isGone && this.context.directory.failure === null
    return isOpen && this.tail !== null && this.tail.journaledBytes > 0
  }

  /** Has the tail written at the end of this event loop iteration. */
  scheduleWrite(): void {
    if (this.isWriteScheduled || this.isWriting) return
    this.isWriteScheduled = true
    this.context.writes.add(this)
  }

  get activeSegment(): Segment {
    return this.segments[this.segments.length - 1] as Segment
  }

  /**
   * The index of the segment that would contain the offset: the last one with base <= offset; -1
   * below all.
   */
  floorSegment(offset: number): number {
    let low = 0
    let high = this.segments.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.segments[middle]?.baseOffset ?? 0) <= offset) low = middle + 1
      else high = middle
    }
    return low - 1
  }

  get firstUnstableOffset(): number {
    return this.producers === null ? this.unloadedFirstUnstable : this.producers.firstUnstableOffset
  }

  /** Records of an open transaction may be deleted. Then it starts where the log starts. */
  get lastStableOffset(): number {
    return Math.min(Math.max(this.firstUnstableOffset, this.startOffset), this.highWatermark)
  }

  /**
   * Forgets epochs that begin at or above the end. The checkpoint has to forget them, too, before the next
   * batch is written: after a crash it would refuse an older epoch there.
   */
  cutEpochs(endOffset: number): void {
    if (this.epochs.truncateFromEnd(endOffset)) this.isCheckpointDurable = false
  }

  /** Resolves after the next write, sync or failure. Records in the journal move to their segment for it. */
  nextChange(): Promise<void> {
    if (this.hasJournaledBytes) this.scheduleWrite()
    return new Promise<void>(resolve => {
      this.waiters ??= []
      this.waiters.push(resolve)
    })
  }

  wake(): void {
    const { waiters } = this
    if (waiters === null) return
    this.waiters = null
    for (const waiter of waiters) waiter()
  }

  /** Runs structural changes (truncation, retention, replacement, close) one after the other. */
  runExclusive<T>(task: () => Promise<T>): Promise<T> {
    const run = this.exclusive === null ? task() : this.exclusive.then(task, task)
    const settled = run.then(
      () => {},
      () => {},
    )
    this.exclusive = settled
    void settled.then(() => {
      if (this.exclusive === settled) this.exclusive = null
    })
    return run
  }
}

export interface LogStart {
  readonly segments: Segment[]
  readonly startOffset: number
  readonly endOffset: number
  readonly highWatermark: number
  readonly epochs: LeaderEpochCache
  readonly isCreated: boolean
  readonly firstDirtyOffset: number
  readonly mayHaveGaps: boolean
}

const MAX_RETRIES = 20

/**
 * Runs a task that opens files of the log by name. Repeats it once if a file was missing because
 * segments were removed or replaced meanwhile.
 */
export async function retryIfChanged<T>(state: LogState, task: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    const { structureEpoch } = state
    try {
      return await task()
    } catch (error) {
      const isMissing = error instanceof DiskError && error.code === 'ENOENT'
      const hasChanged = structureEpoch !== state.structureEpoch || state.isGone
      const isChanging = state.exclusive !== null
      if (!isMissing || attempt === MAX_RETRIES) throw error
      // Files may have new names before the list of segments is updated.
      if (hasChanged || isChanging) await state.exclusive
      else if (!(await replaceLostFiles(state))) throw error
    }
  }
}
