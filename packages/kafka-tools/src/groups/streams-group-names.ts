// Which groups and topics kafka-streams-groups was asked about.
import { type DescribedStreamsGroup, listGroups, type TopicPartition } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import type { ToolContext } from '../tool.ts'
import { splitTopic } from './group-names.ts'

/** The groups that --group or --all-groups names. */
export async function chosenStreamsGroups(context: ToolContext): Promise<string[]> {
  const { options, cluster } = context
  if (!options.has('all-groups')) return [...options.values('group')]
  return (await listGroups(cluster, { types: ['streams'] })).map(group => group.groupId)
}

export interface InputPartitions {
  readonly partitions: TopicPartition[]
  /** Topics that do not exist. */
  readonly missing: string[]
}

/** The partitions that --input-topic names. */
export async function inputPartitions(context: ToolContext): Promise<InputPartitions> {
  const { options, cluster } = context
  const partitions: TopicPartition[] = []
  const missing: string[] = []
  for (const text of options.values('input-topic')) {
    const [topic, numbers] = splitTopic(text)
    try {
      const all = (await cluster.topic(topic)).partitions.map(item => item.partitionIndex)
      for (const partition of numbers ?? all) partitions.push({ topic, partition })
    } catch (error) {
      const isGone = error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
      if (!isGone) throw error
      missing.push(topic)
    }
  }
  return { partitions, missing }
}

const INTERNAL_NAME =
  /-changelog$|-repartition$|-subscription-(registration|response)-topic$|.-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic$/

/** The topics that the application made for itself; others are named and left alone. */
export function internalTopics(context: ToolContext, group: DescribedStreamsGroup): string[] {
  const { groupId, subtopologies } = group
  const sources = new Set(subtopologies.flatMap(each => each.sourceTopics))
  const topics = subtopologies
    .flatMap(each => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .filter(topic => !sources.has(topic))
  return topics.filter(topic => {
    if (topic.startsWith(`${groupId}-`) && INTERNAL_NAME.test(topic)) return true
    context.print(
      `\nError: The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.\n`,
    )
    return false
  })
}
