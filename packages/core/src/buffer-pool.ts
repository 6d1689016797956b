// Reuses large buffers. The page faults of a new one cost more than filling it, and the garbage
// collector runs for every 64 MiB of new ones: 10 ms in which nobody is served. Sizes are powers of
// two; buffers above the largest size are not kept.
//
// Invariant: at most `keptBytes` are held while unused.

const SMALLEST_SHIFT = 11
const LARGEST_SHIFT = 24

export class BufferPool {
  /** One list for each size. */
  readonly #free: Buffer[][] = []
  readonly #keptBytes: number
  #freeBytes = 0
  /** What was free all the time since the last `trim`. */
  #unusedBytes = 0

  constructor(keptBytes: number) {
    this.#keptBytes = keptBytes
    for (let shift = SMALLEST_SHIFT; shift <= LARGEST_SHIFT; shift++) this.#free.push([])
  }

  get freeBytes(): number {
    return this.#freeBytes
  }

  /** Returns a buffer of at least `bytes`, with old content. */
  acquire(bytes: number): Buffer {
    const shift = shiftFor(bytes)
    if (shift > LARGEST_SHIFT) return Buffer.allocUnsafeSlow(bytes)
    const buffer = this.#free[shift - SMALLEST_SHIFT]?.pop()
    if (buffer === undefined) return Buffer.allocUnsafeSlow(2 ** shift)
    this.#freeBytes -= buffer.length
    this.#unusedBytes = Math.min(this.#unusedBytes, this.#freeBytes)
    return buffer
  }

  /**
   * Takes back a buffer as `acquire` returned it, not a slice. If it was transferred to a worker
   * meanwhile, it is empty and not kept.
   */
  release(buffer: Buffer): void {
    const shift = shiftFor(buffer.length)
    if (shift > LARGEST_SHIFT || buffer.length !== 2 ** shift) return
    const sameSize = this.#free[shift - SMALLEST_SHIFT] as Buffer[]
    this.#shrink(this.#keptBytes - buffer.length, sameSize)
    if (this.#freeBytes + buffer.length > this.#keptBytes) return
    this.#freeBytes += buffer.length
    sameSize.push(buffer)
  }

  /** Holds at most `bytes` from now on, until more are released. */
  shrink(bytes: number): void {
    this.#shrink(bytes, null)
  }

  /** Drops as much as nobody has needed since the last call. */
  trim(): void {
    this.shrink(this.#freeBytes - this.#unusedBytes)
    this.#unusedBytes = this.#freeBytes
  }

  /** Drops sizes that are not needed now, except for one. */
  #shrink(bytes: number, spared: Buffer[] | null): void {
    if (this.#freeBytes <= bytes) return
    for (const buffers of this.#free) {
      while (this.#freeBytes > bytes && buffers !== spared && buffers.length > 0) {
        this.#freeBytes -= buffers.pop()?.length ?? 0
      }
    }
    this.#unusedBytes = Math.min(this.#unusedBytes, this.#freeBytes)
  }
}

function shiftFor(bytes: number): number {
  return Math.max(SMALLEST_SHIFT, 32 - Math.clz32(Math.max(1, bytes) - 1))
}
