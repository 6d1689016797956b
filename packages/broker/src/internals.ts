// Parts of a node for the simulations, which run some of them alone, and break their rules one at a
// time to check that they notice. Nothing else may use them.

export {
  ChosenDeliveries,
  decodeShareStateRecord,
  encodeShareStateRecord,
  type InitializeState,
  PartitionDeliveries,
  RecordQueue,
  Schedule,
  type SharePartitionKey,
  ShareState,
  type ShareStateRecord,
  ShareStateShard,
} from '@weir/shares'
export { EVERYBODY_MAY } from './access/authorizer.ts'
export type { ShardRun } from './coordinator/shard-directory.ts'
export { ShareStates } from './coordinator/share-state/share-state-client.ts'
export { handleShareAcknowledge } from './handlers/shares/share-acknowledge.ts'
export { handleShareFetch } from './handlers/shares/share-fetch.ts'
export { ResponseMemory } from './limits/response-memory.ts'
export { TurnBudget } from './limits/turn-budget.ts'
export { NodeSettings } from './metadata/node-settings.ts'
export { AppendQueue } from './partition/append-queue.ts'
export { batchWithRecords } from './partition/batch-with-records.ts'
export { DedupWindow } from './partition/dedup-window.ts'
export { FollowerState } from './partition/follower-state.ts'
export { IdMemory } from './partition/id-table.ts'
export { LeaderState } from './partition/leader-state.ts'
export { Partition } from './partition/partition.ts'
export { type PartitionConfig, validationOptions } from './partition/partition-config.ts'
export type { AppendRefusal, PartitionRead, ReadView } from './partition/partition-types.ts'
export { PartitionWatchers } from './partition/partition-watchers.ts'
export { type AckWaiter, PendingAcks } from './partition/pending-acks.ts'
export { markerBatch, type TransactionMarker } from './partition/transaction-marker.ts'
export { TopicAppender } from './peers/topic-appender.ts'
export type { DeadLetterTopic } from './queues/dead-letters/dead-letter-topic.ts'
export { DeadLetterSender } from './queues/dead-letters/dead-letters.ts'
export { type FoundShare, ShareDelivery } from './queues/delivery/share-delivery.ts'
export type { SharePartition } from './queues/delivery/share-partition.ts'
export type { ShareSession } from './queues/delivery/share-sessions.ts'
export { ConsumedRecords, type Positions } from './queues/retention/consumed-records.ts'
export { Schedules } from './queues/schedules/schedules.ts'
export { FollowedPartition } from './replication/followed-partition.ts'
export { IsrChanges } from './replication/isr-changes.ts'
export { NodeAuthority } from './replication/node-authority.ts'
export { PartitionApplier } from './replication/partition-applier.ts'
export { PauseGuard } from './replication/pause-guard.ts'
export { ReplicaFetcher } from './replication/replica-fetcher.ts'
export type { ReplicaManager } from './replication/replica-manager.ts'
export { PendingRequest } from './server/pending-request.ts'
export { ANONYMOUS, DEFERRED, type RequestContext } from './server/request-context.ts'
