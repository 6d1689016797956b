// A partition as the leader of one epoch has it: what the queues of a broker use of its `Partition`, with the log in
// memory. Records are committed when the replicas are said to have them.

import {
  type AckWaiter,
  AppendQueue,
  type AppendRefusal,
  DedupWindow,
  IdMemory,
  type Partition,
  type PartitionConfig,
  type PartitionRead,
  PartitionWatchers,
  PendingAcks,
  type ReadView,
  TurnBudget,
  validationOptions,
} from '@weir/broker/internals'
import type { Env } from '@weir/core'
import type { AppendOutcome, ReadOutcome } from '@weir/log'
import { ProducerState } from '@weir/log/internals'
import {
  batchLastOffset,
  batchMaxTimestamp,
  batchProducerId,
  setBatchBaseOffset,
  setBatchLeaderEpoch,
  setBatchLogAppendTime,
} from '@weir/protocol'
import type { StoredBatch, Topic } from './replicated-log.ts'

const TURN_BYTES = 1024 * 1024
/** What the topics of the simulation leave out for the checks of produced records. */
const LENIENT = {
  maxMessageBytes: TURN_BYTES,
  targetCodec: 'producer',
  targetLevel: null,
  timestampBeforeMaxMs: Number.POSITIVE_INFINITY,
  timestampAfterMaxMs: Number.POSITIVE_INFINITY,
  validationDepth: 'full',
  schemaRules: null,
  log: { cleanupCompact: false },
} as const

export interface SimPartitionParts {
  readonly topic: Topic
  readonly partitionIndex: number
  readonly brokerId: number
  readonly leaderEpoch: number
  readonly batches: readonly StoredBatch[]
  /** Also what was removed since: compaction keeps the last sequence of each producer. */
  readonly written: readonly StoredBatch[]
  readonly endOffset: number
  readonly logStartOffset: number
  readonly highWatermark: number
  /** The replicas are told of new records. */
  readonly onAppend: () => void
  readonly onLogStart: () => void
  /** How long a read takes; 0: the records are in memory. */
  readonly readMs: () => number
}

export class SimPartition {
  readonly watchers = new PartitionWatchers()
  /** As far as this broker knows. */
  isLeader = true
  /** Its process has ended. */
  isDown = false
  logStartOffset: number
  logEndOffset: number
  highWatermark: number
  /** Reads whose memory was not given back. */
  openReads = 0
  readonly brokerId: number
  readonly leaderEpoch: number
  readonly topic: string
  readonly topicId: string
  readonly partitionIndex: number
  readonly config: PartitionConfig
  readonly #env: Env
  readonly #parts: SimPartitionParts
  readonly #batches: StoredBatch[]
  readonly #producers = new ProducerState()
  readonly #acks = new PendingAcks()
  readonly #epochStartOffset: number
  readonly appendQueue: AppendQueue
  readonly validation: ReturnType<typeof validationOptions>
  #dedup: DedupWindow | null = null

  constructor(env: Env, parts: SimPartitionParts) {
    this.#env = env
    this.#parts = parts
    this.brokerId = parts.brokerId
    this.leaderEpoch = parts.leaderEpoch
    this.topic = parts.topic.name
    this.topicId = parts.topic.topicId
    this.partitionIndex = parts.partitionIndex
    this.config = parts.topic.config
    this.logStartOffset = parts.logStartOffset
    this.highWatermark = parts.highWatermark
    this.#batches = [...parts.batches]
    this.logEndOffset = parts.endOffset
    this.#epochStartOffset = parts.endOffset
    for (const { bytes } of parts.written) this.#noteProducer(bytes)
    this.appendQueue = new AppendQueue(env, this.asPartition, new TurnBudget(env.clock, TURN_BYTES))
    this.validation = validationOptions({ ...LENIENT, ...this.config } as PartitionConfig)
  }

  /** For what takes the product's own partition. */
  get asPartition(): Partition {
    return this as unknown as Partition
  }

  get batches(): readonly StoredBatch[] {
    return this.#batches
  }

  /** By the clock of its broker. */
  get wallMs(): number {
    return this.#env.clock.nowMs()
  }

  get log(): this {
    return this
  }

  get knowsEndOffset(): boolean {
    return this.highWatermark >= this.#epochStartOffset
  }

  get dedup(): DedupWindow | null {
    const rules = this.config.dedup
    if (rules === null) return null
    if (this.#dedup?.isBroken === false) return this.#dedup
    this.#dedup = new DedupWindow(this.#env, this.asPartition, rules, new IdMemory())
    return this.#dedup
  }

  checkLeader(): 'NOT_LEADER_OR_FOLLOWER' | null {
    return this.isLeader ? null : 'NOT_LEADER_OR_FOLLOWER'
  }

  checkInsyncReplicas(): null {
    return null
  }

  endOffsetOf(view: ReadView): number {
    return view === 'logEnd' || view === 'replica' ? this.logEndOffset : this.highWatermark
  }

  appendAsLeader(
    records: Buffer,
    origin: 'client' | 'coordinator',
    nowMs: number,
  ): AppendOutcome | AppendRefusal {
    const refusal = this.checkLeader()
    if (refusal !== null) return { kind: 'failed', error: refusal, message: 'leads no more' }
    const { logStartOffset } = this
    if (batchProducerId(records, 0) >= 0) {
      const check = this.#producers.check(records, 0, { origin }, null)
      if (check.kind === 'refused') {
        return { kind: 'failed', error: check.error, message: check.message }
      }
      if (check.kind === 'duplicate') {
        const { firstOffset: baseOffset, lastOffset, timestamp } = check.batch
        const logAppendTimeMs = timestamp
        return { kind: 'duplicate', baseOffset, lastOffset, logAppendTimeMs, logStartOffset }
      }
    }
    const baseOffset = this.logEndOffset
    setBatchBaseOffset(records, 0, baseOffset)
    setBatchLeaderEpoch(records, 0, this.leaderEpoch)
    if (this.config.log.isLogAppendTime) setBatchLogAppendTime(records, 0, nowMs)
    const lastOffset = batchLastOffset(records, 0)
    this.#batches.push({ bytes: records, firstOffset: baseOffset, lastOffset, isRemoved: false })
    this.logEndOffset = lastOffset + 1
    this.#noteProducer(records)
    this.#parts.onAppend()
    return { kind: 'appended', baseOffset, lastOffset, logAppendTimeMs: nowMs, logStartOffset }
  }

  #noteProducer(bytes: Buffer): void {
    if (batchProducerId(bytes, 0) >= 0) this.#producers.update(bytes, 0, null)
  }

  /** All replicas have the records below. */
  commitTo(endOffset: number): void {
    if (endOffset <= this.highWatermark) return
    this.highWatermark = endOffset
    this.#acks.completeBelow(endOffset, null)
    this.watchers.onHighWatermark(this.asPartition)
    this.watchers.tellAll(this.asPartition)
  }

  awaitCommitted(endOffset: number, waiter: AckWaiter, slot: number): void {
    if (this.highWatermark >= endOffset) {
      waiter.onAck(slot, null)
      return
    }
    this.#acks.add(endOffset, waiter, slot)
    const { clock } = this.#env
    const expire = () => this.#acks.expire(clock.monotonicMs())
    clock.after(waiter.deadlineMs - clock.monotonicMs() + 1, expire)
  }

  /** The broker hears that another one leads. */
  resign(): void {
    this.isLeader = false
    this.#acks.failAll('REQUEST_TIMED_OUT')
    this.watchers.tellAll(this.asPartition)
  }

  read(request: PartitionRead): ReadOutcome | Promise<ReadOutcome> {
    const delayMs = this.#parts.readMs()
    if (delayMs === 0) return this.#readNow(request)
    return this.#env.clock.sleep(delayMs).then(() => this.#readNow(request))
  }

  #readNow({ fetchOffset, maxBytes, minOneBatch, view }: PartitionRead): ReadOutcome {
    if (fetchOffset < this.logStartOffset || fetchOffset > this.logEndOffset) {
      const message = `${fetchOffset} is not in ${this.logStartOffset} to ${this.logEndOffset}`
      return { kind: 'failed', error: 'OFFSET_OUT_OF_RANGE', message }
    }
    const endOffset = this.endOffsetOf(view)
    const chunks: Buffer[] = []
    let bytes = 0
    let readOffset = fetchOffset
    for (const batch of this.#batches) {
      if (batch.lastOffset < fetchOffset || batch.isRemoved) continue
      if (batch.lastOffset >= endOffset) break
      const isFirst = minOneBatch && chunks.length === 0
      if (bytes + batch.bytes.length > maxBytes && !isFirst) break
      chunks.push(batch.bytes)
      bytes += batch.bytes.length
      readOffset = batch.lastOffset + 1
    }
    this.openReads++
    let isOpen = true
    return {
      kind: 'read',
      chunks,
      startOffset: fetchOffset,
      endOffset: readOffset,
      bytes,
      abortedTransactions: view === 'committed' ? [] : null,
      release: () => {
        if (isOpen) this.openReads--
        else this.openReads = Number.NEGATIVE_INFINITY
        isOpen = false
      },
    }
  }

  async offsetForTimestamp(
    timestampMs: number,
  ): Promise<{ readonly offset: number; readonly timestamp: number } | null> {
    for (const { bytes, firstOffset } of this.#batches) {
      const timestamp = batchMaxTimestamp(bytes, 0)
      if (timestamp >= timestampMs) return { offset: firstOffset, timestamp }
    }
    return null
  }

  advanceLogStartOffset(offset: number): Promise<void> {
    this.deleteBelow(offset)
    return Promise.resolve()
  }

  deleteBelow(offset: number): void {
    if (offset <= this.logStartOffset) return
    this.logStartOffset = offset
    while ((this.#batches[0]?.lastOffset ?? offset) < offset) this.#batches.shift()
  }

  onLogStartOffset(): void {
    this.#parts.onLogStart()
    this.watchers.tellAll(this.asPartition)
  }
}
