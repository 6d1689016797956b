// The effects that the decisions of a group shard return.
//
// Invariant: a decision itself changes only what a restart may forget (waiting requests, running
// rebalances, timers). Durable state changes in `replay`, after the log has accepted the records of
// the decision.

import type { GroupRecord } from './records.ts'

export interface Reply {
  readonly requestId: number
  readonly response: unknown
}

/**
 * The result of one decision. The records are appended as one batch. If the log accepts it, they
 * are replayed, `afterReplay` runs, and the responses are sent when the batch is committed. If it
 * is refused, none of this happens, and the requests in `replies` get the error.
 */
export interface Effects<R> {
  readonly records: R[]
  readonly replies: Reply[]
  /** Changes state in memory that is only valid together with the records. */
  afterReplay: (() => void) | null
}

export type GroupEffects = Effects<GroupRecord>

export function noEffects(): GroupEffects {
  return { records: [], replies: [], afterReplay: null }
}

/** Returns only a response. */
export function replyOnly(requestId: number, response: unknown): GroupEffects {
  return { records: [], replies: [{ requestId, response }], afterReplay: null }
}
