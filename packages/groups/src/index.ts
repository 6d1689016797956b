export { compilePattern } from './consumer/patterns.ts'
export type { GroupBudgets } from './group-memory.ts'
export type {
  FetchedGroup,
  FetchedTopic,
  OffsetFetchTopic,
} from './group-offsets.ts'
export { GroupShard } from './group-shard.ts'
export {
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupRecord,
} from './records.ts'
export type { SharePartitionsReply } from './shares/share-admin.ts'
export type { InitializeRequest, ShareHeartbeatReply } from './shares/share-heartbeat.ts'
export type { PartitionId } from './shares/state-partitions.ts'
export type { StreamsHeartbeatReply } from './streams/heartbeat-response.ts'
export type { PlannedTopic } from './streams/topic-plan.ts'
export type {
  ConsumerGroupsConfig,
  GroupsConfig,
  MigrationPolicy,
  RequestContext,
  ShareGroupsConfig,
  StreamsGroupsConfig,
  TopicsView,
} from './types.ts'
export { DEFAULT_GROUPS_CONFIG } from './types.ts'
