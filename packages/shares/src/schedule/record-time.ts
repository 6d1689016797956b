// When a record of a topic with weir.schedule.to is due, from its headers.

import type { RecordHeader } from '@weir/protocol'
import { parseIsoTime } from './civil-time.ts'
import { Cron } from './cron.ts'
import { TimeZone } from './time-zone.ts'

const DELIVER_AT = 'weir-deliver-at'
const DELAY_MS = 'weir-delay-ms'
const CRON = 'weir-cron'
const TIME_ZONE = 'weir-time-zone'
/** What tells the time, and is not passed on. */
export const TIME_HEADERS: ReadonlySet<string> = new Set([DELIVER_AT, DELAY_MS, CRON, TIME_ZONE])

export type RecordTime =
  | { readonly kind: 'once'; readonly dueMs: number }
  | { readonly kind: 'cron'; readonly cron: Cron }
  | { readonly kind: 'invalid'; readonly message: string }

/** `appendedMs` is the record's timestamp: the topic has the time of the append. */
export function recordTimeOf(headers: readonly RecordHeader[], appendedMs: number): RecordTime {
  const texts = new Map<string, string>()
  for (const { key, value } of headers) {
    if (TIME_HEADERS.has(key)) texts.set(key, value?.toString('utf8').trim() ?? '')
  }
  const given = [DELIVER_AT, DELAY_MS, CRON].filter(name => texts.has(name))
  if (given.length > 1) return invalid(`${given.join(' and ')} cannot be used together`)
  const at = texts.get(DELIVER_AT)
  if (at !== undefined) {
    const dueMs = /^\d{1,15}$/.test(at) ? Number(at) : parseIsoTime(at)
    if (dueMs !== null) return { kind: 'once', dueMs }
    return invalid(
      `${DELIVER_AT} ${quoted(at)} is neither ms since 1970 nor ISO 8601 with an offset`,
    )
  }
  const delay = texts.get(DELAY_MS)
  if (delay !== undefined) {
    if (/^\d{1,15}$/.test(delay)) return { kind: 'once', dueMs: appendedMs + Number(delay) }
    return invalid(`${DELAY_MS} ${quoted(delay)} is not a number of milliseconds`)
  }
  const text = texts.get(CRON)
  if (text === undefined) return { kind: 'once', dueMs: appendedMs }
  const zoneName = texts.get(TIME_ZONE)
  const zone = zoneName === undefined ? TimeZone.utc : TimeZone.named(zoneName)
  if (zone === null) return invalid(`${TIME_ZONE} ${quoted(zoneName ?? '')} is not known`)
  const cron = Cron.parse(text, zone)
  if (cron === null || !cron.isPossible) {
    return invalid(
      `${CRON} ${quoted(text)} is not a five-field cron expression that matches any time`,
    )
  }
  return { kind: 'cron', cron }
}

/** A header's key as its record has it: the length as a varint, and the bytes. */
const DELIVER_AT_KEY = Buffer.from(`${String.fromCharCode(2 * DELIVER_AT.length)}${DELIVER_AT}`)
const MAX_DIGITS = 15
const ZERO = 0x30

/**
 * The time of a record whose only header is `weir-deliver-at` with milliseconds, as most have it; null for all
 * others. A leader reads millions of them when it starts.
 */
export function plainTimeOf(
  payload: Buffer,
  { headerCount, headersAt }: { readonly headerCount: number; readonly headersAt: number },
): number | null {
  if (headerCount !== 1) return null
  for (let index = 0; index < DELIVER_AT_KEY.length; index++) {
    if (payload[headersAt + index] !== DELIVER_AT_KEY[index]) return null
  }
  const start = headersAt + DELIVER_AT_KEY.length + 1
  const digits = (payload[start - 1] ?? 0) / 2
  if (!Number.isInteger(digits) || digits < 1 || digits > MAX_DIGITS) return null
  let dueMs = 0
  for (let at = start; at < start + digits; at++) {
    const digit = (payload[at] ?? 0) - ZERO
    if (digit < 0 || digit > 9) return null
    dueMs = dueMs * 10 + digit
  }
  return dueMs
}

function invalid(message: string): RecordTime {
  return { kind: 'invalid', message }
}

const MAX_QUOTED_CHARS = 100

function quoted(text: string): string {
  return text.length > MAX_QUOTED_CHARS ? `'${text.slice(0, MAX_QUOTED_CHARS)}...'` : `'${text}'`
}
