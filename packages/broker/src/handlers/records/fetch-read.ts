// One pass of a fetch over its partitions. It checks each of them, reads within the byte limit, and
// keeps the result until it is released. Reads from memory complete at once. After a read from disk
// the pass continues later, and looks up the remaining partitions again.

import type { Failed } from '@weir/log'
import type { ErrorName, FetchRequest } from '@weir/protocol'
import { type ConsumerRead, readForConsumer } from '../../partition/consumer-read.ts'
import type { Partition } from '../../partition/partition.ts'
import type { ReadView } from '../../partition/partition-types.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { FetchServices, NodeServices, RecordServices } from '../services.ts'
import type { FetchEntry } from './fetch-entry.ts'
import { nearestReplica } from './nearest-replica.ts'
import { missingPartitionError } from './partition-lookup.ts'

type Used = NodeServices & RecordServices & FetchServices

/** Since this version clients know that followers may serve them. */
const PREFERRED_REPLICA_MIN_VERSION = 11
const TOPIC_ID_MIN_VERSION = 13

/** A request with more partitions is split over several turns. */
const ENTRIES_PER_TURN = 2000

/** The result for one partition. */
export type EntryResult =
  | { readonly kind: 'failed'; readonly error: ErrorName }
  | { readonly kind: 'diverged'; readonly epoch: number; readonly endOffset: number }
  /** The consumer should read from a nearer replica (KIP-392). */
  | { readonly kind: 'elsewhere'; readonly replicaId: number }
  | ConsumerRead
  /** Nothing was read, because the next batch was beyond the limit. */
  | { readonly kind: 'skipped' }

const SKIPPED = { kind: 'skipped' } as const

/** The broker id of a follower; negative for consumers. */
export function replicaIdOf(request: FetchRequest): number {
  return Math.max(request.replicaId, request.replicaState.replicaId)
}

export interface ReadRequest {
  readonly request: FetchRequest
  /**
   * Whether this is the first pass of a request, whose offsets are new acknowledgements of a
   * follower.
   */
  readonly isFirst: boolean
}

/** Bytes of records that one response may hold, but for its first batch. */
export function answerLimit(
  services: Used,
  context: RequestContext,
  request: FetchRequest,
): number {
  const limit = Math.min(request.maxBytes, services.settings.get('fetch.max.bytes'))
  if (services.quotas.isOff || replicaIdOf(request) >= 0) return limit
  // Small responses with short pauses rather than a large one with a long pause.
  return Math.min(limit, services.quotas.responseLimitOf(context))
}

export class FetchRead {
  readonly entries: readonly FetchEntry[]
  /** By the index of the entry. */
  readonly results: EntryResult[] = []
  /** The number of bytes read. */
  bytes = 0
  /** The part of `bytes` that has no record, and is no reason to respond before max_wait_ms. */
  emptyBytes = 0
  /** Set after an error or a divergence, which the client has to know at once. */
  mustAnswer = false
  readonly #services: Used
  readonly #context: RequestContext
  readonly #version: number
  readonly #view: ReadView
  readonly #replicaId: number
  readonly #brokerEpoch: number
  /** The rack of the consumer; null if it may not choose a replica. */
  readonly #rackId: string | null
  readonly #isFirst: boolean
  #budgetBytes: number
  /** The bytes that the response memory counts for this read. */
  #heldBytes = 0
  #isReleased = false

  constructor(
    services: Used,
    context: RequestContext,
    { request, isFirst }: ReadRequest,
    entries: readonly FetchEntry[],
  ) {
    this.entries = entries
    this.#services = services
    this.#context = context
    this.#version = context.apiVersion
    this.#isFirst = isFirst
    this.#replicaId = replicaIdOf(request)
    this.#brokerEpoch = request.replicaState.replicaEpoch
    const mayChoose = this.#replicaId < 0 && this.#version >= PREFERRED_REPLICA_MIN_VERSION
    this.#rackId = mayChoose ? request.rackId : null
    this.#view =
      this.#replicaId >= 0 ? 'replica' : request.isolationLevel === 1 ? 'committed' : 'uncommitted'
    this.#budgetBytes = answerLimit(services, context, request)
  }

  /** Calls `done` once, before it returns if everything is in memory. */
  run(done: (read: FetchRead) => void): void {
    this.#continue(0, done)
  }

  /** Releases all memory. The result must not be used afterwards. */
  release(): void {
    if (this.#isReleased) return
    this.#isReleased = true
    this.#hold(0)
    for (const result of this.results) if (result.kind === 'read') result.release()
  }

  /**
   * The number of bytes that a read of this entry would return now; Infinity if unknown. Tells a
   * waiting request whether another read is worthwhile.
   */
  bytesNow(entry: FetchEntry): number {
    const { partition } = entry
    if (partition === null || this.#check(partition, entry) !== null) {
      return Number.POSITIVE_INFINITY
    }
    const outcome = partition.read({
      fetchOffset: entry.fetchOffset,
      maxBytes: entry.maxBytes,
      minOneBatch: true,
      view: this.#view,
    })
    if (outcome instanceof Promise) {
      const release = outcome.then(result => {
        if (result.kind === 'read') result.release()
      })
      this.#services.env.log.background(release, 'reading ahead for a fetch')
      return Number.POSITIVE_INFINITY
    }
    if (outcome.kind === 'failed') return Number.POSITIVE_INFINITY
    outcome.release()
    return outcome.bytes
  }

  #continue(from: number, done: (read: FetchRead) => void): void {
    for (let index = from; index < this.entries.length; index++) {
      if (index - from === ENTRIES_PER_TURN) {
        this.#services.env.clock.soon(() => this.#continue(index, done))
        return
      }
      const entry = this.entries[index]
      if (entry === undefined) continue
      const outcome = this.#readEntry(entry)
      if (outcome instanceof Promise) {
        const rest = outcome
          .catch((error: unknown): EntryResult => {
            this.#services.env.log.error('could not read from the disk', { error })
            return { kind: 'failed', error: 'KAFKA_STORAGE_ERROR' }
          })
          .then(result => {
            this.#take(entry, result)
            this.#continue(index + 1, done)
          })
        this.#services.env.log.background(rest, 'reading from the disk for a fetch')
        return
      }
      this.#take(entry, outcome)
    }
    done(this)
  }

  /** Sets the number of counted bytes. */
  #hold(bytes: number): void {
    const { responseMemory } = this.#services
    responseMemory.release(this.#heldBytes)
    this.#heldBytes = bytes
    responseMemory.hold(bytes)
  }

  #take(entry: FetchEntry, result: EntryResult): void {
    let taken = result
    entry.foundBytes = result.kind === 'read' ? result.bytes : 0
    if (result.kind === 'read' && result.bytes === 0 && this.#hasMore(entry, result)) {
      result.release()
      taken = SKIPPED
    } else if (result.kind === 'read' && result.bytes > 0) {
      this.bytes += result.bytes
      if (result.hasNoRecords === true) this.emptyBytes += result.bytes
      this.#budgetBytes -= result.bytes
      if (this.#replicaId >= 0 && entry.partition?.throttlesFollower(this.#replicaId) === true) {
        this.#services.replicaManager.leaderQuota.record(result.bytes)
      }
    }
    if (!this.#isReleased) this.#hold(this.bytes)
    if (taken.kind !== 'read' && taken.kind !== 'skipped') this.mustAnswer = true
    if (taken.kind === 'failed') entry.seenChangeCount = -1
    this.results.push(taken)
  }

  #hasMore({ partition, fetchOffset }: FetchEntry, { ends }: ConsumerRead): boolean {
    if (partition === null) return false
    if (ends === undefined) return fetchOffset < partition.endOffsetOf(this.#view)
    return fetchOffset < (this.#view === 'committed' ? ends.lastStableOffset : ends.highWatermark)
  }

  #readEntry(entry: FetchEntry): EntryResult | Promise<ConsumerRead | Failed> {
    if (!this.#isAllowed(entry)) return { kind: 'failed', error: 'TOPIC_AUTHORIZATION_FAILED' }
    const partition = this.#find(entry)
    if (partition === null) {
      const topic = {
        name: entry.topic,
        topicId: this.#version >= TOPIC_ID_MIN_VERSION ? entry.topicId : '',
      }
      const error = missingPartitionError(this.#services, topic, entry.partitionIndex)
      return { kind: 'failed', error }
    }
    entry.seenChangeCount = partition.watchers.changeCount
    const refusal = this.#check(partition, entry)
    if (refusal !== null) return { kind: 'failed', error: refusal }
    const divergence = this.#divergence(entry, partition)
    if (divergence !== null) return divergence
    if (this.#replicaId >= 0) {
      if (this.#isFirst && !this.#noteFollower(entry, partition)) {
        return { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER' }
      }
      if (this.#mustThrottle(partition)) return SKIPPED
    } else {
      const replicaId = this.#preferredReplica(entry, partition)
      if (replicaId >= 0) return { kind: 'elsewhere', replicaId }
    }
    const { log } = partition
    if (entry.fetchOffset < log.logStartOffset || entry.fetchOffset > log.logEndOffset) {
      return { kind: 'failed', error: 'OFFSET_OUT_OF_RANGE' }
    }
    const isFirst = this.bytes === 0
    // Slow consumers must not delay followers, whose responses are limited separately.
    const availableBytes =
      this.#replicaId >= 0 ? this.#budgetBytes : this.#services.responseMemory.availableBytes
    const budgetBytes = Math.max(0, Math.min(this.#budgetBytes, availableBytes))
    if (!isFirst && budgetBytes === 0) return SKIPPED
    const maxBytes = Math.max(0, Math.min(entry.maxBytes, budgetBytes))
    // A read from disk takes time, so its maximum size counts from now on.
    this.#hold(this.bytes + maxBytes)
    const read = {
      fetchOffset: entry.fetchOffset,
      maxBytes,
      minOneBatch: isFirst,
      view: this.#view,
    }
    return this.#replicaId >= 0 ? partition.read(read) : readForConsumer(partition, read)
  }

  /** Asked for each read: permissions may change during a session. */
  #isAllowed({ topic, topicId }: FetchEntry): boolean {
    const { authorizer, metadata } = this.#services
    if (authorizer.parts === null) return true
    if (this.#replicaId >= 0) return authorizer.allowsOnCluster(this.#context, 'CLUSTER_ACTION')
    const isById = topic === '' && this.#version >= TOPIC_ID_MIN_VERSION
    const name = isById ? metadata.topicById(topicId)?.name : topic
    // An id that nobody has belongs to no name that could be allowed.
    return name === undefined || authorizer.allows(this.#context, 'READ', 'TOPIC', name)
  }

  #find(entry: FetchEntry): Partition | null {
    if (entry.partition !== null && !entry.partition.isClosed) return entry.partition
    const { replicaManager } = this.#services
    const { topic, topicId, partitionIndex } = entry
    entry.partition =
      (topic === ''
        ? replicaManager.getPartitionById(topicId, partitionIndex)
        : replicaManager.getPartition(topic, partitionIndex)) ?? null
    return entry.partition
  }

  /** Whether the reader's log differs from this one (KIP-595). */
  #divergence(entry: FetchEntry, partition: Partition): EntryResult | null {
    if (entry.lastFetchedEpoch < 0) return null
    const { leaderEpoch, endOffset } = partition.log.endOffsetForEpoch(entry.lastFetchedEpoch)
    if (leaderEpoch < 0 || endOffset < 0) return { kind: 'failed', error: 'OFFSET_OUT_OF_RANGE' }
    if (leaderEpoch === entry.lastFetchedEpoch && endOffset >= entry.fetchOffset) return null
    return { kind: 'diverged', epoch: leaderEpoch, endOffset }
  }

  /**
   * Replicas read from the leader in its epoch only; consumers that know followers may also read
   * from them.
   */
  #check(partition: Partition, entry: FetchEntry): ErrorName | null {
    if (this.#replicaId >= 0) {
      // Without an epoch it would be unclear which leader receives the acknowledgement.
      if (entry.currentLeaderEpoch < 0) return 'FENCED_LEADER_EPOCH'
      return partition.checkLeaderEpoch(entry.currentLeaderEpoch)
    }
    return this.#rackId === null
      ? partition.checkLeader(entry.currentLeaderEpoch)
      : partition.checkReader(entry.currentLeaderEpoch)
  }

  #noteFollower(entry: FetchEntry, partition: Partition): boolean {
    const hasMovedStart = partition.log.logStartOffset < entry.logStartOffset
    return partition.onFollowerFetch({
      replicaId: this.#replicaId,
      fetchOffset: entry.fetchOffset,
      logStartOffset: hasMovedStart ? partition.log.logStartOffset : entry.logStartOffset,
      brokerEpoch: this.#brokerEpoch,
      compactedOffset: entry.compactedOffset,
    })
  }

  #mustThrottle(partition: Partition): boolean {
    const { leaderQuota } = this.#services.replicaManager
    return partition.throttlesFollower(this.#replicaId) && leaderQuota.isExceeded
  }

  /** A follower in the consumer's rack that has the requested offset; -1 for this broker. */
  #preferredReplica(entry: FetchEntry, partition: Partition): number {
    if (this.#rackId === null || this.#rackId === '' || !partition.isLeader) return -1
    return nearestReplica(this.#services, partition, {
      rackId: this.#rackId,
      fetchOffset: entry.fetchOffset,
    })
  }
}
