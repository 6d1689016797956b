// Connects share groups to the share coordinator: it initialises the state of subscribed
// partitions, changes start offsets for administrators, and deletes the state with the group.

import type { Env } from '@weir/core'
import type { InitializeRequest, PartitionId } from '@weir/groups'
import { KafkaError } from '@weir/protocol'
import type { GroupShards } from '../groups/group-coordinator.ts'
import type { ShareStates } from './share-state-client.ts'

const STATE_TIMEOUT_MS = 5_000
/**
 * The number of states that are created, read or deleted at the same time. A topic may have
 * thousands of partitions.
 */
const CALLS_AT_A_TIME = 50

export class ShareGroupStates {
  readonly #env: Env
  readonly #groups: GroupShards
  readonly #states: ShareStates
  readonly #running = new Map<string, Promise<void>>()

  constructor(env: Env, groups: GroupShards, states: ShareStates) {
    this.#env = env
    this.#groups = groups
    this.#states = states
  }

  /**
   * Resolves when the states exist and the group knows it, but after `limitMs` at the latest. A
   * later heartbeat retries what failed.
   */
  async initialized(
    groupId: string,
    request: InitializeRequest | null,
    limitMs: number,
  ): Promise<boolean> {
    if (request !== null) {
      const before = this.#running.get(groupId) ?? Promise.resolve()
      const task = before.then(() => this.#initialize(request))
      this.#running.set(groupId, task)
      const end = task.finally(() => {
        if (this.#running.get(groupId) === task) this.#running.delete(groupId)
      })
      this.#env.log.background(end, 'states of a share group')
    }
    const running = this.#running.get(groupId)
    if (running === undefined) return false
    await Promise.race([running, this.#env.clock.sleep(limitMs)])
    return true
  }

  async #initialize({ groupId, stateEpoch, partitions }: InitializeRequest): Promise<void> {
    const done: PartitionId[] = []
    // New topics that the group does not know yet: of one that it knows a part of it would consume the others as added
    // partitions, from their first record on.
    const unfinished = new Set<string>()
    await inParallel(partitions, async ({ topicId, partitionIndex, startOffset }) => {
      const state = { groupId, topicId, partition: partitionIndex, stateEpoch, startOffset }
      const isDone = await this.#try('could not be initialized', () =>
        this.#states.initialize(state, STATE_TIMEOUT_MS),
      )
      if (isDone) done.push({ topicId, partitionIndex })
      else if (startOffset < 0) unfinished.add(topicId)
    })
    const whole = done.filter(({ topicId }) => !unfinished.has(topicId))
    const isNoted = whole.length === 0 || (await this.noteInitialized(groupId, whole))
    if (!isNoted || done.length < partitions.length) await this.initializeSoon(groupId)
  }

  /** Nobody makes the states that the group has asked for last: a heartbeat of the next seconds asks again. */
  async initializeSoon(groupId: string): Promise<void> {
    await this.#try('could not be requested again', async () => {
      await this.#groups.submit(
        groupId,
        (requestId, shard, nowMs) => shard.shares.initializeFailed(requestId, groupId, nowMs),
        { isImmediate: true },
      )
    })
  }

  /** False if the group could not be told, and does not know that the states are there. */
  async noteInitialized(groupId: string, partitions: readonly PartitionId[]): Promise<boolean> {
    return await this.#try('could not be recorded', async () => {
      await this.#groups.submit(groupId, (requestId, shard) =>
        shard.shares.stateInitialized(requestId, groupId, partitions),
      )
    })
  }

  async #try(what: string, task: () => Promise<void>): Promise<boolean> {
    try {
      await task()
      return true
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#env.log.warn(`the state of a share partition ${what}`, { error })
      return false
    }
  }

  /** Rejects with KafkaError if one of them could not be deleted. */
  async delete(groupId: string, partitions: readonly PartitionId[]): Promise<void> {
    await inParallel(partitions, ({ topicId, partitionIndex: partition }) =>
      this.#states.delete({ groupId, topicId, partition }, STATE_TIMEOUT_MS),
    )
  }
}

export async function inParallel<T>(
  items: readonly T[],
  run: (item: T) => Promise<void>,
): Promise<void> {
  for (let from = 0; from < items.length; from += CALLS_AT_A_TIME) {
    await Promise.all(items.slice(from, from + CALLS_AT_A_TIME).map(run))
  }
}
