// Finds transactions that no producer will end, and the command that aborts each of them. Used by
// find-hanging and the doctor.
import {
  type Cluster,
  findHangingTransactions,
  listTopics,
  type OpenTransaction,
} from '@weir/client'

/**
 * The age from which a transaction counts as hanging: the default of transaction.max.timeout.ms.
 */
export const DEFAULT_MIN_AGE_MS = 15 * 60_000

/**
 * Searches all topics, including internal ones, since offsets are committed in transactions too.
 */
export async function hangingTransactions(
  cluster: Cluster,
  minAgeMs: number,
): Promise<OpenTransaction[]> {
  const topics = await listTopics(cluster)
  const partitions = topics.flatMap(({ name, partitions: all }) =>
    all
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
  )
  return await findHangingTransactions(cluster, partitions, { minAgeMs })
}

export function abortCommandOf({ topic, partition, producer }: OpenTransaction): string {
  const place = `--partition ${topic}:${partition} --start-offset ${producer.transactionStartOffset}`
  return `weir transactions abort ${place}`
}
