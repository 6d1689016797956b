// What a ShareGroupHeartbeat must bring, and what it is answered.

import {
  type ErrorName,
  errorCode,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
} from '@weir/protocol'
import { JOIN_EPOCH, LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import type { ShareGroup } from './share-group.ts'
import type { ShareAssignment } from './share-records.ts'
import { topicPartitionsOf } from './share-records.ts'
import type { StateToInitialize } from './state-partitions.ts'

export interface ShareProblem {
  readonly error: ErrorName
  readonly message: string
}

/** The reply of the shard: what the member is answered, and what is to be done for its group before. */
export interface ShareHeartbeatReply {
  readonly response: ShareGroupHeartbeatResponse
  /** Null: nothing. */
  readonly initialize: InitializeRequest | null
}

export interface InitializeRequest {
  readonly groupId: string
  readonly stateEpoch: number
  readonly partitions: readonly StateToInitialize[]
}

export function shareRequestProblem(request: ShareGroupHeartbeatRequest): ShareProblem | null {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request
  if (groupId === '') return invalid("GroupId can't be empty.")
  if (memberId === '') return invalid("MemberId can't be empty.")
  if (rackId === '') return invalid("RackId can't be empty.")
  if (memberEpoch < LEAVE_EPOCH) return invalid(`MemberEpoch is ${memberEpoch}, but must be >= -1.`)
  if (memberEpoch !== JOIN_EPOCH) return null
  if (subscribedTopicNames === null || subscribedTopicNames.length === 0) {
    return invalid('SubscribedTopicNames must be set in first request.')
  }
  return null
}

function invalid(message: string): ShareProblem {
  return { error: 'INVALID_REQUEST', message }
}

/** Null if the member may send its heartbeat. */
export function memberProblem(
  group: ShareGroup,
  { memberId, memberEpoch }: ShareGroupHeartbeatRequest,
  maxSize: number,
): ShareProblem | null {
  const member = group.members.get(memberId)
  if (member === undefined) {
    if (memberEpoch !== JOIN_EPOCH) return unknownShareMember(group.groupId, memberId)
    if (group.members.size < maxSize) return null
    const message = `The share group has reached its maximum capacity of ${maxSize} members.`
    return { error: 'GROUP_MAX_SIZE_REACHED', message }
  }
  // The member may have missed the response that told it its epoch.
  const { current } = member
  const epochs = [JOIN_EPOCH, current.memberEpoch, current.previousMemberEpoch]
  if (epochs.includes(memberEpoch)) return null
  const what = memberEpoch > current.memberEpoch ? 'greater' : 'smaller'
  const message = `The share group member has a ${what} member epoch (${memberEpoch}) than the one known by the group coordinator (${current.memberEpoch}). The member must abandon all its partitions and rejoin.`
  return { error: 'FENCED_MEMBER_EPOCH', message }
}

export function unknownShareMember(groupId: string, memberId: string): ShareProblem {
  const message = `Member ${memberId} is not a member of group ${groupId}.`
  return { error: 'UNKNOWN_MEMBER_ID', message }
}

export function shareHeartbeatFailed({ error, message }: ShareProblem): ShareHeartbeatReply {
  const response = {
    throttleTimeMs: 0,
    errorCode: errorCode(error),
    errorMessage: message,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }
  return { response, initialize: null }
}

export function shareHeartbeatAccepted(
  memberId: string,
  current: Pick<ShareAssignment, 'memberEpoch' | 'assigned'>,
  options: { readonly heartbeatIntervalMs: number; readonly withAssignment: boolean },
): ShareGroupHeartbeatResponse {
  const { heartbeatIntervalMs, withAssignment } = options
  const topicPartitions = withAssignment ? topicPartitionsOf(current.assigned) : null
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    errorMessage: null,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs,
    assignment: topicPartitions && { topicPartitions },
  }
}
