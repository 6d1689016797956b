// `npm run bench [-- OPTIONS]`: builds, starts the brokers, runs the scenarios, and writes a table and a JSON
// file. benchmarks/README.md describes the scenarios and the method.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir, totalmem } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { kafkaVersion } from './lib/kafka-peer.mjs'
import { prepare, ROOT } from './prepare.mjs'

const HELP = `npm run bench -- [OPTIONS]
  --scenario NAME[,NAME]       run only these scenarios; NAME@3 runs one on three nodes
  --peer                       also measure Apache Kafka, from the jars in
                               $WEIR_CONFORMANCE_CACHE/java or ~/.cache/weir-conformance/java
  --baseline DIR               also measure the built checkout of Weir in DIR
  --publish                    run the headline scenarios and those of --scenario beside Kafka, and write
                               the figures to the README and docs/reference/performance.md
  --warmup N                   seconds of load before the first round (default 1, with --peer 30)
  --rounds N                   number of rounds (default 3, with --peer 5)
  --seconds N                  length of a round (default 3)
  --nodes N                    number of nodes of each broker (default 1)
  --partitions N               partitions of scenarios that do not set them (default 6)
  --replication N              replication factor (default: the number of nodes, at most 3)
  --restart-partitions N       partitions of the scenario restart (default 10000)
  --clients                    also run the Java performance tools and librdkafka
  --client-records N           records of 1,000 bytes for each of these clients (default 500000)
  --bootstrap HOST:PORT[,...]  measure a running broker instead of starting Weir
  --pid PID[,PID]              the processes of that broker, for CPU time and memory
  --data-dir DIR               where started brokers keep their data (default: the temporary folder)
  --json FILE                  the result, saved after each scenario (default benchmarks/results/last.json)
  --resume                     continue the interrupted run in that file, if it began within the last hour
  --no-build                   do not build first`

/** A published run measures the baseline only in these rows, to keep the run short. */
const PUBLISHED_BASELINE = ['produce-large@3', 'start', 'restart']
/** The published rows describe the default values of these options. */
const NOT_PUBLISHED = [
  'bootstrap',
  'nodes',
  'partitions',
  'replication',
  'restart-partitions',
  'clients',
]

const RESUME_MS = 3_600_000

function refuse(message) {
  console.error(message)
  process.exit(2)
}

function readValues() {
  const named = (type, names) => names.split(' ').map(name => [name, { type }])
  const options = Object.fromEntries([
    ...named('boolean', 'peer publish resume clients no-build help'),
    ...named('string', 'scenario baseline warmup rounds seconds nodes partitions replication'),
    ...named('string', 'restart-partitions client-records bootstrap pid data-dir json'),
  ])
  try {
    return parseArgs({ options }).values
  } catch (error) {
    return refuse(`${error.message}\n\n${HELP}`)
  }
}

/** With a `least` below 1, the number may have a fraction. */
function numberOf(name, byDefault, least = 1) {
  if (values[name] === undefined) return byDefault
  const value = Number(values[name])
  if (value >= least && (least < 1 ? Number.isFinite(value) : Number.isInteger(value))) return value
  return refuse(`--${name} takes a ${least < 1 ? '' : 'whole '}number of at least ${least}`)
}

function readRows() {
  const known = [...bench.SCENARIOS.map(({ name }) => name), ...OWN_SCENARIOS]
  const asked = values.scenario?.split(',') ?? (values.publish ? [] : known)
  const names = values.publish ? [...Object.keys(HEADLINE), ...asked] : asked
  const rows = [...new Set(names)].map(name => {
    const [, scenario, nodes = numberOf('nodes', 1)] = /^(.*?)(?:@([1-9]))?$/s.exec(name)
    if (!known.includes(scenario))
      refuse(`There is no scenario '${name}'. Choose from ${known.join(', ')}.`)
    const hasBaseline = !values.publish || PUBLISHED_BASELINE.includes(name)
    return { name, scenario, nodes: Number(nodes), hasBaseline }
  })
  const clients = {
    name: 'clients',
    scenario: 'clients',
    nodes: numberOf('nodes', 1),
    hasBaseline: true,
  }
  return values.clients ? [...rows, clients] : rows
}

function readOptions() {
  const wantsKafka = values.peer || values.publish
  const baseline = values.baseline === undefined ? null : resolve(values.baseline)
  if (baseline !== null && !existsSync(join(baseline, 'packages', 'weir', 'dist', 'main.js'))) {
    refuse(`${baseline} is no built checkout of Weir. Run 'node scripts/prepare.mjs' there.`)
  }
  const hasKafka = Boolean(wantsKafka) && kafkaVersion() !== null
  if (wantsKafka && !hasKafka) console.error("Kafka's jars are missing, so it is not measured.")
  const pids = values.pid?.split(',').map(Number) ?? []
  const { bootstrap } = values
  return {
    hasKafka,
    baseline,
    given: bootstrap === undefined ? null : { name: 'broker', bootstrap, pids },
    warmupSeconds: numberOf('warmup', wantsKafka ? bench.MIN_WARMUP_SECONDS : 1, 0),
    rounds: numberOf('rounds', wantsKafka ? bench.MIN_ROUNDS : 3),
    seconds: numberOf('seconds', 3, 0.1),
    partitions: numberOf('partitions', 6),
    replication: numberOf('replication', null),
    restartPartitions: numberOf('restart-partitions', 10_000),
    records: numberOf('client-records', 500_000),
    pageCache: bootstrap === undefined ? bench.localPageCache(env.clock) : undefined,
    onProgress: text =>
      console.error(`${String(Math.round(process.uptime())).padStart(5)} s  ${text}`),
  }
}

/** Refuses before the run what would be refused after it. */
function checkPublishable({ hasKafka, warmupSeconds, rounds }) {
  const { MIN_ROUNDS, MIN_WARMUP_SECONDS } = bench
  const changed = NOT_PUBLISHED.find(name => values[name] !== undefined)
  if (changed !== undefined) refuse(`--publish cannot be combined with --${changed}.`)
  if (!hasKafka) refuse('--publish needs Kafka.')
  if (output('go', 'version') === '') refuse('--publish needs Go, for the scenario end-to-end.')
  if (warmupSeconds < MIN_WARMUP_SECONDS || rounds < MIN_ROUNDS) {
    refuse(`--publish needs at least ${MIN_WARMUP_SECONDS} s of warm-up and ${MIN_ROUNDS} rounds.`)
  }
}

function output(command, ...args) {
  const { status, stdout } = spawnSync(command, args, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : ''
}

function newReport({
  hasKafka,
  baseline,
  warmupSeconds,
  rounds,
  seconds,
  partitions,
  replication,
}) {
  // The paths of this machine mean nothing to readers.
  const flags = Object.entries(values).flatMap(([name, value]) => {
    if (['data-dir', 'json', 'no-build'].includes(name)) return []
    return value === true ? [`--${name}`] : [`--${name}`, name === 'baseline' ? 'DIR' : value]
  })
  return {
    command: ['npm run bench', ...(flags.length > 0 ? ['--', ...flags] : [])].join(' '),
    kafka: hasKafka ? kafkaVersion() : null,
    baseline:
      baseline && (output('git', '-C', baseline, 'rev-parse', '--short', 'HEAD') || 'unknown'),
    startedAt: new Date().toISOString(),
    machine: {
      cpu: cpus()[0]?.model ?? '',
      cores: cpus().length,
      memoryGb: Math.round(totalmem() / 1e9),
      node: process.version,
      java: hasKafka ? (/\d[\d.]*/.exec(output('java', '--version'))?.[0] ?? null) : null,
    },
    ...{ warmupSeconds, rounds, seconds, partitions },
    replicationFactor: replication ?? Math.min(3, numberOf('nodes', 1)),
    loads: {},
    problems: [],
    results: [],
  }
}

/** Takes over the scenarios that the interrupted run has finished without a problem. */
function resume(report) {
  const earlier = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : null
  const conditions = ({ command, startedAt, loads, problems, results, ...rest }) =>
    JSON.stringify(rest)
  if (earlier === null || !(Date.now() - Date.parse(earlier.startedAt) < RESUME_MS)) {
    refuse(`${file} has no run that began within the last hour.`)
  }
  if (conditions(earlier) !== conditions(report)) refuse(`The run in ${file} had other options.`)
  const isGood = name => !earlier.problems.some(problem => problem.startsWith(`${name}:`))
  return {
    ...earlier,
    command: report.command,
    loads: Object.fromEntries(Object.entries(earlier.loads).filter(([name]) => isGood(name))),
    problems: [],
    results: earlier.results.filter(({ scenario }) => isGood(scenario)),
  }
}

/** Writes the JSON file, and a chart beside it if there is a peer. */
function save(report) {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, `${JSON.stringify(report, null, 2)}\n`)
  const peer =
    report.kafka === null ? ['baseline', 'the baseline'] : ['kafka', `Kafka ${report.kafka}`]
  if (report.kafka === null && report.baseline === null) return
  writeFileSync(`${file.replace(/\.json$/, '')}.svg`, chartOf(report, ...peer))
}

function end(code, message) {
  if (message !== undefined) console.error(message)
  session.abort()
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  process.exit(code)
}

const values = readValues()
if (values.help) {
  console.log(HELP)
  process.exit(0)
}
if (!values['no-build']) await prepare()

// These modules need the build.
const bench = await import('../packages/bench/dist/index.js')
const { createNodeEnv } = await import('../packages/core/dist/node/index.js')
const { chartOf } = await import('../benchmarks/harness/chart.mjs')
const { publish } = await import('../benchmarks/harness/pages.mjs')
const { HEADLINE } = await import('../benchmarks/harness/rows.mjs')
const { OWN_SCENARIOS, Session } = await import('../benchmarks/harness/session.mjs')

const env = createNodeEnv({ log: { level: 'warn' } })
const rows = readRows()
const options = readOptions()
if (values.publish) checkPublishable(options)
const file = values.json ?? join(ROOT, 'benchmarks', 'results', 'last.json')
const report = values.resume ? resume(newReport(options)) : newReport(options)
const directory = mkdtempSync(join(values['data-dir'] ?? tmpdir(), 'weir-bench-'))
const session = new Session(env, { ...options, directory })
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => end(1, 'interrupted'))

try {
  await session.prepare(rows)
  for (const row of rows.filter(({ name }) => !(name in report.loads))) {
    const measured = await session.measure(row)
    const problems = bench.publishProblems(measured)
    report.results.push(...measured.results)
    report.loads[row.name] = measured.load
    report.problems.push(...problems)
    save(report)
    if (values.publish) for (const problem of problems) console.error(problem)
  }
  console.log(bench.formatReport(report))
  if (report.problems.length > 0 && options.hasKafka) {
    end(values.publish ? 1 : 0, `These figures cannot be published:\n${report.problems.join('\n')}`)
  }
  if (values.publish) publish(report)
  end(0)
} catch (error) {
  const isExpected = ['BenchError', 'NetError', 'ClientError'].includes(error.name)
  end(1, isExpected ? error.message : (error.stack ?? String(error)))
}
