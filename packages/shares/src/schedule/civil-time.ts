// Dates and clock times from milliseconds since 1970 and back, without the ambient clock that `Date` brings.

import { type CivilDate, dateOfDays, daysOfDate } from '@weir/core'

export const MINUTE_MS = 60_000
export const HOUR_MS = 60 * MINUTE_MS
export const DAY_MS = 24 * HOUR_MS

/** A time as a wall clock shows it. */
export interface CivilTime extends CivilDate {
  readonly hour: number
  readonly minute: number
}

/** The time in UTC. A month, day, hour or minute beyond its range leads into the next. */
export function utcMs({ year, month, day, hour, minute }: CivilTime): number {
  const years = Math.floor((month - 1) / 12)
  const firstOfMonth = { year: year + years, month: month - years * 12, day: 1 }
  const days = daysOfDate(firstOfMonth) + day - 1
  return days * DAY_MS + hour * HOUR_MS + minute * MINUTE_MS
}

/** What a clock in UTC shows. */
export function civilTimeOf(ms: number): CivilTime {
  const days = Math.floor(ms / DAY_MS)
  const inDay = ms - days * DAY_MS
  return {
    ...dateOfDays(days),
    hour: Math.floor(inDay / HOUR_MS),
    minute: Math.floor((inDay % HOUR_MS) / MINUTE_MS),
  }
}

/** 0 is Sunday. */
export function weekdayOf(ms: number): number {
  return (((Math.floor(ms / DAY_MS) + 4) % 7) + 7) % 7
}

const ISO =
  /^(\d{4})-(\d\d)-(\d\d)[Tt ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?\s*([Zz]|[+-]\d\d:?\d\d)$/

/** ISO 8601 with an offset from UTC; null if the text is something else. */
export function parseIsoTime(text: string): number | null {
  const [, year, month, day, hour, minute, second = '0', fraction = '', zone = ''] =
    ISO.exec(text.trim()) ?? []
  if (year === undefined) return null
  const time = {
    year: Number(year),
    month: Number(month),
    day: Number(day),
    hour: Number(hour),
    minute: Number(minute),
  }
  const ms = utcMs(time)
  const read = civilTimeOf(ms)
  // A day that the month does not have leads into the next one.
  const exists = read.month === time.month && read.day === time.day && read.hour === time.hour
  if (!exists || read.minute !== time.minute || Number(second) > 59) return null
  const [, sign = '+', hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)$/.exec(zone) ?? []
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * MINUTE_MS * (sign === '-' ? -1 : 1)
  const fractionMs = Math.trunc(Number(`0.${fraction || '0'}`) * 1000)
  return ms - offsetMs + Number(second) * 1000 + fractionMs
}
