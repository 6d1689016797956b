// Appends batches of this broker to partitions of any topic, here or on the broker that leads them.

import type { MetadataImage } from '@weir/controller'
import { type Env, errorMessage, ZERO_UUID } from '@weir/core'
import { type ErrorName, errorName, KafkaError, produceApi } from '@weir/protocol'
import type { Producer } from '../partition/append-queue.ts'
import type { Partition } from '../partition/partition.ts'
import { appendProduced } from '../partition/produced-batch.ts'
import type { SchemaChecks } from '../partition/schema-checks.ts'
import type { ReplicaManager } from '../replication/replica-manager.ts'
import type { BrokerCalls } from './broker-calls.ts'

/** A leader says after this time that a batch is not committed. */
export const APPEND_TIMEOUT_MS = 10_000
const ALL_REPLICAS = -1

export interface TopicAppenderParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly replicaManager: ReplicaManager
  readonly calls: BrokerCalls
  /** For topics that take records with a registered schema only. */
  readonly schemaChecks: SchemaChecks | null
}

export class TopicAppender {
  readonly #env: Env
  readonly #parts: TopicAppenderParts

  constructor(env: Env, parts: TopicAppenderParts) {
    this.#env = env
    this.#parts = parts
  }

  /**
   * Resolves when the batch is committed. Rejects with KafkaError or ClientError; then a batch with a sequence can
   * be sent again.
   */
  async append(topic: string, partitionIndex: number, batch: Buffer): Promise<void> {
    const { nodeId, metadata, replicaManager, calls } = this.#parts
    const leader = metadata.partition(topic, partitionIndex)?.leader ?? -1
    if (leader < 0) throw new KafkaError('LEADER_NOT_AVAILABLE', 'the partition has no leader')
    const partition = replicaManager.getPartition(topic, partitionIndex)
    if (leader === nodeId && partition !== undefined) {
      const error = await this.#appendHere(partition, batch)
      if (error !== null) throw error
      return
    }
    const topicId = metadata.topic(topic)?.topicId ?? ZERO_UUID
    const partitionData = [{ index: partitionIndex, records: batch }]
    const response = await calls.request(leader, produceApi, {
      acks: ALL_REPLICAS,
      timeoutMs: APPEND_TIMEOUT_MS,
      topicData: [{ name: topic, topicId, partitionData }],
    })
    const result = response.responses[0]?.partitionResponses[0]
    const code = result?.errorCode ?? 0
    if (code !== 0) throw refusal(errorName(code), result?.errorMessage)
  }

  /** With the checks that a leader makes for every producer. */
  #appendHere(partition: Partition, batch: Buffer): Promise<KafkaError | null> {
    return new Promise(resolve => {
      const producer: Producer = {
        schemaChecks: this.#parts.schemaChecks,
        onValidated: (_slot, _partition, checked) => {
          if (checked.kind === 'valid') this.#appendValid(partition, checked.records, resolve)
          else if (checked.kind === 'invalid') resolve(refusal(checked.error, checked.message))
          else resolve(refusal('KAFKA_STORAGE_ERROR'))
        },
        onValidationFailed: (_slot, error) =>
          resolve(refusal('KAFKA_STORAGE_ERROR', errorMessage(error))),
      }
      // The log writes offsets into the batch, and keeps it.
      const records = Buffer.from(batch)
      partition.appendQueue.add({ records, checksum: undefined, producer, slot: 0 })
    })
  }

  #appendValid(
    partition: Partition,
    records: Buffer,
    done: (error: KafkaError | null) => void,
  ): void {
    const lack = partition.checkInsyncReplicas()
    if (lack !== null) {
      done(refusal(lack))
      return
    }
    const outcome = appendProduced(partition, records, this.#env.clock.nowMs())
    if (outcome.kind === 'failed') {
      done(refusal(outcome.error, outcome.message))
      return
    }
    const { replicaManager } = this.#parts
    if (outcome.kind === 'appended') {
      replicaManager.traffic.received(partition.topic, records.length)
    }
    const deadlineMs = this.#env.clock.monotonicMs() + APPEND_TIMEOUT_MS
    const onAck = (_slot: number, error: ErrorName | null) =>
      done(error === null ? null : refusal(error))
    partition.awaitCommitted(outcome.lastOffset + 1, { deadlineMs, onAck }, 0)
    replicaManager.watchAcks(partition)
  }
}

function refusal(error: ErrorName, message: string | null = null): KafkaError {
  return new KafkaError(error, message ?? 'the record was refused')
}
