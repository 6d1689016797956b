// A share group with changes that are not decided yet: every change is a record, and is seen by what follows
// in the same decision. The group itself changes when the records are replayed.

import type { PartitionSet } from '../consumer/partitions.ts'
import type { GroupRecord } from '../records.ts'
import { NEW_SHARE_MEMBER, type ShareGroup, type ShareMember } from './share-group.ts'
import type { ShareAssignment, ShareMemberMetadata, StatePartitions } from './share-records.ts'

export class ShareDraft {
  readonly group: ShareGroup
  readonly records: GroupRecord[] = []
  groupEpoch: number
  targetEpoch: number
  metadataHash: bigint
  statePartitions: StatePartitions
  readonly #members: Map<string, ShareMember>
  readonly #targets = new Map<string, PartitionSet>()

  constructor(group: ShareGroup) {
    this.group = group
    this.groupEpoch = group.groupEpoch
    this.targetEpoch = group.targetEpoch
    this.metadataHash = group.metadataHash
    this.statePartitions = group.statePartitions
    this.#members = new Map(group.members)
  }

  get #groupId(): string {
    return this.group.groupId
  }

  get members(): ReadonlyMap<string, ShareMember> {
    return this.#members
  }

  targetOf(memberId: string): PartitionSet | undefined {
    return this.#targets.get(memberId) ?? this.group.target.get(memberId)
  }

  setGroupEpoch(epoch: number, metadataHash: bigint): void {
    this.groupEpoch = epoch
    this.metadataHash = metadataHash
    const value = { epoch, metadataHash }
    this.records.push({ kind: 'share-metadata', groupId: this.#groupId, value })
  }

  setTargetEpoch(epoch: number, timestampMs: number): void {
    this.targetEpoch = epoch
    const value = { epoch, timestampMs }
    this.records.push({ kind: 'share-target-metadata', groupId: this.#groupId, value })
  }

  setStatePartitions(value: StatePartitions): void {
    this.statePartitions = value
    this.records.push({ kind: 'share-state-partitions', groupId: this.#groupId, value })
  }

  setMetadata(memberId: string, metadata: ShareMemberMetadata): void {
    const { current } = this.#members.get(memberId) ?? NEW_SHARE_MEMBER
    this.#members.set(memberId, { metadata, current })
    const groupId = this.#groupId
    this.records.push({ kind: 'share-member', groupId, memberId, value: metadata })
  }

  setTarget(memberId: string, target: PartitionSet): void {
    this.#targets.set(memberId, target)
    const groupId = this.#groupId
    this.records.push({ kind: 'share-target', groupId, memberId, value: target })
  }

  setCurrent(memberId: string, current: ShareAssignment): void {
    const { metadata } = this.#members.get(memberId) ?? NEW_SHARE_MEMBER
    this.#members.set(memberId, { metadata, current })
    const groupId = this.#groupId
    this.records.push({ kind: 'share-current', groupId, memberId, value: current })
  }

  removeMember(memberId: string): void {
    this.#members.delete(memberId)
    const entry = { groupId: this.#groupId, memberId, value: null }
    this.records.push({ kind: 'share-current', ...entry })
    this.records.push({ kind: 'share-target', ...entry })
    this.records.push({ kind: 'share-member', ...entry })
  }

  /** Tombstones for all that is left of a group without members. */
  removeGroup(): void {
    const entry = { groupId: this.#groupId, value: null }
    this.records.push({ kind: 'share-target-metadata', ...entry })
    this.records.push({ kind: 'share-state-partitions', ...entry })
    this.records.push({ kind: 'share-metadata', ...entry })
  }
}
