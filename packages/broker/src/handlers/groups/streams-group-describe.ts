// StreamsGroupDescribe (KIP-1071), versions 0-1.
// v1: the name of the assignor; a description of the topology, which this broker never stores.
// Difference from Kafka: none known.

import {
  type ErrorName,
  errorCode,
  errorCodes,
  type StreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponseInit,
} from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices } from '../services.ts'
import { describeEachGroup } from './describe-each-group.ts'

type Described = StreamsGroupDescribeResponseInit['groups'][number]

export async function handleStreamsGroupDescribe(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: StreamsGroupDescribeRequest,
): Promise<StreamsGroupDescribeResponseInit> {
  return await describeEachGroup<Described>(services, context, request, {
    ask: ids => (requestId, shard) =>
      shard.streams.describe(requestId, ids, request.includeTopologyDescription),
    topicsOf: group =>
      (group.topology?.subtopologies ?? []).flatMap(each => [
        ...each.sourceTopics,
        ...each.repartitionSinkTopics,
        ...each.repartitionSourceTopics.map(({ name }) => name),
        ...each.stateChangelogTopics.map(({ name }) => name),
      ]),
    failed,
  })
}

function failed(groupId: string, error: ErrorName): Described {
  return {
    errorCode: errorCode(error),
    errorMessage: groupId === '' ? null : errorCodes[error].message,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    members: [],
  }
}
