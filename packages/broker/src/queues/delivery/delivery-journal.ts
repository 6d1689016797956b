// The last deliveries of a share partition, for `weir queues explain`. In memory, and bounded: what is older is
// known from the share state only.

import type { Clock } from '@weir/core'
import {
  ACCEPT,
  type AcknowledgementBatch,
  type AcquiredRange,
  type DeliveryRange,
  GAP,
  REJECT,
  RELEASE,
  RENEW,
} from '@weir/shares'

const MAX_EVENTS = 4096
/** About 10 MB. */
const MAX_IDLE_EVENTS = 100_000

export type DeliveryEventKind =
  | 'delivered'
  | 'accepted'
  | 'released'
  | 'rejected'
  | 'renewed'
  | 'settled'
  | 'expired'
  | 'left'

export interface DeliveryEvent {
  readonly timeMs: number
  readonly kind: DeliveryEventKind
  /** Empty if nobody did it. */
  readonly memberId: string
  readonly firstOffset: number
  /** Inclusive. */
  readonly lastOffset: number
  /** 0 if it did not change. */
  readonly deliveryCount: number
}

export class DeliveryJournal {
  readonly #clock: Clock
  /** Who an owner is; empty if that is forgotten. */
  readonly #memberIdOf: (owner: number) => string
  readonly #events: DeliveryEvent[] = []
  #next = 0

  constructor(clock: Clock, memberIdOf: (owner: number) => string) {
    this.#clock = clock
    this.#memberIdOf = memberIdOf
  }

  get size(): number {
    return this.#events.length
  }

  note(kind: DeliveryEventKind, owner: number, ranges: readonly AcquiredRange[]): void {
    const memberId = this.#memberIdOf(owner)
    const timeMs = this.#clock.nowMs()
    for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
      this.#events[this.#next] = {
        timeMs,
        kind,
        memberId,
        firstOffset,
        lastOffset,
        deliveryCount,
      }
      this.#next = (this.#next + 1) % MAX_EVENTS
    }
  }

  /** Ranges whose member has not settled them. */
  noteReleased(kind: 'expired' | 'left', ranges: readonly DeliveryRange[]): void {
    for (const { firstOffset, endOffset, deliveryCount, owner } of ranges) {
      this.note(kind, owner, [{ firstOffset, lastOffset: endOffset - 1, deliveryCount }])
    }
  }

  noteAcknowledged(owner: number, batches: readonly AcknowledgementBatch[]): void {
    for (const { acknowledgeTypes, firstOffset, lastOffset } of batches) {
      const kind = kindOf(acknowledgeTypes)
      if (kind !== null) this.note(kind, owner, [{ firstOffset, lastOffset, deliveryCount: 0 }])
    }
  }

  /** What happened to one record, in order. */
  of(offset: number): DeliveryEvent[] {
    const inOrder = [...this.#events.slice(this.#next), ...this.#events.slice(0, this.#next)]
    return inOrder.filter(each => each.firstOffset <= offset && offset <= each.lastOffset)
  }
}

/** The journals of share partitions that no member uses at the moment. */
export class IdleJournals {
  readonly #journals = new Map<string, DeliveryJournal>()
  #eventCount = 0

  /** Forgets those first that have been idle for the longest time. */
  keep(name: string, journal: DeliveryJournal): void {
    this.take(name)
    if (journal.size === 0) return
    this.#journals.set(name, journal)
    this.#eventCount += journal.size
    for (const oldest of this.#journals.keys()) {
      if (this.#eventCount <= MAX_IDLE_EVENTS) return
      this.take(oldest)
    }
  }

  take(name: string): DeliveryJournal | null {
    const journal = this.#journals.get(name) ?? null
    this.#journals.delete(name)
    this.#eventCount -= journal?.size ?? 0
    return journal
  }
}

const KINDS: ReadonlyMap<number, DeliveryEventKind> = new Map([
  [ACCEPT, 'accepted'],
  [RELEASE, 'released'],
  [REJECT, 'rejected'],
  [RENEW, 'renewed'],
])

/** What an acknowledgement is called; null for offsets without a record. */
function kindOf(types: readonly number[]): DeliveryEventKind | null {
  const [first = GAP] = types
  if (types.some(type => type !== first)) return 'settled'
  return KINDS.get(first) ?? null
}
