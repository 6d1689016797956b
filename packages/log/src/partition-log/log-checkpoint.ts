// The checkpoint of one log in its directory: epochs, log start, closed segments with the checksums
// of their index files, known damage, and the progress of the cleaner.
//
// Invariants: it is durable before a batch of a new epoch is written, so an epoch that it lacks
// means damage; the segments in it are synced. It may lack the newest closed segments, and list
// segments that were cleaned since. A recovery scans both kinds.

import type { Disk } from '@weir/core'
import { decodeCheckpoint, readCheckpoint, writeCheckpoint } from '../files/checkpoint-file.ts'
import { unlinkIfThere } from '../files/disk-reads.ts'
import { LOG_CHECKPOINT, START_SUFFIX, segmentPath } from '../files/file-names.ts'
import type { QuickReads } from '../files/quick-reads.ts'
import type { DamagedRange } from '../log-types.ts'
import type { EpochEntry } from '../segment/leader-epoch-cache.ts'
import type { Segment, SegmentSummary } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'

export const LOG_CHECKPOINT_KIND = 'log'
/** A checkpoint of this many segments takes one block of the disk, so it is always written. */
const FEW_SEGMENTS = 16
/** A longer one is written when it lacks one segment in this many. */
const SEGMENTS_PER_UNLISTED = 8
/** Or when the unlisted segments hold this many bytes for each segment, about 20 times its entry. */
const UNLISTED_BYTES_PER_SEGMENT = 4096

export interface LogCheckpoint {
  /** Protected by a checksum, unlike the one in partition.metadata. */
  readonly topicId: string
  readonly epochs: readonly EpochEntry[]
  readonly startOffset: number
  readonly mayHaveGaps: boolean
  readonly firstDirtyOffset: number
  readonly segments: readonly SegmentSummary[]
  readonly damage: readonly DamagedRange[]
}

export function checkpointOf(state: LogState): LogCheckpoint {
  const closed = state.segments.filter(
    segment => segment !== state.activeSegment && segment.syncedBytes === segment.bytes,
  )
  // The newest ones may be waiting for their index files, whose checksums belong in their entries.
  while (closed.at(-1)?.hasDirtyIndexes === true) closed.pop()
  return {
    topicId: state.topicId,
    epochs: state.epochs.entries(),
    startOffset: state.startOffset,
    mayHaveGaps: state.mayHaveGaps,
    firstDirtyOffset: state.firstDirtyOffset,
    segments: closed.map(segment => segment.summary()),
    damage: state.segments.flatMap(segment => segment.damage ?? []),
  }
}

/**
 * Counts a segment that was closed or cleaned, and writes the checkpoint if it lacks enough of them. The file
 * lists all segments, so writing it for each one would make a segment cost more in a longer log.
 */
export async function listClosedSegment(
  state: LogState,
  segment: Segment,
  count: number = state.floorSegment(segment.baseOffset) + 1,
): Promise<void> {
  state.unlistedSegments++
  state.unlistedBytes += segment.bytes
  const isDue =
    count <= FEW_SEGMENTS ||
    state.unlistedSegments * SEGMENTS_PER_UNLISTED >= count ||
    state.unlistedBytes >= count * UNLISTED_BYTES_PER_SEGMENT
  if (isDue) await writeLogCheckpoint(state)
}

/**
 * Writes the state as of some moment after the call. Durable when resolved. One write at a time.
 */
export async function writeLogCheckpoint(state: LogState): Promise<void> {
  while (state.checkpointWrite !== null) {
    // The caller that requested it handles its failure.
    await state.checkpointWrite.catch(() => {})
  }
  const write = writeNow(state)
  state.checkpointWrite = write
  try {
    await write
  } finally {
    state.checkpointWrite = null
  }
}

async function writeNow(state: LogState): Promise<void> {
  const path = `${state.directory}/${LOG_CHECKPOINT}`
  const content = checkpointOf(state)
  const epoch = state.epochs.latestEpoch
  const { mayHaveGaps, startMarks } = state
  await writeCheckpoint(state.context.env.disk, path, LOG_CHECKPOINT_KIND, content)
  if (startMarks.length > 0) await removeStartMarks(state, startMarks)
  state.listedEndOffset = content.segments.at(-1)?.endOffset ?? 0
  state.unlistedSegments = 0
  state.unlistedBytes = 0
  if (epoch === state.epochs.latestEpoch && mayHaveGaps === state.mayHaveGaps) {
    state.isCheckpointDurable = true
  }
}

/** A mark must not outlive its checkpoint, because a truncation may lower the log start offset again. */
async function removeStartMarks(state: LogState, marks: readonly number[]): Promise<void> {
  const { disk } = state.context.env
  for (const offset of marks) {
    await unlinkIfThere(disk, segmentPath(state.directory, offset) + START_SUFFIX)
  }
  await disk.syncDir(state.directory)
  state.startMarks = state.startMarks.slice(marks.length)
}

export type LogCheckpointRead =
  | { readonly kind: 'valid'; readonly value: LogCheckpoint }
  | { readonly kind: 'missing' }
  | { readonly kind: 'damaged'; readonly reason: string }

/** `quick` reads the file at once if it is small. */
export async function readLogCheckpoint(
  disk: Disk,
  directory: string,
  quick: QuickReads,
): Promise<LogCheckpointRead> {
  const path = `${directory}/${LOG_CHECKPOINT}`
  const bytes = await quick.readIfThere(path)
  const read =
    bytes === null
      ? await readCheckpoint(disk, path, LOG_CHECKPOINT_KIND)
      : decodeCheckpoint(LOG_CHECKPOINT_KIND, bytes)
  // With a valid checksum it is what `checkpointOf` created.
  return read.kind === 'valid' ? { kind: 'valid', value: read.value as LogCheckpoint } : read
}
