// Parses and prints large JSON in time slices, between which the node serves its other clients.

import { type Clock, HttpError, type JsonLimits, JsonMeter, ownTurn } from '@weir/core'
import { type JsonValue, jsonPieces, parseJsonInSteps } from '@weir/schemas'

const SLICE_BYTES = 256 * 1024
/** About a millisecond of work is done between two looks at the clock, so slices are hardly longer. */
const SLICE_MS = 4

export class Slices {
  readonly #clock: Clock
  #startMs: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.monotonicMs()
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() - this.#startMs >= SLICE_MS
  }

  async next(): Promise<void> {
    await ownTurn(this.#clock)
    this.#startMs = this.#clock.monotonicMs()
  }

  /** The memory that the parsed bytes will take. Throws HttpError past a limit. */
  async measure(bytes: Buffer, limits: JsonLimits): Promise<number> {
    const meter = new JsonMeter(limits)
    for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
      if (this.isOver) await this.next()
      meter.push(bytes.subarray(at, at + SLICE_BYTES))
    }
    return meter.memoryBytes
  }

  /** Throws SchemaError. */
  async parse(text: string): Promise<JsonValue> {
    const steps = parseJsonInSteps(text)
    for (;;) {
      if (this.isOver) await this.next()
      const step = steps.next()
      if (step.done === true) return step.value
    }
  }

  /** The text in pieces. Throws HttpError if it is longer than `maxBytes`. */
  async print(value: JsonValue, maxBytes = Number.POSITIVE_INFINITY): Promise<Buffer[]> {
    const pieces: Buffer[] = []
    let bytes = 0
    for (const text of jsonPieces(value)) {
      const piece = Buffer.from(text)
      bytes += piece.length
      if (bytes > maxBytes) throw new HttpError(413, `the JSON is longer than ${maxBytes} bytes`)
      pieces.push(piece)
      if (this.isOver) await this.next()
    }
    return pieces
  }
}
