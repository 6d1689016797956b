// Broker settings: transactions and idempotent producers.

import { why } from '../reasons.ts'
import { boolean, int, short } from '../row.ts'

// biome-ignore format: one row a line.
export const transactionsRows = [
  int('transaction.max.timeout.ms', 900_000, { min: 1, unit: 'ms' }, 'The maximum transaction timeout that a producer may request.'),
  int('transaction.state.log.num.partitions', 50, { min: 1 }, 'The number of partitions with which __transaction_state is created.'),
  short('transaction.state.log.replication.factor', 3, { min: 1 }, 'The replication factor of __transaction_state. It is lower while the cluster has fewer brokers.'),
  int('transaction.state.log.min.isr', 2, { min: 1 }, 'The min.insync.replicas of __transaction_state.'),
  int('transaction.state.log.segment.bytes', 104_857_600, { min: 1, unit: 'bytes' }, 'The segment size of __transaction_state.'),
  int('transaction.state.log.load.buffer.size', 5_242_880, { min: 1, unit: 'bytes', accepted: why.ONE_READ }, 'The read buffer size for loading a transaction coordinator.'),
  int('transaction.abort.timed.out.transaction.cleanup.interval.ms', 10_000, { min: 1, unit: 'ms' }, 'How often transactions that timed out are aborted.'),
  int('transaction.remove.expired.transaction.cleanup.interval.ms', 3_600_000, { min: 1, unit: 'ms' }, 'How often expired transactional ids are removed.'),
  boolean('transaction.partition.verification.enable', true, { update: 'cluster-wide' }, 'Check that a partition belongs to the transaction before records are appended.'),
  boolean('transaction.two.phase.commit.enable', false, { accepted: why.NO_TWO_PHASE_COMMIT }, 'Let producers keep a prepared transaction open without a timeout.'),
  int('transactional.id.expiration.ms', 604_800_000, { min: 1, unit: 'ms' }, 'How long an unused transactional id is kept.'),
  int('add.partitions.to.txn.retry.backoff.ms', 20, { min: 1, unit: 'ms' }, 'The initial backoff before adding a partition to a transaction is retried.'),
  int('add.partitions.to.txn.retry.backoff.max.ms', 100, { min: 0, unit: 'ms' }, 'How long the broker retries adding a partition to a transaction.'),
] as const
