// The follower's side of an incremental fetch session (KIP-227). Requests name only what changed
// since the last one, so 20,000 idle partitions add nothing to a fetch.

import type { FetchRequestInit } from '@weir/protocol'
import type { FollowedPartition } from './followed-partition.ts'

const NO_SESSION_ID = 0
const INITIAL_EPOCH = 0
const MAX_EPOCH = 0x7fff_ffff

type Topics = NonNullable<FetchRequestInit['topics']>
type ForgottenTopics = NonNullable<FetchRequestInit['forgottenTopicsData']>

export interface SessionPart {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly topics: Topics
  readonly forgottenTopicsData: ForgottenTopics
}

export class FollowerSession {
  #id = NO_SESSION_ID
  #epoch = INITIAL_EPOCH
  /** By topic id, then by partition index. */
  #forgotten = new Map<string, Set<number>>()

  /** Whether the next request has to name every partition. */
  get isNew(): boolean {
    return this.#id === NO_SESSION_ID
  }

  /** The leader has no session (any more): the next request creates one. */
  reset(): void {
    this.#id = NO_SESSION_ID
    this.#epoch = INITIAL_EPOCH
    this.#forgotten.clear()
  }

  /** The next request removes the partition from the session. */
  forget(followed: FollowedPartition): void {
    if (!followed.isInSession) return
    followed.isInSession = false
    if (this.isNew) return
    const { topicId, partition } = followed
    let indexes = this.#forgotten.get(topicId)
    if (indexes === undefined) {
      indexes = new Set()
      this.#forgotten.set(topicId, indexes)
    }
    indexes.add(partition.partitionIndex)
  }

  /**
   * The part of a request that names these partitions and removes others. If a partition is in
   * both, the leader removes it first, and with it what it believes this follower knows.
   */
  build(named: readonly FollowedPartition[], partitionMaxBytes: number): SessionPart {
    const topics = new Map<string, Topics[number]['partitions'][number][]>()
    for (const followed of named) {
      const { topicId, partition, leaderEpoch } = followed
      followed.isInSession = true
      let partitions = topics.get(topicId)
      if (partitions === undefined) {
        partitions = []
        topics.set(topicId, partitions)
      }
      partitions.push({
        partition: partition.partitionIndex,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: followed.fetchOffset,
        lastFetchedEpoch: followed.lastFetchedEpoch,
        logStartOffset: partition.log.logStartOffset,
        partitionMaxBytes,
        compactedOffset: partition.config.log.cleanupCompact ? partition.log.compactedOffset : -1,
      })
    }
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
      forgottenTopicsData: this.#takeForgotten(),
    }
  }

  /** The leader responded without an error. */
  onAnswer(sessionId: number): void {
    if (sessionId === NO_SESSION_ID) {
      // The leader has no room for a session, so every request is a full one.
      this.reset()
      return
    }
    this.#id = sessionId
    this.#epoch = this.#epoch === MAX_EPOCH ? 1 : this.#epoch + 1
  }

  #takeForgotten(): ForgottenTopics {
    if (this.#forgotten.size === 0) return []
    const forgotten: ForgottenTopics[number][] = []
    for (const [topicId, indexes] of this.#forgotten) {
      if (indexes.size > 0) forgotten.push({ topicId, partitions: [...indexes] })
    }
    this.#forgotten.clear()
    return forgotten
  }
}
