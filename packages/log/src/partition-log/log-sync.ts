// Makes written bytes durable. Everything that is written during one sync shares the next one
// (group commit).
//
// Invariants: a log has at most one running sync; `syncedEndOffset` moves only to what was written
// before the sync began; a failed sync is never repeated, since its directory goes offline;
// `writtenEndOffset` is never ahead of the synced end by flush.messages or more.

import { DiskError } from '@weir/core'
import type { Segment } from '../segment/segment.ts'
import type { LogState } from './log-state.ts'

/** Counts written data, or lets it wait for a sync, and notifies the listener. */
export function afterWrite(state: LogState): void {
  const unsynced = state.diskEndOffset - state.syncedEndOffset
  if (unsynced > 0) {
    if (unsynced >= state.config.flushMessages) startSync(state)
    else if (state.config.flushMs !== Number.POSITIVE_INFINITY) startTimer(state)
  }
  publish(state)
}

/**
 * Moves `writtenEndOffset` as far as the flush settings allow, and notifies the waiting callers.
 */
function publish(state: LogState): void {
  const unsynced = state.diskEndOffset - state.syncedEndOffset
  const end = unsynced < state.config.flushMessages ? state.diskEndOffset : state.syncedEndOffset
  if (end > state.writtenEndOffset) {
    state.writtenEndOffset = end
    state.listener?.onWritten()
  }
  state.wake()
}

/** Applies the flush settings to records that a recovery has found before those settings were known. */
export function applyFlushSettings(state: LogState): void {
  if (!state.wasLeftUnsynced) return
  state.wasLeftUnsynced = false
  if (state.diskEndOffset - state.syncedEndOffset >= state.config.flushMessages) {
    state.writtenEndOffset = Math.max(state.syncedEndOffset, state.highWatermark)
  }
  afterWrite(state)
}

/** The shared journal has everything below the offset. That survives the process, as a write to the segment does. */
export function publishJournaled(state: LogState, endOffset: number): void {
  if (endOffset <= state.writtenEndOffset || state.isGone) return
  if (state.context.directory.failure !== null) return
  state.writtenEndOffset = endOffset
  state.listener?.onWritten()
}

function startTimer(state: LogState): void {
  if (state.syncTimer !== null) return
  state.syncTimer = state.context.env.clock.after(state.config.flushMs, () => {
    state.syncTimer = null
    if (!state.isGone && state.diskEndOffset > state.syncedEndOffset) startSync(state)
  })
}

/** Starts a sync of everything written, or another one after the running one. */
export function startSync(state: LogState): void {
  if (state.isGone || state.context.directory.failure !== null) return
  if (state.isSyncing || state.isCutting) {
    state.needsSync = true
    return
  }
  state.isSyncing = true
  state.needsSync = false
  const done = syncWritten(state).then(
    () => {
      state.isSyncing = false
      const isMoreDue =
        state.needsSync || state.diskEndOffset - state.syncedEndOffset >= state.config.flushMessages
      if (isMoreDue && state.diskEndOffset > state.syncedEndOffset) startSync(state)
      publish(state)
    },
    (error: unknown) => {
      state.isSyncing = false
      if (!(error instanceof DiskError)) throw error
      state.context.directory.goOffline(error)
      state.wake()
    },
  )
  state.context.env.log.background(done, `syncing ${state.topic}-${state.partitionIndex}`)
}

async function syncWritten(state: LogState): Promise<void> {
  const { structureEpoch } = state
  const endOffset = state.diskEndOffset
  await syncSegments(state)
  if (structureEpoch !== state.structureEpoch) {
    // The log was truncated meanwhile, and may contain other bytes: sync again.
    state.needsSync = true
    return
  }
  if (endOffset > state.syncedEndOffset) state.syncedEndOffset = endOffset
}

/**
 * Syncs everything written so far. `mustSync` includes segments whose length changed. Older
 * segments come first, so that the durable part is always a prefix of the log.
 */
export async function syncSegments(
  state: LogState,
  mustSync: Segment | null = null,
): Promise<void> {
  const { disk } = state.context.env
  let needsDirectory = false
  const unsynced = state.segments.slice(firstUnsynced(state))
  for (const segment of unsynced) {
    const bytes = segment.writtenBytes
    const isDue = bytes > segment.syncedBytes || segment === mustSync
    if (isDue && !segment.isDeleted) {
      const reference = state.fileOf(segment)
      const file = state.context.files.acquire(reference)
      try {
        await file.sync()
      } finally {
        state.context.files.release(reference)
      }
      segment.syncedBytes = Math.max(segment.syncedBytes, Math.min(bytes, segment.writtenBytes))
    }
    if (!segment.isEntrySynced && bytes > 0) needsDirectory = true
  }
  if (!needsDirectory) return
  const segments = unsynced.filter(segment => segment.writtenBytes > 0)
  await disk.syncDir(state.directory)
  for (const segment of segments) segment.isEntrySynced = true
}

function firstUnsynced(state: LogState): number {
  let index = state.segments.length - 1
  while (index > 0) {
    const before = state.segments[index - 1]
    if (before === undefined || (before.syncedBytes === before.bytes && before.isEntrySynced)) break
    index--
  }
  return index
}

/**
 * Syncs everything appended before the call. Rejects if the log fails meanwhile. Data that a full
 * disk dropped was never in the log, and counts as flushed.
 */
export async function flush(state: LogState): Promise<void> {
  const target = state.endOffset
  const isDone = () => {
    if (state.context.directory.failure !== null) return true
    return state.syncedEndOffset >= Math.min(target, state.endOffset)
  }
  while (!isDone()) {
    if (state.diskEndOffset > state.syncedEndOffset) startSync(state)
    await state.nextChange()
  }
  const { failure } = state.context.directory
  if (failure !== null && state.syncedEndOffset < target) throw failure
}
