// Decodes the records of one partition in a fetch response. Skips records before the requested
// offset, control batches, and with read_committed the records of aborted transactions.
import {
  batchAttributes,
  batchBaseOffset,
  batchLastOffset,
  batchPositions,
  batchProducerId,
  batchSizeInBytes,
  isControl,
  isLogAppendTime,
  isTransactional,
  KafkaError,
  OutputLimitError,
  records,
  verifyBatchCrc,
} from '@weir/protocol'
import { ClientError } from './errors.ts'

export interface ConsumerRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Milliseconds; -1 if the producer set none. */
  readonly timestamp: number
  /** Whether the timestamp was set by the broker instead of the producer. */
  readonly isLogAppendTime: boolean
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

export interface FetchedBytes {
  readonly topic: string
  readonly partition: number
  readonly fetchOffset: number
  readonly records: Buffer | null
  /** Null unless the fetch was read_committed. */
  readonly abortedTransactions:
    | readonly { readonly producerId: number; readonly firstOffset: number }[]
    | null
}

export interface FetchedRecords {
  readonly records: ConsumerRecord[]
  /** The next offset to fetch; the requested one if there were no records. */
  readonly nextOffset: number
  /** An estimate of the memory of the records; left out without limits. */
  readonly memoryBytes?: number
}

export interface DecodeLimits {
  /** Decoding stops at this much memory. The other records are fetched again. */
  readonly maxBytes: number
  /** A batch that is larger when it is decompressed causes MESSAGE_TOO_LARGE. */
  readonly maxBatchBytes: number
  /** Further headers of a record are left out. */
  readonly maxHeaders?: number
}

const MEMORY_PER_RECORD = 400
const MEMORY_PER_HEADER = 200

const CONTROL_ABORT = 0

/** Throws RecordsError and ClientError on damaged data. */
export function decodeFetched(
  fetched: FetchedBytes,
  limits: DecodeLimits | null = null,
): FetchedRecords {
  const { topic, partition, fetchOffset, records: data } = fetched
  const result: ConsumerRecord[] = []
  let nextOffset = fetchOffset
  let memoryBytes = 0
  if (data === null) return { records: result, nextOffset }
  const aborted = new AbortedFilter(fetched.abortedTransactions ?? [])
  for (const at of batchPositions(data)) {
    if (!verifyBatchCrc(data, at)) {
      const offset = batchBaseOffset(data, at)
      throw new ClientError(
        'closed',
        `batch at offset ${offset} of ${topic}-${partition} is corrupt`,
      )
    }
    const attributes = batchAttributes(data, at)
    const startOffset = nextOffset
    nextOffset = Math.max(nextOffset, batchLastOffset(data, at) + 1)
    if (isControl(attributes)) {
      aborted.onControl(data, at)
      continue
    }
    if (isTransactional(attributes) && aborted.isAborted(data, at)) continue
    const isAppendTime = isLogAppendTime(attributes)
    try {
      let payloadBytes = 0
      for (const record of records(data, at, limits?.maxBatchBytes, limits?.maxHeaders)) {
        if (record.offset < fetchOffset) continue
        if (limits !== null) {
          if (memoryBytes > limits.maxBytes)
            return { records: result, nextOffset: record.offset, memoryBytes }
          // A record keeps its whole decompressed batch alive.
          const whole = (record.value ?? record.key ?? record.headers[0]?.value)?.buffer
          if (payloadBytes === 0 && whole !== undefined) {
            payloadBytes = whole === data.buffer ? batchSizeInBytes(data, at) : whole.byteLength
          }
          memoryBytes += MEMORY_PER_RECORD + record.headers.length * MEMORY_PER_HEADER
          if (memoryBytes > limits.maxBytes) memoryBytes += payloadBytes
        }
        result.push({ topic, partition, isLogAppendTime: isAppendTime, ...record })
      }
      memoryBytes += payloadBytes
      if (limits !== null && memoryBytes > limits.maxBytes) break
    } catch (error) {
      if (limits === null || !(error instanceof OutputLimitError)) throw error
      if (startOffset > fetchOffset)
        return { records: result, nextOffset: startOffset, memoryBytes }
      const size = `has more than ${limits.maxBatchBytes} bytes when it is decompressed`
      const message = `the batch at offset ${fetchOffset} of ${topic}-${partition} ${size}. To skip it, set the position to ${nextOffset}`
      throw new KafkaError('MESSAGE_TOO_LARGE', message)
    }
  }
  return { records: result, nextOffset, ...(limits === null ? {} : { memoryBytes }) }
}

/** Tracks the aborted transactions of one response from batch to batch. */
class AbortedFilter {
  readonly #waiting: { producerId: number; firstOffset: number }[]
  readonly #open = new Set<number>()

  constructor(transactions: NonNullable<FetchedBytes['abortedTransactions']>) {
    this.#waiting = [...transactions].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  isAborted(data: Buffer, at: number): boolean {
    this.#openUpTo(batchLastOffset(data, at))
    return this.#open.has(batchProducerId(data, at))
  }

  onControl(data: Buffer, at: number): void {
    for (const { key } of records(data, at)) {
      const isAbort = key !== null && key.length >= 4 && key.readInt16BE(2) === CONTROL_ABORT
      if (!isAbort) continue
      // The marker may end a transaction that has no batch in this response.
      this.#openUpTo(batchLastOffset(data, at))
      this.#open.delete(batchProducerId(data, at))
    }
  }

  #openUpTo(lastOffset: number): void {
    while (this.#waiting[0] !== undefined && this.#waiting[0].firstOffset <= lastOffset) {
      const started = this.#waiting.shift()
      if (started !== undefined) this.#open.add(started.producerId)
    }
  }
}
