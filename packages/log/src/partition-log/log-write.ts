// Writes the tail to disk, with one gather write per turn and the next one when it is done. Creates
// directories and files at the first write, and completes closed segments.
//
// Invariants: a log has at most one running write; bytes are written in order; a short write is
// continued; `diskEndOffset` moves only when a whole gather is in the file. If a write fails, all
// unwritten data is dropped, and the file is truncated to its last complete write. Data that was
// acknowledged through the shared journal is never dropped.

import { assert, DiskError, type DiskFile, isOutOfSpace } from '@weir/core'
import { writeFileAtomically } from '../files/checkpoint-file.ts'
import { encodePartitionMetadata, PARTITION_METADATA } from '../files/file-names.ts'
import { writeLogCheckpoint } from './log-checkpoint.ts'
import { handleWriteFailure, keepUntilSpace } from './log-failure.ts'
import { sealWritten } from './log-seal.ts'
import type { LogState } from './log-state.ts'
import { afterWrite } from './log-sync.ts'
import type { Gather } from './tail-memory.ts'

const MAX_WRITE_BYTES = 4 * 1024 * 1024
const MAX_WRITE_BUFFERS = 512

/** Resolves when the segments have the journal's records below the offset, or the log is out of service. */
export async function untilInSegments(state: LogState, endOffset: number): Promise<void> {
  while (state.hasJournaledBytes && state.diskEndOffset < endOffset) await state.nextChange()
}

/** Writes the unwritten part of the tail to the segment files. */
export function writePending(state: LogState): void {
  state.isWriteScheduled = false
  if (state.isWriting || state.isGone) return
  if (state.context.directory.failure !== null) {
    state.tail?.clear()
    state.wake()
    return
  }
  if (state.isCreated && state.isCheckpointDurable) {
    writeLoop(state)
    return
  }
  startAsync(state, prepareDirectory(state))
}

/** Creates the directory, its metadata and the checkpoint with the epoch, before the first byte. */
async function prepareDirectory(state: LogState): Promise<void> {
  // Outside of the few: the removal that it waits for may itself wait for one of them.
  if (state.waitsFor !== null) await state.waitsFor
  state.waitsFor = null
  await state.context.beginnings.run(() => writeFirstFiles(state))
}

async function writeFirstFiles(state: LogState): Promise<void> {
  const { disk } = state.context.env
  // An offline directory may still have a deleted log with this name, whose records must not become ours.
  if (state.context.directory.failure !== null) return
  if (!state.isCreated) {
    await disk.mkdir(state.directory)
    const metadata = encodePartitionMetadata(state.topicId)
    await writeFileAtomically(disk, `${state.directory}/${PARTITION_METADATA}`, metadata)
    await disk.syncDir(state.context.directory.path)
    state.isCreated = true
  }
  if (!state.isCheckpointDurable) await writeLogCheckpoint(state)
}

/**
 * Treats the log as writing while the promise runs, so that appends wait in memory, and then
 * continues.
 */
export function startAsync(state: LogState, step: Promise<void>): void {
  state.isWriting = true
  const done = step.then(
    () => {
      state.isWriting = false
      if (state.isGone) state.wake()
      else writePending(state)
    },
    error => {
      state.isWriting = false
      fail(state, error)
    },
  )
  state.context.env.log.background(done, `writing ${state.topic}-${state.partitionIndex}`)
}

function writeLoop(state: LogState): void {
  const before = state.diskEndOffset
  try {
    for (;;) {
      const gather = state.tail?.gather(MAX_WRITE_BYTES, MAX_WRITE_BUFFERS) ?? null
      if (gather === null) break
      const pending = writeGather(state, gather)
      if (pending !== null) {
        // Who is told may do anything, and has to know that the memory is in use.
        startAsync(state, pending)
        if (state.diskEndOffset !== before) afterWrite(state)
        return
      }
    }
  } catch (error) {
    fail(state, error)
    return
  }
  if (state.diskEndOffset !== before) afterWrite(state)
  else state.wake()
}

/** Null if the write completed at once. */
function writeGather(state: LogState, gather: Gather): Promise<void> | null {
  const reference = state.fileOf(gather.segment)
  const { files } = state.context
  const file = files.acquire(reference)
  let result: number | Promise<number>
  try {
    result = file.write(gather.buffers, gather.position)
  } catch (error) {
    files.release(reference)
    throw error
  }
  if (result === gather.bytes) {
    files.release(reference)
    finishGather(state, gather)
    return null
  }
  return finishAsync(state, gather, file, result).finally(() => files.release(reference))
}

async function finishAsync(
  state: LogState,
  gather: Gather,
  file: DiskFile,
  result: number | Promise<number>,
): Promise<void> {
  let done = 0
  let step = await result
  for (;;) {
    if (step <= 0) throw new DiskError('EIO', file.path, 'a write wrote 0 bytes')
    done += step
    if (done >= gather.bytes) break
    step = await file.write(rest(gather.buffers, done), gather.position + done)
  }
  assert(done === gather.bytes, 'more bytes written than requested', { done, bytes: gather.bytes })
  const before = state.diskEndOffset
  finishGather(state, gather)
  if (state.diskEndOffset !== before) afterWrite(state)
}

function finishGather(state: LogState, gather: Gather): void {
  const { segment } = gather
  state.tail?.markWritten(gather.bytes)
  state.context.tailBudget.trim()
  segment.writtenBytes = gather.position + gather.bytes
  assert(segment.writtenBytes <= segment.bytes, 'more bytes written than appended to the segment')
  state.diskEndOffset = gather.endOffset
  if (state.seals !== null) sealWritten(state)
}

/** The buffers without their first `skip` bytes. */
function rest(buffers: readonly Buffer[], skip: number): Buffer[] {
  const result: Buffer[] = []
  let left = skip
  for (const buffer of buffers) {
    if (left >= buffer.length) {
      left -= buffer.length
      continue
    }
    result.push(left === 0 ? buffer : buffer.subarray(left))
    left = 0
  }
  return result
}

function fail(state: LogState, error: unknown): void {
  if (!(error instanceof DiskError)) throw error
  if (state.hasJournaledBytes && isOutOfSpace(error))
    startAsync(state, keepUntilSpace(state, error))
  else handleWriteFailure(state, error)
}
