// One share group (KIP-932). Everything but the timers is durable and changes by the `replay...` methods
// only.
//
// Epochs: the group epoch grows with every change of members, subscriptions, topics or initialised
// partitions; the target is made for a group epoch; a member has the epoch of the last target that it was
// told. Members give nothing up first: what they hold is locked record by record at the partitions.

import { NO_PARTITIONS, type PartitionSet } from '../consumer/partitions.ts'
import type { Timer } from '../timers.ts'
import type { ShareAssignment, ShareMemberMetadata, StatePartitions } from './share-records.ts'

export interface ShareMember {
  readonly metadata: ShareMemberMetadata
  readonly current: ShareAssignment
}

export const NO_STATE_PARTITIONS: StatePartitions = Object.freeze({
  initializing: new Map(),
  initialized: new Map(),
})

const NOTHING_ASSIGNED: ShareAssignment = Object.freeze({
  memberEpoch: 0,
  previousMemberEpoch: -1,
  assigned: NO_PARTITIONS,
})
const NO_METADATA: ShareMemberMetadata = Object.freeze({
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
})
export const NEW_SHARE_MEMBER: ShareMember = Object.freeze({
  metadata: NO_METADATA,
  current: NOTHING_ASSIGNED,
})

export class ShareGroup {
  readonly groupId: string
  groupEpoch = 0
  /** Over the topics that the members subscribe to, with their partitions. */
  metadataHash = 0n
  targetEpoch = 0
  statePartitions = NO_STATE_PARTITIONS
  readonly members = new Map<string, ShareMember>()
  readonly target = new Map<string, PartitionSet>()
  readonly sessionTimers = new Map<string, Timer>()
  /** When the state of partitions was last asked for; they are asked for again after a pause. */
  initializingSinceMs = Number.NEGATIVE_INFINITY

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get state(): 'Empty' | 'Stable' {
    return this.members.size === 0 ? 'Empty' : 'Stable'
  }

  replayMember(memberId: string, metadata: ShareMemberMetadata | null): void {
    if (metadata === null) {
      this.members.delete(memberId)
      return
    }
    const current = this.members.get(memberId)?.current ?? NOTHING_ASSIGNED
    this.members.set(memberId, { metadata, current })
  }

  replayCurrent(memberId: string, current: ShareAssignment | null): void {
    const known = this.members.get(memberId)
    if (known === undefined && current === null) return
    // A compacted log may have what the member told behind what it was given.
    const metadata = known?.metadata ?? NO_METADATA
    this.members.set(memberId, { metadata, current: current ?? NOTHING_ASSIGNED })
  }

  replayTarget(memberId: string, target: PartitionSet | null): void {
    if (target === null) this.target.delete(memberId)
    else this.target.set(memberId, target)
  }
}
