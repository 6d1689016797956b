// What the recovery of one partition is asked for, and what it finds.

import type { QuickReads } from '../files/quick-reads.ts'
import type { DamagedRange, LogConfig } from '../log-types.ts'
import type { LogCheckpoint } from '../partition-log/log-checkpoint.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { LeaderEpochCache } from '../segment/leader-epoch-cache.ts'
import type { Segment } from '../segment/segment.ts'

/** What the checkpoint of the data directory knows about the log. */
export interface KnownOffsets {
  readonly recoveryPoint: number
  readonly startOffset: number
  readonly highWatermark: number
}

export interface RecoveryRequest {
  readonly directory: string
  readonly config: LogConfig
  /** Returns what the checkpoint of the data directory knows, for the topic id that was found. */
  readonly knownFor: (topicId: string | null) => KnownOffsets | null
  /** False to only report what would be done (weir doctor). */
  readonly mayWrite: boolean
  /** Whether to scan segments that a checkpoint confirms, too. */
  readonly mustScanAll?: boolean
  /** Whether the disk had an error in the last run. */
  readonly mustRewrite?: boolean
  /** Whether the active segment of an intact log may stay unsynced, as it was before the crash. */
  readonly mayStayUnsynced?: boolean
  /** Shared by the recoveries on one disk. */
  readonly quick?: QuickReads
}

export interface RecoveredLog {
  /** Null if neither the checkpoint nor `partition.metadata` has it. */
  readonly topicId: string | null
  /** False if `partition.metadata` is missing, damaged or different. */
  readonly isMetadataRight: boolean
  readonly segments: Segment[]
  readonly startOffset: number
  /** The offsets of the `.start` files. */
  readonly startMarks: readonly number[]
  readonly endOffset: number
  readonly highWatermark: number
  /** Null if everything was synced. */
  readonly unsyncedFromOffset: number | null
  readonly epochs: LeaderEpochCache
  readonly producers: ProducerState
  readonly firstDirtyOffset: number
  readonly mayHaveGaps: boolean
  readonly damage: readonly DamagedRange[]
  /** What was done, or would be done, in words for a log line. */
  readonly actions: readonly string[]
  readonly scannedBytes: number
  /** The checkpoint on disk; null if it is missing or damaged. */
  readonly checkpoint: LogCheckpoint | null
}
