// The scheduled partitions that this broker leads (weir.schedule.to).

import { CONFIG_RESOURCE, type MetadataDelta, type MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { MetadataSubscriber } from '../../metadata/metadata-publisher.ts'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import type { Partition } from '../../partition/partition.ts'
import type { ProducerIds } from '../../partition/producer-ids.ts'
import type { TopicAppender } from '../../peers/topic-appender.ts'
import type { LeadershipListener, ReplicaManager } from '../../replication/replica-manager.ts'
import type { ScheduleTarget } from './batch-sender.ts'
import { ScheduleRunner } from './schedule-runner.ts'

const RESTART_MS = 1_000

export interface SchedulesParts {
  readonly metadata: MetadataImage
  readonly settings: NodeSettings
  readonly replicaManager: ReplicaManager
  readonly producerIds: ProducerIds
  readonly appender: TopicAppender
}

export class Schedules implements LeadershipListener, MetadataSubscriber {
  readonly #env: Env
  readonly #parts: SchedulesParts
  readonly #runners = new Map<Partition, ScheduleRunner>()

  constructor(env: Env, parts: SchedulesParts) {
    this.#env = env
    this.#parts = parts
  }

  start(): void {
    this.#parts.replicaManager.addLeadershipListener(this)
  }

  close(): void {
    for (const partition of [...this.#runners.keys()]) this.onNotLeader(partition)
  }

  get runners(): Iterable<ScheduleRunner> {
    return this.#runners.values()
  }

  onLeader(partition: Partition): void {
    const known = this.#runners.get(partition)
    const isScheduled = partition.config.scheduleTo !== null
    if (isScheduled && known?.leaderEpoch === partition.leaderEpoch) return
    if (known !== undefined) this.onNotLeader(partition)
    if (!isScheduled) return
    const runner = new ScheduleRunner(this.#env, {
      partition,
      replicaManager: this.#parts.replicaManager,
      appender: this.#parts.appender,
      producerIds: this.#parts.producerIds,
      target: () => this.#targetOf(partition),
      onLost: () => this.#restart(partition),
    })
    this.#runners.set(partition, runner)
  }

  #restart(partition: Partition): void {
    this.#env.clock.after(RESTART_MS, () => {
      const isLost = this.#runners.get(partition)?.isClosed === true
      if (!isLost) return
      this.#runners.delete(partition)
      if (partition.isLeader) this.onLeader(partition)
    })
  }

  onNotLeader(partition: Partition): void {
    this.#runners.get(partition)?.close()
    this.#runners.delete(partition)
  }

  /** Topics may have become scheduled, or not be any more. */
  onMetadata(_image: MetadataImage, { changedConfigs }: MetadataDelta): void {
    const prefix = `${CONFIG_RESOURCE.topic}:`
    if (![...changedConfigs].some(each => each.startsWith(prefix))) return
    for (const partition of this.#parts.replicaManager.partitions()) {
      if (partition.isLeader) this.onLeader(partition)
    }
  }

  #targetOf({ config, topic: source }: Partition): ScheduleTarget {
    const { metadata, settings } = this.#parts
    const topic = config.scheduleTo ?? source
    return {
      topic,
      partitionCount: metadata.topic(topic)?.partitions.length ?? 0,
      maxMessageBytes: settings.topicConfig(topic).maxMessageBytes,
      deduplicates: settings.topicConfig(topic).dedup !== null,
    }
  }
}
