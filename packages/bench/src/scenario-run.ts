// Runs one scenario on one target, on topics of its own.

import { clientSecurityOf, secureEnv } from '@weir/client'
import type { Env } from '@weir/core'
import { Admin, type TopicShape } from './admin.ts'
import { BenchError } from './bench-error.ts'
import { parseBootstrap } from './connect.ts'
import { GroupsRun } from './groups/groups-run.ts'
import { timeRebalance } from './groups/rebalance-run.ts'
import { Meter } from './meter.ts'
import type { PageCache } from './page-cache.ts'
import { readUsage } from './process-usage.ts'
import { timeRestart } from './restart-time.ts'
import { resultOf, resultOfTime, type ScenarioResult } from './results.ts'
import type { Trial } from './rounds.ts'
import { drain, type Load, ScenarioLoads } from './scenario-loads.ts'
import { type GroupsShape, LATER_TARGET, type Scenario } from './scenarios.ts'
import { registerSchema } from './schema-registration.ts'

/** How long a broker rests before its memory is read. */
const IDLE_SECONDS = 5
/** Requests of this size fill the page cache within seconds. */
const BULK_REQUEST_BYTES = 10_000
/** New connections run for this long before a round is measured. */
const LEAD_IN_MS = 200
/** The part of a limited run's bytes that its lead-in may take. */
const LEAD_IN_SHARE = 0.1
/** The time that the partitions of a new topic may need until they accept records. */
const READY_TIMEOUT_MS = 60_000
const STEP_MS = 50
/** Some partitions are empty before others. */
const BACKLOG_SHARE = 0.8

export interface BenchTarget {
  readonly name: string
  /** HOST:PORT[,...] */
  readonly bootstrap: string
  /** The processes whose CPU time and memory are measured; empty if they are unknown. */
  readonly pids: readonly number[]
  /** Its TLS listener, and the authority that signed its certificate as PEM text. */
  readonly tls?: { readonly bootstrap: string; readonly ca: string } | undefined
  /** Ends its processes and starts them again on the same data. Not for a broker that was there before. */
  restart?(): Promise<void>
}

export interface RunOptions {
  readonly partitions: number
  readonly replicationFactor: number
  /** Only if the brokers run on this machine, and delete files at once. */
  readonly pageCache?: PageCache | undefined
}

/**
 * Where it is possible, the warm-up and all rounds use one topic. Bulk writes and loads that consume a
 * backlog need a new topic for each round, so their warm-up consists of whole rounds. These also leave each
 * broker memory that was just in use: in a virtual machine, other memory costs five times as much.
 */
export class ScenarioTrial implements Trial {
  readonly target: string
  readonly #pageCache: PageCache | undefined
  readonly #newRun: () => ScenarioRun
  readonly #keepsTopic: boolean
  readonly #isCold: boolean
  #run: ScenarioRun | null = null

  constructor(env: Env, options: RunOptions, target: BenchTarget, scenario: Scenario) {
    const maxBytes = maxBytesOf(scenario, options)
    this.target = target.name
    this.#pageCache = options.pageCache
    this.#newRun = () => new ScenarioRun(env, { ...options, maxBytes }, target, scenario)
    this.#keepsTopic =
      ['produce', 'fetch', 'transactions'].includes(scenario.kind) && !Number.isFinite(maxBytes)
    this.#isCold = scenario.kind === 'restart'
  }

  async warmUp(seconds: number): Promise<number> {
    let doneSeconds = 0
    while (doneSeconds < seconds && !this.#isCold) {
      doneSeconds += (await this.measure(Math.max(seconds - doneSeconds, STEP_MS / 1_000))).seconds
    }
    return doneSeconds
  }

  async measure(seconds: number): Promise<ScenarioResult> {
    if (this.#run === null) {
      await this.#pageCache?.untilClean()
      this.#run = this.#newRun()
    }
    const result = await this.#run.measure(seconds)
    if (this.#keepsTopic) await this.#pageCache?.sync()
    else await this.close()
    return result
  }

  async close(): Promise<void> {
    const run = this.#run
    this.#run = null
    await run?.deleteTopics()
  }
}

function consumesBacklog({ kind, queue }: Scenario): boolean {
  return kind === 'share' || queue?.othersEveryMs === null
}

/** Bulk writes end before the page cache is full, and consumers before their backlog is empty. */
function maxBytesOf(scenario: Scenario, options: RunOptions): number {
  const { kind, recordCount, recordBytes, loadedBytes } = scenario
  if (consumesBacklog(scenario))
    return loadedBytes * partitionsOf(scenario, options) * BACKLOG_SHARE
  const isBulk = kind === 'produce' && recordCount * recordBytes >= BULK_REQUEST_BYTES
  if (!isBulk || options.pageCache === undefined) return Number.POSITIVE_INFINITY
  return options.pageCache.bytes / options.replicationFactor
}

interface LimitedRun extends RunOptions {
  /** The run ends early after this much payload, lead-in included. */
  readonly maxBytes: number
}

class ScenarioRun {
  readonly #env: Env
  readonly #options: LimitedRun
  readonly #target: BenchTarget
  readonly #scenario: Scenario
  readonly #topic: TopicShape
  readonly #meter = new Meter()
  #source: ScenarioLoads | null = null

  constructor(env: Env, options: LimitedRun, target: BenchTarget, scenario: Scenario) {
    const { tls } = target
    const isEncrypted = scenario.isEncrypted && tls !== undefined
    this.#env = isEncrypted ? encrypted(env, tls.ca) : env
    this.#options = options
    this.#target = isEncrypted ? { ...target, bootstrap: tls.bootstrap } : target
    this.#scenario = scenario
    this.#topic = {
      name: `weir-bench-${scenario.name}-${env.random.u32().toString(36)}`,
      partitions: partitionsOf(scenario, options),
      replicationFactor: options.replicationFactor,
      configs: scenario.topicConfigs,
    }
  }

  async measure(seconds: number): Promise<ScenarioResult> {
    this.#source ??= await this.#prepare()
    if (this.#scenario.kind === 'rebalance') return await this.#measureRebalance()
    if (this.#scenario.kind === 'restart') return await this.#measureRestart()
    return await this.#measureLoads(await this.#loads(this.#source), seconds)
  }

  get #topics(): readonly TopicShape[] {
    if (this.#scenario.kind !== 'restart') return [this.#topic]
    return [{ ...this.#topic, name: LATER_TARGET, partitions: 1, configs: {} }, this.#topic]
  }

  deleteTopics(): Promise<void> {
    return this.#ask(async admin => {
      for (const { name } of this.#topics) await admin.deleteTopic(name)
    })
  }

  /** With a connection of its own: the broker may have been restarted. */
  async #ask<T>(question: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = await Admin.connect(this.#env, this.#target.bootstrap)
    try {
      return await question(admin)
    } finally {
      admin.close()
    }
  }

  async #prepare(): Promise<ScenarioLoads> {
    const source = await this.#ask(async admin => {
      for (const topic of this.#topics) await admin.createTopic(topic)
      const place = { topic: this.#topic, leaders: await admin.leaders(this.#topic) }
      const loads = new ScenarioLoads(this.#env, this.#scenario, place, this.#meter)
      if (this.#scenario.hasSchema) {
        loads.nameSchema(await registerSchema(this.#env, admin, this.#topic.name))
      }
      return loads
    })
    if (this.#scenario.loadedBytes > 0) await source.fill()
    return source
  }

  async #measureLoads(loads: readonly Load[], wantedSeconds: number): Promise<ScenarioResult> {
    try {
      for (const load of loads) await load.start()
      await this.#leadIn(loads)
      this.#meter.reset()
      const before = readUsage(this.#target.pids)
      const startMs = this.#env.clock.monotonicMs()
      const maxBytes = this.#options.maxBytes * (1 - LEAD_IN_SHARE)
      await this.#wait(wantedSeconds * 1_000, maxBytes)
      const seconds = (this.#env.clock.monotonicMs() - startMs) / 1_000
      const counts = this.#meter.counts()
      const result = resultOf(counts, seconds, before, readUsage(this.#target.pids))
      const hasRunOut = consumesBacklog(this.#scenario) && counts.bytes >= maxBytes
      return hasRunOut ? { ...result, hasRunOut } : result
    } finally {
      for (const load of loads) await load.stop()
      await drain(this.#env, loads, this.#meter)
      for (const load of loads) load.close()
    }
  }

  /** Runs until every producer is served and no request is refused any more. */
  async #leadIn(loads: readonly Load[]): Promise<void> {
    const endMs = this.#env.clock.monotonicMs() + READY_TIMEOUT_MS
    await this.#wait(LEAD_IN_MS, this.#options.maxBytes * LEAD_IN_SHARE)
    while (this.#meter.refusedCount > 0 || loads.some(load => load.isServed === false)) {
      if (this.#env.clock.monotonicMs() > endMs) {
        throw new BenchError(`${this.#topic.name} is not served after ${READY_TIMEOUT_MS} ms`)
      }
      this.#meter.refusedCount = 0
      await this.#wait(LEAD_IN_MS)
    }
  }

  async #measureRebalance(): Promise<ScenarioResult> {
    const { groups, rebalance } = this.#scenario
    if (groups === null || rebalance === null) throw new BenchError('a rebalance needs its group')
    const before = readUsage(this.#target.pids)
    const milliseconds = await timeRebalance(this.#env, rebalance, this.#groupsOptions(groups))
    return resultOfTime(milliseconds, before, readUsage(this.#target.pids))
  }

  async #measureRestart(): Promise<ScenarioResult> {
    const topics = { topic: this.#topic.name, target: LATER_TARGET }
    const milliseconds = await timeRestart(this.#env, this.#target, topics)
    const before = readUsage(this.#target.pids)
    await this.#wait(IDLE_SECONDS * 1_000)
    return resultOfTime(milliseconds, before, readUsage(this.#target.pids))
  }

  #groupsOptions(shape: GroupsShape) {
    return { shape, bootstrap: parseBootstrap(this.#target.bootstrap), topic: this.#topic.name }
  }

  async #loads(source: ScenarioLoads): Promise<Load[]> {
    const { kind, groups } = this.#scenario
    if (kind === 'produce') return await source.produce()
    if (kind === 'fetch') return await source.fetch()
    if (kind === 'transactions') return source.transactions()
    if (kind === 'share') return await source.share()
    if (kind === 'queue') return source.queue()
    if (kind === 'groups' && groups !== null) {
      return [new GroupsRun(this.#env, this.#meter, this.#groupsOptions(groups))]
    }
    return await source.tail()
  }

  /** Waits, but stops after a failure, and when the meter has counted `maxBytes`. */
  async #wait(milliseconds: number, maxBytes = Number.POSITIVE_INFINITY): Promise<void> {
    const endMs = this.#env.clock.monotonicMs() + milliseconds
    for (;;) {
      const leftMs = endMs - this.#env.clock.monotonicMs()
      if (leftMs <= 0 || this.#meter.bytes >= maxBytes) return
      await this.#env.clock.sleep(Math.min(leftMs, STEP_MS))
      if (this.#meter.error !== null) {
        throw new BenchError(`${this.#scenario.name} on ${this.#target.name}: ${this.#meter.error}`)
      }
    }
  }
}

function encrypted(env: Env, ca: string): Env {
  const properties = { 'security.protocol': 'SSL', 'ssl.truststore.certificates': ca }
  return secureEnv(env, clientSecurityOf(new Map(Object.entries(properties))))
}

function partitionsOf({ kind, groups, partitions }: Scenario, options: RunOptions): number {
  // A record is matched between producer and consumer by its offset.
  if (kind === 'tail') return 1
  return groups?.membersPerGroup ?? partitions ?? options.partitions
}
