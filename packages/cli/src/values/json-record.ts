// Lines of JSON as records, in the form that `weir consume --json` prints. Numbers keep all their digits:
// JSON.parse would round long ids, and the record would have another one.
import {
  bytesOfBase64,
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseJson,
  printJson,
  SchemaError,
} from '@weir/schemas'
import { CommandError } from '../errors.ts'
import type { LineParser, ParsedRecord } from './record-input.ts'

const JSON_LINES =
  "is not a complete record: put each record on one line, with 'jq -c .' for objects or 'jq -c .[]' for an array"

/**
 * Parses `{"key": "k", "value": "v" | {...}, "headers": {"a": "b"}, "partition": 0, "timestamp":
 * 1}`. Only the value is required. Values that are not text are sent as JSON; `valueBase64`,
 * `keyBase64` and `headersBase64` contain bytes.
 */
export const parseJsonRecord: LineParser = (line, number) => {
  const text = line.toString()
  if (text.trim() === '') return null
  const fields = fieldsOf(text, number)
  if (!fields.has('value') && !fields.has('valueBase64')) {
    throw new CommandError(`line ${number} has no "value"; write null for a tombstone`)
  }
  const partition = countOf(fields, 'partition', number)
  const timestamp = countOf(fields, 'timestamp', number)
  return {
    key: partOf(fields, 'key', number),
    value: partOf(fields, 'value', number),
    texts: new Set(
      (['key', 'value'] as const).filter(name => typeof fields.get(name) === 'string'),
    ),
    headers: headersOf(fields, number),
    ...(partition === null ? {} : { partition }),
    ...(timestamp === null ? {} : { timestamp }),
  }
}

function fieldsOf(text: string, line: number): JsonObject {
  let parsed: JsonValue
  try {
    parsed = parseJson(text)
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    // An indented file: its first line opens a bracket.
    if (/^\s*[[{]\s*$/.test(text)) throw new CommandError(`line ${line} ${JSON_LINES}`, error)
    const reason = error.message.replace(/^invalid JSON: /, '').replace('line 1, ', '')
    throw new CommandError(`line ${line} is not JSON: ${reason}`, error)
  }
  if (isArray(parsed)) throw new CommandError(`line ${line} ${JSON_LINES}`)
  if (isObject(parsed)) return parsed
  throw new CommandError(`line ${line} is not an object with "value" and an optional "key"`)
}

function partOf(fields: JsonObject, name: 'key' | 'value', line: number): Buffer | string | null {
  const base64 = fields.get(`${name}Base64`) ?? null
  return base64 === null
    ? textOf(fields.get(name))
    : bytesOf(base64, `${name}Base64 in line ${line}`)
}

function textOf(value: JsonValue | undefined): string | null {
  if (value === undefined || value === null) return null
  return typeof value === 'string' ? value : printJson(value)
}

function bytesOf(value: JsonValue, what: string): Buffer {
  // Long ones may have line ends.
  const bytes = typeof value === 'string' ? bytesOfBase64(value.replace(/\s/g, '')) : null
  if (bytes === null) throw new CommandError(`${what} is not a base64 string`)
  return bytes
}

/** A number, or its digits as a text. Null if there is none, which Kafka writes as -1. */
function countOf(fields: JsonObject, name: 'partition' | 'timestamp', line: number): number | null {
  const value = fields.get(name) ?? null
  const text = value instanceof JsonNumber ? value.text : value
  if (text === null || text === '-1') return null
  if (typeof text === 'string' && /^\d{1,15}$/.test(text)) return Number(text)
  const what = name === 'timestamp' ? 'a number of milliseconds' : 'a whole number'
  throw new CommandError(`the ${name} in line ${line} has to be ${what}, not ${printJson(value)}`)
}

type Header = ParsedRecord['headers'][number]

/** The headers as text; what has bytes in `headersBase64`, which looks the same, has those. */
function headersOf(fields: JsonObject, line: number): Header[] {
  const bytes = headerPairs(fields.get('headersBase64'), line)
  return headerPairs(fields.get('headers'), line).map(({ key, value }, index) => {
    const base64 = bytes[index]?.value ?? null
    return { key, value: base64 === null ? value : bytesOf(base64, `a header in line ${line}`) }
  })
}

/** Parses headers: an object, or a list of [name, value] or {key, value} for names that repeat. */
function headerPairs(
  headers: JsonValue | undefined,
  line: number,
): { readonly key: string; readonly value: string | null }[] {
  if (isObject(headers)) return [...headers].map(([key, value]) => ({ key, value: textOf(value) }))
  if (!isArray(headers)) return []
  return headers.map(header => {
    const pair = isObject(header) ? [header.get('key'), header.get('value')] : header
    const [key, value] = Array.isArray(pair) ? pair : []
    const name = textOf(key)
    if (name !== null) return { key: name, value: textOf(value) }
    throw new CommandError(
      `line ${line} has a header without a name: ${printJson(header)}; write ["name","value"]`,
    )
  })
}
