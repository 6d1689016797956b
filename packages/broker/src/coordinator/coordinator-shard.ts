// The interface between the runtime and its state machines, such as GroupShard.

import type { MemoryBudget } from '@weir/core'

export interface ShardReply {
  readonly requestId: number
  readonly response: unknown
}

/**
 * Records, responses to send once they are committed, and changes in memory; see
 * packages/groups/src/types.ts.
 */
export interface ShardEffects<R> {
  readonly records: readonly R[]
  readonly replies: readonly ShardReply[]
  readonly afterReplay: (() => void) | null
}

export interface CoordinatorShard<R> {
  /** `producerId` is -1 unless the record's batch is transactional. */
  replay(record: R, nowMs: number, producerId: number): void
  replayTransactionEnd(producerId: number, isCommit: boolean): void
  start(nowMs: number): ShardEffects<R>
  nextDeadlineMs(): number
  /** Handles the earliest deadline, if it has passed. */
  expire(nowMs: number): ShardEffects<R>
  /** Called when the shard is dropped. */
  close?(): void
}

export interface RecordBytes {
  readonly key: Buffer
  readonly value: Buffer | null
}

/** One kind of coordinator. */
export interface ShardKind<R, S extends CoordinatorShard<R>> {
  /** The internal topic. */
  readonly topic: string
  newShard(): S
  /** For shards that do not count their own memory: it is estimated from their records. */
  readonly recordBudget?: MemoryBudget | undefined
  /** How long a response waits for its records to be committed. */
  readonly writeTimeoutMs: () => number
  encode(record: R): RecordBytes
  /** Null for records that this version does not know. */
  decode(key: Buffer, value: Buffer | null): R | null
}
