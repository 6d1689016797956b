// The end offsets of partitions on any broker, to compute the lag of a group.

import { ClientError } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import { errorName, KafkaError, listOffsetsApi } from '@weir/protocol'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import type { ReplicaManager } from '../../replication/replica-manager.ts'

const LATEST = -1
const CONSUMER_ID = -1
const READ_UNCOMMITTED = 0

export class EndOffsets {
  readonly #metadata: MetadataImage
  readonly #replicaManager: ReplicaManager
  readonly #calls: BrokerCalls

  constructor(metadata: MetadataImage, replicaManager: ReplicaManager, calls: BrokerCalls) {
    this.#metadata = metadata
    this.#replicaManager = replicaManager
    this.#calls = calls
  }

  /** Null if the offset is currently unknown. */
  async of(topicId: string, partitionIndex: number): Promise<number | null> {
    const partition = this.#replicaManager.getPartitionById(topicId, partitionIndex)
    if (partition?.isLeader === true) {
      return partition.knowsEndOffset ? partition.highWatermark : null
    }
    const topic = this.#metadata.topicById(topicId)
    const leader = topic?.partitions[partitionIndex]?.leader ?? -1
    if (topic === undefined || leader < 0) return null
    try {
      return await this.#ask(leader, topic.name, partitionIndex)
    } catch (error) {
      if (error instanceof ClientError || error instanceof KafkaError) return null
      throw error
    }
  }

  async #ask(leader: number, name: string, partitionIndex: number): Promise<number> {
    const response = await this.#calls.request(leader, listOffsetsApi, {
      replicaId: CONSUMER_ID,
      isolationLevel: READ_UNCOMMITTED,
      topics: [{ name, partitions: [{ partitionIndex, timestamp: LATEST }] }],
    })
    const found = response.topics[0]?.partitions[0]
    if (found === undefined || found.errorCode !== 0) {
      throw new KafkaError(
        errorName(found?.errorCode ?? -1),
        'the end offset of a partition is unknown',
      )
    }
    return found.offset
  }
}
