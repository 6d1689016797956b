// One member of a consumer group (KIP-848): what it reported, and what it was assigned. Values are
// replaced and never edited; only replay sets them.

import type { MemberProtocol } from '../types.ts'
import { NOTHING_OWNED, type OwnedPartitions } from './partitions.ts'

/** Set for a member that uses the classic protocol in a consumer group (online migration). */
export interface ClassicSide {
  readonly sessionTimeoutMs: number
  readonly protocols: readonly MemberProtocol[]
}

export interface ConsumerMemberMetadata {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[]
  /** Null or empty if there is none. */
  readonly subscribedTopicRegex: string | null
  readonly rebalanceTimeoutMs: number
  readonly serverAssignor: string | null
  readonly classic: ClassicSide | null
}

/**
 * stable: it has everything it should have in its epoch. unrevoked: it has to release partitions
 * first. unreleased: it waits for partitions that others have not released yet.
 */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased'

export interface CurrentAssignment {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assigned: OwnedPartitions
  /** Partitions that the member has to release. They stay its own until it confirms that. */
  readonly revoking: OwnedPartitions
}

export interface ConsumerMember {
  readonly metadata: ConsumerMemberMetadata
  readonly current: CurrentAssignment
}

/** Member epochs with a special meaning. */
export const JOIN_EPOCH = 0
export const LEAVE_EPOCH = -1
export const STATIC_LEAVE_EPOCH = -2

export const INITIAL_ASSIGNMENT: CurrentAssignment = Object.freeze({
  memberEpoch: 0,
  previousMemberEpoch: -1,
  state: 'stable',
  assigned: NOTHING_OWNED,
  revoking: NOTHING_OWNED,
})

/** A member without any data yet. */
export function newMember(memberId: string): ConsumerMember {
  const metadata: ConsumerMemberMetadata = {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    subscribedTopicRegex: null,
    rebalanceTimeoutMs: -1,
    serverAssignor: null,
    classic: null,
  }
  return { metadata, current: INITIAL_ASSIGNMENT }
}

export function sameMetadata(a: ConsumerMemberMetadata, b: ConsumerMemberMetadata): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    sameNames(a.subscribedTopicNames, b.subscribedTopicNames) &&
    sameClassicSide(a.classic, b.classic)
  )
}

export function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, index) => each === b[index])
}

function sameClassicSide(a: ClassicSide | null, b: ClassicSide | null): boolean {
  if (a === null || b === null) return a === b
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.protocols.length === b.protocols.length &&
    a.protocols.every((each, index) => {
      const other = b.protocols[index]
      return other !== undefined && each.name === other.name && each.metadata.equals(other.metadata)
    })
  )
}
