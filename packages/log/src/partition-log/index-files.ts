// The index files of a segment: written when it is closed, read when needed, and rebuilt from the
// log if they are invalid.
//
// Invariants: a file is not used if its known checksum differs; order and bounds of entries are
// checked before use; a file is always replaced as a whole.

import { DiskError } from '@weir/core'
import { crc32c } from '@weir/protocol'
import { unlessDiskIsFull, writeCacheFile } from '../files/checkpoint-file.ts'
import { readIfThere, readSyncIfThere } from '../files/disk-reads.ts'
import {
  INDEX_SUFFIX,
  segmentPath,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-names.ts'
import { decodeTransactionIndex, encodeTransactionIndex } from '../producers/transaction-index.ts'
import type { Segment } from '../segment/segment.ts'
import { OffsetIndex, TimeIndex } from '../segment/sparse-index.ts'
import type { LogState } from './log-state.ts'
import { scanForIndexes, scanToRebuild } from './producer-files.ts'

const UNKNOWN_CRC = -1
/** The checksum of an index without entries, which needs no file. */
const EMPTY_CRC = 0
const MAX_REBUILDS = 10

/** Writes the indexes from memory. The files are caches, and intentionally not synced. */
export async function writeIndexFiles(state: LogState, segment: Segment): Promise<void> {
  const { offsetIndex, timeIndex } = segment
  if (offsetIndex === null || timeIndex === null) return
  const { disk } = state.context.env
  const base = segmentPath(state.directory, segment.baseOffset)
  const bytesBefore = segment.bytes
  const offsetBytes = Buffer.from(offsetIndex.bytes())
  const timeBytes = Buffer.from(timeIndex.bytes())
  const abortedBytes = encodeTransactionIndex(segment.aborted ?? [])
  const hasAborted = segment.aborted !== null && segment.aborted.length > 0
  await writeCacheFile(disk, base + INDEX_SUFFIX, offsetBytes)
  await writeCacheFile(disk, base + TIME_INDEX_SUFFIX, timeBytes)
  if (hasAborted) await writeCacheFile(disk, base + TRANSACTION_INDEX_SUFFIX, abortedBytes)
  // Appends during the write make the files too short, which is harmless, but their checksum would
  // be wrong.
  if (segment.bytes !== bytesBefore || segment.offsetIndex !== offsetIndex) return
  segment.offsetIndexCrc = crc32c(offsetBytes)
  segment.timeIndexCrc = crc32c(timeBytes)
  if (hasAborted) segment.transactionIndexCrc = crc32c(abortedBytes)
  segment.hasDirtyIndexes = false
}

/**
 * Loads the indexes of a closed segment (or an idle active one), and rebuilds them if necessary.
 */
export async function loadIndexes(state: LogState, segment: Segment): Promise<void> {
  const { indexes } = state.context
  if (segment.offsetIndex !== null && segment.timeIndex !== null) {
    if (segment !== state.activeSegment) indexes.touch(segment)
    return
  }
  const { disk } = state.context.env
  const base = segmentPath(state.directory, segment.baseOffset)
  const offsetBytes = await readIfThere(disk, base + INDEX_SUFFIX)
  const timeBytes = await readIfThere(disk, base + TIME_INDEX_SUFFIX)
  if (segment.offsetIndex !== null || segment.isDeleted) return
  const offsetIndex = parseOffsetIndex(segment, offsetBytes)
  const timeIndex = parseTimeIndex(segment, timeBytes)
  if (offsetIndex === null || timeIndex === null) {
    await rebuildIndexes(state, segment)
    return
  }
  segment.offsetIndex = offsetIndex
  segment.timeIndex = timeIndex
  if (segment !== state.activeSegment) indexes.touch(segment)
}

/** Rebuilds the indexes from the log in a worker, in memory and on disk. */
export async function rebuildIndexes(state: LogState, segment: Segment): Promise<void> {
  const { env, indexes } = state.context
  env.log.warn('rebuilding the indexes of a segment', {
    log: state.directoryName,
    baseOffset: segment.baseOffset,
  })
  const structureEpoch = state.structureEpoch
  const built = await scanForIndexes(state, segment)
  if (structureEpoch !== state.structureEpoch || segment.isDeleted) return
  const fresh = new OffsetIndex(Buffer.from(built.offsetIndex), built.offsetIndex.length / 8)
  const freshTimes = new TimeIndex(Buffer.from(built.timeIndex), built.timeIndex.length / 12)
  // Adds entries for what was appended while the worker was reading.
  const { offsetIndex, timeIndex } = segment
  const scanned = built.fileBytes
  if (offsetIndex !== null) {
    for (let index = 0; index < offsetIndex.count; index++) {
      if (offsetIndex.positionAt(index) < scanned) continue
      fresh.append(offsetIndex.relativeOffsetAt(index), offsetIndex.positionAt(index))
    }
  }
  if (timeIndex !== null) {
    for (let index = 0; index < timeIndex.count; index++) {
      freshTimes.append(timeIndex.timestampAt(index), timeIndex.relativeOffsetAt(index))
    }
  }
  segment.offsetIndex = fresh
  segment.timeIndex = freshTimes
  segment.hasDirtyIndexes = true
  if (segment === state.activeSegment) return
  await unlessDiskIsFull(writeIndexFiles(state, segment), env.log)
  indexes.touch(segment)
}

/**
 * Loads the indexes for the first append to an idle log. An invalid index stays empty until it is
 * rebuilt; until then lookups start at the beginning.
 */
export function loadActiveIndexesSync(state: LogState): void {
  const segment = state.activeSegment
  const { disk } = state.context.env
  const base = segmentPath(state.directory, segment.baseOffset)
  const isNew = segment.bytes === 0
  const offsetBytes = isNew ? Buffer.alloc(0) : readSyncIfThere(disk, base + INDEX_SUFFIX)
  const timeBytes = isNew ? Buffer.alloc(0) : readSyncIfThere(disk, base + TIME_INDEX_SUFFIX)
  const offsetIndex = isNew ? new OffsetIndex() : parseOffsetIndex(segment, offsetBytes)
  const timeIndex = isNew ? new TimeIndex() : parseTimeIndex(segment, timeBytes)
  loadAbortedSync(state, segment)
  segment.offsetIndex = offsetIndex ?? new OffsetIndex()
  segment.timeIndex = timeIndex ?? new TimeIndex()
  // The position of the last index entry is unknown if the log already has some.
  segment.bytesSinceIndexEntry = isNew ? 0 : state.config.indexIntervalBytes
  if (offsetIndex === null || timeIndex === null) {
    const what = 'rebuilding the indexes of the active segment'
    state.context.env.log.background(rebuildIndexes(state, segment), what)
  }
}

function loadAbortedSync(state: LogState, segment: Segment): void {
  if (segment.aborted !== null) return
  if (segment.abortedCount === 0) {
    segment.aborted = []
    return
  }
  const { disk } = state.context.env
  const path = segmentPath(state.directory, segment.baseOffset) + TRANSACTION_INDEX_SUFFIX
  segment.aborted = parseAborted(segment, readSyncIfThere(disk, path))
}

/**
 * Loads the aborted transactions whose markers are in the segment, and rebuilds them if necessary.
 */
export async function loadAborted(state: LogState, segment: Segment): Promise<void> {
  if (segment.aborted !== null) return
  if (segment.abortedCount === 0) {
    segment.aborted = []
    return
  }
  const { disk } = state.context.env
  const path = segmentPath(state.directory, segment.baseOffset) + TRANSACTION_INDEX_SUFFIX
  const aborted = parseAborted(segment, await readIfThere(disk, path))
  if (aborted !== null) {
    segment.aborted ??= aborted
    return
  }
  for (let attempt = 0; attempt < MAX_REBUILDS; attempt++) {
    const countBefore = segment.abortedCount
    const built = await scanToRebuild(state, segment)
    // A marker was appended meanwhile: another pass has to find it.
    if (segment.abortedCount !== countBefore && built.aborted.length !== segment.abortedCount)
      continue
    segment.aborted = built.aborted
    segment.abortedCount = built.aborted.length
    segment.transactionIndexCrc = UNKNOWN_CRC
    return
  }
  throw new DiskError('EBUSY', path, 'cannot read the aborted transactions')
}

function parseOffsetIndex(segment: Segment, bytes: Buffer | null): OffsetIndex | null {
  if (bytes === null) return segment.offsetIndexCrc === EMPTY_CRC ? new OffsetIndex() : null
  if (!fitsCrc(bytes, segment.offsetIndexCrc)) return null
  return OffsetIndex.parse(bytes, segment.endOffset - 1 - segment.baseOffset, segment.bytes)
}

function parseTimeIndex(segment: Segment, bytes: Buffer | null): TimeIndex | null {
  if (bytes === null) return segment.timeIndexCrc === EMPTY_CRC ? new TimeIndex() : null
  if (!fitsCrc(bytes, segment.timeIndexCrc)) return null
  return TimeIndex.parse(bytes, segment.endOffset - 1 - segment.baseOffset)
}

function parseAborted(segment: Segment, bytes: Buffer | null) {
  if (bytes === null || !fitsCrc(bytes, segment.transactionIndexCrc)) return null
  const entries = decodeTransactionIndex(bytes, segment.baseOffset, segment.endOffset)
  return entries !== null && entries.length === segment.abortedCount ? entries : null
}

function fitsCrc(bytes: Buffer, crc: number): boolean {
  return crc === UNKNOWN_CRC || crc32c(bytes) === crc
}
