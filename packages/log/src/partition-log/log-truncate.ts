// Truncates a log at its end (a follower that diverged), and moves its start (DeleteRecords,
// followers).
//
// Invariants: appends are refused during a truncation; no write is running when files are
// truncated; afterwards indexes, epochs, aborted transactions and producer state match the
// remaining bytes; the result is durable when the promise resolves.

import { assert, DiskError, isOutOfSpace } from '@weir/core'
import { namesIn } from '../files/disk-reads.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { Segment } from '../segment/segment.ts'
import { loadIndexes } from './index-files.ts'
import { writeLogCheckpoint } from './log-checkpoint.ts'
import { removeBehindStart, removeSegments } from './log-delete.ts'
import type { LogState, Refusal } from './log-state.ts'
import { startSync, syncSegments } from './log-sync.ts'
import { rebuildActive, rebuildProducers, removeSnapshotsAbove } from './producer-files.ts'
import { positionOf } from './segment-read.ts'

/** Removes all batches that end above `offset`, so the log may end below it. */
export function truncateTo(state: LogState, offset: number): Promise<void> {
  return whileRefusing(state, async () => {
    if (offset >= state.endOffset) {
      // No batch is removed, but an epoch that began here without records is: no other replica may
      // know it.
      state.cutEpochs(state.endOffset)
      return
    }
    if (!(await settleWrites(state))) return
    if (offset <= state.startOffset) {
      await restartAt(state, Math.min(offset, state.startOffset))
      return
    }
    const keep = Math.max(0, state.floorSegment(Math.max(offset - 1, 0)))
    const cut = await cutIn(state, state.segments[keep] as Segment, offset)
    state.structureEpoch++
    state.cutEpoch++
    state.isDirty = true
    // The recovery point moves down first, since after a crash nothing above it counts as missing.
    state.syncedEndOffset = Math.min(state.syncedEndOffset, cut.previousEndOffset)
    await state.context.directory.writeOffsets()
    await removeSegments(state, state.segments.splice(keep + 1).reverse())
    await cutSegment(state, state.activeSegment, cut)
    const endOffset = state.activeSegment.endOffset
    state.cutEpochs(endOffset)
    adoptEnd(state, endOffset)
    const { disk } = state.context.env
    const names = await namesIn(disk, state.directory)
    await removeSnapshotsAbove(disk, state.directory, names, endOffset)
    await rebuildActive(state)
    await rebuildProducers(state)
    await syncCut(state)
  })
}

/** Removes everything; the next offset is `offset`. */
export function truncateFullyAndStartAt(state: LogState, offset: number): Promise<void> {
  return whileRefusing(state, async () => {
    if (await settleWrites(state)) await restartAt(state, offset)
  })
}

/** Moves the start up, at most to the high watermark, and deletes whole segments below it. */
export async function advanceLogStartOffset(state: LogState, offset: number): Promise<void> {
  const { highWatermark } = state
  assert(offset <= highWatermark, 'log start beyond the high watermark', { offset, highWatermark })
  await state.runExclusive(async () => {
    // A follower that catches up hears of its leader's start with the records around it, which a full
    // disk may drop again. Then the log still ends below, and the high watermark is there, too.
    const isOpen = () => !state.isGone && state.context.directory.failure === null
    while (isOpen() && offset > state.diskEndOffset && offset <= state.highWatermark) {
      await state.nextChange()
    }
    if (offset <= state.startOffset || offset > state.highWatermark || state.isGone) return
    state.startOffset = offset
    state.isDirty = true
    state.tail?.dropBelow(offset)
    state.epochs.truncateFromStart(offset)
    if (!state.isCreated) return
    // Segments that are completely below the start. The active one stays.
    const next = state.segments.findIndex(({ baseOffset }) => baseOffset > offset)
    const count = (next < 0 ? state.segments.length : next) - 1
    await removeBehindStart(state, state.segments.splice(0, Math.max(0, count)))
  })
}

async function whileRefusing(state: LogState, task: () => Promise<void>): Promise<void> {
  const refusal: Refusal = 'being truncated'
  state.refusal ??= refusal
  await state.runExclusive(async () => {
    if (state.isGone || state.context.directory.failure !== null) return
    state.refusal ??= refusal
    state.isCutting = true
    try {
      await task()
    } catch (error) {
      // The truncation is only half done on disk, so the state in memory no longer matches.
      if (error instanceof DiskError && !isOutOfSpace(error))
        state.context.directory.goOffline(error)
      throw error
    } finally {
      state.isCutting = false
      if (state.refusal === refusal) state.refusal = null
      if (state.needsSync) startSync(state)
      state.wake()
    }
  })
}

/**
 * Waits until everything appended is in the file, since files must not be truncated during a write
 * or sync. False if the log is offline or deleted by then: a write may be running, and needs its memory.
 */
export async function settleWrites(state: LogState): Promise<boolean> {
  await state.context.journal.release(state)
  const isUsable = () => state.context.directory.failure === null && !state.isGone
  while (state.isWriting || state.isSyncing || (state.tail?.unwrittenBytes ?? 0) > 0) {
    if (!isUsable()) return false
    await state.nextChange()
  }
  return isUsable()
}

async function restartAt(state: LogState, offset: number): Promise<void> {
  state.structureEpoch++
  state.cutEpoch++
  state.isDirty = true
  state.syncedEndOffset = Math.min(state.syncedEndOffset, state.startOffset, offset)
  await state.context.directory.writeOffsets()
  const removed = state.segments
  const segment = new Segment(offset, state.context.env.clock.nowMs())
  segment.startIndexes()
  state.segments = [segment]
  state.seals = null
  state.startOffset = offset
  state.epochs.clear()
  state.isCheckpointDurable = false
  adoptEnd(state, offset)
  state.producers = new ProducerState()
  state.hasNoProducers = true
  state.firstDirtyOffset = offset
  if (state.isCreated) {
    // The last one first, here and above: after a crash in between, nothing seems to be missing before it.
    await removeSegments(state, removed.reverse())
    const { disk } = state.context.env
    const names = await namesIn(disk, state.directory)
    await removeSnapshotsAbove(disk, state.directory, names, -1)
    await writeLogCheckpoint(state)
  }
  // Nothing exists below the new start, and that is durable: the recovery point moves along.
  state.syncedEndOffset = offset
  state.writtenEndOffset = offset
  state.wake()
}

function adoptEnd(state: LogState, endOffset: number): void {
  state.tail?.clear()
  state.endOffset = endOffset
  state.diskEndOffset = endOffset
  state.syncedEndOffset = Math.min(state.syncedEndOffset, endOffset)
  state.writtenEndOffset = Math.min(state.writtenEndOffset, endOffset)
  state.highWatermark = Math.max(Math.min(state.highWatermark, endOffset), state.startOffset)
  state.firstDirtyOffset = Math.min(state.firstDirtyOffset, endOffset)
}

interface Cut {
  readonly position: number
  readonly previousEndOffset: number
}

/** The end of the last batch that is completely below the offset. */
async function cutIn(state: LogState, segment: Segment, offset: number): Promise<Cut> {
  if (segment.endOffset <= offset) {
    return { position: segment.bytes, previousEndOffset: segment.endOffset }
  }
  await loadIndexes(state, segment)
  return await positionOf(state, segment, offset)
}

async function cutSegment(state: LogState, segment: Segment, cut: Cut): Promise<void> {
  // Lost offsets at the end may have no bytes.
  if (cut.position === segment.bytes && cut.previousEndOffset === segment.endOffset) return
  if (cut.position !== segment.bytes) await truncateFile(state, segment, cut.position)
  segment.bytes = cut.position
  segment.writtenBytes = cut.position
  segment.syncedBytes = Math.min(segment.syncedBytes, cut.position)
  segment.endOffset = cut.previousEndOffset
  segment.offsetIndex?.truncate(cut.position)
  segment.timeIndex?.truncate(segment.endOffset - segment.baseOffset)
  if (segment.aborted !== null) {
    segment.aborted = segment.aborted.filter(each => each.lastOffset < segment.endOffset)
    segment.abortedCount = segment.aborted.length
  }
  segment.damage = segment.damage?.filter(each => each.fromPosition < cut.position) ?? null
  segment.offsetIndexCrc = -1
  segment.timeIndexCrc = -1
  segment.transactionIndexCrc = -1
  segment.hasDirtyIndexes = true
  segment.hintOffset = -1
  state.context.indexes.forget(segment)
}

async function truncateFile(state: LogState, segment: Segment, bytes: number): Promise<void> {
  const reference = state.fileOf(segment)
  const file = state.context.files.acquire(reference)
  try {
    await file.truncate(bytes)
  } finally {
    state.context.files.release(reference)
  }
}

async function syncCut(state: LogState): Promise<void> {
  const active = state.activeSegment
  await syncSegments(state, active.reference === null ? null : active)
  await writeLogCheckpoint(state)
  state.syncedEndOffset = state.endOffset
  state.writtenEndOffset = state.endOffset
  state.wake()
}
