// Searches a window of a segment file, in a worker thread. It looks for the literals of the filter in
// the raw bytes first, and decodes only batches in which one occurs, and compressed ones.
//
// The file may be truncated, cleaned or deleted meanwhile. What cannot be read then is counted and left
// out: a search is no proof that a log is sound.

import { DiskError, defineWorkerJob, type WorkerContext } from '@weir/core'
import { type Filter, literalsOf, maskRecord, matches, parseFilter } from '@weir/filter'
import type { LogWindow } from '@weir/log'
import {
  batchAttributes,
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
  batchSizeInBytes,
  codecOf,
  type DecodedRecord,
  isControl,
  RECORD_BATCH_HEADER_BYTES,
  RecordsError,
  records,
} from '@weir/protocol'

export interface SearchInput {
  readonly window: LogWindow
  readonly filter: string
  /** Half-open. */
  readonly fromOffset: number
  readonly beforeOffset: number
  /** Records with an earlier or later time do not match; half-open. */
  readonly fromMs: number
  readonly beforeMs: number
  /** The limit for the results; the newest ones are returned. */
  readonly maxHits: number
  /** The same in bytes; the newest result is returned whatever its size. */
  readonly maxHitBytes?: number
  /** The limit for each key, value and header; longer ones are cut. */
  readonly maxValueBytes: number
  /** Decompressed size of one batch at most; larger ones count as damaged. */
  readonly maxBatchBytes: number
  /** Further headers of a record are neither searched nor returned. */
  readonly maxHeaders?: number
  /** The search gives up after decoding about this much, which counts as a damaged batch. */
  readonly maxDecodedBytes?: number
  /** What is hidden from the user: see mask.ts. */
  readonly masks: readonly string[]
}

export interface FoundBytes {
  /** Perhaps only the beginning. */
  readonly start: Uint8Array
  readonly byteLength: number
}

export interface FoundRecord {
  readonly offset: number
  readonly timestamp: number
  readonly key: FoundBytes | null
  readonly value: FoundBytes | null
  readonly headers: readonly { readonly key: string; readonly value: FoundBytes | null }[]
  /** The record has more headers than these. */
  readonly hasMoreHeaders?: true
}

export interface SearchOutput {
  /** Newest first. */
  readonly hits: readonly FoundRecord[]
  /** Everything from here on was searched: the next window ends here. */
  readonly searchedFrom: number
  /** How far back the search is: the time of the first batch that was searched; -1 if it has none. */
  readonly searchedFromMs: number
  readonly damagedBatches: number
}

export const searchWindow = defineWorkerJob<SearchInput, SearchOutput>({
  module: import.meta.url,
  name: 'searchWindow',
  run,
})

/** Synchronous: jobs of one thread share `readBuffer`. */
function run(context: WorkerContext, input: SearchInput): SearchOutput {
  const search = new WindowSearch(input)
  try {
    readInParts(context, input.window, bytes => search.searchIn(bytes))
  } catch (error) {
    if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error
  }
  return search.output()
}

/** The size of a part: small enough to stay in the cache of the processor. */
const PART_BYTES = 1024 * 1024
let readBuffer = Buffer.alloc(0)

/** Returns a buffer that is valid until the next call. Only a buffer up to the size of a part is kept. */
function roomFor(byteLength: number): Buffer {
  if (byteLength > PART_BYTES) return Buffer.allocUnsafeSlow(byteLength)
  if (readBuffer.length < byteLength) readBuffer = Buffer.allocUnsafeSlow(byteLength)
  return readBuffer.subarray(0, byteLength)
}

/**
 * Reads the window in parts that begin with a batch. `take` returns the size of the whole batches in a part: 0 if
 * the first batch is longer than the part, and null to stop.
 */
function readInParts(
  { disk }: WorkerContext,
  window: LogWindow,
  take: (bytes: Buffer) => number | null,
): void {
  const file = disk.openSync(window.path, 'read')
  try {
    let wanted = PART_BYTES
    for (let position = window.fromPosition; position < window.toPosition; ) {
      const part = roomFor(Math.min(wanted, window.toPosition - position))
      let read = 0
      while (read < part.length) {
        const count = file.readSync(part, read, part.length - read, position + read)
        if (count === 0) break
        read += count
      }
      const taken = take(part.subarray(0, read))
      const isLast = read < part.length || position + read >= window.toPosition
      if (taken === null || (taken === 0 && isLast)) return
      position += taken
      wanted = taken === 0 ? wanted * 4 : PART_BYTES
    }
  } finally {
    file.closeSync()
  }
}

class WindowSearch {
  readonly #input: SearchInput
  readonly #filter: Filter
  readonly #literals: readonly Buffer[] | null
  #bytes: Buffer = Buffer.alloc(0)
  /** The next place of each literal; the end of the bytes if there is none. */
  #places: number[] = []
  /** Oldest first, the newest `maxHits`. */
  readonly #hits: FoundRecord[] = []
  #hitBytes = 0
  #isCut = false
  /** Null before the first batch. */
  #firstOffset: number | null = null
  #firstMs = -1
  #damagedBatches = 0
  #decodedBytes = 0

  constructor(input: SearchInput) {
    this.#input = input
    this.#filter = parseFilter(input.filter)
    this.#literals = literalsOf(this.#filter)?.map(text => Buffer.from(text)) ?? null
  }

  /** Returns how many bytes were whole batches; null: what follows is too new. */
  searchIn(bytes: Buffer): number | null {
    this.#bytes = bytes
    this.#places = this.#literals?.map(() => -1) ?? []
    let at = 0
    while (at + RECORD_BATCH_HEADER_BYTES <= bytes.length) {
      const size = batchSizeInBytes(bytes, at)
      if (size < RECORD_BATCH_HEADER_BYTES) return null
      if (at + size > bytes.length) break
      const baseOffset = batchBaseOffset(bytes, at)
      if (this.#firstOffset === null) {
        this.#firstOffset = baseOffset
        this.#firstMs = batchMaxTimestamp(bytes, at)
      }
      if (baseOffset >= this.#input.beforeOffset) return null
      this.#searchBatch(at, size)
      if (this.#hasGivenUp) return null
      at += size
    }
    return at
  }

  get #hasGivenUp(): boolean {
    return this.#decodedBytes > (this.#input.maxDecodedBytes ?? Number.POSITIVE_INFINITY)
  }

  output(): SearchOutput {
    const oldest = this.#hits[0]
    const isCut = this.#isCut && oldest !== undefined
    return {
      hits: this.#hits.toReversed(),
      searchedFrom: isCut ? oldest.offset : (this.#firstOffset ?? this.#input.window.baseOffset),
      searchedFromMs: isCut ? oldest.timestamp : this.#firstMs,
      damagedBatches: this.#damagedBatches + (this.#hasGivenUp ? 1 : 0),
    }
  }

  #searchBatch(at: number, size: number): void {
    const bytes = this.#bytes
    const { fromOffset, fromMs } = this.#input
    const maxTimestamp = batchMaxTimestamp(bytes, at)
    if (batchLastOffset(bytes, at) < fromOffset || maxTimestamp < fromMs) return
    const attributes = batchAttributes(bytes, at)
    if (isControl(attributes)) return
    if (codecOf(attributes) === 'none' && !this.#mayMatch(at, at + size)) return
    const { maxBatchBytes, maxHeaders = Number.POSITIVE_INFINITY } = this.#input
    try {
      for (const record of records(bytes, at, maxBatchBytes, maxHeaders + 1)) {
        this.#decodedBytes += decodedBytesOf(record, maxHeaders, maxBatchBytes)
        if (this.#hasGivenUp) return
        this.#visit(record)
      }
    } catch (error) {
      if (!(error instanceof RecordsError)) throw error
      this.#damagedBatches++
      this.#decodedBytes += maxBatchBytes
    }
  }

  /** Whether one of the literals occurs before the end. */
  #mayMatch(from: number, to: number): boolean {
    if (this.#literals === null) return true
    for (const [index, literal] of this.#literals.entries()) {
      let place = this.#places[index] as number
      if (place < from) {
        place = this.#bytes.indexOf(literal, from)
        if (place < 0) place = this.#bytes.length
        this.#places[index] = place
      }
      if (place < to) return true
    }
    return false
  }

  #visit(stored: DecodedRecord): void {
    const { fromOffset, beforeOffset, fromMs, beforeMs, maxHits, maxValueBytes, masks } =
      this.#input
    const { offset, timestamp } = stored
    if (offset < fromOffset || offset >= beforeOffset) return
    if (timestamp < fromMs || timestamp >= beforeMs) return
    const record = maskRecord(stored, masks)
    if (!matches(this.#filter, record)) return
    const hit = foundRecord(record, maxValueBytes, this.#input.maxHeaders)
    this.#hits.push(hit)
    this.#hitBytes += sizeOf(hit)
    const { maxHitBytes = Number.POSITIVE_INFINITY } = this.#input
    while (this.#hits.length > maxHits || (this.#hits.length > 1 && this.#hitBytes > maxHitBytes)) {
      this.#hitBytes -= sizeOf(this.#hits.shift() as FoundRecord)
      this.#isCut = true
    }
  }
}

/** The memory of a key, value or header beside its bytes. */
const PART_OVERHEAD_BYTES = 100
const LEAST_HEADER_BYTES = 1024 * 1024

/** Headers that were left out may have filled the batch. */
function decodedBytesOf(record: DecodedRecord, maxHeaders: number, maxBatchBytes: number): number {
  if (record.headers.length > maxHeaders) return maxBatchBytes
  let bytes = PART_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)
  for (const { key, value } of record.headers)
    bytes += PART_OVERHEAD_BYTES + key.length + (value?.length ?? 0)
  return bytes
}

/** An estimate of the memory of a result. */
function sizeOf({ key, value, headers }: FoundRecord): number {
  const of = (bytes: FoundBytes | null) => PART_OVERHEAD_BYTES + (bytes?.start.length ?? 0)
  return headers.reduce((sum, each) => sum + each.key.length + of(each.value), of(key) + of(value))
}

/** The first headers, which together may have `maxValueBytes`, or 1 MiB if that is more. */
function foundHeaders(
  all: DecodedRecord['headers'],
  maxValueBytes: number,
): FoundRecord['headers'] {
  if (all.length === 0) return []
  let room = Math.max(maxValueBytes, LEAST_HEADER_BYTES)
  let valueBytes = 0
  const kept = all.filter(({ key, value }) => {
    const bytes = Math.min(value?.length ?? 0, maxValueBytes)
    room -= key.length + bytes
    if (room >= 0) valueBytes += bytes
    return room >= 0
  })
  // One copy for all values: each buffer that passes between threads costs the receiver time.
  const copy = new Uint8Array(valueBytes)
  let at = 0
  return kept.map(({ key, value }) => {
    if (value === null) return { key, value }
    const start = copy.subarray(at, at + Math.min(value.length, maxValueBytes))
    at += value.copy(start)
    return { key, value: { start, byteLength: value.length } }
  })
}

function foundRecord(
  record: DecodedRecord,
  maxValueBytes: number,
  maxHeaders = Number.POSITIVE_INFINITY,
): FoundRecord {
  const found = (bytes: Buffer | null): FoundBytes | null => {
    if (bytes === null) return null
    // A copy: a slice would take the whole window along to the other thread.
    const start = Uint8Array.prototype.slice.call(bytes, 0, maxValueBytes)
    return { start, byteLength: bytes.length }
  }
  const headers = foundHeaders(record.headers.slice(0, maxHeaders), maxValueBytes)
  return {
    offset: record.offset,
    timestamp: record.timestamp,
    key: found(record.key),
    value: found(record.value),
    headers,
    ...(headers.length < record.headers.length ? { hasMoreHeaders: true } : {}),
  }
}
