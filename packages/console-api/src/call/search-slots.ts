// Bounds the searches that run at one time on a node. Others wait for their turn, in order.

import { type Clock, FewAtOnce } from '@weir/core'

const MAX_RUNNING = 2
const POLL_MS = 50

export class SearchSlots {
  /** A slice may decompress a very large batch, so only one is in a worker thread at a time. */
  readonly inWorker = new FewAtOnce(1)
  readonly #clock: Clock
  #running = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** False if the caller was gone before its turn. Each true needs a `leave`. */
  async enter(signal: AbortSignal): Promise<boolean> {
    while (this.#running >= MAX_RUNNING) {
      if (signal.aborted) return false
      await this.#clock.sleep(POLL_MS)
    }
    if (signal.aborted) return false
    this.#running++
    return true
  }

  leave(): void {
    this.#running--
  }
}
