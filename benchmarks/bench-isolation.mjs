// `node benchmarks/bench-isolation.mjs [OPTIONS]`: what bad clients cost a good one, and the broker's
// memory. It starts a broker of its own (or takes --bootstrap and --pid); the bad clients run in a
// process of their own, which has only the processor time that nobody else wants, as if it ran on
// another machine. Every round measures the good one alone and then beside one kind of bad ones, for
// each kind: the ratios of these pairs count. With --elsewhere also while they flood another broker,
// which shows how much of it is the machine.

import { fork, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { constants, setPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { startNode } from '../scripts/lib/node-process.mjs'
import { prepare } from '../scripts/prepare.mjs'

const HELP = `node benchmarks/bench-isolation.mjs [OPTIONS]
  --bootstrap HOST:PORT  a running broker instead of one of its own
  --pid PID              process of that broker
  --rounds N             3 unless given; medians count
  --seconds N            length of a measurement, 5 unless given
  --kinds LIST           beside which of them it is measured: all of these unless given:
                         idle,deaf,greedy,wide,quick,heavy,steady,even,swarm,crowd
  --elsewhere            also while a second broker on this machine is flooded
  --soak N               seconds of produce and fetch at full speed, 0 unless given (600 is the bar)
  --data-dir DIR         where the data of its own broker goes, the system's temporary folder unless given
  --no-build             take what is built`

const { values } = parseArgs({
  options: {
    bootstrap: { type: 'string' },
    pid: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '5' },
    kinds: { type: 'string', default: 'idle,deaf,greedy,wide,quick,heavy,steady,even,swarm,crowd' },
    elsewhere: { type: 'boolean', default: false },
    soak: { type: 'string', default: '0' },
    'data-dir': { type: 'string', default: tmpdir() },
    'no-build': { type: 'boolean' },
    help: { type: 'boolean' },
  },
})
if (values.help) {
  console.log(HELP)
  process.exit(0)
}
const peers = process.env.WEIR_BAD_PEERS
if (peers === undefined && !values['no-build']) await prepare()
const built = name => import(new URL(`../packages/${name}`, import.meta.url).href)
const { BAD_PEERS, BadPeers, IsolationRun } = await built('bench/dist/index.js')
const { createNodeEnv } = await built('core/dist/node/index.js')
/** Those that never stop sending: the broker does not come to rest beside them. */
const BUSY_KINDS = ['greedy', 'wide', 'quick', 'heavy', 'steady', 'even', 'swarm', 'crowd']
/** Those that write to a topic of their own. */
const WRITING_KINDS = ['wide', 'quick', 'heavy', 'steady', 'even', 'swarm']
const env = createNodeEnv({ log: { level: 'warn' } })

if (peers === undefined) await main()
else await beBad(JSON.parse(peers))

/** The other process: bad until it is killed. */
async function beBad(options) {
  process.on('disconnect', () => process.exit(0))
  const bad = await BadPeers.start(env, options)
  process.send('ready')
  process.on('message', () => {
    process.send({ closedCount: bad.closedCount, answerCount: bad.answerCount })
  })
}

function beside(kind, run, use) {
  const go = () => besidePeers(kind, run, use)
  return WRITING_KINDS.includes(kind) ? run.isolation.withWideTopic(go) : go()
}

async function besidePeers(kind, run, use) {
  const { topic, wideTopic } = run.isolation
  const options = { kind, bootstrap: run.bootstrap, topic, wideTopic }
  const child = fork(fileURLToPath(import.meta.url), {
    env: { ...process.env, WEIR_BAD_PEERS: JSON.stringify(options) },
  })
  giveWay(child.pid)
  try {
    await once(child, 'message')
    // Their first requests come all at once; what counts is what they do to others for good.
    if (!BUSY_KINDS.includes(kind)) await run.isolation.settle()
    const result = await use()
    child.send('count')
    const [counts] = await once(child, 'message')
    return { ...result, ...counts }
  } finally {
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
}

/** With a low priority alone Linux lets a process finish its slice of some milliseconds. */
function giveWay(pid) {
  setPriority(pid, constants.priority.PRIORITY_LOW)
  spawnSync('chrt', ['--idle', '--all-tasks', '--pid', '0', String(pid)])
}

async function startBroker(directory) {
  const node = await startNode({ listen: '127.0.0.1:0', http: 'off', 'data-dir': directory })
  return { child: node.child, bootstrap: node.bootstrap, pids: [node.child.pid] }
}

function median(values) {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)]
}

function mib(bytes) {
  return `${(bytes / 1024 / 1024).toFixed(0)} MiB`
}

async function main() {
  const directory = mkdtempSync(join(values['data-dir'], 'weir-isolation-'))
  const own = values.bootstrap === undefined
  const broker = own
    ? await startBroker(directory)
    : { bootstrap: values.bootstrap, pids: values.pid === undefined ? [] : [Number(values.pid)] }
  const isolation = await IsolationRun.open(env, broker)
  const run = { bootstrap: broker.bootstrap, isolation }
  const elsewhere = values.elsewhere ? await startElsewhere(join(directory, 'elsewhere')) : null
  try {
    await latencies(run, elsewhere)
    await announcements(run)
    if (Number(values.soak) > 0) await soak(run)
  } finally {
    broker.child?.kill('SIGKILL')
    elsewhere?.child.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  }
  process.exit(0)
}

async function startElsewhere(directory) {
  const broker = await startBroker(directory)
  const isolation = await IsolationRun.open(env, broker)
  return { child: broker.child, bootstrap: broker.bootstrap, isolation }
}

async function latencies(run, elsewhere) {
  const seconds = Number(values.seconds)
  const kinds = values.kinds.split(',')
  const pairs = new Map(kinds.map(kind => [kind, []]))
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const kind of kinds) {
      // Right before each: what else goes on on the machine changes.
      const alone = await run.isolation.measure(seconds)
      const measure = () => run.isolation.measure(seconds)
      const disturbed = await beside(kind, run, measure)
      const apart = elsewhere === null ? null : await beside(kind, elsewhere, measure)
      pairs.get(kind).push({ alone, disturbed, apart })
    }
  }
  console.log('a producer of 100-byte records, one request at a time, beside')
  show(
    'nobody',
    [...pairs.values()].flat().map(pair => pair.alone),
    '',
  )
  for (const [kind, each] of pairs) {
    const disturbed = each.map(pair => pair.disturbed)
    const p99 = each.map(pair => pair.disturbed.latency.p99Us / pair.alone.latency.p99Us)
    const all = p99.map(ratio => ratio.toFixed(2)).join(' ')
    const busy = BUSY_KINDS.includes(kind)
    const answers = busy ? `, ${median(disturbed.map(result => result.answerCount))} answered` : ''
    show(BAD_PEERS[kind], disturbed, `, p99 ${median(p99).toFixed(2)}x (${all})${answers}`)
    const apart = each.map(pair => pair.apart).filter(result => result !== null)
    if (apart.length > 0) show('  while they flood another broker', apart, '')
  }
}

function show(title, results, more) {
  const p50 = median(results.map(result => result.latency.p50Us))
  const p99 = median(results.map(result => result.latency.p99Us))
  const resident = mib(median(results.map(result => result.residentBytes)))
  const refused = results.reduce((sum, result) => sum + result.refusedCount, 0)
  console.log(
    `  ${title}: p50 ${p50} us, p99 ${p99} us, RSS ${resident}, ${refused} refused${more}`,
  )
}

async function announcements(run) {
  const { isolation } = run
  const before = isolation.residentBytes
  const { during, closedCount } = await beside('announcing', run, async () => {
    await env.clock.sleep(2_000)
    return { during: isolation.residentBytes }
  })
  const cost = mib(during - before)
  console.log(
    `${BAD_PEERS.announcing}: RSS ${mib(before)} to ${mib(during)} (${cost}), ${closedCount} closed`,
  )
}

async function soak({ isolation }) {
  const seconds = Number(values.soak)
  const samples = await isolation.soak(seconds, Math.max(1, seconds / 20))
  const first = samples.slice(Math.floor(samples.length / 4))
  const shown = samples.map(bytes => (bytes / 1024 / 1024).toFixed(0)).join(' ')
  const slope = (first.at(-1) - first[0]) / 1024 / 1024
  console.log(`produce and fetch at full speed for ${seconds} s: RSS in MiB ${shown}`)
  console.log(`  ${slope.toFixed(0)} MiB between the first quarter and the end`)
}
