// Splits the bytes of a connection into whole frames, without their size.

import { FrameBuffer, type FrameMemory } from './frame-buffer.ts'

/** No Kafka broker sends a larger response. */
const MAX_RESPONSE_BYTES = 512 * 1024 * 1024
/** Every frame has a correlation id. */
const MIN_FRAME_BYTES = 4

export class FrameSplitter {
  readonly #buffer: FrameBuffer
  readonly #maxFrameBytes: number

  /** With `memory` frames are valid until `giveBack`; without, they belong to the caller. */
  constructor(
    options: { readonly maxFrameBytes?: number; readonly memory?: FrameMemory | undefined } = {},
  ) {
    this.#buffer = new FrameBuffer(options.memory)
    this.#maxFrameBytes = options.maxFrameBytes ?? MAX_RESPONSE_BYTES
  }

  /** None of the frames so far is used any more. */
  giveBack(): void {
    while (this.#buffer.lentCount > 0) this.#buffer.giveBack()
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
