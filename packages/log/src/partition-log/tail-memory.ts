// The newest bytes of a log in memory: unwritten ones, and written ones that are kept for readers.
// All logs share one limit (tail-budget.ts).
//
// Batches are copied into blocks, since the memory of their request is reused; only huge ones stay in
// their frame. Invariants: chunks are in offset order and have whole batches; within a segment they
// are contiguous in the file; only chunks that are in the segment file are dropped.

import { assert } from '@weir/core'
import { batchBaseOffset, batchLastOffset, batchSizeInBytes } from '@weir/protocol'
import type { Segment } from '../segment/segment.ts'
import { SMALLEST_BLOCK_BYTES, type TailBudget } from './tail-budget.ts'

/**
 * The log keeps batches from this size on as slices of the memory that it was given, which must not
 * be reused. For smaller ones, reused blocks take half the CPU time of new memory.
 */
export const HUGE_BATCH_BYTES = 4 * 1024 * 1024
/** The position of a batch is recorded at this interval, so that searches are short. */
const MARK_BYTES = 8 * 1024

export class TailChunk {
  readonly owner: TailMemory
  readonly segment: Segment
  /** The position of `buffer[0]` in the segment file. */
  readonly position: number
  readonly buffer: Buffer
  readonly capacity: number
  readonly isBlock: boolean
  readonly baseOffset: number
  /** Exclusive. */
  endOffset: number
  /** The number of used bytes; the last batch ends here. */
  end = 0
  /** Readers that currently use slices of it. */
  users = 0
  isDropped = false
  /** The neighbours in the list of `TailBudget`. */
  older: TailChunk | null = null
  newer: TailChunk | null = null
  /** The position of the last marked batch. */
  markedAt = 0
  /** Null while the chunk is short enough to be searched from its start. */
  marks: { readonly offsets: number[]; readonly positions: number[] } | null = null

  constructor(owner: TailMemory, segment: Segment, position: number, source: ChunkSource) {
    this.owner = owner
    this.segment = segment
    this.position = position
    this.buffer = source.buffer
    this.capacity = source.buffer.length
    this.isBlock = source.isBlock
    this.baseOffset = source.baseOffset
    this.endOffset = source.baseOffset
  }
}

interface ChunkSource {
  readonly buffer: Buffer
  readonly isBlock: boolean
  readonly baseOffset: number
}

/** The data for one gather write: consecutive bytes of one segment. */
export interface Gather {
  readonly segment: Segment
  readonly position: number
  readonly buffers: Buffer[]
  readonly bytes: number
  /** The offset after its last batch. */
  readonly endOffset: number
}

export class TailMemory {
  readonly #budget: TailBudget
  readonly #chunks: TailChunk[] = []
  /** The first chunk with unwritten bytes, and how many of its bytes are written. */
  #writeIndex = 0
  #writeAt = 0
  #unwrittenBytes = 0
  /** The first ones of the unwritten bytes, which the shared journal has. */
  #journaledBytes = 0
  /** The last of the chunks. */
  #last: TailChunk | null = null
  #nextBlockBytes = SMALLEST_BLOCK_BYTES

  constructor(budget: TailBudget) {
    this.#budget = budget
  }

  get unwrittenBytes(): number {
    return this.#unwrittenBytes
  }

  get journaledBytes(): number {
    return this.#journaledBytes
  }

  /** The bytes that neither the segment file nor the journal has. */
  get newBytes(): number {
    return this.#unwrittenBytes - this.#journaledBytes
  }

  get isEmpty(): boolean {
    return this.#chunks.length === 0
  }

  /** The first offset in memory; Infinity if there is none. */
  get startOffset(): number {
    return this.#chunks[0]?.baseOffset ?? Number.POSITIVE_INFINITY
  }

  /**
   * Adds the batch in `b[at, at + bytes)`, which belongs at `position` in the segment's
   * file.
   */
  append(segment: Segment, position: number, b: Buffer, at: number, bytes: number): void {
    const isHuge = bytes >= HUGE_BATCH_BYTES
    const chunk = isHuge
      ? this.#frameChunk(segment, position, b, at, bytes)
      : this.#blockChunk(segment, position, b, at, bytes)
    const start = chunk.end
    if (chunk.isBlock) chunk.buffer.set(bytes === b.length ? b : b.subarray(at, at + bytes), start)
    chunk.end = start + bytes
    this.#unwrittenBytes += bytes
    chunk.endOffset = batchLastOffset(b, at) + 1
    if (start - chunk.markedAt >= MARK_BYTES) {
      chunk.markedAt = start
      chunk.marks ??= { offsets: [], positions: [] }
      chunk.marks.offsets.push(batchBaseOffset(b, at))
      chunk.marks.positions.push(start)
    }
    this.#budget.trim()
  }

  /** Copies the new bytes to `target`, and counts them as being in the journal. */
  journalTo(target: Buffer, at: number): void {
    let rest = this.newBytes
    this.#journaledBytes += rest
    let chunk = this.#last as TailChunk
    for (let back = 2; ; back++) {
      const bytes = Math.min(rest, chunk.end)
      rest -= bytes
      chunk.buffer.copy(target, at + rest, chunk.end - bytes, chunk.end)
      if (rest === 0) return
      chunk = this.#chunks.at(-back) as TailChunk
    }
  }

  #frameChunk(segment: Segment, position: number, b: Buffer, at: number, bytes: number): TailChunk {
    // A slice keeps all of its memory alive, so it is only kept if it is most of it.
    const isMost = bytes * 2 >= b.buffer.byteLength
    const buffer = isMost ? b.subarray(at, at + bytes) : Buffer.from(b.subarray(at, at + bytes))
    return this.#add(segment, position, {
      buffer,
      isBlock: false,
      baseOffset: batchBaseOffset(buffer, 0),
    })
  }

  #blockChunk(segment: Segment, position: number, b: Buffer, at: number, bytes: number): TailChunk {
    const last = this.#last
    if (
      last?.isBlock === true &&
      last.segment === segment &&
      last.position + last.end === position &&
      last.end + bytes <= last.capacity
    ) {
      return last
    }
    while (this.#nextBlockBytes < bytes) this.#nextBlockBytes *= 2
    const buffer = this.#budget.takeBlock(this.#nextBlockBytes)
    this.#nextBlockBytes = Math.min(this.#budget.usualBlockBytes, this.#nextBlockBytes * 2)
    return this.#add(segment, position, {
      buffer,
      isBlock: true,
      baseOffset: batchBaseOffset(b, at),
    })
  }

  #add(segment: Segment, position: number, source: ChunkSource): TailChunk {
    const chunk = new TailChunk(this, segment, position, source)
    if (this.#last === null) this.#budget.tailCount++
    this.#chunks.push(chunk)
    this.#last = chunk
    this.#budget.add(chunk)
    return chunk
  }

  /**
   * The next bytes to write, from one segment and at most about `maxBytes`; null if everything is
   * written.
   */
  gather(maxBytes: number, maxBuffers: number): Gather | null {
    let index = this.#writeIndex
    let at = this.#writeAt
    while (index < this.#chunks.length && at === this.#chunks[index]?.end) {
      index++
      at = 0
    }
    const first = this.#chunks[index]
    if (first === undefined) return null
    const buffers: Buffer[] = []
    let bytes = 0
    let endOffset = first.baseOffset
    const position = first.position + at
    for (; index < this.#chunks.length && buffers.length < maxBuffers; index++) {
      const chunk = this.#chunks[index]
      if (chunk === undefined || chunk.segment !== first.segment || bytes >= maxBytes) break
      buffers.push(chunk.buffer.subarray(at, chunk.end))
      bytes += chunk.end - at
      endOffset = chunk.endOffset
      at = 0
    }
    return { segment: first.segment, position, buffers, bytes, endOffset }
  }

  /** Marks the first `bytes` unwritten bytes as written. */
  markWritten(bytes: number): void {
    assert(bytes <= this.#unwrittenBytes, 'more bytes written than appended')
    this.#unwrittenBytes -= bytes
    this.#journaledBytes = Math.max(0, this.#journaledBytes - bytes)
    let rest = bytes
    while (rest > 0) {
      const chunk = this.#chunks[this.#writeIndex]
      assert(chunk !== undefined, 'written bytes without a chunk')
      const step = Math.min(rest, chunk.end - this.#writeAt)
      this.#writeAt += step
      rest -= step
      if (this.#writeAt < chunk.end || this.#writeIndex === this.#chunks.length - 1) break
      this.#writeIndex++
      this.#writeAt = 0
    }
    assert(rest === 0, 'bytes written beyond the tail', { rest })
  }

  /** Drops this chunk and all earlier ones, as far as they are written. */
  dropWrittenUpTo(chunk: TailChunk): void {
    let drop = 0
    for (; drop < this.#chunks.length; drop++) {
      const each = this.#chunks[drop]
      if (each === undefined || !this.#isWritten(drop, each)) break
      this.#budget.remove(each)
      if (each === chunk) {
        drop++
        break
      }
    }
    if (drop === 0) return
    this.#chunks.splice(0, drop)
    this.#writeIndex -= drop
    if (this.#writeIndex < 0) {
      this.#writeIndex = 0
      this.#writeAt = 0
    }
    if (this.#chunks.length === 0) this.clear()
  }

  /** Drops chunks that end at or below the offset, because their bytes were replaced or removed. */
  dropBelow(endOffset: number): void {
    let last: TailChunk | null = null
    for (const chunk of this.#chunks) {
      if (chunk.endOffset > endOffset) break
      last = chunk
    }
    if (last !== null) this.dropWrittenUpTo(last)
  }

  #isWritten(index: number, chunk: TailChunk): boolean {
    if (index !== this.#writeIndex) return index < this.#writeIndex
    return this.#writeAt === chunk.end
  }

  /** Drops everything, written or not: after a truncation or failed write, or at the end. */
  clear(): void {
    for (const chunk of this.#chunks) this.#budget.remove(chunk)
    if (this.#last !== null) this.#budget.tailCount--
    this.#chunks.length = 0
    this.#last = null
    this.#journaledBytes = 0
    this.#writeIndex = 0
    this.#writeAt = 0
    this.#unwrittenBytes = 0
    this.#nextBlockBytes = SMALLEST_BLOCK_BYTES
  }

  /**
   * The index of the chunk with the batch that contains `offset`, or of the next one; -1 if there
   * is none.
   */
  indexOf(offset: number): number {
    if (offset < this.startOffset) return -1
    let low = 0
    let high = this.#chunks.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#chunks[middle]?.endOffset ?? 0) <= offset) low = middle + 1
      else high = middle
    }
    return low === this.#chunks.length ? -1 : low
  }

  chunkAt(index: number): TailChunk | undefined {
    return this.#chunks[index]
  }

  release(chunk: TailChunk): void {
    chunk.users--
    assert(chunk.users >= 0, 'tail chunk released too often')
    if (chunk.users === 0 && chunk.isDropped) this.#budget.recycle(chunk)
  }
}

/** The position of the batch that contains `offset`, or of the first one after it. */
export function positionInChunk(chunk: TailChunk, offset: number): number {
  const { marks, buffer } = chunk
  let at = 0
  if (marks !== null) {
    let low = 0
    let high = marks.offsets.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((marks.offsets[middle] ?? 0) <= offset) low = middle + 1
      else high = middle
    }
    if (low > 0) at = marks.positions[low - 1] ?? 0
  }
  while (at < chunk.end && batchLastOffset(buffer, at) < offset) at += batchSizeInBytes(buffer, at)
  return at
}
