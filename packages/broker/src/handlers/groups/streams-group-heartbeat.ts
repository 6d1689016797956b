// StreamsGroupHeartbeat (KIP-1071), versions 0-1.
// v1: a wider acceptable recovery lag; a status names the client tags that a member lacks.
// Difference from Kafka: The broker stores no topology description and never asks for one. A member
// that reports other tasks than it was assigned receives its assignment again.

import { isInternalTopic, topicNameProblem } from '@weir/controller'
import type { StreamsHeartbeatReply } from '@weir/groups'
import {
  type ErrorName,
  errorCode,
  errorCodes,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponseInit,
} from '@weir/protocol'
import { divide } from '../../access/divide.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices, TopicServices } from '../services.ts'
import { mayCreateTopic } from '../topics/topic-access.ts'
import { groupContext, orFailure } from './group-requests.ts'

const MISSING_INTERNAL_TOPICS = 3
/** Failed creations in a status, at most. */
const MAX_FAILURES = 3

export async function handleStreamsGroupHeartbeat(
  services: NodeServices & GroupServices & TopicServices,
  context: RequestContext,
  request: StreamsGroupHeartbeatRequest,
): Promise<StreamsGroupHeartbeatResponseInit> {
  const problem = topologyNameProblem(request.topology)
  if (problem !== null) return failed('STREAMS_INVALID_TOPOLOGY', problem)
  const { authorizer } = services
  const mayUse = (name: string) => authorizer.allows(context, 'DESCRIBE', 'TOPIC', name)
  if (authorizer.parts !== null && !topologyNames(request.topology).every(mayUse)) {
    const refusal = 'TOPIC_AUTHORIZATION_FAILED'
    return failed(refusal, errorCodes[refusal].message)
  }
  const reply = services.groups.submit<StreamsHeartbeatReply>(
    request.groupId,
    (requestId, shard, nowMs) =>
      shard.streams.heartbeat(requestId, request, groupContext(context, nowMs)),
  )
  const { response, missingTopics } = await orFailure<
    Pick<StreamsHeartbeatReply, 'missingTopics'> & { response: StreamsGroupHeartbeatResponseInit }
  >(reply, error => ({ response: failed(error, errorCodes[error].message), missingTopics: [] }))
  if (missingTopics.length === 0) return response
  const pauseMs = 2 * response.heartbeatIntervalMs
  const [allowed, refused] = divide(missingTopics, ({ name }) =>
    mayCreateTopic(services, context, name),
  )
  const failures = new Map([
    ...services.streamsTopics.request(allowed, pauseMs),
    ...refused.map(({ name }) => [name, 'the client is not authorized to create it'] as const),
  ])
  return failures.size === 0 ? response : withFailures(response, failures)
}

/** The members are told why the topics that they wait for are not there. */
function withFailures(
  response: StreamsGroupHeartbeatResponseInit,
  failures: ReadonlyMap<string, string>,
): StreamsGroupHeartbeatResponseInit {
  const listed = [...failures].slice(0, MAX_FAILURES).map(([name, why]) => `${name} (${why})`)
  const more = failures.size > MAX_FAILURES ? ` and ${failures.size - MAX_FAILURES} more` : ''
  const status = (response.status ?? []).map(each =>
    each.statusCode === MISSING_INTERNAL_TOPICS
      ? {
          ...each,
          statusDetail: `${each.statusDetail}; Creation failed: ${listed.join(', ')}${more}.`,
        }
      : each,
  )
  return { ...response, status }
}

function topologyNames(topology: StreamsGroupHeartbeatRequest['topology']): string[] {
  const names = new Set<string>()
  for (const each of topology?.subtopologies ?? []) {
    for (const name of [...each.sourceTopics, ...each.repartitionSinkTopics]) names.add(name)
    for (const { name } of [...each.repartitionSourceTopics, ...each.stateChangelogTopics]) {
      names.add(name)
    }
  }
  return [...names]
}

function topologyNameProblem(topology: StreamsGroupHeartbeatRequest['topology']): string | null {
  const names = topologyNames(topology)
  const internal = names.filter(isInternalTopic)
  if (internal.length > 0) {
    return `Use of Kafka internal topics ${internal.join()} in a Kafka Streams topology is prohibited.`
  }
  const invalid = names.filter(name => topicNameProblem(name) !== null)
  return invalid.length > 0 ? `Topic names ${invalid.join()} are not valid topic names.` : null
}

function failed(error: ErrorName, message: string | null): StreamsGroupHeartbeatResponseInit {
  return {
    errorCode: errorCode(error),
    errorMessage: message,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
  }
}
