// The shares of a node's heap that the state which clients create may take.

import { type Env, heapBudget, type MemoryBudget } from '@weir/core'
import type { GroupBudgets } from '@weir/groups'

/** @limit Groups | Estimated memory of a broker's groups and committed offsets: about 1.5 KB per group, 250 bytes and the metadata per offset, and 1 KB per partition of a share group | % of the heap | New groups get GROUP_MAX_SIZE_REACHED, and commits that add to the memory get INVALID_COMMIT_OFFSET_SIZE. Existing offsets can still be advanced. */
export const GROUPS_HEAP_PERCENT = 30
/** @limit Groups | Estimated memory of a broker's group members: about 2 KB each, with their subscriptions, assignments and the offsets of open transactions | % of the heap | Joins and larger subscriptions or assignments get GROUP_MAX_SIZE_REACHED, and transactional commits get INVALID_COMMIT_OFFSET_SIZE. */
export const MEMBERS_HEAP_PERCENT = 20
/** @limit Kafka protocol | Estimated memory of a broker's transactional ids: about 800 bytes each | % of the heap | New ids, and transactions that grow beyond about 100 partitions, get POLICY_VIOLATION. */
export const TRANSACTIONS_HEAP_PERCENT = 10
/** @limit Queues | Estimated memory of a broker's share sessions: 200 bytes per partition | % of the heap | ShareFetch fails with SHARE_SESSION_LIMIT_REACHED, and the client tries again. */
export const SHARE_SESSIONS_HEAP_PERCENT = 5
/** @limit Kafka protocol | Estimated memory of the producer ids in a broker's partitions: 600 bytes per id and partition | % of the heap | Batches with a producer id that is new to their partition get POLICY_VIOLATION until others expire (`producer.id.expiration.ms`). */
export const PRODUCERS_HEAP_PERCENT = 30
/** @limit Kafka protocol | Estimated memory of settings, ACLs, quotas, SCRAM users and delegation tokens in the active controller: about 500 bytes per setting, and 1 KB for each of the others | % of the heap | Requests that add to them get POLICY_VIOLATION. */
export const METADATA_HEAP_PERCENT = 20
/** @limit Topics | Estimated memory of topics in each node, judged by the heap of the active controller: 2.5 KB per topic, 1 KB per partition, and 5 KB per replica on the node | % of the heap | New topics and partitions get POLICY_VIOLATION. Internal topics are still created. */
export const PARTITIONS_HEAP_PERCENT = 35

export function groupBudgets(env: Env): GroupBudgets {
  return {
    stored: heapBudget(env, GROUPS_HEAP_PERCENT, 'groups and offsets'),
    members: heapBudget(env, MEMBERS_HEAP_PERCENT, 'group members'),
  }
}

export function transactionBudget(env: Env): MemoryBudget {
  return heapBudget(env, TRANSACTIONS_HEAP_PERCENT, 'transactional ids')
}

export function shareSessionBudget(env: Env): MemoryBudget {
  return heapBudget(env, SHARE_SESSIONS_HEAP_PERCENT, 'share sessions')
}

export function producerBudget(env: Env): MemoryBudget {
  return heapBudget(env, PRODUCERS_HEAP_PERCENT, 'producer ids')
}

export function partitionBudget(env: Env): MemoryBudget {
  return heapBudget(env, PARTITIONS_HEAP_PERCENT, 'topics and partitions')
}

export function metadataBudget(env: Env): MemoryBudget {
  return heapBudget(env, METADATA_HEAP_PERCENT, 'settings, ACLs, quotas and credentials')
}
