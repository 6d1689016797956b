// Closes a log so that the next start has no work, and releases memory that an idle log does not
// need.
//
// Invariant: after `closeLog` everything appended is synced, and indexes, snapshot and checkpoint
// match the log.

import type { DamagedRange } from '../log-types.ts'
import type { EpochEntry } from '../segment/leader-epoch-cache.ts'
import type { SegmentSummary } from '../segment/segment.ts'
import { writeIndexFiles } from './index-files.ts'
import { writeLogCheckpoint } from './log-checkpoint.ts'
import type { LogState } from './log-state.ts'
import { flush, syncSegments } from './log-sync.ts'
import { settleWrites } from './log-truncate.ts'
import { encodeProducers, removeStraySnapshots, writeProducers } from './producer-files.ts'

/** The state of a log in the clean-shutdown marker. */
export interface ClosedLog {
  readonly name: string
  readonly topicId: string
  readonly startOffset: number
  readonly endOffset: number
  readonly highWatermark: number
  readonly epochs: readonly EpochEntry[]
  readonly segments: readonly SegmentSummary[]
  readonly damage: readonly DamagedRange[]
  readonly firstDirtyOffset: number
  readonly mayHaveGaps: boolean
  readonly hasNoProducers: boolean
  /** -1 if there is none. */
  readonly firstUnstableOffset: number
}

/** Null if the log could not be closed cleanly, because its directory went offline. */
export async function closeLog(state: LogState): Promise<ClosedLog | null> {
  // A task that waits for space on a full disk ends when the refusal changes, and would otherwise
  // delay the close.
  if (state.refusal === null || state.refusal === 'disk full') state.refusal = 'closed'
  if (state.isDirty) {
    await settleWrites(state)
    await flush(state)
    await state.runExclusive(async () => {
      await settleWrites(state)
      if (state.isGone || state.context.directory.failure !== null) return
      state.refusal = 'closed'
      if (!state.isCreated) return
      // A recovery may have left a truncation unsynced, which no offset shows.
      await syncSegments(state)
      for (const segment of state.segments) {
        if (segment === state.activeSegment) segment.appendTimeEntry()
        if (segment.hasDirtyIndexes) await writeIndexFiles(state, segment)
      }
      if (state.producers !== null && state.producers.size > 0) {
        await writeProducers(state, state.endOffset, encodeProducers(state.producers))
        await removeStraySnapshots(state)
      }
      await writeLogCheckpoint(state)
    })
  }
  if (state.context.directory.failure !== null) return null
  state.isGone = true
  state.syncTimer?.cancel()
  state.tail?.clear()
  for (const segment of state.segments) {
    state.context.indexes.forget(segment)
    if (segment.reference !== null) await state.context.files.retire(segment.reference)
  }
  state.wake()
  return state.isCreated ? describe(state) : null
}

function describe(state: LogState): ClosedLog {
  const unstable = state.producers?.firstOpenOffset ?? state.unloadedFirstUnstable
  return {
    name: state.directoryName,
    topicId: state.topicId,
    startOffset: state.startOffset,
    endOffset: state.endOffset,
    highWatermark: state.highWatermark,
    epochs: state.epochs.entries(),
    segments: state.segments.map(segment => segment.summary()),
    damage: state.segments.flatMap(segment => segment.damage ?? []),
    firstDirtyOffset: state.firstDirtyOffset,
    mayHaveGaps: state.mayHaveGaps,
    hasNoProducers: state.producers === null ? state.hasNoProducers : state.producers.size === 0,
    firstUnstableOffset: unstable === Number.POSITIVE_INFINITY ? -1 : unstable,
  }
}

/** If nothing was appended since the last call, writes unsaved caches and releases them. */
export async function trimIdle(state: LogState): Promise<void> {
  const isBusy =
    state.isWriting || state.isSyncing || state.refusal !== null || state.seals !== null
  if (isBusy || !state.wasIdle) {
    state.wasIdle = true
    return
  }
  const segment = state.activeSegment
  const holdsNothing = state.tail === null && segment.offsetIndex === null
  if (holdsNothing || !state.isCreated || (state.tail?.unwrittenBytes ?? 0) > 0) return
  await state.runExclusive(async () => {
    if (!state.wasIdle || state.isGone || segment !== state.activeSegment) return
    if (segment.hasDirtyIndexes) await writeIndexFiles(state, segment)
    if (!state.wasIdle || segment.hasDirtyIndexes) return
    segment.dropIndexes()
    state.tail?.clear()
    state.tail = null
  })
}
