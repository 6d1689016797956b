// Records as the API shows them. Bytes that are text are `{"text":…}`, others `{"base64":…}`, with their
// whole length; no value is null.

import { dateOfDays } from '@weir/core'
import type { FoundBytes, FoundRecord } from '@weir/log'
import { ApiError } from './api-error.ts'
import type { DecodedData } from './schemas.ts'

export interface ShownBytes {
  readonly text?: string
  readonly base64?: string
  readonly bytes: number
  /** Only the beginning is here. */
  readonly isCut?: true
  /** By the schema that the bytes name. */
  readonly decoded?: DecodedData
}

export interface ShownRecord {
  readonly partition: number
  readonly offset: string
  /** Milliseconds since 1970; -1: none. */
  readonly timeMs: number
  readonly key: ShownBytes | null
  readonly value: ShownBytes | null
  readonly headers: readonly (readonly [name: string, value: ShownBytes | null])[]
}

export function shownRecord(partition: number, record: FoundRecord): ShownRecord {
  return {
    partition,
    offset: String(record.offset),
    timeMs: record.timestamp,
    key: shownBytes(record.key),
    value: shownBytes(record.value),
    headers: record.headers.map(({ key, value }) => [key, shownBytes(value)]),
  }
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
  for (let less = 0; less < ends; less++) {
    try {
      const text = strict.decode(bytes.subarray(0, bytes.length - less))
      return text.includes('\0') ? null : text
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

/** @limit Console | Key, value or header that is downloaded or exported | bytes | A download gets status 413, and an export breaks off. */
export const MAX_EXPORTED_BYTES = 16 * 1024 * 1024

/** Throws an ApiError if a part of the record was cut: a file must not look whole then. */
export function checkWhole({ partition, offset, key, value, headers }: ShownRecord): void {
  if (![key, value, ...headers.map(each => each[1])].some(part => part?.isCut)) return
  const message = `record ${partition}/${offset} is longer than ${MAX_EXPORTED_BYTES} bytes`
  throw new ApiError(413, 'TOO_LARGE', message, "read it with 'weir consume'")
}

/** One line of an export that loses nothing. */
export function jsonLine(record: ShownRecord): string {
  const plain = (bytes: ShownBytes | null) =>
    bytes === null ? null : (bytes.text ?? { base64: bytes.base64 })
  const { partition, offset, timeMs } = record
  return `${JSON.stringify({
    partition,
    offset,
    timeMs,
    key: plain(record.key),
    value: plain(record.value),
    headers: record.headers.map(([name, value]) => [name, plain(value)]),
  })}\n`
}

/** Excel reads the file in another encoding without the byte-order mark. */
export const CSV_HEAD = '\ufeffpartition,offset,time,key,value,headers\r\n'

export function csvLine(record: ShownRecord): string {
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
  return `${cells.map(csvCell).join(',')}\r\n`
}

/** A spreadsheet takes a cell that begins with one of these for a formula; some also take the wide forms. */
const FORMULA = /^[=+\-@\t\r\n\uff1d\uff0b\uff0d\uff20]/

function csvCell(text: string): string {
  const safe = FORMULA.test(text) ? `'${text}` : text
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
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
