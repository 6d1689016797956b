// Where decompressed bytes go: into memory of the caller while they fit, else into new memory.

/** Collects the blocks of one stream. */
export class Output {
  readonly #scratch: Buffer | undefined
  readonly #blocks: Buffer[] = []
  #length = 0

  /** The result may be a slice of `scratch`. */
  constructor(scratch?: Buffer) {
    this.#scratch = scratch
  }

  get length(): number {
    return this.#length
  }

  /** The memory of the next block, which the caller fills. */
  reserve(bytes: number): Buffer {
    const start = this.#length
    const block = this.#scratchUpTo(start + bytes)?.subarray(start) ?? Buffer.allocUnsafe(bytes)
    this.#blocks.push(block)
    this.#length += bytes
    return block
  }

  /** Adds a block that stays as it is until the result is used. */
  add(block: Buffer): void {
    const scratch = this.#scratchUpTo(this.#length + block.length)
    scratch?.set(block, this.#length)
    this.#blocks.push(block)
    this.#length += block.length
  }

  join(): Buffer {
    const [first, second] = this.#blocks
    if (first !== undefined && second === undefined) return first
    return this.#scratchUpTo(this.#length) ?? Buffer.concat(this.#blocks)
  }

  #scratchUpTo(end: number): Buffer | undefined {
    const scratch = this.#scratch
    return scratch !== undefined && end <= scratch.length ? scratch.subarray(0, end) : undefined
  }
}
