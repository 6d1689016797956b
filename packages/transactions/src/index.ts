export type { ProducerRequest } from './add-partitions.ts'
export {
  type DescribedTransaction,
  type ListedTransaction,
  type TransactionFilter,
  unknownStates,
} from './list-transactions.ts'
export type { MarkerJob } from './marker-work.ts'
export type { TopicPartitions } from './partition-set.ts'
export {
  decodeTransactionRecord,
  encodeTransactionRecord,
  type TransactionRecord,
} from './records.ts'
export {
  type ProducerReply,
  type ShardCounts,
  TransactionShard,
  type VerifyReply,
  type WrittenMarkers,
} from './transaction-shard.ts'
export type {
  ProducerIdSupply,
  TransactionEffects,
  TransactionsConfig,
  TransactionTally,
  TransactionVersion,
} from './types.ts'
