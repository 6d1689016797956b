// Reads whole batches from one segment file into pooled buffers, and verifies all of them: an
// invalid batch is never returned. Only a checksum that was correct less than a minute ago, in a
// file without any writes since, is not computed again.
//
// Invariants: the position of the first batch is confirmed by an index entry, by the end of an
// earlier read, or by being the segment's first; every other batch has to start where the previous
// one ends, or has an index entry of its own if offsets are missing; checksum and epoch are
// correct. Reads end at `writtenBytes`, so a batch that is being written is not seen.

import {
  batchBaseOffset,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  batchSizeInBytes,
  RECORD_BATCH_HEADER_BYTES,
  RECORD_BATCH_MAGIC,
  verifyBatchCrc,
} from '@weir/protocol'
import { readFully } from '../files/disk-reads.ts'
import type { DamagedRange, ReadRequest } from '../log-types.ts'
import type { Segment } from '../segment/segment.ts'
import { loadIndexes } from './index-files.ts'
import type { LogState } from './log-state.ts'

const WALK_BYTES = 64 * 1024
/** The maximum of one read, whatever was requested; but always a whole batch. */
const MAX_READ_BYTES = 4 * 1024 * 1024
/** No request can contain a larger batch, so no memory is allocated for a larger length. */
const MAX_BATCH_BYTES = 128 * 1024 * 1024
const NOT_PROVEN = -1

export type SegmentRead =
  | {
      readonly kind: 'data'
      readonly buffer: Buffer
      readonly from: number
      readonly to: number
      readonly startOffset: number
      readonly endOffset: number
    }
  /** The segment has nothing at or above the offset and below the limit. */
  | { readonly kind: 'nothing' }
  /** There is a batch, but it is larger than requested. */
  | { readonly kind: 'too large' }
  /** The offset is in a damaged range. */
  | { readonly kind: 'damaged'; readonly range: DamagedRange }
  /** Something is invalid: a damaged batch, a wrong index, or a single failed read. */
  | { readonly kind: 'suspicious'; readonly position: number; readonly reason: string }
  /** The log was truncated or cleaned meanwhile. */
  | { readonly kind: 'stale' }

interface Start {
  position: number
  /**
   * The end of the previous batch; NOT_PROVEN if only `lastOffset` confirms the batch at
   * `position`.
   */
  previousEndOffset: number
  /**
   * The last offset of the batch at `position`, according to the index; NOT_PROVEN if it has none.
   */
  lastOffset: number
}

/**
 * Where to start reading for `offset`. The indexes have to be in memory, unless the hint is enough.
 */
function startFor(segment: Segment, offset: number): Start {
  const index = segment.offsetIndex
  const entry = index === null ? -1 : index.floor(offset - segment.baseOffset)
  const start: Start = {
    position: 0,
    previousEndOffset: segment.baseOffset,
    lastOffset: NOT_PROVEN,
  }
  if (index !== null && entry >= 0) {
    start.position = index.positionAt(entry)
    start.previousEndOffset = NOT_PROVEN
    start.lastOffset = index.relativeOffsetAt(entry) + segment.baseOffset
  }
  if (segment.hintOffset >= 0 && segment.hintOffset <= offset) {
    if (segment.hintPosition >= start.position) {
      start.position = segment.hintPosition
      start.previousEndOffset = segment.hintOffset
      start.lastOffset = NOT_PROVEN
    }
  }
  for (const range of segment.damage ?? []) {
    if (range.toOffset > offset || range.toPosition < start.position) continue
    start.position = range.toPosition
    start.previousEndOffset = range.toOffset
    start.lastOffset = NOT_PROVEN
  }
  return start
}

/**
 * Reads batches, starting with the one that contains `fromOffset`. The buffer returns to the pool
 * later.
 */
export async function readSegment(
  state: LogState,
  segment: Segment,
  request: ReadRequest,
): Promise<SegmentRead> {
  const damaged = damageAt(segment, request.fromOffset)
  if (damaged !== null) return { kind: 'damaged', range: damaged }
  const { structureEpoch } = state
  if (segment.hintOffset !== request.fromOffset || state.mayHaveGaps) {
    await loadIndexes(state, segment)
    if (structureEpoch !== state.structureEpoch || segment.isDeleted) return { kind: 'stale' }
  }
  const start = startFor(segment, request.fromOffset)
  // The offset may be some way after an index entry, but not after the end of the last read.
  const slackBytes = start.lastOffset === NOT_PROVEN ? 0 : 2 * state.config.indexIntervalBytes
  const askedBytes = Math.min(request.maxBytes, MAX_READ_BYTES)
  let wantBytes = Math.max(askedBytes, RECORD_BATCH_HEADER_BYTES) + slackBytes
  for (;;) {
    const endPosition = readableEnd(segment, start.position)
    const bytes = Math.min(endPosition - start.position, wantBytes)
    if (bytes <= 0) return { kind: 'nothing' }
    const buffer = state.context.readBuffers.acquire(bytes)
    let outcome: WalkOutcome
    try {
      const range = { length: bytes, position: start.position }
      const { length, isSettled } = await readAt(state, segment, buffer, range)
      if (structureEpoch !== state.structureEpoch || segment.isDeleted || length < 0) {
        state.context.readBuffers.release(buffer)
        return { kind: 'stale' }
      }
      const isShort = length < bytes
      const input = { buffer, length, isShort, isSettled, start, endPosition, request }
      outcome = walk(state, segment, input)
    } catch (error) {
      state.context.readBuffers.release(buffer)
      throw error
    }
    if (outcome.kind === 'data') return outcome
    state.context.readBuffers.release(buffer)
    if (outcome.kind !== 'again') return outcome
    start.position = outcome.position
    start.previousEndOffset = outcome.previousEndOffset
    start.lastOffset = NOT_PROVEN
    wantBytes = outcome.wantBytes
  }
}

interface Walk {
  readonly buffer: Buffer
  readonly length: number
  /** The file ends before the segment does. */
  readonly isShort: boolean
  /** Whether earlier verifications are still valid, and new ones may be recorded. */
  readonly isSettled: boolean
  readonly start: Start
  readonly endPosition: number
  readonly request: ReadRequest
}

type WalkOutcome =
  | Exclude<SegmentRead, { kind: 'stale' }>
  | {
      readonly kind: 'again'
      readonly position: number
      readonly previousEndOffset: number
      readonly wantBytes: number
    }

function walk(state: LogState, segment: Segment, input: Walk): WalkOutcome {
  const { buffer, length, start, endPosition, request } = input
  const { verified } = segment
  const verifiedEnd = input.isSettled ? verified.endFrom(start.position) : start.position
  let at = 0
  let from = -1
  let startOffset = 0
  let previous = start.previousEndOffset
  while (at < length) {
    const position = start.position + at
    const left = length - at
    const isCut = left < RECORD_BATCH_HEADER_BYTES || batchSizeInBytes(buffer, at) > left
    if (isCut) {
      if (from >= 0) break
      const need = left < RECORD_BATCH_HEADER_BYTES ? 0 : batchSizeInBytes(buffer, at)
      return cutBatch(input, { at, need, previous })
    }
    const size = batchSizeInBytes(buffer, at)
    const proven = at === 0 ? start.lastOffset : NOT_PROVEN
    const reason = checkPlace(state, segment, { buffer, at, position, previous, proven })
    if (reason !== null) {
      if (from >= 0) break
      return { kind: 'suspicious', position, reason }
    }
    const lastOffset = batchLastOffset(buffer, at)
    if (lastOffset >= request.limitOffset) break
    if (lastOffset >= request.fromOffset) {
      if (from < 0 && size > request.maxBytes && !request.minOneBatch) return { kind: 'too large' }
      if (from >= 0 && at + size - from > request.maxBytes) break
      if (position + size > verifiedEnd && !verifyBatchCrc(buffer, at)) {
        if (from >= 0) break
        return { kind: 'suspicious', position, reason: 'checksum mismatch' }
      }
      if (from < 0) {
        from = at
        startOffset = batchBaseOffset(buffer, at)
      }
    }
    previous = lastOffset + 1
    at += size
  }
  if (from < 0) {
    // Everything read is below the offset, and the file may continue.
    const isAtEnd = start.position + at >= endPosition || at < length
    if (isAtEnd) return { kind: 'nothing' }
    if (input.isShort) {
      return { kind: 'suspicious', position: start.position + at, reason: 'the file is too short' }
    }
    return {
      kind: 'again',
      position: start.position + at,
      previousEndOffset: previous,
      wantBytes: Math.max(Math.min(request.maxBytes, MAX_READ_BYTES), WALK_BYTES),
    }
  }
  if (input.isSettled) {
    verified.add(start.position + from, start.position + at, state.context.env.clock.monotonicMs())
  }
  segment.hintOffset = previous
  segment.hintPosition = start.position + at
  return { kind: 'data', buffer, from, to: at, startOffset, endOffset: previous }
}

/** The buffer ends inside the batch: read again from there, with room for all of it. */
function cutBatch(
  input: Walk,
  cut: { readonly at: number; readonly need: number; readonly previous: number },
): WalkOutcome {
  const position = input.start.position + cut.at
  const room = input.endPosition - position
  if (room < RECORD_BATCH_HEADER_BYTES || cut.need > Math.min(room, MAX_BATCH_BYTES)) {
    return { kind: 'suspicious', position, reason: 'a batch extends beyond the end of the segment' }
  }
  const { maxBytes, minOneBatch, fromOffset } = input.request
  // The header is not confirmed yet. It only decides how much is read and confirmed next.
  if (input.isShort) return { kind: 'suspicious', position, reason: 'the file is too short' }
  const isWanted = cut.need > 0 && batchLastOffset(input.buffer, cut.at) >= fromOffset
  if (isWanted && !minOneBatch && cut.need > maxBytes) return { kind: 'too large' }
  // At the start nothing confirms the position, so the index entry has to be checked again.
  const askedBytes = Math.min(maxBytes, MAX_READ_BYTES)
  const wantBytes = Math.max(cut.need, RECORD_BATCH_HEADER_BYTES, askedBytes)
  if (cut.at === 0 && wantBytes <= input.length) {
    return { kind: 'suspicious', position, reason: 'a batch is incomplete' }
  }
  if (cut.at === 0 && input.start.previousEndOffset === NOT_PROVEN) {
    const { buffer } = input
    if (cut.need === 0 || batchLastOffset(buffer, 0) !== input.start.lastOffset) {
      return { kind: 'suspicious', position, reason: 'the offset index is wrong' }
    }
    return { kind: 'again', position, previousEndOffset: batchBaseOffset(buffer, 0), wantBytes }
  }
  return { kind: 'again', position, previousEndOffset: cut.previous, wantBytes }
}

interface Place {
  readonly buffer: Buffer
  readonly at: number
  readonly position: number
  readonly previous: number
  readonly proven: number
}

/**
 * Checks the fields that the checksum does not cover: base offset, length, epoch, magic. Null if
 * they are correct.
 */
function checkPlace(state: LogState, segment: Segment, place: Place): string | null {
  const { buffer, at } = place
  if (batchMagic(buffer, at) !== RECORD_BATCH_MAGIC) return 'wrong magic'
  if (batchSizeInBytes(buffer, at) < RECORD_BATCH_HEADER_BYTES) return 'impossible length'
  if (batchLastOffsetDelta(buffer, at) < 0) return 'negative offset delta'
  const baseOffset = batchBaseOffset(buffer, at)
  const lastOffset = batchLastOffset(buffer, at)
  if (lastOffset >= segment.endOffset) return 'an offset is beyond the end of the segment'
  if (place.previous === NOT_PROVEN) {
    if (lastOffset !== place.proven) return 'the offset index is wrong'
  } else if (baseOffset !== place.previous) {
    const isKnownGap =
      baseOffset > place.previous &&
      state.mayHaveGaps &&
      segment.offsetIndex?.has(lastOffset - segment.baseOffset, place.position) === true
    if (!isKnownGap) return `offset ${baseOffset} instead of at least ${place.previous}`
  }
  const epoch = batchLeaderEpoch(buffer, at)
  const known = state.epochs.epochForOffset(Math.max(baseOffset, state.startOffset))
  // Epochs below the log's start are unknown.
  const fits = epoch === known || (baseOffset < state.startOffset && epoch < known)
  if (!fits && epoch !== -1) return `epoch ${epoch} instead of ${known}`
  return null
}

function damageAt(segment: Segment, offset: number): DamagedRange | null {
  for (const range of segment.damage ?? []) {
    if (range.fromOffset <= offset && offset < range.toOffset) return range
  }
  return null
}

/** Reads end before known damage. */
function readableEnd(segment: Segment, position: number): number {
  let end = segment.writtenBytes
  for (const range of segment.damage ?? []) {
    if (range.fromPosition >= position) end = Math.min(end, range.fromPosition)
  }
  return end
}

interface BytesRead {
  /** -1 if the segment was deleted. */
  readonly length: number
  readonly isSettled: boolean
}

async function readAt(
  state: LogState,
  segment: Segment,
  buffer: Buffer,
  range: { readonly length: number; readonly position: number },
): Promise<BytesRead> {
  if (segment.isDeleted || state.isGone) return { length: -1, isSettled: false }
  const { clock } = state.context.env
  const reference = state.fileOf(segment)
  const file = state.context.files.acquire(reference)
  try {
    const startedMs = clock.monotonicMs()
    const length = await readFully(file, buffer, range.length, range.position)
    const stamp = file.stampSync()
    const isSettled =
      stamp !== null && segment.verified.noteStamp(stamp, startedMs, clock.monotonicMs())
    return { length, isSettled }
  } finally {
    state.context.files.release(reference)
  }
}

/** Finds the first batch that ends at or above `offset`, and the end of the previous one. */
export async function positionOf(
  state: LogState,
  segment: Segment,
  offset: number,
): Promise<{ readonly position: number; readonly previousEndOffset: number }> {
  const index = segment.offsetIndex
  // Starts one entry earlier, to find the end of the previous batch.
  const entry = index === null ? -1 : index.floor(offset - 1 - segment.baseOffset)
  let position = index === null || entry < 0 ? 0 : index.positionAt(entry)
  let previousEndOffset = segment.baseOffset
  const buffer = state.context.readBuffers.acquire(RECORD_BATCH_HEADER_BYTES)
  try {
    while (position + RECORD_BATCH_HEADER_BYTES <= segment.writtenBytes) {
      const range = { length: RECORD_BATCH_HEADER_BYTES, position }
      const { length } = await readAt(state, segment, buffer, range)
      if (length < RECORD_BATCH_HEADER_BYTES) break
      const hop = (segment.damage ?? []).find(each => each.fromPosition === position)
      if (hop !== undefined) {
        // The damaged bytes cannot be trusted: the previous batch ends where they begin.
        if (hop.toOffset > offset) return { position, previousEndOffset: hop.fromOffset }
        position = hop.toPosition
        previousEndOffset = hop.toOffset
        continue
      }
      const size = batchSizeInBytes(buffer, 0)
      if (size < RECORD_BATCH_HEADER_BYTES || batchLastOffset(buffer, 0) >= offset) break
      previousEndOffset = batchLastOffset(buffer, 0) + 1
      position += size
    }
  } finally {
    state.context.readBuffers.release(buffer)
  }
  return { position, previousEndOffset }
}
