// A batch with some of its records only: the offsets, sequences and producer stay, with holes where records are
// missing, as compaction leaves them.

import {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  CODEC_MASK,
  codecOf,
  compress,
  RECORD_BATCH_HEADER_BYTES,
  writeBatchCrc,
  writeBatchHeader,
} from '@weir/protocol'

/** Marks a batch from which duplicates were dropped. Kafka does not use this bit of the attributes. */
export const DUPLICATES_BIT = 0x4000

export interface BatchOptions {
  readonly hadDuplicates?: boolean
  /** The number of records, if it is not one for each piece. */
  readonly count?: number
  /** A larger batch is compressed with the codec of the original. */
  readonly maxPlainBytes?: number
}

/** `records` are pieces of the batch's uncompressed payload, each with whole records. */
export function batchWithRecords(
  b: Buffer,
  at: number,
  records: readonly Buffer[],
  {
    hadDuplicates = false,
    count = records.length,
    maxPlainBytes = Number.POSITIVE_INFINITY,
  }: BatchOptions = {},
): Buffer {
  let attributes = batchAttributes(b, at) | (hadDuplicates ? DUPLICATES_BIT : 0)
  let batch = Buffer.concat([Buffer.alloc(RECORD_BATCH_HEADER_BYTES), ...records])
  if (batch.length > maxPlainBytes) {
    const codec = codecOf(attributes) ?? 'none'
    const payload = compress(codec, null, batch.subarray(RECORD_BATCH_HEADER_BYTES))
    batch = Buffer.concat([batch.subarray(0, RECORD_BATCH_HEADER_BYTES), payload])
  } else {
    attributes &= ~CODEC_MASK
  }
  writeBatchHeader(batch, 0, {
    sizeInBytes: batch.length,
    baseOffset: batchBaseOffset(b, at),
    leaderEpoch: batchLeaderEpoch(b, at),
    attributes,
    lastOffsetDelta: batchLastOffsetDelta(b, at),
    baseTimestamp: batchBaseTimestamp(b, at),
    maxTimestamp: batchMaxTimestamp(b, at),
    producerId: batchProducerId(b, at),
    producerEpoch: batchProducerEpoch(b, at),
    baseSequence: batchBaseSequence(b, at),
    recordCount: count,
  })
  writeBatchCrc(batch, 0)
  return batch
}
