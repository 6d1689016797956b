// The inputs of a group shard: parts and context of requests, the settings, and a view of the topics.

/**
 * An assignment strategy that a member supports, with its subscription in the format of that
 * strategy.
 */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Buffer
}

/** Data that comes with a request, besides its body. */
export interface RequestContext {
  readonly nowMs: number
  readonly apiVersion: number
  readonly clientId: string
  /** The format of Kafka's group metadata: a slash and the address. */
  readonly clientHost: string
  /**
   * Whether the client may know that a topic exists. Patterns match no other topics. Left out if it may
   * know all.
   */
  readonly maySee?: ((topic: string) => boolean) | undefined
}

/** The broker settings for groups, with times in milliseconds. */
export interface GroupsConfig {
  /** group.min.session.timeout.ms, inclusive. */
  readonly minSessionTimeoutMs: number
  /** group.max.session.timeout.ms, inclusive. */
  readonly maxSessionTimeoutMs: number
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number
  /** group.max.size */
  readonly maxSize: number
  /** offset.metadata.max.bytes, compared with the number of characters, as in Kafka. */
  readonly offsetMetadataMaxBytes: number
  /** offsets.retention.minutes in milliseconds. */
  readonly offsetsRetentionMs: number
  /** offsets.retention.check.interval.ms */
  readonly offsetsRetentionCheckIntervalMs: number
  /**
   * How far the wall clock is ahead of the shard's time, which never jumps and stops while the
   * machine sleeps. Times that another process has to understand use the wall clock: when an offset
   * was committed, and when a group became empty.
   */
  readonly wallAheadMs: number
  readonly consumer: ConsumerGroupsConfig
  readonly streams: StreamsGroupsConfig
  readonly share: ShareGroupsConfig
}

/** The settings of share groups (KIP-932). */
export interface ShareGroupsConfig {
  /** False: nobody may join a share group. */
  readonly isEnabled: boolean
  /** group.share.max.size */
  readonly maxSize: number
  /** group.share.initialize.retry.interval.ms */
  readonly initializeRetryMs: number
  sessionTimeoutMs(groupId: string): number
  heartbeatIntervalMs(groupId: string): number
}

/** The directions in which a group with members may change its protocol. */
export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional'

/** The settings of consumer groups (KIP-848). */
export interface ConsumerGroupsConfig {
  /** False if the consumer protocol is disabled. */
  readonly isEnabled: boolean
  /** group.consumer.assignors; the first one is the default. */
  readonly assignors: readonly string[]
  /** group.consumer.max.size */
  readonly maxSize: number
  readonly migrationPolicy: MigrationPolicy
  sessionTimeoutMs(groupId: string): number
  heartbeatIntervalMs(groupId: string): number
}

const DEFAULT_CONSUMER_GROUPS_CONFIG: ConsumerGroupsConfig = Object.freeze({
  isEnabled: true,
  assignors: ['uniform', 'range'],
  maxSize: 2_147_483_647,
  migrationPolicy: 'bidirectional',
  sessionTimeoutMs: () => 45_000,
  heartbeatIntervalMs: () => 5000,
})

/** The settings of streams groups (KIP-1071). */
export interface StreamsGroupsConfig {
  /** False if the streams protocol is disabled. */
  readonly isEnabled: boolean
  /** group.streams.max.size */
  readonly maxSize: number
  /** group.streams.assignors; the first one is the default. */
  readonly assignors: readonly string[]
  ofGroup(groupId: string): StreamsGroupSettings
}

/** The settings `streams.*` of one group. */
export interface StreamsGroupSettings {
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  /** The minimum time between two assignments. */
  readonly assignmentIntervalMs: number
  readonly initialRebalanceDelayMs: number
  readonly standbyReplicas: number
  readonly taskOffsetIntervalMs: number
  readonly acceptableRecoveryLag: number
  /** Null selects the first assignor. */
  readonly assignorName: string | null
  /** Client tags that members must have. */
  readonly rackAwareTags: readonly string[]
}

export const DEFAULT_STREAMS_SETTINGS: StreamsGroupSettings = Object.freeze({
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 1000,
  initialRebalanceDelayMs: 3000,
  standbyReplicas: 0,
  taskOffsetIntervalMs: 60_000,
  acceptableRecoveryLag: 10_000,
  assignorName: null,
  rackAwareTags: [],
})

const DEFAULT_STREAMS_GROUPS_CONFIG: StreamsGroupsConfig = Object.freeze({
  isEnabled: true,
  maxSize: 2_147_483_647,
  assignors: ['sticky'],
  ofGroup: () => DEFAULT_STREAMS_SETTINGS,
})

const DEFAULT_SHARE_GROUPS_CONFIG: ShareGroupsConfig = Object.freeze({
  isEnabled: true,
  maxSize: 200,
  initializeRetryMs: 30_000,
  sessionTimeoutMs: () => 45_000,
  heartbeatIntervalMs: () => 5000,
})

export const DEFAULT_GROUPS_CONFIG: GroupsConfig = Object.freeze({
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 1_800_000,
  initialRebalanceDelayMs: 3000,
  maxSize: 2_147_483_647,
  offsetMetadataMaxBytes: 4096,
  offsetsRetentionMs: 7 * 24 * 60 * 60 * 1000,
  offsetsRetentionCheckIntervalMs: 600_000,
  wallAheadMs: 0,
  consumer: DEFAULT_CONSUMER_GROUPS_CONFIG,
  streams: DEFAULT_STREAMS_GROUPS_CONFIG,
  share: DEFAULT_SHARE_GROUPS_CONFIG,
})

/**
 * The time that a new member, which cannot send heartbeats yet, may wait for its first response.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60 * 1000

/** What groups know about the cluster's topics: a view of the newest metadata. */
export interface TopicsView {
  /** Null if there is no such topic. */
  topicId(name: string): string | null
  /** Null if there is no such topic. */
  topicName(topicId: string): string | null
  /** 0 if there is no such topic. */
  partitionCount(name: string): number
  /** The known racks of a partition's replicas. */
  racksOf(name: string, partitionIndex: number): readonly string[]
  names(): Iterable<string>
  /** Increases with every change of a topic. */
  readonly changeCount: number
  /** Increases when topics are created or deleted. */
  readonly namesVersion: number
}
