// The active controller: decides on the cluster's metadata. Each method returns the records of its
// decision, and the response to send once they are committed. Nothing changes before `replay`.
//
// The shell runs one decision at a time: decide, append, replay. If an append fails, it drops this
// object and builds a new one from snapshot and log (see docs/internals/architecture.md). It calls `activate`
// once the node leads, and `expire` at `nextDeadlineMs`. Times are monotonic milliseconds.

import type { MemoryBudget } from '@weir/core'
import { AclControl } from './acl-control.ts'
import { BrokerControl } from './broker-control.ts'
import { BrokerSessions } from './broker-sessions.ts'
import { ConfigControl, type ConfigRules } from './config-control.ts'
import { EffectiveSettings } from './effective-settings.ts'
import { ElectionControl } from './election-control.ts'
import { FeatureControl } from './feature-control.ts'
import { MetadataImage } from './image.ts'
import { InternalTopics } from './internal-topics.ts'
import { IsrControl } from './isr-control.ts'
import { MetadataMemory } from './metadata-memory.ts'
import { PartitionMemory } from './partition-memory.ts'
import { PartitionSweeps } from './partition-sweep.ts'
import { ProducerIdControl } from './producer-id-control.ts'
import { QuotaControl } from './quota-control.ts'
import { ReassignmentControl } from './reassignment-control.ts'
import type { MetadataRecord } from './records.ts'
import type { Decision } from './requests.ts'
import { ScramControl } from './scram-control.ts'
import { NO_TOKENS, TokenControl, type TokenOptions } from './token-control.ts'
import { TopicControl, type TopicDefaults } from './topic-control.ts'

export interface ControllerOptions {
  /** The id of this node, for messages. Default 1. */
  readonly nodeId?: number
  /** Returns a random uuid that does not begin with '-', which command lines could not take. */
  readonly newUuid: () => string
  readonly randomBelow: (limit: number) => number
  readonly topicDefaults: () => TopicDefaults
  readonly configRules: ConfigRules
  /** A broker that was silent for this long is fenced. Default 2,000. */
  readonly sessionTimeoutMs?: () => number
  /** Time for a broker to reconnect after its connections were reset. Default 250. */
  readonly resetGraceMs?: () => number
  readonly leaderRebalance?: () => LeaderRebalance
  /** Without them there are no delegation tokens. */
  readonly tokens?: () => TokenOptions
  /** For settings, ACLs, quotas and credentials. Unlimited by default. */
  readonly newMemoryBudget?: () => MemoryBudget
  /** The same for topics and partitions. */
  readonly newPartitionBudget?: () => MemoryBudget
}

export interface LeaderRebalance {
  readonly enabled: boolean
  readonly intervalMs: number
}

const SESSION_TIMEOUT_MS = 2_000
const RESET_GRACE_MS = 250
const LEADER_REBALANCE: LeaderRebalance = {
  enabled: true,
  intervalMs: 300_000,
}

export class Controller {
  /** The state after all decisions so far, committed or not: decisions build on each other. */
  readonly image: MetadataImage
  readonly topics: TopicControl
  readonly isr: IsrControl
  readonly elections: ElectionControl
  readonly reassignments: ReassignmentControl
  readonly brokers: BrokerControl
  readonly configs: ConfigControl
  readonly features: FeatureControl
  readonly producerIds: ProducerIdControl
  readonly acls: AclControl
  readonly quotas: QuotaControl
  readonly scram: ScramControl
  readonly tokens: TokenControl
  readonly #memory: MetadataMemory
  readonly #partitionMemory: PartitionMemory
  readonly #sessions: BrokerSessions
  readonly #sweeps: PartitionSweeps
  readonly #internalTopics: InternalTopics
  readonly #leaderRebalance: () => LeaderRebalance
  #rebalanceAtMs = Number.POSITIVE_INFINITY

  /** `image` has to be the committed state at first; this controller owns it from now on. */
  constructor(options: ControllerOptions, image = new MetadataImage()) {
    this.image = image
    const { configRules } = options
    const memory = new MetadataMemory(image, options.newMemoryBudget?.())
    this.#memory = memory
    this.#partitionMemory = new PartitionMemory(image, options.newPartitionBudget?.())
    this.#sessions = new BrokerSessions({
      sessionTimeoutMs: options.sessionTimeoutMs ?? (() => SESSION_TIMEOUT_MS),
      resetGraceMs: options.resetGraceMs ?? (() => RESET_GRACE_MS),
    })
    this.#leaderRebalance = options.leaderRebalance ?? (() => LEADER_REBALANCE)
    const settings = new EffectiveSettings(image, configRules)
    this.#sweeps = new PartitionSweeps(image, settings, id => this.#sessions.has(id))
    this.#internalTopics = new InternalTopics(image, settings)
    this.configs = new ConfigControl(image, configRules, settings, memory)
    this.topics = new TopicControl(image, {
      configs: this.configs,
      memory,
      partitionMemory: this.#partitionMemory,
      defaults: options.topicDefaults,
      newUuid: options.newUuid,
      randomBelow: options.randomBelow,
    })
    this.isr = new IsrControl(image, settings)
    this.elections = new ElectionControl(image, settings)
    this.reassignments = new ReassignmentControl(image, settings)
    this.brokers = new BrokerControl({
      image,
      sessions: this.#sessions,
      sweeps: this.#sweeps,
      settings,
    })
    this.features = new FeatureControl(image, options.nodeId ?? 1, settings)
    this.producerIds = new ProducerIdControl(image)
    this.acls = new AclControl(image, memory)
    this.quotas = new QuotaControl(image, memory)
    this.scram = new ScramControl(image, memory)
    this.tokens = new TokenControl(image, options.tokens ?? (() => NO_TOKENS), memory)
    this.topics.addAll(image)
  }

  /**
   * Called once when this node becomes active: gives every broker a new session and continues
   * unfinished work.
   */
  activate(nowMs: number): Decision<void> {
    for (const { brokerId, brokerEpoch, fenced } of this.image.brokers.values()) {
      if (!fenced) this.#sessions.renew(brokerId, brokerEpoch, nowMs)
    }
    this.#sessions.renewAll(nowMs)
    this.#sweeps.resume()
    this.#rebalanceAtMs = nowMs + this.#leaderRebalance().intervalMs
    return { records: [...this.features.finaliseDefaults()], response: undefined }
  }

  /** When to call `expire` next; 0 if more work is waiting. */
  nextDeadlineMs(): number {
    if (this.#sweeps.isBusy || this.#internalTopics.isDue) return 0
    return Math.min(
      this.#sessions.nextDeadlineMs(),
      this.#rebalanceAtMs,
      this.tokens.nextDeadlineMs(),
    )
  }

  /** Fences silent brokers, continues the sweeps over partitions, and balances leaders. */
  expire(nowMs: number): Decision<void> {
    const fencings = this.brokers.expire(nowMs)
    if (fencings.length > 0) return { records: fencings, response: undefined }
    if (this.#sweeps.isBusy) return { records: this.#sweeps.next().records, response: undefined }
    if (this.#internalTopics.isDue) {
      return { records: this.#internalTopics.next(), response: undefined }
    }
    this.#maybeRebalance(nowMs)
    return this.tokens.sweep(nowMs)
  }

  /**
   * Starts a rebalance of leaders when it is due. Kafka 4 has no threshold for it any more
   * (leader.imbalance.per.broker.percentage is gone).
   */
  #maybeRebalance(nowMs: number): void {
    if (nowMs < this.#rebalanceAtMs) return
    const { enabled, intervalMs } = this.#leaderRebalance()
    this.#rebalanceAtMs = nowMs + intervalMs
    if (enabled) this.#sweeps.electPreferred()
  }

  /** Applies a record of the log. The only method that changes state. */
  replay(record: MetadataRecord): void {
    this.topics.replay(record)
    this.#memory.replay(record)
    this.#partitionMemory.replay(record)
    this.image.replay(record)
    this.brokers.replay(record)
    this.#internalTopics.replay(record)
    this.#sweeps.replay(record)
  }
}
