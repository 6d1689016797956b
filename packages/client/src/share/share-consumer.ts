// A consumer in a share group. It fetches from the leaders of its partitions and hands out single
// records to any number of workers.
//
// It fetches only for waiting workers plus a few records in advance, because fetched records are
// locked for all others. A record whose lock has expired before it was handed out is dropped;
// another consumer gets it.

import { errorName, KafkaError } from '@weir/protocol'
import { alterConfigs } from '../admin/configs.ts'
import { Backoff } from '../backoff.ts'
import type { Cluster } from '../cluster.ts'
import { isPassing } from '../errors.ts'
import { LockAhead } from './lock-ahead.ts'
import type { SharePartition } from './share-acknowledgements.ts'
import { decodeAcquired } from './share-decoder.ts'
import { ShareMembership } from './share-membership.ts'
import { type AcknowledgeType, RENEW, type ShareRecord } from './share-record.ts'
import { type FetchedSharePartition, ShareSession } from './share-session.ts'

export interface ShareConsumerOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /**
   * Where the group starts in topics that it has never consumed. This is a permanent setting of the
   * group.
   */
  readonly startAt?: 'earliest' | 'latest'
  /** The maximum number of records locked in advance. Default: 10. */
  readonly prefetch?: number
  /** The maximum wait of a fetch for records. Default: 500. */
  readonly maxWaitMs?: number
  readonly maxBytes?: number
  /** Told what goes wrong without ending the consumer. Default: the log. */
  readonly onWarning?: (text: string) => void
}

const DEFAULT_PREFETCH = 10
const DEFAULT_MAX_BYTES = 50 * 1024 * 1024

/** A record that was not handed out yet, and the session that holds it. */
interface Buffered {
  readonly record: ShareRecord
  readonly session: ShareSession
  readonly incarnation: number
}

type Next = (record: ShareRecord | null) => void

export class ShareConsumer {
  readonly #cluster: Cluster
  readonly #options: ShareConsumerOptions
  readonly #membership: ShareMembership
  readonly #sessions = new Map<number, ShareSession>()
  #assignment: readonly SharePartition[] = []
  readonly #buffer: Buffered[] = []
  readonly #ahead: LockAhead
  readonly #waiting: { readonly resolve: Next; readonly reject: (error: unknown) => void }[] = []
  #joining: Promise<void> | null = null
  #lockMs = 0
  /**
   * Whether a worker has asked for a record since the last fetch. Records are fetched in advance
   * only then, so that a hanging worker does not keep locking them.
   */
  #mayPrefetch = false
  /** Grows while fetches bring nothing but errors. */
  readonly #backoff: Backoff
  /** Partitions whose broker cannot read them. */
  readonly #damaged = new Set<string>()
  #failure: unknown = null
  #isStopping = false
  #closing: Promise<void> | null = null

  constructor(cluster: Cluster, options: ShareConsumerOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#ahead = new LockAhead(options.prefetch ?? DEFAULT_PREFETCH)
    this.#backoff = new Backoff(cluster.env)
    this.#membership = new ShareMembership(cluster, options, {
      beforeJoin: () => this.#setStart(),
      onAssignment: partitions => {
        this.#assignment = partitions
        cluster.env.log.background(this.#spread(), 'assignment of a share group')
      },
      onFailure: error => this.#fail(error),
    })
  }

  get memberId(): string {
    return this.#membership.memberId
  }

  /** The lock time from the last response, 0 before the first one. */
  get lockMs(): number {
    return this.#lockMs
  }

  /** Returns the next record, or null when the consumer is closed. Joins the group first. */
  async next(): Promise<ShareRecord | null> {
    if (this.#isStopping) return null
    if (this.#failure !== null) throw this.#failure
    this.#joining ??= this.#membership.join().catch((error: unknown) => {
      // The next call tries again.
      this.#joining = null
      throw error
    })
    await this.#joining
    this.#mayPrefetch = true
    this.#ahead.asked(this.#cluster.env.clock.monotonicMs(), this.#lockMs)
    const record = this.#takeBuffered()
    if (record !== null) this.#pump()
    if (record !== null || this.#isStopping) return record
    return await new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
      this.#pump()
    })
  }

  /** Also before the member joins again: the group may have been deleted with its settings. */
  async #setStart(): Promise<void> {
    const { groupId, startAt } = this.#options
    if (startAt === undefined) return
    const change = { name: 'share.auto.offset.reset', value: startAt }
    await alterConfigs(this.#cluster, { type: 'group', name: groupId }, [change])
  }

  /** Does not fetch more: a worker that gets this record may still be counted as waiting. */
  #takeBuffered(): ShareRecord | null {
    const nowMs = this.#cluster.env.clock.monotonicMs()
    for (;;) {
      const next = this.#buffer.shift()
      if (next === undefined) return null
      const { record, session, incarnation } = next
      if (record.lockedUntilMs <= nowMs || !session.isCurrent(incarnation)) continue
      this.#ahead.handed(nowMs)
      return record
    }
  }

  /** Assigns to each leader's session the partitions to fetch there. */
  async #spread(): Promise<void> {
    const backoff = new Backoff(this.#cluster.env)
    for (;;) {
      const assignment = this.#assignment
      const byLeader = new Map<number, SharePartition[]>()
      const isComplete = await this.#locate(assignment, byLeader)
      if (assignment !== this.#assignment || this.#isStopping) return
      for (const [nodeId, session] of this.#sessions) {
        session.setPartitions(byLeader.get(nodeId) ?? [])
      }
      for (const [nodeId, partitions] of byLeader) this.#sessionOf(nodeId).setPartitions(partitions)
      this.#pump()
      if (isComplete) return
      await backoff.wait()
    }
  }

  /** Returns false if the leader of some partitions is unknown. */
  async #locate(
    assignment: readonly SharePartition[],
    byLeader: Map<number, SharePartition[]>,
  ): Promise<boolean> {
    if (assignment.length === 0) return true
    try {
      await this.#cluster.refreshMetadata(this.#options.topics)
    } catch (error) {
      if (!isPassing(error)) throw error
      return false
    }
    const topics = this.#options.topics.flatMap(name => this.#cluster.cachedTopic(name) ?? [])
    let isComplete = true
    for (const partition of assignment) {
      const topic = topics.find(each => each.topicId === partition.topicId)
      const leaderId = topic?.partitions[partition.partitionIndex]?.leaderId ?? -1
      if (leaderId < 0) isComplete = false
      else {
        const list = byLeader.get(leaderId) ?? []
        list.push(partition)
        byLeader.set(leaderId, list)
      }
    }
    return isComplete
  }

  #sessionOf(nodeId: number): ShareSession {
    let session = this.#sessions.get(nodeId)
    if (session === undefined) {
      const { groupId, maxWaitMs = 500, maxBytes = DEFAULT_MAX_BYTES } = this.#options
      const { memberId } = this.#membership
      const options = { groupId, memberId, maxWaitMs, maxBytes }
      session = new ShareSession(this.#cluster, nodeId, options)
      this.#sessions.set(nodeId, session)
    }
    return session
  }

  /** How many records are locked in advance at the moment. */
  get #prefetch(): number {
    return this.#ahead.count(this.#lockMs)
  }

  /** The number of records to fetch. */
  get #missingCount(): number {
    return this.#waiting.length + this.#prefetch - this.#buffer.length
  }

  #pump(): void {
    const isEnough = this.#buffer.length > 0 && this.#buffer.length >= this.#lowWater
    if (this.#isStopping || isEnough || this.#missingCount <= 0) return
    if (this.#waiting.length === 0 && !this.#mayPrefetch) return
    const sessions = [...this.#sessions.values()].filter(each => each.hasPartitions)
    const isOneAtATime = this.#ahead.isSlow(this.#lockMs)
    if (isOneAtATime && sessions.some(each => each.isFetching)) return
    // Each broker is asked for its part: together they would lock too much.
    const count = Math.ceil(this.#missingCount / (isOneAtATime ? 1 : sessions.length))
    for (const session of sessions) {
      if (session.isFetching) continue
      this.#mayPrefetch = false
      this.#cluster.env.log.background(this.#fetch(session, count), 'share fetch')
      if (!isOneAtATime) continue
      // Next time it is the turn of the others.
      this.#sessions.delete(session.nodeId)
      this.#sessions.set(session.nodeId, session)
      return
    }
  }

  /**
   * The next fetch begins when half of the advance is used up, since larger responses cost less per
   * record.
   */
  get #lowWater(): number {
    return Math.ceil(this.#prefetch / 2)
  }

  async #fetch(session: ShareSession, count: number): Promise<void> {
    const sentMs = this.#cluster.env.clock.monotonicMs()
    let mustSpread = false
    try {
      const { lockMs, partitions } = await session.fetch(count)
      this.#lockMs = lockMs
      for (const each of partitions) {
        this.#tellDamage(each)
        if (each.errorCode === 0) this.#take(session, each, sentMs + lockMs)
        else if (errorName(each.errorCode) === 'TOPIC_AUTHORIZATION_FAILED')
          throw this.#refusal(each)
        else mustSpread = true
      }
      if (!mustSpread || partitions.some(each => each.errorCode === 0)) this.#backoff.reset()
    } catch (error) {
      if (this.#isStopping) return
      if (!isPassing(error) && !isSessionError(error)) {
        this.#fail(error)
        return
      }
      mustSpread = true
    }
    if (mustSpread) {
      await this.#backoff.wait()
      await this.#spread()
    }
    this.#pump()
  }

  /** Once for each partition: another leader may help, or somebody who reads it. */
  #tellDamage({ topicId, partitionIndex, errorCode }: FetchedSharePartition): void {
    const key = `${topicId}:${partitionIndex}`
    const isDamaged = errorName(errorCode) === 'CORRUPT_MESSAGE'
    if (isDamaged && !this.#damaged.has(key)) {
      const name = `${this.#topicName(topicId)}-${partitionIndex}`
      this.#warn(
        `partition ${name} has damaged records, and its broker delivers no records after them`,
      )
    }
    if (isDamaged) this.#damaged.add(key)
    else this.#damaged.delete(key)
  }

  #warn(text: string): void {
    const { onWarning } = this.#options
    if (onWarning === undefined) this.#cluster.env.log.warn(text)
    else onWarning(text)
  }

  /** No other leader would allow it. */
  #refusal({ topicId }: SharePartition): KafkaError {
    const message = `the consumer is not authorized to read topic '${this.#topicName(topicId)}'`
    return new KafkaError('TOPIC_AUTHORIZATION_FAILED', message)
  }

  /** Empty if the topic is gone. */
  #topicName(topicId: string): string {
    const { topics } = this.#options
    return topics.find(name => this.#cluster.cachedTopic(name)?.topicId === topicId) ?? ''
  }

  #take(session: ShareSession, fetched: FetchedSharePartition, lockedUntilMs: number): void {
    const { topicId, partitionIndex } = fetched
    const { incarnation } = session
    const held = { topicId, partitionIndex, incarnation }
    const topic = this.#topicName(topicId)
    const { records, gaps, damage } = decodeAcquired(fetched, {
      topic,
      lockedUntilMs,
      acknowledge: (record, type) =>
        this.#acknowledge(record, type, () =>
          session.acknowledge({ ...held, offset: record.offset }, type),
        ),
    })
    const { log } = this.#cluster.env
    for (const { firstOffset, lastOffset, reason } of damage) {
      const which = `offsets ${firstOffset} to ${lastOffset} of ${topic}-${partitionIndex}`
      this.#warn(`${which} are damaged and were rejected: ${reason}`)
    }
    for (const { offset, type } of gaps) {
      // If this fails, the gap is delivered again.
      const told = session.acknowledge({ ...held, offset }, type).catch(() => {})
      log.background(told, 'gap in a share partition')
    }
    for (const record of records) this.#buffer.push({ record, session, incarnation })
    if (this.#isStopping) this.#giveBack()
    while (this.#waiting.length > 0) {
      const record = this.#takeBuffered()
      if (record === null) return
      this.#waiting.shift()?.resolve(record)
    }
  }

  async #acknowledge(
    record: ShareRecord,
    type: AcknowledgeType,
    send: () => Promise<void>,
  ): Promise<void> {
    if (record.isSettled) {
      throw new KafkaError('INVALID_RECORD_STATE', `offset ${record.offset} is already settled`)
    }
    if (type !== RENEW) record.isSettled = true
    const sentMs = this.#cluster.env.clock.monotonicMs()
    await send()
    if (type === RENEW) record.lockedUntilMs = sentMs + this.#lockMs
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  /** What nobody works on is for others, however long the last records take here. */
  #giveBack(): void {
    for (const { record } of this.#buffer.splice(0)) void record.release()
  }

  /** Hands out no more records. Records already handed out can still be acknowledged. */
  stop(): void {
    this.#isStopping = true
    this.#giveBack()
    for (const { resolve } of this.#waiting.splice(0)) resolve(null)
  }

  /**
   * Stops, sends pending acknowledgements, releases the records still held, and leaves the group.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    this.stop()
    await this.#joining?.catch(() => {})
    const sessions = [...this.#sessions.values()].map(session => session.close())
    await Promise.allSettled(sessions)
    try {
      await this.#membership.leave()
    } catch (error) {
      // The group removes a silent member by itself.
      if (!(error instanceof KafkaError) && !isPassing(error)) throw error
    }
  }
}

function isSessionError(error: unknown): boolean {
  return (
    error instanceof KafkaError &&
    (error.errorName === 'SHARE_SESSION_NOT_FOUND' ||
      error.errorName === 'INVALID_SHARE_SESSION_EPOCH')
  )
}
