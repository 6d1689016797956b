// Sends dead letters of groups that nobody consumes at the moment. The share coordinator knows which records are
// set aside; the leaders of their partitions send them once they have loaded the state. A leader that was
// restarted does that for the first member, or when it is asked from here.

import { ClientError } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import { type Env, Rounds } from '@weir/core'
import { describeQueueApi, KafkaError } from '@weir/protocol'
import type { SharePartitionKey } from '@weir/shares'
import type { ShareStateCoordinator } from '../../coordinator/share-state/share-state-coordinator.ts'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import type { ShareDelivery } from '../delivery/share-delivery.ts'

const ROUND_INTERVAL_MS = 30_000
const TIMEOUT_MS = 10_000

export interface IdleDeadLettersParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly calls: BrokerCalls
  readonly coordinator: ShareStateCoordinator
  readonly delivery: ShareDelivery
}

export class IdleDeadLetters {
  readonly rounds: Rounds
  readonly #parts: IdleDeadLettersParts

  constructor(env: Env, parts: IdleDeadLettersParts) {
    this.#parts = parts
    const options = {
      what: 'writing dead-letter records of idle groups',
      intervalMs: () => ROUND_INTERVAL_MS,
    }
    this.rounds = new Rounds(env, options, () => this.#look())
  }

  async #look(): Promise<void> {
    const { coordinator, delivery } = this.#parts
    // Those that were loaded for an earlier round, and are done.
    for (const share of [...delivery.shares()]) delivery.dropUnused(share)
    const found = await coordinator.shards.submitToServing<readonly SharePartitionKey[]>(
      (requestId, shard) => shard.withDeadLetters(requestId),
    )
    for (const key of found.flat()) {
      try {
        await this.#wake(key)
      } catch (error) {
        // The next round tries again.
        if (!(error instanceof KafkaError || error instanceof ClientError)) throw error
      }
    }
  }

  /** The leader loads the state, and sends what is set aside. */
  async #wake({ groupId, topicId, partition }: SharePartitionKey): Promise<void> {
    const { nodeId, metadata, calls, delivery } = this.#parts
    const leader = metadata.topicById(topicId)?.partitions[partition]?.leader ?? -1
    if (leader === nodeId) {
      const found = delivery.find(groupId, topicId, partition)
      if (found.kind === 'found') await found.share.loaded
    } else if (leader >= 0) {
      const nothing = { nextCount: 0, tenantCount: 0, tenant: null, offset: -1 }
      const asked = { groupId, topicId, partitionIndexes: [partition], ...nothing }
      await calls.requestAt(leader, describeQueueApi, asked, TIMEOUT_MS)
    }
  }
}
