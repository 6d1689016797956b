// Numbers and durations for the sentences in responses.

const counts = new Intl.NumberFormat('en-US')

/** `1 record`, `4,179 records`. */
export function plural(value: number, noun: string): string {
  return `${counts.format(value)} ${noun}${value === 1 ? '' : 's'}`
}

/** `0.05`, `4.8`, `1,200`. A rate above zero never shows as 0. */
export function rateText(perSecond: number): string {
  return perSecond < 10
    ? String(Number(perSecond.toPrecision(2)))
    : counts.format(Math.round(perSecond))
}

/** `40 seconds`, `3 minutes`, `10 hours`, `4 days`. */
export function durationText(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1_000))
  if (seconds < 100) return plural(seconds, 'second')
  if (seconds < 6_000) return plural(Math.round(seconds / 60), 'minute')
  if (seconds < 48 * 3_600) return plural(Math.round(seconds / 3_600), 'hour')
  return plural(Math.round(seconds / 86_400), 'day')
}
