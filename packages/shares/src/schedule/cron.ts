// Times that repeat, as five fields: minute, hour, day of the month, month, day of the week. Each is *, a number, a
// range, steps (*/15, 8-18/2) or a list of these; months and days of the week also have names. As in every cron, a
// day counts if either of the two day fields fits, unless one of them is *.
//
// Clock changes are handled as in Debian's cron. An expression whose minute or hour begins with * follows the clock.
// Any other one is a fixed time: it comes once in a repeated hour, and at the change if it is skipped.

import { civilTimeOf, DAY_MS, HOUR_MS, MINUTE_MS, utcMs, weekdayOf } from './civil-time.ts'
import { TimeZone } from './time-zone.ts'

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat']
const FIELDS = [
  { min: 0, max: 59, names: [] },
  { min: 0, max: 23, names: [] },
  { min: 1, max: 31, names: [] },
  { min: 1, max: 12, names: MONTHS },
  { min: 0, max: 7, names: DAYS },
] as const
const LONGEST_MONTHS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
const PART = /^(\*|[a-z]+|\d+)(?:-([a-z]+|\d+))?(?:\/(\d+))?$/
/** A larger change is a correction of the clock, which fixed times follow too. */
const MAX_CLOCK_CHANGE_MS = 3 * HOUR_MS
/** The limit for the search of one time. It takes a few steps, and a few more for each clock change that it meets. */
const MAX_STEPS = 1_000
/** Text that is parsed once and then shared. */
const MAX_CACHED_TEXTS = 2_000
const MAX_CACHED_CHARS = 256

type FieldRange = (typeof FIELDS)[number]

/** The values of a field as the bits of two small integers: 0 to 29, and 30 to 59. */
interface Values {
  readonly low: number
  readonly high: number
}
const WORD_BITS = 30

const parsedFields = FIELDS.map(() => new Map<string, Values>())
const parsedCrons = new Map<string, Cron>()

export class Cron {
  readonly #minutes: Values
  readonly #hours: Values
  readonly #days: Values
  readonly #months: Values
  readonly #weekdays: Values
  /** Whether one of the two day fields is enough. */
  readonly #isEitherDay: boolean
  readonly #isFixedTime: boolean
  readonly #zone: TimeZone

  private constructor(texts: readonly string[], fields: readonly Values[], zone: TimeZone) {
    const isOpen = (index: number) => texts[index]?.startsWith('*') === true
    this.#minutes = fields[0] as Values
    this.#hours = fields[1] as Values
    this.#days = fields[2] as Values
    this.#months = fields[3] as Values
    this.#weekdays = fields[4] as Values
    this.#isEitherDay = !isOpen(2) && !isOpen(4)
    this.#isFixedTime = !isOpen(0) && !isOpen(1)
    this.#zone = zone
  }

  /** Null if the text is no cron expression. */
  static parse(text: string, zone: TimeZone = TimeZone.utc): Cron | null {
    const known = parsedCrons.get(text)
    if (known !== undefined && known.#zone === zone) return known
    const texts = text
      .trim()
      .toLowerCase()
      .split(/\s+/, FIELDS.length + 1)
    if (texts.length !== FIELDS.length) return null
    const fields: Values[] = []
    for (const [index, field] of FIELDS.entries()) {
      const cache = parsedFields[index] as Map<string, Values>
      const part = texts[index] ?? ''
      const values = cache.get(part) ?? valuesOf(part, field)
      if (values === null) return null
      // A part keeps the whole text alive.
      if (text.length <= MAX_CACHED_CHARS) remember(cache, part, values)
      fields.push(values)
    }
    const cron = new Cron(texts, fields, zone)
    if (text.length <= MAX_CACHED_CHARS) remember(parsedCrons, text, cron)
    return cron
  }

  /** False for a date that does not exist, like the 30th of February. Any other date falls on every weekday in time. */
  get isPossible(): boolean {
    if (this.#isEitherDay) return true
    const firstDay = firstFrom(this.#days, 1)
    return LONGEST_MONTHS.some((days, index) => has(this.#months, index + 1) && firstDay <= days)
  }

  /** The first time after `ms`; null if there is none. */
  nextAfter(ms: number): number | null {
    if (!this.isPossible) return null
    const zone = this.#zone
    let fromMs = (Math.floor(ms / MINUTE_MS) + 1) * MINUTE_MS
    for (let step = 0; step < MAX_STEPS; step++) {
      const offsetMs = zone.offsetAt(fromMs)
      const last = this.#isFixedTime ? zone.changeIn(fromMs - MAX_CLOCK_CHANGE_MS, fromMs) : null
      if (last !== null && Math.abs(last.byMs) <= MAX_CLOCK_CHANGE_MS) {
        const clockMs = fromMs + offsetMs
        const isSkipped = last.atMs === fromMs && this.#nextOnClock(clockMs - last.byMs) < clockMs
        if (isSkipped) return fromMs
        // The repeated time is left out.
        fromMs = Math.max(fromMs, last.atMs - last.byMs)
      }
      const atMs = this.#nextOnClock(fromMs + offsetMs) - offsetMs
      const untilMs = Math.min(atMs, fromMs + DAY_MS)
      const next = zone.changeIn(fromMs, untilMs)
      if (next === null && untilMs === atMs) return atMs
      // Changes on the days between cannot move the time by more than a day.
      fromMs = next?.atMs ?? Math.max(untilMs, atMs - 2 * DAY_MS)
    }
    return null
  }

  /** The first fitting reading of a clock from `clockMs` on. Both are counted like times in UTC. */
  #nextOnClock(clockMs: number): number {
    for (let ms = clockMs; ; ) {
      const { year, month, day, hour, minute } = civilTimeOf(ms)
      const midnightMs = ms - hour * HOUR_MS - minute * MINUTE_MS
      const nextDay = this.#isEitherDay ? day : firstFrom(this.#days, day)
      if (!has(this.#months, month) || nextDay > (LONGEST_MONTHS[month - 1] ?? 0)) {
        const nextMonth = Math.min(firstFrom(this.#months, month + 1), 13)
        ms = utcMs({ year, month: nextMonth, day: 1, hour: 0, minute: 0 })
      } else if (!this.#fitsDay(day, weekdayOf(ms))) {
        ms = midnightMs + Math.max(1, nextDay - day) * DAY_MS
      } else if (!has(this.#hours, hour)) {
        ms = midnightMs + Math.min(firstFrom(this.#hours, hour), 24) * HOUR_MS
      } else if (!has(this.#minutes, minute)) {
        ms += (Math.min(firstFrom(this.#minutes, minute), 60) - minute) * MINUTE_MS
      } else return ms
    }
  }

  #fitsDay(day: number, weekday: number): boolean {
    // Both 0 and 7 are Sunday.
    const isWeekday = has(this.#weekdays, weekday) || (weekday === 0 && has(this.#weekdays, 7))
    const isDay = has(this.#days, day)
    return this.#isEitherDay ? isDay || isWeekday : isDay && isWeekday
  }
}

function remember<T>(cache: Map<string, T>, text: string, value: T): void {
  if (cache.size >= MAX_CACHED_TEXTS) cache.clear()
  cache.set(text, value)
}

function has({ low, high }: Values, value: number): boolean {
  return ((value < WORD_BITS ? low >> value : high >> (value - WORD_BITS)) & 1) === 1
}

/** Infinity if all values are lower. */
function firstFrom(values: Values, from: number): number {
  for (let value = from; value < 2 * WORD_BITS; value++) if (has(values, value)) return value
  return Number.POSITIVE_INFINITY
}

function valuesOf(text: string, field: FieldRange): Values | null {
  let low = 0
  let high = 0
  for (const part of new Set(text.split(','))) {
    const [, first = '', last, step] = PART.exec(part) ?? []
    if (first === '' || (first === '*' && last !== undefined)) return null
    const from = first === '*' ? field.min : numberOf(first, field)
    const isOpen = first === '*' || (step !== undefined && last === undefined)
    const to = isOpen ? field.max : last === undefined ? from : numberOf(last, field)
    const by = Number(step ?? 1)
    if (from === null || to === null || from > to || by < 1) return null
    for (let value = from; value <= to; value += by) {
      if (value < WORD_BITS) low |= 1 << value
      else high |= 1 << (value - WORD_BITS)
    }
  }
  return { low, high }
}

function numberOf(text: string, { min, max, names }: FieldRange): number | null {
  const named = (names as readonly string[]).indexOf(text.slice(0, 3))
  const value = named >= 0 ? named + min : Number(text)
  return Number.isInteger(value) && value >= min && value <= max ? value : null
}
