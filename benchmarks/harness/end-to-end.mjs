// The scenario `end-to-end`: builds and drives the franz-go program in benchmarks/end-to-end. All brokers get the
// same fixed rate, which is half of the highest rate of the peer.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import * as bench from '../../packages/bench/dist/index.js'
import { ROOT } from '../../scripts/prepare.mjs'

const PARTITIONS = 100
const AS_FAST_AS_POSSIBLE = 0

/** Returns the path of the program, or null if Go is not installed. */
export function buildEndToEnd(directory) {
  const program = join(directory, 'end-to-end')
  const cwd = join(ROOT, 'benchmarks', 'end-to-end')
  const built = spawnSync('go', ['build', '-o', program, '.'], { cwd, encoding: 'utf8' })
  if (built.error?.code === 'ENOENT') return null
  if (built.status !== 0) throw new bench.BenchError(`cannot build ${cwd}:\n${built.stderr}`)
  return program
}

/** The clients of one broker. They stay in their groups between the rounds. */
class Clients {
  #child
  #lines
  #ended

  constructor(program, bootstrap, topic, signal) {
    const args = [bootstrap, topic, String(PARTITIONS)]
    this.#child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'], signal })
    // A failure shows as the end of the output.
    this.#child.stdin.on('error', () => {})
    this.#ended = once(this.#child, 'close').catch(() => {})
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
  }

  async nextLine() {
    const { done, value } = await this.#lines.next()
    if (done) throw new bench.BenchError('the clients of end-to-end have failed')
    return value
  }

  async run(rate, seconds) {
    this.#child.stdin.write(`${rate} ${seconds}\n`)
    return JSON.parse(await this.nextLine())
  }

  async close() {
    this.#child.kill('SIGKILL')
    await this.#ended
  }
}

async function open(env, target, { program, replicationFactor, signal, pageCache }) {
  const admin = await bench.Admin.connect(env, target.bootstrap)
  const name = `weir-bench-end-to-end-${env.random.u32().toString(36)}`
  const topic = { name, partitions: PARTITIONS, replicationFactor, configs: {} }
  await admin.createTopic(topic)
  await admin.leaders(topic)
  const clients = new Clients(program, target.bootstrap, name, signal)
  await clients.nextLine()
  return {
    target: target.name,
    async run(rate, seconds) {
      const before = bench.readUsage(target.pids)
      const { records, recordBytes, latency, ...timed } = await clients.run(rate, seconds)
      const counts = { requests: records, bytes: records * recordBytes, latency }
      const result = bench.resultOf(counts, timed.seconds, before, bench.readUsage(target.pids))
      await pageCache?.sync()
      return result
    },
    async close() {
      await clients.close()
      await admin.deleteTopic(name)
      admin.close()
    },
  }
}

/** The peer is Kafka, or else the last of the targets. */
export async function measureEndToEnd(env, targets, options) {
  const sides = await Promise.all(targets.map(target => open(env, target, options)))
  const peer = sides.find(side => side.target === 'kafka') ?? sides.at(-1)
  options.onProgress(`warm-up and highest rate: end-to-end on ${peer.target}`)
  await peer.run(AS_FAST_AS_POSSIBLE, options.warmupSeconds)
  const highest = await peer.run(AS_FAST_AS_POSSIBLE, options.seconds)
  const rate = Math.max(1, Number((highest.requestsPerSecond / 2).toPrecision(2)))
  const trials = sides.map(side => ({
    ...side,
    async warmUp(seconds) {
      await side.run(rate, side === peer ? options.seconds : seconds)
      return side === peer ? seconds + 2 * options.seconds : seconds
    },
    measure: seconds => side.run(rate, seconds),
  }))
  const title = `end to end with franz-go, ${PARTITIONS} partitions, 1 KB keyed records, lz4, three consumer groups, ${rate.toLocaleString('en-US')} records/s`
  return await bench.runRounds({ name: 'end-to-end', title }, trials, options)
}
