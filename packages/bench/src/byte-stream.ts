// Reads the bytes of a socket as a stream, so that a response of megabytes need not be joined.

export class ByteStream {
  #chunks: Buffer[] = []
  #at = 0
  #length = 0

  /** The number of bytes that have arrived and were not read yet. */
  get length(): number {
    return this.#length
  }

  push(chunk: Buffer): void {
    // Invariant: the list has no chunk that is empty or was read completely.
    if (chunk.length === 0) return
    this.#chunks.push(chunk)
    this.#length += chunk.length
  }

  /** Returns the next bytes, or null (and reads nothing) if there are fewer. */
  read(count: number): Buffer | null {
    if (count > this.#length) return null
    const first = this.#chunks[0]
    if (first !== undefined && this.#at + count <= first.length) {
      const bytes = first.subarray(this.#at, this.#at + count)
      this.skip(count)
      return bytes
    }
    const bytes = Buffer.allocUnsafe(count)
    let filled = 0
    while (filled < count) {
      const chunk = this.#chunks[0] as Buffer
      const end = Math.min(chunk.length, this.#at + count - filled)
      filled += chunk.copy(bytes, filled, this.#at, end)
      this.skip(end - this.#at)
    }
    return bytes
  }

  /** Copies what was not read yet, so that the memory of the chunks may be used again. */
  keepRest(): void {
    if (this.#length === 0) return
    this.#chunks = [Buffer.concat(this.#chunks).subarray(this.#at)]
    this.#at = 0
  }

  /** Skips up to `count` bytes, and returns how many there were. */
  skip(count: number): number {
    let left = Math.min(count, this.#length)
    const skipped = left
    this.#length -= left
    while (left > 0) {
      const chunk = this.#chunks[0] as Buffer
      const here = Math.min(left, chunk.length - this.#at)
      this.#at += here
      left -= here
      if (this.#at < chunk.length) break
      this.#chunks.shift()
      this.#at = 0
    }
    return skipped
  }
}
