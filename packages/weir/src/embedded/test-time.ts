// The clock of a test that moves time by hand.

import type { ManualClock } from '@weir/core/memory'
import { performance, setImmediate, setTimeout } from '@weir/core/node'
import type { TestBroker } from './test-broker.ts'

/**
 * Turns of the event loop between two timers, so that the brokers can answer each other in time.
 */
const TURNS_OF_A_CLUSTER = 4

export class TestTime {
  readonly #clock: ManualClock
  readonly #brokers: readonly TestBroker[]

  constructor(clock: ManualClock, brokers: readonly TestBroker[]) {
    this.#clock = clock
    this.#brokers = brokers
  }

  get nowMs(): number {
    return this.#clock.nowMs()
  }

  /**
   * Moves the clock forward. Everything due in between happens at its time. Somebody else may move it
   * meanwhile, even beyond the end.
   */
  async advance(ms: number): Promise<void> {
    if (!(ms >= 0)) throw new RangeError(`the clock can only move forward, not by ${ms} ms`)
    const untilMs = this.#clock.monotonicMs() + ms
    do await this.#settle()
    while (this.#clock.monotonicMs() <= untilMs && !this.#clock.step(untilMs))
    await this.#settle()
  }

  /**
   * Lets time pass as outside the test until the promise is settled, and settles in the same way.
   */
  async runUntil<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    const settle = () => {
      isSettled = true
    }
    promise.then(settle, settle)
    let lastMs = performance.now()
    for (;;) {
      await this.#settle()
      if (isSettled) return promise
      await new Promise(resolve => setTimeout(resolve, 1))
      const nowMs = performance.now()
      await this.advance(nowMs - lastMs)
      lastMs = nowMs
    }
  }

  async #settle(): Promise<void> {
    const turns = this.#brokers.length > 1 ? TURNS_OF_A_CLUSTER : 1
    for (let turn = 0; turn < turns; turn++) {
      await new Promise(resolve => setImmediate(resolve))
      for (const broker of this.#brokers) await broker.settled()
    }
  }
}
