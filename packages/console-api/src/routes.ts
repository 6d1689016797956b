// The endpoints by method and path. A name in braces stands for one part of the path.

import type { Services } from '@weir/broker/inspect'
import { findRoute, type HttpResponse, routesOf } from '@weir/core'
import { hasOpenListener } from '@weir/settings'
import { explainAccess, listAccess } from './access/access.ts'
import type { ApiCall } from './call/api-call.ts'
import { ApiError } from './call/api-error.ts'
import { type Route, streamEvents } from './call/events.ts'
import { listChanges, noteChange, undoChange } from './changes/changes.ts'
import type { DeadCounts } from './dead-letters/dead-counts.ts'
import {
  describeDeadLetters,
  listDeadLetters,
  type NewestLetters,
} from './dead-letters/dead-letters.ts'
import { Redrives, redriveOf, startRedrive, stopRedrive } from './dead-letters/redrives.ts'
import { groupHistory } from './groups/group-history.ts'
import { cancelMove, moveGroup, WaitingMoves } from './groups/group-moves.ts'
import { describeGroup, listGroupRows } from './groups/groups.ts'
import { positionsHere } from './groups/positions.ts'
import type { AccessCheck } from './login/access-check.ts'
import { listClients } from './overview/clients.ts'
import { me, newCode } from './overview/me.ts'
import type { NodeHistory } from './overview/node-history.ts'
import { listNodes } from './overview/nodes.ts'
import { overview } from './overview/overview.ts'
import { Survey } from './overview/survey.ts'
import { throughput } from './overview/throughput.ts'
import { answerQueueStates } from './queues/queue-states.ts'
import { describeQueue, listQueues, pauseQueue } from './queues/queues.ts'
import { recordAt, recordValue } from './records/record.ts'
import { findRecords, searchHere } from './records/records.ts'
import { searchAll } from './records/search-all.ts'
import { sendRecords } from './records/send-records.ts'
import { describeSchema, listSchemas, type OpenBook } from './schemas/schemas.ts'
import { readersAt, recordTimeline, storageAt } from './timeline/record-timeline.ts'
import { Rates } from './topics/rates.ts'
import { oldBytes } from './topics/retention-preview.ts'
import { describeTopic } from './topics/topic.ts'
import { changeTopic, createTopic, deleteTopic, purgeTopic } from './topics/topic-changes.ts'
import { TopicFactsCache } from './topics/topic-facts.ts'
import { listTopics } from './topics/topics.ts'

export interface RouterParts {
  readonly services: Services
  readonly access: AccessCheck
  readonly version: string
  readonly openBook: OpenBook
  readonly history: NodeHistory
}

/** Creates the state of each area, and gives each endpoint the state that it uses. */
function endpointsOf(
  { services, access, version, openBook, history }: RouterParts,
  route: Route,
): Record<string, Route> {
  const watched = { calls: 0, bytes: 0 }
  const rates = new Rates(services)
  const topicFacts = new TopicFactsCache(services)
  const node = {
    version,
    history,
    topicFacts,
    survey: new Survey(services),
    paces: new Map(),
  }
  const waits = new WaitingMoves()
  const redrives = new Redrives()
  const newestLetters: NewestLetters = new Map()
  const deadCounts: DeadCounts = new Map()
  return {
    'GET me': call => me(call, access, topicFacts),
    'GET events': call => streamEvents(call, route, watched),
    'GET overview': call => overview(call, node),
    'GET throughput': call => throughput(call, history),
    'GET nodes': call => listNodes(call, node),
    'GET topics': call => listTopics(call, topicFacts, rates),
    'POST topics': createTopic,
    'GET topics/{topic}': call => describeTopic(call, rates),
    'PATCH topics/{topic}': changeTopic,
    'DELETE topics/{topic}': deleteTopic,
    'POST topics/{topic}/purge': purgeTopic,
    'GET topics/{topic}/records': findRecords,
    'POST topics/{topic}/records': sendRecords,
    'GET groups': listGroupRows,
    'GET groups/{group}': call => describeGroup(call, waits),
    'GET groups/{group}/history': groupHistory,
    'POST groups/{group}/offsets': call => moveGroup(call, waits),
    'DELETE groups/{group}/offsets': call => cancelMove(call, waits),
    'GET queues': call => listQueues(call, deadCounts),
    'GET queues/{group}': call => describeQueue(call, deadCounts),
    'PATCH queues/{group}': pauseQueue,
    'GET dead-letters': call => listDeadLetters(call, newestLetters),
    'GET dead-letters/{topic}': call => describeDeadLetters(call, redrives),
    'POST redrives': call => startRedrive(call, redrives),
    'GET redrives/{id}': call => redriveOf(call, redrives),
    'DELETE redrives/{id}': call => stopRedrive(call, redrives),
    'GET schemas': call => listSchemas(call, openBook),
    'GET schemas/{subject}': call => describeSchema(call, openBook),
    'GET clients': listClients,
    'GET access': listAccess,
    'GET access/why': explainAccess,
    'GET changes': listChanges,
    'POST changes/{id}/undo': call => undoChange(call, route),
    'POST node/search': searchHere,
    'POST node/positions': positionsHere,
    'POST node/queues': answerQueueStates,
    'GET node/old-bytes/{topic}': oldBytes,
    'POST node/code': call => newCode(call, access),
    'GET topics/{topic}/{partition}/{offset}': recordAt,
    'GET topics/{topic}/{partition}/{offset}/value': recordValue,
    'GET topics/{topic}/{partition}/{offset}/life': call => recordTimeline(call, newestLetters),
    'GET node/storage/{topic}/{partition}/{offset}': storageAt,
    'GET node/readers/{topic}/{partition}/{offset}': readersAt,
    'GET search': searchAll,
  }
}

/** Pages ask who is there before they offer to log in. `events` tells for each answer why there is none. */
const BEFORE_LOGIN: ReadonlySet<string> = new Set(['me', 'events'])

/** The router runs the endpoint for the path of a call, which has no `/api/` in front. */
export function createRouter(parts: RouterParts): Route {
  const route: Route = async call => {
    if (!call.user.mayRead && !BEFORE_LOGIN.has(call.path)) throw notLoggedIn(parts)
    const match = findRoute(routes, call.method, call.path.split('/').map(decoded))
    const partition = match.kind === 'found' ? match.parameters.get('partition') : undefined
    if (match.kind === 'unknown' || !/^\d+$/.test(partition ?? '0')) {
      throw new ApiError(404, 'UNKNOWN_PATH', `the path /api/${call.path} does not exist`)
    }
    // Only other nodes and `weir console` ask for these, which change nothing. The decoded path decides.
    const isOfNodes = decoded(call.path).startsWith('node/')
    if (match.kind === 'wrongMethod' || (isOfNodes && !call.isFromPeer)) {
      throw new ApiError(405, 'METHOD', `this path does not accept ${call.method}`)
    }
    if (!isOfNodes && call.method !== 'GET') checkMayChange(call)
    call.params = Object.fromEntries(match.parameters)
    return await runNoted(call, match.handler)
  }
  const routes = routesOf(endpointsOf(parts, route))
  return route
}

/** The node that the user asked has looked at its own weir.console.mode. Throws an ApiError. */
function checkMayChange({ isFromPeer, user, whyReadOnly }: ApiCall): void {
  const isRefused = isFromPeer ? !user.mayChange : whyReadOnly !== null
  if (isRefused) throw new ApiError(403, 'READ_ONLY', whyReadOnly ?? '')
}

function notLoggedIn({ services, access }: RouterParts): ApiError {
  const code =
    "run 'weir console --print' on the broker's machine and log in with the code that it prints"
  const fix = access.passwords.isUsed ? 'log in' : code
  const message = hasOpenListener(services.settings.current, true)
    ? "the console requires a login from other machines, because the Kafka listeners accept unauthenticated clients only from the broker's own machine"
    : 'the console requires a login, because Kafka clients of this broker must authenticate'
  return new ApiError(401, 'NOT_LOGGED_IN', message, fix)
}

/** Each change, done or refused, is in the journal. The node that the user asked writes it. */
async function runNoted(call: ApiCall, endpoint: Route): Promise<HttpResponse> {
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
