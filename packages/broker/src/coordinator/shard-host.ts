// Runs one shard, a pure state machine, for one term of leadership, with its partition as the log. It
// loads the shard and then works as DecisionRuntime does with the quorum: submit, decide, append, replay,
// respond once the high watermark has passed everything appended before. The records of one request
// are one decision.
//
// Failure = forget: when leadership or an append is lost, the host is closed, waiting requests get
// NOT_COORDINATOR, and a new host loads the shard again. A refused append only fails its own
// requests.

import { assert, type Env, errorMessage, type Timer } from '@weir/core'
import type { TransactionGuard } from '@weir/log'
import {
  type ErrorName,
  KafkaError,
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '@weir/protocol'
import type { LoadTurns } from '../limits/load-turns.ts'
import type { Partition } from '../partition/partition.ts'
import type { PartitionListener } from '../partition/partition-types.ts'
import type { TransactionMarker } from '../partition/transaction-marker.ts'
import type { CoordinatorClock } from './coordinator-clock.ts'
import { coordinatorError } from './coordinator-error.ts'
import type {
  CoordinatorShard,
  RecordBytes,
  ShardEffects,
  ShardKind,
  ShardReply,
} from './coordinator-shard.ts'
import { HeldReplies, type Waiting } from './held-replies.ts'
import { RecordMemory } from './record-memory.ts'
import { loadShard } from './shard-loader.ts'

/** Larger decisions are split into several batches. */
const MAX_BATCH_BYTES = 512 * 1024
/**
 * A timer that is later than this means that the process was paused. Then requests are handled
 * first.
 */
const LATE_TIMER_MS = 1000
const LATE_TIMER_GRACE_MS = 500
/** Limits how long expired deadlines are handled in one turn. */
const MAX_EXPIRY_MS = 4
const MAX_EXPIRIES_PER_TURN = 64
const LOAD_RETRY_MS = 5000
const ANY_EPOCH = -1
const NO_PRODUCER_ID = -1

export type Decide<R, S> = (shard: S, nowMs: number) => ShardEffects<R>

type HostState = 'loading' | 'active' | 'closed'

export interface SubmitOptions {
  /** Whether the response depends on nothing that is being written, so that it is sent at once. */
  readonly isImmediate?: boolean
  /** Set if the records belong to a producer's transaction. */
  readonly transaction?: ProducerTransaction
}

export interface ProducerTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  /** See `AppendOptions.guard` of the log. */
  readonly guard: TransactionGuard | 'unverified' | null
}

export class ShardHost<R, S extends CoordinatorShard<R>> implements PartitionListener {
  readonly partition: Partition
  readonly #env: Env
  readonly #clock: CoordinatorClock
  readonly #kind: ShardKind<R, S>
  readonly #turns: LoadTurns
  readonly #onLost: () => void
  readonly #shard: S
  readonly #memory: RecordMemory | null
  #state: HostState = 'loading'
  #nextRequestId = 1
  readonly #waiting = new Map<number, Waiting>()
  readonly #held: HeldReplies
  /**
   * The end of everything appended or loaded. A response waits until the high watermark reaches it.
   */
  #endOffset = 0
  #timer: Timer | null = null
  #timerDeadlineMs = Number.POSITIVE_INFINITY
  /** Set while a late timer waits for the sockets to be read. Requests do not make it earlier. */
  #isInGrace = false
  #loaders: (() => void)[] = []
  /** Decisions of the node that arrived while the shard was loading. */
  #deferred: Decide<R, S>[] = []

  constructor(
    env: Env,
    clock: CoordinatorClock,
    kind: ShardKind<R, S>,
    place: {
      readonly partition: Partition
      readonly turns: LoadTurns
      readonly onLost: () => void
    },
  ) {
    this.#env = env
    this.#clock = clock
    this.#kind = kind
    this.partition = place.partition
    this.#turns = place.turns
    this.#onLost = place.onLost
    this.#shard = kind.newShard()
    this.#memory = kind.recordBudget === undefined ? null : new RecordMemory(kind.recordBudget)
    this.#held = new HeldReplies(env, kind.writeTimeoutMs, waiting =>
      waiting.reject(failure('COORDINATOR_NOT_AVAILABLE', `${this.#name}: not replicated in time`)),
    )
    this.partition.watchers.addListener(this)
    env.log.background(this.#load(), `load of ${this.#name}`)
  }

  get #name(): string {
    return `${this.partition.topic}-${this.partition.partitionIndex}`
  }

  get isActive(): boolean {
    return this.#state === 'active'
  }

  /** Resolves when the shard is loaded, or never will be. */
  loaded(): Promise<void> {
    if (this.#state !== 'loading') return Promise.resolve()
    return new Promise(resolve => this.#loaders.push(resolve))
  }

  async #load(): Promise<void> {
    const { partition } = this
    const endOffset = partition.log.logEndOffset
    const startedMs = this.#env.clock.monotonicMs()
    const nowMs = () => this.#clock.nowMs()
    const isWanted = () => this.#state === 'loading'
    try {
      const source = { partition, shard: this.#shard }
      const isDone = await loadShard(this.#turns, this.#kind, source, {
        endOffset,
        nowMs,
        isWanted,
        memory: this.#memory,
      })
      if (!isDone || this.#state !== 'loading') return
    } catch (error) {
      if (this.#state !== 'loading') return
      const reason = errorMessage(error)
      this.#env.log.error('could not load a coordinator shard', { shard: this.#name, reason })
      this.#env.clock.after(LOAD_RETRY_MS, () => this.#forget())
      return
    }
    this.#endOffset = endOffset
    this.#state = 'active'
    for (const resolve of this.#loaders.splice(0)) resolve()
    this.#apply(this.#shard.start(this.#clock.nowMs()))
    for (const decide of this.#deferred.splice(0)) this.tell(decide)
    if (endOffset > 0) {
      const ms = Math.round(this.#env.clock.monotonicMs() - startedMs)
      this.#env.log.debug('loaded a coordinator shard', { shard: this.#name, endOffset, ms })
    }
  }

  /**
   * Decides now. Resolves with the response once that may be sent. Rejects with KafkaError.
   */
  submit(
    decide: (requestId: number, shard: S, nowMs: number) => ShardEffects<R>,
    options: SubmitOptions = {},
  ): Promise<unknown> {
    const refusal = this.#refusal()
    if (refusal !== null) return Promise.reject(refusal)
    return new Promise((resolve, reject) => {
      const requestId = this.#nextRequestId++
      const effects = decide(requestId, this.#shard, this.#clock.nowMs())
      this.#waiting.set(requestId, { resolve, reject })
      if (this.#memory?.admits(effects.records.map(each => this.#kind.encode(each))) === false) {
        const message = `${this.#name}: the coordinator has reached its memory limit`
        this.#refuse([{ requestId }, ...effects.replies], failure('POLICY_VIOLATION', message))
      } else if (options.isImmediate === true && effects.records.length === 0) {
        for (const reply of effects.replies) this.#respond(reply)
        effects.afterReplay?.()
        this.#armTimer()
      } else {
        this.#apply(effects, options.transaction)
      }
    })
  }

  /** Why no request can be handled at the moment; null if one can. */
  #refusal(): KafkaError | null {
    if (this.#state === 'loading') {
      return failure('COORDINATOR_LOAD_IN_PROGRESS', `${this.#name} is loading`)
    }
    if (this.#state === 'closed')
      return failure('NOT_COORDINATOR', `${this.#name} has moved to another broker`)
    // After a pause another broker may be the coordinator, so no response may come from memory.
    if (this.partition.checkLeader(ANY_EPOCH) === null) return null
    return failure(
      'COORDINATOR_LOAD_IN_PROGRESS',
      `${this.#name}: leadership not confirmed since the process was paused`,
    )
  }

  /** Ends a producer's transaction in this shard. Resolves when the marker is committed. */
  endTransaction(marker: TransactionMarker): Promise<unknown> {
    const refusal = this.#refusal() ?? this.#replicaRefusal()
    if (refusal !== null) return Promise.reject(refusal)
    const outcome = this.partition.appendMarker(marker, this.#clock.nowMs())
    if (outcome.kind === 'failed') {
      return Promise.reject(this.#appendFailure(outcome.error, outcome.message))
    }
    this.#endOffset = outcome.lastOffset + 1
    this.#shard.replayTransactionEnd(marker.producerId, marker.isCommit)
    return new Promise((resolve, reject) => {
      if (this.partition.highWatermark >= this.#endOffset) resolve(null)
      else this.#held.hold(this.#endOffset, { resolve, reject }, null)
    })
  }

  /** Like `submit`, for a decision that no request waits for; after loading if necessary. */
  tell(decide: Decide<R, S>): void {
    if (this.#state === 'loading') this.#deferred.push(decide)
    if (this.#state === 'active') this.#apply(decide(this.#shard, this.#clock.nowMs()))
  }

  #apply(effects: ShardEffects<R>, transaction?: ProducerTransaction): void {
    const endOffset = this.#endOffset
    try {
      this.#appendAndReply(effects, transaction)
    } catch (error) {
      // The log may have records that the state in memory lacks: reload the shard.
      if (this.#endOffset !== endOffset) this.#env.clock.soon(() => this.#forget())
      throw error
    }
  }

  #appendAndReply(effects: ShardEffects<R>, transaction?: ProducerTransaction): void {
    const { records, replies } = effects
    if (records.length > 0) {
      const refusal = this.#append(records, transaction)
      if (refusal !== null) {
        this.#refuse(replies, refusal)
        return
      }
      const nowMs = this.#clock.nowMs()
      const producerId = transaction?.producerId ?? NO_PRODUCER_ID
      for (const record of records) this.#shard.replay(record, nowMs, producerId)
    }
    effects.afterReplay?.()
    const { highWatermark } = this.partition
    for (const reply of replies) {
      if (highWatermark >= this.#endOffset) this.#respond(reply)
      else this.#hold(reply)
    }
    this.#armTimer()
  }

  #refuse(requests: readonly { readonly requestId: number }[], error: KafkaError): void {
    for (const { requestId } of requests) this.#take(requestId)?.reject(error)
    this.#armTimer()
  }

  #respond({ requestId, response }: ShardReply): void {
    this.#take(requestId)?.resolve(response)
  }

  #hold({ requestId, response }: ShardReply): void {
    const waiting = this.#take(requestId)
    if (waiting !== undefined) this.#held.hold(this.#endOffset, waiting, response)
  }

  #take(requestId: number): Waiting | undefined {
    const waiting = this.#waiting.get(requestId)
    this.#waiting.delete(requestId)
    return waiting
  }

  /** Null if the records were appended. */
  #append(records: readonly R[], transaction?: ProducerTransaction): KafkaError | null {
    const { partition } = this
    const lack = this.#replicaRefusal()
    if (lack !== null) return lack
    const timestamp = this.#clock.nowMs()
    const options: RecordBatchOptions =
      transaction === undefined ? {} : { ...transaction, isTransactional: true }
    const guard = transaction?.guard ?? null
    let builder = new RecordBatchBuilder(options)
    let isFirst = true
    const encoded: RecordBytes[] | null = this.#memory === null ? null : []
    for (let index = 0; index < records.length; index++) {
      const record = records[index]
      assert(record !== undefined, 'record missing in a coordinator shard')
      const { key, value } = this.#kind.encode(record)
      encoded?.push({ key, value })
      builder.append({ timestamp, key, value })
      if (index < records.length - 1 && builder.sizeInBytes < MAX_BATCH_BYTES) continue
      const outcome = partition.appendAsLeader(builder.build(), 'coordinator', timestamp, guard)
      if (outcome.kind === 'failed') {
        const error = this.#appendFailure(outcome.error, outcome.message)
        // A part of the decision is in the log: reload the shard.
        if (!isFirst) this.#env.clock.soon(() => this.#forget())
        return error
      }
      this.#endOffset = outcome.lastOffset + 1
      isFirst = false
      builder = new RecordBatchBuilder(options)
    }
    for (const each of encoded ?? []) this.#memory?.note(each)
    return null
  }

  #replicaRefusal(): KafkaError | null {
    const lack = this.partition.checkInsyncReplicas()
    return lack === null ? null : this.#appendFailure(lack, lack)
  }

  #appendFailure(error: ErrorName, message: string): KafkaError {
    return failure(coordinatorError(error), `${this.#name}: ${message}`)
  }

  onHighWatermark(): void {
    this.#held.release(this.partition.highWatermark)
  }

  onAppendsLost(): void {
    this.#forget()
  }

  #forget(): void {
    if (this.#state === 'closed') return
    this.close()
    this.#onLost()
  }

  /** Drops the state, which the log still has. */
  close(): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#shard.close?.()
    this.#memory?.close()
    this.partition.watchers.removeListener(this)
    this.#timer?.cancel()
    this.#timer = null
    const error = failure('NOT_COORDINATOR', `${this.#name} has moved to another broker`)
    this.#held.rejectAll(error)
    for (const waiting of this.#waiting.values()) waiting.reject(error)
    this.#waiting.clear()
    for (const resolve of this.#loaders.splice(0)) resolve()
  }

  #armTimer(): void {
    if (this.#state !== 'active' || this.#isInGrace) return
    const deadlineMs = this.#shard.nextDeadlineMs()
    if (deadlineMs === this.#timerDeadlineMs) return
    // Keeps an earlier timer, which will find nothing due and arm the next one. That is cheaper
    // than moving it each time.
    if (this.#timer !== null && deadlineMs > this.#timerDeadlineMs) return
    this.#timer?.cancel()
    this.#timer = null
    this.#timerDeadlineMs = deadlineMs
    if (deadlineMs === Number.POSITIVE_INFINITY) return
    const delayMs = Math.max(deadlineMs - this.#clock.nowMs(), 0)
    this.#timer = this.#env.clock.after(delayMs, () => this.#onTimer())
  }

  #onTimer(): void {
    const lateMs = this.#clock.nowMs() - this.#timerDeadlineMs
    this.#isInGrace = lateMs > LATE_TIMER_MS
    if (this.#isInGrace) {
      // Members may have sent heartbeats during the pause: reads the sockets before removing them.
      this.#timerDeadlineMs = this.#clock.nowMs() + LATE_TIMER_GRACE_MS
      this.#timer = this.#env.clock.after(LATE_TIMER_GRACE_MS, () => this.#onTimer())
      return
    }
    this.#timer = null
    this.#timerDeadlineMs = Number.POSITIVE_INFINITY
    const endMs = this.#env.clock.monotonicMs() + MAX_EXPIRY_MS
    for (let count = 0; count < MAX_EXPIRIES_PER_TURN; count++) {
      const nowMs = this.#clock.nowMs()
      if (count > 0 && this.#env.clock.monotonicMs() > endMs) break
      if (this.#state !== 'active' || this.#shard.nextDeadlineMs() > nowMs) break
      this.#apply(this.#shard.expire(nowMs))
    }
    this.#armTimer()
  }
}

function failure(error: ErrorName, message: string): KafkaError {
  return new KafkaError(error, message)
}
