// Sums over all partitions of this node. With thousands of partitions they take some time: they are computed in
// slices, with other requests in between, and kept for a while.

import type { Partition, Services } from '@weir/broker/inspect'
import type { Clock } from '@weir/core'
import { retentionOf } from '../groups/group-lag.ts'
import { type Sick, sickPartitions } from '../topics/partition-health.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
/** Topics that received less in the last hour are not checked for uneven load. */
const MIN_HOT_BYTES = 10_000_000
const SLICE = 500
const COUNTS_MS = 3_000
const TRENDS_MS = 60_000

export interface Counts {
  readonly partitions: number
  readonly ledPartitions: number
  /** When followers last asked this leader for records, by node. */
  readonly lastSeenMs: Readonly<Record<number, number>>
}

export interface HotPartition {
  readonly topic: string
  readonly partition: number
  /** Received in the last hour. */
  readonly bytes: number
}

export interface Trends {
  /** By data directory: the bytes received in the last day, less those that retention will delete in the next. */
  readonly growthBytesPerDay: ReadonlyMap<string, number>
  /** What each partition led here received, for topics with much traffic. */
  readonly loads: readonly HotPartition[]
}

export class Survey {
  readonly #services: Services
  readonly #counts: Kept<Counts>
  readonly #trends: Kept<Trends>

  #sick: { readonly metadataOffset: number; readonly partitions: readonly Sick[] } | null = null

  constructor(services: Services) {
    const { clock } = services.env
    this.#services = services
    this.#counts = new Kept(clock, COUNTS_MS, () => this.#count())
    this.#trends = new Kept(clock, TRENDS_MS, () => this.#compare())
  }

  counts(): Promise<Counts> {
    return this.#counts.read()
  }

  trends(): Promise<Trends> {
    return this.#trends.read()
  }

  /** The partitions of the whole cluster that are not healthy. */
  get sick(): readonly Sick[] {
    const metadataOffset = this.#services.metadataOffset()
    if (this.#sick?.metadataOffset !== metadataOffset) {
      this.#sick = { metadataOffset, partitions: sickPartitions(this.#services) }
    }
    return this.#sick.partitions
  }

  /** The replicas that the metadata assigns to a broker, for a broker that cannot be asked. */
  assignedTo(brokerId: number): Pick<Counts, 'partitions' | 'ledPartitions'> {
    const counts = { partitions: 0, ledPartitions: 0 }
    for (const topic of this.#services.metadata.topics) {
      for (const { replicas, leader } of topic.partitions) {
        if (replicas.includes(brokerId)) counts.partitions++
        if (leader === brokerId) counts.ledPartitions++
      }
    }
    return counts
  }

  async #count(): Promise<Counts> {
    const { clock } = this.#services.env
    const wallAheadMs = clock.nowMs() - clock.monotonicMs()
    const lastSeenMs: Record<number, number> = {}
    let partitions = 0
    let ledPartitions = 0
    await this.#each(({ leaderState }) => {
      partitions++
      if (leaderState === null) return
      ledPartitions++
      for (const { replicaId, lastFetchMs } of leaderState.followers) {
        if (!Number.isFinite(lastFetchMs)) continue
        lastSeenMs[replicaId] = Math.max(lastSeenMs[replicaId] ?? 0, lastFetchMs + wallAheadMs)
      }
    })
    return { partitions, ledPartitions, lastSeenMs }
  }

  async #compare(): Promise<Trends> {
    const nowMs = this.#services.env.clock.nowMs()
    const growth = new Map<string, number>()
    const loads = new Map<string, HotPartition[]>()
    await this.#each(({ topic, partitionIndex, log, isLeader }) => {
      if (log.sizeInBytes === 0) return
      const { dataDirectory: path } = log
      growth.set(path, (growth.get(path) ?? 0) + this.#growthOf(topic, log, nowMs))
      if (!isLeader || log.sizeInBytes < MIN_HOT_BYTES / 10) return
      const bytes = Math.round(log.bytesBetween(nowMs - HOUR_MS, nowMs))
      const others = loads.get(topic)
      const load = { topic, partition: partitionIndex, bytes }
      if (others === undefined) loads.set(topic, [load])
      else others.push(load)
    })
    const isHot = (of: readonly HotPartition[]) =>
      of.reduce((sum, { bytes }) => sum + bytes, 0) >= MIN_HOT_BYTES
    return { growthBytesPerDay: growth, loads: [...loads.values()].filter(isHot).flat() }
  }

  #growthOf(topic: string, log: Partition['log'], nowMs: number): number {
    const come = log.bytesBetween(nowMs - DAY_MS, nowMs)
    const retentionMs = retentionOf(this.#services, topic)
    if (!Number.isFinite(retentionMs)) return come
    const oldMs = nowMs - retentionMs
    return come - log.bytesBetween(oldMs, oldMs + DAY_MS)
  }

  async #each(visit: (partition: Partition) => void): Promise<void> {
    const { replicaManager, env } = this.#services
    let count = 0
    for (const partition of replicaManager.partitions()) {
      visit(partition)
      if (++count % SLICE === 0) await new Promise<void>(resolve => env.clock.soon(resolve))
    }
  }
}

/** A value that is computed when it is read, and again when it is too old. */
class Kept<T> {
  readonly #clock: Clock
  readonly #keptMs: number
  readonly #make: () => Promise<T>
  #value: Promise<T> | null = null
  #madeMs = 0

  constructor(clock: Clock, keptMs: number, make: () => Promise<T>) {
    this.#clock = clock
    this.#keptMs = keptMs
    this.#make = make
  }

  read(): Promise<T> {
    const nowMs = this.#clock.monotonicMs()
    if (this.#value === null || nowMs - this.#madeMs > this.#keptMs) {
      this.#madeMs = nowMs
      const value = this.#make()
      this.#value = value
      value.catch(() => {
        // The next one who asks has better luck.
        if (this.#value === value) this.#value = null
      })
    }
    return this.#value
  }
}
