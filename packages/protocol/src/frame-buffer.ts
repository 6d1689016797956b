// The received bytes of a connection that no frame has taken yet, in one block of memory. Frames are
// slices of it: an int32 size, then that many bytes.
//
// Memory follows the bytes that arrived, not the size that was announced: a block is at most 16 times
// as large as its content, or 72 times if it is new memory, which costs nothing until it is written.
// An empty buffer holds none.
//
// With a pool, blocks are reused when their frames were given back. New memory for each frame would
// make the garbage collector run ten times a second.

import type { BufferPool } from '@weir/core'
import { FRAME_SIZE_BYTES } from './frames.ts'

/** Smaller blocks are cheap to allocate. */
const MIN_REUSED_BYTES = 2 * 1024
/** The fractions of a frame that have to arrive before it gets memory for all of it. */
const REUSED_FROM = 1 / 8
const NEW_FROM = 1 / 64
/** What is left after a frame moves to a smaller block if it fills less than this fraction. */
const SPARSE = 1 / 16
const NO_BLOCK = Buffer.alloc(0)

export interface FrameMemory {
  readonly pool: BufferPool
  /** A frame that is longer than this is never in memory of the pool. */
  readonly maxReusedBytes: number
}

interface LentBlock {
  readonly block: Buffer
  /** It is free when so many frames were given back. */
  readonly untilCount: number
}

export class FrameBuffer {
  readonly #pool: BufferPool | null
  readonly #maxReusedBytes: number
  #block: Buffer = NO_BLOCK
  #isReused = false
  #start = 0
  #end = 0
  #takenCount = 0
  #givenBackCount = 0
  /** Earlier blocks whose frames are in use, oldest first. */
  readonly #lent: LentBlock[] = []

  /** Without a pool, frames belong to the caller. */
  constructor(memory?: FrameMemory) {
    this.#pool = memory?.pool ?? null
    this.#maxReusedBytes = memory?.maxReusedBytes ?? 0
  }

  get length(): number {
    return this.#end - this.#start
  }

  /** The size that the first frame announces, unchecked; null until it has arrived. */
  get announcedBytes(): number | null {
    return this.length < FRAME_SIZE_BYTES ? null : this.#block.readInt32BE(this.#start)
  }

  /** All bytes, beginning with a size. Valid until the next call. */
  peek(): Buffer {
    return this.#block.subarray(this.#start, this.#end)
  }

  /** Copies the chunk. */
  push(chunk: Buffer): void {
    if (this.#end + chunk.length > this.#block.length) this.#move(this.#roomFor(chunk.length))
    this.#block.set(chunk, this.#end)
    this.#end += chunk.length
  }

  /** Removes the first frame, whose size the caller has checked. Null while it is incomplete. */
  take(frameBytes: number): Buffer | null {
    const start = this.#start + FRAME_SIZE_BYTES
    if (start + frameBytes > this.#end) return null
    const frame = this.#block.subarray(start, start + frameBytes)
    this.#takenCount++
    this.skip(FRAME_SIZE_BYTES + frameBytes)
    return frame
  }

  skip(bytes: number): void {
    this.#start += bytes
    const { length } = this
    const isLarge = this.#block.length >= MIN_REUSED_BYTES
    if (length === 0 || (isLarge && length < this.#block.length * SPARSE)) this.#move(length)
  }

  /** The number of frames that were taken and not given back. */
  get lentCount(): number {
    return this.#takenCount - this.#givenBackCount
  }

  /** The oldest frame that was taken is not used any more. */
  giveBack(): void {
    this.#givenBackCount++
    while (this.#lent[0]?.untilCount === this.#givenBackCount) {
      this.#pool?.release((this.#lent.shift() as LentBlock).block)
    }
  }

  #roomFor(moreBytes: number): number {
    const { length } = this
    const bytes = length + moreBytes
    const wholeBytes = FRAME_SIZE_BYTES + (this.announcedBytes ?? 0)
    if (wholeBytes <= length) return Math.max(bytes, 2 * length)
    if (wholeBytes <= bytes) return bytes
    const isNew = wholeBytes > this.#maxReusedBytes
    if (bytes < wholeBytes * (isNew ? NEW_FROM : REUSED_FROM)) return Math.max(bytes, 2 * length)
    // Its last chunk may go on with the next frame, and moving 100 MB would take 100 ms.
    return isNew ? wholeBytes + (wholeBytes >>> 3) : wholeBytes
  }

  /** Continues in a block of at least this size. */
  #move(bytes: number): void {
    const pool = bytes >= MIN_REUSED_BYTES && bytes <= this.#maxReusedBytes ? this.#pool : null
    const block = bytes === 0 ? NO_BLOCK : (pool?.acquire(bytes) ?? Buffer.allocUnsafe(bytes))
    const { length } = this
    if (length > 0) this.#block.copy(block, 0, this.#start, this.#end)
    if (this.#isReused) this.#retire()
    this.#block = block
    this.#isReused = pool !== null
    this.#start = 0
    this.#end = length
  }

  #retire(): void {
    const isInUse = this.#start > 0 && this.lentCount > 0
    if (isInUse) this.#lent.push({ block: this.#block, untilCount: this.#takenCount })
    else this.#pool?.release(this.#block)
  }
}
