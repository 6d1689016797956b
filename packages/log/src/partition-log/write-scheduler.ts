// Collects the logs that were appended to in a turn, and writes each of them once at its end.
//
// Invariant: at most one `clock.soon` is pending, however many logs wait.

import type { Clock } from '@weir/core'

export class WriteScheduler<T> {
  readonly #clock: Clock
  readonly #write: (logs: readonly T[]) => void
  #waiting: T[] = []

  constructor(clock: Clock, write: (logs: readonly T[]) => void) {
    this.#clock = clock
    this.#write = write
  }

  /** Passes the log to `write` at the end of this turn. It must not throw. */
  add(log: T): void {
    this.#waiting.push(log)
    if (this.#waiting.length === 1) this.#clock.soon(() => this.#run())
  }

  #run(): void {
    const waiting = this.#waiting
    this.#waiting = []
    this.#write(waiting)
  }
}
