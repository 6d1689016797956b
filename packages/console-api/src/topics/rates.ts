// Rates on this node, as differences between two looks at the counters. Nothing is counted for the console,
// and nothing runs while nobody looks: the first look has no rates.

import type { Partition, Services } from '@weir/broker/inspect'
import type { Clock } from '@weir/core'

/** A shorter time makes rates jump. */
const MIN_SPAN_MS = 2_000
/** After a longer pause the mean says nothing about now. */
const MAX_SPAN_MS = 30_000

export interface TopicRates {
  readonly recordsPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
}

const NONE: TopicRates = { recordsPerSecond: 0, bytesInPerSecond: 0, bytesOutPerSecond: 0 }

interface TopicCounters {
  /** The partitions led here. A partition whose leader changes between two looks is left out of the rate. */
  readonly endOffsets: ReadonlyMap<string, ReadonlyMap<Partition, number>>
  readonly received: ReadonlyMap<string, number>
  readonly sent: ReadonlyMap<string, number>
}

/** The number of topics whose own counters are kept. */
const MAX_SINGLE = 100

export class Rates {
  readonly #services: Services
  readonly #topics: Looks<TopicCounters>
  readonly #single = new Map<string, Looks<TopicCounters>>()

  constructor(services: Services) {
    const { env, replicaManager } = services
    this.#services = services
    this.#topics = new Looks(env.clock, () => countersOf(services, replicaManager.partitions()))
  }

  /** The rates by topic; null before the second look. */
  read(): ((topic: string) => TopicRates) | null {
    return ratesOf(this.#topics.read())
  }

  /** The rates of one topic, without a look at all others; null before the second look. */
  readOne(name: string): TopicRates | null {
    let looks = this.#single.get(name)
    if (looks === undefined) {
      const { env, metadata, replicaManager } = this.#services
      const here = () =>
        (metadata.topic(name)?.partitions ?? []).flatMap(({ partitionIndex }) => {
          return replicaManager.getPartition(name, partitionIndex) ?? []
        })
      looks = new Looks(env.clock, () => countersOf(this.#services, here()))
      const [first] = this.#single.keys()
      if (first !== undefined && this.#single.size >= MAX_SINGLE) this.#single.delete(first)
      this.#single.set(name, looks)
    }
    return ratesOf(looks.read())?.(name) ?? null
  }
}

function ratesOf(looks: TwoLooks<TopicCounters> | null): ((topic: string) => TopicRates) | null {
  if (looks === null) return null
  const { before, latest, seconds } = looks
  const rate = (name: 'received' | 'sent', topic: string): number => {
    const now = latest[name].get(topic)
    return Math.max(0, (now ?? 0) - (before[name].get(topic) ?? 0)) / seconds
  }
  const appended = (topic: string): number => {
    let count = 0
    for (const [partition, end] of latest.endOffsets.get(topic) ?? []) {
      count += Math.max(0, end - (before.endOffsets.get(topic)?.get(partition) ?? end))
    }
    return count
  }
  return topic =>
    latest.endOffsets.has(topic)
      ? {
          recordsPerSecond: appended(topic) / seconds,
          bytesInPerSecond: rate('received', topic),
          bytesOutPerSecond: rate('sent', topic),
        }
      : NONE
}

interface TwoLooks<T> {
  readonly before: T
  readonly latest: T
  readonly seconds: number
}

/** Keeps the last two values of some counters that are far enough apart to compare. */
class Looks<T> {
  readonly #clock: Clock
  readonly #look: () => T
  #before: { readonly atMs: number; readonly value: T } | null = null
  #latest: { readonly atMs: number; readonly value: T } | null = null

  constructor(clock: Clock, look: () => T) {
    this.#clock = clock
    this.#look = look
  }

  read(): TwoLooks<T> | null {
    const nowMs = this.#clock.monotonicMs()
    if (this.#latest === null || nowMs - this.#latest.atMs >= MIN_SPAN_MS) {
      this.#before = this.#latest
      this.#latest = { atMs: nowMs, value: this.#look() }
    }
    const [before, latest] = [this.#before, this.#latest]
    if (before === null || latest.atMs - before.atMs > MAX_SPAN_MS) return null
    const seconds = (latest.atMs - before.atMs) / 1_000
    return { before: before.value, latest: latest.value, seconds }
  }
}

function countersOf({ replicaManager }: Services, partitions: Iterable<Partition>): TopicCounters {
  const endOffsets = new Map<string, Map<Partition, number>>()
  for (const partition of partitions) {
    if (!partition.isLeader) continue
    const ends = endOffsets.get(partition.topic) ?? new Map<Partition, number>()
    endOffsets.set(partition.topic, ends.set(partition, partition.log.logEndOffset))
  }
  const received = new Map<string, number>()
  const sent = new Map<string, number>()
  for (const [topic, counts] of replicaManager.traffic.all()) {
    received.set(topic, counts.receivedBytes)
    sent.set(topic, counts.sentBytes)
  }
  return { endOffsets, received, sent }
}
