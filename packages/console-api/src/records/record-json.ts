// Records as the API shows them. Bytes that are text are `{"text":…}`, others `{"base64":…}`, with their
// whole length; no value is null.

import { dateOfDays, type Env, scaledToHeap } from '@weir/core'
import { ApiError } from '../call/api-error.ts'
import type { ShownBytes, ShownRecord } from '../types.ts'
import type { FoundBytes, FoundRecord } from './search-job.ts'

export function shownRecord(partition: number, record: FoundRecord): ShownRecord {
  return {
    partition,
    offset: String(record.offset),
    timeMs: record.timestamp,
    key: shownBytes(record.key),
    value: shownBytes(record.value),
    headers: record.headers.map(({ key, value }) => [key, shownBytes(value)]),
    ...(record.hasMoreHeaders ? { hasMoreHeaders: true } : {}),
  }
}

/** An estimate in bytes. */
export function memoryOf({ key, value, headers }: ShownRecord): number {
  const of = (bytes: ShownBytes | null) => 100 + (bytes?.text ?? bytes?.base64 ?? '').length
  return headers.reduce((sum, [name, each]) => sum + name.length + of(each), of(key) + of(value))
}

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const MAX_CHARACTER_BYTES = 4

export function shownBytes(found: FoundBytes | null): ShownBytes | null {
  if (found === null) return null
  const { start, byteLength } = found
  const isCut = start.length < byteLength
  const rest = isCut ? { bytes: byteLength, isCut } : { bytes: byteLength }
  const text = textOf(start, isCut)
  if (text !== null) return { text, ...rest } as ShownBytes
  return { base64: Buffer.from(start).toString('base64'), ...rest } as ShownBytes
}

/** Null for bytes that are no text. */
function textOf(bytes: Uint8Array, isCut: boolean): string | null {
  // A cut may go through a character.
  const ends = isCut ? MAX_CHARACTER_BYTES : 1
  const whole = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  if (whole.includes(0)) return null
  // This is several times as fast as the strict decoder, and marks what it cannot decode.
  const text = whole.toString()
  if (!text.includes('\ufffd')) return text
  for (let less = 0; less < ends; less++) {
    try {
      return strict.decode(bytes.subarray(0, bytes.length - less))
    } catch {
      // Not up to here.
    }
  }
  return null
}

/** The record with the beginning of what is longer. */
export function shortened(record: ShownRecord, maxBytes: number): ShownRecord {
  const short = (shown: ShownBytes | null) => (shown === null ? null : startOf(shown, maxBytes))
  const headers = record.headers.map(([name, value]) => [name, short(value)] as const)
  return { ...record, key: short(record.key), value: short(record.value), headers }
}

function startOf(shown: ShownBytes, maxBytes: number): ShownBytes {
  const { text, base64 = '', bytes: byteLength, decoded } = shown
  const json = decoded?.text ?? null
  const readBytes = text === undefined ? Buffer.byteLength(base64, 'base64') : text.length
  if (readBytes <= maxBytes && (json?.length ?? 0) <= maxBytes) return shown
  const read = text === undefined ? Buffer.from(base64, 'base64') : Buffer.from(text)
  const start = { ...shownBytes({ start: read.subarray(0, maxBytes), byteLength }) }
  const short = { ...start, bytes: byteLength, isCut: true } as const
  if (decoded === undefined || json === null) return short
  // Not through a pair of characters.
  const jsonStart = json.slice(0, maxBytes).replace(/[\ud800-\udbff]$/, '')
  return { ...short, decoded: { ...decoded, text: jsonStart } }
}

/** @limit Console | Key, value, or all headers of a record that is downloaded or exported | bytes | A download gets status 413, and an export breaks off. With a heap below 2 GiB the limit is lower, down to 16 MiB. */
export const MAX_EXPORTED_BYTES = 64 * 1024 * 1024
const LEAST_EXPORTED_BYTES = 16 * 1024 * 1024

export function maxExportedBytes(env: Env): number {
  return scaledToHeap(env, LEAST_EXPORTED_BYTES, MAX_EXPORTED_BYTES)
}

/** Throws an ApiError if a part of the record was cut: a file must not look whole then. */
export function checkWhole(record: ShownRecord, maxBytes: number): void {
  const { partition, offset, key, value, headers, hasMoreHeaders } = record
  const isCut = [key, value, ...headers.map(each => each[1])].some(part => part?.isCut)
  if (!isCut && !hasMoreHeaders) return
  const fault = isCut ? `is longer than ${maxBytes} bytes` : 'has too many or too long headers'
  const message = `record ${partition}/${offset} ${fault}`
  throw new ApiError(413, 'TOO_LARGE', message, "read it with 'weir consume'")
}

/** Escaping makes a text up to six times as long, so long ones are escaped and sent in pieces. */
const PIECE_CHARS = 64 * 1024

/** No piece ends inside a surrogate pair. */
function* piecesOf(text: string): Generator<string> {
  for (let at = 0; at < text.length; ) {
    const end = at + PIECE_CHARS + ((text.codePointAt(at + PIECE_CHARS - 1) ?? 0) > 0xffff ? 1 : 0)
    yield text.slice(at, end)
    at = end
  }
}

function* jsonText(text: string): Generator<string> {
  yield '"'
  for (const piece of piecesOf(text)) yield JSON.stringify(piece).slice(1, -1)
  yield '"'
}

function* jsonBytes(bytes: ShownBytes | null): Generator<string> {
  if (bytes === null) yield 'null'
  else if (bytes.text !== undefined) yield* jsonText(bytes.text)
  else {
    yield '{"base64":'
    yield* jsonText(bytes.base64 ?? '')
    yield '}'
  }
}

/** One line of an export that loses nothing, in pieces. */
export function* jsonLine(record: ShownRecord): Generator<string> {
  yield `{"partition":${record.partition},"offset":"${record.offset}","timeMs":${record.timeMs},"key":`
  yield* jsonBytes(record.key)
  yield ',"value":'
  yield* jsonBytes(record.value)
  yield ',"headers":['
  for (const [index, [name, value]] of record.headers.entries()) {
    yield index === 0 ? '[' : ',['
    yield* jsonText(name)
    yield ','
    yield* jsonBytes(value)
    yield ']'
  }
  yield ']}\n'
}

/** Excel reads the file in another encoding without the byte-order mark. */
export const CSV_HEAD = '\ufeffpartition,offset,time,key,value,headers\r\n'

export function* csvLine(record: ShownRecord): Generator<string> {
  const plain = (bytes: ShownBytes | null) =>
    bytes?.decoded?.text ?? bytes?.text ?? bytes?.base64 ?? ''
  const headers = record.headers.map(([name, value]) => `${name}=${plain(value)}`).join('; ')
  const cells = [
    String(record.partition),
    record.offset,
    isoTime(record.timeMs),
    plain(record.key),
    plain(record.value),
    headers,
  ]
  for (const [index, cell] of cells.entries()) {
    yield* csvCell(cell)
    yield index === cells.length - 1 ? '\r\n' : ','
  }
}

/** A spreadsheet takes a cell that begins with one of these for a formula; some also take the wide forms. */
const FORMULA = /^[=+\-@\t\r\n\uff1d\uff0b\uff0d\uff20]/

function* csvCell(text: string): Generator<string> {
  const quote = /[",\r\n]/.test(text) ? '"' : ''
  yield FORMULA.test(text) ? `${quote}'` : quote
  for (const piece of piecesOf(text)) yield piece.replaceAll('"', '""')
  yield quote
}

const DAY_MS = 86_400_000

/** Without `Date`, which only the environment has. */
export function isoTime(timeMs: number): string {
  if (timeMs < 0 || timeMs > 253_402_300_799_999) return ''
  const days = Math.floor(timeMs / DAY_MS)
  const pad = (value: number, length = 2) => String(value).padStart(length, '0')
  const { year, month, day } = dateOfDays(days)
  const rest = timeMs - days * DAY_MS
  const hours = Math.floor(rest / 3_600_000)
  const minutes = Math.floor(rest / 60_000) % 60
  const seconds = Math.floor(rest / 1_000) % 60
  return `${pad(year, 4)}-${pad(month)}-${pad(day)}T${pad(hours)}:${pad(minutes)}:${pad(seconds)}.${pad(rest % 1_000, 3)}Z`
}
