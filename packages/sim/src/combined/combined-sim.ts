// Runs one seed of the combined simulation: three real nodes, and one partition on which the features of
// the seed's switches meet. After the workload and its faults, each replica becomes the leader in turn, and
// the model checks what every kind of consumer gets from it.

import { PendingRequest } from '@weir/broker/internals'
import { alterQuotas, createTopics } from '@weir/client'
import { errorMessage } from '@weir/core'
import { persist } from '../cluster/clients.ts'
import { type ClusterSimOptions, clusterOptionsOf } from '../cluster/cluster-options.ts'
import { diaryOf } from '../cluster/cluster-sim.ts'
import { ClusterWorld, type Machine } from '../cluster/cluster-world.ts'
import { patch } from '../cluster/planting.ts'
import { StepChecker } from '../cluster/step-checker.ts'
import { isolationOf, ReadingGroup, readOnce } from './consumers.ts'
import { readDeadLetters, redriveAll } from './dead-letters.ts'
import { countShared, countStored } from './effects.ts'
import { makeLeader, untilHealthy } from './faults.ts'
import { checkRedriven, checkStorage, originalOf } from './model.ts'
import { type Plan, QUEUE_GROUP, Stage, WORK } from './plan.ts'
import { ShareWorkers } from './share-workers.ts'
import { planOf } from './switches.ts'
import { checkReading, checkSharing } from './visibility.ts'
import { Witness } from './witness.ts'
import { PlainWriter } from './writers.ts'

export interface CombinedSeedResult {
  readonly seed: number
  readonly switches: readonly string[]
  readonly plan: Plan
  /** Null if all checks passed. */
  readonly violation: string | null
  readonly counters: ReadonlyMap<string, number>
  readonly trace: string
  readonly events: number
  readonly simulatedMs: number
  readonly diary: readonly string[]
}

export interface CombinedSeedQuestion {
  /** These switches instead of the seed's choice. */
  readonly switches?: readonly string[] | undefined
  readonly diaryLines?: number
}

const CHECK_MS = 50
const RUN_LIMIT_MS = 180_000
const LEAST_BUSY_MS = 1800
/** On a disk this small the quorum does not write its reserve of megabytes. */
const DISK_BYTES = 15 * 1024 * 1024
/** The journal is only used while 1 GiB is free. */
const JOURNAL_DISK_BYTES = 2 * 1024 * 1024 * 1024
const QUOTA_CLIENTS = ['writer', 'transactor', 'reader', 'worker']

/** Small internal topics and quick housekeeping keep a seed cheap. */
const SETTINGS = [
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
  'group.initial.rebalance.delay.ms=0',
  'group.share.heartbeat.interval.ms=1000',
  'group.share.session.timeout.ms=6000',
  'broker.session.timeout.ms=1000',
  'replica.fetch.wait.max.ms=1500',
  'replica.fetch.backoff.ms=100',
  'log.retention.check.interval.ms=250',
  'log.cleaner.backoff.ms=250',
  'log.cleaner.dedupe.buffer.size=65536',
]

function optionsOf(seed: number, { hasJournal }: Plan): ClusterSimOptions {
  return {
    ...clusterOptionsOf(seed, { shape: 'combined', faults: [] }),
    lagTimeMaxMs: 30_000,
    isSynced: false,
    minInsyncReplicas: 2,
    snapshotBytes: 1_048_576,
    disk: { maxDelayMs: 0.5, capacityBytes: hasJournal ? JOURNAL_DISK_BYTES : DISK_BYTES },
    net: { minLatencyMs: 0.05, maxLatencyMs: 1 },
    settings: [...SETTINGS, `weir.journal.min.partitions=${hasJournal ? 1 : 0}`],
  }
}

export async function runCombinedSeed(
  seed: number,
  asked: CombinedSeedQuestion = {},
): Promise<CombinedSeedResult> {
  const { names, plan } = planOf(seed, asked.switches)
  const world = new ClusterWorld(optionsOf(seed, plan))
  const stage = new Stage(world, plan)
  const witness = new Witness(stage)
  const checker = new StepChecker(world)
  world.metadata = () => checker.image
  const restore = countThrottling(stage)
  let isOver = false
  void stage.start('run', new CombinedRun(stage, witness).play()).then(() => {
    isOver = true
  })
  try {
    while (!isOver && world.violations.length === 0) {
      if (world.nowMs > RUN_LIMIT_MS) throw new Error('the run does not end')
      await world.sim.run({ forMs: CHECK_MS })
      checker.check()
      witness.look()
    }
  } catch (error) {
    world.fail(errorMessage(error))
  } finally {
    restore()
  }
  const replays = world.sim.logs.filter(({ message }) => message.includes('from the journal'))
  if (plan.hasJournal) stage.count('journal files replayed', replays.length)
  return {
    seed,
    switches: names,
    plan,
    violation: world.violations[0] ?? null,
    counters: stage.counters,
    trace: world.sim.traceHash,
    events: world.sim.eventCount,
    simulatedMs: world.nowMs,
    diary: asked.diaryLines === undefined ? [] : diaryOf(world, asked.diaryLines),
  }
}

function countThrottling(stage: Stage): () => void {
  const { throttle } = PendingRequest.prototype
  return patch(PendingRequest.prototype, 'throttle', function (this: PendingRequest, pauseMs) {
    if (pauseMs > 0) stage.count('requests throttled')
    throttle.call(this, pauseMs)
  })
}

class CombinedRun {
  readonly #stage: Stage
  readonly #witness: Witness
  readonly #writer: PlainWriter
  readonly #group: ReadingGroup
  readonly #queue: ShareWorkers | null

  constructor(stage: Stage, witness: Witness) {
    this.#stage = stage
    this.#witness = witness
    this.#writer = new PlainWriter(stage)
    this.#group = new ReadingGroup(stage)
    this.#queue = stage.plan.queue === null ? null : new ShareWorkers(stage, QUEUE_GROUP)
  }

  async play(): Promise<void> {
    const stage = this.#stage
    const { world, history } = stage
    await this.#setUp()
    await this.#work()
    await this.#queue?.caughtUp(this.#witness.endOffset)
    const before = await readDeadLetters(stage)
    if (before.length > 0) await redriveAll(stage)
    const after = await readDeadLetters(stage)
    const first = world.leaderOf(WORK)
    const machines = world.brokers.toSorted((a, b) => Number(b === first) - Number(a === first))
    const sharing = stage.random.below(machines.length)
    for (const [index, machine] of machines.entries()) {
      await this.#audit(machine, {
        isLast: index === machines.length - 1,
        isShared: index === sharing,
      })
    }
    stage.require('redrive', checkRedriven(history, before, after))
    const reading = await this.#group.caughtUp(this.#witness.endOffset)
    stage.require('the consumer group', checkReading(history, reading))
    if (this.#queue !== null) await this.#checkShares(this.#queue, 'the queue')
  }

  async #setUp(): Promise<void> {
    const { world, admin, plan } = this.#stage
    for (const machine of world.machines) world.start(machine)
    await untilHealthy(this.#stage)
    const topics = [[WORK.topic, plan.topic] as const, ...plan.otherTopics].map(
      ([name, configs]) => ({
        name,
        partitionCount: 1,
        replicationFactor: 3,
        configs,
      }),
    )
    await persist(world, 'topics', async () => {
      for (const { error } of await createTopics(admin, topics)) {
        if (error !== null && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error
      }
    })
    for (const name of plan.quotas.size > 0 ? QUOTA_CLIENTS : []) {
      await alterQuotas(admin, { 'client-id': name }, plan.quotas)
    }
    await this.#queue?.start()
    await this.#stage.sleep(CHECK_MS)
  }

  /** Runs the workload with its faults, and waits until all of its records have arrived. */
  async #work(): Promise<void> {
    const stage = this.#stage
    const { plan, history, random } = stage
    void stage.start('reader', this.#group.run())
    const tasks = [this.#writer.run(), ...plan.activities.map(activity => activity(stage))]
    const running = tasks.map(task => stage.start('workload', task))
    const endMs = stage.nowMs + LEAST_BUSY_MS
    await stage.sleep(500)
    for (const fault of random.chance(0.5) ? plan.faults : plan.faults.toReversed())
      await fault(stage)
    await stage.sleep(Math.max(200, endMs - stage.nowMs))
    stage.isBusy = false
    await Promise.all(running)
    await stage.until(() => {
      const open = history.stored.find(each => each.state === 'open')
      if (open !== undefined) return `the transaction at offset ${open.offset} is open`
      const late = history.sent.find(each => each.dueMs !== null && !originalOf(history, each))
      return late === undefined ? null : `the scheduled record ${late.name} has not arrived`
    })
  }

  /** Makes a replica the leader, writes to it, and reads all that it has. */
  async #audit(machine: Machine, turn: { isLast: boolean; isShared: boolean }): Promise<void> {
    const stage = this.#stage
    await stage.disturb(() => makeLeader(stage, machine))
    await this.#writer.writeBatch()
    await stage.sleep(5)
    stage.require(`the log of ${machine.name}`, checkStorage(stage.history))
    for (const isCommittedOnly of [true, false]) {
      const reading = await readOnce(stage, isCommittedOnly, this.#witness.endOffset)
      const who = `${isolationOf(isCommittedOnly)} on ${machine.name}`
      stage.require(who, checkReading(stage.history, reading))
      if (turn.isLast && !isCommittedOnly) countStored(stage, reading)
    }
    if (this.#queue === null || !turn.isShared) return
    const workers = new ShareWorkers(stage, `audit-${machine.name}`)
    await workers.start()
    await this.#checkShares(workers, `a new share group on ${machine.name}`)
    workers.stop()
  }

  async #checkShares(workers: ShareWorkers, who: string): Promise<void> {
    const stage = this.#stage
    const received = await workers.caughtUp(this.#witness.endOffset)
    const letters = received.isQueue ? await readDeadLetters(stage) : []
    const sharing = { ...received, deadOffsets: letters.map(each => each.offset) }
    stage.require(who, checkSharing(stage.history, sharing))
    countShared(stage, sharing)
  }
}
