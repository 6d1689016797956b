// The shares of a node's heap that the state of its coordinators may take.

import { type Env, MemoryBudget } from '@weir/core'
import type { GroupBudgets } from '@weir/groups'

/** @limit Groups | Estimated memory of a broker's groups and committed offsets: about 1.5 KB per group, 250 bytes and the metadata per offset, and 1 KB per partition of a share group | % of the heap | New groups get GROUP_MAX_SIZE_REACHED, and commits that add to the memory get INVALID_COMMIT_OFFSET_SIZE. Existing offsets can still be advanced. */
export const GROUPS_HEAP_PERCENT = 30
/** @limit Groups | Estimated memory of a broker's group members: about 2 KB each, with their subscriptions, assignments and the offsets of open transactions | % of the heap | Joins and larger subscriptions or assignments get GROUP_MAX_SIZE_REACHED, and transactional commits get INVALID_COMMIT_OFFSET_SIZE. */
export const MEMBERS_HEAP_PERCENT = 20
/** @limit Kafka protocol | Estimated memory of a broker's transactional ids: about 800 bytes each | % of the heap | New ids, and transactions that grow beyond about 100 partitions, get POLICY_VIOLATION. */
export const TRANSACTIONS_HEAP_PERCENT = 10
/** @limit Queues | Estimated memory of a broker's share sessions: 200 bytes per partition | % of the heap | ShareFetch fails with SHARE_SESSION_LIMIT_REACHED, and the client tries again. */
export const SHARE_SESSIONS_HEAP_PERCENT = 5

export function groupBudgets(env: Env): GroupBudgets {
  return {
    stored: MemoryBudget.ofHeap(env, GROUPS_HEAP_PERCENT, 'groups and offsets'),
    members: MemoryBudget.ofHeap(env, MEMBERS_HEAP_PERCENT, 'group members'),
  }
}

export function transactionBudget(env: Env): MemoryBudget {
  return MemoryBudget.ofHeap(env, TRANSACTIONS_HEAP_PERCENT, 'transactional ids')
}

export function shareSessionBudget(env: Env): MemoryBudget {
  return MemoryBudget.ofHeap(env, SHARE_SESSIONS_HEAP_PERCENT, 'share sessions')
}
