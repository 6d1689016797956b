// Removes segments: from the log and by name at once, their bytes after a delay, because readers
// and operators may still need them.
//
// Invariants: a file is removed only after its last reader; after a crash the next start removes
// the remaining `.deleted` files.

import { DiskError, isOutOfSpace } from '@weir/core'
import { unlessDiskIsFull } from '../files/checkpoint-file.ts'
import { unlinkIfThere } from '../files/disk-reads.ts'
import {
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  PRODUCERS_SUFFIX,
  SNAPSHOT_SUFFIX,
  START_SUFFIX,
  segmentPath,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-names.ts'
import type { Segment } from '../segment/segment.ts'
import { writeLogCheckpoint } from './log-checkpoint.ts'
import type { LogState } from './log-state.ts'
import { snapshotBeforeDeletion } from './snapshot-upkeep.ts'

const INDEX_SUFFIXES = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]

/**
 * Removes segments that are no longer in the log's list. Their new names are durable when resolved.
 */
export async function removeSegments(
  state: LogState,
  segments: readonly Segment[],
  delayMs: number = state.config.fileDeleteDelayMs,
): Promise<void> {
  if (segments.length === 0) return
  const { env, indexes } = state.context
  const { disk } = env
  const { directory } = state
  state.structureEpoch++
  for (const segment of segments) {
    segment.isDeleted = true
    indexes.forget(segment)
  }
  const deleted: string[] = []
  for (const segment of segments) {
    const base = segmentPath(directory, segment.baseOffset)
    await removeIndexFiles(state, segment.baseOffset)
    for (const suffix of [SNAPSHOT_SUFFIX, PRODUCERS_SUFFIX]) {
      // The producer state at the base of a remaining segment is still needed.
      if (state.segments[0]?.baseOffset !== segment.baseOffset) {
        await unlinkIfThere(disk, base + suffix)
      }
    }
    if (await renameIfThere(state, base + LOG_SUFFIX, base + LOG_SUFFIX + DELETED_SUFFIX)) {
      deleted.push(base + LOG_SUFFIX + DELETED_SUFFIX)
    }
  }
  await disk.syncDir(directory)
  env.log.background(
    unlinkLater(state, segments, deleted, delayMs),
    `deleting segments of ${directory}`,
  )
}

/**
 * Removes segments that are no longer in the log's list because it starts behind them. The start is durable
 * before their files go, or a missing file would count as a loss; but on a full disk they have to make room first.
 */
export async function removeBehindStart(
  state: LogState,
  segments: readonly Segment[],
): Promise<void> {
  try {
    await writeLogCheckpoint(state)
    await snapshotBeforeDeletion(state, segments)
    await removeSegments(state, segments)
  } catch (error) {
    if (!isOutOfSpace(error)) {
      // The log does not have these segments any more, but the disk may.
      if (error instanceof DiskError) state.context.directory.goOffline(error)
      throw error
    }
    await unlessDiskIsFull(markStart(state), state.context.env.log)
    await removeSegments(state, segments, 0)
    await unlessDiskIsFull(writeLogCheckpoint(state), state.context.env.log)
  }
}

/** Makes the log start offset durable as the name of an empty file, which needs no block of the disk. */
async function markStart(state: LogState): Promise<void> {
  const { disk } = state.context.env
  const { startOffset } = state
  const file = await disk.open(segmentPath(state.directory, startOffset) + START_SUFFIX, 'write')
  await file.close()
  state.startMarks = [...state.startMarks, startOffset]
  await disk.syncDir(state.directory)
}

export async function removeIndexFiles(state: LogState, baseOffset: number): Promise<void> {
  const base = segmentPath(state.directory, baseOffset)
  for (const suffix of INDEX_SUFFIXES) await unlinkIfThere(state.context.env.disk, base + suffix)
}

async function unlinkLater(
  state: LogState,
  segments: readonly Segment[],
  paths: readonly string[],
  delayMs: number,
): Promise<void> {
  const { env, files, later } = state.context
  for (const segment of segments) {
    if (segment.reference !== null) await files.retire(segment.reference)
  }
  const unlink = async () => {
    for (const path of paths) await unlinkIfThere(env.disk, path)
  }
  if (delayMs === 0) await unlink()
  else later(delayMs, unlink, 'deleting segments')
}

async function renameIfThere(state: LogState, from: string, to: string): Promise<boolean> {
  try {
    await state.context.env.disk.rename(from, to)
    return true
  } catch (error) {
    // A segment without any writes has no file.
    if (error instanceof DiskError && error.code === 'ENOENT') return false
    throw error
  }
}
