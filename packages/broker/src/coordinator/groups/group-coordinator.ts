// The groups that this broker coordinates: their shards on the partitions of __consumer_offsets,
// and the topics of the cluster.

import type { MetadataDelta, MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import { decodeGroupRecord, encodeGroupRecord, type GroupRecord, GroupShard } from '@weir/groups'
import { groupBudgets } from '../../limits/heap-shares.ts'
import type { MetadataSubscriber } from '../../metadata/metadata-publisher.ts'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import { ShardDirectory, type ShardDirectoryParts } from '../shard-directory.ts'
import { ClusterTopics } from './cluster-topics.ts'
import { groupsConfigOf } from './groups-config.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'

export type GroupShards = ShardDirectory<GroupRecord, GroupShard>

export interface GroupCoordinatorParts extends Omit<ShardDirectoryParts, 'configuredPartitions'> {
  readonly settings: NodeSettings
}

export class GroupCoordinator implements MetadataSubscriber {
  readonly shards: GroupShards
  readonly #topics: ClusterTopics

  constructor(env: Env, parts: GroupCoordinatorParts) {
    const { settings, metadata } = parts
    this.#topics = new ClusterTopics(metadata)
    const config = groupsConfigOf(settings, metadata, () => this.shards.wallAheadMs)
    const budgets = groupBudgets(env)
    const kind = {
      topic: OFFSETS_TOPIC,
      newShard: () => new GroupShard(env.random, config, this.#topics, budgets),
      writeTimeoutMs: () => settings.get('offsets.commit.timeout.ms'),
      encode: encodeGroupRecord,
      decode: decodeGroupRecord,
    }
    this.shards = new ShardDirectory(env, kind, {
      ...parts,
      configuredPartitions: () => settings.get('offsets.topic.num.partitions'),
    })
  }

  /** Deletes the committed offsets of deleted topics. */
  onMetadata(_image: MetadataImage, delta: MetadataDelta): void {
    this.#topics.onMetadata(delta)
    const { removedTopics } = delta
    if (removedTopics.length > 0) {
      this.shards.tellAll((shard, nowMs) => shard.topicsDeleted(removedTopics, nowMs))
    }
  }
}
