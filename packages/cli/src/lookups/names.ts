// Finds topics and groups by name. For an unknown name, the error suggests the nearest existing
// one.
import { type Cluster, listGroups, listTopics, type TopicInfo } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { CommandError } from '../errors.ts'
import { nearest } from '../values/nearest.ts'

/** The topics in the order of the names. Throws a CommandError for topics that do not exist. */
export async function findTopics(cluster: Cluster, names: readonly string[]): Promise<TopicInfo[]> {
  await cluster.retry(() => cluster.refreshMetadata(names))
  const topics: TopicInfo[] = []
  for (const name of names) topics.push(await findTopic(cluster, name))
  return topics
}

/**
 * Finds one topic. A topic that is still being created, or that the user may not see, is not
 * reported as missing.
 */
async function findTopic(cluster: Cluster, name: string): Promise<TopicInfo> {
  try {
    return await cluster.topic(name)
  } catch (error) {
    if (error instanceof KafkaError && error.errorName === 'INVALID_TOPIC_EXCEPTION') {
      throw new CommandError(
        `'${name}' is not a valid topic name: use up to 249 letters, digits, '.', '_' and '-'`,
        error,
      )
    }
    const isMissing =
      error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (!isMissing) throw error
    throw new CommandError(await unknownTopic(cluster, name), error)
  }
}

export async function unknownTopic(cluster: Cluster, name: string): Promise<string> {
  const topics = await listTopics(cluster)
  const near = nearest(
    name,
    topics.map(topic => topic.name),
  )
  const advice =
    near === null
      ? `create it with 'weir topics create ${name}', or see 'weir topics list'`
      : `did you mean '${near}'?`
  return `topic '${name}' does not exist: ${advice}`
}

export async function unknownGroup(cluster: Cluster, groupId: string): Promise<string> {
  const groups = await listGroups(cluster)
  const near = nearest(
    groupId,
    groups.map(group => group.groupId),
  )
  const advice = near === null ? "see 'weir groups list'" : `did you mean '${near}'?`
  return `group '${groupId}' does not exist: ${advice}`
}
