// Which partitions of a share group have a state at the share coordinator. A partition is noted as
// initialising first, so that nothing is forgotten when the coordinator goes in between, and as initialised
// when its state is there.

import type { TopicsView } from '../types.ts'
import type { ShareMember } from './share-group.ts'
import type { NamedPartitions, StatePartitions } from './share-records.ts'

/** The state of one partition that is to be made. */
export interface StateToInitialize {
  readonly topicId: string
  readonly partitionIndex: number
  /** -1: where share.auto.offset.reset says. */
  readonly startOffset: number
}

const UNDECIDED = -1
/** Partitions that are added to a topic of the group are consumed from their first record on. */
const FIRST_OFFSET = 0

function has(partitions: NamedPartitions, topicId: string, partitionIndex: number): boolean {
  return partitions.get(topicId)?.partitions.has(partitionIndex) === true
}

/** The subscribed partitions without a state, those included that were asked for before. */
export function partitionsToInitialize(
  known: StatePartitions,
  members: Iterable<ShareMember>,
  topics: TopicsView,
): StateToInitialize[] {
  const names = new Set<string>()
  for (const { metadata } of members) {
    for (const name of metadata.subscribedTopicNames) names.add(name)
  }
  const found: StateToInitialize[] = []
  for (const name of names) {
    const topicId = topics.topicId(name)
    if (topicId === null) continue
    const startOffset = known.initialized.has(topicId) ? FIRST_OFFSET : UNDECIDED
    for (let index = 0; index < topics.partitionCount(name); index++) {
      if (has(known.initialized, topicId, index)) continue
      found.push({ topicId, partitionIndex: index, startOffset })
    }
  }
  return found
}

export interface PartitionId {
  readonly topicId: string
  readonly partitionIndex: number
}

/** The same object if they are there already. */
export function withPartitions(
  known: NamedPartitions,
  added: readonly PartitionId[],
  nameOf: (topicId: string) => string | null,
): NamedPartitions {
  const next = new Map<string, { name: string; partitions: Set<number> }>()
  for (const { topicId, partitionIndex } of added) {
    if (has(known, topicId, partitionIndex)) continue
    const name = known.get(topicId)?.name ?? nameOf(topicId)
    if (name === null) continue
    const topic = next.get(topicId)
    if (topic !== undefined) topic.partitions.add(partitionIndex)
    else {
      const partitions = new Set(known.get(topicId)?.partitions).add(partitionIndex)
      next.set(topicId, { name, partitions })
    }
  }
  return next.size === 0 ? known : new Map([...known, ...next])
}

export function withoutPartitions(
  known: NamedPartitions,
  removed: readonly PartitionId[],
): NamedPartitions {
  const next = new Map(known)
  for (const { topicId, partitionIndex } of removed) {
    const topic = next.get(topicId)
    if (topic === undefined) continue
    const partitions = new Set(topic.partitions)
    partitions.delete(partitionIndex)
    if (partitions.size === 0) next.delete(topicId)
    else next.set(topicId, { ...topic, partitions })
  }
  return next
}

export function withoutTopics(
  { initializing, initialized }: StatePartitions,
  topicIds: ReadonlySet<string>,
): StatePartitions {
  const rest = (each: NamedPartitions) =>
    new Map([...each].filter(([topicId]) => !topicIds.has(topicId)))
  return { initializing: rest(initializing), initialized: rest(initialized) }
}
