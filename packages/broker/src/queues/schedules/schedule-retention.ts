// Frees the disk of a scheduled topic, which retention does not touch: up to the oldest record that waits, or that its
// target has refused lately.

import type { Env } from '@weir/core'
import { lowestRefused, type RefusedRecords, withRefused } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { ScheduleTarget } from './batch-sender.ts'

/** Time between two attempts. */
export const TRIM_INTERVAL_MS = 60_000

export class ScheduleRetention {
  /** Durable with the progress of the schedule. */
  refused: readonly RefusedRecords[] = []
  readonly #env: Env
  readonly #partition: Partition
  readonly #target: () => ScheduleTarget
  #trimmedMs = 0

  constructor(
    env: Env,
    parts: { readonly partition: Partition; readonly target: () => ScheduleTarget },
  ) {
    this.#env = env
    this.#partition = parts.partition
    this.#target = parts.target
  }

  /** The record, or the batch that begins there, is never moved. */
  refuse(offset: number, reason: string): void {
    this.refused = withRefused(this.refused, offset, this.#env.clock.nowMs())
    this.#env.log.error(
      'a scheduled record cannot be delivered, and stays in its topic for a week',
      {
        topic: this.#partition.topic,
        partitionIndex: this.#partition.partitionIndex,
        offset,
        target: this.#target().topic,
        reason,
      },
    )
  }

  /** Deletes records that were delivered: those below `neededOffset`. */
  async trim(neededOffset: number): Promise<void> {
    const { clock } = this.#env
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#trimmedMs < TRIM_INTERVAL_MS) return
    this.#trimmedMs = nowMs
    const { log } = this.#partition
    const offset = Math.min(neededOffset, lowestRefused(this.refused, clock.nowMs()))
    if (!Number.isFinite(offset) || offset <= log.logStartOffset) return
    await log.advanceLogStartOffset(offset)
    this.#partition.onLogStartOffset()
  }
}
