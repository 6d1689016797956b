// Sends batches of scheduled records to their target, each until it has arrived, whoever leads the partition.

import { ClientError } from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import { type ErrorName, KafkaError } from '@weir/protocol'
import type { MovedBatch } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { TopicAppender } from '../../peers/topic-appender.ts'
import { batchOf, type WaitingRecord, WaitingRecords, withOrigins } from './moved-records.ts'

const RETRY_MS = 250
const MAX_RETRY_MS = 10_000

/**
 * Errors of a batch that the target has already. The second one comes if compaction has removed records of it
 * since.
 */
const ARRIVED: ReadonlySet<ErrorName> = new Set([
  'DUPLICATE_SEQUENCE_NUMBER',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
])
/** Errors that the same batch gets each time. */
const REFUSED: ReadonlySet<ErrorName> = new Set([
  'INVALID_RECORD',
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
])

/** The leader has not appended the batch. */
const UNSENT: ReadonlySet<ErrorName> = new Set([
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
])

export interface ScheduleTarget {
  readonly topic: string
  /** 0 while there is no such topic. */
  readonly partitionCount: number
  readonly maxMessageBytes: number
  /** Whether the topic has weir.dedup.by. */
  readonly deduplicates?: boolean
}

/** What is moved together: records by partition of the target. */
export type Groups = Map<number, { bytes: number; readonly records: WaitingRecord[] }>

export interface BatchSenderParts {
  readonly partition: Partition
  readonly appender: TopicAppender
  /** Read each time: the settings may change. */
  readonly target: () => ScheduleTarget
  /** The target never takes the record. */
  readonly onRefused: (offset: number, reason: string) => void
}

export class BatchSender {
  isClosed = false
  /** Whether a batch has not arrived: the target refuses what comes after it from the same producer id. */
  hasGaps = false
  readonly #env: Env
  readonly #parts: BatchSenderParts

  constructor(env: Env, parts: BatchSenderParts) {
    this.#env = env
    this.#parts = parts
  }

  /**
   * Resolves when the batches have arrived, to those that never will as they are: their partition is gone, or the target
   * refuses one of their records. `groups` has the records, if they were read.
   */
  async send(batches: readonly MovedBatch[], groups: Groups | null): Promise<MovedBatch[]> {
    const left: MovedBatch[] = []
    await Promise.all(
      batches.map(async moved => {
        const fresh = groups?.get(moved.partition)?.records
        const found = fresh ?? (await this.#readAgain(moved))
        const isFresh = fresh !== undefined
        if (found.length > 0 && !(await this.#sendOne(moved, found, isFresh))) left.push(moved)
      }),
    )
    return left
  }

  /** False if the batch cannot arrive. `isFresh`: nobody has sent it before. */
  async #sendOne(
    moved: MovedBatch,
    found: readonly WaitingRecord[],
    isFresh: boolean,
  ): Promise<boolean> {
    const { maxMessageBytes: maxBytes, deduplicates } = this.#parts.target()
    const records = deduplicates === true ? withOrigins(moved, found) : found
    const bytes = batchOf(moved, records, { nowMs: this.#env.clock.nowMs(), maxBytes })
    let mayBeThere = !isFresh
    for (let pauseMs = RETRY_MS; !this.isClosed; pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS)) {
      const { topic, partitionCount } = this.#parts.target()
      // The topic was made again with fewer partitions, or is another one.
      if (partitionCount > 0 && moved.partition >= partitionCount) return this.#giveUp()
      try {
        await this.#parts.appender.append(topic, moved.partition, bytes)
        return true
      } catch (error) {
        if (!(error instanceof KafkaError || error instanceof ClientError)) throw error
        const name = error instanceof KafkaError ? error.errorName : null
        // The target has lost the records before these: it takes them with another producer id.
        if (name === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && !mayBeThere) return this.#giveUp()
        if (name !== null && ARRIVED.has(name)) return true
        mayBeThere ||= !isUnsent(error)
        const about = {
          topic: this.#parts.partition.topic,
          target: topic,
          partitionIndex: moved.partition,
          reason: errorMessage(error),
        }
        if (name !== null && REFUSED.has(name)) {
          if (found.length > 1) return this.#giveUp()
          for (const { offset } of found) this.#parts.onRefused(offset, about.reason)
          this.hasGaps = true
          return true
        }
        this.#env.log.warn('a scheduled batch was not accepted: sending it again', about)
        await this.#env.clock.sleep(pauseMs)
      }
    }
    return true
  }

  #giveUp(): false {
    this.hasGaps = true
    return false
  }

  async #readAgain({ offsets }: MovedBatch): Promise<WaitingRecord[]> {
    const found: WaitingRecord[] = []
    const waiting = new WaitingRecords(this.#parts.partition)
    try {
      for (const offset of offsets) {
        const record = await waiting.read(offset)
        if (record !== null) found.push(record)
      }
    } finally {
      waiting.close()
    }
    return found
  }
}

function isUnsent(error: KafkaError | ClientError): boolean {
  return error instanceof KafkaError ? UNSENT.has(error.errorName) : error.kind === 'connect'
}
