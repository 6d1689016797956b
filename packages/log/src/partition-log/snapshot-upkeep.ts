// Which snapshots of the producer state a log keeps. Large ones are taken for some segments only,
// and old ones are deleted.
//
// Invariant: the producer state can be rebuilt at every offset where a recovery or a truncation may
// start. So segments are deleted only when a later snapshot covers them, and a snapshot is deleted
// only when newer ones are below the high watermark, the saved recovery point and the end of the
// segments in the checkpoint.

import { DiskError } from '@weir/core'
import { namesIn, unlinkIfThere } from '../files/disk-reads.ts'
import { PRODUCERS_SUFFIX, SNAPSHOT_SUFFIX, segmentPath } from '../files/file-names.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { SMALL_SNAPSHOT_BYTES, SnapshotPace } from '../producers/snapshot-pace.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'
import {
  type EncodedProducers,
  encodeProducers,
  producersAfter,
  snapshotOffsets,
  writeProducers,
} from './producer-files.ts'

/** The newest snapshot that a recovery can use, and one more in case that one is damaged. */
const KEPT_SNAPSHOTS = 2
/** Old snapshots stay as long as they add less than one part in this many to their segments. */
const SEGMENT_BYTES_PER_KEPT_BYTE = 64

const bytesOf = ({ snapshot, full }: EncodedProducers) => snapshot.length + (full?.length ?? 0)

/** The snapshot for the end of the segment that is being closed; null if none is due. */
export function snapshotIfDue(
  state: LogState,
  producers: ProducerState,
  closed: Segment,
): EncodedProducers | null {
  state.snapshotPace ??= new SnapshotPace()
  if (!state.snapshotPace.closeSegment(closed.bytes)) return null
  const encoded = encodeProducers(producers)
  state.snapshotPace.tookSnapshot(bytesOf(encoded))
  return encoded
}

/** Notes the snapshot at the end of a segment. A large one is a reason to delete older ones. */
export function noteSnapshot(state: LogState, closed: Segment, encoded: EncodedProducers): void {
  const harmlessBytes = Math.max(SMALL_SNAPSHOT_BYTES, closed.bytes / SEGMENT_BYTES_PER_KEPT_BYTE)
  if (bytesOf(encoded) <= harmlessBytes) return
  state.thinning = { untilOffset: closed.endOffset, doneOffset: 0 }
}

/**
 * Returns the task that deletes old snapshots, or null if there is nothing to do. Run the task after
 * the data directory has saved the recovery point that the log has now.
 */
export function planThinning(state: LogState): (() => Promise<void>) | null {
  const { cutEpoch, context, thinning } = state
  const settled = settledOffset(state)
  if (thinning === null || settled <= thinning.doneOffset) return null
  return () =>
    state.runExclusive(async () => {
      if (state.isGone || cutEpoch !== state.cutEpoch || context !== state.context) return
      thinning.doneOffset = settled
      if (state.thinning === thinning && settled >= thinning.untilOffset) state.thinning = null
      const { disk } = context.env
      const first = state.segments[0]?.baseOffset ?? state.startOffset
      const offsets = snapshotOffsets(await namesIn(disk, state.directory))
      const old = offsets.filter(each => each > first && each <= settled)
      const kept = old.filter(each => startsSegment(state, each)).slice(-KEPT_SNAPSHOTS)
      for (const offset of old.filter(each => each < (kept[0] ?? first))) {
        for (const suffix of [SNAPSHOT_SUFFIX, PRODUCERS_SUFFIX]) {
          await unlinkIfThere(disk, segmentPath(state.directory, offset) + suffix)
        }
      }
    })
}

/**
 * Keeps what the deleted segments say about producers. Call it after the segments have left the
 * log's list, and before their files are deleted.
 */
export async function snapshotBeforeDeletion(
  state: LogState,
  deleted: readonly Segment[],
): Promise<void> {
  const start = state.segments[0]?.baseOffset
  if (start === undefined || deleted.length === 0) return
  if (!(await lacksSnapshotAt(state, start))) return
  const settled = settledOffset(state)
  const offsets = snapshotOffsets(await namesIn(state.context.env.disk, state.directory))
  if (offsets.some(each => each > start && each <= settled)) {
    await state.context.directory.writeOffsets()
    return
  }
  await writeSnapshotAfter(state, deleted, start)
}

/**
 * Writes a snapshot at the start of the active segment if there is none. Snapshots in the cleaned
 * part are not used, so a recovery would otherwise have to read the whole log.
 */
export async function snapshotBeforeCleaning(state: LogState): Promise<void> {
  const { baseOffset } = state.activeSegment
  if (!(await lacksSnapshotAt(state, baseOffset))) return
  await state.runExclusive(async () => {
    const isSealed = state.seals === null && state.activeSegment.baseOffset === baseOffset
    if (state.isGone || state.refusal !== null || !isSealed) return
    await writeSnapshotAfter(state, state.segments.slice(0, -1), baseOffset)
  })
}

async function writeSnapshotAfter(
  state: LogState,
  segments: readonly Segment[],
  offset: number,
): Promise<void> {
  let producers = offset === state.endOffset ? state.producers : null
  try {
    producers ??= new ProducerState(await producersAfter(state, segments, offset))
  } catch (error) {
    // Somebody deleted a segment file, and what it said about producers is lost with it.
    if (error instanceof DiskError && error.code === 'ENOENT') return
    throw error
  }
  producers.highWatermarkMoved(state.highWatermark)
  const encoded = encodeProducers(producers)
  await writeProducers(state, offset, encoded)
  const last = segments.at(-1)
  if (last !== undefined && state.thinning === null) noteSnapshot(state, last, encoded)
}

async function lacksSnapshotAt(state: LogState, offset: number): Promise<boolean> {
  if (state.hasNoProducers || !state.isCreated) return false
  const path = segmentPath(state.directory, offset) + SNAPSHOT_SUFFIX
  return (await state.context.env.disk.stat(path)) === null
}

/** Neither a truncation nor a recovery starts below this offset, once the recovery point is saved. */
function settledOffset(state: LogState): number {
  return Math.min(state.highWatermark, state.syncedEndOffset, state.listedEndOffset)
}

function startsSegment(state: LogState, offset: number): boolean {
  return state.segments[state.floorSegment(offset)]?.baseOffset === offset
}
