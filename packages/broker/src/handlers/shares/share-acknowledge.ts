// ShareAcknowledge (KIP-932), versions 1-2.
// v2 renews locks (KIP-1222).
// Difference from Kafka: none known.

import {
  type ErrorName,
  errorCode,
  errorCodes,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponseInit,
} from '@weir/protocol'
import { FIRST_EPOCH } from '../../queues/delivery/share-sessions.ts'
import type { RequestContext } from '../../server/request-context.ts'
import { leaderEndpoints, leaderHint, wantsLeaderHint } from '../records/partition-lookup.ts'
import type { BrokerViews, NodeServices, ShareServices } from '../services.ts'
import { type Acknowledged, acknowledgeAll, renewProblem } from './acknowledge.ts'

type Used = NodeServices & ShareServices & BrokerViews

export async function handleShareAcknowledge(
  services: Used,
  context: RequestContext,
  request: ShareAcknowledgeRequest,
): Promise<ShareAcknowledgeResponseInit> {
  const { delivery } = services.shares
  const { groupId, memberId, shareSessionEpoch: epoch, topics, isRenewAck } = request
  if (groupId === null || groupId === '' || memberId === null || memberId === '') {
    return failed('INVALID_REQUEST')
  }
  if (epoch === FIRST_EPOCH) return failed('INVALID_SHARE_SESSION_EPOCH')
  const problem = renewProblem(topics, isRenewAck)
  if (problem !== null) return failed('INVALID_REQUEST', problem)
  const connectionId = context.connection.id
  const choice = delivery.sessions.resume({ groupId, memberId, epoch, connectionId })
  if (choice.kind === 'failed') return failed(choice.error)
  const { session, isFinal } = choice
  const results = await acknowledgeAll(services, context, session, topics)
  if (isFinal) delivery.sessions.end(session)
  return {
    errorCode: 0,
    acquisitionLockTimeoutMs: delivery.rulesOf(groupId).lockDurationMs,
    ...answerOf(services, context, results),
  }
}

function answerOf(services: Used, context: RequestContext, results: readonly Acknowledged[]) {
  const leaderIds = new Set<number>()
  const byTopic = new Map<
    string,
    ShareAcknowledgeResponseInit['responses'][number]['partitions'][number][]
  >()
  for (const { topicId, partitionIndex, error } of results) {
    const hint =
      error !== null && wantsLeaderHint(error)
        ? leaderHint(services, { name: '', topicId }, partitionIndex)
        : { leaderId: 0, leaderEpoch: 0 }
    if (error !== null && wantsLeaderHint(error)) leaderIds.add(hint.leaderId)
    const partition = {
      partitionIndex,
      errorCode: error === null ? 0 : errorCode(error),
      errorMessage: error === null ? null : errorCodes[error].message,
      currentLeader: hint,
    }
    const known = byTopic.get(topicId)
    if (known === undefined) byTopic.set(topicId, [partition])
    else known.push(partition)
  }
  return {
    responses: [...byTopic].map(([topicId, partitions]) => ({ topicId, partitions })),
    nodeEndpoints: leaderIds.size === 0 ? [] : leaderEndpoints(services, context, leaderIds),
  }
}

function failed(error: ErrorName, message?: string): ShareAcknowledgeResponseInit {
  return {
    errorCode: errorCode(error),
    errorMessage: message ?? errorCodes[error].message,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  }
}
