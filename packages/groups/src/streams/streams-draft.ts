// A streams group with changes that are not decided yet: every change is a record, and is seen by what
// follows in the same decision. The group itself changes when the records are replayed.

import { assert } from '@weir/core'
import type { GroupRecord } from '../records.ts'
import type { StreamsGroup } from './streams-group.ts'
import {
  type CurrentTasks,
  INITIAL_TASKS,
  type StreamsMember,
  type StreamsMemberMetadata,
} from './streams-member.ts'
import type { StreamsGroupMetadata } from './streams-records.ts'
import { hasTask, NO_TASKS, type TaskRole, type Tasks } from './tasks.ts'
import type { Topology } from './topology.ts'

export class StreamsDraft {
  readonly group: StreamsGroup
  readonly records: GroupRecord[]
  metadata: StreamsGroupMetadata
  targetEpoch: number
  topology: Topology | null
  readonly #members = new Map<string, StreamsMember | null>()
  readonly #targets = new Map<string, Tasks | null>()

  /** `records` are what has been decided before, in the same decision. */
  constructor(group: StreamsGroup, records: GroupRecord[]) {
    this.group = group
    this.records = records
    this.metadata = group.metadata
    this.targetEpoch = group.targetEpoch
    this.topology = group.topology
  }

  get #groupId(): string {
    return this.group.groupId
  }

  member(memberId: string): StreamsMember | undefined {
    const changed = this.#members.get(memberId)
    if (changed !== undefined) return changed ?? undefined
    return this.group.members.get(memberId)
  }

  *members(): Generator<StreamsMember> {
    for (const [memberId, member] of this.group.members) {
      const changed = this.#members.get(memberId)
      if (changed === undefined) yield member
      else if (changed !== null) yield changed
    }
    for (const [memberId, changed] of this.#members) {
      if (changed !== null && !this.group.members.has(memberId)) yield changed
    }
  }

  get isEmpty(): boolean {
    return this.members().next().done === true
  }

  targetOf(memberId: string): Tasks {
    const changed = this.#targets.get(memberId)
    if (changed !== undefined) return changed ?? NO_TASKS
    return this.group.targetOf(memberId)
  }

  hasTarget(memberId: string): boolean {
    const changed = this.#targets.get(memberId)
    return changed === undefined ? this.group.target.has(memberId) : changed !== null
  }

  /**
   * Whether somebody else keeps the member from the task: the owner of the active task, or another
   * thread of the same process with the task in any role. Whoever is giving a task up still has it.
   */
  isBlocked(member: StreamsMember, role: TaskRole, subtopologyId: string, index: number): boolean {
    const { memberId, processId } = member.metadata
    for (const holderId of this.group.holdersOf(subtopologyId, index)) {
      const holder = holderId === memberId ? undefined : this.member(holderId)
      if (holder === undefined) continue
      if (holder.metadata.processId === processId) return true
      const { assigned, revoking } = holder.current
      const hasActive =
        hasTask(assigned, 'active', subtopologyId, index) ||
        hasTask(revoking, 'active', subtopologyId, index)
      if (role === 'active' && hasActive) return true
    }
    return false
  }

  setGroup(metadata: StreamsGroupMetadata): void {
    this.metadata = metadata
    this.records.push({ kind: 'streams-metadata', groupId: this.#groupId, value: metadata })
  }

  setTopology(topology: Topology): void {
    this.topology = topology
    this.records.push({ kind: 'streams-topology', groupId: this.#groupId, value: topology })
  }

  setTargetEpoch(epoch: number, timestampMs: number): void {
    this.targetEpoch = epoch
    const value = { epoch, timestampMs }
    this.records.push({ kind: 'streams-target-metadata', groupId: this.#groupId, value })
  }

  setMetadata(metadata: StreamsMemberMetadata): void {
    const { memberId } = metadata
    const current = this.member(memberId)?.current ?? INITIAL_TASKS
    this.#members.set(memberId, { metadata, current })
    this.records.push({ kind: 'streams-member', groupId: this.#groupId, memberId, value: metadata })
  }

  setCurrent(metadata: StreamsMemberMetadata, current: CurrentTasks): void {
    const { memberId } = metadata
    const member = { metadata, current }
    for (const [subtopologyId, indexes] of current.assigned.active) {
      for (const index of indexes.keys()) {
        const isFree = !this.isBlocked(member, 'active', subtopologyId, index)
        const groupId = this.#groupId
        assert(isFree, 'task assigned to two members', { groupId, subtopologyId, index, memberId })
      }
    }
    this.#members.set(memberId, member)
    this.records.push({ kind: 'streams-current', groupId: this.#groupId, memberId, value: current })
  }

  setTarget(memberId: string, target: Tasks): void {
    this.#targets.set(memberId, target)
    this.records.push({ kind: 'streams-target', groupId: this.#groupId, memberId, value: target })
  }

  removeMember(memberId: string): void {
    this.#members.set(memberId, null)
    this.#targets.set(memberId, null)
    const entry = { groupId: this.#groupId, memberId, value: null }
    this.records.push({ kind: 'streams-current', ...entry })
    this.records.push({ kind: 'streams-target', ...entry })
    this.records.push({ kind: 'streams-member', ...entry })
  }

  /** Tombstones for all that is left of a group without members. */
  removeGroup(): void {
    const entry = { groupId: this.#groupId, value: null }
    this.records.push({ kind: 'streams-target-metadata', ...entry })
    this.records.push({ kind: 'streams-metadata', ...entry })
    this.records.push({ kind: 'streams-topology', ...entry })
  }
}
