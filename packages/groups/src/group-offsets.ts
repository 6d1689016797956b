// OffsetCommit, OffsetFetch, OffsetDelete and the expiry of offsets, for groups of any type. The
// group itself decides which members may commit and which topics are still consumed.

import { ZERO_UUID } from '@weir/core'
import {
  type ErrorName,
  errorCode,
  type OffsetCommitRequest,
  type OffsetCommitResponse,
  type OffsetDeleteRequest,
  type OffsetDeleteResponse,
} from '@weir/protocol'
import type { PartitionCheck } from './consumer/member-check.ts'
import { offsetBytes } from './memory-estimates.ts'
import type { OffsetEntry, Offsets } from './offsets.ts'
import type { CommittedOffset, GroupRecord } from './records.ts'
import type { GroupsConfig, TopicsView } from './types.ts'

/** The fields that OffsetCommit and TxnOffsetCommit share. */
export type CommitRequest = Pick<OffsetCommitRequest, 'groupId' | 'retentionTimeMs' | 'topics'>

/** What this code needs to know about a group. */
export interface OffsetOwner {
  readonly groupId: string
  /** Offsets expire a retention period after this time, or after their commit if that came later. Null: none do. */
  readonly unusedSinceMs: number | null
  isSubscribedToTopic(topic: string): boolean
}

/** The part of an OffsetFetch for one group. Null topics means all topics. */
export interface OffsetFetch {
  readonly groupId: string
  readonly topics: readonly OffsetFetchTopic[] | null
  readonly requireStable: boolean
  /** The member that sent the request, if it is known (consumer groups only). */
  readonly memberId: string | null
  readonly memberEpoch: number
}

/** The response: an error for the whole group, or its topics. */
export interface FetchedGroup {
  readonly errorCode: number
  readonly topics: FetchedTopic[]
}

export interface OffsetFetchTopic {
  readonly name: string
  /** The zero uuid if unknown; then only the name has to match. */
  readonly topicId: string
  readonly partitionIndexes: readonly number[]
}

export interface FetchedPartition {
  readonly partitionIndex: number
  /** -1 if there is none. */
  readonly committedOffset: number
  readonly committedLeaderEpoch: number
  readonly metadata: string
  readonly errorCode: number
}

export interface FetchedTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: FetchedPartition[]
}

export class GroupOffsets {
  readonly #config: GroupsConfig
  readonly #topics: TopicsView
  readonly #offsets: Offsets

  constructor(config: GroupsConfig, topics: TopicsView, offsets: Offsets) {
    this.#config = config
    this.#topics = topics
    this.#offsets = offsets
  }

  /** Commits offsets. The member was checked before, so only single partitions can fail. */
  commit(
    request: CommitRequest,
    nowMs: number,
    records: GroupRecord[],
    check: PartitionCheck = () => null,
  ): OffsetCommitResponse {
    const { groupId, retentionTimeMs } = request
    const commitTimestampMs = nowMs + this.#config.wallAheadMs
    const expireTimestampMs = retentionTimeMs < 0 ? null : commitTimestampMs + retentionTimeMs
    const topics = request.topics.map(topic => {
      const topicId =
        topic.topicId === ZERO_UUID
          ? (this.#topics.topicId(topic.name) ?? ZERO_UUID)
          : topic.topicId
      const partitions = topic.partitions.map(partition => {
        const metadata = partition.committedMetadata ?? ''
        const { partitionIndex } = partition
        const error = check(topicId, partitionIndex)
        if (error !== null) return { partitionIndex, errorCode: errorCode(error) }
        if (metadata.length > this.#config.offsetMetadataMaxBytes) {
          return { partitionIndex, errorCode: errorCode('OFFSET_METADATA_TOO_LARGE') }
        }
        const value = {
          offset: partition.committedOffset,
          leaderEpoch: partition.committedLeaderEpoch,
          metadata,
          commitTimestampMs,
          expireTimestampMs,
          topicId,
        }
        const { name } = topic
        records.push({ kind: 'offset-commit', groupId, topic: name, partitionIndex, value })
        return { partitionIndex, errorCode: 0 }
      })
      return { name: topic.name, topicId: topic.topicId, partitions }
    })
    return { throttleTimeMs: 0, topics }
  }

  /** The memory that these committed offsets would add. */
  growthOf(records: readonly GroupRecord[]): number {
    let bytes = 0
    for (const record of records) {
      if (record.kind !== 'offset-commit' || record.value === null) continue
      const { groupId, topic, partitionIndex, value } = record
      const known = this.#offsets.get(groupId, topic, partitionIndex)
      if (known?.metadata === value.metadata) continue
      const formerBytes = known === undefined ? 0 : offsetBytes(groupId, known.metadata)
      bytes += Math.max(0, offsetBytes(groupId, value.metadata) - formerBytes)
    }
    return bytes
  }

  fetch(fetch: OffsetFetch): FetchedTopic[] {
    const { groupId, topics, requireStable } = fetch
    const asked = topics ?? this.#allTopics(groupId)
    return asked.map(topic => ({
      name: topic.name,
      topicId: topic.topicId,
      partitions: topic.partitionIndexes.map(partitionIndex => {
        if (requireStable && this.#offsets.hasPending(groupId, topic.name, partitionIndex)) {
          return absent(partitionIndex, errorCode('UNSTABLE_OFFSET_COMMIT'))
        }
        const value = this.#offsets.get(groupId, topic.name, partitionIndex)
        if (value === undefined || isOfOtherTopic(value, topic.topicId)) {
          return absent(partitionIndex, 0)
        }
        return {
          partitionIndex,
          committedOffset: value.offset,
          committedLeaderEpoch: value.leaderEpoch,
          metadata: value.metadata,
          errorCode: 0,
        }
      }),
    }))
  }

  /** Omits the offsets of topics that were deleted and created again with the same name. */
  #allTopics(groupId: string): OffsetFetchTopic[] {
    const topics = new Map<string, { topicId: string; partitionIndexes: number[] }>()
    for (const { topic, partitionIndex, value } of this.#offsets.entries(groupId)) {
      const topicId = this.#topics.topicId(topic) ?? ZERO_UUID
      if (isOfOtherTopic(value, topicId)) continue
      const known = topics.get(topic)
      if (known === undefined) topics.set(topic, { topicId, partitionIndexes: [partitionIndex] })
      else known.partitionIndexes.push(partitionIndex)
    }
    return [...topics].map(([name, rest]) => ({ name, ...rest }))
  }

  delete(
    request: OffsetDeleteRequest,
    owner: OffsetOwner,
    records: GroupRecord[],
  ): OffsetDeleteResponse {
    const { groupId } = request
    const topics = request.topics.map(({ name, partitions }) => {
      const isSubscribed = owner.isSubscribedToTopic(name)
      const deleted = partitions.map(({ partitionIndex }) => {
        if (isSubscribed) {
          return { partitionIndex, errorCode: errorCode('GROUP_SUBSCRIBED_TO_TOPIC') }
        }
        const isThere =
          this.#offsets.get(groupId, name, partitionIndex) !== undefined ||
          this.#offsets.hasPending(groupId, name, partitionIndex)
        if (isThere) {
          records.push(tombstone(groupId, name, partitionIndex))
        }
        return { partitionIndex, errorCode: 0 }
      })
      return { name, partitions: deleted }
    })
    return { errorCode: 0, throttleTimeMs: 0, topics }
  }

  /**
   * Deletes all offsets, including those of open transactions: a late commit marker must not
   * restore the group.
   */
  deleteAll(groupId: string, records: GroupRecord[]): void {
    for (const { topic, partitionIndex } of this.#offsets.entries(groupId)) {
      records.push(tombstone(groupId, topic, partitionIndex))
    }
    for (const { topic, partitionIndex } of this.#offsets.pendingEntries(groupId)) {
      if (this.#offsets.get(groupId, topic, partitionIndex) !== undefined) continue
      records.push(tombstone(groupId, topic, partitionIndex))
    }
  }

  /**
   * Deletes the offsets of a deleted topic. A new topic with the same name keeps its own. False if
   * some have to wait for a transaction.
   */
  deleteOfTopic(
    groupId: string,
    deleted: { readonly name: string; readonly topicId: string },
    records: GroupRecord[],
  ): boolean {
    const committed = this.#offsets.entriesOfTopic(groupId, deleted.name)
    const isGone = ({ topic, value }: OffsetEntry) =>
      topic === deleted.name && !isOfOtherTopic(value, deleted.topicId)
    return this.#deleteGone(groupId, committed, isGone, records)
  }

  /**
   * Deletes the offsets of all unknown topic ids. The committing client knew the topic from
   * metadata that is older than this coordinator's election, or from this coordinator, so an
   * unknown id belongs to a deleted topic. False if some have to wait for a transaction.
   */
  deleteOfGoneTopics(groupId: string, records: GroupRecord[]): boolean {
    const isGone = ({ value }: OffsetEntry) =>
      value.topicId !== ZERO_UUID && this.#topics.topicName(value.topicId) === null
    return this.#deleteGone(groupId, this.#offsets.entries(groupId), isGone, records)
  }

  /**
   * A tombstone drops the committed offset of a partition and those in open transactions. If only
   * some of them are of a deleted topic, the others belong to a new one with its name.
   */
  #deleteGone(
    groupId: string,
    committed: Iterable<OffsetEntry>,
    isGone: (entry: OffsetEntry) => boolean,
    records: GroupRecord[],
  ): boolean {
    const gone = new Map<string, OffsetEntry>()
    const kept = new Set<string>()
    for (const entries of [committed, this.#offsets.pendingEntries(groupId)]) {
      for (const entry of entries) {
        const key = `${entry.topic}/${entry.partitionIndex}`
        if (isGone(entry)) gone.set(key, entry)
        else kept.add(key)
      }
    }
    let isDone = true
    for (const [key, { topic, partitionIndex }] of gone) {
      if (kept.has(key)) isDone = false
      else records.push(tombstone(groupId, topic, partitionIndex))
    }
    return isDone
  }

  /** Adds tombstones for expired offsets. True if no offset is left. */
  expire(owner: OffsetOwner, nowMs: number, records: GroupRecord[]): boolean {
    const { groupId, unusedSinceMs } = owner
    // Uses the clock that is behind: a temporarily wrong one must not expire offsets.
    const dueMs = nowMs + Math.min(0, this.#config.wallAheadMs)
    let isNothingLeft = !this.#offsets.hasPendingInGroup(groupId)
    // Checked once per topic, whose offsets follow each other, since it requires a look at every
    // member.
    let lastTopic: string | null = null
    let isSubscribed = false
    for (const { topic, partitionIndex, value } of this.#offsets.entries(groupId)) {
      if (topic !== lastTopic) isSubscribed = owner.isSubscribedToTopic(topic)
      lastTopic = topic
      const isKept =
        isSubscribed ||
        this.#offsets.hasPending(groupId, topic, partitionIndex) ||
        !this.#hasExpired(value, unusedSinceMs, dueMs)
      if (isKept) isNothingLeft = false
      else records.push(tombstone(groupId, topic, partitionIndex))
    }
    return isNothingLeft
  }

  #hasExpired(value: CommittedOffset, unusedSinceMs: number | null, nowMs: number): boolean {
    if (unusedSinceMs === null) return false
    if (value.expireTimestampMs !== null) return nowMs >= value.expireTimestampMs
    const sinceMs = Math.max(unusedSinceMs, value.commitTimestampMs)
    return nowMs - sinceMs >= this.#config.offsetsRetentionMs
  }
}

/** The response to a commit that is not allowed. */
export function commitRefused(
  topics: CommitRequest['topics'],
  error: ErrorName,
): OffsetCommitResponse {
  const code = errorCode(error)
  return {
    throttleTimeMs: 0,
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
    })),
  }
}

function absent(partitionIndex: number, code: number): FetchedPartition {
  return {
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode: code,
  }
}

function isOfOtherTopic(value: CommittedOffset, topicId: string): boolean {
  return topicId !== ZERO_UUID && value.topicId !== ZERO_UUID && value.topicId !== topicId
}

function tombstone(groupId: string, topic: string, partitionIndex: number): GroupRecord {
  return { kind: 'offset-commit', groupId, topic, partitionIndex, value: null }
}
