// One partition of a fetch: what the client requested, the state that it was told last, and the
// subscription to changes.

import type { FetchRequest } from '@weir/protocol'
import type { Partition } from '../../partition/partition.ts'
import type { PartitionSubscriber } from '../../partition/partition-types.ts'

type FetchTopic = FetchRequest['topics'][number]
type FetchTopicPartition = FetchTopic['partitions'][number]

/** Called when one of its partitions may have news. */
export interface EntryOwner {
  onEntryChange(entry: FetchEntry): void
}

/** Belongs to one request, or to a session. */
export class FetchEntry implements PartitionSubscriber {
  /** Empty in versions that use topic ids. */
  readonly topic: string
  readonly topicId: string
  readonly partitionIndex: number
  fetchOffset = 0
  maxBytes = 0
  currentLeaderEpoch = -1
  lastFetchedEpoch = -1
  logStartOffset = -1
  compactedOffset = -1
  /** Null until it was found, and after it was removed. */
  partition: Partition | null = null
  /** Whether it is in the owner's list of entries to check. */
  isReady = true
  /** Whether the last response had no room for its records. */
  isLate = false
  /** The change count of the partition when it was last read. */
  seenChangeCount = -1
  /** The number of bytes in the last read. */
  foundBytes = 0
  /** The state that the client was told last. */
  sentHighWatermark = -1
  sentLogStartOffset = -1
  readonly #isReplica: boolean
  #owner: EntryOwner | null
  #isDropped = false

  constructor(
    topic: FetchTopic,
    partitionIndex: number,
    reader: { readonly owner: EntryOwner | null; readonly isReplica: boolean },
  ) {
    this.topic = topic.topic
    this.topicId = topic.topicId
    this.partitionIndex = partitionIndex
    this.#owner = reader.owner
    this.#isReplica = reader.isReplica
  }

  update(asked: FetchTopicPartition): void {
    this.fetchOffset = asked.fetchOffset
    this.maxBytes = asked.partitionMaxBytes
    this.currentLeaderEpoch = asked.currentLeaderEpoch
    this.lastFetchedEpoch = asked.lastFetchedEpoch
    this.logStartOffset = asked.logStartOffset
    this.compactedOffset = asked.compactedOffset
  }

  /** Whether it is no longer used. A read may still be running. */
  get isDropped(): boolean {
    return this.#isDropped
  }

  /** From now on `owner` is told about changes. */
  subscribe(owner: EntryOwner): void {
    // Nobody would unsubscribe it any more, so the partition would keep it forever.
    if (this.#isDropped) return
    this.#owner = owner
    this.partition?.watchers.subscribe(this, this.#isReplica)
  }

  unsubscribe(): void {
    this.partition?.watchers.unsubscribe(this)
    this.#owner = null
  }

  /** Its session has removed it or was closed. */
  drop(): void {
    this.#isDropped = true
    this.unsubscribe()
  }

  /** Whether something other than records has changed since the last response. */
  get hasUnsentState(): boolean {
    const { partition } = this
    if (partition === null) return true
    return (
      partition.highWatermark !== this.sentHighWatermark ||
      partition.log.logStartOffset !== this.sentLogStartOffset
    )
  }

  onPartitionChange(partition: Partition): void {
    if (partition.isClosed) this.partition = null
    this.#owner?.onEntryChange(this)
  }
}
