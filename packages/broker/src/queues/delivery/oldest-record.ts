// How long the oldest waiting record of a share partition has waited, for metrics: looked up in the log now and
// then, in the background, since a page of metrics does not wait for the disk.

import type { Env } from '@weir/core'
import { KafkaError, RecordsError } from '@weir/protocol'
import { ShareInspection } from './share-inspection.ts'
import type { SharePartition } from './share-partition.ts'

const LOOK_INTERVAL_MS = 5_000

export class OldestRecord {
  readonly #env: Env
  readonly #share: SharePartition
  #timestamp = -1
  #lookedMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, share: SharePartition) {
    this.#env = env
    this.#share = share
  }

  /** As of the last look; 0 if nothing waits. */
  ageMs(waitingCount: number): number {
    const { clock, log } = this.#env
    const nowMs = clock.monotonicMs()
    if (waitingCount === 0) this.#timestamp = -1
    else if (nowMs - this.#lookedMs >= LOOK_INTERVAL_MS) {
      this.#lookedMs = nowMs
      log.background(this.#look(), 'age of a waiting record')
    }
    return this.#timestamp < 0 ? 0 : Math.max(0, clock.nowMs() - this.#timestamp)
  }

  async #look(): Promise<void> {
    const { deliveries, partition, rules } = this.#share
    if (deliveries === null) return
    try {
      const inspection = new ShareInspection(partition, deliveries, rules.view)
      this.#timestamp = await inspection.oldestTimestamp()
    } catch (error) {
      // The partition has moved, or the record is damaged.
      if (!(error instanceof KafkaError || error instanceof RecordsError)) throw error
    }
  }
}
