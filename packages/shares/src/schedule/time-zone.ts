// The offsets of time zones from UTC. A formatter of `Intl` takes about 30 KB and several microseconds per call, so
// all records of a zone share one object, which remembers the offsets of the days that it was asked about.

import { DAY_MS, MINUTE_MS } from './civil-time.ts'

/** A moment at which the clocks of a zone are set forward or back. */
export interface ClockChange {
  /** The first moment with the new offset. */
  readonly atMs: number
  /** Positive if clocks are set forward. */
  readonly byMs: number
}

const MAX_CACHED_DAYS = 128
const MAX_NAME_CHARS = 64
const FIXED_OFFSET = /^([+-])([01]\d|2[0-3])(?::?([0-5]\d))?$/
const FORMATTED_OFFSET = /GMT([+\u2212-])(\d\d):(\d\d)/

/** By name in lower case. Only valid names are kept, and there are a few thousand of them at most. */
const zones = new Map<string, TimeZone>()
let canonicalNames: ReadonlySet<string> | null = null

export class TimeZone {
  readonly #name: string
  /** Null if the offset has to be looked up. */
  readonly #fixedMs: number | null
  #format: Intl.DateTimeFormat | null = null
  /** The offset at the start of a day in UTC, by days since 1970. */
  readonly #offsets = new Map<number, number>()
  /** When the offset changes, for the days on which it does. */
  readonly #changes = new Map<number, number>()

  private constructor(name: string, fixedMs: number | null) {
    this.#name = name
    this.#fixedMs = fixedMs
  }

  static readonly utc = new TimeZone('UTC', 0)

  /** Null if the name is neither in the IANA database nor an offset such as `+05:30`. */
  static named(given: string): TimeZone | null {
    if (given.length > MAX_NAME_CHARS) return null
    const name = given.toLowerCase()
    const known = zones.get(name)
    if (known !== undefined) return known
    const fixed = FIXED_OFFSET.exec(name)
    const zone = new TimeZone(name, fixed === null ? null : offsetOf(fixed))
    canonicalNames ??= new Set(Intl.supportedValuesOf('timeZone').map(each => each.toLowerCase()))
    try {
      // Only a formatter can tell an alias from a wrong name.
      if (fixed === null && !canonicalNames.has(name)) zone.#lookUp(0)
    } catch {
      // A RangeError: the name is wrong.
      return null
    }
    zones.set(name, zone)
    return zone
  }

  /** How far the clocks of the zone are ahead of UTC. */
  offsetAt(ms: number): number {
    if (this.#fixedMs !== null) return this.#fixedMs
    const day = Math.floor(ms / DAY_MS)
    const before = this.#offsetOfDay(day)
    const after = this.#offsetOfDay(day + 1)
    return before === after || ms < this.#changeOfDay(day) ? before : after
  }

  /** The change after `afterMs` and up to `untilMs`, which are at most a day apart. */
  changeIn(afterMs: number, untilMs: number): ClockChange | null {
    const byMs = this.offsetAt(untilMs) - this.offsetAt(afterMs)
    if (byMs === 0) return null
    return { atMs: firstChange(afterMs, untilMs, ms => this.offsetAt(ms)), byMs }
  }

  #offsetOfDay(day: number): number {
    return cached(this.#offsets, day, () => this.#lookUp(day * DAY_MS))
  }

  #changeOfDay(day: number): number {
    const find = () => firstChange(day * DAY_MS, (day + 1) * DAY_MS, ms => this.#lookUp(ms))
    return cached(this.#changes, day, find)
  }

  #lookUp(ms: number): number {
    const options = { timeZone: this.#name, timeZoneName: 'longOffset', year: 'numeric' } as const
    this.#format ??= new Intl.DateTimeFormat('en-US', options)
    const found = FORMATTED_OFFSET.exec(this.#format.format(ms))
    return found === null ? 0 : offsetOf(found)
  }
}

function offsetOf([, sign, hours, minutes = '0']: RegExpExecArray): number {
  return (Number(hours) * 60 + Number(minutes)) * MINUTE_MS * (sign === '+' ? 1 : -1)
}

function cached(cache: Map<number, number>, day: number, compute: () => number): number {
  const known = cache.get(day)
  if (known !== undefined) return known
  if (cache.size >= MAX_CACHED_DAYS) cache.clear()
  const value = compute()
  cache.set(day, value)
  return value
}

/** The first whole minute whose offset differs from that of `afterMs`. */
function firstChange(afterMs: number, untilMs: number, offsetAt: (ms: number) => number): number {
  const before = offsetAt(afterMs)
  let low = Math.floor(afterMs / MINUTE_MS)
  let high = Math.floor(untilMs / MINUTE_MS)
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (offsetAt(middle * MINUTE_MS) === before) low = middle
    else high = middle
  }
  return high * MINUTE_MS
}
