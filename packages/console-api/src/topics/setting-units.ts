// Durations and sizes as people write them, for the settings whose names end in .ms or .bytes.

import { ApiError } from '../call/api-error.ts'

interface Kind {
  readonly units: readonly (readonly [names: RegExp, factor: number])[]
  readonly expected: string
}

const DURATION: Kind = {
  units: [
    [/^(ms|milliseconds?)$/, 1],
    [/^(s|secs?|seconds?)$/, 1_000],
    [/^(m|mins?|minutes?)$/, 60_000],
    [/^(h|hrs?|hours?)$/, 3_600_000],
    [/^(d|days?)$/, 86_400_000],
    [/^(w|weeks?)$/, 604_800_000],
  ],
  expected: 'a duration such as 11h, 7 days or 1h30m, or a number of milliseconds',
}

const SIZE: Kind = {
  units: [
    [/^(b|bytes?)$/, 1],
    ...['k', 'm', 'g', 't'].flatMap((letter, index) => [
      [new RegExp(`^${letter}b$`), 1_000 ** (index + 1)] as const,
      [new RegExp(`^${letter}(ib?)?$`), 1_024 ** (index + 1)] as const,
    ]),
  ],
  expected: 'a size such as 500 MB or 2 GiB, or a number of bytes',
}

const MAX_CHARS = 100
const AMOUNT = /(\d+(?:\.\d+)?) *([a-z]+) */g

/** Returns the value as Kafka writes it. Throws an ApiError for a duration or size that cannot be read. */
export function plainValue(name: string, value: string): string {
  const kind = name.endsWith('.ms') ? DURATION : name.endsWith('.bytes') ? SIZE : null
  const text = value.trim().toLowerCase()
  if (kind === null || /^[+-]?\d+$/.test(text)) return value
  if (text === 'forever' || text === 'unlimited') return '-1'
  if (/^\d{1,3}(,\d{3}){1,6}$/.test(text)) return text.replaceAll(',', '')
  let total = 0
  const rest = text.slice(0, MAX_CHARS).replace(AMOUNT, (_, amount: string, unit: string) => {
    total += Number(amount) * (kind.units.find(([names]) => names.test(unit))?.[1] ?? Number.NaN)
    return ''
  })
  const isWhole = text !== '' && rest === '' && text.length <= MAX_CHARS
  if (isWhole && Number.isSafeInteger(Math.round(total))) return String(Math.round(total))
  throw new ApiError(400, 'INVALID_CONFIG', `${name} must be ${kind.expected}`)
}
