// What a seed of the combined simulation consists of. The switches (switches.ts) fill in the plan; the
// stage is what their activities share during the run.

import type { Cluster } from '@weir/client'
import { errorMessage } from '@weir/core'
import type { SimRandom } from '@weir/core/sim'
import { clusterOf } from '../cluster/clients.ts'
import type { ClusterWorld } from '../cluster/cluster-world.ts'
import type { History, Rules } from './model.ts'

/** The one partition on which all features meet. */
export const WORK = { topic: 'work', partition: 0 } as const
export const SCHEDULED_TOPIC = 'later'
export const DEAD_LETTER_TOPIC = 'dlq.work'
export const QUEUE_GROUP = 'queue'
/** The header with a record's unique name. */
export const NAME_HEADER = 'name'

/** Runs beside the others, and resolves soon after `stage.isBusy` has become false. */
export type Activity = (stage: Stage) => Promise<void>

export interface Plan {
  readonly rules: Rules
  /** Whether the nodes write every small batch to the shared journal first. */
  hasJournal: boolean
  /** The settings of the topic `WORK`. */
  readonly topic: Map<string, string>
  /** Further topics with their settings. */
  readonly otherTopics: Map<string, ReadonlyMap<string, string>>
  /** The settings of the share group; null if the run has none. */
  queue: Map<string, string> | null
  /** Quotas of the workload's client ids. */
  readonly quotas: Map<string, number>
  readonly activities: Activity[]
  /** Faults take turns, so that a majority of the nodes is always running. */
  readonly faults: Activity[]
}

export function emptyPlan(): Plan {
  return {
    rules: {
      deleteRetentionMs: null,
      retentionMs: null,
      dedup: null,
      ttlMs: null,
      isOrderedByKey: false,
      tenantLimit: null,
      hasDeadLetters: false,
    },
    hasJournal: false,
    topic: new Map(),
    otherTopics: new Map(),
    queue: null,
    quotas: new Map(),
    activities: [],
    faults: [],
  }
}

const LOOK_MS = 25
/** Anything that takes longer on a repaired cluster hangs. */
const PATIENCE_MS = 30_000

export class Stage {
  readonly world: ClusterWorld
  readonly plan: Plan
  readonly history: History
  readonly random: SimRandom
  /** The client for administration and for the final checks. It has no quota. */
  readonly admin: Cluster
  readonly counters = new Map<string, number>()
  isBusy = true
  /** Changes with each fault, and is null while one lasts. */
  calmPeriod: number | null = 0
  #faultCount = 0
  readonly #startMs: number

  constructor(world: ClusterWorld, plan: Plan) {
    this.world = world
    this.plan = plan
    this.history = { rules: plan.rules, sent: [], stored: [] }
    this.random = world.random
    this.admin = clusterOf(world, 'admin')
    this.#startMs = this.admin.env.clock.nowMs() - world.nowMs
  }

  /** The wall clock, which all machines share. */
  get nowMs(): number {
    return this.wallMs(this.world.nowMs)
  }

  wallMs(monotonicMs: number): number {
    return this.#startMs + monotonicMs
  }

  count(name: string, by = 1): void {
    this.counters.set(name, (this.counters.get(name) ?? 0) + by)
  }

  sleep(ms: number): Promise<void> {
    return new Promise(resolve => this.world.sim.after(ms, resolve))
  }

  /** Waits until `missing` returns null, and throws what is missing if that takes too long. */
  async until(
    missing: () => string | null | Promise<string | null>,
    lookMs = LOOK_MS,
  ): Promise<void> {
    const endMs = this.nowMs + PATIENCE_MS
    for (let rest = await missing(); rest !== null; rest = await missing()) {
      if (this.nowMs > endMs) throw new Error(`after ${PATIENCE_MS} ms ${rest}`)
      await this.sleep(lookMs)
    }
  }

  /** Starts a task whose failure is a violation. */
  start(what: string, task: Promise<void>): Promise<void> {
    return task.catch(error => this.world.fail(`${what}: ${errorMessage(error)}`))
  }

  /** Runs a fault or a change of leader. */
  async disturb(act: () => Promise<void>): Promise<void> {
    this.calmPeriod = null
    await act()
    this.calmPeriod = ++this.#faultCount
  }

  /** Throws the model's complaint, if it has one. */
  require(who: string, problem: string | null): void {
    if (problem !== null) throw new Error(`${who}: ${problem}`)
  }
}
