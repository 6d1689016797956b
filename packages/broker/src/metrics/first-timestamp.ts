// The time of the first unread record in a batch, with bounded work on the main thread.

import { batchBaseTimestamp, OutputLimitError, records } from '@weir/protocol'

/** In batches that are larger, or four times as large when decompressed, the first timestamp stands for all. */
const MAX_WALKED_BYTES = 1_048_576

/** -1 if the record has no time. Undefined if the batch has no record from the offset on. */
export function firstTimestamp(batch: Buffer, fromOffset: number): number | undefined {
  try {
    if (batch.length <= MAX_WALKED_BYTES) {
      for (const { offset, timestamp } of records(batch, 0, MAX_WALKED_BYTES * 4, 0)) {
        if (offset >= fromOffset) return Math.max(-1, timestamp)
      }
      return undefined
    }
  } catch (error) {
    if (!(error instanceof OutputLimitError)) throw error
  }
  return Math.max(-1, batchBaseTimestamp(batch, 0))
}
