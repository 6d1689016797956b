// The share coordinator of this broker: the durable state of share partitions, stored in the
// partitions of `__share_group_state` that it leads. That topic is not compacted. Instead, states
// that have not been written for long are regularly written again, and the log before them is
// deleted.

import type { MetadataDelta, MetadataImage } from '@weir/controller'
import { type Env, Rounds } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import {
  decodeShareStateRecord,
  encodeShareStateRecord,
  type ShareStateRecord,
  ShareStateShard,
} from '@weir/shares'
import type { MetadataSubscriber } from '../../metadata/metadata-publisher.ts'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import { ShardDirectory, type ShardDirectoryParts, type ShardRun } from '../shard-directory.ts'

export const SHARE_STATE_TOPIC = '__share_group_state'

export type ShareStateRun = ShardRun<ShareStateRecord, ShareStateShard>

export interface ShareStateCoordinatorParts
  extends Omit<ShardDirectoryParts, 'configuredPartitions'> {
  readonly settings: NodeSettings
}

interface PruningRound {
  /**
   * The end of the log before the snapshots of the round. The next round deletes everything before
   * it.
   */
  readonly startOffset: number
  /**
   * The end of the log after the snapshots. If the log has not grown since, there is nothing to
   * delete.
   */
  readonly endOffset: number
}

export class ShareStateCoordinator implements MetadataSubscriber {
  readonly shards: ShardDirectory<ShareStateRecord, ShareStateShard>
  readonly #parts: ShareStateCoordinatorParts
  readonly #pruning: Rounds
  /** The last pruning round of each partition. */
  readonly #rounds = new Map<number, PruningRound>()

  constructor(env: Env, parts: ShareStateCoordinatorParts) {
    const { settings } = parts
    this.#parts = parts
    const rounds = {
      what: 'pruning of the share state',
      intervalMs: () => settings.get('share.coordinator.state.topic.prune.interval.ms'),
    }
    this.#pruning = new Rounds(env, rounds, () => this.#prune())
    const config = {
      get updatesPerSnapshot() {
        return settings.get('share.coordinator.snapshot.update.records.per.snapshot')
      },
    }
    const kind = {
      topic: SHARE_STATE_TOPIC,
      newShard: () => new ShareStateShard(config),
      writeTimeoutMs: () => settings.get('share.coordinator.write.timeout.ms'),
      encode: encodeShareStateRecord,
      decode: decodeShareStateRecord,
    }
    this.shards = new ShardDirectory(env, kind, {
      ...parts,
      configuredPartitions: () => settings.get('share.coordinator.state.topic.num.partitions'),
    })
  }

  start(): void {
    this.shards.start()
    this.#pruning.start()
  }

  close(): void {
    this.#pruning.close()
    this.shards.close()
  }

  /** Deletes the state of deleted topics. */
  onMetadata(_image: MetadataImage, { removedTopics }: MetadataDelta): void {
    if (removedTopics.length === 0) return
    const topicIds = new Set(removedTopics.map(each => each.topicId))
    this.shards.tellAll(shard => shard.topicsDeleted(topicIds))
  }

  async #prune(): Promise<void> {
    for (const partitionIndex of this.shards.partitionIndexes) {
      try {
        await this.#prunePartition(partitionIndex)
      } catch (error) {
        // The partition has moved or accepts no records at the moment. The next round starts again.
        if (!(error instanceof KafkaError)) throw error
        this.#rounds.delete(partitionIndex)
      }
    }
  }

  async #prunePartition(partitionIndex: number): Promise<void> {
    const { metadata, replicaManager } = this.#parts
    const partition = replicaManager.getPartition(SHARE_STATE_TOPIC, partitionIndex)
    const last = this.#rounds.get(partitionIndex)
    if (partition === undefined || partition.log.logEndOffset === last?.endOffset) return
    const startOffset = partition.log.logEndOffset
    const hasTopic = (topicId: string) => metadata.topicById(topicId) !== undefined
    await this.shards.submitTo(partitionIndex, (requestId, shard, nowMs) =>
      shard.refresh(requestId, hasTopic, nowMs),
    )
    this.#rounds.set(partitionIndex, { startOffset, endOffset: partition.log.logEndOffset })
    if (last === undefined || last.startOffset <= partition.log.logStartOffset) return
    await partition.log.advanceLogStartOffset(last.startOffset)
    partition.onLogStartOffset()
  }
}
