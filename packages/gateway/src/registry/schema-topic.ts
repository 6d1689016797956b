// The registry's topic: what it says is replayed into a RegistryState, and changed by one writer at a
// time in the whole cluster.
//
// Each change is a transaction under one transactional id. A node that begins to write fences the one
// that wrote before, reads to the end and only then decides: two nodes can never give one id to two
// schemas. Reads ask for the end of the topic first, so a client sees on any node what it was told by
// another.

import {
  alterConfigs,
  Cluster,
  type ClusterOptions,
  createTopics,
  describeConfigs,
  Fetcher,
  listOffsets,
  OFFSET_LATEST,
} from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import { KafkaError, RECORD_BATCH_HEADER_BYTES } from '@weir/protocol'
import { RegistryError, refusal } from './registry-error.ts'
import { checkRoom, MAX_CHANGE_BYTES } from './registry-room.ts'
import { RegistryState } from './registry-state.ts'
import type { RegistryRecord } from './registry-types.ts'
import { isFenced, TopicWriter } from './topic-writer.ts'

export const SCHEMAS_TOPIC = '_schemas'
const PARTITION = { topic: SCHEMAS_TOPIC, partition: 0 }
const COMPACT = 'compact'
const MAX_REPLICAS = 3
/** Between two looks whether records have arrived: the end may be a marker, which brings none. */
const POLL_MS = 50
const READ_LIMIT_MS = 30_000
const FRESH_MS = 1_000
/** A change is decided anew for so long while other nodes write. */
const CHANGE_LIMIT_MS = 30_000
/** Nodes that fence each other wait a random time, longer each time, so that one of them gets through. */
const FIRST_WAIT_MS = 100
const MAX_WAIT_MS = 3_000

export interface Decision<T> {
  readonly records: readonly RegistryRecord[]
  readonly response: T
}

export type Decide<T> = (state: RegistryState) => Decision<T> | Promise<Decision<T>>

/** The last record of the change that is being made. Only a committed one is ever read. */
interface WrittenRecord {
  readonly offset: number
  isRead: boolean
}

const NONE_WRITTEN: WrittenRecord = { offset: -1, isRead: false }

export class SchemaTopic {
  readonly #env: Env
  readonly #cluster: Cluster
  readonly #fetcher: Fetcher
  readonly #writer: TopicWriter
  #state = new RegistryState()
  /** Null: there was no topic. One that is deleted and made again has another id. */
  #topicId: string | null = null
  #lookedMs = Number.NEGATIVE_INFINITY
  /** The offset up to which the topic is replayed, exclusive. */
  #appliedOffset = 0
  /** When the topic was last read to its end. */
  #readMs = Number.NEGATIVE_INFINITY
  #reading: Promise<void> | null = null
  /** The next read, for those who came after the one that runs had asked for the end. */
  #nextReading: Promise<void> | null = null
  #changes: Promise<unknown> = Promise.resolve()
  #lastWritten: WrittenRecord = NONE_WRITTEN

  constructor(env: Env, options: ClusterOptions) {
    this.#env = env
    this.#cluster = new Cluster(env, options)
    this.#writer = new TopicWriter(this.#cluster, SCHEMAS_TOPIC)
    this.#fetcher = new Fetcher(this.#cluster, {
      isolationLevel: 'read_committed',
      onOutOfRange: 'earliest',
      maxWaitMs: POLL_MS,
    })
    this.#fetcher.assign([{ ...PARTITION, offset: 0 }])
  }

  close(): void {
    this.#fetcher.close()
    this.#cluster.close()
  }

  /** The state as far as it was read: for those who need not know the newest. */
  get replayed(): RegistryState {
    return this.#state
  }

  /**
   * The state for a look-up of something that, once there, never changes: `isThere` says whether the last
   * state has it. What was removed for good on another node is seen for a second longer.
   */
  async readFor(isThere: (state: RegistryState) => boolean): Promise<RegistryState> {
    const ageMs = this.#env.clock.monotonicMs() - this.#readMs
    if (ageMs < FRESH_MS && isThere(this.#state)) return this.#state
    return await this.read()
  }

  /** Everything that was committed before the call. Throws RegistryError. */
  async read(): Promise<RegistryState> {
    try {
      await this.#catchUp().catch((error: unknown) => {
        const isGone =
          error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
        if (!isGone) throw error
        // The topic was deleted after its metadata was fetched.
        this.#cluster.forgetTopic(SCHEMAS_TOPIC)
        return this.#catchUp()
      })
    } catch (error) {
      throw storeError(error)
    }
    return this.#state
  }

  /** Runs `decide` on the newest state and writes its records; one change at a time. */
  change<T>(decide: Decide<T>): Promise<T> {
    const changed = this.#changes.then(() => this.#change(decide))
    this.#changes = changed.catch(() => undefined)
    return changed
  }

  async #change<T>(decide: Decide<T>): Promise<T> {
    const { clock, random, log } = this.#env
    const deadlineMs = clock.monotonicMs() + CHANGE_LIMIT_MS
    let decided: { readonly response: T } | null = null
    this.#lastWritten = NONE_WRITTEN
    for (let waitMs = FIRST_WAIT_MS; ; waitMs = Math.min(MAX_WAIT_MS, waitMs * 2)) {
      try {
        await this.#createTopic()
        await this.#writer.begin()
        await this.#catchUp()
        // It was committed, and only the response to that was lost: decided again, a deletion would find nothing.
        if (decided !== null && this.#lastWritten.isRead) return decided.response
        this.#lastWritten = NONE_WRITTEN
        const { records, response } = await decide(this.#state)
        if (records.length === 0) return response
        checkRoom(this.#state, records)
        decided = { response }
        const endOffset = await this.#writer.write(records, end => {
          this.#lastWritten = { offset: end - 1, isRead: false }
        })
        // The response to a commit arrives before its records can be read.
        while (this.#appliedOffset < endOffset) {
          if (clock.monotonicMs() > deadlineMs) throw new KafkaError('REQUEST_TIMED_OUT')
          await this.#catchUp()
        }
        return response
      } catch (error) {
        if (error instanceof RegistryError) throw error
        this.#writer.forget()
        const isTooLarge = error instanceof KafkaError && error.errorName === 'MESSAGE_TOO_LARGE'
        if (isTooLarge) await this.#allowLargeChanges()
        const isOpen = isTooLarge || isFenced(error) || this.#lastWritten !== NONE_WRITTEN
        if (!isOpen || clock.monotonicMs() > deadlineMs) throw storeError(error)
        log.debug('another node is writing schemas or does not respond: trying again', {
          waitMs,
          error,
        })
        await clock.sleep(random.below(waitMs))
      }
    }
  }

  /** The topic keeps the cluster's limit until a change needs more. Throws RegistryError. */
  async #allowLargeChanges(): Promise<void> {
    const topic = { type: 'topic', name: SCHEMAS_TOPIC } as const
    const value = String(MAX_CHANGE_BYTES + RECORD_BATCH_HEADER_BYTES)
    try {
      await alterConfigs(this.#cluster, topic, [{ name: 'max.message.bytes', value }])
    } catch (error) {
      throw storeError(error)
    }
  }

  async #createTopic(): Promise<void> {
    this.#cluster.forgetTopic(SCHEMAS_TOPIC)
    if ((await this.#findTopic()) !== null) return
    await this.#cluster.refreshMetadata([])
    const replicationFactor = Math.min(MAX_REPLICAS, Math.max(1, this.#cluster.brokers.size))
    const configs = new Map([
      ['cleanup.policy', COMPACT],
      ['min.insync.replicas', replicationFactor === MAX_REPLICAS ? '2' : '1'],
    ])
    const topic = { name: SCHEMAS_TOPIC, partitionCount: 1, replicationFactor, configs }
    const [created] = await createTopics(this.#cluster, [topic])
    const error = created?.error ?? null
    if (error !== null && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error
  }

  /** The id of the topic, null if there is none. */
  async #findTopic(): Promise<string | null> {
    try {
      return (await this.#cluster.topic(SCHEMAS_TOPIC)).topicId
    } catch (error) {
      if (error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION')
        return null
      throw error
    }
  }

  /** Forgets everything if the topic is gone, or another one of this name. False if there is none. */
  async #followTopic(): Promise<boolean> {
    const topicId = await this.#findTopic()
    if (topicId !== this.#topicId) {
      this.#topicId = topicId
      this.#state = new RegistryState()
      this.#appliedOffset = 0
      this.#lastWritten = NONE_WRITTEN
      this.#fetcher.assign([])
      this.#fetcher.assign([{ ...PARTITION, offset: 0 }])
      if (topicId !== null) {
        this.#env.log.background(this.#keepAll(), 'checking how long schemas are kept')
      }
    }
    return topicId !== null
  }

  /** A topic that was copied here, or made by a client, may delete schemas for their age. */
  async #keepAll(): Promise<void> {
    const topic = { type: 'topic', name: SCHEMAS_TOPIC } as const
    const name = 'cleanup.policy'
    const { entries } = await describeConfigs(this.#cluster, topic, { names: [name] })
    const before = entries[0]?.value ?? COMPACT
    if (before === COMPACT) return
    await alterConfigs(this.#cluster, topic, [{ name, value: COMPACT }])
    const fields = { topic: SCHEMAS_TOPIC, before }
    this.#env.log.warn(
      'changed the schemas topic to compaction, because retention would have deleted schemas',
      fields,
    )
  }

  /** A read that is under way may have asked for the end too early: the next one serves all who wait. */
  #catchUp(): Promise<void> {
    if (this.#reading === null) {
      this.#reading = this.#readToEnd().finally(() => {
        this.#reading = null
      })
      return this.#reading
    }
    this.#nextReading ??= this.#reading
      .catch(() => undefined)
      .then(() => {
        this.#nextReading = null
        return this.#catchUp()
      })
    return this.#nextReading
  }

  async #readToEnd(): Promise<void> {
    const { clock } = this.#env
    const startMs = clock.monotonicMs()
    if (startMs - this.#lookedMs > FRESH_MS) {
      this.#cluster.forgetTopic(SCHEMAS_TOPIC)
      this.#lookedMs = startMs
    }
    if (!(await this.#followTopic())) return
    const query = { ...PARTITION, timestamp: OFFSET_LATEST }
    const [latest] = await listOffsets(this.#cluster, [query], { isolationLevel: 'read_committed' })
    if (latest?.value === null || latest === undefined)
      throw latest?.error ?? new Error('the end offset of the topic is unavailable')
    const deadlineMs = startMs + READ_LIMIT_MS
    while (this.#appliedOffset < latest.value.offset) {
      const records = await this.#fetcher.poll(POLL_MS)
      for (const { key, value, offset } of records) {
        if (offset === this.#lastWritten.offset) this.#lastWritten.isRead = true
        if (key !== null) this.#state.apply(String(key), value === null ? null : String(value))
      }
      this.#appliedOffset = this.#fetcher.positions()[0]?.offset ?? 0
      if (clock.monotonicMs() > deadlineMs) {
        throw new KafkaError('REQUEST_TIMED_OUT', `${SCHEMAS_TOPIC} could not be read in time`)
      }
    }
    this.#readMs = startMs
  }
}

function storeError(error: unknown): RegistryError {
  if (error instanceof RegistryError) return error
  const isTimeout = error instanceof KafkaError && error.errorName === 'REQUEST_TIMED_OUT'
  const what = `the schemas cannot be read or written: ${errorMessage(error)}`
  return refusal(isTimeout ? 'store timed out' : 'store failed', what)
}
