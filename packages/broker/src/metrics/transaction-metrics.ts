// Metrics of the transactions that this broker coordinates, and of hanging ones in its partitions.

import type { Samples } from '@weir/core/metrics'
import type { ShardCounts } from '@weir/transactions'
import type { Services } from '../handlers/services.ts'
import type { Partition } from '../partition/partition.ts'

/** The time that a coordinator has to write the markers after the longest timeout. */
const GRACE_MS = 5 * 60_000

export async function transactionMetrics(services: Services): Promise<Samples> {
  const { transactions, replicaManager, settings, env } = services
  const shards = await transactions.shards.submitToServing<ShardCounts>((requestId, shard) => ({
    records: [],
    replies: [{ requestId, response: shard.counts }],
    afterReplay: null,
  }))
  const sum = (count: (shard: ShardCounts) => number) =>
    shards.reduce((total, each) => total + count(each), 0)
  const { committed, aborted, timedOut } = transactions.tally
  const limitMs = env.clock.nowMs() - settings.get('transaction.max.timeout.ms') - GRACE_MS
  let hanging = 0
  for (const partition of replicaManager.partitions()) {
    if (partition.isLeader && hangsSince(partition, limitMs)) hanging++
  }
  return {
    weir_transactions: [
      { labels: ['open'], value: sum(each => each.open) },
      { labels: ['ending'], value: sum(each => each.ending) },
    ],
    weir_transactional_ids: [{ value: sum(each => each.transactionalIds) }],
    weir_transactions_ended_total: [
      { labels: ['committed'], value: committed },
      { labels: ['aborted'], value: aborted },
    ],
    weir_transactions_timed_out_total: [{ value: timedOut }],
    weir_hanging_transaction_partitions: [{ value: hanging }],
  }
}

function hangsSince({ log, highWatermark }: Partition, limitMs: number): boolean {
  // Without an open transaction both offsets are equal, and the producers need not be checked.
  if (log.lastStableOffset >= highWatermark) return false
  return log
    .activeProducers()
    .some(each => each.currentTransactionStartOffset >= 0 && each.lastTimestamp < limitMs)
}
