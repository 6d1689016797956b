// A producer has up to five batches of a partition in flight. If one is refused for a temporary reason
// that is over when the next one arrives, that one finds a gap in the sequence numbers. The response
// OUT_OF_ORDER_SEQUENCE_NUMBER would make librdkafka raise its epoch and send all unacknowledged batches
// with new sequence numbers, so those among them that are already in the log would be stored twice.
// Therefore the batches behind a temporary refusal get the same error, and are retried as they are.

import type { ErrorName } from '@weir/protocol'
import type { Partition } from '../../partition/partition.ts'

/** A gap that outlasts the batches in flight is the producer's own, and is reported as such. */
const MAX_BATCHES_BEHIND = 4

const TEMPORARY: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'KAFKA_STORAGE_ERROR',
])

interface Refusal {
  readonly error: ErrorName
  batchesBehind: number
}

/** By connection. An entry ends with its connection or its partition. */
const refusals = new WeakMap<object, WeakMap<Partition, Refusal>>()

/** Notes that a batch was not appended, and returns the error for its response. */
export function refuseBatch(connection: object, partition: Partition, error: ErrorName): ErrorName {
  const known = refusals.get(connection)
  if (TEMPORARY.has(error)) {
    const byPartition = known ?? new WeakMap<Partition, Refusal>()
    refusals.set(connection, byPartition.set(partition, { error, batchesBehind: 0 }))
    return error
  }
  const earlier = error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' ? known?.get(partition) : undefined
  if (earlier === undefined || earlier.batchesBehind >= MAX_BATCHES_BEHIND) return error
  earlier.batchesBehind++
  return earlier.error
}
