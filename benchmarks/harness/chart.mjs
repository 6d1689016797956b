// Draws Weir's ratios to a peer as an SVG chart: rates on the left, and latencies or times on the right.
// The chart has its own background, so it is readable on light and dark pages.

import { P99, rowsOf } from './rows.mjs'

const LABEL_WIDTH = 290
const PANEL_WIDTH = 300
const VALUE_WIDTH = 60
const WIDTH = LABEL_WIDTH + 2 * (PANEL_WIDTH + VALUE_WIDTH)
const TOP = 84
const ROW_HEIGHT = 26
const MAX_LABEL_CHARACTERS = 44

const STYLE = `svg { --page: #fff; --text: #1f2328; --grid: #d1d9e0; --first: #0969da; --second: #bc4c00; --level: #818b98 }
@media (prefers-color-scheme: dark) {
  svg { --page: #0d1117; --text: #e6edf3; --grid: #3d444d; --first: #4493f8; --second: #f0883e; --level: #9198a1 }
}
text { font: 13px system-ui, sans-serif; fill: var(--text) }
.title { font-weight: 600 } .page { fill: var(--page) } .grid { stroke: var(--grid) } .line { stroke: var(--text) }
.first { fill: var(--first) } .second { fill: var(--second) } .level { fill: var(--level) }`

const PANELS = [
  { title: 'Rate (higher is better)', figureOf: row => (row.main.isMoreBetter ? row.main : null) },
  {
    title: 'p99 latency or time (lower is better)',
    figureOf: row => (row.main.isMoreBetter ? P99 : row.main),
  },
]

function text(x, y, content, attributes = '') {
  const escaped = content.replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`)
  return `<text x="${x}" y="${y}"${attributes}>${escaped}</text>`
}

const line = (kind, [x1, y1, x2, y2]) =>
  `<line class="${kind}" x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"/>`
const box = (kind, [x, y, width, height]) =>
  `<rect class="${kind}" x="${x}" y="${y}" width="${width}" height="${height}"/>`

/** The axis is logarithmic, so that twice and half are equally far from 1. */
function panel({ title, figureOf }, rows, left) {
  const ratios = rows.map(row => (figureOf(row) === null ? null : row.ratio(figureOf(row))))
  const logs = ratios.flatMap(each => (each ? [each.lowest, each.highest].map(Math.log2) : []))
  const from = Math.floor(Math.min(-1, ...logs))
  const to = Math.ceil(Math.max(1, ...logs))
  const xOf = ratio =>
    Math.round(left + ((Math.log2(ratio) - from) / (to - from)) * (PANEL_WIDTH - 20))
  const bottom = TOP + rows.length * ROW_HEIGHT
  const parts = [text(left, TOP - 30, title, ' class="title"')]
  for (let power = from; power <= to; power++) {
    const x = xOf(2 ** power)
    parts.push(line(power === 0 ? 'line' : 'grid', [x, TOP - 2, x, bottom]))
    if (power % Math.ceil((to - from) / 7) !== 0) continue
    const label = power < 0 ? `1/${2 ** -power}` : `${2 ** power}x`
    parts.push(text(x, TOP - 8, label, ' text-anchor="middle"'))
  }
  for (const [index, ratio] of ratios.entries()) {
    if (ratio === null) continue
    const y = TOP + (index + 0.5) * ROW_HEIGHT
    const [one, x] = [xOf(1), xOf(ratio.median)]
    const leader = rows[index].leader(figureOf(rows[index]))
    parts.push(
      box(leader, [Math.min(one, x), y - 8, Math.max(2, Math.abs(x - one)), 16]),
      line('line', [xOf(ratio.lowest), y, xOf(ratio.highest), y]),
      text(left + PANEL_WIDTH - 12, y + 4, `${ratio.median.toFixed(2)}x`),
    )
  }
  return parts
}

function shortened(label) {
  return label.length > MAX_LABEL_CHARACTERS
    ? `${label.slice(0, MAX_LABEL_CHARACTERS - 1)}…`
    : label
}

/** `peerTitle` is the name by which readers know the target `peerName`. */
export function chartOf(report, peerName, peerTitle) {
  const rows = rowsOf(report, peerName)
  const title = `Weir's figures divided by those of ${peerTitle}`
  const legendY = TOP + rows.length * ROW_HEIGHT + 24
  const height = legendY + 16
  const legend = [
    ['first', 'Weir is ahead'],
    ['level', 'Level'],
    ['second', `${peerTitle} is ahead`],
  ].flatMap(([kind, meaning], index) => [
    box(kind, [12 + index * 125, legendY - 11, 12, 12]),
    text(30 + index * 125, legendY, meaning),
  ])
  const note = `Bars show the median of ${report.rounds} rounds, and lines show the range.`
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img">`,
    `<title>Benchmark results</title>`,
    `<style>${STYLE}</style>`,
    box('page', [0, 0, WIDTH, height]),
    text(12, 24, title, ' class="title"'),
    ...rows.map((row, index) =>
      text(12, TOP + (index + 0.5) * ROW_HEIGHT + 4, shortened(row.label)),
    ),
    ...PANELS.flatMap((each, index) =>
      panel(each, rows, LABEL_WIDTH + 10 + index * (PANEL_WIDTH + VALUE_WIDTH)),
    ),
    ...legend,
    text(WIDTH - 12, legendY, note, ' text-anchor="end"'),
    '</svg>',
  ].join('\n')}\n`
}
