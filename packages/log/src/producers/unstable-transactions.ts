// The transactions of a partition that hold back its last stable offset: open ones, and undecided
// ones, whose marker is not below the high watermark yet. Each operation costs O(log n) for each
// transaction that it changes. The queues are ordered by offsets instead of times.

import { assert, type Deadline, DeadlineQueue } from '@weir/core'

export interface UndecidedTransaction {
  readonly firstOffset: number
  /** The offset of the marker. */
  readonly lastOffset: number
}

type Undecided = Deadline<UndecidedTransaction>

export class UnstableTransactions {
  /** By producer id. */
  readonly #open = new Map<number, Deadline<null>>()
  readonly #openByStart = new DeadlineQueue<null>()
  readonly #undecided = new Set<Undecided>()
  readonly #undecidedByStart = new DeadlineQueue<UndecidedTransaction>()
  readonly #undecidedByMarker = new DeadlineQueue<Undecided>()

  /** Infinity if no transaction is open. */
  get firstOpenOffset(): number {
    return this.#openByStart.nextDeadlineMs()
  }

  /** Infinity if no transaction is open or undecided. */
  get firstOffset(): number {
    return Math.min(this.firstOpenOffset, this.#undecidedByStart.nextDeadlineMs())
  }

  /** In the order in which they were added. */
  undecided(): UndecidedTransaction[] {
    return Array.from(this.#undecided, each => each.value)
  }

  open(producerId: number, firstOffset: number): void {
    this.#open.set(producerId, this.#openByStart.add(firstOffset, null))
  }

  /** The open transaction of the producer becomes undecided. */
  end(producerId: number, markerOffset: number): void {
    const open = this.#open.get(producerId)
    assert(open !== undefined, 'the producer has no open transaction', { producerId })
    this.#open.delete(producerId)
    this.#openByStart.remove(open)
    this.addUndecided({ firstOffset: open.deadlineMs, lastOffset: markerOffset })
  }

  addUndecided(transaction: UndecidedTransaction): void {
    const undecided = this.#undecidedByStart.add(transaction.firstOffset, transaction)
    this.#undecided.add(undecided)
    this.#undecidedByMarker.add(transaction.lastOffset, undecided)
  }

  /** Forgets the transactions whose marker is below the high watermark. */
  decideBelow(highWatermark: number): void {
    for (;;) {
      const decided = this.#undecidedByMarker.takeExpired(highWatermark - 1)
      if (decided === undefined) return
      this.#undecided.delete(decided)
      this.#undecidedByStart.remove(decided)
    }
  }
}
