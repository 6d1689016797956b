// The keys and payloads of kafka-producer-perf-test. They are the same in every run with the same --random-seed.
import { type ParsedOptions, ToolError, usageError } from '../parsing/option-parser.ts'

const DISTRIBUTIONS = ['none', 'range', 'random']

/** Returns numbers from 0 to below `limit`. */
export type SeededNumbers = (limit: number) => number

/** The generator "mulberry32": quick, and good enough for payloads. */
export function seededNumbers(seed: number): SeededNumbers {
  let state = seed | 0
  return limit => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * limit)
  }
}

/** The key of the record with this index; null without --key-distribution. */
export function recordKeys(
  options: ParsedOptions,
  numbers: SeededNumbers,
): (index: number) => string | null {
  const distribution = options.value('key-distribution') ?? 'none'
  const range = options.integer('record-key-range')
  if (!DISTRIBUTIONS.includes(distribution)) {
    throw new ToolError(
      `argument --key-distribution: invalid choice: '${distribution}' (choose from {${DISTRIBUTIONS.join()}})`,
    )
  }
  if (distribution === 'none') {
    if (range === undefined) return () => null
    throw usageError(
      "--key-distribution must be 'range' or 'random' when --record-key-range is specified.",
    )
  }
  if (range === undefined) {
    throw usageError(
      "--record-key-range is required when --key-distribution is 'range' or 'random'.",
    )
  }
  if (range <= 0) throw usageError('--record-key-range should be greater than zero.')
  return distribution === 'range' ? index => String(index % range) : () => String(numbers(range))
}
