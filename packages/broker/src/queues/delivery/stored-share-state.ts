// The durable state of one share partition, as its leader reads and writes it. Times in memory are monotonic;
// the state topic has wall-clock times, since another broker may read them.

import type { Env } from '@weir/core'
import { type ErrorName, KafkaError } from '@weir/protocol'
import type { SharePartitionKey, StateBatch, StateWrite, StoredState } from '@weir/shares'
import type { ShareStates } from '../../coordinator/share-state/share-state-client.ts'

/**
 * The time limit for writing an acknowledgement. After it the request fails, and the records stay
 * locked until their lock expires.
 */
const WRITE_TIMEOUT_MS = 10_000
const LOAD_TIMEOUT_MS = 5_000

export class PartitionState {
  readonly #env: Env
  readonly #states: ShareStates
  readonly #key: SharePartitionKey
  readonly #leaderEpoch: number
  #stateEpoch = 0
  /** The start offset that the state has at least, as long as it is the same one. */
  #startOffset = -1

  constructor(env: Env, states: ShareStates, key: SharePartitionKey, leaderEpoch: number) {
    this.#env = env
    this.#states = states
    this.#key = key
    this.#leaderEpoch = Math.max(0, leaderEpoch)
  }

  get #wallAheadMs(): number {
    const { clock } = this.#env
    return clock.nowMs() - clock.monotonicMs()
  }

  /** The start offset is -1 if none was decided yet. Rejects with KafkaError. */
  async read(): Promise<StoredState> {
    const asked = { ...this.#key, leaderEpoch: this.#leaderEpoch }
    const stored = await this.#states.read(asked, LOAD_TIMEOUT_MS)
    this.#stateEpoch = stored.stateEpoch
    this.#startOffset = stored.startOffset
    const stateBatches = movedTimes(stored.stateBatches, -this.#wallAheadMs)
    return { startOffset: stored.startOffset, stateBatches }
  }

  /**
   * False if the group was reset since the state was read, or deleted and made anew. True if the coordinator cannot
   * say it now.
   */
  async isInForce(): Promise<boolean> {
    const asked = { ...this.#key, leaderEpoch: this.#leaderEpoch }
    // Not what is written meanwhile.
    const leastOffset = this.#startOffset
    try {
      const { stateEpoch, startOffset } = await this.#states.read(asked, LOAD_TIMEOUT_MS)
      return stateEpoch === this.#stateEpoch && startOffset >= leastOffset
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return true
    }
  }

  /** Resolves to null when it is durable, else to the error. */
  async write(write: StateWrite): Promise<ErrorName | null> {
    const { groupId, topicId, partition } = this.#key
    const { startOffset, deliveryCompleteCount, stateBatches } = write
    try {
      await this.#states.write(
        {
          groupId,
          topicId,
          partition,
          stateEpoch: this.#stateEpoch,
          leaderEpoch: this.#leaderEpoch,
          startOffset,
          deliveryCompleteCount,
          stateBatches: movedTimes(stateBatches, this.#wallAheadMs),
        },
        WRITE_TIMEOUT_MS,
      )
      this.#startOffset = startOffset
      return null
    } catch (failure) {
      if (!(failure instanceof KafkaError)) throw failure
      const error = failure.errorName
      this.#env.log.warn('a share state could not be written', { ...this.#key, error })
      return error
    }
  }
}

/** The same batches with the times of their back-off moved. */
function movedTimes(batches: readonly StateBatch[], byMs: number): readonly StateBatch[] {
  if (batches.every(({ availableAtMs = 0 }) => availableAtMs === 0)) return batches
  return batches.map(batch => {
    const { availableAtMs = 0 } = batch
    return availableAtMs > 0 ? { ...batch, availableAtMs: Math.ceil(availableAtMs + byMs) } : batch
  })
}
