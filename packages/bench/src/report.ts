// Prints a report as a table.

import { formatRatio, ratioOf } from './comparison.ts'
import type { ScenarioResult } from './results.ts'
import type { BenchResult } from './rounds.ts'
import type { BenchReport } from './run-bench.ts'

const COLUMNS: readonly (readonly [string, (round: ScenarioResult) => number])[] = [
  ['MB/s', round => round.megabytesPerSecond],
  ['requests/s', round => round.requestsPerSecond],
  ['CPU s/GB', round => round.cpuSecondsPerGb],
  ['CPU us/req', round => round.cpuMicrosPerRequest],
  ['p50 us', round => round.latency.p50Us],
  ['p99 us', round => round.latency.p99Us],
  ['p99.9 us', round => round.latency.p999Us],
  ['RSS MB', round => round.residentBytes / 1e6],
  // Only for scenarios that measure one time.
  ['CPU s', round => (round.bytes + round.requests === 0 ? round.cpuSeconds : 0)],
]

/** Prints a line for each scenario and broker, and the ratios of the first broker to each other one. */
export function formatReport(report: BenchReport): string {
  const { machine, rounds, seconds, partitions, replicationFactor } = report
  const lines = [
    `${report.startedAt.slice(0, 10)}, ${machine.cores} cores (${machine.cpu}), Node ${machine.node};`,
    `median of ${rounds} round${rounds === 1 ? '' : 's'} of ${seconds} s, ${partitions} partitions and replication factor ${replicationFactor} unless a scenario sets them`,
    '',
  ]
  const names = [...new Set(report.results.map(result => result.scenario))]
  for (const name of names) {
    const results = report.results.filter(result => result.scenario === name)
    lines.push(`${name}: ${results[0]?.title ?? ''}`, ...table(results), '')
  }
  return lines.join('\n')
}

function table(results: readonly BenchResult[]): string[] {
  const [first, ...others] = results
  const rows = [
    ['broker', ...COLUMNS.map(([title]) => title)],
    ...results.map(({ target, median }) => [
      target,
      ...COLUMNS.map(([, of]) => number(of(median))),
    ]),
  ]
  for (const other of others) {
    const ratios = COLUMNS.map(([, of]) => formatRatio(first ? ratioOf(first, other, of) : null))
    rows.push([`ratio to ${other.target}`, ...ratios.map(text => text.split(' ')[0] ?? '')])
    if (other.rounds.length > 1)
      rows.push(['  range', ...ratios.map(text => text.split(' ')[1] ?? '-')])
  }
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map(row => row[i]?.length ?? 0)))
  return rows.map(row =>
    row
      .map((cell, i) => (i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  )
}

/** Three significant digits with thousands separators; empty if unknown. */
function number(value: number): string {
  if (value === 0) return '-'
  if (value >= 100) return Math.round(value).toLocaleString('en-US')
  return value.toPrecision(3)
}
