// Limits the producer ids that the partitions of a broker remember. Followers learn ids and logs expire them without
// notice, so the count is renewed from the logs when a new id arrives and the last count is a second old.

import type { Clock, MemoryBudget } from '@weir/core'

/** An entry with its last five batches. */
const PRODUCER_BYTES = 600
const RECOUNT_MS = 1_000

export interface ProducerLog {
  readonly producerCount: number
  isNewProducer(producerId: number): boolean
}

export class ProducerMemory {
  readonly #clock: Clock
  readonly #budget: MemoryBudget
  readonly #partitions: () => Iterable<{ readonly log: ProducerLog }>
  #countedMs = Number.NEGATIVE_INFINITY

  constructor(
    clock: Clock,
    budget: MemoryBudget,
    partitions: () => Iterable<{ readonly log: ProducerLog }>,
  ) {
    this.#clock = clock
    this.#budget = budget
    this.#partitions = partitions
  }

  /** Whether the log may take a batch of this producer; a new one is counted. -1 is no producer. */
  admits(log: ProducerLog, producerId: number): boolean {
    if (producerId < 0 || !log.isNewProducer(producerId)) return true
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#countedMs >= RECOUNT_MS) {
      this.#countedMs = nowMs
      let count = 0
      for (const partition of this.#partitions()) count += partition.log.producerCount
      this.#budget.usedBytes = count * PRODUCER_BYTES
    }
    if (!this.#budget.admits(PRODUCER_BYTES)) return false
    this.#budget.usedBytes += PRODUCER_BYTES
    return true
  }

  get refusal(): string {
    return `the broker has no memory left for producer ids, which may take up to ${this.#budget.limitBytes} bytes; they expire after producer.id.expiration.ms`
  }
}
