// Reads records of a scheduled topic and makes the batches that move them.

import { ORIGIN_HEADER, partitionOfKey } from '@weir/client'
import {
  batchBaseOffset,
  batchLastOffset,
  batchPayload,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  KafkaError,
  RECORD_BATCH_HEADER_BYTES,
  RecordBatchBuilder,
  type RecordHeader,
  RecordWalker,
} from '@weir/protocol'
import { type MovedBatch, TIME_HEADERS } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'

/** Records that wait lie far apart: the batch with the wanted one is enough. */
const READ_BYTES = 1
const RECORD_OVERHEAD_BYTES = 40

export interface WaitingRecord {
  readonly offset: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

/**
 * Reads single records. Those that are due together are often of one batch, which is read and decompressed once. To be
 * closed: it holds the memory of the last batch.
 */
export class WaitingRecords {
  readonly #partition: Partition
  readonly #walker = new RecordWalker()
  #payload: Buffer = Buffer.alloc(0)
  #baseOffset = 0
  #endOffset = 0
  /** The walker is behind all records below. */
  #nextOffset = 0
  #release: () => void = () => undefined

  constructor(partition: Partition) {
    this.#partition = partition
  }

  /** The record at the offset; null if it was compacted away or deleted. Rejects with KafkaError. */
  async read(offset: number): Promise<WaitingRecord | null> {
    if (offset < this.#partition.log.logStartOffset) return null
    if (offset < this.#baseOffset || offset >= this.#endOffset) await this.#open(offset)
    if (offset < this.#nextOffset) this.#rewind()
    const walker = this.#walker
    const offsetDelta = offset - this.#baseOffset
    while (!walker.isAtEnd && walker.next()) {
      if (walker.offsetDelta < offsetDelta) continue
      this.#nextOffset = this.#baseOffset + walker.offsetDelta + 1
      return walker.offsetDelta === offsetDelta ? this.#record(offset) : null
    }
    this.#nextOffset = this.#endOffset
    return null
  }

  #rewind(): void {
    this.#nextOffset = this.#baseOffset
    this.#walker.reset(this.#payload, 0, this.#payload.length)
  }

  async #open(offset: number): Promise<void> {
    this.close()
    const outcome = await this.#partition.read({
      fetchOffset: offset,
      maxBytes: READ_BYTES,
      minOneBatch: true,
      view: 'committed',
    })
    if (outcome.kind === 'failed') throw new KafkaError(outcome.error, outcome.message)
    this.#release = () => outcome.release()
    const [chunk] = outcome.chunks
    if (chunk === undefined) return
    this.#payload = batchPayload(chunk, 0, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
    this.#baseOffset = batchBaseOffset(chunk, 0)
    this.#endOffset = batchLastOffset(chunk, 0) + 1
    this.#rewind()
  }

  #record(offset: number): WaitingRecord {
    const { keyAt, keyLength, valueAt, valueLength, headerCount } = this.#walker
    const copy = (at: number, length: number) =>
      length < 0 ? null : Buffer.from(this.#payload.subarray(at, at + length))
    const headers = headerCount === 0 ? [] : this.#walker.headers()
    return {
      offset,
      key: copy(keyAt, keyLength),
      value: copy(valueAt, valueLength),
      headers: headers.map(({ key, value }) => ({ key, value: value && Buffer.from(value) })),
    }
  }

  close(): void {
    this.#payload = Buffer.alloc(0)
    this.#baseOffset = 0
    this.#endOffset = 0
    this.#rewind()
    this.#release()
    this.#release = () => undefined
  }
}

export function sizeOf({ key, value, headers }: WaitingRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += 10 + header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** As Java's default partitioner; records without a key are spread. */
export function targetOf({ key, offset }: WaitingRecord, partitionCount: number): number {
  return key === null ? offset % partitionCount : partitionOfKey(key, partitionCount)
}

/** The size when it is compressed: a large record may have come so. */
export function packedSizeOf(record: WaitingRecord): number {
  const moved = { partition: 0, producerId: 0, baseSequence: 0, offsets: [] }
  return batchOf(moved, [record], { nowMs: 0, maxBytes: 0 }).length
}

/** Compressed if it would have more than `maxBytes`. */
export function batchOf(
  moved: MovedBatch,
  found: readonly WaitingRecord[],
  { nowMs, maxBytes }: { readonly nowMs: number; readonly maxBytes: number },
): Buffer {
  const { producerId, baseSequence } = moved
  const bytes = found.reduce((sum, record) => sum + sizeOf(record), RECORD_BATCH_HEADER_BYTES)
  const codec = bytes > maxBytes ? 'gzip' : 'none'
  const builder = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence, codec })
  for (const { key, value, headers } of found) {
    const others = headers.filter(header => !TIME_HEADERS.has(header.key))
    builder.append({ timestamp: nowMs, key, value, headers: others })
  }
  return builder.build()
}

/** The records with a header that tells each delivery apart, so that deduplication keeps them all. */
export function withOrigins(moved: MovedBatch, found: readonly WaitingRecord[]): WaitingRecord[] {
  return found.map((record, index) => {
    const value = Buffer.from(`schedule/${moved.producerId}/${moved.baseSequence + index}`)
    const others = record.headers.filter(header => header.key !== ORIGIN_HEADER)
    return { ...record, headers: [...others, { key: ORIGIN_HEADER, value }] }
  })
}
