// Numbers, sizes and times as people read them.

import { isUtc } from './store.ts'

const counts = new Intl.NumberFormat('en-US')

export function count(value: number | string): string {
  return counts.format(typeof value === 'string' ? BigInt(value) : value)
}

export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`
}

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB']

export function size(bytes: number): string {
  let value = bytes
  let unit = 0
  while (value >= 999.5 && unit < UNITS.length - 1) {
    value /= 1_000
    unit++
  }
  return `${value >= 99.5 || unit === 0 ? Math.round(value) : Number(value.toFixed(1))} ${UNITS[unit]}`
}

export function rate(perSecond: number): string {
  if (perSecond === 0) return '0'
  return perSecond < 10 ? String(Number(perSecond.toPrecision(2))) : count(Math.round(perSecond))
}

const SECOND = 1_000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR

/** `3 s`, `12 min`, `2.5 h`, `7 d`. */
export function duration(ms: number): string {
  if (ms === 0) return '0 s'
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`
  if (ms < 100 * SECOND) return `${Math.round(ms / SECOND)} s`
  if (ms < 100 * MINUTE) return `${scaled(ms / MINUTE)} min`
  if (ms < 48 * HOUR) return `${scaled(ms / HOUR)} h`
  return `${scaled(ms / DAY)} d`
}

const scaled = (value: number) =>
  count(value < 10 ? Math.round(value * 10) / 10 : Math.round(value))

export function ago(timeMs: number, nowMs = Date.now()): string {
  if (timeMs < 0) return ''
  const ms = nowMs - timeMs
  if (ms < -2 * SECOND) return `in ${duration(-ms)}`
  return ms < SECOND ? 'just now' : `${duration(ms)} ago`
}

const pad = (value: number, length = 2) => String(value).padStart(length, '0')

/** `14:05:11.204` today, else with the date; in the zone that the page shows. */
export function exactTime(timeMs: number, options: { readonly withMs?: boolean } = {}): string {
  if (timeMs < 0) return 'no timestamp'
  const text = isoText(timeMs)
  const time = text.slice(11, options.withMs === false ? 19 : 23)
  return text.slice(0, 10) === isoText(Date.now()).slice(0, 10)
    ? time
    : `${text.slice(0, 10)} ${time}`
}

/** `2026-12-21T14:05:11.204` without a zone. */
export function isoText(timeMs: number): string {
  const date = new Date(timeMs)
  if (Number.isNaN(date.getTime())) return 'no valid time     '
  if (isUtc.value) return date.toISOString().slice(0, 23)
  const day = `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`
  const time = `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`
  return `${day}T${time}.${pad(date.getMilliseconds(), 3)}`
}

/** The time of an input in the zone that the page shows; null if it is none. */
export function parseTime(text: string): number | null {
  const timeMs = Date.parse(isUtc.value ? `${text}Z` : text)
  return Number.isNaN(timeMs) ? null : timeMs
}

/** The words for the `health` of a partition. */
export const HEALTH = ['In sync', 'Under-replicated', 'Below min ISR', 'Offline'] as const
/** The `health` of a partition without a leader, whose size and offsets are unknown. */
export const OFFLINE = 3

export const bytesPerSecond = (bytes: number) => `${size(bytes)}/s`

/** Turns a message of the API into a sentence. A first word that is the name of a thing keeps its case. */
export function sentence(message: string): string {
  const text = /^[a-z]+ /.test(message)
    ? message.charAt(0).toUpperCase() + message.slice(1)
    : message
  return /[.?!]$/.test(text) ? text : `${text}.`
}

/** The value of a setting in a familiar unit; null if it is no duration or size. */
export function readableSetting(name: string, value: string | null): string | null {
  const amount = Number(value || Number.NaN)
  if (Number.isNaN(amount) || !/\.(ms|bytes)$/.test(name)) return null
  if (amount === -1 || amount > Number.MAX_SAFE_INTEGER)
    return name.includes('retention') || amount > 0 ? 'unlimited' : null
  if (amount < 1_000) return null
  return name.endsWith('.ms') ? duration(amount) : size(amount)
}
