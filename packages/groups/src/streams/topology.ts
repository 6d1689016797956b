// The topology of a streams application as its members bring it: subtopologies with the topics that
// they read and write. The first member's one is the group's; it cannot change while the group exists.

import type { StreamsGroupHeartbeatRequest } from '@weir/protocol'

export type Topology = NonNullable<StreamsGroupHeartbeatRequest['topology']>
export type Subtopology = Topology['subtopologies'][number]
export type InternalTopic = Subtopology['stateChangelogTopics'][number]

/**
 * More subtopologies than any application has; planning their topics takes quadratic time.
 * @limit Groups | Topology of a streams group | subtopologies | The heartbeat fails with a message that names the limit.
 */
const MAX_SUBTOPOLOGIES = 1000

/** What is wrong with a topology by itself, without looking at topics; null if nothing is. */
export function topologyProblem({ subtopologies }: Topology): string | null {
  if (subtopologies.length > MAX_SUBTOPOLOGIES) {
    return `The topology has ${subtopologies.length} subtopologies, more than ${MAX_SUBTOPOLOGIES}.`
  }
  const ids = new Set<string>()
  for (const subtopology of subtopologies) {
    const { subtopologyId, stateChangelogTopics } = subtopology
    if (ids.has(subtopologyId)) return `Subtopology ${subtopologyId} occurs twice.`
    ids.add(subtopologyId)
    for (const { name, partitions } of stateChangelogTopics) {
      if (partitions === 0) continue
      return `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`
    }
    if (!hasValidCopartitions(subtopology)) {
      return `Subtopology ${subtopologyId} has a copartition group with a topic that it does not read.`
    }
  }
  return null
}

function hasValidCopartitions(subtopology: Subtopology): boolean {
  const { sourceTopics, repartitionSourceTopics, copartitionGroups } = subtopology
  return copartitionGroups.every(
    group =>
      group.sourceTopics.every(at => at in sourceTopics) &&
      group.repartitionSourceTopics.every(at => at in repartitionSourceTopics),
  )
}

/** The order of subtopologies does not matter; that of topics does, as in Kafka. */
export function sameTopology(a: Topology, b: Topology): boolean {
  if (a === b) return true
  if (a.epoch !== b.epoch || a.subtopologies.length !== b.subtopologies.length) return false
  const others = new Set(b.subtopologies.map(textOf))
  return a.subtopologies.every(each => others.has(textOf(each)))
}

function textOf(subtopology: Subtopology): string {
  return JSON.stringify([
    subtopology.subtopologyId,
    subtopology.sourceTopics,
    subtopology.sourceTopicRegex,
    subtopology.stateChangelogTopics.map(textOfTopic),
    subtopology.repartitionSinkTopics,
    subtopology.repartitionSourceTopics.map(textOfTopic),
    subtopology.copartitionGroups.map(group => [
      group.sourceTopics,
      group.sourceTopicRegex,
      group.repartitionSourceTopics,
    ]),
  ])
}

function textOfTopic({ name, partitions, replicationFactor, topicConfigs }: InternalTopic) {
  return [name, partitions, replicationFactor, topicConfigs.map(({ key, value }) => [key, value])]
}

/** The topics whose records the subtopology processes. */
export function* sourcesOf(subtopology: Subtopology): Generator<string> {
  yield* subtopology.sourceTopics
  for (const { name } of subtopology.repartitionSourceTopics) yield name
}

/** Every topic that must exist before tasks can run. */
export function requiredTopics(topology: Topology): Set<string> {
  const names = new Set<string>()
  for (const subtopology of topology.subtopologies) {
    for (const name of sourcesOf(subtopology)) names.add(name)
    for (const { name } of subtopology.stateChangelogTopics) names.add(name)
  }
  return names
}

/** The subtopology that reads the topic; undefined if none does. */
export function readerOf(topology: Topology, topic: string): Subtopology | undefined {
  return topology.subtopologies.find(each => {
    for (const name of sourcesOf(each)) if (name === topic) return true
    return false
  })
}
