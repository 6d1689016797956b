// Places replicas on the named brokers: evenly within each topic and over all topics, on different
// racks if possible, and with few moves. Pure.
import { chooseLeaders } from './leader-placement.ts'

export interface PlacedPartition {
  readonly topic: string
  readonly partition: number
  /** The preferred leader first. */
  readonly replicas: readonly number[]
}

export interface PlacementBroker {
  readonly nodeId: number
  readonly rack: string | null
}

export interface PlacementOptions {
  readonly brokers: readonly PlacementBroker[]
  /** The number of replicas per partition, at most the number of brokers. Null: unchanged. */
  readonly replicationFactor: number | null
}

/** The wanted replicas of each partition, in the given order. */
export function placeReplicas(
  partitions: readonly PlacedPartition[],
  options: PlacementOptions,
): PlacedPartition[] {
  return new Placement(partitions, options).place()
}

interface TopicShare {
  readonly indexes: number[]
  readonly loads: Map<number, number>
}

class Placement {
  readonly #partitions: readonly PlacedPartition[]
  readonly #racks: ReadonlyMap<number, string>
  readonly #rackCount: number
  readonly #replicationFactor: number | null
  /** The plan so far, in the order of the partitions. */
  readonly #plan: number[][]
  /** The number of replicas on each broker in the plan. */
  readonly #loads: Map<number, number>
  /** The same for each topic, with the indexes of its partitions in the plan. */
  readonly #topics = new Map<string, TopicShare>()

  constructor(partitions: readonly PlacedPartition[], options: PlacementOptions) {
    const { brokers, replicationFactor } = options
    this.#partitions = partitions
    this.#replicationFactor = replicationFactor
    // A broker without a rack counts as a rack of its own.
    this.#racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack ?? `broker ${nodeId}`]))
    this.#rackCount = new Set(this.#racks.values()).size
    this.#loads = new Map(brokers.map(({ nodeId }) => [nodeId, 0]))
    for (const [index, { topic }] of partitions.entries()) this.#shareOf(topic).indexes.push(index)
    this.#plan = partitions.map(partition => this.#keep(partition))
  }

  place(): PlacedPartition[] {
    for (const [index, partition] of this.#partitions.entries()) {
      this.#fill(this.#plan[index] ?? [], partition)
    }
    for (const share of this.#topics.values()) this.#balanceTopic(share)
    this.#balanceTotals()
    return chooseLeaders(
      this.#partitions.map(({ topic, partition }, index) => {
        return { topic, partition, replicas: this.#plan[index] ?? [] }
      }),
    )
  }

  #shareOf(topic: string): TopicShare {
    const share = this.#topics.get(topic) ?? { indexes: [], loads: new Map() }
    this.#topics.set(topic, share)
    return share
  }

  #countOf(partition: PlacedPartition): number {
    const wanted = this.#replicationFactor ?? partition.replicas.length
    return Math.min(wanted, this.#racks.size)
  }

  /** Replicas that can stay: on a named broker, and not too many in one rack. */
  #keep(partition: PlacedPartition): number[] {
    const count = this.#countOf(partition)
    const perRack = Math.ceil(count / this.#rackCount)
    const kept: number[] = []
    for (const nodeId of partition.replicas) {
      if (kept.length === count) break
      if (!this.#racks.has(nodeId) || this.#inRackOf(nodeId, kept) >= perRack) continue
      kept.push(nodeId)
      this.#addLoad(partition.topic, nodeId, 1)
    }
    return kept
  }

  /**
   * Adds brokers: first from the racks with the fewest replicas of the partition, then those with
   * the fewest replicas of the topic, then those with the fewest in total.
   */
  #fill(replicas: number[], partition: PlacedPartition): void {
    const { loads } = this.#shareOf(partition.topic)
    while (replicas.length < this.#countOf(partition)) {
      const [best] = [...this.#loads]
        .filter(([nodeId]) => !replicas.includes(nodeId))
        .sort(
          ([a, loadOfA], [b, loadOfB]) =>
            this.#inRackOf(a, replicas) - this.#inRackOf(b, replicas) ||
            (loads.get(a) ?? 0) - (loads.get(b) ?? 0) ||
            loadOfA - loadOfB ||
            a - b,
        )
      if (best === undefined) break
      replicas.push(best[0])
      this.#addLoad(partition.topic, best[0], 1)
    }
  }

  /** Moves replicas of a topic between brokers whose numbers of them differ by two or more. */
  #balanceTopic({ indexes, loads }: TopicShare): void {
    const loadOf = (nodeId: number): number => loads.get(nodeId) ?? 0
    for (;;) {
      const byLoad = [...this.#loads]
        .sort(
          ([a, totalOfA], [b, totalOfB]) => loadOf(b) - loadOf(a) || totalOfB - totalOfA || a - b,
        )
        .map(([nodeId]) => nodeId)
      const isMoved = byLoad.some(
        from =>
          byLoad.findLast(
            to => loadOf(from) - loadOf(to) >= 2 && this.#moveOne({ from, to }, indexes),
          ) !== undefined,
      )
      if (!isMoved) return
    }
  }

  /**
   * Moves replicas between brokers whose numbers differ by two or more. Each round reduces the
   * difference, so it ends.
   */
  #balanceTotals(): void {
    const indexes = [...this.#plan.keys()]
    for (;;) {
      const byLoad = [...this.#loads].sort(([a, loadOfA], [b, loadOfB]) => {
        return loadOfB - loadOfA || a - b
      })
      const isMoved = byLoad.some(([from, most]) =>
        byLoad.findLast(([to, least]) => most - least >= 2 && this.#moveOne({ from, to }, indexes)),
      )
      if (!isMoved) return
    }
  }

  /**
   * Moves one replica. Returns false if no partition allows it: the target has a replica already,
   * or the racks or the topic would be less even.
   */
  #moveOne({ from, to }: { from: number; to: number }, indexes: readonly number[]): boolean {
    let best = -1
    let fewest = Number.POSITIVE_INFINITY
    for (const index of indexes) {
      const replicas = this.#plan[index] ?? []
      if (!replicas.includes(from) || replicas.includes(to)) continue
      const { loads } = this.#shareOf(this.#partitions[index]?.topic ?? '')
      if ((loads.get(from) ?? 0) <= (loads.get(to) ?? 0)) continue
      const others = replicas.filter(nodeId => nodeId !== from)
      if (this.#inRackOf(to, others) > this.#inRackOf(from, others)) continue
      const old = this.#partitions[index]?.replicas ?? []
      const moved = replicas.filter(nodeId => !old.includes(nodeId)).length
      if (moved >= fewest) continue
      best = index
      fewest = moved
    }
    const replicas = this.#plan[best]
    if (replicas === undefined) return false
    replicas[replicas.indexOf(from)] = to
    const topic = this.#partitions[best]?.topic ?? ''
    this.#addLoad(topic, from, -1)
    this.#addLoad(topic, to, 1)
    return true
  }

  #addLoad(topic: string, nodeId: number, count: number): void {
    for (const loads of [this.#loads, this.#shareOf(topic).loads]) {
      loads.set(nodeId, (loads.get(nodeId) ?? 0) + count)
    }
  }

  #inRackOf(nodeId: number, replicas: readonly number[]): number {
    const rack = this.#racks.get(nodeId)
    return replicas.filter(other => this.#racks.get(other) === rack).length
  }
}
