// The committed offsets of the groups in one shard. Only replay changes them.
//
// Offsets that were committed in a transaction are pending until its marker: `endTransaction`
// commits or drops them. A pending offset is not returned by fetches, makes fetches of stable
// offsets fail, and does not expire.
//
// If a partition has a pending and a directly committed offset, the later record in the log wins.
//
// Invariant: `#pendingCount` of a partition is the number of producers with a pending offset for
// it.

import { MemoryAccount } from '@weir/core'
import { offsetBytes, offsetTopicBytes, pendingOffsetBytes } from './memory-estimates.ts'
import type { CommittedOffset } from './records.ts'

interface Stored {
  readonly value: CommittedOffset
  /** Increases with each offset record. */
  readonly order: number
}

type Partitions = Map<number, Stored>
type Topics = Map<string, Partitions>

interface PendingOffset {
  readonly groupId: string
  readonly topic: string
  readonly partitionIndex: number
  readonly value: CommittedOffset
}

interface Pending extends PendingOffset {
  readonly stored: Stored
}

/** A partition with a committed offset. */
export interface OffsetEntry {
  readonly topic: string
  readonly partitionIndex: number
  readonly value: CommittedOffset
}

export const NO_PRODUCER_ID = -1

export class Offsets {
  readonly #groups = new Map<string, Topics>()
  readonly #pending = new Map<number, Map<string, Pending>>()
  /** Group id -> key of the partition -> producers. */
  readonly #pendingCount = new Map<string, Map<string, number>>()
  #nextOrder = 0
  /** The target of the last offset, which is usually that of the next one, too. */
  #last: { groupId: string; topic: string; partitions: Partitions } | null = null

  readonly #account: MemoryAccount
  readonly #pendingAccount: MemoryAccount

  constructor(account = new MemoryAccount(), pendingAccount = new MemoryAccount()) {
    this.#account = account
    this.#pendingAccount = pendingAccount
  }

  get(groupId: string, topic: string, partitionIndex: number): CommittedOffset | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partitionIndex)?.value
  }

  /** By topic, in the order of the first commits. */
  *entries(groupId: string): Generator<OffsetEntry> {
    for (const [topic, partitions] of this.#groups.get(groupId) ?? []) {
      for (const [partitionIndex, { value }] of partitions) yield { topic, partitionIndex, value }
    }
  }

  *entriesOfTopic(groupId: string, topic: string): Generator<OffsetEntry> {
    for (const [partitionIndex, { value }] of this.#groups.get(groupId)?.get(topic) ?? []) {
      yield { topic, partitionIndex, value }
    }
  }

  /** Partitions with an offset in an open transaction, once per producer. */
  *pendingEntries(groupId: string): Generator<OffsetEntry> {
    if (!this.#pendingCount.has(groupId)) return
    for (const entries of this.#pending.values()) {
      for (const entry of entries.values()) if (entry.groupId === groupId) yield entry
    }
  }

  /** Groups with an offset, committed or in an open transaction. */
  groupIds(): Set<string> {
    return new Set([...this.#groups.keys(), ...this.#pendingCount.keys()])
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId) || this.#pendingCount.has(groupId)
  }

  hasPending(groupId: string, topic: string, partitionIndex: number): boolean {
    return this.#pendingCount.get(groupId)?.has(partitionKey(topic, partitionIndex)) === true
  }

  hasPendingInGroup(groupId: string): boolean {
    return this.#pendingCount.has(groupId)
  }

  /** `producerId` is that of a transactional batch, otherwise -1. */
  put(entry: PendingOffset, producerId: number): void {
    const stored: Stored = { value: entry.value, order: this.#nextOrder++ }
    if (producerId === NO_PRODUCER_ID) this.#commit(entry, stored)
    else this.#addPending({ ...entry, stored }, producerId)
  }

  /** A tombstone also drops pending offsets of the partition. */
  remove(groupId: string, topic: string, partitionIndex: number): void {
    if (this.hasPending(groupId, topic, partitionIndex)) {
      const key = entryKey(groupId, topic, partitionIndex)
      for (const entries of this.#pending.values()) {
        const entry = entries.get(key)
        if (entry === undefined) continue
        entries.delete(key)
        this.#countPending(entry, -1)
      }
    }
    const topics = this.#groups.get(groupId)
    const partitions = topics?.get(topic)
    if (topics === undefined || partitions === undefined) return
    const known = partitions.get(partitionIndex)
    if (known !== undefined) this.#account.add(-offsetBytes(groupId, known.value.metadata))
    partitions.delete(partitionIndex)
    if (partitions.size === 0) {
      this.#last = null
      topics.delete(topic)
      this.#account.add(-offsetTopicBytes(topic))
    }
    if (topics.size === 0) this.#groups.delete(groupId)
  }

  /** The marker of the producer's transaction was written. */
  endTransaction(producerId: number, isCommit: boolean): void {
    const entries = this.#pending.get(producerId)
    if (entries === undefined) return
    this.#pending.delete(producerId)
    for (const entry of entries.values()) {
      this.#countPending(entry, -1)
      if (isCommit) this.#commit(entry, entry.stored)
    }
  }

  #commit({ groupId, topic, partitionIndex }: PendingOffset, stored: Stored): void {
    const partitions = this.#partitionsOf(groupId, topic)
    const known = partitions.get(partitionIndex)
    if (known !== undefined && known.order > stored.order) return
    partitions.set(partitionIndex, stored)
    const { metadata } = stored.value
    if (known?.value.metadata === metadata) return
    const formerBytes = known === undefined ? 0 : offsetBytes(groupId, known.value.metadata)
    this.#account.add(offsetBytes(groupId, metadata) - formerBytes)
  }

  #partitionsOf(groupId: string, topic: string): Partitions {
    const last = this.#last
    if (last?.groupId === groupId && last.topic === topic) return last.partitions
    let topics = this.#groups.get(groupId)
    if (topics === undefined) {
      topics = new Map()
      this.#groups.set(groupId, topics)
    }
    let partitions = topics.get(topic)
    if (partitions === undefined) {
      partitions = new Map()
      topics.set(topic, partitions)
      this.#account.add(offsetTopicBytes(topic))
    }
    this.#last = { groupId, topic, partitions }
    return partitions
  }

  #addPending(entry: Pending, producerId: number): void {
    let entries = this.#pending.get(producerId)
    if (entries === undefined) {
      entries = new Map()
      this.#pending.set(producerId, entries)
    }
    const key = entryKey(entry.groupId, entry.topic, entry.partitionIndex)
    const former = entries.get(key)
    this.#countPending(entry, 1)
    if (former !== undefined) this.#countPending(former, -1)
    entries.set(key, entry)
  }

  #countPending(entry: PendingOffset, change: 1 | -1): void {
    const bytes = pendingOffsetBytes(entry.groupId, entry.topic, entry.value.metadata)
    this.#pendingAccount.add(change * bytes)
    let counts = this.#pendingCount.get(entry.groupId)
    if (counts === undefined) {
      counts = new Map()
      this.#pendingCount.set(entry.groupId, counts)
    }
    const key = partitionKey(entry.topic, entry.partitionIndex)
    const count = (counts.get(key) ?? 0) + change
    if (count > 0) counts.set(key, count)
    else counts.delete(key)
    if (counts.size === 0) this.#pendingCount.delete(entry.groupId)
  }
}

/** Topic names have no slash. */
function partitionKey(topic: string, partitionIndex: number): string {
  return `/${topic}/${partitionIndex}`
}

function entryKey(groupId: string, topic: string, partitionIndex: number): string {
  return `${groupId}${partitionKey(topic, partitionIndex)}`
}
