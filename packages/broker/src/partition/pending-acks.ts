// Requests that wait until their records are written or committed: one queue per partition. It is a
// ring in one flat array, so that producing allocates nothing here and touches little memory.
//
// Invariant: end offsets never decrease from head to tail, except for a duplicate batch, which
// waits for an older offset and completes together with the entries before it.

import type { ErrorName } from '@weir/protocol'

/** A waiting request. `slot` is its own number for what it waits for. */
export interface AckWaiter {
  /** The monotonic time after which it gets REQUEST_TIMED_OUT. */
  readonly deadlineMs: number
  /** Called once per slot; null means success. */
  onAck(slot: number, error: ErrorName | null): void
}

/** An entry has the end offset, the waiter and the slot. */
const FIELDS = 3
const INITIAL_ENTRIES = 4
/** Never changed: a ring of length 0 grows first. */
const NO_RING: Ring = []

type Ring = (number | AckWaiter | null)[]

export class PendingAcks {
  /** Empty until first used, since most partitions are idle. */
  #ring = NO_RING
  #head = 0
  #size = 0

  get size(): number {
    return this.#size
  }

  /** Waits until everything below `endOffset` is done. */
  add(endOffset: number, waiter: AckWaiter, slot: number): void {
    if (this.#size * FIELDS === this.#ring.length) this.#grow()
    const ring = this.#ring
    const at = (this.#head + this.#size * FIELDS) % ring.length
    ring[at] = endOffset
    ring[at + 1] = waiter
    ring[at + 2] = slot
    this.#size++
  }

  /** Completes all entries whose records are below `endOffset`. */
  completeBelow(endOffset: number, error: ErrorName | null): void {
    while (this.#size > 0 && (this.#ring[this.#head] as number) <= endOffset) {
      const slot = this.#ring[this.#head + 2] as number
      this.#take().onAck(slot, error)
    }
  }

  /** Fails all entries that wait for an offset above `endOffset`; the others keep waiting. */
  failAbove(endOffset: number, error: ErrorName): void {
    this.#fail(end => end > endOffset, error)
  }

  failAll(error: ErrorName): void {
    this.completeBelow(Number.POSITIVE_INFINITY, error)
  }

  /** Fails entries whose deadline has passed. */
  expire(nowMs: number): void {
    this.#fail((_, { deadlineMs }) => deadlineMs <= nowMs, 'REQUEST_TIMED_OUT')
  }

  /**
   * A response may start the client's next request, which adds an entry: only when those that stay are
   * in order again.
   */
  #fail(isOver: (endOffset: number, waiter: AckWaiter) => boolean, error: ErrorName): void {
    const over: { readonly waiter: AckWaiter; readonly slot: number }[] = []
    for (let count = this.#size; count > 0; count--) {
      const endOffset = this.#ring[this.#head] as number
      const slot = this.#ring[this.#head + 2] as number
      const waiter = this.#take()
      if (isOver(endOffset, waiter)) over.push({ waiter, slot })
      else this.add(endOffset, waiter, slot)
    }
    for (const { waiter, slot } of over) waiter.onAck(slot, error)
  }

  #take(): AckWaiter {
    const ring = this.#ring
    const waiter = ring[this.#head + 1] as AckWaiter
    ring[this.#head + 1] = null
    this.#size--
    this.#head = this.#size === 0 ? 0 : (this.#head + FIELDS) % ring.length
    return waiter
  }

  #grow(): void {
    const ring = this.#ring
    const room: Ring = new Array(Math.max(INITIAL_ENTRIES * FIELDS, ring.length)).fill(null)
    this.#ring = [...ring.slice(this.#head), ...ring.slice(0, this.#head), ...room]
    this.#head = 0
  }
}
