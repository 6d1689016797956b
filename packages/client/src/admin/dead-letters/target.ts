// A partition that dead-letter records go back to. It rebuilds each record as its producer wrote it,
// sends a claimed batch, and finds out whether a batch has arrived.
import { buildRecordBatch, initProducerIdApi, KafkaError, type NewRecord } from '@weir/protocol'
import type { Cluster } from '../../cluster.ts'
import { checkCode } from '../../errors.ts'
import type { ConsumerRecord } from '../../fetch-decoder.ts'
import type { TopicPartition } from '../../topic-partition.ts'
import { describeConfigs } from '../configs.ts'
import { OFFSET_EARLIEST, OFFSET_LATEST } from '../offsets.ts'
import { sendBatch } from '../queues.ts'
import type { DeadLetter } from './dead-letter-log.ts'
import { ORIGIN_HEADER, ownHeaders, SENT_BACK_HEADER } from './headers.ts'
import type { Claim, RedriveNote } from './ledger.ts'
import { isKafkaError, PartitionReader } from './partition-reader.ts'

/** How far the clock of a note without `fromOffset` may have been ahead of the target's. */
const CLOCK_SKEW_MS = 5 * 60_000

export type Content = Pick<ConsumerRecord, 'key' | 'value' | 'headers'>

/** A dead-letter record with the content that goes back. */
export interface Returning extends DeadLetter {
  readonly content: Content
}

export class Target {
  readonly place: TopicPartition
  readonly #cluster: Cluster
  readonly #all: PartitionReader
  readonly #committed: PartitionReader
  #mayRead: boolean
  #deduplicates: boolean | null = null
  #producerId = -1
  #sequence = 0

  constructor(cluster: Cluster, place: TopicPartition, mayRead: boolean) {
    this.place = place
    this.#cluster = cluster
    this.#mayRead = mayRead
    this.#all = new PartitionReader(cluster, place, 'read_uncommitted')
    this.#committed = new PartitionReader(cluster, place, 'read_committed')
  }

  get mayRead(): boolean {
    return this.#mayRead
  }

  /** The error for an unfinished batch that cannot be rebuilt without reading the topic. */
  readRefusal(): KafkaError {
    const message = `finishing an interrupted redrive needs READ on topic ${this.place.topic}`
    return new KafkaError('TOPIC_AUTHORIZATION_FAILED', message)
  }

  /** The content to send back, or a sentence that says why the record has to stay. */
  async contentOf({ record, origin }: DeadLetter): Promise<Content | string> {
    const copy = { key: record.key, value: record.value, headers: ownHeaders(record.headers) }
    const hasCopy = copy.key !== null || copy.value !== null
    // A share group may have copied no headers, and may have read an aborted transaction.
    if (hasCopy && origin.group === null) return copy
    const { offset, partition } = origin
    const isHere = offset !== null && partition === this.place.partition
    const original = isHere ? await this.#ifReadable(() => this.#originalAt(offset)) : null
    // A topic that was created again has other records at the same offsets.
    const isSame =
      original !== null &&
      (!hasCopy ||
        (isEqual(original.record.key, copy.key) && isEqual(original.record.value, copy.value)))
    if (isSame) {
      if (original.isCommitted) return original.record
      return 'the original record belongs to a transaction that was aborted or is still open'
    }
    if (hasCopy) return copy
    if (!this.#mayRead)
      return `the dead-letter record has no copy of the original, and this user is not authorized to read ${this.place.topic}`
    return 'the dead-letter record has no copy of the original, which has been deleted; set errors.deadletterqueue.copy.record.enable for future records'
  }

  async #originalAt(
    offset: number,
  ): Promise<{ readonly record: ConsumerRecord; readonly isCommitted: boolean } | null> {
    const chunk = await this.#all.chunkAt(offset)
    const record = chunk?.records.get(offset)
    if (record === undefined) return null
    const batch = chunk?.batches.find(({ lastOffset }) => lastOffset >= offset)
    if (batch?.isTransactional !== true) return { record, isCommitted: true }
    const committed = await this.#committed.chunkAt(offset)
    return { record, isCommitted: committed?.records.has(offset) === true }
  }

  /** The claim for the next batch. A new producer id is used unless `advance` was called. */
  async nextClaim(offsets: readonly number[], countsReturns: boolean): Promise<RedriveNote> {
    const producerId = this.#producerId < 0 ? await this.#newProducerId() : this.#producerId
    const baseSequence = this.#producerId < 0 ? 0 : this.#sequence
    this.#producerId = -1
    const fromOffset = await this.#all.offsetAt(OFFSET_LATEST)
    const batch = { ...this.place, producerId, baseSequence }
    return { ...batch, offsets, isDone: false, fromOffset, countsReturns }
  }

  /** Continues the sequence after a batch that has arrived whole. */
  advance({ producerId, baseSequence, offsets }: RedriveNote): void {
    this.#producerId = producerId
    this.#sequence = baseSequence + offsets.length
  }

  async #newProducerId(): Promise<number> {
    return await this.#cluster.retry(async () => {
      const request = { transactionalId: null, transactionTimeoutMs: 0 }
      const response = await this.#cluster.request('any', initProducerIdApi, request)
      checkCode(response.errorCode, 'getting a producer id')
      return response.producerId
    })
  }

  /** Sends the batch of a claim. Returns the offsets of the dead-letter records that were stored. */
  async send(claim: Claim, letters: readonly Returning[]): Promise<readonly number[]> {
    const { producerId, baseSequence, countsReturns = false } = claim.note
    const deduplicates = await this.#hasDeduplication()
    const timestamp = this.#cluster.env.clock.nowMs()
    const records = letters.map(({ record, origin, content }): NewRecord => {
      const added = new Map<string, string>()
      if (countsReturns) added.set(SENT_BACK_HEADER, String(origin.sentBack + 1))
      if (deduplicates) {
        const place = `${record.topic}-${record.partition}@${record.offset}`
        added.set(ORIGIN_HEADER, `${place}/${record.timestamp}`)
      }
      const kept = content.headers.filter(({ key }) => !added.has(key))
      const headers = [...kept, ...[...added].map(([key, value]) => ({ key, value }))]
      return { timestamp, key: content.key, value: content.value, headers }
    })
    const producer = { producerId, producerEpoch: 0, baseSequence }
    let baseOffset: number
    try {
      baseOffset = await sendBatch(this.#cluster, this.place, buildRecordBatch(records, producer))
    } catch (error) {
      if (!isKafkaError(error, 'MESSAGE_TOO_LARGE')) throw error
      // The topic may have accepted the original because it was compressed.
      const packed = buildRecordBatch(records, { ...producer, codec: 'gzip' })
      baseOffset = await sendBatch(this.#cluster, this.place, packed)
    }
    const offsets = letters.map(({ record }) => record.offset)
    if (!deduplicates || baseOffset < 0) return offsets
    // A leader of an earlier version ignores the origin header and drops the records.
    const stored = await this.#ifReadable(() => this.#stored(claim.note, offsets, baseOffset))
    return stored ?? offsets
  }

  /**
   * Looks for the batch of a claim in the log, which remembers it for longer than the producer
   * state does. Returns the offsets of the dead-letter records that arrived, or null if it is not found.
   */
  async find({ note, offsets, timestamp }: Claim): Promise<readonly number[] | null> {
    return await this.#ifReadable(async () => {
      const from =
        note.fromOffset ?? (await this.#all.offsetAt(Math.max(0, timestamp - CLOCK_SKEW_MS)))
      if (from < 0) return null
      const endOffset = await this.#all.offsetAt(OFFSET_LATEST)
      for await (const { batches } of this.#all.chunks(from, endOffset)) {
        const batch = batches.find(
          each => each.producerId === note.producerId && each.baseSequence === note.baseSequence,
        )
        if (batch === undefined) continue
        const isComparable = batch.lastOffset - batch.baseOffset + 1 === offsets.length
        if (!isComparable || !(await this.#hasDeduplication())) return offsets
        return await this.#stored(note, offsets, batch.baseOffset)
      }
      return null
    })
  }

  /** Those of `offsets` whose records deduplication left in the batch at `baseOffset`. */
  async #stored(
    note: RedriveNote,
    offsets: readonly number[],
    baseOffset: number,
  ): Promise<readonly number[]> {
    const chunk = await this.#all.chunkAt(baseOffset)
    if (chunk === null) {
      const isDeleted = baseOffset < (await this.#all.offsetAt(OFFSET_EARLIEST))
      const isPresent = baseOffset < (await this.#all.offsetAt(OFFSET_LATEST))
      return isDeleted || isPresent ? offsets : []
    }
    const batch = chunk.batches.find(({ lastOffset }) => lastOffset >= baseOffset)
    if (batch?.producerId !== note.producerId) return []
    return offsets.filter((_, index) => chunk.records.has(baseOffset + index))
  }

  /** True also if the user may not read the topic's settings. */
  async #hasDeduplication(): Promise<boolean> {
    if (this.#deduplicates !== null) return this.#deduplicates
    const resource = { type: 'topic', name: this.place.topic } as const
    const { entries, error } = await describeConfigs(this.#cluster, resource)
    const by = entries.find(({ name }) => name === 'weir.dedup.by')?.value ?? 'none'
    this.#deduplicates = error !== null || by !== 'none'
    return this.#deduplicates
  }

  async #ifReadable<T>(read: () => Promise<T>): Promise<T | null> {
    if (!this.#mayRead) return null
    try {
      return await read()
    } catch (error) {
      if (!isKafkaError(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error
      this.#mayRead = false
      return null
    }
  }
}

function isEqual(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b)
}
