// The memory limit that the tails of all logs share, and the blocks that they reuse.
//
// Invariants: the limit counts allocated bytes, not used ones; only written chunks are dropped, so
// unwritten ones may exceed it; a block is reused after it was dropped and has no readers.

import { BufferPool } from '@weir/core'
import type { TailChunk } from './tail-memory.ts'

export const SMALLEST_BLOCK_BYTES = 4 * 1024
/** A batch that is larger than this has a block of its own. */
const COMMON_BLOCK_BYTES = 256 * 1024
/** This fraction of the limit (one in four) may be held by free blocks. */
const FREE_SHARE = 4
/** Blocks are so small that each tail can have this many. */
const BLOCKS_PER_TAIL = 3
/** One `trim` gives up after so many unwritten chunks, which move to the end of the list. */
const MAX_PASSED_CHUNKS = 16

export class TailBudget {
  readonly limitBytes: number
  /** The number of tails that have chunks. */
  tailCount = 0
  readonly #maxUsedBytes: number
  readonly #freeBlocks: BufferPool
  /** The ends of the list of all chunks. */
  #oldest: TailChunk | null = null
  #newest: TailChunk | null = null
  #usedBytes = 0

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes
    this.#maxUsedBytes = limitBytes * (1 - 1 / FREE_SHARE)
    this.#freeBlocks = new BufferPool(limitBytes / FREE_SHARE)
  }

  /** The bytes of all tails and of free blocks. */
  get usedBytes(): number {
    return this.#usedBytes + this.#freeBlocks.freeBytes
  }

  get isOverLimit(): boolean {
    return this.#usedBytes > this.limitBytes
  }

  /** The size to which the blocks of a tail grow, a power of two. */
  get usualBlockBytes(): number {
    const share = this.#maxUsedBytes / (BLOCKS_PER_TAIL * this.tailCount)
    if (share >= COMMON_BLOCK_BYTES) return COMMON_BLOCK_BYTES
    return Math.max(SMALLEST_BLOCK_BYTES, 1 << (31 - Math.clz32(share)))
  }

  takeBlock(bytes: number): Buffer {
    return this.#freeBlocks.acquire(bytes)
  }

  add(chunk: TailChunk): void {
    this.#link(chunk)
    this.#usedBytes += chunk.capacity
  }

  /** Drops the oldest written chunks until the rest fits. */
  trim(): void {
    if (this.#usedBytes <= this.#maxUsedBytes) return
    for (let passed = 0; this.#usedBytes > this.#maxUsedBytes && passed < MAX_PASSED_CHUNKS; ) {
      const chunk = this.#oldest as TailChunk
      chunk.owner.dropWrittenUpTo(chunk)
      if (chunk.isDropped) continue
      this.#unlink(chunk)
      this.#link(chunk)
      passed++
    }
    this.#freeBlocks.shrink(Math.max(0, this.limitBytes - this.#usedBytes))
  }

  remove(chunk: TailChunk): void {
    this.#unlink(chunk)
    this.#usedBytes -= chunk.capacity
    chunk.isDropped = true
    if (chunk.users === 0) this.recycle(chunk)
  }

  recycle(chunk: TailChunk): void {
    if (chunk.isBlock) this.#freeBlocks.release(chunk.buffer)
  }

  /** Frees the blocks that no tail has needed since the last call. */
  freeUnusedBlocks(): void {
    this.#freeBlocks.trim()
  }

  #link(chunk: TailChunk): void {
    chunk.older = this.#newest
    if (this.#newest === null) this.#oldest = chunk
    else this.#newest.newer = chunk
    this.#newest = chunk
  }

  #unlink(chunk: TailChunk): void {
    const { older, newer } = chunk
    if (older === null) this.#oldest = newer
    else older.newer = newer
    if (newer === null) this.#newest = older
    else newer.older = older
    chunk.older = null
    chunk.newer = null
  }
}
