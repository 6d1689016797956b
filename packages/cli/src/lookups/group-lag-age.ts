// Lag as time: the age of the first record that a group has not committed. This reads one batch per
// partition, because no Kafka request returns the timestamp at an offset.
import {
  type Cluster,
  Fetcher,
  listOffsets,
  OFFSET_EARLIEST,
  type PartitionLag,
  partitionKey,
  type StartPosition,
} from '@weir/client'

/**
 * The size of one read. Small, to keep a look at many partitions cheap; a larger batch is still
 * returned if it comes first.
 */
const PARTITION_BYTES = 32 * 1024
const MAX_WAIT_MS = 100
/** After this time, the ages of partitions not read yet are unknown. */
const READ_TIMEOUT_MS = 5_000

export interface LagAge {
  /** 0 if no record waits, null if unknown. */
  readonly lagMs: number | null
  /** Whether the lag consists of offsets without records, which transaction markers take. */
  readonly isOnlyMarkers: boolean
}

interface Unread extends StartPosition {
  readonly endOffset: number
  /** Whether retention has deleted records that the group did not read. */
  readonly hasLost: boolean
}

/** The ages in the order of `lags`. */
export async function lagAges(cluster: Cluster, lags: readonly PartitionLag[]): Promise<LagAge[]> {
  const behind = lags.filter(({ lag }) => lag !== null && lag > 0)
  const timestamps = await timestampsAt(cluster, await startsOf(cluster, behind))
  const nowMs = cluster.env.clock.nowMs()
  return lags.map(({ topic, partition, lag }) => {
    const timestamp = timestamps.get(partitionKey({ topic, partition }))
    if (lag === 0 || timestamp === null) return { lagMs: 0, isOnlyMarkers: lag !== 0 }
    const lagMs = timestamp === undefined ? null : Math.max(0, nowMs - timestamp)
    return { lagMs, isOnlyMarkers: false }
  })
}

/**
 * The offsets where the group continues. Records deleted by retention cannot be read, so it may be
 * the start of the log.
 */
async function startsOf(cluster: Cluster, lags: readonly PartitionLag[]): Promise<Unread[]> {
  const first = await listOffsets(
    cluster,
    lags.map(({ topic, partition }) => ({ topic, partition, timestamp: OFFSET_EARLIEST })),
  )
  return lags.flatMap(({ topic, partition, committed, endOffset }, index) => {
    const start = first[index]?.value?.offset
    if (start === undefined || committed === null || endOffset === null) return []
    if (start >= endOffset) return []
    return [
      {
        topic,
        partition,
        offset: Math.max(start, committed),
        endOffset,
        hasLost: start > committed,
      },
    ]
  })
}

/** Null for a partition that has no record before its end. */
async function timestampsAt(
  cluster: Cluster,
  starts: readonly Unread[],
): Promise<Map<string, number | null>> {
  const found = new Map<string, number | null>()
  if (starts.length === 0) return found
  const { clock } = cluster.env
  const endMs = clock.monotonicMs() + READ_TIMEOUT_MS
  const fetcher = new Fetcher(cluster, {
    maxWaitMs: MAX_WAIT_MS,
    partitionMaxBytes: PARTITION_BYTES,
    onOutOfRange: 'earliest',
  })
  try {
    let open = starts
    while (open.length > 0 && clock.monotonicMs() < endMs) {
      fetcher.assign(open)
      const seen = new Set<string>()
      for (const record of await fetcher.poll(MAX_WAIT_MS)) {
        const key = partitionKey(record)
        if (!found.has(key) && record.timestamp >= 0) found.set(key, record.timestamp)
        seen.add(key)
      }
      const positions = new Map(fetcher.positions().map(each => [partitionKey(each), each.offset]))
      open = open.filter(each => {
        const key = partitionKey(each)
        if (seen.has(key)) return false
        if ((positions.get(key) ?? 0) < each.endOffset) return true
        if (!each.hasLost) found.set(key, null)
        return false
      })
    }
  } finally {
    fetcher.close()
  }
  return found
}
