// Follows all partitions that one other broker leads: one connection, one fetch in flight, one
// incremental session. The next fetch is sent when everything from the last one is written, because
// the leader counts the fetch offset as an acknowledgement.
//
// Invariants: a response counts only for the partition and leader epoch that requested it; a failed
// partition leaves the session until its pause ends, so nothing loops without a delay; at most one
// response is in memory.

import { Connection } from '@weir/client'
import { BufferPool, type Env, errorMessage, type Timer } from '@weir/core'
import { apiVersionsApi, errorName, type FetchResponse, fetchApi } from '@weir/protocol'
import { type FollowedPartition, firstDamage } from './followed-partition.ts'
import { FollowerSession } from './follower-session.ts'
import type { FetchSource, PartitionAnswer, PartitionApplier } from './partition-applier.ts'
import type { ReplicationLinks } from './replication-links.ts'

const FETCH_VERSION = 17
/** The first pause after a failed attempt, doubled up to replica.fetch.backoff.ms. */
const FIRST_BACKOFF_MS = 10
/**
 * The maximum number of partitions in one request, so that after a failover of many the others are
 * served in between.
 */
const MAX_NAMED = 2_000
/**
 * A leader without power does not respond, and may be back before the failure is noticed otherwise.
 */
const CONNECT_TIMEOUT_MS = 1_000
/**
 * The leader may also lose power right after it accepted the connection; a busy one is only late.
 */
const HANDSHAKE_TIMEOUT_MS = 3_000
/** The interval of checks until this broker has an epoch. */
const REGISTRATION_MS = 20
/** Enough for the default of replica.fetch.response.max.bytes. */
const MAX_REUSED_BYTES = 16 * 1024 * 1024
/** Memory that no response has needed for this long is freed. */
const TRIM_MS = 5_000

export interface FetcherOptions {
  readonly nodeId: number
  readonly leaderId: number
  readonly links: ReplicationLinks
  readonly applier: PartitionApplier
  /** Whether the partition may not be fetched now because of replication throttles. */
  readonly isThrottled: (followed: FollowedPartition) => boolean
}

export class ReplicaFetcher implements FetchSource {
  readonly #env: Env
  readonly #options: FetcherOptions
  readonly #session = new FollowerSession()
  readonly #byTopicId = new Map<string, Map<number, FollowedPartition>>()
  /** Partitions that the next request has to name or check. */
  readonly #pending = new Set<FollowedPartition>()
  /** With new memory for each response, the garbage collector would take a third of a follower's time. */
  readonly #pool = new BufferPool(MAX_REUSED_BYTES * 1.5)
  #trimmedMs = 0
  #count = 0
  #connection: Connection | null = null
  #isRunning = false
  #isFetching = false
  #hasKicked = false
  #isClosed = false
  #failureCount = 0
  /** The number of partitions with unwritten records. */
  #writingCount = 0
  #onWritten: (() => void) | null = null
  #onWake: (() => void) | null = null
  #wakeTimer: Timer | null = null

  constructor(env: Env, options: FetcherOptions) {
    this.#env = env
    this.#options = options
  }

  get size(): number {
    return this.#count
  }

  add(followed: FollowedPartition): void {
    const { topicId, partition } = followed
    let partitions = this.#byTopicId.get(topicId)
    if (partitions === undefined) {
      partitions = new Map()
      this.#byTopicId.set(topicId, partitions)
    }
    if (!partitions.has(partition.partitionIndex)) this.#count++
    partitions.set(partition.partitionIndex, followed)
    const checkAgain = () => {
      followed.damagedFrom = firstDamage(partition)
      this.changed(followed)
    }
    partition.setFollowerListener({
      onFollowerWritten: () => this.#onFollowerWritten(followed),
      onFollowerDamaged: checkAgain,
      onFollowerCut: checkAgain,
    })
    this.changed(followed)
    this.#start()
  }

  remove(followed: FollowedPartition): void {
    const { topicId, partition } = followed
    const partitions = this.#byTopicId.get(topicId)
    if (partitions?.get(partition.partitionIndex) === followed) {
      partitions.delete(partition.partitionIndex)
      this.#count--
      if (partitions.size === 0) this.#byTopicId.delete(topicId)
    }
    followed.isGone = true
    partition.setFollowerListener(null)
    this.#pending.delete(followed)
    this.#session.forget(followed)
    this.#written(followed)
    if (this.#count === 0) {
      // Does not wait for a leader that may be gone.
      this.#disconnect()
      this.#wake()
    }
  }

  /** The next fetch has to report something about the partition to the leader. */
  changed(followed: FollowedPartition): void {
    if (followed.isGone) return
    this.#pending.add(followed)
    this.#wake()
    // A fetch that waits on the leader would delay this. A second request after it makes the leader
    // respond.
    if (this.#isFetching) this.#kick()
  }

  close(): void {
    this.#isClosed = true
    this.#disconnect()
    this.#wake()
    this.#onWritten?.()
  }

  /** The connection to the leader, for requests other than fetches; null if there is none. */
  get connection(): Connection | null {
    return this.#connection
  }

  /** Makes the leader respond to a waiting fetch. */
  #kick(): void {
    const connection = this.#connection
    if (this.#hasKicked || connection === null || !connection.isOpen) return
    this.#hasKicked = true
    const answer = connection
      .request(apiVersionsApi, { clientSoftwareName: 'weir', clientSoftwareVersion: '1' })
      .catch(() => undefined)
    this.#env.log.background(answer, 'waking a waiting fetch')
  }

  /** Ends the waiting fetch, for a request that follows it. */
  hurry(): void {
    if (this.#isFetching) this.#kick()
  }

  #start(): void {
    if (this.#isRunning || this.#isClosed) return
    this.#isRunning = true
    const { leaderId } = this.#options
    this.#env.log.background(this.#run(), `replication from broker ${leaderId}`)
  }

  async #run(): Promise<void> {
    while (!this.#isClosed && this.#count > 0) {
      if (this.#options.links.brokerEpoch() < 0) {
        await this.#restFully(REGISTRATION_MS)
        continue
      }
      const connection = this.#connection
      if (connection === null || !connection.isOpen) {
        await this.#connect()
        continue
      }
      const named = this.#takePending()
      if (named.length > 0 || this.#hasSessionPartitions()) await this.#fetch(connection, named)
      else await this.#rest(this.#nextDueMs())
    }
    this.#disconnect()
    this.#pool.shrink(0)
    this.#isRunning = false
    // New partitions may have arrived while the last one was removed.
    if (this.#count > 0) this.#start()
  }

  async #connect(): Promise<void> {
    const { leaderId, links, nodeId } = this.#options
    this.#resetSession()
    const { endpoints = [] } = links.metadata.brokers.get(leaderId) ?? {}
    const name = links.listenerName?.()
    const endpoint = endpoints.find(each => each.name === name) ?? endpoints[0]
    try {
      if (endpoint === undefined) throw new Error(`broker ${leaderId} is not known`)
      const connection = await Connection.open(this.#env, endpoint, {
        clientId: `replica-${nodeId}`,
        connectTimeoutMs: CONNECT_TIMEOUT_MS,
        handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
        requestTimeoutMs: links.settings.get('replica.socket.timeout.ms'),
        memory: { pool: this.#pool, maxReusedBytes: MAX_REUSED_BYTES },
      })
      if (this.#isClosed || this.#count === 0) connection.close()
      else this.#connection = connection
    } catch (error) {
      await this.#pause('no connection to a leader', error)
    }
  }

  async #fetch(connection: Connection, named: readonly FollowedPartition[]): Promise<void> {
    const { nodeId, links } = this.#options
    const { settings } = links
    // This is one part of many: the leader responds with what there is, and the others follow.
    const isPart = named.length === MAX_NAMED
    const maxWaitMs = isPart ? 0 : settings.get('replica.fetch.wait.max.ms')
    const part = this.#session.build(named, settings.get('replica.fetch.max.bytes'))
    const request = {
      clusterId: null,
      replicaState: { replicaId: nodeId, replicaEpoch: links.brokerEpoch() },
      maxWaitMs,
      minBytes: settings.get('replica.fetch.min.bytes'),
      maxBytes: settings.get('replica.fetch.response.max.bytes'),
      ...part,
    }
    this.#isFetching = true
    this.#hasKicked = false
    // Some pauses end before the response arrives. Those partitions are fetched then, not when the
    // leader has news.
    const dueMs = this.#nextDueMs()
    const dueTimer = dueMs < maxWaitMs ? this.#env.clock.after(dueMs, () => this.#kick()) : null
    let response: FetchResponse
    try {
      const timeoutMs = maxWaitMs + settings.get('replica.socket.timeout.ms')
      response = await connection.requestAt(fetchApi, FETCH_VERSION, request, timeoutMs)
    } catch (error) {
      if (!this.#isClosed && this.#count > 0) await this.#pause('a fetch failed', error)
      return
    } finally {
      this.#isFetching = false
      dueTimer?.cancel()
    }
    if (response.errorCode !== 0) {
      await this.#onRefused(response.errorCode)
      return
    }
    this.#failureCount = 0
    this.#session.onAnswer(response.sessionId)
    if (this.#session.isNew) this.#resetSession()
    this.#apply(response)
    this.#giveBack(connection)
    if (this.#writingCount > 0 && !this.#isClosed) await this.#allWritten()
  }

  /** The logs have copied the records of the response. */
  #giveBack(connection: Connection): void {
    connection.giveBack()
    const nowMs = this.#env.clock.monotonicMs()
    if (nowMs - this.#trimmedMs < TRIM_MS) return
    this.#trimmedMs = nowMs
    this.#pool.trim()
  }

  #apply(response: FetchResponse): void {
    const { applier } = this.#options
    for (const { topicId, partitions } of response.responses) {
      const followedHere = this.#byTopicId.get(topicId)
      if (followedHere === undefined) continue
      for (const answer of partitions) {
        const followed = followedHere.get(answer.partitionIndex)
        // The partition may have been added, or added again in a new epoch, since the request was
        // sent.
        if (followed?.isInSession !== true || followed.isBusy) continue
        this.#applyOne(applier, followed, answer)
      }
    }
  }

  #applyOne(applier: PartitionApplier, followed: FollowedPartition, answer: PartitionAnswer): void {
    const outcome = applier.apply(this, followed, answer)
    switch (outcome) {
      case 'unchanged':
        return
      case 'appended':
        // Behind the others: a response without a session has room for a large batch only in front.
        this.#pending.delete(followed)
        this.#pending.add(followed)
        if (followed.partition.log.writtenEndOffset >= followed.partition.log.logEndOffset) return
        followed.isWriting = true
        this.#writingCount++
        return
      case 'again':
        this.#pending.add(followed)
        return
      case 'paused':
        this.#session.forget(followed)
        this.#pending.add(followed)
    }
  }

  #onFollowerWritten(followed: FollowedPartition): void {
    const { log } = followed.partition
    if (log.writtenEndOffset < log.logEndOffset && !log.isOffline) return
    if (followed.isWriting) this.#written(followed)
    else if (this.#pending.has(followed)) this.changed(followed)
  }

  #written(followed: FollowedPartition): void {
    if (!followed.isWriting) return
    followed.isWriting = false
    this.#writingCount--
    if (this.#writingCount === 0) this.#onWritten?.()
  }

  #allWritten(): Promise<void> {
    return new Promise(resolve => {
      this.#onWritten = () => {
        this.#onWritten = null
        resolve()
      }
    })
  }

  /** The leader does not accept the session or the identity of this broker. */
  async #onRefused(code: number): Promise<void> {
    this.#resetSession()
    const error = errorName(code)
    const isSessionLost = error.includes('FETCH_SESSION')
    if (isSessionLost && this.#failureCount === 0) this.#failureCount++
    else await this.#pause('the leader refused a fetch request', new Error(error), true)
  }

  /** Pauses after a failure of the whole connection. */
  async #pause(what: string, error: unknown, keepsConnection = false): Promise<void> {
    const { leaderId, links } = this.#options
    if (!keepsConnection) this.#disconnect()
    const maxMs = Math.max(FIRST_BACKOFF_MS, links.settings.get('replica.fetch.backoff.ms'))
    const delayMs = Math.min(maxMs, FIRST_BACKOFF_MS * 2 ** this.#failureCount)
    if (delayMs < maxMs) this.#failureCount++
    const fields = { leaderId, error: errorMessage(error), delayMs }
    if (delayMs < maxMs) this.#env.log.debug(what, fields)
    else this.#env.log.warn(what, fields)
    await this.#restFully(delayMs)
  }

  #disconnect(): void {
    this.#connection?.close()
    this.#connection = null
    this.#resetSession()
  }

  #resetSession(): void {
    this.#session.reset()
    for (const partitions of this.#byTopicId.values()) {
      for (const followed of partitions.values()) {
        followed.isInSession = false
        this.#pending.add(followed)
      }
    }
  }

  /** Takes the partitions that may be fetched now. The others stay, and leave the session. */
  #takePending(): FollowedPartition[] {
    const nowMs = this.#env.clock.monotonicMs()
    const named: FollowedPartition[] = []
    for (const followed of this.#pending) {
      if (followed.mayFetch(nowMs) && !this.#options.isThrottled(followed)) {
        if (named.length === MAX_NAMED) return named
        this.#pending.delete(followed)
        named.push(followed)
      } else {
        this.#session.forget(followed)
      }
    }
    return named
  }

  #hasSessionPartitions(): boolean {
    return !this.#session.isNew && this.#pending.size < this.#count
  }

  /** When the first pause ends. */
  #nextDueMs(): number {
    const nowMs = this.#env.clock.monotonicMs()
    let dueMs = MAX_REST_MS
    for (const followed of this.#pending) {
      if (followed.isBusy) continue
      const waitMs = followed.delayedUntilMs - nowMs
      dueMs = Math.min(dueMs, waitMs > 0 ? waitMs : THROTTLE_MS)
    }
    return dueMs
  }

  /** Waits, but can be woken. */
  #rest(delayMs: number): Promise<void> {
    return new Promise(resolve => {
      this.#wakeTimer = this.#env.clock.after(delayMs, () => this.#wake())
      this.#onWake = resolve
    })
  }

  /** Waits without being woken, unless the fetcher is closed. */
  async #restFully(delayMs: number): Promise<void> {
    const untilMs = this.#env.clock.monotonicMs() + delayMs
    while (!this.#isClosed && this.#count > 0) {
      const leftMs = untilMs - this.#env.clock.monotonicMs()
      if (leftMs <= 0) return
      await this.#rest(leftMs)
    }
  }

  #wake(): void {
    const onWake = this.#onWake
    if (onWake === null) return
    this.#onWake = null
    this.#wakeTimer?.cancel()
    onWake()
  }
}

const MAX_REST_MS = 60_000
/** The interval for checking throttled partitions. */
const THROTTLE_MS = 100
