// Chooses preferred leaders: as evenly within each topic as its replicas allow, and then over all topics. Pure.

interface Replicated {
  readonly topic: string
  readonly replicas: readonly number[]
}

interface Choice {
  readonly replicas: readonly number[]
  leader: number
}

/** The partitions with their preferred leader first. An even distribution is not changed. */
export function chooseLeaders<P extends Replicated>(partitions: readonly P[]): P[] {
  const topics = new Map<string, Choice[]>()
  const choices = partitions.map(({ topic, replicas }): Choice => {
    const choice = { replicas, leader: replicas[0] ?? -1 }
    const ofTopic = topics.get(topic) ?? []
    ofTopic.push(choice)
    topics.set(topic, ofTopic)
    return choice
  })
  for (const ofTopic of topics.values()) while (shiftOne(ofTopic));
  const totals = countLeaders(choices)
  for (const ofTopic of topics.values()) balanceTotals(ofTopic, totals)
  return partitions.map((partition, index) => {
    const isLeader = (nodeId: number): number => Number(nodeId === choices[index]?.leader)
    return {
      ...partition,
      replicas: partition.replicas.toSorted((a, b) => isLeader(b) - isLeader(a)),
    }
  })
}

/**
 * Shifts one leadership to a broker that leads at least two partitions fewer, if necessary through a chain of
 * brokers that each give up one partition and take another. Returns false if no such shift exists.
 */
function shiftOne(choices: readonly Choice[]): boolean {
  const counts = countLeaders(choices)
  for (const [from, most] of [...counts].sort(([, a], [, b]) => b - a)) {
    const chains = new Map<number, readonly (readonly [Choice, number])[]>([[from, []]])
    for (const [nodeId, chain] of chains) {
      if (most - (counts.get(nodeId) ?? 0) >= 2) {
        for (const [choice, leader] of chain) choice.leader = leader
        return true
      }
      for (const choice of choices) {
        if (choice.leader !== nodeId) continue
        for (const next of choice.replicas) {
          if (!chains.has(next)) chains.set(next, [...chain, [choice, next]])
        }
      }
    }
  }
  return false
}

/** Shifts leaderships of one topic to brokers with fewer in total, where the topic stays as even. */
function balanceTotals(choices: readonly Choice[], totals: Map<number, number>): void {
  const counts = countLeaders(choices)
  const totalOf = (nodeId: number): number => totals.get(nodeId) ?? 0
  for (const choice of choices) {
    const from = choice.leader
    const [to] = choice.replicas
      .filter(nodeId => (counts.get(nodeId) ?? 0) < (counts.get(from) ?? 0))
      .sort((a, b) => totalOf(a) - totalOf(b))
    if (to === undefined || totalOf(from) - totalOf(to) < 2) continue
    choice.leader = to
    for (const each of [counts, totals]) {
      each.set(from, (each.get(from) ?? 0) - 1)
      each.set(to, (each.get(to) ?? 0) + 1)
    }
  }
}

function countLeaders(choices: readonly Choice[]): Map<number, number> {
  const counts = new Map<number, number>()
  for (const { leader } of choices) counts.set(leader, (counts.get(leader) ?? 0) + 1)
  return counts
}
