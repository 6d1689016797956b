// A chart of values over time, with both axes. Its caption shows the value under the pointer.

import { useState } from 'preact/hooks'
import { exactTime, isoText } from './format.ts'
import { isUtc, useStore } from './store.ts'

const SECOND = 1_000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR
/** Round lengths of time, for the ticks of both axes. */
const TIME_STEPS = [
  ...[1, 2, 5, 10, 15, 30].flatMap(each => [each * SECOND, each * MINUTE]),
  ...[1, 2, 3, 6, 12].map(each => each * HOUR),
].sort((a, b) => a - b)
const MAX_X_TICKS = 6
const MAX_Y_STEPS = 4

export const RANGES = [
  ['15 min', 15 * MINUTE],
  ['1 h', HOUR],
  ['24 h', DAY],
] as const

/** The smallest of 1, 2, 5, 10, 20, … that is not below the value. */
function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, least)))
  return ([1, 2, 5].find(each => each * power >= least) ?? 10) * power
}

const timeStep = (leastMs: number) =>
  TIME_STEPS.find(each => each >= leastMs) ?? roundStep(leastMs / DAY) * DAY

function timeTicks(fromMs: number, toMs: number): { timeMs: number; label: string }[] {
  const stepMs = timeStep((toMs - fromMs) / MAX_X_TICKS)
  const zoneMs = isUtc.value ? 0 : new Date(fromMs).getTimezoneOffset() * MINUTE
  const ticks = []
  // A label at the very end would stick out of the chart.
  const lastMs = toMs - (toMs - fromMs) * 0.04
  for (
    let ms = Math.ceil((fromMs - zoneMs) / stepMs) * stepMs + zoneMs;
    ms <= lastMs;
    ms += stepMs
  ) {
    ticks.push({ timeMs: ms, label: isoText(ms).slice(11, stepMs < MINUTE ? 19 : 16) })
  }
  return ticks
}

type Point = readonly [x: number, y: number]

/** The runs of known values, as a line and as the area below it. */
function shapesOf(points: readonly (Point | null)[]): { line: string; area: string } {
  const runs: Point[][] = [[]]
  for (const point of points) {
    if (point === null) runs.push([])
    else runs.at(-1)?.push(point)
  }
  const shapes = { line: '', area: '' }
  for (const run of runs.filter(each => each.length > 0)) {
    const line = `M${run.map(([x, y]) => `${x.toFixed(2)} ${y.toFixed(2)}`).join('L')}h0`
    shapes.line += line
    shapes.area += `${line}V100H${run[0]?.[0]}Z`
  }
  return shapes
}

export function Chart(props: {
  readonly title: string
  readonly timeMs: readonly number[]
  /** A null value is unknown, and leaves a gap. */
  readonly values: readonly (number | null)[]
  readonly format: (value: number) => string
  /** The values are milliseconds, so the ticks are round times. */
  readonly isDuration?: boolean
  readonly isSecond?: boolean
  readonly emptyText: string
}) {
  const { title, format, isDuration, isSecond, emptyText } = props
  const [pointed, setPointed] = useState<number | null>(null)
  useStore(isUtc)
  const first = props.values.findIndex(value => value !== null)
  const values = props.values.slice(first)
  const timeMs = props.timeMs.slice(first)
  const known = values.filter(value => value !== null)
  if (known.length < 2) {
    return (
      <figure class="chart">
        <figcaption>{title}</figcaption>
        <p class="waiting">{emptyText}</p>
      </figure>
    )
  }
  const peak = Math.max(...known)
  const step = (isDuration ? timeStep : roundStep)(peak / MAX_Y_STEPS)
  const steps = Math.max(1, Math.ceil(peak / step))
  const levels = Array.from({ length: steps + 1 }, (_, index) => index * step)
  const fromMs = timeMs[0] ?? 0
  const toMs = timeMs.at(-1) ?? 0
  const x = (ms: number) => ((ms - fromMs) / (toMs - fromMs)) * 100
  const height = (value: number) => (value / (steps * step)) * 100
  const { line, area } = shapesOf(
    values.map((value, index) =>
      value === null ? null : [x(timeMs[index] ?? 0), 100 - height(value)],
    ),
  )
  const at = Math.round((pointed ?? 1) * (values.length - 1))
  const value = values[at] ?? null
  const onMove = (event: PointerEvent) => {
    const box = (event.currentTarget as Element).getBoundingClientRect()
    setPointed(Math.max(0, Math.min(1, (event.clientX - box.left) / box.width)))
  }
  return (
    <figure class={`chart ${isSecond ? 'second' : ''}`}>
      <figcaption>
        {title} <b>{value === null ? 'unknown' : format(value)}</b>
        {pointed !== null && (
          <span class="muted">at {exactTime(timeMs[at] ?? 0, { withMs: false })}</span>
        )}
        <span class="muted right">Peak {format(peak)}</span>
      </figcaption>
      <div
        class="plot"
        aria-hidden="true"
        onPointerMove={onMove}
        onPointerLeave={() => setPointed(null)}
      >
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path class="grid" d={levels.map(level => `M0 ${100 - height(level)}H100`).join('')} />
          <path class="area" d={area} />
          <path d={line} />
          {pointed !== null && <path class="cursor" d={`M${x(timeMs[at] ?? 0)} 0V100`} />}
        </svg>
        {levels.map(level => (
          <span key={level} class="y" style={{ bottom: `${height(level)}%` }}>
            {level === 0 ? '0' : format(level)}
          </span>
        ))}
        {timeTicks(fromMs, toMs).map(tick => (
          <span key={tick.timeMs} class="x" style={{ left: `${x(tick.timeMs)}%` }}>
            {tick.label}
          </span>
        ))}
      </div>
    </figure>
  )
}
