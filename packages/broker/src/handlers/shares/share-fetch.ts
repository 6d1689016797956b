// ShareFetch (KIP-932), versions 1-2.
// v2 can take exactly as many records as it asks for (KIP-1206), and renews locks (KIP-1222).
// Difference from Kafka: Members never receive transaction markers or aborted batches, and so do
// not have to acknowledge them.
//
// Acknowledgements in the request are handled first, and are durable when the response leaves.

import {
  type ErrorName,
  errorCode,
  errorCodes,
  type ShareFetchRequest,
  type ShareFetchResponseInit,
} from '@weir/protocol'
import {
  FIRST_EPOCH,
  type SessionChoice,
  type ShareSession,
} from '../../queues/delivery/share-sessions.ts'
import { DEFERRED, type HandlerResult, type RequestContext } from '../../server/request-context.ts'
import {
  type Acknowledged,
  acknowledgeAll,
  hasAcknowledgements,
  renewProblem,
} from './acknowledge.ts'
import { buildShareFetchResponse, type ShareFetchServices } from './share-fetch-response.ts'
import { type FetchedPartition, NOTHING_FETCHED, ShareRead } from './share-read.ts'

export function handleShareFetch(
  services: ShareFetchServices,
  context: RequestContext,
  request: ShareFetchRequest,
): HandlerResult<ShareFetchResponseInit> {
  const problem = requestProblem(request)
  if (problem !== null) return failed('INVALID_REQUEST', problem)
  const choice = chooseSession(services, context, request)
  if (choice.kind === 'failed') return refuse(services, request, choice.error)
  const { session, isFinal } = choice
  const done = serve(services, context, { request, session, isFinal })
  services.env.log.background(done, 'share fetch')
  return DEFERRED
}

function requestProblem(request: ShareFetchRequest): string | null {
  const { groupId, memberId, shareSessionEpoch, topics, isRenewAck } = request
  if (groupId === null || groupId === '') return "GroupId can't be empty."
  if (memberId === null || memberId === '') return "MemberId can't be empty."
  if (shareSessionEpoch === FIRST_EPOCH && hasAcknowledgements(topics)) {
    return 'A new share session cannot have acknowledgements.'
  }
  const { maxBytes, minBytes, maxRecords, maxWaitMs } = request
  const asksForRecords = maxBytes > 0 || minBytes > 0 || maxRecords > 0 || maxWaitMs > 0
  if (isRenewAck && asksForRecords) return 'A lock renewal cannot fetch records.'
  return renewProblem(topics, isRenewAck)
}

function chooseSession(
  services: ShareFetchServices,
  context: RequestContext,
  request: ShareFetchRequest,
): SessionChoice {
  const { delivery } = services.shares
  const { shareSessionEpoch: epoch, topics, forgottenTopicsData } = request
  const member = { groupId: request.groupId ?? '', memberId: request.memberId ?? '' }
  const asked = { ...member, epoch, connectionId: context.connection.id }
  const choice =
    epoch === FIRST_EPOCH ? delivery.openSession(asked) : delivery.sessions.resume(asked)
  if (choice.kind === 'failed' || choice.isFinal) return choice
  const { session } = choice
  for (const { topicId, partitions } of topics) {
    if (partitions.every(({ partitionIndex }) => session.add({ topicId, partitionIndex }))) continue
    delivery.sessions.end(session)
    return { kind: 'failed', error: 'SHARE_SESSION_LIMIT_REACHED' }
  }
  for (const { topicId, partitions } of forgottenTopicsData) {
    for (const partitionIndex of partitions) session.remove({ topicId, partitionIndex })
  }
  return choice
}

/** Refuses with a delay: a client that is refused at once would ask again at once. */
async function refuse(
  { env }: ShareFetchServices,
  request: ShareFetchRequest,
  error: ErrorName,
): Promise<ShareFetchResponseInit> {
  if (error === 'SHARE_SESSION_LIMIT_REACHED') await env.clock.sleep(Math.max(0, request.maxWaitMs))
  return failed(error)
}

/** A longer pause would hold up the acknowledgements until the locks are lost, at each delivery again. */
const MAX_PAUSE_WITH_RECORDS_MS = 500

interface ShareFetchPlan {
  readonly request: ShareFetchRequest
  readonly session: ShareSession
  readonly isFinal: boolean
}

async function serve(
  services: ShareFetchServices,
  context: RequestContext,
  { request, session, isFinal }: ShareFetchPlan,
): Promise<void> {
  const { delivery } = services.shares
  const { topics } = request
  const acknowledging: Promise<Acknowledged[]> = hasAcknowledgements(topics)
    ? acknowledgeAll(services, context, session, topics)
    : Promise.resolve([])
  const asksForRecords = !isFinal && request.maxRecords > 0 && request.maxBytes > 0
  // A member that is still over its quota receives no records, and pauses for the remaining time.
  const pauseMs = asksForRecords ? services.quotas.pauseMs(context, 'consumer_byte_rate') : 0
  const read =
    asksForRecords && pauseMs === 0 ? new ShareRead(services, context, session, request) : null
  const fetched = read === null ? NOTHING_FETCHED : await read.run()
  const acknowledged = await acknowledging
  if (isFinal) delivery.sessions.end(session)
  const isFirst = request.shareSessionEpoch === FIRST_EPOCH
  const told = isFirst ? [...untold(topics, fetched), ...fetched] : fetched
  const result = { groupId: session.groupId, acknowledged, fetched: told }
  const dueMs = services.quotas.use(context, 'consumer_byte_rate', bytesOf(fetched))
  context.throttle(pauseMs > 0 ? dueMs : Math.min(dueMs, MAX_PAUSE_WITH_RECORDS_MS))
  context.respond(buildShareFetchResponse(services, context, result), () => read?.release())
}

function bytesOf(fetched: readonly FetchedPartition[]): number {
  let bytes = 0
  for (const { records } of fetched) for (const chunk of records) bytes += chunk.length
  return bytes
}

/** The first response of a session has all partitions, as in Kafka, later ones those with news. */
function untold(
  topics: ShareFetchRequest['topics'],
  fetched: readonly FetchedPartition[],
): FetchedPartition[] {
  const keyOf = (topicId: string, partitionIndex: number) => `${topicId}:${partitionIndex}`
  const known = new Set(fetched.map(each => keyOf(each.topicId, each.partitionIndex)))
  return topics.flatMap(({ topicId, partitions }) =>
    partitions
      .filter(({ partitionIndex }) => !known.has(keyOf(topicId, partitionIndex)))
      .map(({ partitionIndex }) => {
        return { topicId, partitionIndex, error: null, acquired: [], records: [] }
      }),
  )
}

function failed(error: ErrorName, message?: string): ShareFetchResponseInit {
  return {
    errorCode: errorCode(error),
    errorMessage: message ?? errorCodes[error].message,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  }
}
