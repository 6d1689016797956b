// Reads and writes the durable state of share partitions, on this broker directly or on another one
// with Kafka's APIs. Retriable errors are retried for a while.

import { ClientError } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import {
  deleteShareGroupStateApi,
  type ErrorName,
  errorName,
  initializeShareGroupStateApi,
  KafkaError,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  writeShareGroupStateApi,
} from '@weir/protocol'
import {
  type InitializeState,
  type ReadState,
  type SharePartitionKey,
  type StateBatch,
  sharePartitionText,
  type WriteState,
} from '@weir/shares'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import {
  SHARE_STATE_TOPIC,
  type ShareStateCoordinator,
  type ShareStateRun,
} from './share-state-coordinator.ts'

const FIRST_PAUSE_MS = 20
const MAX_PAUSE_MS = 1000

/** Retriable errors: the coordinator is moving or loading, or lacks replicas for a moment. */
const PASSING: ReadonlySet<ErrorName> = new Set([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'NETWORK_EXCEPTION',
])

interface Result {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface ReadResult extends Result {
  readonly stateEpoch: number
  readonly startOffset: number
  readonly stateBatches: readonly StateBatch[]
}

export interface SummaryResult extends Result {
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
}

/** One operation on a share partition, for the local coordinator and for a remote one. */
interface StateCall {
  readonly key: SharePartitionKey
  readonly run: ShareStateRun
  readonly remote: (brokerId: number) => Promise<Result | undefined>
}

export class ShareStates {
  readonly #env: Env
  readonly #nodeId: number
  readonly #metadata: MetadataImage
  readonly #coordinator: ShareStateCoordinator
  readonly #calls: BrokerCalls
  #isClosed = false

  constructor(
    env: Env,
    nodeId: number,
    parts: {
      readonly metadata: MetadataImage
      readonly coordinator: ShareStateCoordinator
      readonly calls: BrokerCalls
    },
  ) {
    this.#env = env
    this.#nodeId = nodeId
    this.#metadata = parts.metadata
    this.#coordinator = parts.coordinator
    this.#calls = parts.calls
  }

  close(): void {
    this.#isClosed = true
  }

  /**
   * All methods reject with a KafkaError: for retriable errors after `timeoutMs`, for others
   * immediately.
   */
  async initialize(state: InitializeState, timeoutMs: number): Promise<void> {
    const { groupId, topicId, partition, stateEpoch, startOffset } = state
    const partitions = [{ partition, stateEpoch, startOffset }]
    const call: StateCall = {
      key: { groupId, topicId, partition },
      run: (requestId, shard, nowMs) => shard.initialize(requestId, [state], nowMs),
      remote: async brokerId => {
        const body = { groupId, topics: [{ topicId, partitions }] }
        const response = await this.#calls.request(brokerId, initializeShareGroupStateApi, body)
        return response.results[0]?.partitions[0]
      },
    }
    await this.#until(call, timeoutMs)
  }

  async read(state: ReadState, timeoutMs: number): Promise<ReadResult> {
    const { groupId, topicId, partition, leaderEpoch } = state
    const partitions = [{ partition, leaderEpoch }]
    const call: StateCall = {
      key: { groupId, topicId, partition },
      run: (requestId, shard) => shard.read(requestId, [state]),
      remote: async brokerId => {
        const body = { groupId, topics: [{ topicId, partitions }] }
        const response = await this.#calls.request(brokerId, readShareGroupStateApi, body)
        return response.results[0]?.partitions[0]
      },
    }
    return (await this.#until(call, timeoutMs)) as ReadResult
  }

  async write(state: WriteState, timeoutMs: number): Promise<void> {
    const { groupId, topicId, stateBatches, ...rest } = state
    const call: StateCall = {
      key: { groupId, topicId, partition: state.partition },
      run: (requestId, shard, nowMs) => shard.write(requestId, [state], nowMs),
      remote: async brokerId => {
        const partitions = [{ ...rest, stateBatches: [...stateBatches] }]
        const body = { groupId, topics: [{ topicId, partitions }] }
        const response = await this.#calls.request(brokerId, writeShareGroupStateApi, body)
        return response.results[0]?.partitions[0]
      },
    }
    await this.#until(call, timeoutMs)
  }

  async delete(key: SharePartitionKey, timeoutMs: number): Promise<void> {
    const { groupId, topicId, partition } = key
    const call: StateCall = {
      key,
      run: (requestId, shard) => shard.delete(requestId, [key]),
      remote: async brokerId => {
        const body = { groupId, topics: [{ topicId, partitions: [{ partition }] }] }
        const response = await this.#calls.request(brokerId, deleteShareGroupStateApi, body)
        return response.results[0]?.partitions[0]
      },
    }
    await this.#until(call, timeoutMs)
  }

  async summarize(key: SharePartitionKey, timeoutMs: number): Promise<SummaryResult> {
    const { groupId, topicId, partition } = key
    const call: StateCall = {
      key,
      run: (requestId, shard) => shard.summarize(requestId, [key]),
      remote: async brokerId => {
        const partitions = [{ partition, leaderEpoch: -1 }]
        const body = { groupId, topics: [{ topicId, partitions }] }
        const response = await this.#calls.request(brokerId, readShareGroupStateSummaryApi, body)
        return response.results[0]?.partitions[0]
      },
    }
    return (await this.#until(call, timeoutMs)) as SummaryResult
  }

  async #until(call: StateCall, timeoutMs: number): Promise<Result> {
    const { clock } = this.#env
    const deadlineMs = clock.monotonicMs() + timeoutMs
    let pauseMs = FIRST_PAUSE_MS
    for (;;) {
      const failure = await this.#attempt(call)
      if (!(failure instanceof KafkaError)) return failure
      const isOver = clock.monotonicMs() + pauseMs > deadlineMs
      if (this.#isClosed || isOver || !PASSING.has(failure.errorName)) throw failure
      await clock.sleep(pauseMs)
      pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)
    }
  }

  async #attempt(call: StateCall): Promise<Result | KafkaError> {
    try {
      const result = await this.#ask(call)
      if (result === undefined) {
        return new KafkaError(
          'UNKNOWN_SERVER_ERROR',
          "the share coordinator's response omitted the partition",
        )
      }
      if (result.errorCode === 0) return result
      const { topicId, partition } = call.key
      const message = result.errorMessage ?? `state of ${topicId}-${partition}`
      return new KafkaError(errorName(result.errorCode), message)
    } catch (error) {
      if (error instanceof KafkaError) return error
      if (!(error instanceof ClientError)) throw error
      return new KafkaError('NETWORK_EXCEPTION', error.message)
    }
  }

  async #ask({ key, run, remote }: StateCall): Promise<Result | undefined> {
    const text = sharePartitionText(key)
    const { shards } = this.#coordinator
    const topic = this.#metadata.topic(SHARE_STATE_TOPIC)
    let leader = topic?.partitions[shards.partitionOf(text)]?.leader ?? -1
    if (leader < 0) {
      // The topic is created when it is first needed.
      const found = await shards.find(text)
      if (found.kind === 'failed') {
        throw new KafkaError(found.error, 'the share coordinator is not available yet')
      }
      leader = found.nodeId
    }
    if (leader !== this.#nodeId) return await remote(leader)
    const [result] = await shards.submit<readonly Result[]>(text, run)
    return result
  }
}
