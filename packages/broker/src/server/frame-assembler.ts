// Splits the bytes of a connection into requests: checks each announced size, and collects the frame in
// a FrameBuffer.
//
// If the API can read a frame of 256 KiB or more while it arrives, the chunks go to a FrameStream,
// and the frame never is one buffer.
//
// The caller limits the memory by not pushing more: this holds at most one frame and what arrived
// after it.

import type { BufferPool } from '@weir/core'
import { DecodeError, FRAME_SIZE_BYTES, FrameBuffer } from '@weir/protocol'
import type { FrameStream } from './frame-stream.ts'

/** API key and version, which decide whether a frame is streamed. */
const START_BYTES = 4
const STREAMED_FRAME_BYTES = 256 * 1024
/** A longer frame has memory of its own. */
export const MAX_REUSED_BYTES = 1024 * 1024

/** The bytes are invalid, and the connection cannot be read any further. */
export class FrameError extends Error {
  /** What the peer should read before the connection is closed; null: nothing. */
  readonly answer: Buffer | null

  constructor(message: string, answer: Buffer | null = null) {
    super(message)
    this.name = 'FrameError'
    this.answer = answer
  }
}

/**
 * Creates the reader for a large frame that starts with these bytes; null if it is collected first.
 */
export type BeginStream = (start: Buffer, frameBytes: number) => FrameStream | null

export interface AssemblerOptions {
  /** Asked for each frame: a client that has not logged in may send little. */
  readonly maxFrameBytes: () => number
  readonly beginStream: BeginStream
  readonly pool: BufferPool
}

export class FrameAssembler {
  readonly #options: AssemblerOptions
  readonly #buffer: FrameBuffer
  /** The checked size of the incomplete frame; -1 while unknown. */
  #frameBytes = -1
  /** Whether the frame might be streamed, and that is not decided yet. */
  #isUndecided = false
  #stream: FrameStream | null = null
  #missingBytes = 0
  #droppedBytes = 0
  #failure: FrameError | null = null

  constructor(options: AssemblerOptions) {
    this.#options = options
    this.#buffer = new FrameBuffer({ pool: options.pool, maxReusedBytes: MAX_REUSED_BYTES })
  }

  /** Bytes that were pushed and are neither taken as frames nor dropped. */
  get heldBytes(): number {
    const stream = this.#stream
    if (stream === null) return this.#buffer.length
    return this.#buffer.length + stream.frameBytes - this.#missingBytes - stream.droppedBytes
  }

  /** Whether at least a part of a frame has arrived. */
  get isMidFrame(): boolean {
    return this.#buffer.length > 0 || this.#stream !== null
  }

  /** Whether the incomplete frame has 256 KiB or more. */
  get isInLargeFrame(): boolean {
    return this.#frameBytes >= STREAMED_FRAME_BYTES
  }

  /** The number of bytes dropped since the last call. */
  takeDroppedBytes(): number {
    const dropped = this.#droppedBytes
    this.#droppedBytes = 0
    return dropped
  }

  /** Adds a chunk, which is not used after the call. */
  push(chunk: Buffer): void {
    const taken = this.#missingBytes > 0 ? this.#pushToStream(chunk) : 0
    if (taken < chunk.length) this.#buffer.push(taken === 0 ? chunk : chunk.subarray(taken))
  }

  /**
   * Returns the next complete frame without its size, or null. It is valid until `giveBack`. Throws
   * FrameError if a size is not positive or above the limit; nothing can be read after that.
   */
  take(): Buffer | null {
    if (this.#frameBytes === -1) {
      const size = this.#buffer.announcedBytes
      if (size === null) return null
      this.#checkSize(size)
      this.#frameBytes = size
      this.#isUndecided = size >= STREAMED_FRAME_BYTES
    }
    if (this.#isUndecided && this.#buffer.length >= FRAME_SIZE_BYTES + START_BYTES) {
      this.#isUndecided = false
      this.#maybeStream()
    }
    if (this.#failure !== null) throw this.#failure
    if (this.#stream !== null) return null
    const frame = this.#buffer.take(this.#frameBytes)
    if (frame !== null) this.#frameBytes = -1
    return frame
  }

  /** The oldest frame from `take` is not used any more. */
  giveBack(): void {
    this.#buffer.giveBack()
  }

  /** Returns a complete streamed frame. */
  takeStream(): FrameStream | null {
    const stream = this.#stream
    if (stream === null || this.#missingBytes > 0) return null
    this.#stream = null
    this.#frameBytes = -1
    return stream
  }

  #maybeStream(): void {
    const arrived = this.#buffer.peek().subarray(FRAME_SIZE_BYTES)
    this.#stream = this.#options.beginStream(arrived, this.#frameBytes)
    if (this.#stream === null) return
    this.#missingBytes = this.#frameBytes
    this.#buffer.skip(FRAME_SIZE_BYTES + this.#pushToStream(arrived))
  }

  /** Returns how much of the chunk belongs to the frame. */
  #pushToStream(chunk: Buffer): number {
    const stream = this.#stream as FrameStream
    const taken = Math.min(chunk.length, this.#missingBytes)
    this.#missingBytes -= taken
    const droppedBefore = stream.droppedBytes
    try {
      stream.push(taken === chunk.length ? chunk : chunk.subarray(0, taken))
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.#failure = new FrameError(`invalid request: ${error.message}`)
    }
    this.#droppedBytes += stream.droppedBytes - droppedBefore
    return taken
  }

  #checkSize(size: number): void {
    const maxFrameBytes = this.#options.maxFrameBytes()
    if (size > 0 && size <= maxFrameBytes) return
    if (size >>> 16 === TLS_HELLO) {
      throw new FrameError('the client sent a TLS handshake, but this listener uses plaintext')
    }
    const isHttp = size === HTTP_GET
    const hint = isHttp ? ' (an HTTP request?)' : ''
    const message = `frame size ${size}${hint}, allowed 1 to ${maxFrameBytes}`
    throw new FrameError(message, isHttp && this.#isForReaders() ? HTTP_ANSWER : null)
  }

  /** Browsers and curl say what they accept. Others expect a broker to close the connection, as Kafka does. */
  #isForReaders(): boolean {
    return /\r\naccept:/i.test(this.#buffer.peek().toString('latin1'))
  }
}

/** "GET " as a big-endian integer. */
const HTTP_GET = 0x47455420
/** For who opens the port for clients in a browser. */
const HTTP_ANSWER = Buffer.from(
  'HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\n' +
    'This is the Kafka port. The web console is on the HTTP port: see weir.http.listen, or run weir console.\n',
)
/** The first bytes of a handshake record of TLS 1.x. */
const TLS_HELLO = 0x1603
