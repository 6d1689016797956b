// Reads the assigned partitions: sends one fetch at a time to each leader, and buffers responses
// until `poll`.
//
// Invariants: a partition with buffered records is not fetched again. If a partition was revoked or
// repositioned during a fetch, its response is dropped, which is detected by the new position
// object.
import { ownTurn, ZERO_UUID } from '@weir/core'
import { type Decoded, type ErrorName, errorName, fetchApi, KafkaError } from '@weir/protocol'
import {
  type IsolationLevel,
  isolationCode,
  listOffsets,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
} from './admin/offsets.ts'
import { Backoff } from './backoff.ts'
import type { Cluster, TopicInfo } from './cluster.ts'
import { errorOf, isPassing } from './errors.ts'
import { type ConsumerRecord, type DecodeLimits, decodeFetched } from './fetch-decoder.ts'
import { groupByTopic, partitionKey, type TopicPartition } from './topic-partition.ts'

export interface FetcherOptions {
  readonly maxWaitMs?: number
  readonly minBytes?: number
  readonly maxBytes?: number
  readonly partitionMaxBytes?: number
  readonly isolationLevel?: IsolationLevel
  /** What to do if the position is outside the log; 'none' throws OFFSET_OUT_OF_RANGE. */
  readonly onOutOfRange?: 'earliest' | 'latest' | 'none'
  /** For a fetcher inside a node: bounds the records of each response, and reports their memory. */
  readonly decodeLimits?: (DecodeLimits & { readonly onDecoded: (bytes: number) => void }) | null
}

interface Position extends TopicPartition {
  /** The next offset to fetch. */
  offset: number
  /** The next offset that `poll` has not returned yet. */
  consumedOffset: number
  /** From the latest response; -1 before the first one. */
  highWatermark: number
  readonly buffered: ConsumerRecord[]
  /** Null before the first fetch. */
  topicId: string | null
}

/** A partition and the offset to start at. */
export interface StartPosition extends TopicPartition {
  readonly offset: number
}

const FIRST_VERSION_WITH_IDS = 13
/** Needed for leader epochs in requests and zstd batches in responses. */
const FIRST_USABLE_VERSION = 10
const WAIT_GRACE_MS = 10_000

export class Fetcher {
  readonly #cluster: Cluster
  readonly #options: Required<FetcherOptions>
  readonly #positions = new Map<string, Position>()
  /** Leaders with a request in flight. */
  readonly #busyLeaders = new Set<number>()
  /** Topics whose partition leaders are being looked up. */
  readonly #searchedTopics = new Set<string>()
  readonly #backoff: Backoff
  /** Wakes the waiting `poll`. */
  #tellNews: (() => void) | null = null
  /** Set to make the running `poll` return. */
  #isWoken = false
  #failure: Error | null = null
  /** Temporary errors since the last good response. */
  #trouble: { readonly error: Error; readonly sinceMs: number } | null = null
  #isClosed = false

  constructor(cluster: Cluster, options: FetcherOptions = {}) {
    this.#cluster = cluster
    this.#backoff = new Backoff(cluster.env)
    this.#options = {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 50 * 1024 * 1024,
      partitionMaxBytes: 1024 * 1024,
      isolationLevel: 'read_uncommitted',
      onOutOfRange: 'none',
      decodeLimits: null,
      ...options,
    }
  }

  /** Replaces the assignment. Partitions that stay keep their position. */
  assign(partitions: readonly StartPosition[]): void {
    const kept = new Map(partitions.map(partition => [partitionKey(partition), partition]))
    for (const key of this.#positions.keys()) if (!kept.has(key)) this.#positions.delete(key)
    for (const [key, { topic, partition, offset }] of kept) {
      if (this.#positions.has(key)) continue
      this.#positions.set(key, {
        topic,
        partition,
        offset,
        consumedOffset: offset,
        highWatermark: -1,
        buffered: [],
        topicId: null,
      })
    }
  }

  /** Continues at other offsets in assigned partitions. Others are ignored. */
  seek(positions: readonly StartPosition[]): void {
    const moved = positions.filter(position => this.#positions.has(partitionKey(position)))
    for (const position of moved) this.#positions.delete(partitionKey(position))
    this.assign([...this.positions(), ...moved])
  }

  /** The partitions, each with the offset after the last record that `poll` returned. */
  positions(): { topic: string; partition: number; offset: number; highWatermark: number }[] {
    return [...this.#positions.values()].map(
      ({ topic, partition, consumedOffset, highWatermark }) => ({
        topic,
        partition,
        offset: consumedOffset,
        highWatermark,
      }),
    )
  }

  /** Returns records as soon as there are any, or none after `timeoutMs` or `wakeUp`. */
  async poll(timeoutMs: number): Promise<ConsumerRecord[]> {
    const { clock } = this.#cluster.env
    const deadlineMs = clock.monotonicMs() + timeoutMs
    this.#isWoken = false
    for (;;) {
      this.#throwFailure()
      const records = this.#takeBuffered()
      if (records.length > 0 || this.#isWoken || this.#isClosed) return records
      this.#startFetches()
      const waitMs = deadlineMs - clock.monotonicMs()
      if (waitMs <= 0) return []
      await this.#waitForNews(waitMs)
    }
  }

  /** Makes the running `poll` return. The next one waits again. */
  wakeUp(): void {
    this.#isWoken = true
    this.#tellNews?.()
  }

  /** The current temporary error and its duration; null if the last response was good. */
  trouble(): { error: Error; forMs: number } | null {
    if (this.#trouble === null) return null
    const { error, sinceMs } = this.#trouble
    return { error, forMs: this.#cluster.env.clock.monotonicMs() - sinceMs }
  }

  close(): void {
    this.#isClosed = true
    this.#positions.clear()
    this.wakeUp()
  }

  #throwFailure(): void {
    const failure = this.#failure
    this.#failure = null
    if (failure !== null) throw failure
  }

  async #waitForNews(waitMs: number): Promise<void> {
    await new Promise<void>(resolve => {
      const timer = this.#cluster.env.clock.after(waitMs, resolve)
      this.#tellNews = () => {
        timer.cancel()
        resolve()
      }
    })
    this.#tellNews = null
  }

  #takeBuffered(): ConsumerRecord[] {
    const taken: ConsumerRecord[] = []
    for (const position of this.#positions.values()) {
      if (position.buffered.length === 0) {
        position.consumedOffset = position.offset
        continue
      }
      for (const record of position.buffered) taken.push(record)
      position.buffered.length = 0
      position.consumedOffset = position.offset
    }
    return taken
  }

  /** Sends a fetch to every idle leader that has partitions to read. */
  #startFetches(): void {
    const { log } = this.#cluster.env
    const byLeader = new Map<number, Position[]>()
    for (const position of this.#positions.values()) {
      if (position.buffered.length > 0) continue
      const { topic, partition } = position
      const leaderId = this.#cluster.cachedTopic(topic)?.partitions[partition]?.leaderId ?? -1
      if (leaderId < 0) {
        if (this.#searchedTopics.has(topic)) continue
        this.#searchedTopics.add(topic)
        log.background(this.#findLeaders(topic), 'search for leaders')
      } else if (!this.#busyLeaders.has(leaderId)) {
        const list = byLeader.get(leaderId) ?? []
        list.push(position)
        byLeader.set(leaderId, list)
      }
    }
    for (const [leaderId, positions] of byLeader) {
      this.#busyLeaders.add(leaderId)
      log.background(this.#fetchFrom(leaderId, positions), 'fetch')
    }
  }

  /** Runs independently of `poll`, whose timeout may be shorter than the retries. */
  async #findLeaders(topic: string): Promise<void> {
    try {
      if (this.#cluster.cachedTopic(topic) !== undefined) {
        // The topic is known, but a partition has no leader. It may get one soon.
        await this.#backoff.wait()
        this.#cluster.forgetTopic(topic)
      }
      await this.#cluster.topic(topic)
    } catch (error) {
      if (!this.#isClosed) this.#failure = error instanceof Error ? error : new Error(String(error))
    } finally {
      this.#searchedTopics.delete(topic)
      this.#tellNews?.()
    }
  }

  async #fetchFrom(leaderId: number, positions: readonly Position[]): Promise<void> {
    try {
      await this.#fetchOnce(leaderId, positions)
      this.#backoff.reset()
      this.#trouble = null
    } catch (error) {
      if (this.#isClosed) return
      if (error instanceof Error && isPassing(error)) {
        const sinceMs = this.#trouble?.sinceMs ?? this.#cluster.env.clock.monotonicMs()
        this.#trouble = { error, sinceMs }
        for (const position of positions) this.#cluster.forgetTopic(position.topic)
        // Other partitions in the same response may have records.
        this.#tellNews?.()
        await this.#backoff.wait()
      } else {
        this.#failure = error instanceof Error ? error : new Error(String(error))
      }
    } finally {
      this.#busyLeaders.delete(leaderId)
      this.#tellNews?.()
    }
  }

  async #fetchOnce(leaderId: number, positions: readonly Position[]): Promise<void> {
    const topics: { topic: TopicInfo; positions: Position[] }[] = []
    for (const [name, list] of groupByTopic(positions)) {
      const topic = await this.#cluster.topic(name)
      for (const position of list) followTopic(position, topic)
      topics.push({ topic, positions: list })
    }
    const hasIds = topics.every(({ topic }) => topic.topicId !== ZERO_UUID)
    const connection = await this.#cluster.connectionToLeader(leaderId, 'fetch')
    const version = connection.versionOf(fetchApi, {
      minVersion: FIRST_USABLE_VERSION,
      maxVersion: hasIds ? fetchApi.maxVersion : FIRST_VERSION_WITH_IDS - 1,
    })
    const { maxWaitMs, minBytes, maxBytes, partitionMaxBytes, isolationLevel } = this.#options
    const answer = await connection.requestAt(
      fetchApi,
      version,
      {
        maxWaitMs,
        minBytes,
        maxBytes,
        isolationLevel: isolationCode(isolationLevel),
        topics: topics.map(({ topic, positions: list }) => ({
          ...(version >= FIRST_VERSION_WITH_IDS
            ? { topicId: topic.topicId }
            : { topic: topic.name }),
          partitions: list.map(position => ({
            partition: position.partition,
            currentLeaderEpoch: topic.partitions[position.partition]?.leaderEpoch ?? -1,
            fetchOffset: position.offset,
            partitionMaxBytes,
          })),
        })),
      },
      maxWaitMs + WAIT_GRACE_MS,
    )
    const error = errorOf(answer.errorCode, 'fetch')
    if (error !== null) throw error
    const names = new Map(topics.map(({ topic }) => [topic.topicId, topic.name]))
    // A partition that always fails must not block the ones after it.
    const failures: unknown[] = []
    const limits = this.#options.decodeLimits
    let room = limits?.maxBytes ?? Number.POSITIVE_INFINITY
    for (const topic of answer.responses) {
      const name = topic.topic === '' ? names.get(topic.topicId) : topic.topic
      if (name === undefined) continue
      for (const partition of topic.partitions) {
        if (room <= 0) break
        if (limits !== null && partition.records?.length) await ownTurn(this.#cluster.env.clock)
        try {
          room -= await this.#onPartition(name, partition, positions)
        } catch (error) {
          failures.push(error)
        }
      }
    }
    if (failures.length > 0) throw failures[0]
  }

  async #onPartition(
    topic: string,
    answer: Decoded<typeof fetchApi.response>['responses'][number]['partitions'][number],
    asked: readonly Position[],
  ): Promise<number> {
    const key = partitionKey({ topic, partition: answer.partitionIndex })
    const position = this.#positions.get(key)
    // The partition was revoked or repositioned during the fetch.
    if (position === undefined || !asked.includes(position)) return 0
    if (answer.errorCode !== 0) {
      await this.#onPartitionError(position, errorName(answer.errorCode))
      return 0
    }
    const fetched = decodeFetched(
      {
        topic,
        partition: position.partition,
        fetchOffset: position.offset,
        records: answer.records,
        abortedTransactions:
          this.#options.isolationLevel === 'read_committed' ? answer.abortedTransactions : null,
      },
      this.#options.decodeLimits,
    )
    position.highWatermark = answer.highWatermark
    position.offset = fetched.nextOffset
    for (const record of fetched.records) position.buffered.push(record)
    if (!fetched.memoryBytes) return 0
    // The partitions that a limit has left out come first in the next fetch.
    this.#positions.delete(key)
    this.#positions.set(key, position)
    this.#options.decodeLimits?.onDecoded(fetched.memoryBytes)
    return fetched.memoryBytes
  }

  async #onPartitionError(position: Position, name: ErrorName): Promise<void> {
    const { topic, partition } = position
    const error = new KafkaError(
      name,
      `${name} at offset ${position.offset} of ${topic}-${partition}`,
    )
    const policy = this.#options.onOutOfRange
    if (name === 'OFFSET_OUT_OF_RANGE' && policy !== 'none') {
      const timestamp = policy === 'earliest' ? OFFSET_EARLIEST : OFFSET_LATEST
      const query = { topic, partition, timestamp }
      const [outcome] = await listOffsets(this.#cluster, [query], this.#options)
      if (outcome?.value === null || outcome === undefined) throw outcome?.error ?? error
      position.offset = outcome.value.offset
      position.consumedOffset = outcome.value.offset
      return
    }
    throw error
  }
}

/** Of a topic that was deleted and made again nothing has been read. */
function followTopic(position: Position, { topicId }: TopicInfo): void {
  if (position.topicId !== null && position.topicId !== topicId) {
    position.offset = 0
    position.consumedOffset = 0
  }
  position.topicId = topicId
}
