// Turns records read from the log into spans for a share group: the batches, which of them can be
// delivered, and the bytes of acquired ones.

import type { AbortedTransaction, ReadResult } from '@weir/log'
import {
  batchAttributes,
  batchBaseOffset,
  batchLastOffset,
  batchPositions,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  isControl,
  isTransactional,
} from '@weir/protocol'
import type { AcquiredRange, LogSpan } from '@weir/shares'

export interface BatchSpan extends LogSpan {
  readonly chunk: Buffer
  readonly position: number
  readonly bytes: number
}

/**
 * The spans of a read. Markers, empty batches and batches of aborted transactions cannot be
 * delivered. The read names the latter only with isolation level 'committed'.
 */
export function spansOf(read: ReadResult): BatchSpan[] {
  const spans: BatchSpan[] = []
  const transactions = new AbortedProducers(read.abortedTransactions ?? [])
  for (const chunk of read.chunks) {
    for (const position of batchPositions(chunk)) {
      const attributes = batchAttributes(chunk, position)
      const firstOffset = batchBaseOffset(chunk, position)
      const isMarker = isControl(attributes)
      const producerId = batchProducerId(chunk, position)
      const isAborted =
        isTransactional(attributes) && transactions.isAborted(producerId, firstOffset, isMarker)
      spans.push({
        firstOffset,
        lastOffset: batchLastOffset(chunk, position),
        isDeliverable: !isMarker && !isAborted && batchRecordCount(chunk, position) > 0,
        chunk,
        position,
        bytes: batchSizeInBytes(chunk, position),
      })
    }
  }
  return spans
}

/** Tracks aborted transactions from batch to batch, as consumers do. */
class AbortedProducers {
  readonly #waiting: readonly AbortedTransaction[]
  readonly #aborted = new Set<number>()
  #next = 0

  constructor(transactions: readonly AbortedTransaction[]) {
    this.#waiting = [...transactions].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  isAborted(producerId: number, firstOffset: number, isMarker: boolean): boolean {
    for (;;) {
      const next = this.#waiting[this.#next]
      if (next === undefined || next.firstOffset > firstOffset) break
      this.#aborted.add(next.producerId)
      this.#next++
    }
    // The marker ends the transaction.
    return isMarker ? this.#aborted.delete(producerId) : this.#aborted.has(producerId)
  }
}

/** The batches that contain acquired records. Adjacent ones in the same chunk form one slice. */
export function recordsOf(
  spans: readonly BatchSpan[],
  acquired: readonly AcquiredRange[],
): Buffer[] {
  const slices: { chunk: Buffer; start: number; end: number }[] = []
  let index = 0
  for (const { firstOffset, lastOffset, chunk, position, bytes } of spans) {
    while (index < acquired.length && (acquired[index]?.lastOffset ?? 0) < firstOffset) index++
    const range = acquired[index]
    if (range === undefined) break
    if (range.firstOffset > lastOffset) continue
    const last = slices.at(-1)
    if (last?.chunk === chunk && last.end === position) last.end += bytes
    else slices.push({ chunk, start: position, end: position + bytes })
  }
  return slices.map(({ chunk, start, end }) => chunk.subarray(start, end))
}
