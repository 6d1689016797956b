// The inputs, results and listeners of a partition.

import type { PartitionImage } from '@weir/controller'
import type { ErrorName } from '@weir/protocol'
import type { TurnBudget } from '../limits/turn-budget.ts'
import type { IdMemory } from './id-table.ts'
import type { IsrAuthority } from './leader-state.ts'
import type { Partition } from './partition.ts'
import type { PartitionConfig } from './partition-config.ts'

/** Knows whether this process may still rely on its state. */
export interface LeadershipGuard {
  /**
   * False after a pause of the process, until the controller has confirmed that this broker is not
   * fenced.
   */
  mayServe(): boolean
}

/**
 * Which records a reader may see. 'committed' ends at the last stable offset. A replica sees only
 * what is written, since a full disk may remove appended records, and other ones may follow in the
 * same epoch.
 */
export type ReadView = 'uncommitted' | 'committed' | 'replica' | 'logEnd'

export interface PartitionRead {
  readonly fetchOffset: number
  readonly maxBytes: number
  /** Whether the first batch is returned as a whole even if it exceeds `maxBytes`. */
  readonly minOneBatch: boolean
  readonly view: ReadView
}

/** A waiting reader, which is called in the turn in which there may be new data. */
export interface PartitionSubscriber {
  onPartitionChange(partition: Partition): void
}

/** Receives the events of a follower's log. */
export interface FollowerListener {
  /** Everything appended is written, or was lost; the log has its current end. */
  onFollowerWritten(): void
  /** A read found damage. */
  onFollowerDamaged(): void
  /** Records were removed, perhaps because of the leader before this one. */
  onFollowerCut(): void
}

/** A coordinator whose state is in this partition. */
export interface PartitionListener {
  onHighWatermark(partition: Partition): void
  /** Appended records from `fromOffset` on are lost: reload the state. */
  onAppendsLost(partition: Partition, fromOffset: number): void
}

export type AppendRefusal = {
  readonly kind: 'failed'
  readonly error: ErrorName
  readonly message: string
}

/** Shared by all partitions of a node. */
export interface PartitionOptions {
  /** The memory that the deduplication windows of this broker share. */
  readonly dedupMemory: IdMemory
  readonly nodeId: number
  /** Null on a single node. */
  readonly authority: IsrAuthority | null
  readonly guard: LeadershipGuard | null
  /** Limits the work per turn for batches of large requests. */
  readonly turns: TurnBudget
  /** The partition leads now, later than the metadata said, because its log was being truncated. */
  readonly onLateLeader?: (partition: Partition) => void
  /** Its disk is full, as long as `log.isFull` is true. */
  readonly onDiskFull?: (partition: Partition) => void
}

export interface PartitionStart {
  readonly topic: string
  readonly image: PartitionImage
  readonly config: PartitionConfig
}
