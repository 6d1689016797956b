// Reads and locks records for one ShareFetch. With less than min_bytes it waits for changes in its
// partitions: new records, expired locks, acknowledgements. At max_wait_ms it returns what there
// is.

import { type ErrorName, KafkaError, RecordsError, type ShareFetchRequest } from '@weir/protocol'
import type { AcquiredRange } from '@weir/shares'
import type { AcquireLimits, FoundRecords } from '../../queues/delivery/found-records.ts'
import type { SharePartition } from '../../queues/delivery/share-partition.ts'
import type { ShareSession } from '../../queues/delivery/share-sessions.ts'
import type { RequestContext } from '../../server/request-context.ts'
import { wantsLeaderHint } from '../records/partition-lookup.ts'
import type { FetchServices, NodeServices, RecordServices, ShareServices } from '../services.ts'
import { mayReadTopic } from '../topics/topic-access.ts'

type Used = NodeServices & RecordServices & ShareServices & FetchServices

const EXACT_MODE = 1
/** The interval at which a waiting fetch checks whether its client is still connected. */
const MAX_WAIT_STEP_MS = 10_000

export interface FetchedPartition {
  readonly topicId: string
  readonly partitionIndex: number
  readonly error: ErrorName | null
  readonly acquired: readonly AcquiredRange[]
  readonly records: readonly Buffer[]
}

export const NOTHING_FETCHED: readonly FetchedPartition[] = []

interface Candidate {
  readonly share: SharePartition
  readonly found: FoundRecords
}

export class ShareRead {
  readonly #services: Used
  readonly #context: RequestContext
  readonly #session: ShareSession
  readonly #request: ShareFetchRequest
  readonly #maxBytes: number
  #deadlineMs: number
  readonly #found: FoundRecords[] = []
  /**
   * Partitions that this request gets nothing from. As in Kafka they do not end the wait for others: until a
   * member hears that a topic is gone it would ask again and again.
   */
  readonly #failed = new Map<string, FetchedPartition>()
  #heldBytes = 0
  /** The partitions that it waits for; null until it has looked once. */
  #awaited: SharePartition[] | null = null
  #hasNews = false
  #wake: (() => void) | null = null
  readonly #onNews = () => {
    this.#hasNews = true
    this.#wake?.()
  }

  constructor(
    services: Used,
    context: RequestContext,
    session: ShareSession,
    request: ShareFetchRequest,
  ) {
    this.#services = services
    this.#context = context
    this.#session = session
    this.#request = request
    this.#deadlineMs = context.receivedMs + request.maxWaitMs
    const limitBytes = services.settings.get('fetch.max.bytes')
    this.#maxBytes = Math.min(
      request.maxBytes,
      limitBytes,
      services.quotas.responseLimitOf(context),
    )
    // The client has sent another request behind this one, so the fetch ends with what there is.
    context.onNextRequest(() => {
      this.#deadlineMs = 0
      this.#onNews()
    })
  }

  async run(): Promise<readonly FetchedPartition[]> {
    this.#session.rotate()
    try {
      for (;;) {
        this.#hasNews = false
        const fetched = await this.#look()
        if (fetched !== null) return fetched
        if (this.#awaited === null || this.#awaited.some(each => each.isClosed)) {
          // Changes between the check and this subscription are seen by the next check.
          this.#subscribe()
          continue
        }
        if (!this.#hasNews) await this.#wait()
      }
    } finally {
      this.#unsubscribe()
    }
  }

  /** Releases the memory of the records after they were sent. */
  release(): void {
    this.#services.responseMemory.release(this.#heldBytes)
    for (const each of this.#found.splice(0)) each.release()
  }

  get #isDue(): boolean {
    const isOver = this.#services.env.clock.monotonicMs() >= this.#deadlineMs
    return isOver || !this.#context.connection.isOpen || this.#session.isEnded
  }

  /** Whether no partition is left to wait for. */
  get #hasFailed(): boolean {
    return this.#failed.size > 0 && this.#failed.size === this.#session.partitions.size
  }

  /**
   * Returns null if there is not enough data yet. Looks at no more partitions than it takes to fill the
   * response; `rotate` lets the others come first next time.
   */
  async #look(): Promise<FetchedPartition[] | null> {
    const fetched: FetchedPartition[] = []
    const candidates: Candidate[] = []
    const enoughBytes = Math.max(1, Math.min(this.#request.minBytes, this.#maxBytes))
    let bytes = 0
    let leftCount = this.#request.maxRecords
    for (const [key, { topicId, partitionIndex }] of [...this.#session.partitions]) {
      if (leftCount <= 0) break
      if (this.#failed.has(key)) continue
      const found = await this.#find(topicId, partitionIndex, leftCount)
      if (found === null) continue
      if (found.kind === 'failed') {
        const nothing = { topicId, partitionIndex, acquired: [], records: [] }
        const failure = { ...nothing, error: found.error }
        // The member can go to the new leader at once.
        if (wantsLeaderHint(found.error)) fetched.push(failure)
        else this.#failed.set(key, failure)
        continue
      }
      candidates.push(found)
      bytes += found.found.bytes
      if (bytes >= enoughBytes) {
        leftCount -= this.#acquireAll(candidates.splice(0), fetched, leftCount)
      }
    }
    if (fetched.length > 0 || this.#hasFailed || this.#isDue) {
      this.#acquireAll(candidates, fetched, leftCount)
      return [...this.#failed.values(), ...fetched]
    }
    for (const { found } of candidates) found.release()
    return null
  }

  async #find(
    topicId: string,
    partitionIndex: number,
    maxRecords: number,
  ): Promise<
    | (Candidate & { readonly kind: 'found' })
    | { readonly kind: 'failed'; readonly error: ErrorName }
    | null
  > {
    if (!mayReadTopic(this.#services, this.#context, topicId)) {
      return { kind: 'failed', error: 'TOPIC_AUTHORIZATION_FAILED' }
    }
    const { delivery } = this.#services.shares
    const looked = delivery.find(this.#session.groupId, topicId, partitionIndex)
    if (looked.kind === 'failed') return looked
    const { share } = looked
    if (share.deliveries === null) {
      const error = await share.loaded
      if (error !== null) return { kind: 'failed', error }
    }
    try {
      const found = share.find(this.#limits(maxRecords))
      const records = found instanceof Promise ? await found : found
      return records === null ? null : { kind: 'found', share, found: records }
    } catch (error) {
      // A group may have to look into records that nobody has checked (weir.produce.validation).
      if (!(error instanceof KafkaError || error instanceof RecordsError)) throw error
      return { kind: 'failed', error: error.errorName }
    }
  }

  #limits(maxRecords: number): AcquireLimits {
    const { partitions, owner } = this.#session
    const { batchSize, shareAcquireMode } = this.#request
    const availableBytes = Math.min(this.#maxBytes, this.#services.responseMemory.availableBytes)
    return {
      owner,
      maxBytes: Math.max(1, Math.floor(availableBytes / partitions.size)),
      maxRecords,
      isExact: shareAcquireMode === EXACT_MODE,
      batchSize: batchSize > 0 ? batchSize : maxRecords,
    }
  }

  /** Returns the number of records that it locked, `maxCount` at most. */
  #acquireAll(
    candidates: readonly Candidate[],
    fetched: FetchedPartition[],
    maxCount: number,
  ): number {
    let leftCount = maxCount
    const mayHold = this.#context.connection.isOpen && !this.#session.isEnded
    for (const { share, found } of candidates) {
      const refusal = share.check()
      if (!mayHold || leftCount <= 0 || refusal !== null) {
        found.release()
        continue
      }
      const { acquired, records, bytes } = share.acquire(found, this.#limits(leftCount))
      if (acquired.length === 0) {
        found.release()
        continue
      }
      this.#found.push(found)
      this.#heldBytes += bytes
      this.#services.responseMemory.hold(bytes)
      this.#services.replicaManager.traffic.sent(share.partition.topic, bytes)
      for (const { firstOffset, lastOffset } of acquired) leftCount -= lastOffset - firstOffset + 1
      const { topicId, partition: partitionIndex } = share.key
      fetched.push({ topicId, partitionIndex, error: null, acquired, records })
    }
    return maxCount - leftCount
  }

  #subscribe(): void {
    this.#unsubscribe()
    const { groupId, partitions } = this.#session
    const awaited: SharePartition[] = []
    for (const [key, { topicId, partitionIndex }] of partitions) {
      if (this.#failed.has(key)) continue
      const looked = this.#services.shares.delivery.find(groupId, topicId, partitionIndex)
      if (looked.kind === 'failed') continue
      looked.share.waiters.add(this.#onNews)
      awaited.push(looked.share)
    }
    this.#awaited = awaited
  }

  #unsubscribe(): void {
    for (const share of this.#awaited ?? []) share.waiters.remove(this.#onNews)
    this.#awaited = null
  }

  #wait(): Promise<void> {
    return new Promise(resolve => {
      const { clock } = this.#services.env
      const leftMs = Math.max(0, this.#deadlineMs - clock.monotonicMs())
      const wake = () => {
        timer.cancel()
        this.#wake = null
        resolve()
      }
      const timer = clock.after(Math.min(leftMs, MAX_WAIT_STEP_MS), wake)
      this.#wake = wake
    })
  }
}
