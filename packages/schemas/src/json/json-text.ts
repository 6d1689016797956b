// JSON as it was written: members in their order and numbers as their text. JSON.parse would sort
// members that look like numbers, round large numbers and turn 1.0 into 1, and a schema would not be
// given back as it was registered.

import { SchemaError } from '../errors.ts'

export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  get value(): number {
    return Number(this.text)
  }
}

export type JsonObject = ReadonlyMap<string, JsonValue>
export type JsonValue = null | boolean | string | JsonNumber | readonly JsonValue[] | JsonObject

/** @limit Schema registry | Nesting of an Avro schema or a JSON Schema | levels | The request is refused with status 422. */
export const MAX_DEPTH = 200

export function isObject(value: JsonValue | undefined): value is JsonObject {
  return value instanceof Map
}

export function isArray(value: JsonValue | undefined): value is readonly JsonValue[] {
  return Array.isArray(value)
}

const SPACE = /[ \t\n\r]*/y
/** Texts without these are taken as they are. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON does not allow them.
const NEEDS_PARSING = /[\\\u0000-\u001f]/
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const WORD = /true|false|null/y

const STEP_VALUES = 1_000

class JsonReader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  readAll(): JsonValue {
    const value = this.#value(0)
    this.#take(SPACE)
    if (this.#at < this.#text.length) throw this.#unexpected()
    return value
  }

  #take(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#text)
    if (match === null) return null
    this.#at = pattern.lastIndex
    return match[0]
  }

  /** A text with its quotes. Long ones are common in data, so no pattern runs over them. */
  #takeText(): string | null {
    const start = this.#at
    if (this.#text[start] !== '"') return null
    let end = start
    do end = this.#text.indexOf('"', end + 1)
    while (end > 0 && this.#isEscaped(end))
    if (end < 0) return null
    this.#at = end + 1
    return this.#text.slice(start, end + 1)
  }

  /** An odd number of backslashes stands in front of it. */
  #isEscaped(at: number): boolean {
    let first = at
    while (this.#text[first - 1] === '\\') first--
    return (at - first) % 2 === 1
  }

  /** Takes the character if it is next, behind white space. */
  #isNext(character: string): boolean {
    this.#take(SPACE)
    if (this.#text[this.#at] !== character) return false
    this.#at++
    return true
  }

  /** As `readAll`, but with a pause after every few values. */
  *readInSteps(): Generator<void, JsonValue> {
    const open: { readonly into: JsonValue[] | Map<string, JsonValue>; name: string }[] = []
    for (let count = 1; ; count++) {
      if (count % STEP_VALUES === 0) yield
      if (open.length > MAX_DEPTH) this.#value(open.length)
      let value: JsonValue
      const parent = open.at(-1)
      if (parent?.into instanceof Map) parent.name = this.#name()
      const isObjectNext = this.#isNext('{')
      if (isObjectNext || this.#isNext('[')) {
        value = isObjectNext ? new Map() : []
        if (!this.#isNext(isObjectNext ? '}' : ']')) {
          open.push({ into: value as JsonValue[] | Map<string, JsonValue>, name: '' })
          continue
        }
      } else value = this.#value(open.length)
      for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
        if (top.into instanceof Map) top.into.set(top.name, value)
        else top.into.push(value)
        if (this.#isNext(',')) break
        if (!this.#isNext(top.into instanceof Map ? '}' : ']')) throw this.#unexpected()
        value = top.into
        open.pop()
      }
      if (open.length > 0) continue
      this.#take(SPACE)
      if (this.#at < this.#text.length) throw this.#unexpected()
      return value
    }
  }

  #name(): string {
    this.#take(SPACE)
    const name = this.#takeText()
    if (name === null || !this.#isNext(':')) throw this.#unexpected()
    return this.#string(name)
  }

  #value(depth: number): JsonValue {
    if (depth > MAX_DEPTH) throw new SchemaError(`JSON is nested deeper than ${MAX_DEPTH} levels`)
    if (this.#isNext('{')) return this.#object(depth)
    if (this.#isNext('[')) return this.#array(depth)
    const text = this.#takeText()
    if (text !== null) return this.#string(text)
    const number = this.#take(NUMBER)
    if (number !== null) return new JsonNumber(number)
    const word = this.#take(WORD)
    if (word === null) throw this.#unexpected()
    return word === 'null' ? null : word === 'true'
  }

  #object(depth: number): JsonObject {
    const members = new Map<string, JsonValue>()
    if (this.#isNext('}')) return members
    do {
      members.set(this.#name(), this.#value(depth + 1))
    } while (this.#isNext(','))
    if (!this.#isNext('}')) throw this.#unexpected()
    return members
  }

  #array(depth: number): JsonValue[] {
    const items: JsonValue[] = []
    if (this.#isNext(']')) return items
    do items.push(this.#value(depth + 1))
    while (this.#isNext(','))
    if (!this.#isNext(']')) throw this.#unexpected()
    return items
  }

  #string(literal: string): string {
    if (!NEEDS_PARSING.test(literal)) return literal.slice(1, -1)
    try {
      return JSON.parse(literal) as string
    } catch {
      throw new SchemaError(`invalid JSON: ${literal.slice(0, 40)} has an unknown escape`)
    }
  }

  #unexpected(): SchemaError {
    const lines = this.#text.slice(0, this.#at).split('\n')
    const where = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`
    const found = this.#at >= this.#text.length ? 'the end' : `'${this.#text[this.#at]}'`
    return new SchemaError(`invalid JSON: unexpected ${found} at ${where}`)
  }
}

/** Throws SchemaError. */
export function parseJson(text: string): JsonValue {
  return new JsonReader(text).readAll()
}

/** As `parseJson`, for a caller that does other work between the steps. */
export function parseJsonInSteps(text: string): Generator<void, JsonValue> {
  return new JsonReader(text).readInSteps()
}

export interface PrintOptions {
  /** Members by name instead of in their order. */
  readonly isSorted?: boolean
}

/** Without spaces. */
export function printJson(value: JsonValue, options: PrintOptions = {}): string {
  if (value instanceof JsonNumber) return value.text
  if (isArray(value)) return `[${value.map(each => printJson(each, options)).join()}]`
  if (!isObject(value)) return JSON.stringify(value)
  const members = [...value]
  if (options.isSorted === true) members.sort(([a], [b]) => (a < b ? -1 : 1))
  const texts = members.map(([name, each]) => `${JSON.stringify(name)}:${printJson(each, options)}`)
  return `{${texts.join()}}`
}
