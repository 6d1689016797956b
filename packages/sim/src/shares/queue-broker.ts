// A broker of the simulation: the product's own classes for share groups, scheduled records and retention until
// consumed, on partitions in memory. Its calls to other brokers are functions that take some time.

import {
  ConsumedRecords,
  DeadLetterSender,
  type DeadLetterTopic,
  EVERYBODY_MAY,
  handleShareAcknowledge,
  handleShareFetch,
  NodeSettings,
  type Positions,
  type ReplicaManager,
  ResponseMemory,
  Schedules,
  ShareDelivery,
  type ShareSession,
  ShareStates,
  TopicAppender,
} from '@weir/broker/internals'
import { partitionKey } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import { errorCode, KafkaError } from '@weir/protocol'
import { type BrokerSettings, loadSettings } from '@weir/settings'
import { GROUP } from './share-sim-options.ts'
import type { SimPartition } from './sim-partition.ts'
import type { StateCoordinator, StateRun } from './state-coordinator.ts'

const RESPONSE_BYTES = 64 * 1024 * 1024
/** How long a member may be away before its group takes it for gone. */
const ABSENCE_MS = 3000

/** Reading them takes longer than a seed. */
let settings: BrokerSettings | null = null

function brokerSettings(): BrokerSettings {
  settings ??= loadSettings({
    assignments: [
      'group.share.min.record.lock.duration.ms=1000',
      'group.share.min.delivery.count.limit=2',
    ],
  }).settings
  return settings
}

export interface QueueBrokerParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly coordinator: StateCoordinator
  readonly letters: Pick<DeadLetterTopic, 'open' | 'append'>
  /** Resolves to an error code when the leader has answered. */
  readonly produce: (env: Env, leader: number, request: ProduceCall) => Promise<number>
  readonly nextProducerId: () => number
  /** The share partitions of the group, as administrators see them. */
  readonly orders: () => readonly { readonly topicId: string; readonly partition: number }[]
}

export interface ProduceCall {
  readonly topic: string
  readonly partitionIndex: number
  readonly records: Buffer
}

interface ProduceBody {
  readonly topicData: readonly {
    readonly name: string
    readonly partitionData: readonly { readonly index: number; readonly records: Buffer }[]
  }[]
}

interface Summary {
  readonly startOffset: number
}

export class QueueBroker {
  readonly env: Env
  readonly nodeId: number
  readonly delivery: ShareDelivery
  readonly appender: TopicAppender
  readonly responseMemory = new ResponseMemory(RESPONSE_BYTES)
  isUp = true
  readonly #parts: QueueBrokerParts
  readonly #schedules: Schedules
  readonly #consumed: ConsumedRecords
  readonly #partitions = new Map<string, SimPartition>()
  readonly #services: Parameters<typeof handleShareFetch>[0]

  constructor(env: Env, parts: QueueBrokerParts) {
    this.env = env
    this.nodeId = parts.nodeId
    this.#parts = parts
    const { nodeId, metadata } = parts
    const nodeSettings = new NodeSettings(nodeId, brokerSettings(), metadata, env.log)
    const replicaManager = this.#replicaManager()
    const common = { nodeId, metadata, settings: nodeSettings, replicaManager }
    const { appender, states } = this.#callers(replicaManager)
    this.appender = appender
    const producerIds = { next: async () => parts.nextProducerId() }
    this.#schedules = new Schedules(env, {
      ...common,
      appender,
      producerIds: producerIds as unknown as ScheduleParts['producerIds'],
    })
    this.delivery = new ShareDelivery(env, {
      ...common,
      states,
      deadLetters: new DeadLetterSender(env, parts.letters as DeadLetterTopic),
      absentMembers: {
        watch: (session: ShareSession, onGone: () => void) => this.#watch(session, onGone),
      } as unknown as DeliveryParts['absentMembers'],
    })
    this.#consumed = new ConsumedRecords(env, {
      replicaManager,
      positionsOf: () => this.#positions(),
    })
    this.#consumed.start()
    const services = {
      ...common,
      env,
      authorizer: EVERYBODY_MAY,
      quotas: { responseLimitOf: () => Number.POSITIVE_INFINITY, use: () => 0, pauseMs: () => 0 },
      responseMemory: this.responseMemory,
      shares: { delivery: this.delivery },
      allBrokers: () => [],
    }
    this.#services = services as unknown as Parameters<typeof handleShareFetch>[0]
  }

  #replicaManager(): ReplicaManager {
    const nothing = () => {}
    const keyOf = (topicId: string, index: number) => `${topicId}:${index}`
    const fake = {
      getPartitionById: (topicId: string, index: number) =>
        this.#partitions.get(keyOf(topicId, index)),
      getPartition: (topic: string, index: number) =>
        this.#partitions.get(keyOf(this.#parts.metadata.topic(topic)?.topicId ?? '', index)),
      partitions: () => this.#partitions.values(),
      addLeadershipListener: nothing,
      watchAcks: nothing,
      traffic: { sent: nothing, received: nothing },
    }
    return fake as unknown as ReplicaManager
  }

  #callers(replicaManager: ReplicaManager): {
    readonly appender: TopicAppender
    readonly states: ShareStates
  } {
    const { env } = this
    const { nodeId, metadata, coordinator, produce } = this.#parts
    const calls = {
      request: async (leader: number, _api: unknown, { topicData }: ProduceBody) => {
        const [topic] = topicData
        const [data] = topic?.partitionData ?? []
        if (topic === undefined || data === undefined) throw new Error('nothing to produce')
        const call = { topic: topic.name, partitionIndex: data.index, records: data.records }
        const code = await produce(env, leader, call)
        return { responses: [{ partitionResponses: [{ errorCode: code }] }] }
      },
    }
    const shards = {
      partitionOf: () => 0,
      find: async () => ({ kind: 'found', nodeId }),
      submit: (_key: string, run: StateRun) => coordinator.call(env, run),
    }
    return {
      appender: new TopicAppender(env, {
        nodeId,
        metadata,
        replicaManager,
        calls: calls as unknown as AppenderParts['calls'],
        schemaChecks: null,
      }),
      states: new ShareStates(env, nodeId, {
        metadata,
        coordinator: { shards } as unknown as StatesParts['coordinator'],
        calls: calls as unknown as StatesParts['calls'],
      }),
    }
  }

  #watch(session: ShareSession, onGone: () => void): void {
    this.env.clock.after(ABSENCE_MS, () => {
      if (session.isAbsent) onGone()
    })
  }

  async #positions(): Promise<Positions | null> {
    const asked = this.#parts.orders().map(each => ({ ...each, groupId: GROUP }))
    try {
      const found = (await this.#parts.coordinator.call(this.env, (requestId, shard) =>
        shard.summarize(requestId, asked),
      )) as readonly Summary[]
      return new Map(
        asked.map(({ partition }, index) => [
          partitionKey({ topic: 'orders', partition }),
          Math.max(0, found[index]?.startOffset ?? 0),
        ]),
      )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return null
    }
  }

  partitions(): Iterable<SimPartition> {
    return this.#partitions.values()
  }

  lead(partition: SimPartition): void {
    this.#partitions.set(`${partition.topicId}:${partition.partitionIndex}`, partition)
    this.#schedules.onLeader(partition.asPartition)
  }

  resign(partition: SimPartition): void {
    const key = `${partition.topicId}:${partition.partitionIndex}`
    if (this.#partitions.get(key) === partition) this.#partitions.delete(key)
    partition.resign()
    this.delivery.onNotLeader(partition.asPartition)
    this.#schedules.onNotLeader(partition.asPartition)
  }

  /** The settings of the group have changed. */
  onGroupChanged(): void {
    const changedConfigs = new Set([`32:${GROUP}`])
    const delta = { changedConfigs } as unknown as Parameters<ShareDelivery['onMetadata']>[1]
    this.delivery.onMetadata(this.#parts.metadata, delta)
  }

  fetch(
    ...[context, request]: Tail<Parameters<typeof handleShareFetch>>
  ): ReturnType<typeof handleShareFetch> {
    return handleShareFetch(this.#services, context, request)
  }

  acknowledge(
    ...[context, request]: Tail<Parameters<typeof handleShareAcknowledge>>
  ): ReturnType<typeof handleShareAcknowledge> {
    return handleShareAcknowledge(this.#services, context, request)
  }

  /** What a producer or another broker sends. Resolves to an error code. */
  async produce({ topic, partitionIndex, records }: ProduceCall): Promise<number> {
    const leader = this.#parts.metadata.partition(topic, partitionIndex)?.leader
    if (leader !== this.nodeId) return errorCode('NOT_LEADER_OR_FOLLOWER')
    try {
      await this.appender.append(topic, partitionIndex, Buffer.from(records))
      return 0
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return errorCode(error.errorName)
    }
  }
}

type ScheduleParts = ConstructorParameters<typeof Schedules>[1]
type DeliveryParts = ConstructorParameters<typeof ShareDelivery>[1]
type AppenderParts = ConstructorParameters<typeof TopicAppender>[1]
type StatesParts = ConstructorParameters<typeof ShareStates>[2]
type Tail<T extends readonly unknown[]> = T extends readonly [unknown, ...infer Rest] ? Rest : never
