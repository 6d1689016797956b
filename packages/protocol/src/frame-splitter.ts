// Splits the bytes of a connection into whole frames, without their size. The frames belong to the caller.

import { FrameBuffer } from './frame-buffer.ts'

/** No Kafka broker sends a larger response. */
const MAX_RESPONSE_BYTES = 512 * 1024 * 1024
/** Every frame has a correlation id. */
const MIN_FRAME_BYTES = 4

export class FrameSplitter {
  readonly #buffer = new FrameBuffer()
  readonly #maxFrameBytes: number

  constructor(maxFrameBytes = MAX_RESPONSE_BYTES) {
    this.#maxFrameBytes = maxFrameBytes
  }

  /** Calls `onFrame` for every frame that is complete now. False if a size is invalid. */
  push(chunk: Buffer, onFrame: (frame: Buffer) => void): boolean {
    this.#buffer.push(chunk)
    for (;;) {
      const size = this.#buffer.announcedBytes
      if (size === null) return true
      if (size < MIN_FRAME_BYTES || size > this.#maxFrameBytes) return false
      const frame = this.#buffer.take(size)
      if (frame === null) return true
      onFrame(frame)
    }
  }
}
