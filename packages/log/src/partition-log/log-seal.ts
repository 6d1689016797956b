// Completes a closed segment in the background: syncs its data, writes its indexes and the producer
// snapshot, and updates the log's checkpoint. The last two are not due for every segment.
//
// Invariant: a closed segment enters the checkpoint only after its sync.

import { DiskError, isOutOfSpace } from '@weir/core'
import { writeIndexFiles } from './index-files.ts'
import { listClosedSegment } from './log-checkpoint.ts'
import type { LogState, SealJob } from './log-state.ts'
import { startSync } from './log-sync.ts'
import { writeProducers } from './producer-files.ts'
import { noteSnapshot } from './snapshot-upkeep.ts'

/** Starts the work for closed segments whose bytes are all written. */
export function sealWritten(state: LogState): void {
  const { seals } = state
  while (seals !== null && seals.length > 0) {
    const job = seals[0]
    if (job === undefined || job.segment.writtenBytes < job.segment.bytes) return
    seals.shift()
    if (seals.length === 0) state.seals = null
    const done = state.runExclusive(() => seal(state, job))
    state.context.env.log.background(done, `closing a segment of ${state.directoryName}`)
  }
}

async function seal(state: LogState, job: SealJob): Promise<void> {
  const { segment } = job
  const { context } = state
  try {
    if (isOver(state, job)) return
    // The log was truncated meanwhile, and the segment closed again: the producer state belongs to
    // another end.
    const producers = job.cutEpoch === state.cutEpoch ? job.producers : null
    if (producers !== null) await writeProducers(state, segment.endOffset, producers)
    await writeIndexFiles(state, segment)
    while (!isOver(state, job) && segment.syncedBytes < segment.bytes) {
      startSync(state)
      await state.nextChange()
    }
    if (isOver(state, job)) return
    await listClosedSegment(state, segment)
    context.indexes.touch(segment)
    if (producers !== null) noteSnapshot(state, segment, producers)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    // The files are caches, and the checkpoint is written again later: only a full disk is
    // tolerated here.
    if (isOutOfSpace(error)) {
      context.env.log.warn('closing a segment: the disk is full', { path: error.path })
      return
    }
    context.directory.goOffline(error)
  }
}

function isOver(state: LogState, job: SealJob): boolean {
  if (state.isGone || state.context.directory.failure !== null) return true
  return job.segment.isDeleted || job.segment === state.activeSegment
}
