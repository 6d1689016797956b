// Deletes records when all groups of weir.retention.until.consumed have passed them, on the partitions that this
// broker leads. A group that has not begun keeps everything.

import { partitionKey } from '@weir/client'
import { type Env, Rounds } from '@weir/core'
import type { Partition } from '../../partition/partition.ts'
import type { ReplicaManager } from '../../replication/replica-manager.ts'

const ROUND_INTERVAL_MS = 10_000

export interface ConsumedRecordsParts {
  readonly replicaManager: ReplicaManager
  /** Null if the group's coordinator cannot say it now. */
  readonly positionsOf: (groupId: string) => Promise<Positions | null>
}

/** Where a group goes on, by partition. */
export type Positions = ReadonlyMap<string, number>

export class ConsumedRecords {
  readonly #env: Env
  readonly #parts: ConsumedRecordsParts
  readonly #rounds: Rounds

  constructor(env: Env, parts: ConsumedRecordsParts) {
    this.#env = env
    this.#parts = parts
    const options = { what: 'retention until consumed', intervalMs: () => ROUND_INTERVAL_MS }
    this.#rounds = new Rounds(env, options, () => this.#look())
  }

  start(): void {
    this.#rounds.start()
  }

  close(): void {
    this.#rounds.close()
  }

  async #look(): Promise<void> {
    const partitions = [...this.#parts.replicaManager.partitions()].filter(
      each => each.isLeader && each.config.consumedBy.length > 0,
    )
    if (partitions.length === 0) return
    const groups = new Map<string, Positions>()
    for (const groupId of new Set(partitions.flatMap(each => each.config.consumedBy))) {
      const positions = await this.#parts.positionsOf(groupId)
      if (positions !== null) groups.set(groupId, positions)
    }
    for (const partition of partitions) await this.#delete(partition, groups)
  }

  async #delete(partition: Partition, groups: ReadonlyMap<string, Positions>): Promise<void> {
    const { topic, partitionIndex, config, log } = partition
    const key = partitionKey({ topic, partition: partitionIndex })
    const passed = config.consumedBy.map(groupId => groups.get(groupId)?.get(key) ?? 0)
    const limitOffset = await this.#rememberedFrom(partition)
    const offset = Math.min(...passed, limitOffset, partition.highWatermark)
    if (!partition.isLeader || offset <= log.logStartOffset) return
    await log.advanceLogStartOffset(offset)
    partition.onLogStartOffset()
  }

  /** The log is what a new leader knows the ids of weir.dedup.by from: they stay for their window. */
  async #rememberedFrom({ config, log }: Partition): Promise<number> {
    if (config.dedup === null) return Number.POSITIVE_INFINITY
    const first = await log.offsetForTimestamp(this.#env.clock.nowMs() - config.dedup.windowMs)
    return first?.offset ?? Number.POSITIVE_INFINITY
  }
}
