// The producer state on disk: snapshots (Kafka's, and ours with five batches each), and rebuilding
// the state of an offset from the newest snapshot below it and the log after that.
//
// Invariant: a state is only used for the exact end offset that it was created for.

import { type Disk, DiskError } from '@weir/core'
import { decodeCheckpoint, encodeCheckpoint, writeCacheFile } from '../files/checkpoint-file.ts'
import { namesIn, readIfThere, readSyncIfThere, unlinkIfThere } from '../files/disk-reads.ts'
import {
  LOG_SUFFIX,
  offsetOfFile,
  PRODUCERS_SUFFIX,
  SNAPSHOT_SUFFIX,
  segmentPath,
} from '../files/file-names.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { ProducerState, type ProducerStateData } from '../producers/producer-state.ts'
import type { Segment } from '../segment/segment.ts'
import { type ScanOutput, scanWithCare } from '../segment/segment-scan.ts'
import type { LogState } from './log-state.ts'

const KIND = 'producers'

export const NO_PRODUCERS: ProducerStateData = { entries: [], undecided: [] }

export interface EncodedProducers {
  readonly snapshot: Buffer
  /** Null if the snapshot contains everything. */
  readonly full: Buffer | null
}

export function encodeProducers(producers: ProducerState): EncodedProducers {
  const data = producers.data()
  const isMore = data.undecided.length > 0 || data.entries.some(each => each.batches.length > 1)
  return {
    snapshot: encodeProducerSnapshot(producers),
    full: isMore ? encodeCheckpoint(KIND, data) : null,
  }
}

/**
 * Writes the snapshots. They are caches, like indexes: not synced, but an incomplete one is never
 * used.
 */
export async function writeProducers(
  state: LogState,
  offset: number,
  encoded: EncodedProducers,
): Promise<void> {
  const { disk } = state.context.env
  const base = segmentPath(state.directory, offset)
  await unlinkIfThere(disk, base + PRODUCERS_SUFFIX)
  await writeCacheFile(disk, base + SNAPSHOT_SUFFIX, encoded.snapshot)
  if (encoded.full !== null) await writeCacheFile(disk, base + PRODUCERS_SUFFIX, encoded.full)
}

/** Null if there is no valid snapshot. */
export function decodeProducers(
  snapshot: Buffer | null,
  full: Buffer | null,
): ProducerState | null {
  if (full !== null) {
    const read = decodeCheckpoint(KIND, full)
    if (read.kind === 'valid') return new ProducerState(read.value as ProducerStateData)
  }
  return snapshot === null ? null : decodeProducerSnapshot(snapshot)
}

/**
 * Loads the state for the first append to an idle log. False if the log is offline by now, or if the
 * snapshot is unusable, and a rebuild has started.
 */
export function loadProducersSync(state: LogState): boolean {
  const { directory, env } = state.context
  if (state.isGone || directory.failure !== null) return false
  if (state.hasNoProducers) {
    state.producers = new ProducerState()
    return true
  }
  const base = segmentPath(state.directory, state.endOffset)
  try {
    state.producers = decodeProducers(
      readSyncIfThere(env.disk, base + SNAPSHOT_SUFFIX),
      readSyncIfThere(env.disk, base + PRODUCERS_SUFFIX),
    )
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    directory.goOffline(error)
    return false
  }
  if (state.producers !== null) {
    state.producers.highWatermarkMoved(state.highWatermark)
    return true
  }
  state.refusal = 'being recovered'
  const rebuild = state.runExclusive(() => rebuildAfterLoss(state))
  env.log.background(rebuild, `producers of ${state.directoryName}`)
  return false
}

async function rebuildAfterLoss(state: LogState): Promise<void> {
  try {
    await rebuildProducers(state)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    // Nobody would try again, and the log would refuse appends for ever.
    if (!state.isGone) state.context.directory.goOffline(error)
  }
  if (state.refusal === 'being recovered') state.refusal = null
}

/** The offsets of the snapshots among the names of a directory, oldest first. */
export function snapshotOffsets(names: readonly string[]): number[] {
  return names
    .map(each => offsetOfFile(each, SNAPSHOT_SUFFIX))
    .filter(each => each !== null)
    .sort((a, b) => a - b)
}

export interface FoundSnapshot {
  readonly offset: number
  readonly data: ProducerStateData
}

interface SnapshotBounds {
  readonly atMostOffset: number
  readonly startOffset: number
  /** Null if the progress of the cleaner is not known. */
  readonly cleaning: Pick<LogState, 'mayHaveGaps' | 'firstDirtyOffset'> | null
}

/**
 * Loads the newest valid snapshot within the bounds (inclusive), or returns an empty one at
 * `startOffset`. `names` lists the directory.
 */
export async function newestSnapshot(
  disk: Disk,
  directory: string,
  names: readonly string[],
  bounds: SnapshotBounds,
): Promise<FoundSnapshot> {
  // In the cleaned part, the marker of a transaction that is open in a snapshot may be gone, and the
  // transaction would never end. The batches that remain there agree with each other.
  const cleanedEnd = bounds.cleaning?.mayHaveGaps === true ? bounds.cleaning.firstDirtyOffset : 0
  const atLeastOffset = Math.max(bounds.startOffset, cleanedEnd)
  const offsets = snapshotOffsets(names)
    .filter(each => each <= bounds.atMostOffset && each >= atLeastOffset)
    .reverse()
  for (const offset of offsets) {
    const base = segmentPath(directory, offset)
    const snapshot = await readIfThere(disk, base + SNAPSHOT_SUFFIX)
    const producers = decodeProducers(snapshot, await readIfThere(disk, base + PRODUCERS_SUFFIX))
    if (producers !== null) return { offset, data: producers.data() }
  }
  return { offset: bounds.startOffset, data: NO_PRODUCERS }
}

/**
 * The state at `offset`, where the consecutive `segments` end: the newest snapshot among them, with
 * the batches after it.
 */
export async function producersAfter(
  state: LogState,
  segments: readonly Segment[],
  offset: number,
): Promise<ProducerStateData> {
  const { disk } = state.context.env
  const startOffset = segments[0]?.baseOffset ?? offset
  const names = await namesIn(disk, state.directory)
  const bounds = { atMostOffset: offset, startOffset, cleaning: state }
  let from = await newestSnapshot(disk, state.directory, names, bounds)
  for (const segment of segments) {
    if (segment.writtenBytes === 0 || segment.endOffset <= from.offset) continue
    from = { offset: from.offset, data: (await scan(state, segment, from)).producers }
  }
  return from.data
}

/**
 * Removes snapshots above the end, which belong to a truncated part and must never be used for a
 * new one.
 */
export async function removeSnapshotsAbove(
  disk: Disk,
  directory: string,
  names: readonly string[],
  endOffset: number,
): Promise<void> {
  for (const name of names) {
    const offset = offsetOfFile(name, SNAPSHOT_SUFFIX) ?? offsetOfFile(name, PRODUCERS_SUFFIX)
    if (offset !== null && offset > endOffset) await disk.unlink(`${directory}/${name}`)
  }
}

/** Removes all snapshots except those at the start of a segment and at the end of the log. */
export async function removeStraySnapshots(state: LogState): Promise<void> {
  const { disk } = state.context.env
  const bases = new Set(state.segments.map(segment => segment.baseOffset))
  for (const name of await namesIn(disk, state.directory)) {
    const offset = offsetOfFile(name, SNAPSHOT_SUFFIX) ?? offsetOfFile(name, PRODUCERS_SUFFIX)
    if (offset === null || offset === state.endOffset || bases.has(offset)) continue
    await disk.unlink(`${state.directory}/${name}`)
  }
}

/** Rebuilds the state at the written end of the log, from the newest snapshot below it. */
export async function rebuildProducers(state: LogState): Promise<void> {
  const data = await producersAfter(state, state.segments, state.endOffset)
  state.producers = new ProducerState(data)
  state.producers.highWatermarkMoved(state.highWatermark)
  state.hasNoProducers = state.producers.size === 0
}

/** Updates the timestamps and aborted transactions of the active segment after a truncation. */
export async function rebuildActive(state: LogState): Promise<void> {
  const segment = state.activeSegment
  const isIntact = segment.offsetOfLargestTimestamp < segment.endOffset && segment.aborted !== null
  if (isIntact) return
  segment.largestTimestamp = -1
  segment.offsetOfLargestTimestamp = -1
  segment.firstTimestamp = -1
  segment.aborted = []
  segment.abortedCount = 0
  if (segment.writtenBytes === 0) return
  const scanned = await scanToRebuild(state, segment)
  segment.largestTimestamp = scanned.largestTimestamp
  segment.offsetOfLargestTimestamp = scanned.offsetOfLargestTimestamp
  segment.firstTimestamp = scanned.firstTimestamp
  segment.aborted = scanned.aborted
  segment.abortedCount = scanned.aborted.length
}

/** Rebuilds everything that is derived from one segment. */
export async function scanToRebuild(state: LogState, segment: Segment): Promise<ScanOutput> {
  const offset = segment.baseOffset
  const before = state.segments.filter(each => each.baseOffset < offset)
  return scan(state, segment, { offset, data: await producersAfter(state, before, offset) })
}

/** Rebuilds the offset and time indexes, which do not depend on the segments before. */
export function scanForIndexes(state: LogState, segment: Segment): Promise<ScanOutput> {
  return scan(state, segment, { offset: Number.POSITIVE_INFINITY, data: NO_PRODUCERS })
}

function scan(state: LogState, segment: Segment, from: FoundSnapshot): Promise<ScanOutput> {
  return scanWithCare(state.context.env.workers, {
    path: segmentPath(state.directory, segment.baseOffset) + LOG_SUFFIX,
    baseOffset: segment.baseOffset,
    limitBytes: segment.writtenBytes,
    limitOffset: Number.POSITIVE_INFINITY,
    indexIntervalBytes: state.config.indexIntervalBytes,
    allowsGaps: state.mayHaveGaps,
    knownEpochs: null,
    producers: from.data,
    producersFromOffset: from.offset,
  })
}
