// Bounds the estimated memory of one kind of state that clients create. The owner asks `admits` before it takes
// something new, and counts what it holds. Counting never fails, so stored state always loads, even past the limit.

import type { Env } from './env.ts'
import { LogThrottle } from './log-throttle.ts'

/** V8 keeps ASCII text in one byte per character, and other text in up to two. */
export function textBytes(text: string): number {
  return text === '' || Buffer.byteLength(text) === text.length ? text.length : 2 * text.length
}

/** The beginning of a client's text, to keep for display. It is a copy, since a slice would retain the whole text. */
export function shortText(text: string, maxChars = 300): string {
  return text.length <= maxChars ? text : Buffer.from(text.slice(0, maxChars)).toString()
}

export class MemoryBudget {
  readonly limitBytes: number
  usedBytes = 0
  readonly #onRefusal: () => void

  constructor(limitBytes = Number.POSITIVE_INFINITY, onRefusal: () => void = () => undefined) {
    this.limitBytes = limitBytes
    this.#onRefusal = onRefusal
  }

  /** A budget of `percent` of the heap, whose refusals are logged. `what` names the state in the log. */
  static ofHeap(env: Env, percent: number, what: string): MemoryBudget {
    const log = new LogThrottle(env.clock, env.log)
    const heapBytes = env.heapLimitBytes ?? Number.POSITIVE_INFINITY
    const limitBytes = Math.floor((heapBytes * percent) / 100)
    const budget = new MemoryBudget(limitBytes, () =>
      log.warn(`refused a request: the memory for ${what} is limited to ${percent}% of the heap`, {
        limitBytes,
        usedBytes: budget.usedBytes,
        hint: 'NODE_OPTIONS=--max-old-space-size=MB raises the limit',
      }),
    )
    return budget
  }

  /** Whether the state may grow by `bytes`. It may always stay the same or shrink. */
  admits(bytes: number): boolean {
    if (bytes <= 0 || this.usedBytes + bytes <= this.limitBytes) return true
    this.#onRefusal()
    return false
  }
}

/** The part of a budget that one owner uses, and returns all at once when it is closed. */
export class MemoryAccount {
  readonly budget: MemoryBudget
  #bytes = 0
  #isClosed = false

  constructor(budget = new MemoryBudget()) {
    this.budget = budget
  }

  /** `bytes` is negative for memory that was freed. */
  add(bytes: number): void {
    if (this.#isClosed) return
    this.#bytes += bytes
    this.budget.usedBytes += bytes
  }

  close(): void {
    this.add(-this.#bytes)
    this.#isClosed = true
  }
}
