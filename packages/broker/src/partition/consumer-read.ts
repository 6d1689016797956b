// Reads for a consumer's fetch. Deduplication and compaction leave batches without records, and some
// clients only advance by the records that they receive. So a response begins with a batch that has a
// record for the consumer, and with deduplication it ends at the last record (records-end.ts).

import type { Failed, ReadOutcome, ReadResult } from '@weir/log'
import {
  batchBaseOffset,
  batchLastOffset,
  batchLastOffsetDelta,
  batchPositions,
  batchRecordCount,
  batchSizeInBytes,
  setBatchLastOffsetDelta,
} from '@weir/protocol'
import type { Partition } from './partition.ts'
import type { PartitionRead } from './partition-types.ts'
import { endOfBatchRecords, type RecordsEnd } from './records-end.ts'

const SEARCH_BYTES = 1024 * 1024

export interface ConsumerRead extends ReadResult {
  /** Whether only batches without records are left up to the end of the log. */
  readonly hasNoRecords?: boolean
  /** The ends to report in place of those of the log. */
  readonly ends?: { readonly highWatermark: number; readonly lastStableOffset: number }
}

type Outcome = ConsumerRead | Failed

/** Returns a value at once if everything is in memory, and the first batch has all of its records. */
export function readForConsumer(
  partition: Partition,
  request: PartitionRead,
): Outcome | Promise<Outcome> {
  const { recordsEnd } = partition
  if (recordsEnd !== null) return readToRecordsEnd(partition, recordsEnd, request)
  const outcome = partition.read(request)
  if (!(outcome instanceof Promise)) return fromFirstRecord(partition, request, outcome)
  return outcome.then(read => fromFirstRecord(partition, request, read))
}

function fromFirstRecord(
  partition: Partition,
  request: PartitionRead,
  outcome: ReadOutcome,
): Outcome | Promise<Outcome> {
  if (outcome.kind === 'failed' || outcome.bytes === 0) return outcome
  const first = outcome.chunks[0] as Buffer
  if (batchRecordCount(first, 0) > batchLastOffsetDelta(first, 0)) return outcome
  if (firstWithRecords(outcome, request.fetchOffset) >= 0) return outcome
  return skipEmpty(partition, request, outcome)
}

/** Reads again from the next record. If there is none, `empty` lets the clients that can do so advance. */
async function skipEmpty(
  partition: Partition,
  request: PartitionRead,
  empty: ReadResult,
): Promise<Outcome> {
  const search = { view: request.view, maxBytes: SEARCH_BYTES, minOneBatch: true }
  for (let offset = empty.endOffset; ; ) {
    const read = await partition.read({ ...search, fetchOffset: offset })
    // The next fetch reports the failure, from an offset nearer to it.
    if (read.kind === 'failed') return empty
    const fetchOffset = firstWithRecords(read, offset)
    read.release()
    if (read.bytes === 0) return changed(empty, { hasNoRecords: true })
    if (fetchOffset >= 0) {
      empty.release()
      return await partition.read({ ...request, fetchOffset })
    }
    offset = read.endOffset
  }
}

/** The base offset of the first batch with a record at or after `fromOffset`; -1 if there is none. */
function firstWithRecords({ chunks }: ReadResult, fromOffset: number): number {
  for (const chunk of chunks) {
    for (const at of batchPositions(chunk)) {
      if (batchRecordCount(chunk, at) === 0) continue
      const baseOffset = batchBaseOffset(chunk, at)
      if (baseOffset >= fromOffset || endOfBatchRecords(chunk, at) > fromOffset) return baseOffset
    }
  }
  return -1
}

async function readToRecordsEnd(
  partition: Partition,
  recordsEnd: RecordsEnd,
  request: PartitionRead,
): Promise<Outcome> {
  const { fetchOffset, view } = request
  // A consumer that is already beyond the last record must not seem to be beyond the end.
  const visible = async (limitOffset: number): Promise<number> =>
    Math.max(await recordsEnd.below(limitOffset), Math.min(fetchOffset, limitOffset))
  const { log } = partition
  const { highWatermark, lastStableOffset } = log
  const ends = {
    highWatermark: await visible(highWatermark),
    lastStableOffset: await visible(lastStableOffset),
  }
  const endOffset = view === 'committed' ? ends.lastStableOffset : ends.highWatermark
  const outcome =
    fetchOffset >= endOffset
      ? await log.read({
          fromOffset: fetchOffset,
          limitOffset: fetchOffset,
          maxBytes: 0,
          minOneBatch: false,
          withAborted: view === 'committed',
        })
      : await fromFirstRecord(partition, request, await partition.read(request))
  return outcome.kind === 'failed'
    ? outcome
    : changed(outcome, { ...cutAt(outcome, endOffset), ends })
}

/** The part of a read below `endOffset`. A batch that continues beyond it has no records there. */
function cutAt(read: ReadResult, endOffset: number): Partial<ReadResult> {
  if (read.bytes === 0 || read.endOffset <= endOffset) return {}
  const chunks: Buffer[] = []
  for (const chunk of read.chunks) {
    let cut = -1
    for (const at of batchPositions(chunk)) {
      if (batchLastOffset(chunk, at) < endOffset) continue
      cut = at
      break
    }
    if (cut !== 0) chunks.push(cut < 0 ? chunk : chunk.subarray(0, cut))
    if (cut < 0) continue
    const baseOffset = batchBaseOffset(chunk, cut)
    if (baseOffset < endOffset) {
      const batch = Buffer.from(chunk.subarray(cut, cut + batchSizeInBytes(chunk, cut)))
      setBatchLastOffsetDelta(batch, 0, endOffset - 1 - baseOffset)
      chunks.push(batch)
    }
    break
  }
  return { chunks, endOffset, bytes: chunks.reduce((sum, chunk) => sum + chunk.length, 0) }
}

function changed(read: ConsumerRead, change: Partial<ConsumerRead>): ConsumerRead {
  const {
    kind,
    chunks,
    startOffset,
    endOffset,
    bytes,
    abortedTransactions,
    hasNoRecords = false,
  } = read
  const release = (): void => read.release()
  return {
    kind,
    chunks,
    startOffset,
    endOffset,
    bytes,
    abortedTransactions,
    hasNoRecords,
    release,
    ...change,
  }
}
