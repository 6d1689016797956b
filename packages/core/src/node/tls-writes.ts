// What a TLS connection has to send, one write after the other. Each write takes a turn of the event loop
// and wakes the peer, which costs as much as copying a megabyte. So the parts of responses are joined, in
// memory that is reused: Node would allocate new memory for each gather write.

import type net from 'node:net'
import { BufferPool } from '../buffer-pool.ts'

/** Everybody waits while a write is encrypted: for this size half a millisecond. */
const MAX_WRITE_BYTES = 512 * 1024
/** A part of this size is not copied to be joined with others. */
const ALONE_BYTES = 256 * 1024
/** Up to this size new memory is cheap. */
const SMALL_BYTES = 4 * 1024
const NOTHING = Buffer.alloc(0)

const pool = new BufferPool(8 * MAX_WRITE_BYTES)

interface Part {
  readonly buffer: Buffer
  readonly onWritten: (() => void) | null
}

export class TlsWrites {
  readonly #socket: net.Socket
  #queue: Part[] = []
  #isWriting = false
  #isEnding = false

  constructor(socket: net.Socket) {
    this.#socket = socket
  }

  /** `onWritten` is called when the kernel has all of it, and not at all if the socket dies before. */
  write(chunks: readonly Buffer[], onWritten: () => void): void {
    for (const chunk of chunks.slice(0, -1)) this.#split(chunk, null)
    this.#split(chunks.at(-1) ?? NOTHING, onWritten)
    this.#pump()
  }

  /** Ends the connection behind the last write. */
  end(): void {
    this.#isEnding = true
    this.#pump()
  }

  #split(buffer: Buffer, onWritten: (() => void) | null): void {
    let start = 0
    while (buffer.length - start > MAX_WRITE_BYTES) {
      const part = buffer.subarray(start, start + MAX_WRITE_BYTES)
      this.#queue.push({ buffer: part, onWritten: null })
      start += MAX_WRITE_BYTES
    }
    this.#queue.push({ buffer: start === 0 ? buffer : buffer.subarray(start), onWritten })
  }

  #pump(): void {
    if (this.#isWriting || this.#socket.destroyed) return
    if (this.#queue.length === 0) {
      if (this.#isEnding) this.#socket.end()
      return
    }
    const { parts, bytes } = this.#takeParts()
    const block = parts.length > 1 && bytes > SMALL_BYTES ? pool.acquire(bytes) : null
    this.#isWriting = true
    this.#socket.write(joined(parts, bytes, block), error => {
      this.#isWriting = false
      if (error !== null && error !== undefined) return
      if (block !== null) pool.release(block)
      for (const { onWritten } of parts) onWritten?.()
      this.#pump()
    })
  }

  /** The parts of the next write: one at least. */
  #takeParts(): { readonly parts: readonly Part[]; readonly bytes: number } {
    let count = 0
    let bytes = 0
    for (const { buffer } of this.#queue) {
      const isAlone = buffer.length >= ALONE_BYTES
      if (count > 0 && (isAlone || bytes + buffer.length > MAX_WRITE_BYTES)) break
      count++
      bytes += buffer.length
      if (isAlone) break
    }
    return { parts: this.#queue.splice(0, count), bytes }
  }
}

function joined(parts: readonly Part[], bytes: number, block: Buffer | null): Buffer {
  if (parts.length === 1) return (parts[0] as Part).buffer
  const target = block?.subarray(0, bytes) ?? Buffer.allocUnsafe(bytes)
  let at = 0
  for (const { buffer } of parts) at += buffer.copy(target, at)
  return target
}
