// JoinGroup, versions 0-9.
// v4 the member id is required (KIP-394); v5 static members; v7 protocol type; v8 a reason; v9 skipAssignment.
// The answer waits for the other members of the group.
// Differences from Kafka: A member's second JoinGroup ends its first one with
// REBALANCE_IN_PROGRESS. The initial rebalance delay is at least 120 ms. A static member may rejoin
// a full group.

import { errorCode, type JoinGroupRequest, type JoinGroupResponseInit } from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices } from '../services.ts'
import { orFailure, searchContext } from './group-requests.ts'

export function handleJoinGroup(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: JoinGroupRequest,
): Promise<JoinGroupResponseInit> {
  const answer = services.groups.submit<JoinGroupResponseInit>(
    request.groupId,
    (requestId, shard, nowMs) =>
      shard.joinGroup(requestId, request, searchContext(services, context, nowMs)),
  )
  return orFailure(answer, error => ({
    errorCode: errorCode(error),
    protocolName: context.apiVersion >= 7 ? null : '',
    leader: '',
    memberId: request.memberId,
    members: [],
  }))
}
