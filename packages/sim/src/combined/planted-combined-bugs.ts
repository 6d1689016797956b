// Faults between two features, planted on purpose to test the model. The production code has no switches.

import { batchWithRecords, Partition } from '@weir/broker/internals'
import { ORIGIN_HEADER } from '@weir/client'
import {
  batchAttributes,
  batchMaxTimestamp,
  batchPayload,
  batchPositions,
  batchSizeInBytes,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  isControl,
  isTransactional,
  RecordWalker,
} from '@weir/protocol'
import { bug, type PlantedClusterBug, patch } from '../cluster/planting.ts'

type Selector = (record: RecordWalker, batch: Buffer) => boolean

function without(batch: Buffer, isDropped: Selector): Buffer {
  const payload = batchPayload(batch, 0, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
  const walker = new RecordWalker()
  walker.reset(payload, 0, payload.length)
  const kept: Buffer[] = []
  for (let start = 0; !walker.isAtEnd && walker.next(); start = walker.position) {
    if (!isDropped(walker, batch)) kept.push(payload.subarray(start, walker.position))
  }
  return batchWithRecords(batch, 0, kept)
}

/** The leader of a topic with deduplication also drops the selected records. */
function droppedAsDuplicate(isDropped: Selector): () => void {
  const { appendAsLeader } = Partition.prototype
  return patch(Partition.prototype, 'appendAsLeader', function (this: Partition, batch, ...rest) {
    const isExempt = this.config.dedup === null || isTransactional(batchAttributes(batch, 0))
    return appendAsLeader.call(this, isExempt ? batch : without(batch, isDropped), ...rest)
  })
}

/** A follower misses the selected records if it is more than delete.retention.ms behind them. */
function missedWhenAway(isMissed: Selector): () => void {
  const { appendAsFollower } = Partition.prototype
  return patch(Partition.prototype, 'appendAsFollower', function (this: Partition, bytes, ...rest) {
    const { cleanupCompact, deleteRetentionMs } = this.config.log
    if (!cleanupCompact) return appendAsFollower.call(this, bytes, ...rest)
    const batches = [...batchPositions(bytes)].map(at =>
      bytes.subarray(at, at + batchSizeInBytes(bytes, at)),
    )
    const horizonMs =
      Math.max(...batches.map(each => batchMaxTimestamp(each, 0))) - deleteRetentionMs
    const left = batches.map(each =>
      batchMaxTimestamp(each, 0) < horizonMs ? without(each, isMissed) : each,
    )
    return appendAsFollower.call(this, Buffer.concat(left), ...rest)
  })
}

const isTombstone: Selector = record => record.valueLength < 0

export const COMBINED_BUGS: readonly PlantedClusterBug[] = [
  bug('D17', 'marker-missed', 'a replica that was away misses transaction markers', () =>
    missedWhenAway((_, batch) => isControl(batchAttributes(batch, 0))),
  ),
  bug('D17', 'tombstone-missed', 'a replica that was away misses tombstones', () =>
    missedWhenAway(isTombstone),
  ),
  bug('dedup', 'tombstone-dropped', 'deduplication drops tombstones', () =>
    droppedAsDuplicate(isTombstone),
  ),
  bug('dedup', 'redrive-dropped', 'deduplication drops redriven records', () =>
    droppedAsDuplicate(record => record.headers().some(({ key }) => key === ORIGIN_HEADER)),
  ),
]
