// ConsumerGroupDescribe (KIP-848), versions 0-1.
// v1 tells which protocol a member speaks.
// Difference from Kafka: none known.

import {
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponseInit,
  type ErrorName,
  errorCode,
  errorCodes,
} from '@weir/protocol'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices } from '../services.ts'
import { describeEachGroup } from './describe-each-group.ts'

type Described = ConsumerGroupDescribeResponseInit['groups'][number]

export async function handleConsumerGroupDescribe(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: ConsumerGroupDescribeRequest,
): Promise<ConsumerGroupDescribeResponseInit> {
  return await describeEachGroup<Described>(services, context, request, {
    ask: ids => (requestId, shard) => shard.describeConsumerGroups(requestId, ids),
    topicsOf: ({ members }) =>
      members
        .flatMap(member => [member.assignment, member.targetAssignment])
        .flatMap(({ topicPartitions }) => topicPartitions.map(each => each.topicName)),
    failed,
  })
}

function failed(groupId: string, error: ErrorName): Described {
  return {
    errorCode: errorCode(error),
    errorMessage: groupId === '' ? null : messageOf(error),
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
}

function messageOf(error: ErrorName): string | null {
  if (error !== 'TOPIC_AUTHORIZATION_FAILED') return errorCodes[error].message
  return 'The group has described topic(s) that the client is not authorized to describe.'
}
