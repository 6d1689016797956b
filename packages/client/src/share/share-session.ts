// The share session with one broker. It fetches the partitions that the broker leads and sends
// their acknowledgements. Both share one epoch, which counts requests in the order in which they
// are sent.
//
// A fetch may wait at the broker. Acknowledgements are sent behind it immediately, and Weir then
// ends the wait.

import {
  type Decoded,
  errorName,
  KafkaError,
  shareAcknowledgeApi,
  shareFetchApi,
} from '@weir/protocol'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection.ts'
import { errorOf } from '../errors.ts'
import {
  type SentAcknowledgements,
  ShareAcknowledgements,
  type SharePartition,
} from './share-acknowledgements.ts'
import type { AcknowledgeType } from './share-record.ts'

const FIRST_EPOCH = 0
const FINAL_EPOCH = -1
const MAX_EPOCH = 0x7fff_ffff
const EXACT_MODE = 1
const EXACT_VERSION = 2
const WAIT_GRACE_MS = 10_000

type FetchResponse = Decoded<typeof shareFetchApi.response>
export type FetchedSharePartition = FetchResponse['responses'][number]['partitions'][number] &
  SharePartition

export interface ShareSessionOptions {
  readonly groupId: string
  readonly memberId: string
  readonly maxWaitMs: number
  readonly maxBytes: number
}

export interface ShareFetched {
  readonly lockMs: number
  readonly partitions: readonly FetchedSharePartition[]
}

/** A record with the session that holds it. */
export interface HeldRecord extends SharePartition {
  readonly offset: number
  readonly incarnation: number
}

const keyOf = ({ topicId, partitionIndex }: SharePartition) => `${topicId}:${partitionIndex}`

export class ShareSession {
  readonly nodeId: number
  readonly #cluster: Cluster
  readonly #options: ShareSessionOptions
  readonly #acknowledgements = new ShareAcknowledgements()
  #epoch = FIRST_EPOCH
  /** Increases with each new session, so that errors of an old session do not end the next one. */
  #incarnation = 0
  #wanted = new Map<string, SharePartition>()
  /** The partitions that the broker fetches for this session. */
  #told = new Map<string, SharePartition>()
  #isFetching = false
  /** Resolves when all acknowledgements so far were answered; null: none is under way. */
  #sending: Promise<void> | null = null
  #isClosed = false

  constructor(cluster: Cluster, nodeId: number, options: ShareSessionOptions) {
    this.#cluster = cluster
    this.nodeId = nodeId
    this.#options = options
  }

  /** The number of the session. Records belong to the session that fetched them. */
  get incarnation(): number {
    return this.#incarnation
  }

  /** Whether the session still holds its records. */
  isCurrent(incarnation: number): boolean {
    return incarnation === this.#incarnation && this.#epoch !== FIRST_EPOCH
  }

  get isFetching(): boolean {
    return this.#isFetching
  }

  get hasPartitions(): boolean {
    return this.#wanted.size > 0
  }

  setPartitions(partitions: readonly SharePartition[]): void {
    this.#wanted = new Map(partitions.map(each => [keyOf(each), each]))
  }

  /** Resolves when the broker has stored the acknowledgement. */
  acknowledge(record: HeldRecord, type: AcknowledgeType): Promise<void> {
    if (this.#isClosed || !this.isCurrent(record.incarnation)) {
      const message = 'the share session has ended, so the record will be delivered again'
      return Promise.reject(new KafkaError('INVALID_RECORD_STATE', message))
    }
    const done = this.#acknowledgements.add(record, record.offset, type)
    this.#flushSoon()
    return done
  }

  /** Combines all acknowledgements of one turn into one request. */
  #flushSoon(): void {
    if (this.#sending !== null) return
    const { clock, log } = this.#cluster.env
    this.#sending = new Promise<void>(resolve => clock.soon(resolve)).then(() => this.#flush())
    log.background(this.#sending, 'acknowledgements of a share group')
  }

  async #flush(): Promise<void> {
    while (!this.#acknowledgements.isEmpty) {
      // Without a session no record is locked for this consumer.
      if (this.#epoch === FIRST_EPOCH) this.#acknowledgements.failAll('the session has ended')
      else await this.#sendAcknowledgements()
    }
    this.#sending = null
  }

  /** For requests that cannot begin a session. */
  #nextEpoch(): number {
    if (this.#epoch !== FIRST_EPOCH) return this.#takeEpoch()
    throw new KafkaError('INVALID_RECORD_STATE', 'the session has ended')
  }

  #takeEpoch(): number {
    const epoch = this.#epoch
    this.#epoch = epoch === MAX_EPOCH ? 1 : epoch + 1
    return epoch
  }

  /**
   * Brokers refuse all acknowledgements of a partition for one record whose lock was lost. Then they are sent in
   * halves, so that only that one fails.
   */
  async #sendAcknowledgements(): Promise<void> {
    const incarnation = this.#incarnation
    const waiting = [this.#acknowledgements.take()]
    try {
      for (let sent = waiting[0]; sent !== undefined; sent = waiting[0]) {
        const refused = settle(sent, await this.#request(sent, () => this.#nextEpoch()))
        waiting.shift()
        if (refused.length > 0)
          waiting.push(
            refused.map(each => each[0]),
            refused.map(each => each[1]),
          )
      }
    } catch (error) {
      for (const each of waiting.flat()) each.settle(error as Error)
      this.#reset(incarnation)
    }
  }

  async #request(
    sent: readonly SentAcknowledgements[],
    epoch: () => number,
  ): Promise<Decoded<typeof shareAcknowledgeApi.response>['responses']> {
    const { groupId, memberId } = this.#options
    const connection = await this.#connection()
    // The epoch is taken when the request is sent, so that requests arrive in the order of their
    // epochs.
    const response = await connection.request(shareAcknowledgeApi, {
      groupId,
      memberId,
      shareSessionEpoch: epoch(),
      isRenewAck: sent.some(each => each.hasRenewals),
      topics: topicsOf(sent),
    })
    const failure = errorOf(response.errorCode, 'acknowledgement', response.errorMessage)
    if (failure !== null) throw failure
    return response.responses
  }

  /**
   * Fetches records, one request at a time. Throws KafkaError or ClientError; the next fetch then
   * starts a new session.
   */
  async fetch(maxRecords: number): Promise<ShareFetched> {
    const { groupId, memberId, maxWaitMs, maxBytes } = this.#options
    this.#isFetching = true
    let incarnation = this.#incarnation
    try {
      const connection = await this.#connection()
      if (this.#epoch === FIRST_EPOCH) incarnation = ++this.#incarnation
      const added = [...this.#wanted.values()].filter(each => !this.#told.has(keyOf(each)))
      const removed = [...this.#told.values()].filter(each => !this.#wanted.has(keyOf(each)))
      this.#told = new Map(this.#wanted)
      const shareSessionEpoch = this.#takeEpoch()
      const response = await connection.request(
        shareFetchApi,
        version => ({
          groupId,
          memberId,
          shareSessionEpoch,
          maxWaitMs,
          minBytes: 1,
          maxBytes,
          maxRecords,
          batchSize: maxRecords,
          ...(version >= EXACT_VERSION ? { shareAcquireMode: EXACT_MODE } : {}),
          topics: topicsOf(added.map(each => ({ ...each, batches: [] }))),
          forgottenTopicsData: removed.map(({ topicId, partitionIndex }) => ({
            topicId,
            partitions: [partitionIndex],
          })),
        }),
        { timeoutMs: maxWaitMs + WAIT_GRACE_MS },
      )
      const failure = errorOf(response.errorCode, 'share fetch', response.errorMessage)
      if (failure !== null) throw failure
      return {
        lockMs: response.acquisitionLockTimeoutMs,
        partitions: response.responses.flatMap(({ topicId, partitions }) =>
          partitions.map(each => ({ ...each, topicId })),
        ),
      }
    } catch (error) {
      this.#reset(incarnation)
      throw error
    } finally {
      this.#isFetching = false
    }
  }

  #connection(): Promise<Connection> {
    return this.#cluster.connectionToLeader(this.nodeId, 'fetch')
  }

  /** Ends the session on this side. The records held in it are delivered again. */
  #reset(incarnation: number): void {
    if (incarnation !== this.#incarnation) return
    this.#epoch = FIRST_EPOCH
    this.#told.clear()
  }

  /** Sends pending acknowledgements and releases all other records. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    await this.#sending
    if (this.#epoch !== FIRST_EPOCH) await this.#request([], () => FINAL_EPOCH)
  }
}

function topicsOf(partitions: readonly (SharePartition & Pick<SentAcknowledgements, 'batches'>)[]) {
  const topics = new Map<
    string,
    { partitionIndex: number; acknowledgementBatches: SentAcknowledgements['batches'] }[]
  >()
  for (const { topicId, partitionIndex, batches } of partitions) {
    const known = topics.get(topicId) ?? []
    topics.set(topicId, known)
    known.push({ partitionIndex, acknowledgementBatches: batches })
  }
  return [...topics].map(([topicId, list]) => ({ topicId, partitions: list }))
}

/** Returns those that were refused for one of several records, in halves. */
function settle(
  sent: readonly SentAcknowledgements[],
  responses: Decoded<typeof shareAcknowledgeApi.response>['responses'],
): (readonly [SentAcknowledgements, SentAcknowledgements])[] {
  const errors = new Map<string, KafkaError>()
  for (const { topicId, partitions } of responses) {
    for (const { partitionIndex, errorCode, errorMessage } of partitions) {
      if (errorCode === 0) continue
      const name = errorName(errorCode)
      const error = new KafkaError(name, errorMessage ?? `acknowledgement refused: ${name}`)
      errors.set(keyOf({ topicId, partitionIndex }), error)
    }
  }
  return sent.flatMap(each => {
    const error = errors.get(keyOf(each)) ?? null
    const halves = error?.errorName === 'INVALID_RECORD_STATE' ? each.halves() : null
    if (halves !== null) return [halves]
    each.settle(error)
    return []
  })
}
