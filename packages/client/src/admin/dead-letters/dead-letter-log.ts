// A dead-letter topic as a redrive sees it: the records that have not been sent back, and the notes.
// Only the ledger stays in memory; records are read again when they are needed.
import { buildRecordBatch } from '@weir/protocol'
import type { Cluster } from '../../cluster.ts'
import type { ConsumerRecord } from '../../fetch-decoder.ts'
import type { TopicPartition } from '../../topic-partition.ts'
import { describeConfigs } from '../configs.ts'
import { OFFSET_EARLIEST, OFFSET_LATEST } from '../offsets.ts'
import { sendBatch } from '../queues.ts'
import { type DeadLetterOrigin, deadLetterOrigin } from './headers.ts'
import { Ledger, NOTE_HEADER, type RedriveNote, redriveNoteOf } from './ledger.ts'
import { isKafkaError, PartitionReader, partitionCountOf } from './partition-reader.ts'

export interface DeadLetter {
  /** The record in the dead-letter topic. */
  readonly record: ConsumerRecord
  readonly origin: DeadLetterOrigin
}

export class DeadLetterLog {
  readonly place: TopicPartition
  readonly ledger = new Ledger()
  readonly #cluster: Cluster
  readonly #notes: PartitionReader
  readonly #letters: PartitionReader
  /** The ledger has all notes below this offset. */
  #readOffset = 0
  #needsKeys = false

  constructor(cluster: Cluster, place: TopicPartition) {
    this.place = place
    this.#cluster = cluster
    this.#notes = new PartitionReader(cluster, place, 'read_committed')
    this.#letters = new PartitionReader(cluster, place, 'read_committed')
  }

  /** Applies the notes below `endOffset`, by default all that can be read now. */
  async catchUp(endOffset?: number): Promise<void> {
    if (this.#readOffset === 0) this.#readOffset = await this.#notes.offsetAt(OFFSET_EARLIEST)
    const end = endOffset ?? (await this.#notes.offsetAt(OFFSET_LATEST))
    for await (const { records, nextOffset } of this.#notes.chunks(this.#readOffset, end)) {
      for (const { headers, timestamp } of records.values()) {
        const note = redriveNoteOf(headers)
        if (note !== null && deadLetterOrigin(headers) === null) this.ledger.apply(note, timestamp)
      }
      this.#readOffset = nextOffset
    }
  }

  /** All dead-letter records up to the last `catchUp`, returned or not, oldest first. */
  async *letters(): AsyncGenerator<DeadLetter> {
    const endOffset = this.#readOffset
    const startOffset = await this.#letters.offsetAt(OFFSET_EARLIEST)
    for await (const { records } of this.#letters.chunks(startOffset, endOffset)) {
      for (const record of records.values()) {
        const origin = record.offset < endOffset ? deadLetterOrigin(record.headers) : null
        if (origin !== null) yield { record, origin }
      }
    }
  }

  /** Returns null if retention or compaction has deleted the record. */
  async letterAt(offset: number): Promise<DeadLetter | null> {
    const record = await this.#recordAt(offset)
    const origin = record === undefined ? null : deadLetterOrigin(record.headers)
    return record === undefined || origin === null ? null : { record, origin }
  }

  async #recordAt(offset: number): Promise<ConsumerRecord | undefined> {
    const chunk = await this.#letters.chunkAt(offset)
    if (chunk !== null) return chunk.records.get(offset)
    // The record is deleted, or a new leader does not serve it yet.
    for await (const { records } of this.#letters.chunks(offset, offset + 1)) {
      return records.get(offset)
    }
    return undefined
  }

  /** Appends the note. Afterwards the ledger has this note and all before it. */
  async write(note: RedriveNote): Promise<void> {
    const value = JSON.stringify(note)
    const key = `${NOTE_HEADER}:${note.producerId}:${note.baseSequence}:${note.isDone}`
    const record = {
      timestamp: this.#cluster.env.clock.nowMs(),
      key: this.#needsKeys ? `${key}:${note.topic}-${note.partition}` : null,
      value: this.#needsKeys ? value : null,
      headers: [{ key: NOTE_HEADER, value }],
    }
    let offset: number
    try {
      offset = await sendBatch(this.#cluster, this.place, buildRecordBatch([record]))
    } catch (error) {
      // A compacted topic refuses records without a key, and deletes those without a value.
      if (this.#needsKeys || !isKafkaError(error, 'INVALID_RECORD')) throw error
      this.#needsKeys = true
      return await this.write(note)
    }
    await this.catchUp(offset + 1)
  }
}

/** Reads the notes of all partitions. A topic that does not exist has none. Throws KafkaError. */
export async function openDeadLetters(cluster: Cluster, topic: string): Promise<DeadLetterLog[]> {
  const logs: DeadLetterLog[] = []
  const count = await partitionCountOf(cluster, topic)
  for (let partition = 0; partition < count; partition++) {
    const log = new DeadLetterLog(cluster, { topic, partition })
    await log.catchUp()
    logs.push(log)
  }
  return logs
}

/** The dead-letter records that are not known to have arrived back in their topic. */
export async function* waitingLetters(logs: readonly DeadLetterLog[]): AsyncGenerator<DeadLetter> {
  for (const log of logs) {
    for await (const letter of log.letters()) {
      if (!log.ledger.isReturned(letter.record.offset)) yield letter
    }
  }
}

/** Returns null if the group has no dead-letter topic. Throws KafkaError. */
export async function deadLetterTopicOf(cluster: Cluster, groupId: string): Promise<string | null> {
  const { entries, error } = await describeConfigs(cluster, { type: 'group', name: groupId })
  if (error !== null) throw error
  return entries.find(({ name }) => name === 'errors.deadletterqueue.topic.name')?.value || null
}
