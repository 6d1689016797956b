// The requests of members that wait for records of one share partition. There may be something for one of them or
// for all, so they are woken one after the other: each that finds records wakes the next one and reads them
// meanwhile, until one finds nothing. Who has waited longest comes first. A member that was woken for nothing
// keeps its place: there is often more than one news for the same records.

import type { Partition } from '../../partition/partition.ts'
import type { PartitionSubscriber } from '../../partition/partition-types.ts'

/** Called when waiting for records may be over. */
export type ShareWaiter = () => void

export class ShareWaiters implements PartitionSubscriber {
  readonly #partition: Partition
  /** Who has waited longest comes first. */
  readonly #waiters = new Set<ShareWaiter>()
  /** Those that have yet to look since the last news; null: nobody. */
  #turns: Iterator<ShareWaiter> | null = null
  /** Members that have found records and not locked them yet. */
  #finderCount = 0
  /** Whether a member got nothing while others had found something, which they may give back. */
  #hasRefused = false

  constructor(partition: Partition) {
    this.#partition = partition
  }

  get count(): number {
    return this.#waiters.size
  }

  add(waiter: ShareWaiter): void {
    if (this.#waiters.size === 0) this.#partition.watchers.subscribe(this)
    this.#waiters.add(waiter)
  }

  /** It may have been woken and not have looked. */
  remove(waiter: ShareWaiter): void {
    if (!this.#waiters.delete(waiter)) return
    if (this.#waiters.size === 0) this.#partition.watchers.unsubscribe(this)
    this.#wakeNext()
  }

  /** New records, or other ones that may be read now. */
  onPartitionChange(): void {
    this.news()
  }

  /** There may be records for every one of them. */
  news(): void {
    this.#turns = this.#waiters.values()
    this.#wakeNext()
  }

  #wakeNext(): void {
    const next = this.#turns?.next()
    if (next === undefined || next.done === true) this.#turns = null
    else next.value()
  }

  /** A member has found records, which nobody else is offered. `settled` follows. */
  found(): void {
    this.#finderCount++
    this.#wakeNext()
  }

  /** The member has locked what it found, or given it back. */
  settled(): void {
    this.#finderCount--
    if (!this.#hasRefused) return
    this.#hasRefused = false
    this.news()
  }

  /** A member has looked and found nothing: the others would not either. */
  nothingLeft(): void {
    this.#turns = null
    this.#hasRefused = this.#finderCount > 0
  }

  /** Wakes all of them for the last time. */
  close(): void {
    this.#partition.watchers.unsubscribe(this)
    const waiters = [...this.#waiters]
    this.#waiters.clear()
    for (const waiter of waiters) waiter()
  }
}
