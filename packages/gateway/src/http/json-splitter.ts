// Splits a stream of bytes into the JSON objects that stand in it one after the other, with white space or
// commas between them, or in one list.

import { HttpError } from '@weir/core'

const QUOTE = 0x22
const BACKSLASH = 0x5c
const OPEN = 0x7b
const CLOSE = 0x7d
/** White space, commas, the brackets around a list, and the byte-order mark that files of Windows begin with. */
const BETWEEN: ReadonlySet<number> = new Set([
  ...[0x20, 0x09, 0x0a, 0x0d, 0x2c, 0x5b, 0x5d],
  ...[0xef, 0xbb, 0xbf],
])

export class JsonSplitter {
  readonly #maxBytes: number
  /** The beginning of an incomplete object. */
  #rest: Buffer[] = []
  #restBytes = 0
  #depth = 0
  #isInText = false
  #isEscaped = false

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Whether the stream may end here. */
  get isBetweenObjects(): boolean {
    return this.#depth === 0
  }

  /** The bytes of the incomplete object. */
  get keptBytes(): number {
    return this.#restBytes
  }

  /** The objects that end in this chunk. Throws HttpError. */
  push(chunk: Buffer): Buffer[] {
    const objects: Buffer[] = []
    let start = 0
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] as number
      if (this.#isInText) {
        at = this.#skipText(chunk, at)
        continue
      }
      if (byte === QUOTE && this.#depth > 0) this.#isInText = true
      else if (byte === OPEN) {
        if (this.#depth === 0) start = at
        this.#depth++
      } else if (byte === CLOSE && this.#depth > 0) {
        this.#depth--
        if (this.#depth === 0) objects.push(this.#take(chunk.subarray(start, at + 1)))
      } else if (this.#depth === 0 && !BETWEEN.has(byte)) {
        throw new HttpError(400, `expected a JSON object, got '${String.fromCharCode(byte)}'`)
      }
    }
    if (this.#depth > 0) this.#keep(chunk.subarray(start))
    return objects
  }

  /** The position of the last byte of the text, or of the chunk. */
  #skipText(chunk: Buffer, from: number): number {
    for (let at = from; at < chunk.length; at++) {
      const byte = chunk[at]
      if (this.#isEscaped) this.#isEscaped = false
      else if (byte === BACKSLASH) this.#isEscaped = true
      else if (byte === QUOTE) {
        this.#isInText = false
        return at
      }
    }
    return chunk.length
  }

  #take(end: Buffer): Buffer {
    this.#checkSize(end.length)
    if (this.#restBytes === 0) return end
    const whole = Buffer.concat([...this.#rest, end])
    this.#rest = []
    this.#restBytes = 0
    return whole
  }

  #keep(part: Buffer): void {
    this.#checkSize(part.length)
    this.#rest.push(Buffer.from(part))
    this.#restBytes += part.length
    // Tiny chunks cost far more than their bytes.
    const [before, last] = this.#rest.slice(-2)
    if (before !== undefined && last !== undefined && before.length < 1_024)
      this.#rest.splice(-2, 2, Buffer.concat([before, last]))
  }

  #checkSize(bytes: number): void {
    if (this.#restBytes + bytes <= this.#maxBytes) return
    throw new HttpError(413, `an object is longer than ${this.#maxBytes} bytes`)
  }
}
