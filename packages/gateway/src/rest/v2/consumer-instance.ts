// One consumer of the v2 API: a member of a group with subscribed topics, or a reader of partitions that it
// was given. Its requests run one after the other.

import {
  Cluster,
  type ConsumerRecord,
  commitGroupOffsets,
  Fetcher,
  type FetcherOptions,
  fetchGroupOffsets,
  GroupConsumer,
  listOffsets,
  listTopics,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  partitionKey,
  type StartPosition,
  type TopicPartition,
} from '@weir/client'
import { MEMORY_PER_BODY_BYTE, type MemoryClaim, type Net, scaledToHeap } from '@weir/core'
import { matchesPattern } from '@weir/schemas'
import type { User } from '../../access/users.ts'
import { badRequest, RestError, restErrorOf } from '../rest-error.ts'
import type { ConsumerBuffers } from './consumer-buffers.ts'
import type { Format } from './formats.ts'

export interface ConsumerSettings {
  readonly format: Format
  readonly startAt: 'earliest' | 'latest'
  readonly commitsAlone: boolean
}

export interface PollLimits {
  readonly timeoutMs: number
  readonly maxBytes: number
  /** Aborted when the client is gone. */
  readonly signal: AbortSignal
  readonly memory: MemoryClaim
}

type Source =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'topics'
      readonly topics: readonly string[]
      readonly consumer: GroupConsumer
    }
  | { readonly kind: 'partitions'; readonly fetcher: Fetcher }

const EXCLUSIVE = 40903
const RECORD_OVERHEAD_BYTES = 50
/** @limit REST Proxy | Decompressed batch that a v2 consumer reads | bytes | The request gets status 413, which names the offset to continue at. With a heap below 2 GiB the limit is lower, down to 16 MiB. */
export const MAX_BATCH_BYTES = 256 * 1024 * 1024
const LEAST_BATCH_BYTES = 16 * 1024 * 1024
const MAX_SHOWN_BYTES = 16 * 1024 * 1024
const FETCH_BYTES = 2 * 1024 * 1024
const DECODED_BYTES = 8 * 1024 * 1024
/** The memory for parsed JSON, per byte of a record. */
const MEMORY_PER_JSON_BYTE = 64

export class ConsumerInstance {
  readonly principal: string
  readonly settings: ConsumerSettings
  usedMs: number
  /** Its own: the user's connections may be closed before it. */
  readonly #cluster: Cluster
  readonly #groupId: string
  /** Of the user's newest log-in: an older one may have a password that was changed. */
  #net: Net
  #source: Source = { kind: 'none' }
  /** Records that were fetched and did not fit into the last response. */
  #left: ConsumerRecord[] = []
  readonly #buffers: ConsumerBuffers
  #isShowing = false
  #running = 0
  #isClosing = false
  #last: Promise<unknown> = Promise.resolve()

  constructor(
    { principal, cluster }: User,
    groupId: string,
    settings: ConsumerSettings,
    buffers: ConsumerBuffers,
  ) {
    this.#buffers = buffers
    this.principal = principal
    this.#groupId = groupId
    this.settings = settings
    this.#net = cluster.env.net
    const net: Net = {
      listen: (options, onSocket) => this.#net.listen(options, onSocket),
      connect: options => this.#net.connect(options),
    }
    this.#cluster = new Cluster(
      { ...cluster.env, net },
      { bootstrap: cluster.bootstrap, clientId: 'weir-rest' },
    )
    this.usedMs = cluster.env.clock.monotonicMs()
  }

  /** Its user has made a request, perhaps after another log-in. */
  usedBy({ cluster }: User): void {
    this.#net = cluster.env.net
    this.usedMs = cluster.env.clock.monotonicMs()
  }

  get isBusy(): boolean {
    return this.#running > 0
  }

  get #fetchLimits(): FetcherOptions {
    const onDecoded = (bytes: number) => this.#buffers.add(this, bytes)
    const maxBatchBytes = scaledToHeap(this.#cluster.env, LEAST_BATCH_BYTES, MAX_BATCH_BYTES)
    // The v2 API shows no headers.
    const decodeLimits = { maxBytes: DECODED_BYTES, maxBatchBytes, maxHeaders: 0, onDecoded }
    return { maxBytes: FETCH_BYTES, decodeLimits }
  }

  /** Forgets the records that were fetched and not returned, so that they are fetched again. */
  dropBuffered(): boolean {
    if (this.#isShowing) return false
    if (this.#source.kind === 'none') return true
    const reader = this.#source.kind === 'topics' ? this.#source.consumer : this.#source.fetcher
    const first = new Map(this.#left.toReversed().map(each => [partitionKey(each), each.offset]))
    reader.seek(
      reader
        .positions()
        .map(each => ({ ...each, offset: first.get(partitionKey(each)) ?? each.offset })),
    )
    this.#left = []
    return true
  }

  /** Runs one request after the other. */
  async #alone<T>(run: () => Promise<T>): Promise<T> {
    this.#running++
    const result = this.#last.then(run)
    this.#last = result.catch(() => undefined)
    try {
      return await result
    } finally {
      this.#running--
      this.usedMs = this.#cluster.env.clock.monotonicMs()
    }
  }

  get topics(): readonly string[] {
    return this.#source.kind === 'topics' ? this.#source.topics : []
  }

  get partitions(): readonly TopicPartition[] {
    if (this.#source.kind === 'topics') return this.#source.consumer.assignment
    return this.#source.kind === 'partitions' ? this.#source.fetcher.positions() : []
  }

  async subscribe(topics: readonly string[]): Promise<void> {
    await this.#alone(async () => {
      if (this.#source.kind === 'partitions') throw exclusive()
      await this.#end()
      const consumer = new GroupConsumer(this.#cluster, {
        ...this.#fetchLimits,
        groupId: this.#groupId,
        topics,
        startAt: this.settings.startAt,
        commitsOnRebalance: this.settings.commitsAlone,
      })
      this.#source = { kind: 'topics', topics, consumer }
    })
  }

  /** To the topics that match now. Throws RestError. */
  async subscribeTo(pattern: string): Promise<void> {
    const topics = await listTopics(this.#cluster)
    // As in Kafka's consumers, no pattern means the topics of the brokers themselves.
    const matching = topics
      .filter(({ isInternal }) => !isInternal)
      .map(({ name }) => name)
      .filter(name => matchesPattern(`^(?:${pattern})$`, name) === true)
    if (matching.length === 0) throw badRequest('no topic matches topic_pattern')
    await this.subscribe(matching)
  }

  async unsubscribe(): Promise<void> {
    await this.#alone(() => this.#end())
  }

  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#alone(async () => {
      if (this.#source.kind === 'topics') throw exclusive()
      const committed = await this.committed(partitions)
      const known = new Map(committed.map(each => [partitionKey(each), each]))
      const missing = partitions.filter(each => !known.has(partitionKey(each)))
      const starts = await this.#ends(missing, this.settings.startAt)
      const onOutOfRange = this.settings.startAt
      if (this.#source.kind === 'none') {
        this.#source = {
          kind: 'partitions',
          fetcher: new Fetcher(this.#cluster, { ...this.#fetchLimits, onOutOfRange }),
        }
      }
      if (this.#source.kind !== 'partitions') return
      this.#source.fetcher.assign([...committed, ...starts])
      const assigned = new Set(partitions.map(partitionKey))
      this.#left = this.#left.filter(record => assigned.has(partitionKey(record)))
    })
  }

  async #ends(
    partitions: readonly TopicPartition[],
    where: 'earliest' | 'latest',
  ): Promise<StartPosition[]> {
    const timestamp = where === 'earliest' ? OFFSET_EARLIEST : OFFSET_LATEST
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }))
    const found = await listOffsets(this.#cluster, queries)
    return found.map(({ request: { topic, partition }, value, error }) => {
      if (value === null) throw error
      return { topic, partition, offset: value.offset }
    })
  }

  /**
   * Records up to the limit as `show` makes them, or none. What the last call returned counts as processed.
   * A record that cannot be shown stays the next one, and so do all if the client is gone.
   */
  async poll(
    { timeoutMs, maxBytes, signal, memory }: PollLimits,
    show: (record: ConsumerRecord) => Promise<Buffer[]>,
  ): Promise<readonly Buffer[][]> {
    return await this.#alone(async () => {
      if (signal.aborted) return []
      if (this.#source.kind === 'none') {
        throw new RestError(400, 400, 'subscribe to topics or assign partitions first')
      }
      if (this.settings.commitsAlone) await this.#commitRead()
      if (this.#left.length === 0) {
        const reader = this.#source.kind === 'topics' ? this.#source.consumer : this.#source.fetcher
        const wakeUp = () => reader.wakeUp()
        signal.addEventListener('abort', wakeUp, { once: true })
        this.#left = await reader.poll(signal.aborted || this.#isClosing ? 0 : timeoutMs)
        signal.removeEventListener('abort', wakeUp)
      }
      const largest = this.#left.reduce((most, record) => Math.max(most, sizeOf(record)), 0)
      const parsedBytes = this.settings.format === 'binary' ? 0 : largest * MEMORY_PER_JSON_BYTE
      const heldBytes = this.#left.length === 0 ? 0 : this.#buffers.bytesOf(this)
      await memory.take(heldBytes * MEMORY_PER_BODY_BYTE + parsedBytes)
      this.#isShowing = true
      try {
        const shown = await this.#show(maxBytes, show)
        if (signal.aborted) return []
        this.#left.splice(0, shown.length)
        if (shown.length > 0 && this.#left.length === 0) this.#buffers.release(this, heldBytes)
        return shown
      } finally {
        this.#isShowing = false
        memory.give(parsedBytes)
      }
    })
  }

  async #show(
    maxBytes: number,
    show: (record: ConsumerRecord) => Promise<Buffer[]>,
  ): Promise<Buffer[][]> {
    let bytes = 0
    let shownBytes = 0
    const shown: Buffer[][] = []
    for (const record of this.#left) {
      bytes += sizeOf(record)
      // One record is always returned, however large it is. Data with a schema can grow a lot as JSON.
      if (shown.length > 0 && (bytes > maxBytes || shownBytes > MAX_SHOWN_BYTES)) break
      try {
        const line = await show(record)
        shown.push(line)
        for (const piece of line) shownBytes += piece.length
      } catch (error) {
        // The next call says what is wrong with it.
        if (shown.length > 0) break
        throw failureAt(record, error)
      }
    }
    return shown
  }

  /** Everything that was returned. */
  async commit(): Promise<void> {
    await this.#alone(() => this.#commitRead())
  }

  async #commitRead(): Promise<void> {
    if (this.#source.kind === 'topics') await this.#source.consumer.commit(this.#left)
    else if (this.#source.kind === 'partitions') {
      const first = new Map(this.#left.toReversed().map(each => [partitionKey(each), each.offset]))
      const offsets = this.#source.fetcher.positions().map(({ topic, partition, offset }) => {
        return { topic, partition, offset: first.get(partitionKey({ topic, partition })) ?? offset }
      })
      await this.#commitAt(offsets)
    }
  }

  async #commitAt(offsets: readonly StartPosition[]): Promise<void> {
    if (offsets.length === 0) return
    if (this.#source.kind === 'topics') {
      await this.#source.consumer.commitAt(offsets)
      return
    }
    for (const { error } of await commitGroupOffsets(this.#cluster, this.#groupId, offsets)) {
      if (error !== null) throw error
    }
  }

  /** Offsets of the next records to read. */
  async commitOffsets(offsets: readonly StartPosition[]): Promise<void> {
    await this.#alone(() => this.#commitAt(offsets))
  }

  async committed(partitions: readonly TopicPartition[]) {
    return await fetchGroupOffsets(this.#cluster, this.#groupId, partitions, { isStable: true })
  }

  async seek(positions: readonly StartPosition[]): Promise<void> {
    await this.#alone(async () => this.#seek(positions))
  }

  async seekTo(where: 'earliest' | 'latest', partitions: readonly TopicPartition[]): Promise<void> {
    await this.#alone(async () => this.#seek(await this.#ends(partitions, where)))
  }

  #seek(positions: readonly StartPosition[]): void {
    const assigned = new Set(this.partitions.map(partitionKey))
    const stranger = positions.find(each => !assigned.has(partitionKey(each)))
    if (stranger !== undefined) {
      throw badRequest(`${stranger.topic}-${stranger.partition} is not assigned to this consumer`)
    }
    const moved = new Set(positions.map(partitionKey))
    this.#left = this.#left.filter(record => !moved.has(partitionKey(record)))
    if (this.#source.kind === 'topics') this.#source.consumer.seek(positions)
    else if (this.#source.kind === 'partitions') this.#source.fetcher.seek(positions)
  }

  async close(): Promise<void> {
    // Nobody needs what a running request waits for.
    this.#isClosing = true
    if (this.#source.kind === 'topics') this.#source.consumer.wakeUp()
    else if (this.#source.kind === 'partitions') this.#source.fetcher.wakeUp()
    await this.#alone(() => this.#end()).finally(() => this.#cluster.close())
  }

  async #end(): Promise<void> {
    const source = this.#source
    if (source.kind !== 'none' && this.settings.commitsAlone) {
      // Records that are not committed are read again.
      await this.#commitRead().catch(() => undefined)
    }
    this.#source = { kind: 'none' }
    this.#left = []
    this.#buffers.clear(this)
    if (source.kind === 'topics') await source.consumer.close()
    else if (source.kind === 'partitions') source.fetcher.close()
  }
}

function sizeOf({ key, value }: ConsumerRecord): number {
  return RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
}

function failureAt({ topic, partition, offset }: ConsumerRecord, error: unknown): unknown {
  const known = restErrorOf(error)
  if (known === null) return error
  const message = `${topic}-${partition} at offset ${offset}: ${known.message}. To skip it, seek past it`
  return new RestError(known.status, known.code, message)
}

function exclusive(): RestError {
  return new RestError(
    409,
    EXCLUSIVE,
    'a consumer cannot both subscribe to topics and assign partitions',
  )
}
