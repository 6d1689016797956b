// Moves the records of one scheduled partition (weir.schedule.to) when they are due, on the partition's leader.
//
// Exactly once: the next batches are named in a control record of the partition before they are sent. Only its
// leader can write that. After a crash the next leader sends the last named batches again, with the same producer
// id and sequences, and the target recognises them. When they have arrived, an empty record says so.

import { ClientError } from '@weir/client'
import { type Env, errorMessage, type Timer } from '@weir/core'
import {
  batchAttributes,
  type ErrorName,
  isControl,
  KafkaError,
  RecordsError,
} from '@weir/protocol'
import {
  decodeProgress,
  encodeProgress,
  type MovedBatch,
  type ProgressRecord,
  Schedule,
} from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { ProducerIds } from '../../partition/producer-ids.ts'
import type { TopicAppender } from '../../peers/topic-appender.ts'
import type { ReplicaManager } from '../../replication/replica-manager.ts'
import { type BatchSpan, spansOf } from '../delivery/log-spans.ts'
import { BatchSender, type Groups, type ScheduleTarget } from './batch-sender.ts'
import {
  packedSizeOf,
  sizeOf,
  targetOf,
  type WaitingRecord,
  WaitingRecords,
} from './moved-records.ts'
import { ScheduleRetention, TRIM_INTERVAL_MS } from './schedule-retention.ts'
import { addSpan, CRON_WORK, WORK_PER_TURN } from './scheduled-records.ts'

const SCAN_BYTES = 256 * 1024
const MAX_MOVED_AT_ONCE = 500
const MAX_BATCH_BYTES = 512 * 1024
const RETRY_MS = 250
const MAX_RETRY_MS = 10_000
const WRITE_TIMEOUT_MS = 60_000
/** Behind the last one they begin anew. */
const SEQUENCE_LIMIT = 2 ** 31
/** A timer cannot wait longer. */
const MAX_WAIT_MS = 2 ** 31 - 1

export interface ScheduleRunnerParts {
  readonly partition: Partition
  readonly replicaManager: ReplicaManager
  readonly appender: TopicAppender
  readonly producerIds: ProducerIds
  /** Read each time: the settings may change. */
  readonly target: () => ScheduleTarget
  /** The log has refused a record: the schedule has to be read again. */
  readonly onLost: () => void
}

export class ScheduleRunner {
  readonly partition: Partition
  readonly leaderEpoch: number
  readonly #env: Env
  readonly #parts: ScheduleRunnerParts
  readonly #schedule = new Schedule()
  readonly #sender: BatchSender
  readonly #retention: ScheduleRetention
  #scannedOffset: number
  /** The last control record, and where it is. */
  #last: ProgressRecord | null = null
  #lastOffset = Number.POSITIVE_INFINITY
  /** Whether the batches that it names have arrived. */
  #hasArrived = false
  #producerId = -1
  readonly #sequences = new Map<number, number>()
  /** The work since the last pause for others, as `addSpan` counts it. */
  #work = 0
  #wake: (() => void) | null = null

  constructor(env: Env, parts: ScheduleRunnerParts) {
    this.#env = env
    this.#parts = parts
    this.#retention = new ScheduleRetention(env, parts)
    const onRefused = this.#retention.refuse.bind(this.#retention)
    this.#sender = new BatchSender(env, { ...parts, onRefused })
    this.partition = parts.partition
    this.leaderEpoch = parts.partition.leaderEpoch
    this.#scannedOffset = parts.partition.log.logStartOffset
    parts.partition.watchers.subscribe(this)
    env.log.background(this.#run(), 'schedule of a partition')
  }

  /** Records that wait for their time. */
  get waitingCount(): number {
    return this.#schedule.size
  }

  get isClosed(): boolean {
    return this.#sender.isClosed
  }

  close(): void {
    this.#sender.isClosed = true
    this.partition.watchers.unsubscribe(this)
    this.#wake?.()
  }

  onPartitionChange(): void {
    this.#wake?.()
  }

  async #run(): Promise<void> {
    let pauseMs = RETRY_MS
    // Whatever an earlier leader wrote has to be known first.
    const loadEndOffset = this.partition.log.logEndOffset
    while (!this.isClosed) {
      try {
        await this.#readOn()
        if (!this.#hasArrived && this.#scannedOffset >= loadEndOffset) {
          await this.#send(this.#last?.batches ?? [], null)
          // What came meanwhile may cancel what is due.
          continue
        }
        if (this.#hasArrived && (await this.#moveDue())) continue
        if (this.#hasArrived) {
          await this.#retention.trim(Math.min(this.#schedule.lowestOffset, this.#lastOffset))
        }
        pauseMs = RETRY_MS
        await this.#wait(this.#hasArrived ? this.#schedule.nextDueMs : Number.POSITIVE_INFINITY)
      } catch (error) {
        const isExpected = [KafkaError, ClientError, RecordsError].some(
          kind => error instanceof kind,
        )
        if (!isExpected) throw error
        if (this.isClosed) return
        this.#env.log.warn('scheduled records cannot be delivered: trying again', {
          topic: this.partition.topic,
          partitionIndex: this.partition.partitionIndex,
          target: this.#parts.target().topic,
          reason: errorMessage(error),
          retryMs: pauseMs,
        })
        await this.#env.clock.sleep(pauseMs)
        pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS)
      }
    }
  }

  /** Until something is due, or the partition has news. */
  async #wait(dueMs: number): Promise<void> {
    if (this.isClosed || this.#scannedOffset < this.partition.endOffsetOf('committed')) return
    const { clock } = this.#env
    let timer: Timer | null = null
    await new Promise<void>(resolve => {
      this.#wake = resolve
      const delayMs = Math.ceil(Math.max(0, dueMs - clock.nowMs()))
      timer = clock.after(Math.min(delayMs, TRIM_INTERVAL_MS, MAX_WAIT_MS), resolve)
    })
    ;(timer as Timer | null)?.cancel()
    this.#wake = null
  }

  async #readOn(): Promise<void> {
    const { partition } = this
    while (!this.isClosed && this.#scannedOffset < partition.endOffsetOf('committed')) {
      const fromOffset = this.#scannedOffset
      const outcome = await partition.read({
        fetchOffset: Math.max(this.#scannedOffset, partition.log.logStartOffset),
        maxBytes: SCAN_BYTES,
        minOneBatch: true,
        view: 'committed',
      })
      if (outcome.kind === 'failed') throw new KafkaError(outcome.error, outcome.message)
      try {
        for (const span of spansOf(outcome)) {
          for (const work of span.isDeliverable ? this.#add(span) : [this.#replay(span)]) {
            this.#work += work
            if (this.#work >= WORK_PER_TURN) await this.#nextTurn()
            if (this.isClosed) return
          }
          this.#scannedOffset = span.lastOffset + 1
        }
      } finally {
        outcome.release()
      }
      this.#schedule.readTo(this.#scannedOffset)
      // The log is being truncated or closed: there will be news.
      if (this.#scannedOffset === fromOffset) {
        await this.#env.clock.sleep(RETRY_MS)
        return
      }
      await this.#nextTurn()
    }
  }

  #nextTurn(): Promise<void> {
    this.#work = 0
    return new Promise(resolve => this.#env.clock.soon(resolve))
  }

  /** Damage costs the records of one batch, and not those behind it. */
  *#add(span: BatchSpan): Generator<number> {
    try {
      yield* addSpan(this.#schedule, span, this.partition.config.log.cleanupCompact)
    } catch (error) {
      if (!(error instanceof RecordsError)) throw error
      this.#retention.refuse(span.firstOffset, errorMessage(error))
    }
  }

  /** Control records of earlier leaders. This one knows its own. Returns the work, as if all moved records repeated. */
  #replay(span: BatchSpan): number {
    const { chunk, position, firstOffset } = span
    const isKnown = this.#last !== null && firstOffset <= this.#lastOffset
    if (isKnown || !isControl(batchAttributes(chunk, position))) return 0
    const progress = decodeProgress(chunk, position)
    if (progress === null) return 0
    this.#schedule.replay(progress)
    this.#retention.refused = progress.refused ?? []
    this.#last = progress
    this.#lastOffset = firstOffset
    return CRON_WORK * progress.batches.reduce((sum, { offsets }) => sum + offsets.length, 0)
  }

  /** False if nothing was due. */
  async #moveDue(): Promise<boolean> {
    const target = this.#parts.target()
    const nowMs = this.#env.clock.nowMs()
    if (this.#schedule.nextDueMs > nowMs) {
      if ((this.#last?.batches.length ?? 0) > 0) await this.#writeDone()
      return this.#schedule.nextDueMs <= this.#env.clock.nowMs()
    }
    if (target.partitionCount === 0) {
      throw new KafkaError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `there is no topic '${target.topic}': create it, or change weir.schedule.to`,
      )
    }
    if (this.#producerId < 0) this.#producerId = await this.#newProducerId()
    const taken = this.#schedule.take(nowMs, MAX_MOVED_AT_ONCE)
    const groups: Groups = new Map()
    let count = 0
    try {
      count = await this.#collectAll(taken, target, groups)
    } catch (error) {
      this.#schedule.settle(0, nowMs)
      throw error
    }
    const progress = this.#schedule.settle(count, nowMs)
    if (groups.size === 0) return true
    const batches = [...groups].map(([partition, { records }]) => {
      const baseSequence = this.#sequences.get(partition) ?? 0
      this.#sequences.set(partition, (baseSequence + records.length) % SEQUENCE_LIMIT)
      const offsets = records.map(record => record.offset)
      return { partition, producerId: this.#producerId, baseSequence, offsets }
    })
    await this.#write({ ...progress, batches })
    await this.#send(batches, groups)
    return true
  }

  async #newProducerId(): Promise<number> {
    try {
      return await this.#parts.producerIds.next()
    } catch (error) {
      throw new KafkaError('COORDINATOR_NOT_AVAILABLE', errorMessage(error))
    }
  }

  /** Puts the records into their groups, as far as these have room. Returns how many are dealt with. */
  async #collectAll(
    offsets: readonly number[],
    target: ScheduleTarget,
    groups: Groups,
  ): Promise<number> {
    let count = 0
    const waiting = new WaitingRecords(this.partition)
    try {
      for (const offset of offsets) {
        const record = await waiting.read(offset)
        if (!this.#collect(offset, record, target, groups)) break
        count++
      }
    } finally {
      waiting.close()
    }
    return count
  }

  /** False if the record has to wait for the next batch. */
  #collect(
    offset: number,
    record: WaitingRecord | null,
    target: ScheduleTarget,
    groups: Groups,
  ): boolean {
    if (record === null || this.#schedule.isReplaced(offset)) {
      this.#schedule.stopRepeating(offset)
      return true
    }
    const plainBytes = sizeOf(record)
    const bytes = plainBytes > target.maxMessageBytes ? packedSizeOf(record) : plainBytes
    if (bytes > target.maxMessageBytes) {
      this.#retention.refuse(offset, `it has ${bytes} bytes, more than its topic allows`)
      return true
    }
    const partition = targetOf(record, target.partitionCount)
    const group = groups.get(partition) ?? { bytes: 0, records: [] }
    const maxBytes = Math.min(MAX_BATCH_BYTES, target.maxMessageBytes)
    if (group.records.length > 0 && group.bytes + bytes > maxBytes) return false
    group.bytes += bytes
    group.records.push(record)
    groups.set(partition, group)
    return true
  }

  async #writeDone(): Promise<void> {
    const { dueMs, offset, endOffset } = this.#last as ProgressRecord
    await this.#write({ dueMs, offset, endOffset, batches: [] })
  }

  /** Resolves when the control record is committed. If it never is, another broker leads. */
  async #write(progress: ProgressRecord): Promise<void> {
    const { partition } = this
    const nowMs = this.#env.clock.nowMs()
    const batch = encodeProgress({ ...progress, refused: this.#retention.refused }, nowMs)
    const outcome = partition.appendAsLeader(batch, 'coordinator', nowMs)
    if (outcome.kind === 'failed') {
      // The schedule is ahead of the log now.
      this.close()
      this.#parts.onLost()
      throw new KafkaError(outcome.error, outcome.message)
    }
    this.#last = progress
    this.#lastOffset = outcome.baseOffset
    while (!this.isClosed && (await this.#committed(outcome.lastOffset + 1)) !== null) {
      await this.#env.clock.sleep(RETRY_MS)
    }
    if (this.isClosed) throw new KafkaError('NOT_LEADER_OR_FOLLOWER', 'the partition has moved')
  }

  #committed(endOffset: number): Promise<ErrorName | null> {
    const deadlineMs = this.#env.clock.monotonicMs() + WRITE_TIMEOUT_MS
    return new Promise(resolve => {
      const onAck = (_slot: number, error: ErrorName | null) => resolve(error)
      this.partition.awaitCommitted(endOffset, { deadlineMs, onAck }, 0)
      this.#parts.replicaManager.watchAcks(this.partition)
    })
  }

  /** Sends the batches of the last control record until they have arrived. `groups` has records that were read. */
  async #send(batches: readonly MovedBatch[], groups: Groups | null): Promise<void> {
    this.#hasArrived = false
    let left: readonly MovedBatch[] = await this.#sender.send(batches, groups)
    while (left.length > 0 && !this.isClosed) left = await this.#sendOtherwise(left)
    if (this.#sender.hasGaps) {
      this.#sender.hasGaps = false
      this.#producerId = -1
      this.#sequences.clear()
    }
    this.#hasArrived = true
  }

  /**
   * Batches cannot arrive as they are. Half of the first one goes where its records belong now, so that one that is
   * refused ends alone. Returns what is left.
   */
  async #sendOtherwise([first, ...others]: readonly MovedBatch[]): Promise<readonly MovedBatch[]> {
    const target = this.#parts.target()
    if (first === undefined) return []
    if (target.partitionCount === 0) {
      await this.#env.clock.sleep(RETRY_MS)
      return [first, ...others]
    }
    const groups: Groups = new Map()
    const { partition, offsets } = first
    const half = offsets.slice(0, Math.ceil(offsets.length / 2))
    const count = await this.#collectAll(half, target, groups)
    // Each part has a producer id of its own: the next leader sends all of them at once.
    const baseSequence = 0
    const producerId = await this.#newProducerId()
    const moved = [...groups].map(([index, { records }]) => {
      return {
        partition: index,
        producerId,
        baseSequence,
        offsets: records.map(each => each.offset),
      }
    })
    const left = [...others]
    if (count < offsets.length) {
      const rest = { producerId: await this.#newProducerId(), offsets: offsets.slice(count) }
      left.unshift({ partition, baseSequence, ...rest })
    }
    await this.#write({ ...(this.#last as ProgressRecord), batches: [...moved, ...left] })
    return [...(await this.#sender.send(moved, groups)), ...left]
  }
}
