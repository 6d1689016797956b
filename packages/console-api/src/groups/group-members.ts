// The members of groups on this broker, through the handlers of the Kafka requests.

import type { TopicPartition } from '@weir/client'
import {
  consumerGroupDescribeApi,
  consumerProtocolAssignment,
  DecodeError,
  decodeMessage,
  describeGroupsApi,
} from '@weir/protocol'
import type { ApiCall } from '../call/api-call.ts'

export interface GroupMember {
  readonly memberId: string
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly TopicPartition[]
}

/** By group. Groups of other kinds, and those that the user may not see, have none. */
export async function membersOf(
  call: ApiCall,
  groups: readonly { readonly groupId: string; readonly groupType: string }[],
): Promise<Map<string, readonly GroupMember[]>> {
  const ids = (type: string) =>
    groups.filter(each => each.groupType === type).map(({ groupId }) => groupId)
  const members = new Map<string, readonly GroupMember[]>()
  const classic = ids('classic')
  if (classic.length > 0) {
    const answer = await call.run(describeGroupsApi, { groups: classic })
    for (const group of answer.groups) {
      const of = group.members.map(({ memberId, clientId, clientHost, memberAssignment }) => {
        const assignment = assignmentIn(memberAssignment)
        return { memberId, clientId, host: clientHost.replace(/^\//, ''), assignment }
      })
      members.set(group.groupId, of)
    }
  }
  const consumer = ids('consumer')
  if (consumer.length > 0) {
    const request = { groupIds: consumer, includeAuthorizedOperations: false }
    const answer = await call.run(consumerGroupDescribeApi, request)
    for (const group of answer.groups) {
      const of = group.members.map(({ memberId, clientId, clientHost, assignment }) => ({
        memberId,
        clientId,
        host: clientHost.replace(/^\//, ''),
        assignment: assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
          partitions.map(partition => ({ topic, partition })),
        ),
      }))
      members.set(group.groupId, of)
    }
  }
  return members
}

function assignmentIn(data: Buffer): TopicPartition[] {
  if (data.length < 2) return []
  const version = Math.min(data.readInt16BE(0), consumerProtocolAssignment.maxVersion)
  try {
    const { assignedPartitions } = decodeMessage(consumerProtocolAssignment, version, data, 2)
    return assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map(partition => ({ topic, partition })),
    )
  } catch (error) {
    // Connect and others have assignments of their own kind.
    if (error instanceof DecodeError) return []
    throw error
  }
}
