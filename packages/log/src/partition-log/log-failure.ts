// Handles failed writes. On a full disk the unwritten data is dropped and refused, the file is
// truncated, and the log continues by itself once there is space. After any other error the
// directory is offline.
//
// Invariants: after `onFailure` the log ends where its file ends; appends are refused until the
// producer state matches that end again.

import { DiskError, isOutOfSpace } from '@weir/core'
import { ProducerState } from '../producers/producer-state.ts'
import type { Segment } from '../segment/segment.ts'
import { removeSegments } from './log-delete.ts'
import type { LogState } from './log-state.ts'
import { afterWrite } from './log-sync.ts'
import { rebuildActive, rebuildProducers } from './producer-files.ts'

const SPACE_CHECK_MS = 250
const DISK_FULL = 'the disk is full: refusing appends until there is space'

export function handleWriteFailure(state: LogState, cause: DiskError): void {
  if (!isOutOfSpace(cause)) {
    state.context.directory.goOffline(cause)
    // A directory that was offline already, or has deleted the log, tells nobody who waits for it.
    state.tail?.clear()
    state.wake()
    return
  }
  if (state.isGone) {
    // The log was deleted meanwhile: its files must not be touched, and it never accepts appends
    // again.
    state.wake()
    return
  }
  const missingBytes = state.tail?.unwrittenBytes ?? 0
  state.context.env.log.warn(DISK_FULL, {
    log: state.directoryName,
    cause: cause.message,
  })
  state.refusal = 'disk full'
  const fromOffset = state.diskEndOffset
  const dropped = dropUnwritten(state)
  state.listener?.onFailure({ kind: 'space', fromOffset, cause })
  // Earlier writes of the same turn have succeeded, and nobody has heard of them yet.
  afterWrite(state)
  const recovery = recoverFromFullDisk(state, missingBytes, dropped)
  state.context.env.log.background(recovery, `recovering ${state.directoryName} from a full disk`)
}

/**
 * The disk is full, and some unwritten records were acknowledged through the journal. The log keeps all of
 * them and refuses appends. Resolves when the write should be tried again.
 */
export async function keepUntilSpace(state: LogState, cause: DiskError): Promise<void> {
  const { env, directory, journal } = state.context
  env.log.warn(DISK_FULL, { log: state.directoryName, cause: cause.message })
  state.awaitsSpace = true
  state.listener?.onFailure({ kind: 'space', fromOffset: state.endOffset, cause })
  const missingBytes = (state.tail?.unwrittenBytes ?? 0) + state.context.spareBytes
  do {
    // The journal stays, and the next start replays it.
    if (journal.isClosing) directory.goOffline(cause)
    else await env.clock.sleep(SPACE_CHECK_MS)
  } while (state.hasJournaledBytes && (await env.disk.freeBytes(directory.path)) < missingBytes)
  state.awaitsSpace = false
}

/** Truncates the log in memory to what was written. Returns the segments that are no longer in it. */
function dropUnwritten(state: LogState): Segment[] {
  const endOffset = state.diskEndOffset
  state.structureEpoch++
  state.cutEpoch++
  state.tail?.clear()
  state.seals = null
  const dropped: Segment[] = []
  while (state.segments.length > 1 && state.activeSegment.writtenBytes === 0) {
    dropped.push(...state.segments.splice(-1))
  }
  for (const segment of dropped) segment.isDeleted = true
  const active = state.activeSegment
  active.bytes = active.writtenBytes
  active.endOffset = Math.max(active.baseOffset, Math.min(active.endOffset, endOffset))
  active.offsetIndex?.truncate(active.writtenBytes)
  active.timeIndex?.truncate(endOffset - active.baseOffset)
  if (active.aborted !== null) {
    active.aborted = active.aborted.filter(each => each.lastOffset < endOffset)
    active.abortedCount = active.aborted.length
  }
  state.cutEpochs(endOffset)
  state.endOffset = endOffset
  state.highWatermark = Math.min(state.highWatermark, endOffset)
  return dropped
}

async function recoverFromFullDisk(
  state: LogState,
  missingBytes: number,
  dropped: readonly Segment[],
): Promise<void> {
  const { env } = state.context
  let { directory } = state.context
  try {
    await state.runExclusive(() => cutToWritten(state, dropped))
    // Does not block other changes, because retention, deletions and a move of the log make space.
    while (!state.isGone && state.refusal === 'disk full') {
      directory = state.context.directory
      if (directory.failure !== null) break
      const free = await env.disk.freeBytes(directory.path)
      if (free >= missingBytes + state.context.spareBytes) break
      await env.clock.sleep(SPACE_CHECK_MS)
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    directory.goOffline(error)
  }
  // Waits for the current change of the log's structure, which relies on the refusal.
  await state.runExclusive(async () => {
    if (state.refusal !== 'disk full') return
    state.refusal = null
    env.log.info('the disk has space again: accepting appends', { log: state.directoryName })
  })
}

/** Makes files and producer state match the end in memory. */
async function cutToWritten(state: LogState, dropped: readonly Segment[]): Promise<void> {
  if (state.isGone) return
  // An empty file would end the segment before it at its offset, and a start after a crash would lose what
  // was written there since.
  if (state.isCreated) await removeSegments(state, dropped, 0)
  await cutFile(state)
  await rebuildActive(state)
  if (!state.isCreated) {
    // There may not even be a directory to read from.
    state.producers = new ProducerState()
    state.hasNoProducers = true
  }
  if (!state.hasNoProducers) await rebuildProducers(state)
}

/** Removes the part of a batch that a failed write left after the last whole one. */
async function cutFile(state: LogState): Promise<void> {
  const active = state.activeSegment
  if (!state.isCreated) return
  const { files } = state.context
  const reference = state.fileOf(active)
  const file = files.acquire(reference)
  try {
    if (file.sizeSync() > active.writtenBytes) await file.truncate(active.writtenBytes)
  } finally {
    files.release(reference)
  }
}
