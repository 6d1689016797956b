// The partitions of this broker, by name and by topic id. They are kept in line with the metadata
// image: led here, or followed from their leaders. Many changes are applied in slices
// (metadata-backlog.ts).
//
// A timer checks for lagging followers.

import type { MetadataDelta, MetadataImage, PartitionImage, TopicImage } from '@weir/controller'
import { assert, type Env, type Timer } from '@weir/core'
import type { Log, LogManager } from '@weir/log'
import { producerBudget } from '../limits/heap-shares.ts'
import { ProducerMemory } from '../limits/producer-memory.ts'
import { ReplicationQuota } from '../limits/replication-quota.ts'
import { TurnBudget } from '../limits/turn-budget.ts'
import { IdMemory } from '../partition/id-table.ts'
import { Partition } from '../partition/partition.ts'
import type { PartitionConfig } from '../partition/partition-config.ts'
import type { PartitionOptions } from '../partition/partition-types.ts'
import { RecordWriters } from '../partition/record-writers.ts'
import { AckTimer } from './ack-timer.ts'
import { type HostedTopic, HostedTopics } from './hosted-topics.ts'
import { IsrChanges } from './isr-changes.ts'
import { IsrSweeper } from './isr-sweeper.ts'
import { MetadataBacklog } from './metadata-backlog.ts'
import { NodeAuthority } from './node-authority.ts'
import { ReplicaFetchers } from './replica-fetchers.ts'
import type { ReplicationLinks } from './replication-links.ts'
import { TopicTraffic } from './topic-traffic.ts'

/**
 * Bytes of large requests and compressed batches per turn: 1 ms of plain records, 2 ms of
 * compressed ones.
 */
const BATCH_BYTES_PER_TURN = 512 * 1024
/** The log of the cluster metadata does not belong to a partition. */
const METADATA_TOPIC = '__cluster_metadata'

export interface ReplicaManagerOptions {
  /** weir.dedup.memory.bytes. */
  readonly dedupMemoryBytes?: number
  readonly nodeId: number
  /** The current settings of a topic. */
  readonly configOf: (topic: string) => PartitionConfig
  /** `fullPartitions` has a new entry. */
  readonly onDiskFull?: () => void
  /** Missing on a single node: nothing is followed, and the ISR is that of the metadata. */
  readonly replication?: ReplicationLinks
}

/** Only on a node with others. */
interface Replication {
  readonly links: ReplicationLinks
  readonly changes: IsrChanges
  readonly fetchers: ReplicaFetchers
}

/**
 * Called when this broker starts or stops leading a partition, so that coordinators can load and
 * unload.
 */
export interface LeadershipListener {
  onLeader(partition: Partition): void
  onNotLeader(partition: Partition): void
}

export class ReplicaManager {
  readonly #env: Env
  readonly #logManager: LogManager
  readonly #options: ReplicaManagerOptions
  readonly #hosted = new HostedTopics()
  readonly #listeners: LeadershipListener[] = []
  readonly #ackTimer: AckTimer
  /** Partitions whose disk was full when last checked. */
  readonly #full = new Set<Partition>()
  readonly #partitionOptions: PartitionOptions
  readonly #replication: Replication | null
  /** Counts bytes sent to throttled followers, and fetched for throttled partitions. */
  readonly leaderQuota: ReplicationQuota
  readonly traffic = new TopicTraffic()
  readonly writers = new RecordWriters()
  readonly producerMemory: ProducerMemory
  /** Limits the validation of produced batches per turn. */
  readonly appendTurns: TurnBudget
  /** How often a partition led here lost and gained ISR members. */
  isrShrinkCount = 0
  isrExpandCount = 0
  readonly #followerQuota: ReplicationQuota
  readonly #backlog: MetadataBacklog
  readonly #isrSweeper: IsrSweeper
  readonly #brokerChanges: IsrSweeper
  /** Always the same object while running. */
  #image: MetadataImage | null = null
  #isClosed = false
  /** A partition that comes now is new: its log is in no data directory that could not be read. */
  #hasAllOfStart = false
  #isrTimer: Timer | null = null

  constructor(env: Env, logManager: LogManager, options: ReplicaManagerOptions) {
    this.#env = env
    this.#logManager = logManager
    this.#options = options
    this.#ackTimer = new AckTimer(env.clock)
    this.#backlog = new MetadataBacklog(env.clock, {
      apply: (topicId, partitionIndex) => this.#apply(topicId, partitionIndex),
      remove: partition => this.#removePartition(partition),
    })
    const all = () => this.partitions()
    this.producerMemory = new ProducerMemory(env.clock, producerBudget(env), all)
    this.#isrSweeper = new IsrSweeper(env.clock, all, each => each.sweepIsr())
    this.#brokerChanges = new IsrSweeper(env.clock, all, each => each.brokersChanged())
    const { nodeId, replication: links } = options
    this.leaderQuota = new ReplicationQuota(env, () => rateOf(links, 'leader'))
    this.#followerQuota = new ReplicationQuota(env, () => rateOf(links, 'follower'))
    this.#replication = links === undefined ? null : this.#connect(links)
    this.appendTurns = new TurnBudget(env.clock, BATCH_BYTES_PER_TURN)
    this.#partitionOptions = {
      nodeId,
      authority:
        this.#replication === null
          ? null
          : new NodeAuthority(nodeId, this.#replication.links, this.#replication.changes),
      guard: links?.guard ?? null,
      turns: this.appendTurns,
      dedupMemory: new IdMemory(options.dedupMemoryBytes),
      onLateLeader: partition => this.#tellLeader(partition),
      onDiskFull: partition => {
        this.#full.add(partition)
        options.onDiskFull?.()
      },
    }
    this.#scheduleIsrSweep()
  }

  #connect(links: ReplicationLinks): Replication {
    const changes = new IsrChanges(this.#env, links.isrChannel)
    const { nodeId } = this.#options
    const fetchers = new ReplicaFetchers(this.#env, nodeId, links, this.#followerQuota)
    return { links, changes, fetchers }
  }

  /** The partition, if this broker has a replica of it. */
  getPartition(topic: string, partitionIndex: number): Partition | undefined {
    return this.#hosted.named(topic)?.partitions[partitionIndex]
  }

  getPartitionById(topicId: string, partitionIndex: number): Partition | undefined {
    return this.#hosted.withId(topicId)?.partitions[partitionIndex]
  }

  /** All partitions with a replica on this broker. */
  partitions(): Generator<Partition> {
    return this.#hosted.partitions()
  }

  /** Partitions whose log refuses appends because the disk is full. */
  fullPartitions(): Iterable<Partition> {
    for (const partition of this.#full) {
      if (partition.isClosed || !partition.log.isFull) this.#full.delete(partition)
    }
    return this.#full
  }

  /** Adds a listener for leaderships; it is called at once for existing ones. */
  addLeadershipListener(listener: LeadershipListener): void {
    this.#listeners.push(listener)
    for (const partition of this.partitions()) {
      if (partition.isLeader) listener.onLeader(partition)
    }
  }

  /**
   * Applies the changes, or without a delta the whole image (at the start). If there are many, some
   * are applied later: see `whenApplied`.
   */
  applyImage(image: MetadataImage, delta?: MetadataDelta): void {
    if (this.#isClosed) return
    this.#image = image
    for (const topic of delta?.removedTopics ?? []) this.#removeTopic(topic)
    // Settings come first, since new partitions are created with those of their topic.
    if (delta !== undefined && delta.changedConfigs.size > 0) {
      this.updateConfigs(delta.changedConfigs)
    }
    if (delta === undefined) {
      for (const topic of image.topics) this.#noteAll(topic)
    } else {
      for (const [topicId, indexes] of delta.changedPartitions) {
        for (const partitionIndex of indexes) this.#note(topicId, partitionIndex)
      }
    }
    this.#backlog.run()
    // Replicas that could not join an ISR before may be allowed to now, and an idle follower would
    // not ask again.
    if (delta !== undefined && delta.changedBrokerIds.size > 0) this.#brokerChanges.start()
  }

  /** The number of changes that are not applied yet. */
  get backlogSize(): number {
    return this.#backlog.size
  }

  /** Resolves when all partitions match the image, or when this is closed. */
  whenApplied(): Promise<void> {
    return this.#backlog.whenEmpty()
  }

  /**
   * Sets aside logs without a partition on this broker: their topics were deleted, or they moved
   * away, while it was down. Call it only with an up-to-date image that was applied completely.
   */
  removeStrays(): void {
    assert(this.#backlog.size === 0, 'partitions left to create after the start')
    if (this.#isClosed) return
    this.#hasAllOfStart = true
    for (const { topic, topicId, partitionIndex } of [...this.#logManager.logs()]) {
      if (topic === METADATA_TOPIC) continue
      if (this.getPartitionById(topicId, partitionIndex) !== undefined) continue
      // This line says which topic it was. The new name is logged when the log has been set aside.
      this.#env.log.info('log without a partition in the metadata', {
        topic,
        topicId,
        partitionIndex,
      })
      const done = this.#logManager.setAside(topic, partitionIndex)
      this.#env.log.background(done, `setting aside ${topic}-${partitionIndex}`)
    }
  }

  /**
   * Applies changed settings. Keys are those in the delta; broker settings are defaults of all
   * topics.
   */
  updateConfigs(changed: ReadonlySet<string>): void {
    const hasBrokerChange = [...changed].some(key => key.startsWith(BROKER_RESOURCE_PREFIX))
    for (const topic of this.#hosted.all()) {
      if (!hasBrokerChange && !changed.has(TOPIC_RESOURCE_PREFIX + topic.name)) continue
      const config = this.#options.configOf(topic.name)
      topic.config = config
      for (const partition of topic.partitions) {
        if (partition === undefined) continue
        partition.log.updateConfig(config.log)
        partition.updateConfig(config)
        this.#replication?.fetchers.recheck(partition)
      }
    }
  }

  /** Starts the timer that fails the partition's acknowledgements with REQUEST_TIMED_OUT. */
  watchAcks(partition: Partition): void {
    this.#ackTimer.watch(partition)
  }

  /** Stops serving. The log manager closes the logs. */
  close(): void {
    this.#isClosed = true
    this.#backlog.close()
    this.#isrSweeper.close()
    this.#brokerChanges.close()
    this.#isrTimer?.cancel()
    this.#replication?.fetchers.close()
    this.#replication?.changes.close()
    for (const partition of this.partitions()) {
      if (partition.isLeader) this.#tellNotLeader(partition)
      partition.close()
    }
    this.#hosted.clear()
    this.#ackTimer.close()
  }

  #scheduleIsrSweep(): void {
    if (this.#replication === null) return
    const lagTimeMaxMs = this.#replication.links.settings.get('replica.lag.time.max.ms')
    this.#isrTimer = this.#env.clock.after(lagTimeMaxMs / 2, () => {
      this.#isrSweeper.start()
      this.#scheduleIsrSweep()
    })
  }

  #noteAll({ topicId, partitions }: TopicImage): void {
    for (const { partitionIndex } of partitions) this.#note(topicId, partitionIndex)
  }

  /**
   * Schedules the partition to be brought to the state in the image, if it concerns this broker.
   */
  #note(topicId: string, partitionIndex: number): void {
    const image = this.#image?.partitionById(topicId, partitionIndex)
    if (image === undefined) return
    const { nodeId } = this.#options
    const current = this.getPartitionById(topicId, partitionIndex)
    if (current === undefined) {
      if (image.replicas.includes(nodeId)) this.#backlog.add('new', topicId, partitionIndex)
      return
    }
    const isLed = image.leader === nodeId || current.leaderId === nodeId
    this.#backlog.add(isLed ? 'leading' : 'others', topicId, partitionIndex)
  }

  #apply(topicId: string, partitionIndex: number): void {
    const topic = this.#image?.topicById(topicId)
    const image = topic?.partitions[partitionIndex]
    if (topic === undefined || image === undefined) return
    const isHere = image.replicas.includes(this.#options.nodeId)
    const hosted = this.#hosted.withId(topicId)
    const current = hosted?.partitions[partitionIndex]
    if (current === undefined) {
      if (isHere) this.#createPartition(hosted ?? this.#hostTopic(topic), image)
    } else if (isHere) {
      this.#applyPartition(current, image)
    } else {
      if (hosted !== undefined) hosted.partitions[partitionIndex] = undefined
      this.#removePartition(current)
    }
  }

  /**
   * A starting broker is fenced. Until it is unfenced, the controller decides again about the
   * partitions that its previous process led, and nobody may lead them: records written in the old
   * epoch may be lost here, and the same offsets must not be written twice in one epoch. Only the
   * sole replica of a partition may lead at once. It keeps its epoch after a clean stop; after a
   * crash it needs one that its log does not know.
   */
  #asFound(image: PartitionImage, log: Log): PartitionImage {
    const { nodeId } = this.#options
    const self = this.#image?.brokers.get(nodeId)
    if (image.leader !== nodeId || self?.fenced !== true) return image
    const isSole = image.replicas.length === 1
    const mayLead = isSole && (!self.isSuspect || image.leaderEpoch > log.latestEpoch)
    return mayLead ? image : { ...image, leader: -1 }
  }

  #hostTopic(topic: TopicImage): HostedTopic {
    return this.#hosted.add(topic, this.#options.configOf(topic.name))
  }

  #createPartition(hosted: HostedTopic, image: PartitionImage): void {
    const { name, topicId, config } = hosted
    const { partitionIndex } = image
    const log = this.#hasAllOfStart
      ? this.#logManager.create(name, topicId, partitionIndex, config.log)
      : this.#logManager.getOrCreate(name, topicId, partitionIndex, config.log)
    const start = { topic: name, image: this.#asFound(image, log), config }
    const partition = new Partition(this.#env, this.#partitionOptions, log, start)
    hosted.partitions[image.partitionIndex] = partition
    if (partition.isLeader) this.#tellLeader(partition)
    this.#followOrNot(partition)
  }

  #followOrNot(partition: Partition): void {
    const fetchers = this.#replication?.fetchers
    if (partition.isFollower) fetchers?.follow(partition)
    else fetchers?.unfollow(partition)
  }

  #applyPartition(partition: Partition, image: PartitionImage): void {
    const wasLeader = partition.isLeader
    const epochBefore = partition.leaderEpoch
    const isrBefore = partition.imageIsr.length
    partition.applyImage(image)
    if (partition.isLeader && image.isr.length < isrBefore) this.isrShrinkCount++
    if (partition.isLeader && image.isr.length > isrBefore) this.isrExpandCount++
    if (wasLeader && (!partition.isLeader || partition.leaderEpoch !== epochBefore)) {
      this.#tellNotLeader(partition)
    }
    if (partition.isLeader && (!wasLeader || partition.leaderEpoch !== epochBefore)) {
      this.#tellLeader(partition)
    }
    this.#followOrNot(partition)
  }

  #removeTopic(topic: TopicImage): void {
    const hosted = this.#hosted.remove(topic.topicId)
    if (hosted === undefined) return
    this.traffic.forget(topic.name)
    for (const partition of hosted.partitions) {
      if (partition !== undefined) this.#backlog.addRemoved(partition)
    }
  }

  #removePartition(partition: Partition): void {
    const { topic, partitionIndex } = partition
    this.#replication?.fetchers.unfollow(partition)
    if (partition.isLeader) this.#tellNotLeader(partition)
    partition.close()
    this.#ackTimer.forget(partition)
    const deletion = this.#logManager.deleteLog(topic, partitionIndex)
    this.#env.log.background(deletion, `deletion of ${topic}-${partitionIndex}`)
  }

  #tellLeader(partition: Partition): void {
    for (const listener of this.#listeners) listener.onLeader(partition)
  }

  #tellNotLeader(partition: Partition): void {
    for (const listener of this.#listeners) listener.onNotLeader(partition)
  }
}

function rateOf(links: ReplicationLinks | undefined, side: 'leader' | 'follower'): number {
  return links?.settings.get(`${side}.replication.throttled.rate`) ?? Number.MAX_SAFE_INTEGER
}

// The keys of configResourceKey in the controller: resource type 2 is a topic, 4 a broker.
const TOPIC_RESOURCE_PREFIX = '2:'
const BROKER_RESOURCE_PREFIX = '4:'
