// Measures JSON without parsing it. The time and memory of a parser depend on the number of values, which can be a
// third of the number of bytes.

import { HttpError, type JsonLimits } from './http.ts'

/** @limit HTTP | Nesting of a JSON body | levels | The request is refused before it is parsed, with status 400 (422 in the schema registry). */
export const MAX_JSON_DEPTH = 200
/** The heap that a parsed value takes, and what an object or array takes in addition. */
const MEMORY_PER_VALUE = 80
const MEMORY_PER_CONTAINER = 160

const QUOTE = 0x22
const COMMA = 0x2c
const BACKSLASH = 0x5c
/** Setting this bit turns square brackets into braces. */
const BRACE_BIT = 0x20
const OPEN = 0x7b
const CLOSE = 0x7d

export class JsonDepthError extends HttpError {
  constructor() {
    super(400, `JSON is nested deeper than ${MAX_JSON_DEPTH} levels`)
  }
}

export class JsonMeter {
  readonly #limits: JsonLimits
  /** An upper bound: an empty object or array counts twice. */
  #values = 1
  #containers = 0
  #depth = 0
  #isInString = false
  #isEscaped = false

  constructor(limits: JsonLimits) {
    this.#limits = limits
  }

  /** An estimate of the heap that the parsed values take, without the contents of strings. */
  get memoryBytes(): number {
    return this.#values * MEMORY_PER_VALUE + this.#containers * MEMORY_PER_CONTAINER
  }

  /** Measures the next piece. Throws HttpError past a limit. Syntax errors are left to the parser. */
  push(piece: Uint8Array): void {
    for (let at = 0; at < piece.length; at++) {
      const byte = piece[at] as number
      if (this.#isEscaped) this.#isEscaped = false
      else if (byte === QUOTE) this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = byte === BACKSLASH
      else if (byte === COMMA) this.#values++
      else if ((byte | BRACE_BIT) === CLOSE) this.#depth--
      else if ((byte | BRACE_BIT) === OPEN) {
        this.#values++
        this.#containers++
        // The outermost value is at level 0.
        if (this.#depth++ > MAX_JSON_DEPTH) throw new JsonDepthError()
      }
    }
    const { maxValues, maxContainers = maxValues } = this.#limits
    if (this.#containers > maxContainers) {
      throw new HttpError(413, `the JSON has more than ${maxContainers} objects and arrays`)
    }
    if (this.#values > maxValues) {
      throw new HttpError(413, `the JSON has more than ${maxValues} values`)
    }
  }
}
