// Share groups as an administrator sees them: members, and the offsets where their partitions start.
import {
  alterShareGroupOffsetsApi,
  type Decoded,
  deleteShareGroupOffsetsApi,
  describeShareGroupOffsetsApi,
  errorName,
  type KafkaError,
  shareGroupDescribeApi,
} from '@weir/protocol'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection.ts'
import { checkCode, errorOf, isPassing } from '../errors.ts'
import type { PartitionOutcome } from '../leaders.ts'
import { groupByTopic, partitionKey, type TopicPartition } from '../topic-partition.ts'
import { withCoordinator } from './coordinator.ts'
import type { DescribedGroup } from './groups.ts'

type Member = Decoded<typeof shareGroupDescribeApi.response>['groups'][number]['members'][number]

/** A group that does not exist, or is of another kind, has error GROUP_ID_NOT_FOUND. */
export async function describeShareGroup(
  cluster: Cluster,
  groupId: string,
): Promise<DescribedGroup> {
  return await withCoordinator(cluster, groupId, (connection, coordinatorId) =>
    askForShareGroup(connection, coordinatorId, groupId),
  )
}

export async function askForShareGroup(
  connection: Connection,
  coordinatorId: number,
  groupId: string,
): Promise<DescribedGroup> {
  const answer = await connection.request(shareGroupDescribeApi, {
    groupIds: [groupId],
    includeAuthorizedOperations: false,
  })
  const [group] = answer.groups
  const error = errorOf(group?.errorCode ?? -1, `group '${groupId}'`, group?.errorMessage)
  if (error !== null && isPassing(error)) throw error
  return {
    groupId,
    error,
    state: group?.groupState ?? '',
    type: 'share',
    protocolType: 'share',
    protocol: group?.assignorName ?? '',
    coordinatorId,
    groupEpoch: group?.groupEpoch ?? 0,
    assignmentEpoch: group?.assignmentEpoch ?? 0,
    members: (group?.members ?? []).map(member => ({
      memberId: member.memberId,
      groupInstanceId: null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      assignment: partitionsOf(member),
      memberEpoch: member.memberEpoch,
      targetAssignment: null,
      rackId: member.rackId,
      subscribedTopicRegex: null,
      protocol: 'share' as const,
    })),
  }
}

function partitionsOf({ assignment }: Member): TopicPartition[] {
  return assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(partition => ({ topic, partition })),
  )
}

export interface ShareGroupOffset extends TopicPartition {
  /** The first record that the group is not done with. Null if nothing was consumed so far. */
  readonly startOffset: number | null
  readonly leaderEpoch: number
  /** How many records the group is not done with. Null if unknown, as from brokers before 4.3. */
  readonly lag: number | null
}

/** The start offsets of all partitions of the group, except those that cannot be read now. */
export async function fetchShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
): Promise<ShareGroupOffset[]> {
  const partitions = await fetchShareGroupPartitions(cluster, groupId)
  return partitions.flatMap(({ gap, ...offset }) => (gap === null ? offset : []))
}

/** All partitions of the group. `gap` names the error of one whose state cannot be read now. */
export async function fetchShareGroupPartitions(
  cluster: Cluster,
  groupId: string,
): Promise<(ShareGroupOffset & { readonly gap: string | null })[]> {
  return await withCoordinator(cluster, groupId, async connection => {
    const answer = await connection.request(describeShareGroupOffsetsApi, {
      groups: [{ groupId, topics: null }],
    })
    const [group] = answer.groups
    checkCode(group?.errorCode ?? -1, `offsets of group '${groupId}'`, group?.errorMessage)
    return (group?.topics ?? []).flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, startOffset, leaderEpoch, lag, errorCode }) => ({
        topic,
        partition,
        startOffset: errorCode !== 0 || startOffset < 0 ? null : startOffset,
        leaderEpoch,
        lag: errorCode !== 0 || lag < 0 ? null : lag,
        gap: errorCode === 0 ? null : errorName(errorCode),
      })),
    )
  })
}

type StartOffset = TopicPartition & { readonly offset: number }

/**
 * Sets where a group without members goes on; what it has settled after that is forgotten. Errors
 * of partitions are values. Throws if the whole request failed.
 */
export async function alterShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly StartOffset[],
): Promise<PartitionOutcome<StartOffset, null>[]> {
  return await withCoordinator(cluster, groupId, async connection => {
    const answer = await connection.request(alterShareGroupOffsetsApi, {
      groupId,
      topics: [...groupByTopic(offsets)].map(([topicName, list]) => ({
        topicName,
        partitions: list.map(({ partition, offset }) => ({
          partitionIndex: partition,
          startOffset: offset,
        })),
      })),
    })
    checkCode(answer.errorCode, `offsets of group '${groupId}'`, answer.errorMessage)
    const answered = new Map(
      answer.responses.flatMap(({ topicName: topic, partitions }) =>
        partitions.map(each => [partitionKey({ topic, partition: each.partitionIndex }), each]),
      ),
    )
    return offsets.map(request => {
      const result = answered.get(partitionKey(request))
      const what = `offset of partition ${request.partition} of topic '${request.topic}'`
      const error = errorOf(result?.errorCode ?? -1, what, result?.errorMessage)
      return { request, value: null, error }
    })
  })
}

export interface ShareTopicOutcome {
  readonly topic: string
  readonly error: KafkaError | null
}

/** Makes a group without members forget topics. Throws if the whole request failed. */
export async function deleteShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  topics: readonly string[],
): Promise<ShareTopicOutcome[]> {
  return await withCoordinator(cluster, groupId, async connection => {
    const answer = await connection.request(deleteShareGroupOffsetsApi, {
      groupId,
      topics: topics.map(topicName => ({ topicName })),
    })
    checkCode(answer.errorCode, `offsets of group '${groupId}'`, answer.errorMessage)
    return topics.map(topic => {
      const result = answer.responses.find(each => each.topicName === topic)
      const error = errorOf(result?.errorCode ?? -1, `topic '${topic}'`, result?.errorMessage)
      return { topic, error }
    })
  })
}
