// ConsumerGroupHeartbeat (KIP-848), versions 0-1.
// v1: the client makes its member id, and may subscribe by a pattern in RE2 syntax.
// Patterns match the topics that the member whose heartbeat evaluates them may describe, as in Kafka.
// Differences from Kafka: The assignment is computed in the heartbeat that needs it, and a group's
// first epoch is 1, not 2. Patterns are matched at once and whenever topics change, in several
// steps if there are more than 1,000 topics. A static member may rejoin a full group.

import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponseInit,
  type ErrorName,
  errorCode,
  errorCodes,
} from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices } from '../services.ts'
import { orFailure, searchContext } from './group-requests.ts'

export async function handleConsumerGroupHeartbeat(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: ConsumerGroupHeartbeatRequest,
): Promise<ConsumerGroupHeartbeatResponseInit> {
  const { authorizer } = services
  for (const name of request.subscribedTopicNames ?? []) {
    if (!authorizer.allows(context, 'DESCRIBE', 'TOPIC', name)) {
      return failed('TOPIC_AUTHORIZATION_FAILED')
    }
  }
  const answer = services.groups.submit<ConsumerGroupHeartbeatResponseInit>(
    request.groupId,
    (requestId, shard, nowMs) =>
      shard.consumerGroupHeartbeat(requestId, request, searchContext(services, context, nowMs)),
  )
  return orFailure(answer, failed)
}

function failed(error: ErrorName): ConsumerGroupHeartbeatResponseInit {
  return {
    errorCode: errorCode(error),
    errorMessage: errorCodes[error].message,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }
}
