// Generates the figures of the README and the performance page, and the chart, from the published run.
// `npm run bench -- --publish` writes them, and `generate-docs.mjs --check` finds pages that differ from the run.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { formatRatio } from '../../packages/bench/dist/index.js'
import { ROOT } from '../../scripts/prepare.mjs'
import { chartOf } from './chart.mjs'
import { MEMORY, P50, P99, rowsOf } from './rows.mjs'

const PUBLISHED = join(ROOT, 'benchmarks', 'results', 'published.json')
const PAGE = 'docs/reference/performance.md'
const CHART = 'docs/performance.svg'
const CHART_TEXT = "Weir's rates and latencies as ratios to Kafka's"
/** The README shows the memory of these scenarios. */
const MEMORY_ROWS = {
  start: 'Memory after the start',
  'produce-wide': 'Memory while producing to 1,000 partitions',
}
const COLUMNS = 120

const wrapped = text => text.match(new RegExp(`\\S.{0,${COLUMNS - 1}}(?= |$)`, 'g')).join('\n')
const table = (titles, rows) =>
  [titles, titles.map(() => '---'), ...rows].map(cells => `| ${cells.join(' | ')} |`).join('\n')
const both = (row, figure) => [figure.text(row.own.median), figure.text(row.peer.median)]
const compared = (row, figure) => [...both(row, figure), formatRatio(row.ratio(figure))]

function method({ startedAt, machine, kafka, rounds, seconds, warmupSeconds }) {
  return wrapped(
    `All figures come from one run on ${startedAt.slice(0, 10)}. Weir (Node ${machine.node}), Apache Kafka ${kafka} ` +
      `(Java ${machine.java}) and the clients shared ${machine.cores} cores (${machine.cpu}) and ${machine.memoryGb} GB ` +
      `of memory. Each broker was warmed up with each load for ${warmupSeconds} s, and then the brokers took turns in ` +
      `${rounds} rounds of up to ${seconds} s. Figures are medians. A ratio is Weir's figure divided by Kafka's, with ` +
      'the range of the rounds in parentheses.',
  )
}

/** Names every row in which Weir does not lead. */
function verdict(rows) {
  const names = (figureOf, leader) =>
    new Intl.ListFormat('en').format(
      rows.filter(row => row.leader(figureOf(row)) === leader).map(row => `"${row.label}"`),
    )
  const sentences = [
    ['Kafka is ahead in', names(row => row.main, 'second')],
    ['Kafka is level with Weir in', names(row => row.main, 'level')],
    ['Kafka has the lower p99 latency in', names(() => P99, 'second')],
    ['Kafka needs less CPU time in', names(row => row.cpu, 'second')],
    ['Kafka needs less memory in', names(() => MEMORY, 'second')],
  ].map(([start, list]) => (list === '' ? '' : `${start} ${list}. `))
  const none =
    sentences[0] + sentences[1] === ''
      ? 'Kafka is not level or ahead in the rate or time of any row. '
      : ''
  return wrapped(
    `${none}${sentences.join('')}A broker counts as ahead only if it wins every round, and by more than 5 % in the median.`,
  )
}

function readmeFigures(report, rows) {
  const lines = [
    ...rows.map(row => [row.label, ...compared(row, row.main), formatRatio(row.ratio(row.cpu))]),
    ...rows.flatMap(row =>
      row.name in MEMORY_ROWS ? [[MEMORY_ROWS[row.name], ...compared(row, MEMORY), '']] : [],
    ),
  ]
  return [
    table(['Work', 'Weir', `Apache Kafka ${report.kafka}`, 'Ratio', 'Ratio of CPU time'], lines),
    verdict(rows),
    `![${CHART_TEXT}](${CHART})`,
    method(report),
    wrapped(
      `The command was \`${report.command}\`. [Performance](${PAGE}) has all figures of the run.`,
    ),
  ]
}

function pageFigures(report, rows) {
  const title = row => `\`${row.name}\`: ${row.own.title}`
  const withCpu = row => [...compared(row, row.main), ...compared(row, row.cpu)]
  const cpuTitles = peer => [
    'Weir',
    peer,
    'Ratio',
    "Weir's CPU time",
    `${peer}'s CPU time`,
    'Ratio',
  ]
  const latency = (row, figure) => (row.main === P50 ? '-' : both(row, figure).join(' / '))
  const earlier = rowsOf(report, 'baseline')
  return [
    '## Compared with Apache Kafka',
    `\`\`\`sh\n${report.command}\n\`\`\``,
    method(report),
    `![${CHART_TEXT}](../performance.svg)`,
    table(
      ['Scenario', ...cpuTitles('Kafka')],
      rows.map(row => [title(row), ...withCpu(row)]),
    ),
    verdict(rows),
    '### Latency and memory',
    'Each cell has the figure of Weir and then that of Kafka. Memory is the resident memory at the end of a round.',
    table(
      ['Scenario', 'Median latency', '99th percentile', 'Memory', 'Ratio of memory'],
      rows.map(row => [
        `\`${row.name}\``,
        latency(row, P50),
        latency(row, P99),
        both(row, MEMORY).join(' / '),
        formatRatio(row.ratio(MEMORY)),
      ]),
    ),
    ...(earlier.length === 0
      ? []
      : [
          '### Compared with a baseline',
          `The baseline is Weir at commit ${report.baseline}. It took part in the same rounds.`,
          table(
            ['Scenario', ...cpuTitles('Baseline')],
            earlier.map(row => [`\`${row.name}\``, ...withCpu(row)]),
          ),
        ]),
  ]
}

function withFigures(page, blocks) {
  const text = readFileSync(join(ROOT, page), 'utf8')
  const marks = /(<!-- measured[^>]*-->\n)[\s\S]*?(<!-- \/measured -->)/
  if (!marks.test(text)) throw new Error(`${page} lacks <!-- measured --> and <!-- /measured -->`)
  return text.replace(marks, (_, begin, end) => `${begin}\n${blocks.join('\n\n')}\n\n${end}`)
}

/** The content of each generated file, by its path. */
export function pagesOf(report) {
  const rows = rowsOf(report, 'kafka')
  return {
    'README.md': withFigures('README.md', readmeFigures(report, rows)),
    [PAGE]: withFigures(PAGE, pageFigures(report, rows)),
    [CHART]: chartOf(report, 'kafka', `Kafka ${report.kafka}`),
  }
}

/** The same for the published run; nothing if there is none. */
export function pagesWithFigures() {
  return existsSync(PUBLISHED) ? pagesOf(JSON.parse(readFileSync(PUBLISHED, 'utf8'))) : {}
}

export function publish(report) {
  mkdirSync(dirname(PUBLISHED), { recursive: true })
  writeFileSync(PUBLISHED, `${JSON.stringify(report, null, 2)}\n`)
  for (const [path, text] of Object.entries(pagesOf(report))) writeFileSync(join(ROOT, path), text)
}
