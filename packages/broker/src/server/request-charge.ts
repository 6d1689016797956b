// What a request costs its client when there are quotas: the time of the event loop, and the bytes of a
// Produce. Fetch and ShareFetch count their own, as they know them before the response is made.

import { type FetchRequest, fetchApi, produceApi } from '@weir/protocol'
import { NODE_TYPE } from '../access/requester.ts'
import type { ClientQuotas } from '../limits/client-quotas.ts'
import type { ConnectionHost } from './connection-host.ts'
import type { PendingRequest } from './pending-request.ts'

/** Called once, when the request is answered. */
export function chargeRequest(quotas: ClientQuotas, request: PendingRequest, nowMs: number): void {
  if (request.isOfNode) return
  const { runningSinceMs } = request
  const loopMs = runningSinceMs === null ? request.loopMs : nowMs - runningSinceMs
  request.throttle(quotas.useRequestTime(request, loopMs))
  if (request.apiKey === produceApi.key) {
    request.throttle(quotas.use(request, 'producer_byte_rate', request.frameBytes))
  }
}

/** Runs a request, and measures how long it keeps the event loop if anybody has a quota. */
export function runMeasured(host: ConnectionHost, request: PendingRequest, body: unknown): void {
  const { dispatcher, quotas } = host
  if (quotas.isOff) {
    dispatcher.run(request, body)
    return
  }
  request.isOfNode = isOfNode(request, body)
  request.runningSinceMs = host.nowMs()
  dispatcher.run(request, body)
  request.loopMs = host.nowMs() - request.runningSinceMs
  request.runningSinceMs = null
}

/**
 * Whether a node asks. Others of its user may have used up a quota, and replication must not wait for them.
 * As in Kafka, these are fetches of replicas, and what needs CLUSTER_ACTION.
 */
function isOfNode({ principal, row }: PendingRequest, body: unknown): boolean {
  if (principal.type === NODE_TYPE) return true
  if (row.definition.key === fetchApi.key) {
    const { replicaId, replicaState } = body as FetchRequest
    return replicaId >= 0 || replicaState.replicaId >= 0
  }
  return row.access.needs(body).some(({ operations }) => operations.includes('CLUSTER_ACTION'))
}
