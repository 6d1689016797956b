// Finds the shard that is responsible for a key (a group or a transactional id), and runs requests
// on it. The hash of the key determines the partition of the internal topic, as in Kafka.

import type { MetadataImage } from '@weir/controller'
import type { Env, MemoryBudget } from '@weir/core'
import { type ErrorName, KafkaError } from '@weir/protocol'
import type { AutoTopicCreator } from '../controller-client/auto-topic-creator.ts'
import type { TransactionMarker } from '../partition/transaction-marker.ts'
import type { ReplicaManager } from '../replication/replica-manager.ts'
import { CoordinatorRuntime } from './coordinator-runtime.ts'
import type { CoordinatorShard, ShardEffects, ShardKind } from './coordinator-shard.ts'
import { javaHashCode } from './java-hash.ts'
import type { SubmitOptions } from './shard-host.ts'

/** How long `find` waits for a shard that this broker is loading. */
const LOAD_WAIT_MS = 5000

export interface ShardDirectoryParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly autoTopics: AutoTopicCreator
  readonly replicaManager: ReplicaManager
  /** The number of partitions that the internal topic will have, if it does not exist yet. */
  readonly configuredPartitions: () => number
  /** See `ShardKind.recordBudget`. */
  readonly recordBudget?: MemoryBudget
}

/** The broker that coordinates a key, or why there is none at the moment. */
export type FoundCoordinator =
  | { readonly kind: 'found'; readonly nodeId: number }
  | { readonly kind: 'failed'; readonly error: ErrorName }

export type ShardRun<R, S> = (requestId: number, shard: S, nowMs: number) => ShardEffects<R>

export class ShardDirectory<R, S extends CoordinatorShard<R>> {
  readonly #env: Env
  readonly #topic: string
  readonly #parts: ShardDirectoryParts
  readonly #runtime: CoordinatorRuntime<R, S>

  constructor(env: Env, kind: ShardKind<R, S>, parts: ShardDirectoryParts) {
    this.#env = env
    this.#topic = kind.topic
    this.#parts = parts
    this.#runtime = new CoordinatorRuntime(env, { ...kind, recordBudget: parts.recordBudget })
  }

  /** Milliseconds by which the wall clock is ahead of the time that the shards receive. */
  get wallAheadMs(): number {
    return this.#runtime.wallAheadMs
  }

  /** From now on this broker loads the shards that it leads. */
  start(): void {
    this.#parts.replicaManager.addLeadershipListener(this.#runtime)
  }

  close(): void {
    this.#runtime.close()
  }

  /**
   * Finds the coordinator of a key. Creates the internal topic if it is missing, and waits for a
   * shard that this broker is loading.
   */
  async find(key: string): Promise<FoundCoordinator> {
    const { metadata, nodeId } = this.#parts
    if (metadata.topic(this.#topic) === undefined) {
      const isThere = await this.#createTopic()
      if (!isThere) return { kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' }
    }
    const partitionIndex = this.partitionOf(key)
    const leader = metadata.partition(this.#topic, partitionIndex)?.leader ?? -1
    if (leader < 0) return { kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' }
    if (leader === nodeId && !this.#runtime.isActive(partitionIndex)) {
      // Returned even if it is still loading, as in Kafka: kafkajs stops its consumer if
      // FindCoordinator reports a load.
      await Promise.race([this.#loaded(partitionIndex), this.#env.clock.sleep(LOAD_WAIT_MS)])
    }
    return { kind: 'found', nodeId: leader }
  }

  async #createTopic(): Promise<boolean> {
    try {
      const errors = await this.#parts.autoTopics.create([this.#topic])
      return !errors.has(this.#topic)
    } catch (error) {
      // No controller responded in time: the client repeats its request.
      if (!(error instanceof KafkaError)) throw error
      this.#env.log.debug(`${this.#topic} could not be created, trying again`, { error })
      return false
    }
  }

  /** Metadata is applied in slices, so the shard may not have started to load. */
  async #loaded(partitionIndex: number): Promise<void> {
    await this.#parts.replicaManager.whenApplied()
    await this.#runtime.loaded(partitionIndex)
  }

  /** The partition of the internal topic that is responsible for this key. */
  partitionOf(key: string): number {
    const topic = this.#parts.metadata.topic(this.#topic)
    const count = topic?.partitions.length ?? this.#parts.configuredPartitions()
    return (javaHashCode(key) & 0x7fff_ffff) % count
  }

  /** Resolves with the response of the key's shard. Rejects with KafkaError. */
  submit<Reply>(key: string, run: ShardRun<R, S>, options?: SubmitOptions): Promise<Reply> {
    return this.#runtime.submit(this.partitionOf(key), run, options) as Promise<Reply>
  }

  /**
   * Ends a producer's transaction in one partition of the internal topic. Rejects with KafkaError.
   */
  endTransaction(partitionIndex: number, marker: TransactionMarker): Promise<unknown> {
    return this.#runtime.endTransaction(partitionIndex, marker)
  }

  /** Like `submit`, for the shard of one partition. */
  submitTo<Reply>(partitionIndex: number, run: ShardRun<R, S>): Promise<Reply> {
    return this.#runtime.submit(partitionIndex, run) as Promise<Reply>
  }

  /** Resolves when the shard of that partition is loaded, or is not on this broker. */
  loaded(partitionIndex: number): Promise<void> {
    return this.#runtime.loaded(partitionIndex)
  }

  /** The partitions whose shards are on this broker, loaded or not. */
  get partitionIndexes(): number[] {
    return this.#runtime.partitionIndexes
  }

  /** Runs on every shard of this broker. Rejects with KafkaError if one of them cannot respond. */
  submitToAll<Reply>(run: ShardRun<R, S>): Promise<Reply[]> {
    return Promise.all(this.#submitToEach<Reply>(run))
  }

  /** Like `submitToAll`, but skips shards that cannot respond at the moment. */
  async submitToServing<Reply>(run: ShardRun<R, S>): Promise<Reply[]> {
    const settled = await Promise.allSettled(this.#submitToEach<Reply>(run))
    return settled.flatMap(each => (each.status === 'fulfilled' ? [each.value] : []))
  }

  #submitToEach<Reply>(run: ShardRun<R, S>): Promise<Reply>[] {
    return this.#runtime.partitionIndexes.map(
      each => this.#runtime.submit(each, run) as Promise<Reply>,
    )
  }

  /**
   * Sends each concerned shard one request with its keys, in parallel. `onRefused` creates the
   * response for a shard that cannot handle the request, so that it does not affect the others.
   */
  async submitByShard<Reply>(
    keys: readonly string[],
    run: (keys: readonly string[]) => ShardRun<R, S>,
    onRefused: (error: ErrorName, keys: readonly string[]) => Reply,
  ): Promise<Reply[]> {
    const byPartition = new Map<number, string[]>()
    for (const key of keys) {
      const partitionIndex = this.partitionOf(key)
      const known = byPartition.get(partitionIndex)
      if (known === undefined) byPartition.set(partitionIndex, [key])
      else known.push(key)
    }
    const replies = [...byPartition].map(async ([partitionIndex, ids]) => {
      try {
        return (await this.#runtime.submit(partitionIndex, run(ids))) as Reply
      } catch (error) {
        return onRefused(coordinatorErrorOf(error), ids)
      }
    })
    return await Promise.all(replies)
  }

  /** Runs a decision on every shard, after loading if necessary. Nobody waits for the result. */
  tellAll(decide: (shard: S, nowMs: number) => ShardEffects<R>): void {
    this.#runtime.tellAll(decide)
  }
}

/** The error of a request that a coordinator could not handle. Other errors are bugs of ours. */
export function coordinatorErrorOf(error: unknown): ErrorName {
  if (error instanceof KafkaError) return error.errorName
  throw error
}
