// One segment of a log: its sizes, offsets and timestamps, its indexes while they are in memory,
// and the reference to its file. log-write.ts writes the file, and log-read.ts reads it.
//
// Invariants: bytes >= writtenBytes >= syncedBytes; batches end at `endOffset` (exclusive); an
// index in memory is complete for all `bytes`, or null; only the last segment of a log changes.

import type { FileReference } from '../files/file-cache.ts'
import type { DamagedRange } from '../log-types.ts'
import type { AbortedEntry } from '../producers/transaction-index.ts'
import { OffsetIndex, TimeIndex } from './sparse-index.ts'
import { VerifiedRanges } from './verified-ranges.ts'

const UNKNOWN = -1
export const MAX_RELATIVE_OFFSET = 2147483647

/** The data about a segment in checkpoints. */
export interface SegmentSummary {
  readonly baseOffset: number
  readonly bytes: number
  readonly endOffset: number
  readonly largestTimestamp: number
  readonly offsetOfLargestTimestamp: number
  readonly firstTimestamp: number
  readonly createdMs: number
  readonly abortedCount: number
  /** CRC-32C of the index files; -1 if unknown. */
  readonly offsetIndexCrc: number
  readonly timeIndexCrc: number
  readonly transactionIndexCrc: number
}

export class Segment {
  readonly baseOffset: number
  bytes = 0
  writtenBytes = 0
  syncedBytes = 0
  endOffset: number
  /** -1 until a record has a timestamp. */
  largestTimestamp = UNKNOWN
  offsetOfLargestTimestamp = UNKNOWN
  /** The largest timestamp of the first batch, from which the age of the segment counts. */
  firstTimestamp = UNKNOWN
  readonly createdMs: number
  /** The last modification time of the file, for segments without timestamps. */
  changedMs: number
  /** Whether the directory entry of the file is known to be durable. */
  isEntrySynced = false
  offsetIndex: OffsetIndex | null = null
  timeIndex: TimeIndex | null = null
  /** Null if not loaded. `abortedCount` says whether there is anything to load. */
  aborted: AbortedEntry[] | null = null
  abortedCount = 0
  /** Whether the indexes in memory have entries that their files lack. */
  hasDirtyIndexes = false
  bytesSinceIndexEntry = 0
  offsetIndexCrc = UNKNOWN
  timeIndexCrc = UNKNOWN
  transactionIndexCrc = UNKNOWN
  /** A batch boundary where a reader stopped. The next read usually continues there. */
  hintOffset = UNKNOWN
  hintPosition = 0
  damage: DamagedRange[] | null = null
  /** What reads from disk have verified recently. */
  readonly verified = new VerifiedRanges()
  isDeleted = false
  /** The number of suspicious reads that a scan did not confirm. */
  suspicionCount = 0
  reference: FileReference | null = null

  constructor(baseOffset: number, createdMs: number) {
    this.baseOffset = baseOffset
    this.endOffset = baseOffset
    this.createdMs = createdMs
    this.changedMs = createdMs
  }

  /** Creates a segment whose files on disk are complete and synced. */
  static fromSummary(summary: SegmentSummary): Segment {
    const segment = new Segment(summary.baseOffset, summary.createdMs)
    segment.bytes = summary.bytes
    segment.writtenBytes = summary.bytes
    segment.syncedBytes = summary.bytes
    segment.endOffset = summary.endOffset
    segment.largestTimestamp = summary.largestTimestamp
    segment.offsetOfLargestTimestamp = summary.offsetOfLargestTimestamp
    segment.firstTimestamp = summary.firstTimestamp
    segment.abortedCount = summary.abortedCount
    segment.offsetIndexCrc = summary.offsetIndexCrc
    segment.timeIndexCrc = summary.timeIndexCrc
    segment.transactionIndexCrc = summary.transactionIndexCrc
    // An empty segment may have no file yet. Its entry is synced when it gets one.
    segment.isEntrySynced = summary.bytes > 0
    return segment
  }

  summary(): SegmentSummary {
    return {
      baseOffset: this.baseOffset,
      bytes: this.bytes,
      endOffset: this.endOffset,
      largestTimestamp: this.largestTimestamp,
      offsetOfLargestTimestamp: this.offsetOfLargestTimestamp,
      firstTimestamp: this.firstTimestamp,
      createdMs: this.createdMs,
      abortedCount: this.abortedCount,
      offsetIndexCrc: this.offsetIndexCrc,
      timeIndexCrc: this.timeIndexCrc,
      transactionIndexCrc: this.transactionIndexCrc,
    }
  }

  /** Starts with empty indexes, for a new segment of an open log. */
  startIndexes(): void {
    this.offsetIndex = new OffsetIndex()
    this.timeIndex = new TimeIndex()
    this.aborted = []
  }

  /** The newest timestamp, from which retention by time counts. */
  get newestMs(): number {
    return this.largestTimestamp >= 0 ? this.largestTimestamp : this.changedMs
  }

  /** Whether a batch with this last offset fits the 32 bits of the indexes. */
  canHold(lastOffset: number): boolean {
    return lastOffset - this.baseOffset <= MAX_RELATIVE_OFFSET
  }

  get indexBytesInMemory(): number {
    return (this.offsetIndex?.sizeInBytes ?? 0) + (this.timeIndex?.sizeInBytes ?? 0)
  }

  dropIndexes(): void {
    this.offsetIndex = null
    this.timeIndex = null
    if (this.abortedCount > 0) this.aborted = null
  }

  /**
   * Adds a batch at the end. The indexes have to be in memory. `isAfterGap`: offsets before the
   * batch are missing because of a cleaning. Then it gets an index entry, which confirms its base
   * offset later, since the checksum does not cover it.
   */
  add(batch: AddedBatch, indexIntervalBytes: number): void {
    if (this.bytes === 0) this.firstTimestamp = batch.maxTimestamp
    if (batch.maxTimestamp > this.largestTimestamp) {
      this.largestTimestamp = batch.maxTimestamp
      this.offsetOfLargestTimestamp = batch.lastOffset
    }
    if (this.bytesSinceIndexEntry > indexIntervalBytes || batch.isAfterGap) {
      this.offsetIndex?.append(batch.lastOffset - this.baseOffset, this.bytes)
      this.appendTimeEntry()
      this.bytesSinceIndexEntry = 0
    }
    this.bytesSinceIndexEntry += batch.bytes
    this.bytes += batch.bytes
    this.endOffset = batch.lastOffset + 1
    this.hasDirtyIndexes = true
  }

  /**
   * Adds an entry for the largest timestamp, with each offset entry and when the segment is closed.
   */
  appendTimeEntry(): void {
    if (this.largestTimestamp < 0) return
    this.timeIndex?.append(this.largestTimestamp, this.offsetOfLargestTimestamp - this.baseOffset)
  }
}

export interface AddedBatch {
  readonly lastOffset: number
  readonly bytes: number
  readonly maxTimestamp: number
  readonly isAfterGap: boolean
}
