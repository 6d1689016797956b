// ShareGroupHeartbeat (KIP-932), version 1.
// Difference from Kafka: A new member waits up to one second for its partitions to be initialized,
// and receives its assignment in the first response instead of five seconds later.

import type { ShareHeartbeatReply } from '@weir/groups'
import {
  errorCode,
  errorCodes,
  errorText,
  KafkaError,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponseInit,
} from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import { groupContext, orFailure } from '../groups/group-requests.ts'
import type { GroupServices, NodeServices, ShareServices } from '../services.ts'

type Used = NodeServices & GroupServices & ShareServices

const INITIALIZE_LIMIT_MS = 1_000

export function handleShareGroupHeartbeat(
  services: Used,
  context: RequestContext,
  request: ShareGroupHeartbeatRequest,
): Promise<ShareGroupHeartbeatResponseInit> {
  return orFailure(beat(services, context, request), error => ({
    errorCode: errorCode(error),
    errorMessage: errorCodes[error].message,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }))
}

async function beat(
  services: Used,
  context: RequestContext,
  request: ShareGroupHeartbeatRequest,
): Promise<ShareGroupHeartbeatResponseInit> {
  const { authorizer } = services
  for (const name of request.subscribedTopicNames ?? []) {
    if (authorizer.allows(context, 'DESCRIBE', 'TOPIC', name)) continue
    throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', errorText('TOPIC_AUTHORIZATION_FAILED'))
  }
  const { response, initialize } = await submit(services, context, request)
  const { groupId, subscribedTopicNames } = request
  if (response.errorCode !== 0 || request.memberEpoch < 0) return response
  const isWaiting = response.assignment?.topicPartitions.length === 0
  if (initialize === null && !isWaiting) return response
  const hasChanged = await services.shares.groupStates.initialized(
    groupId,
    initialize,
    INITIALIZE_LIMIT_MS,
  )
  if (!hasChanged || !context.connection.isOpen) return response
  // With its topics, so that it is told the whole assignment.
  const again = { ...request, memberEpoch: response.memberEpoch, subscribedTopicNames }
  const told = await submit(services, context, again)
  // Of a topic that was made meanwhile.
  if (told.initialize !== null) {
    await services.shares.groupStates.initialized(groupId, told.initialize, 0)
  }
  return told.response
}

async function submit(
  services: Used,
  context: RequestContext,
  request: ShareGroupHeartbeatRequest,
): Promise<ShareHeartbeatReply> {
  const { groupId } = request
  try {
    return await services.groups.submit<ShareHeartbeatReply>(groupId, (requestId, shard, nowMs) =>
      shard.shares.heartbeat(requestId, request, groupContext(context, nowMs)),
    )
  } catch (error) {
    // The reply came too late to be sent, and the states that the group asks for are lost with it.
    const isLate = error instanceof KafkaError && error.errorName === 'COORDINATOR_NOT_AVAILABLE'
    if (isLate) await services.shares.groupStates.initializeSoon(groupId)
    throw error
  }
}
