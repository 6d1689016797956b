// Copies single records out of the batches of the log. A member that gets ten records of a batch of a thousand is
// sent ten. Records that are past their time to live (weir.ttl.ms) are left out.

import {
  batchAttributes,
  batchBaseOffset,
  batchBaseTimestamp,
  batchMaxTimestamp,
  batchPayload,
  batchRecordCount,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  isLogAppendTime,
  RecordWalker,
} from '@weir/protocol'
import { batchWithRecords } from '../../partition/batch-with-records.ts'
import type { BatchSpan } from './log-spans.ts'

const TTL_HEADER = 'weir-ttl-ms'

export interface PickedBatch {
  /** Null if none of the records is there any more. */
  readonly batch: Buffer | null
  readonly found: readonly number[]
  readonly expired: readonly number[]
}

export interface TimeToLive {
  /** weir.ttl.ms; Infinity: records do not expire. */
  readonly ttlMs: number
  readonly nowMs: number
}

/** The records at `offsets`, which ascend and lie in the span. Throws RecordsError at damage. */
export function pickFromBatch(
  span: BatchSpan,
  offsets: readonly number[],
  time: TimeToLive,
): PickedBatch {
  const { chunk, position } = span
  const payload = batchPayload(chunk, position, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
  const walker = new RecordWalker()
  walker.reset(payload, 0, payload.length)
  const found: number[] = []
  const expired: number[] = []
  const parts: Buffer[] = []
  const baseOffset = batchBaseOffset(chunk, position)
  let index = 0
  let start = 0
  while (index < offsets.length && !walker.isAtEnd && walker.next()) {
    const offset = baseOffset + walker.offsetDelta
    while ((offsets[index] ?? offset) < offset) index++
    if (offsets[index] === offset) {
      index++
      if (isExpired(span, walker, time)) expired.push(offset)
      else {
        found.push(offset)
        parts.push(payload.subarray(start, walker.position))
      }
    }
    start = walker.position
  }
  if (found.length === 0) return { batch: null, found, expired }
  const isWhole = found.length === batchRecordCount(chunk, position)
  const batch = isWhole
    ? Buffer.from(chunk.subarray(position, position + span.bytes))
    : batchWithRecords(chunk, position, parts)
  return { batch, found, expired }
}

const TTL_KEY = Buffer.from(TTL_HEADER)

function isExpired(
  { chunk, position }: BatchSpan,
  walker: RecordWalker,
  { ttlMs, nowMs }: TimeToLive,
): boolean {
  if (ttlMs === Number.POSITIVE_INFINITY) return false
  const text = walker.headerValue(TTL_KEY, 'first')?.toString('latin1') ?? ''
  const recordTtlMs = /^\d{1,15}$/.test(text) ? Number(text) : ttlMs
  const timestamp = isLogAppendTime(batchAttributes(chunk, position))
    ? batchMaxTimestamp(chunk, position)
    : batchBaseTimestamp(chunk, position) + walker.timestampDelta
  return timestamp >= 0 && nowMs - timestamp > recordTtlMs
}
