// The endpoints by method and path. A name with a colon in a pattern is one part of the path.

import { findRoute, type HttpResponse, routesOf } from '@weir/core'
import { hasOpenListener } from '@weir/settings'
import { explainAccess, listAccess } from './access/access.ts'
import type { ApiCall } from './call/api-call.ts'
import { ApiError } from './call/api-error.ts'
import { streamEvents } from './call/events.ts'
import { listChanges, noteChange, undoChange } from './changes/changes.ts'
import { describeDeadLetters, listDeadLetters } from './dead-letters/dead-letters.ts'
import { redriveOf, startRedrive, stopRedrive } from './dead-letters/redrives.ts'
import { groupHistory } from './groups/group-history.ts'
import { cancelMove, moveGroup } from './groups/group-moves.ts'
import { describeGroup, listGroupRows } from './groups/groups.ts'
import { positionsHere } from './groups/positions.ts'
import { listClients } from './overview/clients.ts'
import { me, newCode } from './overview/me.ts'
import { listNodes, overview } from './overview/overview.ts'
import { answerQueueStates } from './queues/queue-states.ts'
import { describeQueue, listQueues, pauseQueue } from './queues/queues.ts'
import { recordAt, recordValue } from './records/record.ts'
import { findRecords, searchHere } from './records/records.ts'
import { searchAll } from './records/search-all.ts'
import { sendRecords } from './records/send-records.ts'
import { describeSchema, listSchemas } from './schemas/schemas.ts'
import { readersAt, recordLife, storageAt } from './timeline/record-timeline.ts'
import { oldBytes } from './topics/retention-preview.ts'
import { describeTopic } from './topics/topic.ts'
import { changeTopic, createTopic, deleteTopic, purgeTopic } from './topics/topic-changes.ts'
import { listTopics } from './topics/topics.ts'

export type Endpoint = (call: ApiCall) => Promise<HttpResponse>

const ENDPOINTS: readonly (readonly [method: string, pattern: string, Endpoint])[] = [
  ['GET', 'me', me],
  ['GET', 'events', call => streamEvents(call, route)],
  ['GET', 'overview', overview],
  ['GET', 'nodes', listNodes],
  ['GET', 'topics', listTopics],
  ['POST', 'topics', createTopic],
  ['GET', 'topics/:topic', describeTopic],
  ['PATCH', 'topics/:topic', changeTopic],
  ['DELETE', 'topics/:topic', deleteTopic],
  ['POST', 'topics/:topic/purge', purgeTopic],
  ['GET', 'topics/:topic/records', findRecords],
  ['POST', 'topics/:topic/records', sendRecords],
  ['GET', 'groups', listGroupRows],
  ['GET', 'groups/:group', describeGroup],
  ['GET', 'groups/:group/history', groupHistory],
  ['POST', 'groups/:group/offsets', moveGroup],
  ['DELETE', 'groups/:group/offsets', cancelMove],
  ['GET', 'queues', listQueues],
  ['GET', 'queues/:group', describeQueue],
  ['PATCH', 'queues/:group', pauseQueue],
  ['GET', 'dead-letters', listDeadLetters],
  ['GET', 'dead-letters/:topic', describeDeadLetters],
  ['POST', 'redrives', startRedrive],
  ['GET', 'redrives/:id', redriveOf],
  ['DELETE', 'redrives/:id', stopRedrive],
  ['GET', 'schemas', listSchemas],
  ['GET', 'schemas/:subject', describeSchema],
  ['GET', 'clients', listClients],
  ['GET', 'access', listAccess],
  ['GET', 'access/why', explainAccess],
  ['GET', 'changes', listChanges],
  ['POST', 'changes/:id/undo', call => undoChange(call, route)],
  ['POST', 'node/search', searchHere],
  ['POST', 'node/positions', positionsHere],
  ['POST', 'node/queues', answerQueueStates],
  ['GET', 'node/old-bytes/:topic', oldBytes],
  ['POST', 'node/code', newCode],
  ['GET', 'topics/:topic/:partition/:offset', recordAt],
  ['GET', 'topics/:topic/:partition/:offset/value', recordValue],
  ['GET', 'topics/:topic/:partition/:offset/life', recordLife],
  ['GET', 'node/storage/:topic/:partition/:offset', storageAt],
  ['GET', 'node/readers/:topic/:partition/:offset', readersAt],
  ['GET', 'search', searchAll],
]

const ROUTES = routesOf(
  Object.fromEntries(
    ENDPOINTS.map(([method, pattern, endpoint]) => [
      `${method} ${pattern.replace(/:(\w+)/g, '{$1}')}`,
      endpoint,
    ]),
  ),
)

/** Pages ask who is there before they offer to log in. `events` tells for each answer why there is none. */
const BEFORE_LOGIN: ReadonlySet<string> = new Set(['me', 'events'])

/** Runs the endpoint for the path of the call, which has no `/api/` in front. */
export async function route(call: ApiCall): Promise<HttpResponse> {
  if (!call.user.mayRead && !BEFORE_LOGIN.has(call.path)) {
    throw notLoggedIn(call)
  }
  const match = findRoute(ROUTES, call.method, call.path.split('/').map(decoded))
  const partition = match.kind === 'found' ? match.parameters.get('partition') : undefined
  if (match.kind === 'unknown' || !/^\d+$/.test(partition ?? '0')) {
    throw new ApiError(404, 'UNKNOWN_PATH', `there is no /api/${call.path}`)
  }
  // Only other nodes and `weir console` ask for these, which change nothing. The decoded path decides.
  const isOfNodes = decoded(call.path).startsWith('node/')
  if (match.kind === 'wrongMethod' || (isOfNodes && !call.isFromPeer)) {
    throw new ApiError(405, 'METHOD', `${call.method} is not possible here`)
  }
  if (!isOfNodes && call.method !== 'GET') checkMayChange(call)
  call.params = Object.fromEntries(match.parameters)
  return await runNoted(call, match.handler)
}

/** The node that the user asked has looked at its own weir.console.mode. Throws an ApiError. */
function checkMayChange({ isFromPeer, user, whyReadOnly }: ApiCall): void {
  const isRefused = isFromPeer ? !user.mayChange : whyReadOnly !== null
  if (isRefused) throw new ApiError(403, 'READ_ONLY', whyReadOnly ?? '')
}

function notLoggedIn({ services, state }: ApiCall): ApiError {
  const code = "log in with the code that 'weir console --print' gives on the node's machine"
  const fix = state.passwords.isUsed ? 'log in' : code
  const message = hasOpenListener(services.settings.current, true)
    ? "other machines have to log in here: without that, Kafka's listeners take clients of the node's own machine only"
    : 'clients of this node have to log in, and so have those who read here'
  return new ApiError(401, 'NOT_LOGGED_IN', message, fix)
}

/** Each change, done or refused, is in the journal. The node that the user asked writes it. */
async function runNoted(call: ApiCall, endpoint: Endpoint): Promise<HttpResponse> {
  try {
    const response = await endpoint(call)
    if (call.noted !== null) await noteChange(call)
    return response
  } catch (error) {
    if (call.noted !== null) await noteChange(call, error)
    throw error
  }
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new ApiError(400, 'INVALID_REQUEST', `'${part}' is not a valid part of a path`)
  }
}
