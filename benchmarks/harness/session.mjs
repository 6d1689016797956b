// Runs the rows of a benchmark one after the other, and starts the brokers that each row needs.

import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as bench from '../../packages/bench/dist/index.js'
import { ROOT } from '../../scripts/prepare.mjs'
import { BenchBrokers } from './brokers.mjs'
import { measureClients } from './clients.mjs'
import { buildEndToEnd, measureEndToEnd } from './end-to-end.mjs'

/** The scenarios that need more than the address of a broker, besides those of packages/bench. */
export const OWN_SCENARIOS = ['start', 'restart', 'end-to-end']

const IDLE_SECONDS = 1
const ACL_SETTINGS = [
  'authorizer.class.name=weir.authorizer',
  // Until there are ACLs for the cluster, everybody may add some and create topics.
  'allow.everyone.if.no.acl.found=true',
]

/** Bundles a built checkout as its package would, without writing to the checkout. Returns the program. */
async function bundled(checkout, folder) {
  const bundler = pathToFileURL(join(checkout, 'scripts', 'package', 'bundle.mjs')).href
  mkdirSync(folder)
  await (await import(bundler)).writePrograms(folder)
  symlinkSync(join(checkout, 'node_modules'), join(folder, 'node_modules'), 'junction')
  return join(folder, 'bin', 'weir.js')
}

export class Session {
  #env
  #options
  #brokers
  #interruption = new AbortController()
  #programs = {}
  /** The brokers that run, by name. They all have `#nodes` nodes. */
  #running = new Map()
  #nodes = 0

  /** `options` has the fields that scripts/bench.mjs reads from the command line. */
  constructor(env, options) {
    this.#env = env
    this.#options = { ...options, signal: this.#interruption.signal }
    this.#brokers = new BenchBrokers(options.directory)
  }

  /** Builds all programs before anything is measured. */
  async prepare(rows) {
    const { directory, baseline, given } = this.#options
    if (given === null) this.#programs.weir = await bundled(ROOT, join(directory, 'package'))
    if (baseline !== null) {
      this.#programs.baseline = await bundled(baseline, join(directory, 'baseline-package'))
    }
    if (rows.some(row => row.scenario === 'end-to-end')) {
      this.#programs.endToEnd = buildEndToEnd(directory)
    }
  }

  /** Returns a MeasuredScenario of packages/bench. A row that cannot run here has no results. */
  async measure(row) {
    const isCold = ['start', 'restart', 'queue-later'].includes(row.scenario)
    const before = bench.sampleMachine()
    const nodes = row.nodes > 1 ? `${row.nodes} nodes: ` : ''
    const results = (await this.#resultsOf(row)).map(result => ({
      ...result,
      scenario: row.name.replace(row.scenario, result.scenario),
      title: nodes + result.title,
    }))
    const load = bench.machineLoad(before, bench.sampleMachine())
    return { name: row.name, isCold, load, results }
  }

  /** Kills all processes that the session has started. */
  abort() {
    this.#interruption.abort()
    this.#brokers.killAll()
  }

  async #resultsOf(row) {
    const { scenario, nodes } = row
    const env = this.#env
    const options = {
      ...this.#options,
      replicationFactor: this.#options.replication ?? Math.min(3, nodes),
    }
    if (scenario === 'start' || scenario === 'restart') {
      if (options.given !== null)
        return this.#leaveOut(row, 'it needs a broker that is started here')
      await this.#stopAll()
      return scenario === 'start' ? await this.#starts(row) : await this.#restarts(row)
    }
    if (scenario === 'end-to-end' && this.#programs.endToEnd === null) {
      return this.#leaveOut(row, 'Go is not installed')
    }
    const targets = await this.#targets(row)
    if (scenario === 'clients') return await measureClients(env, { ...options, targets })
    if (scenario === 'end-to-end') {
      return await measureEndToEnd(env, targets, { ...options, program: this.#programs.endToEnd })
    }
    const scenarios = [bench.scenarioByName(scenario)]
    return (await bench.runBench(env, { ...options, targets, scenarios })).results
  }

  #leaveOut({ name }, reason) {
    this.#options.onProgress(`${name} is left out: ${reason}`)
    return []
  }

  #namesOf({ hasBaseline }) {
    const { hasKafka, baseline } = this.#options
    const hasOther = baseline !== null && hasBaseline
    return ['weir', ...(hasKafka ? ['kafka'] : []), ...(hasOther ? ['baseline'] : [])]
  }

  #prepare(name, nodes) {
    if (name === 'kafka') return this.#brokers.prepareKafka(nodes)
    const program = this.#programs[name === 'baseline' ? name : 'weir']
    const settings = name === bench.ACL_TARGET ? ACL_SETTINGS : []
    return this.#brokers.prepareWeir({ name, nodes, program, settings })
  }

  async #stopAll() {
    for (const broker of this.#running.values()) await broker.stop()
    this.#running.clear()
  }

  /** Brokers keep running from one row to the next, as long as the number of nodes stays the same. */
  async #targets(row) {
    const { given } = this.#options
    if (row.nodes !== this.#nodes) await this.#stopAll()
    this.#nodes = row.nodes
    const names = this.#namesOf(row)
    if (given === null && bench.scenarioByName(row.scenario)?.hasAcls) names.push(bench.ACL_TARGET)
    const targets = given === null ? [] : [given]
    for (const name of names.slice(targets.length)) {
      if (!this.#running.has(name)) {
        const broker = this.#brokers.launch(await this.#prepare(name, row.nodes))
        this.#running.set(name, broker)
        await bench.untilAnswering(this.#env, broker)
        if (name === bench.ACL_TARGET) await bench.addAcls(this.#env, broker.bootstrap)
      }
      targets.push(this.#running.get(name))
    }
    return targets
  }

  #starts(row) {
    const trials = this.#namesOf(row).map(target => ({
      target,
      warmUp: async () => 0,
      measure: async () => {
        const prepared = await this.#prepare(target, row.nodes)
        return await bench.timeStart(this.#env, () => this.#brokers.launch(prepared), IDLE_SECONDS)
      },
      close: async () => {},
    }))
    const title = 'start from the package on empty data, until Metadata is served'
    return bench.runRounds({ name: 'start', title }, trials, { ...this.#options, warmupSeconds: 0 })
  }

  async #restarts(row) {
    if (row.nodes > 1) return this.#leaveOut(row, 'it measures a single node')
    const { restartPartitions, onProgress, pageCache } = this.#options
    const trials = []
    for (const name of this.#namesOf(row)) {
      onProgress(`creating ${restartPartitions} partitions: restart on ${name}`)
      const prepared = await this.#prepare(name, 1)
      const trial = new bench.CrashRestartTrial(this.#env, name, () =>
        this.#brokers.launch(prepared),
      )
      trials.push(trial)
    }
    // Creating partitions mostly waits for the disk, so the brokers do it at the same time.
    await Promise.all(trials.map(trial => trial.prepare(restartPartitions)))
    await pageCache.sync()
    const title = `restart after kill -9, until ${restartPartitions.toLocaleString('en-US')} partitions serve their records`
    return await bench.runRounds({ name: 'restart', title }, trials, {
      ...this.#options,
      warmupSeconds: 0,
    })
  }
}
