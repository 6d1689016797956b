// DescribeShareGroupOffsets, versions 0-1; AlterShareGroupOffsets, version 0; DeleteShareGroupOffsets, version 0.
// v1 tells the lag (KIP-1226).
// Difference from Kafka: none known.

import { ZERO_UUID } from '@weir/core'
import type { PartitionId, SharePartitionsReply } from '@weir/groups'
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponseInit,
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponseInit,
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponseInit,
  type ErrorName,
  errorCode,
  errorCodes,
  KafkaError,
} from '@weir/protocol'
import { coordinatorErrorOf } from '../../coordinator/shard-directory.ts'
import { inParallel } from '../../coordinator/share-state/share-group-states.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices, ShareServices } from '../services.ts'

type Used = NodeServices & GroupServices & ShareServices

const STATE_TIMEOUT_MS = 5_000

type DescribedGroup = DescribeShareGroupOffsetsResponseInit['groups'][number]
type DescribedPartition = DescribedGroup['topics'][number]['partitions'][number]

/** Of a partition in which the group has not begun, whether there is such a partition or not. */
const NOTHING = { startOffset: -1, leaderEpoch: 0, lag: -1 }

interface Failure {
  readonly errorCode: number
  readonly errorMessage: string
}

function failureOf(error: ErrorName, message: string = errorCodes[error].message): Failure {
  return { errorCode: errorCode(error), errorMessage: message }
}

/** What the group has, or why it may not be looked at or changed. */
async function partitionsOf(
  services: GroupServices,
  groupId: string,
  mayChange: boolean,
): Promise<SharePartitionsReply> {
  try {
    return await services.groups.submit<SharePartitionsReply>(groupId, (requestId, shard) =>
      shard.shareAdmin.partitions(requestId, groupId, { mayChange }),
    )
  } catch (error) {
    const name = coordinatorErrorOf(error)
    return { kind: 'failed', problem: { error: name, message: errorCodes[name].message } }
  }
}

export async function handleDescribeShareGroupOffsets(
  services: Used,
  context: RequestContext,
  request: DescribeShareGroupOffsetsRequest,
): Promise<DescribeShareGroupOffsetsResponseInit> {
  const groups = request.groups.map(each => describeGroup(services, context, each))
  return { groups: await Promise.all(groups) }
}

async function describeGroup(
  services: Used,
  context: RequestContext,
  { groupId, topics: asked }: DescribeShareGroupOffsetsRequest['groups'][number],
): Promise<DescribedGroup> {
  const { authorizer } = services
  if (!authorizer.allows(context, 'DESCRIBE', 'GROUP', groupId)) {
    return { groupId, topics: [], ...failureOf('GROUP_AUTHORIZATION_FAILED') }
  }
  const known = await partitionsOf(services, groupId, false)
  // As in Kafka, a group that does not exist has no offsets, which is no error.
  const isMissing = known.kind === 'failed' && known.problem.error === 'GROUP_ID_NOT_FOUND'
  if (known.kind === 'failed' && !isMissing) {
    const { error, message } = known.problem
    return { groupId, topics: [], ...failureOf(error, message) }
  }
  const ofGroup = known.kind === 'found' ? known.partitions : []
  const wanted =
    asked === null
      ? ofGroup.filter(({ topicName }) => authorizer.sees(context, 'DESCRIBE', 'TOPIC', topicName))
      : asked.flatMap(({ topicName, partitions }) => {
          const topicId = services.metadata.topic(topicName)?.topicId ?? ZERO_UUID
          return partitions.map(partitionIndex => ({ topicId, topicName, partitionIndex }))
        })
  const described = new Map<PartitionId, DescribedPartition>()
  await inParallel(wanted, async each => {
    const { topicName, partitionIndex } = each
    if (authorizer.allows(context, 'DESCRIBE', 'TOPIC', topicName)) {
      const description = isMissing
        ? { ...NOTHING, partitionIndex, errorCode: 0 }
        : await describePartition(services, groupId, each)
      described.set(each, description)
      return
    }
    const refusal = failureOf('TOPIC_AUTHORIZATION_FAILED')
    described.set(each, { ...NOTHING, partitionIndex, ...refusal })
  })
  const topics = new Map<
    string,
    DescribedGroup['topics'][number] & { partitions: DescribedPartition[] }
  >()
  for (const each of wanted) {
    const { topicName, topicId } = each
    const topic = topics.get(topicName) ?? { topicName, topicId, partitions: [] }
    topics.set(topicName, topic)
    const partition = described.get(each)
    if (partition !== undefined) topic.partitions.push(partition)
  }
  return { groupId, topics: [...topics.values()], errorCode: 0 }
}

async function describePartition(
  services: Used,
  groupId: string,
  { topicId, partitionIndex }: PartitionId,
): Promise<DescribedPartition> {
  if (services.metadata.topicById(topicId)?.partitions[partitionIndex] === undefined) {
    return { ...NOTHING, partitionIndex, errorCode: 0 }
  }
  try {
    const key = { groupId, topicId, partition: partitionIndex }
    const summary = await services.shares.states.summarize(key, STATE_TIMEOUT_MS)
    const { startOffset, leaderEpoch, deliveryCompleteCount } = summary
    const endOffset =
      startOffset < 0 || deliveryCompleteCount < 0
        ? null
        : await services.shares.endOffsets.of(topicId, partitionIndex)
    const lag =
      endOffset === null ? -1 : Math.max(0, endOffset - startOffset - deliveryCompleteCount)
    return { partitionIndex, startOffset, leaderEpoch, lag, errorCode: 0 }
  } catch (error) {
    return { ...NOTHING, partitionIndex, ...failureOf(coordinatorErrorOf(error)) }
  }
}

export async function handleAlterShareGroupOffsets(
  services: Used,
  context: RequestContext,
  request: AlterShareGroupOffsetsRequest,
): Promise<AlterShareGroupOffsetsResponseInit> {
  const { groupId, topics } = request
  if (groupId === '') return { ...failureOf('INVALID_GROUP_ID'), responses: [] }
  let prepared: SharePartitionsReply
  try {
    prepared = await services.groups.submit<SharePartitionsReply>(groupId, (requestId, shard) =>
      shard.shareAdmin.prepareAlter(requestId, groupId),
    )
  } catch (error) {
    return { ...failureOf(coordinatorErrorOf(error)), responses: [] }
  }
  if (prepared.kind === 'failed') {
    return { ...failureOf(prepared.problem.error, prepared.problem.message), responses: [] }
  }
  const { stateEpoch } = prepared
  const done: PartitionId[] = []
  const responses = topics.map(async ({ topicName, partitions }) => {
    const isAllowed = services.authorizer.allows(context, 'READ', 'TOPIC', topicName)
    const topic = isAllowed ? services.metadata.topic(topicName) : undefined
    const results = partitions.map(async ({ partitionIndex, startOffset }) => {
      if (!isAllowed) return { partitionIndex, ...failureOf('TOPIC_AUTHORIZATION_FAILED') }
      if (topic?.partitions[partitionIndex] === undefined) {
        return { partitionIndex, ...failureOf('UNKNOWN_TOPIC_OR_PARTITION') }
      }
      const { topicId } = topic
      const state = { groupId, topicId, partition: partitionIndex, stateEpoch, startOffset }
      try {
        await services.shares.states.initialize(state, STATE_TIMEOUT_MS)
        done.push({ topicId, partitionIndex })
        return { partitionIndex, errorCode: 0 }
      } catch (error) {
        return { partitionIndex, ...failureOf(coordinatorErrorOf(error)) }
      }
    })
    const topicId = topic?.topicId ?? ZERO_UUID
    return { topicName, topicId, partitions: await Promise.all(results) }
  })
  const answered = await Promise.all(responses)
  // Members of a group that does not know of the states would make them anew, and begin somewhere else.
  if (done.length > 0 && !(await services.shares.groupStates.noteInitialized(groupId, done))) {
    return { ...failureOf('COORDINATOR_NOT_AVAILABLE'), responses: [] }
  }
  return { errorCode: 0, responses: answered }
}

export async function handleDeleteShareGroupOffsets(
  services: Used,
  context: RequestContext,
  request: DeleteShareGroupOffsetsRequest,
): Promise<DeleteShareGroupOffsetsResponseInit> {
  const { groupId, topics } = request
  const known = await partitionsOf(services, groupId, true)
  if (known.kind === 'failed') {
    return { ...failureOf(known.problem.error, known.problem.message), responses: [] }
  }
  const deleted = new Set<string>()
  const responses = topics.map(async ({ topicName }) => {
    if (!services.authorizer.allows(context, 'READ', 'TOPIC', topicName)) {
      return { topicName, topicId: ZERO_UUID, ...failureOf('TOPIC_AUTHORIZATION_FAILED') }
    }
    const partitions = known.partitions.filter(each => each.topicName === topicName)
    const topicId = partitions[0]?.topicId ?? services.metadata.topic(topicName)?.topicId
    if (topicId === undefined || partitions.length === 0) {
      const missing = failureOf('UNKNOWN_TOPIC_OR_PARTITION')
      return { topicName, topicId: topicId ?? ZERO_UUID, ...missing }
    }
    try {
      await services.shares.groupStates.delete(groupId, partitions)
      deleted.add(topicId)
      return { topicName, topicId, errorCode: 0 }
    } catch (error) {
      return { topicName, topicId, ...failureOf(coordinatorErrorOf(error)) }
    }
  })
  const answered = await Promise.all(responses)
  try {
    await services.groups.submit(groupId, (requestId, shard) =>
      shard.shareAdmin.forgetTopics(requestId, groupId, deleted),
    )
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { ...failureOf(error.errorName), responses: [] }
  }
  return { errorCode: 0, responses: answered }
}
