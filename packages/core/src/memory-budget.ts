// Bounds the estimated memory of one kind of state that clients create. The owner asks `admits` before it takes
// something new, and counts what it holds. Counting never fails, so stored state always loads, even past the limit.

import type { Env, Heap } from './env.ts'
import { LogThrottle } from './log-throttle.ts'

/** V8 keeps ASCII text in one byte per character, and other text in up to two. */
export function textBytes(text: string): number {
  return text === '' || Buffer.byteLength(text) === text.length ? text.length : 2 * text.length
}

/** The beginning of a client's text, to keep for display. It is a copy, since a slice would retain the whole text. */
export function shortText(text: string, maxChars = 300): string {
  return text.length <= maxChars ? text : Buffer.from(text.slice(0, maxChars)).toString()
}

/** @limit Kafka protocol | Topics, groups, members, transactional ids, producer ids, share sessions and controller metadata together | % of the heap | Requests are refused as if their own limit was reached. */
const ALL_BUDGETS_HEAP_PERCENT = 55

export class MemoryBudget {
  readonly limitBytes: number
  usedBytes = 0

  constructor(limitBytes = Number.POSITIVE_INFINITY) {
    this.limitBytes = limitBytes
  }

  /** Whether the state may grow by `bytes`. It may always stay the same or shrink. */
  admits(bytes: number): boolean {
    return bytes <= 0 || this.usedBytes + bytes <= this.limitBytes
  }
}

class HeapBudget extends MemoryBudget {
  readonly #heap: Heap
  readonly #log: LogThrottle
  readonly #percent: number
  readonly #what: string

  constructor(heap: Heap, log: LogThrottle, percent: number, what: string) {
    super(Math.floor((heap.limitBytes * percent) / 100))
    this.#heap = heap
    this.#log = log
    this.#percent = percent
    this.#what = what
    heap.budgets.set(what, this)
  }

  override admits(bytes: number): boolean {
    if (bytes <= 0) return true
    if (!super.admits(bytes)) return this.#refuse(this.#what, this.#percent)
    let allBytes = bytes
    for (const { usedBytes } of this.#heap.budgets.values()) allBytes += usedBytes
    if (100 * allBytes <= this.#heap.limitBytes * ALL_BUDGETS_HEAP_PERCENT) return true
    return this.#refuse('the state of all clients', ALL_BUDGETS_HEAP_PERCENT)
  }

  #refuse(what: string, percent: number): false {
    const used = [...this.#heap.budgets].map(([name, { usedBytes }]) => `${name}: ${usedBytes}`)
    this.#log.warn(
      `refused a request: the memory for ${what} is limited to ${percent}% of the heap`,
      {
        limitBytes: Math.floor((this.#heap.limitBytes * percent) / 100),
        usedBytes: used.join('; '),
        hint: 'NODE_OPTIONS=--max-old-space-size=MB raises the limit',
      },
    )
    return false
  }
}

/** A budget of `percent` of the heap, whose refusals are logged. It replaces an earlier one with the name `what`. */
export function heapBudget({ heap, clock, log }: Env, percent: number, what: string): MemoryBudget {
  if (heap === undefined) return new MemoryBudget()
  return new HeapBudget(heap, new LogThrottle(clock, log), percent, what)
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
