// Creates all parts that a broker needs for queues: the share coordinator, the delivery of records
// from partitions that it leads, dead letters, scheduled records and retention until consumed.

import type { MetadataDelta, MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { AutoTopicCreator } from '../controller-client/auto-topic-creator.ts'
import type { GroupShards } from '../coordinator/groups/group-coordinator.ts'
import { ShareGroupStates } from '../coordinator/share-state/share-group-states.ts'
import { ShareStates } from '../coordinator/share-state/share-state-client.ts'
import { ShareStateCoordinator } from '../coordinator/share-state/share-state-coordinator.ts'
import type { MetadataSubscriber } from '../metadata/metadata-publisher.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'
import type { ProducerIds } from '../partition/producer-ids.ts'
import type { SchemaChecks } from '../partition/schema-checks.ts'
import { BrokerCalls } from '../peers/broker-calls.ts'
import { APPEND_TIMEOUT_MS, TopicAppender } from '../peers/topic-appender.ts'
import type { ReplicaManager } from '../replication/replica-manager.ts'
import { DeadLetterTopic } from './dead-letters/dead-letter-topic.ts'
import { DeadLetterSender } from './dead-letters/dead-letters.ts'
import { IdleDeadLetters } from './dead-letters/idle-dead-letters.ts'
import { AbsentMembers } from './delivery/absent-members.ts'
import { EndOffsets } from './delivery/end-offsets.ts'
import { ShareDelivery } from './delivery/share-delivery.ts'
import { ConsumedRecords } from './retention/consumed-records.ts'
import { GroupPositions, type GroupPositionsParts } from './retention/group-positions.ts'
import { Schedules } from './schedules/schedules.ts'

/** A broker that says nothing for so much longer than it may take is gone, and its successor is asked. */
const GRACE_MS = 1_000

export interface QueueRoleParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  /** Its connections are those between brokers: encrypted and logged in as the settings say. */
  readonly brokerEnv: Env
  readonly listenerName: () => string
  readonly ownClient: GroupPositionsParts['ownClient']
  readonly settings: NodeSettings
  readonly autoTopics: AutoTopicCreator
  readonly replicaManager: ReplicaManager
  readonly groups: GroupShards
  readonly producerIds: ProducerIds
  readonly schemaChecks: SchemaChecks | null
}

export class QueueRole implements MetadataSubscriber {
  readonly stateCoordinator: ShareStateCoordinator
  readonly states: ShareStates
  readonly groupStates: ShareGroupStates
  readonly delivery: ShareDelivery
  readonly endOffsets: EndOffsets
  readonly schedules: Schedules
  readonly #calls: BrokerCalls
  readonly #appendCalls: BrokerCalls
  readonly #absentMembers: AbsentMembers
  readonly #idleDeadLetters: IdleDeadLetters
  readonly #groupPositions: GroupPositions
  readonly #consumedRecords: ConsumedRecords

  constructor(env: Env, parts: QueueRoleParts) {
    const { nodeId, metadata, replicaManager, groups } = parts
    const calls = callsOf(parts, parts.settings.get('share.coordinator.write.timeout.ms'))
    this.#calls = calls
    this.stateCoordinator = new ShareStateCoordinator(env, parts)
    this.states = new ShareStates(env, nodeId, {
      metadata,
      coordinator: this.stateCoordinator,
      calls,
    })
    this.groupStates = new ShareGroupStates(env, groups, this.states)
    // Apart from the others: a write that waits for replicas holds up what is behind it.
    this.#appendCalls = callsOf(parts, APPEND_TIMEOUT_MS)
    const appender = new TopicAppender(env, { ...parts, calls: this.#appendCalls })
    this.schedules = new Schedules(env, { ...parts, appender })
    this.#groupPositions = new GroupPositions(env, parts)
    this.#consumedRecords = new ConsumedRecords(env, {
      replicaManager,
      positionsOf: groupId => this.#groupPositions.of(groupId),
    })
    const deadLetters = new DeadLetterSender(env, new DeadLetterTopic({ ...parts, appender }))
    this.#absentMembers = new AbsentMembers(env, { nodeId, groups, calls })
    this.delivery = new ShareDelivery(env, {
      ...parts,
      states: this.states,
      deadLetters,
      absentMembers: this.#absentMembers,
    })
    this.#idleDeadLetters = new IdleDeadLetters(env, {
      nodeId,
      metadata,
      calls,
      coordinator: this.stateCoordinator,
      delivery: this.delivery,
    })
    this.endOffsets = new EndOffsets(metadata, replicaManager, calls)
  }

  start(): void {
    this.stateCoordinator.start()
    this.delivery.start()
    this.schedules.start()
    this.#idleDeadLetters.rounds.start()
    this.#consumedRecords.start()
  }

  close(): void {
    this.#absentMembers.close()
    this.#idleDeadLetters.rounds.close()
    this.#consumedRecords.close()
    this.#groupPositions.close()
    this.delivery.close()
    this.schedules.close()
    this.states.close()
    this.stateCoordinator.close()
    this.#calls.close()
    this.#appendCalls.close()
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.stateCoordinator.onMetadata(image, delta)
    this.delivery.onMetadata(image, delta)
    this.schedules.onMetadata(image, delta)
  }
}

function callsOf(parts: QueueRoleParts, maxAnswerMs: number): BrokerCalls {
  const requestTimeoutMs = maxAnswerMs + GRACE_MS
  return new BrokerCalls(parts.brokerEnv, { ...parts, requestTimeoutMs })
}
