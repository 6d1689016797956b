// The deadlines of one shard, each with a function to call. The shell arms one timer for the
// earliest of them. The object that a deadline concerns has to cancel it.

import { type Deadline, DeadlineQueue } from '@weir/core'
import type { GroupEffects } from './effects.ts'

export type OnDeadline = (nowMs: number, effects: GroupEffects) => void
export type Timer = Deadline<OnDeadline>

export class Timers {
  readonly #queue = new DeadlineQueue<OnDeadline>()

  nextDeadlineMs(): number {
    return this.#queue.nextDeadlineMs()
  }

  schedule(deadlineMs: number, action: OnDeadline): Timer {
    return this.#queue.add(deadlineMs, action)
  }

  cancel(timer: Timer | null): void {
    if (timer !== null) this.#queue.remove(timer)
  }

  /** Handles the earliest deadline that has passed, if there is one. */
  runOne(nowMs: number, effects: GroupEffects): void {
    this.#queue.takeExpired(nowMs)?.(nowMs, effects)
  }

  clear(): void {
    this.#queue.clear()
  }
}
