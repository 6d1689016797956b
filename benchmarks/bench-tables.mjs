// The measured figures in the documentation, from the published results in benchmarks/results: a table
// in docs/reference/performance.md and its headline in the README. `npm run bench -- --publish NAME` writes a
// result and both pages; `generate-docs.mjs` checks that they agree.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../scripts/prepare.mjs'

/** The published runs, in the order of the page. */
const RUNS = {
  'one-node': 'One node',
  'three-nodes': 'Three nodes on one machine',
  groups: 'Groups',
}

/** What the README repeats: a run, a scenario and one of its figures. */
const HEADLINE = [
  ['one-node', 'produce-large', rate],
  ['one-node', 'produce-small', rate],
  ['one-node', 'fetch', rate],
  ['one-node', 'transactions', rate],
  ['one-node', 'share-1', rate],
  ['one-node', 'start', median],
  ['one-node', 'start', memory],
  ['three-nodes', 'produce-large', rate],
  ['three-nodes', 'produce-small', rate],
]

/** Requests above this size are counted in bytes, smaller ones by number. */
const BULK_REQUEST_BYTES = 10_000

function isBulk({ bytes, requests }) {
  return bytes / requests > BULK_REQUEST_BYTES
}

/** Three significant digits, two below 100. */
function digits(value) {
  return Number(value.toPrecision(value >= 100 ? 3 : 2)).toLocaleString('en-US')
}

function time(microseconds) {
  if (microseconds === 0) return '-'
  if (microseconds < 1_000) return `${digits(microseconds)} us`
  return microseconds < 1e6 ? `${digits(microseconds / 1e3)} ms` : `${digits(microseconds / 1e6)} s`
}

/** What a scenario counts as its requests. */
function unitOf(scenario) {
  if (/^(?:share|queue)-/.test(scenario)) return 'record'
  return scenario === 'transactions' ? 'transaction' : 'request'
}

function rate(figures) {
  if (figures.requests === 0) return '-'
  if (isBulk(figures)) return `${digits(figures.megabytesPerSecond)} MB/s`
  return `${digits(figures.requestsPerSecond)} ${figures.unit}s/s`
}

function cpu(figures) {
  if (figures.requests === 0) return '-'
  if (isBulk(figures)) return `${digits(figures.cpuSecondsPerGb)} s per GB`
  return `${digits(figures.cpuMicrosPerRequest)} us per ${figures.unit}`
}

function median(figures) {
  return time(figures.latency.p50Us)
}

function slowest(figures) {
  return time(figures.latency.p99Us)
}

function memory(figures) {
  return `${digits(figures.residentBytes / 1e6)} MB`
}

function published(name) {
  return JSON.parse(readFileSync(join(ROOT, 'benchmarks', 'results', `${name}.json`), 'utf8'))
}

/** Weir's and Kafka's medians of a scenario; Kafka's are missing if it was not measured. */
function figuresOf({ results }, scenario) {
  const unit = unitOf(scenario)
  const of = isWeir =>
    results.find(each => each.scenario === scenario && (each.target === 'weir') === isWeir)
  return [of(true), of(false)].flatMap(each => (each ? [{ ...each.median, unit }] : []))
}

/** '536 MB/s' and '234 MB/s' are '536 / 234 MB/s'. */
function pair(texts) {
  const [first = '-', second = '-'] = texts
  const [number, ...unit] = first.split(' ')
  const isSameUnit = unit.length > 0 && second.endsWith(` ${unit.join(' ')}`)
  return `${isSameUnit ? number : first} / ${second}`
}

function runSection(name) {
  const run = published(name)
  const scenarios = new Map(run.results.map(({ scenario, title }) => [scenario, title]))
  const cells = (scenario, show) => pair(figuresOf(run, scenario).map(show))
  return [
    `### ${RUNS[name]}`,
    '',
    `\`${run.command}\`, ${run.startedAt.slice(0, 10)}, ${run.machine.cores} cores (${run.machine.cpu}), Node ${run.machine.node}. Weir / Kafka ${run.kafka}:`,
    '',
    '| scenario | rate | broker CPU | median latency | 99th percentile | memory |',
    '| --- | --- | --- | --- | --- | --- |',
    ...[...scenarios].map(
      ([scenario, title]) =>
        `| ${title} | ${[rate, cpu, median, slowest, memory].map(show => cells(scenario, show)).join(' | ')} |`,
    ),
    '',
  ]
}

function headline() {
  const lines = HEADLINE.map(([name, scenario, show]) => {
    const run = published(name)
    const { title } = run.results.find(each => each.scenario === scenario)
    const what = show === memory ? 'memory when idle' : title.replace(/ \(p50\);.*/, '')
    const nodes = name === 'three-nodes' ? 'three nodes: ' : ''
    return `| ${nodes}${what} | ${figuresOf(run, scenario).map(show).join(' | ')} |`
  })
  const { kafka } = published('one-node')
  return [`| | Weir | Apache Kafka ${kafka} |`, '| --- | --- | --- |', ...lines]
}

/** The text of a page with new lines between its marks. */
function replaceMeasured(page, lines) {
  const text = readFileSync(join(ROOT, page), 'utf8')
  const marks = /(<!-- measured[^>]*-->\n)[\s\S]*?(<!-- \/measured -->)/
  if (!marks.test(text)) throw new Error(`${page} has no place for measured figures`)
  return text.replace(marks, (_, begin, end) => `${begin}\n${lines.join('\n').trim()}\n\n${end}`)
}

/** The pages that repeat measured figures, by path, as they have to be. */
export function pagesWithFigures() {
  return {
    [join('docs', 'reference', 'performance.md')]: replaceMeasured(
      join('docs', 'reference', 'performance.md'),
      Object.keys(RUNS).flatMap(runSection),
    ),
    'README.md': replaceMeasured('README.md', headline()),
  }
}

/** Makes a report the published one of its kind, and renews the pages. */
export function publish(name, report) {
  if (!(name in RUNS)) throw new Error(`--publish takes one of ${Object.keys(RUNS).join(', ')}`)
  const file = join(ROOT, 'benchmarks', 'results', `${name}.json`)
  writeFileSync(file, `${JSON.stringify(report, null, 2)}\n`)
  for (const [page, text] of Object.entries(pagesWithFigures()))
    writeFileSync(join(ROOT, page), text)
}
