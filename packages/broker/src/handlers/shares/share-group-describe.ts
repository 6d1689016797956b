// ShareGroupDescribe (KIP-932), version 1.
// Difference from Kafka: none known.

import {
  type ErrorName,
  errorCode,
  errorCodes,
  type ShareGroupDescribeRequest,
  type ShareGroupDescribeResponseInit,
} from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import { describeEachGroup } from '../groups/describe-each-group.ts'
import type { GroupServices, NodeServices } from '../services.ts'

type Described = ShareGroupDescribeResponseInit['groups'][number]

export async function handleShareGroupDescribe(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: ShareGroupDescribeRequest,
): Promise<ShareGroupDescribeResponseInit> {
  return await describeEachGroup<Described>(services, context, request, {
    ask: ids => (requestId, shard) => shard.shareAdmin.describe(requestId, ids),
    topicsOf: ({ members }) =>
      members.flatMap(({ assignment }) => assignment.topicPartitions.map(each => each.topicName)),
    failed,
  })
}

function failed(groupId: string, error: ErrorName): Described {
  return {
    errorCode: errorCode(error),
    errorMessage: errorCodes[error].message,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
}
