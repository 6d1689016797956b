// The vocabulary of the log package: what callers pass in and get back.
//
// Offsets are numbers below 2^53. Every `...EndOffset`, `highWatermark` and `lastStableOffset` is
// exclusive (the next offset); `lastOffset` is inclusive. Expected failures are values with the
// name of Kafka's error; they are never thrown.

/**
 * The settings of one log, which may all change while it is open. Infinity means unlimited (never
 * -1).
 */
export interface LogConfig {
  /** A segment is closed before it exceeds this size. */
  readonly segmentBytes: number
  /** A segment is closed when its first batch has this age, minus a jitter. */
  readonly segmentMs: number
  readonly segmentJitterMs: number
  /** Bytes of log between two entries of the offset index. */
  readonly indexIntervalBytes: number
  /** A segment is closed when an index reaches this. */
  readonly maxIndexBytes: number
  readonly cleanupDelete: boolean
  readonly cleanupCompact: boolean
  readonly retentionMs: number
  readonly retentionBytes: number
  /** Records are kept for this long, whatever `retentionMs` and `retentionBytes` say; 0 turns it off. */
  readonly minRetentionMs: number
  /** Deleted segment files are unlinked after this delay. */
  readonly fileDeleteDelayMs: number
  /** Acknowledgements wait for a sync when this many messages are not synced; 1 means always. */
  readonly flushMessages: number
  readonly flushMs: number
  readonly deleteRetentionMs: number
  readonly minCompactionLagMs: number
  readonly maxCompactionLagMs: number
  /** In [0, 1]. */
  readonly minCleanableDirtyRatio: number
  /** Whether the log sets the timestamps of batches (message.timestamp.type=LogAppendTime). */
  readonly isLogAppendTime: boolean
  readonly producerIdExpirationMs: number
}

/** Kafka 4.4.0's defaults. */
export const DEFAULT_LOG_CONFIG: LogConfig = Object.freeze({
  segmentBytes: 1_073_741_824,
  segmentMs: 604_800_000,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  maxIndexBytes: 10_485_760,
  cleanupDelete: true,
  cleanupCompact: false,
  retentionMs: 604_800_000,
  retentionBytes: Number.POSITIVE_INFINITY,
  minRetentionMs: 0,
  fileDeleteDelayMs: 60_000,
  flushMessages: Number.POSITIVE_INFINITY,
  flushMs: Number.POSITIVE_INFINITY,
  deleteRetentionMs: 86_400_000,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.POSITIVE_INFINITY,
  minCleanableDirtyRatio: 0.5,
  isLogAppendTime: false,
  producerIdExpirationMs: 86_400_000,
})

/** A subset of the protocol's error names. */
export type LogErrorName =
  | 'KAFKA_STORAGE_ERROR'
  | 'CORRUPT_MESSAGE'
  | 'INVALID_RECORD'
  | 'OFFSET_OUT_OF_RANGE'
  | 'OUT_OF_ORDER_SEQUENCE_NUMBER'
  | 'INVALID_PRODUCER_EPOCH'
  | 'INVALID_TXN_STATE'
  | 'TRANSACTION_COORDINATOR_FENCED'
  | 'RECORD_LIST_TOO_LARGE'
  | 'FENCED_LEADER_EPOCH'

export interface Failed {
  readonly kind: 'failed'
  readonly error: LogErrorName
  readonly message: string
}

/**
 * Where a batch comes from.
 * client: a producer. Offsets are assigned, and sequences are checked.
 * coordinator: a coordinator, including transaction markers. Offsets are assigned.
 * replication: the leader. Offsets and epochs are kept, and checked along with the checksum.
 */
export type AppendOrigin = 'client' | 'coordinator' | 'replication'

/** The batch with which a producer begins a transaction in a partition. */
export interface FirstBatch {
  readonly producerId: number
  readonly producerEpoch: number
  /** -1 for batches of coordinators, which have none. */
  readonly baseSequence: number
  /** True: the producer begins each transaction with a new epoch, so its first sequence is 0. */
  readonly startsAtZero: boolean
}

/** Lets a first batch open a transaction: see transaction-guards.ts. */
export interface TransactionGuard {
  readonly producerId: number
  readonly producerEpoch: number
  readonly startsAtZero: boolean
  /** Batches with a lower sequence have to be appended first. */
  lowestSequence: number
  /** The coordinator has the partition on its list: a marker will come. Set by the caller. */
  isVerified: boolean
  /** False once a marker or a batch of the producer was appended. */
  isInForce: boolean
  readonly createdMs: number
}

export interface AppendOptions {
  /** The leader epoch to write into the batches; for replication the highest allowed one. */
  readonly leaderEpoch: number
  readonly origin: AppendOrigin
  /** The time for LogAppendTime and for the producers' state. */
  readonly nowMs: number
  /**
   * What lets a transactional batch open a transaction here: the guard that its coordinator confirmed, or
   * 'unverified' while transaction.partition.verification.enable is off. Null or left out: the producer's
   * transaction has to be open.
   */
  readonly guard?: TransactionGuard | 'unverified' | null
  /** The transaction.version of the coordinator that wrote a marker; 0 if left out. */
  readonly transactionVersion?: number
}

export interface Appended {
  /** duplicate: the batch is a retry and exists already; the offsets are those of the original. */
  readonly kind: 'appended' | 'duplicate'
  readonly baseOffset: number
  readonly lastOffset: number
  /** -1 unless the log sets the timestamps. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
}

export type AppendOutcome = Appended | Failed

export interface ReadRequest {
  readonly fromOffset: number
  readonly maxBytes: number
  /** Exclusive: only batches that end below it are returned. */
  readonly limitOffset: number
  /** Whether the first batch is returned as a whole even if it exceeds `maxBytes`. */
  readonly minOneBatch: boolean
  /** Whether to return `abortedTransactions` (read_committed). */
  readonly withAborted?: boolean
}

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

export interface ReadResult {
  readonly kind: 'read'
  /**
   * Whole batches, in order. The first one may start before `fromOffset`. Empty if there is nothing
   * to read.
   */
  readonly chunks: readonly Buffer[]
  /** Base offset of the first batch; `fromOffset` if there is none. */
  readonly startOffset: number
  /** The offset after the last returned batch; `fromOffset` if there is none. */
  readonly endOffset: number
  readonly bytes: number
  /** Null unless requested. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  /** Releases the memory. Call it exactly once, when the chunks are no longer needed. */
  release(): void
}

/** OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE (damage at that offset) or KAFKA_STORAGE_ERROR. */
export type ReadOutcome = ReadResult | Failed

/** A piece of a segment file that starts with a whole batch. */
export interface LogWindow {
  readonly path: string
  /** The base offset of the segment. */
  readonly baseOffset: number
  readonly fromPosition: number
  /** Exclusive; may cut a batch that was appended meanwhile. */
  readonly toPosition: number
}

export interface TimestampAndOffset {
  readonly timestamp: number
  readonly offset: number
  /** -1 if unknown. */
  readonly leaderEpoch: number
}

/** The response to OffsetForLeaderEpoch; -1, -1 if there is none. */
export interface EpochEndOffset {
  readonly leaderEpoch: number
  readonly endOffset: number
}

export interface LogFailure {
  /**
   * space: the disk is full, and the log recovers by itself. offline: its directory has failed for
   * good.
   */
  readonly kind: 'space' | 'offline'
  /** Everything appended from this offset on was removed from the log. */
  readonly fromOffset: number
  readonly cause: Error
}

/** Receives the events of a log, in the turn in which they happen. Implemented by its partition. */
export interface LogListener {
  /** `writtenEndOffset` has moved. */
  onWritten(): void
  /** Batches from `failure.fromOffset` on were dropped: their acks fail with KAFKA_STORAGE_ERROR. */
  onFailure(failure: LogFailure): void
  /** A read found new damage. */
  onDamage?(): void
  /**
   * The offset up to which all replicas have compacted their logs. Tombstones and transaction
   * markers from there on are kept, since another replica may still have the records that they end.
   */
  compactedByAllOffset?(): number
  /** Retention is about to delete everything below `endOffset`. Returns where the log is to start instead, at most there. */
  retainedFrom?(endOffset: number): number | Promise<number>
}

/** Damage that a read or a recovery found and that was not repaired yet. Offsets are half-open. */
export interface DamagedRange {
  readonly fromOffset: number
  readonly toOffset: number
  readonly segmentBaseOffset: number
  /** Half-open range of bytes in the segment file. */
  readonly fromPosition: number
  readonly toPosition: number
}

export interface ActiveProducer {
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastTimestamp: number
  readonly coordinatorEpoch: number
  /** -1 when no transaction is open. */
  readonly currentTransactionStartOffset: number
}
