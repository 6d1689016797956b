// Bounds the fetched records that all v2 consumers of a node keep between requests.

/** @limit REST Proxy | Fetched records that all v2 consumers keep between requests | bytes | The oldest buffers are dropped, and their records are fetched again. */
export const MAX_BUFFERED_BYTES = 32 * 1024 * 1024

export interface Buffering {
  /** False if the records are in use. */
  dropBuffered(): boolean
}

export class ConsumerBuffers {
  /** The least recently filled first. */
  readonly #bytes = new Map<Buffering, number>()
  #totalBytes = 0

  add(consumer: Buffering, bytes: number): void {
    const held = this.bytesOf(consumer) + bytes
    this.clear(consumer)
    this.#bytes.set(consumer, held)
    this.#totalBytes += held
    for (const other of this.#bytes.keys()) {
      if (this.#totalBytes <= MAX_BUFFERED_BYTES) return
      if (other !== consumer && other.dropBuffered()) this.clear(other)
    }
  }

  bytesOf(consumer: Buffering): number {
    return this.#bytes.get(consumer) ?? 0
  }

  release(consumer: Buffering, bytes: number): void {
    const rest = this.bytesOf(consumer) - bytes
    this.clear(consumer)
    if (rest > 0) this.add(consumer, rest)
  }

  clear(consumer: Buffering): void {
    this.#totalBytes -= this.bytesOf(consumer)
    this.#bytes.delete(consumer)
  }
}
