// BrokerHeartbeat, versions 0-2: a broker lives, and how far its metadata is.
// v1 data directories that failed; v2 directories that take no new replicas.
// Differences from Kafka: Log directories cannot be cordoned. A heartbeat that changes nothing gets
// its response at once, so load on the metadata log does not fence healthy brokers. The response
// includes the offset of that log.

import type { PartitionKey } from '@weir/controller'
import { type Decoded, errorCode, type Init } from '@weir/protocol'
import { NO_CONNECTION } from '../../controller-client/local-call.ts'
import type { nodeHeartbeatApi } from '../../controller-client/node-apis.ts'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ControlServices } from '../services.ts'

type Request = Decoded<typeof nodeHeartbeatApi.request>
type Response = Init<typeof nodeHeartbeatApi.response>

export async function handleBrokerHeartbeat(
  services: ControlServices,
  { connection }: RequestContext,
  request: Request,
): Promise<Response> {
  const { controller, env } = services
  const refusal = { isCaughtUp: false, isFenced: true, shouldShutDown: false }
  if (!controller.isActive) return { errorCode: errorCode('NOT_CONTROLLER'), ...refusal }
  if (connection.id !== NO_CONNECTION) {
    services.brokerConnections.note(connection.id, request.brokerId)
  }
  const heartbeat = {
    ...request,
    offlinePartitions: keysOf(request.offlinePartitions),
    fullPartitions: keysOf(request.fullPartitions),
  }
  const { error, isCaughtUp, isFenced, shouldShutDown } = await controller.submitSoft(
    (active, nextIndex) => active.brokers.heartbeat(heartbeat, env.clock.monotonicMs(), nextIndex),
  )
  // A broker that is told that it is not fenced serves clients: a deposed controller must not say so (R16).
  if (!isFenced && !(await services.quorum().confirmLeadership())) {
    return { errorCode: errorCode('NOT_CONTROLLER'), ...refusal }
  }
  const { appliedIndex: metadataIndex } = controller
  return { errorCode: errorCode(error), isCaughtUp, isFenced, shouldShutDown, metadataIndex }
}

function keysOf(topics: Request['offlinePartitions']): PartitionKey[] {
  return topics.flatMap(({ topicId, indexes }) =>
    indexes.map(partitionIndex => ({ topicId, partitionIndex })),
  )
}

export function failBrokerHeartbeat(_request: Request, { errorCode }: KafkaFailure): Response {
  return { errorCode, shouldShutDown: false }
}
