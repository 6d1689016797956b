// Where the records of a partition end for consumers. Dropped duplicates keep their offsets, so the
// log may end with offsets that have no record. A client that commits the offset after its last record
// would never reach that end, and its lag would never be 0. Consumers therefore see a log that ends
// with its last record or transaction marker.
//
// Only batches with DUPLICATES_BIT end early. Older releases did not set it, and the end offset that
// they reported for a log must not go back with an upgrade.

import type { ReadResult } from '@weir/log'
import {
  batchAttributes,
  batchBaseOffset,
  batchLastOffset,
  batchLastOffsetDelta,
  batchPayload,
  batchPositions,
  batchRecordCount,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  RecordsError,
  RecordWalker,
} from '@weir/protocol'
import { DUPLICATES_BIT } from './batch-with-records.ts'
import type { Partition } from './partition.ts'

const READ_BYTES = 1024 * 1024
/** Enough for the high watermark and the last stable offset, and for the ones before them. */
const KEPT_RESULTS = 4

interface Result {
  readonly limitOffset: number
  readonly endOffset: number
}

/** Valid as long as the log is not truncated. */
export class RecordsEnd {
  readonly #partition: Partition
  /** The one that was used last comes first. */
  #results: Result[] = []

  constructor(partition: Partition) {
    this.#partition = partition
  }

  /** The offset after the last record below `limitOffset`, which is committed. At least the log start offset. */
  below(limitOffset: number): number | Promise<number> {
    const known = this.#results.find(each => each.limitOffset === limitOffset)
    if (known !== undefined) return this.#keep(known)
    return this.#search(limitOffset).then(endOffset => this.#keep({ limitOffset, endOffset }))
  }

  #keep(result: Result): number {
    if (this.#results[0] !== result) {
      const others = this.#results.filter(each => each.limitOffset !== result.limitOffset)
      this.#results = [result, ...others].slice(0, KEPT_RESULTS)
    }
    return Math.max(result.endOffset, this.#partition.log.logStartOffset)
  }

  /** Looks back in ranges that double, down to an earlier result or the start of the log. */
  async #search(limitOffset: number): Promise<number> {
    const { log } = this.#partition
    let floor: Result = { limitOffset: 0, endOffset: 0 }
    for (const each of this.#results) {
      if (each.limitOffset <= limitOffset && each.limitOffset > floor.limitOffset) floor = each
    }
    for (let toOffset = limitOffset, span = 1; ; span *= 2) {
      const fromOffset = Math.max(toOffset - span, floor.limitOffset, log.logStartOffset)
      if (fromOffset >= toOffset) return floor.endOffset
      let endOffset = -1
      let nextToOffset = fromOffset
      for (let offset = fromOffset; offset < toOffset; ) {
        const request = { maxBytes: READ_BYTES, limitOffset: toOffset, minOneBatch: true }
        const read = await log.read({ fromOffset: offset, ...request })
        // The fetch of a consumer reports damage, so the end must not hide it.
        if (read.kind === 'failed') return limitOffset
        endOffset = Math.max(endOffset, endOfRecords(read))
        nextToOffset = Math.min(nextToOffset, read.startOffset)
        offset = read.bytes === 0 ? toOffset : read.endOffset
        read.release()
      }
      if (endOffset >= 0) return endOffset
      toOffset = nextToOffset
    }
  }
}

/** The offset after the last record that was read; -1 if there is none. */
function endOfRecords({ chunks }: ReadResult): number {
  for (const chunk of chunks.toReversed()) {
    let last = -1
    for (const at of batchPositions(chunk)) {
      if (batchRecordCount(chunk, at) > 0 || !hadDuplicates(chunk, at)) last = at
    }
    if (last < 0) continue
    if (hadDuplicates(chunk, last)) return endOfBatchRecords(chunk, last)
    return batchLastOffset(chunk, last) + 1
  }
  return -1
}

function hadDuplicates(b: Buffer, at: number): boolean {
  return (batchAttributes(b, at) & DUPLICATES_BIT) !== 0
}

/** The offset after the last record of a batch; -1 if it has none. */
export function endOfBatchRecords(b: Buffer, at: number): number {
  const count = batchRecordCount(b, at)
  if (count === 0) return -1
  const batchEnd = batchLastOffset(b, at) + 1
  if (count > batchLastOffsetDelta(b, at)) return batchEnd
  try {
    const payload = batchPayload(b, at, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
    const walker = new RecordWalker()
    walker.reset(payload, 0, payload.length)
    while (!walker.isAtEnd) if (!walker.next()) return batchEnd
    return batchBaseOffset(b, at) + walker.offsetDelta + 1
  } catch (error) {
    // The client receives unreadable records as they are, and reports them.
    if (error instanceof RecordsError) return batchEnd
    throw error
  }
}
