// Reads one partition at chosen offsets, one fetch at a time, and keeps the last response.
import {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffset,
  batchPositions,
  batchProducerId,
  fetchApi,
  isTransactional,
  KafkaError,
} from '@weir/protocol'
import type { Cluster } from '../../cluster.ts'
import { ClientError, errorOf } from '../../errors.ts'
import { type ConsumerRecord, decodeFetched } from '../../fetch-decoder.ts'
import type { TopicPartition } from '../../topic-partition.ts'
import { type IsolationLevel, isolationCode, listOffsets, OFFSET_EARLIEST } from '../offsets.ts'

const FETCH_BYTES = 256 * 1024
const FETCH_WAIT_MS = 100
/** Later versions name topics by their ids. */
const LAST_NAMED_FETCH = 12

export interface StoredBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly producerId: number
  readonly baseSequence: number
  readonly isTransactional: boolean
}

/** The content of the offsets from `fromOffset` up to, but without, `nextOffset`. */
export interface Chunk {
  readonly fromOffset: number
  readonly nextOffset: number
  readonly records: ReadonlyMap<number, ConsumerRecord>
  readonly batches: readonly StoredBatch[]
}

export class PartitionReader {
  readonly #cluster: Cluster
  readonly #place: TopicPartition
  readonly #isolation: IsolationLevel
  #last: Chunk | null = null

  constructor(cluster: Cluster, { topic, partition }: TopicPartition, isolation: IsolationLevel) {
    this.#cluster = cluster
    this.#place = { topic, partition }
    this.#isolation = isolation
  }

  /** Takes a time, OFFSET_EARLIEST or OFFSET_LATEST. Returns -1 if all records are older. */
  async offsetAt(timestamp: number): Promise<number> {
    const queries = [{ ...this.#place, timestamp }]
    const [outcome] = await listOffsets(this.#cluster, queries, { isolationLevel: this.#isolation })
    if (outcome?.value != null) return outcome.value.offset
    throw outcome?.error ?? new KafkaError('LEADER_NOT_AVAILABLE', 'no leader returned an offset')
  }

  /** The chunk that covers the offset. Null if the offset is outside the log or not readable yet. */
  async chunkAt(offset: number): Promise<Chunk | null> {
    const last = this.#last
    if (last !== null && offset >= last.fromOffset && offset < last.nextOffset) return last
    this.#last = await this.#cluster.retry(() => this.#fetch(offset))
    return this.#last
  }

  /** Yields chunks until `endOffset` is reached. Skips what retention has deleted. */
  async *chunks(fromOffset: number, endOffset: number): AsyncGenerator<Chunk> {
    const { clock } = this.#cluster.env
    let progressMs = clock.monotonicMs()
    for (let offset = fromOffset; offset < endOffset; ) {
      this.#last = null
      const chunk = await this.chunkAt(offset)
      if (chunk !== null) yield chunk
      const next = chunk?.nextOffset ?? (await this.offsetAt(OFFSET_EARLIEST))
      if (next > offset) {
        offset = next
        progressMs = clock.monotonicMs()
      } else if (clock.monotonicMs() - progressMs < this.#cluster.retryTimeoutMs) {
        await clock.sleep(FETCH_WAIT_MS)
      } else {
        const { topic, partition } = this.#place
        const message = `${topic}-${partition} cannot be read at offset ${offset}; a transaction may be open there`
        throw new ClientError('timeout', message)
      }
    }
  }

  async #fetch(fetchOffset: number): Promise<Chunk | null> {
    const { topic, partition } = this.#place
    try {
      const { partitions } = await this.#cluster.topic(topic)
      const leaderId = partitions[partition]?.leaderId ?? -1
      const connection = await this.#cluster.connectionToLeader(leaderId)
      const wanted = { partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }
      const request = {
        maxWaitMs: FETCH_WAIT_MS,
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        isolationLevel: isolationCode(this.#isolation),
        topics: [{ topic, partitions: [wanted] }],
      }
      const response = await connection.request(fetchApi, request, { maxVersion: LAST_NAMED_FETCH })
      const found = response.responses[0]?.partitions[0]
      const code = response.errorCode || (found?.errorCode ?? -1)
      const error = errorOf(code, `reading ${topic}-${partition}`)
      if (error?.errorName === 'OFFSET_OUT_OF_RANGE') return null
      if (error !== null) throw error
      if (found?.records == null) return null
      // A copy, because the chunk outlives the response.
      const bytes = Buffer.from(found.records)
      const { abortedTransactions } = found
      const fetched = { topic, partition, fetchOffset, records: bytes, abortedTransactions }
      const { records, nextOffset } = decodeFetched(fetched)
      if (nextOffset === fetchOffset) return null
      const byOffset = new Map(records.map(record => [record.offset, record]))
      return { fromOffset: fetchOffset, nextOffset, records: byOffset, batches: batchesIn(bytes) }
    } catch (error) {
      this.#cluster.forgetTopic(topic)
      throw error
    }
  }
}

function batchesIn(bytes: Buffer): StoredBatch[] {
  return [...batchPositions(bytes)].map(at => ({
    baseOffset: batchBaseOffset(bytes, at),
    lastOffset: batchLastOffset(bytes, at),
    producerId: batchProducerId(bytes, at),
    baseSequence: batchBaseSequence(bytes, at),
    isTransactional: isTransactional(batchAttributes(bytes, at)),
  }))
}

export function isKafkaError(error: unknown, ...names: readonly string[]): error is KafkaError {
  return error instanceof KafkaError && names.includes(error.errorName)
}

/** Returns 0 for a topic that does not exist. */
export async function partitionCountOf(cluster: Cluster, topic: string): Promise<number> {
  try {
    return (await cluster.topic(topic)).partitions.length
  } catch (error) {
    if (isKafkaError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return 0
    throw error
  }
}
