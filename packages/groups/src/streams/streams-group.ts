// One streams group (KIP-1071). What is durable changes by the `replay...` methods only.
//
// Epochs: the group epoch grows with every change of members, topology, topics or assignment settings;
// the target assignment is made for a group epoch; a member has the epoch of the last target that it
// reached, or is on its way to.
// Invariant: an active task has at most one owner, the member that has it assigned or is giving it up.
// It is asserted where it is decided (StreamsDraft): a log that breaks it must still load.

import type { Timer } from '../timers.ts'
import {
  type CurrentTasks,
  INITIAL_TASKS,
  newStreamsMember,
  type StreamsMember,
  type StreamsMemberMetadata,
} from './streams-member.ts'
import type { StreamsGroupMetadata } from './streams-records.ts'
import { NO_TASKS, TASK_ROLES, type Tasks } from './tasks.ts'
import type { TopicPlan } from './topic-plan.ts'
import { readerOf, type Topology } from './topology.ts'

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable'

/** The first epochs of a group and its target, as in Kafka: the first member makes it 2. */
const FIRST_EPOCH = 1
/** No topology has been found to have all its topics. */
export const NOT_VALIDATED = -1

export const FIRST_METADATA: StreamsGroupMetadata = Object.freeze({
  epoch: FIRST_EPOCH,
  metadataHash: 0n,
  validatedTopologyEpoch: NOT_VALIDATED,
  assignmentConfigs: [],
  storedDescriptionTopologyEpoch: -1,
  failedDescriptionTopologyEpoch: -1,
})

/** Positions in the changelogs of tasks, as a member has reported them: subtopology -> task -> offset. */
export type TaskOffsets = ReadonlyMap<string, ReadonlyMap<number, number>>

export interface ReportedOffsets {
  readonly offsets: TaskOffsets
  readonly endOffsets: TaskOffsets
}

/** The forgettable state of a group: a new coordinator begins without it. */
export class StreamsGroupMemory {
  /** The topology held against the topics, with the count of their changes at that time. */
  plan: { readonly topology: Topology; readonly change: number; readonly plan: TopicPlan } | null =
    null
  /** Grows when the endpoints of members or their tasks change. */
  endpointEpoch = 0
  /** The member that wants the whole application to stop. */
  shutdownRequestedBy: string | null = null
  readonly taskOffsets = new Map<string, ReportedOffsets>()
  /** When the target was made last; -Infinity if the next one need not wait. */
  assignedMs = Number.NEGATIVE_INFINITY
}

export class StreamsGroup {
  readonly kind = 'streams'
  readonly protocolType = 'streams'
  readonly groupId: string
  metadata = FIRST_METADATA
  topology: Topology | null = null
  targetEpoch = FIRST_EPOCH
  /** When the target was made: in an empty group, when its last member left. 0 if that is not known. */
  targetMs = 0
  readonly members = new Map<string, StreamsMember>()
  /** Instance id -> member id. */
  readonly staticMembers = new Map<string, string>()
  readonly target = new Map<string, Tasks>()
  readonly memory = new StreamsGroupMemory()
  readonly sessionTimers = new Map<string, Timer>()
  readonly rebalanceTimers = new Map<string, Timer>()
  /** Armed while the group collects its first members. */
  initialDelay: Timer | null = null
  /** Subtopology id -> task -> members that have it, or are giving it up, in any role. */
  readonly #holders = new Map<string, Map<number, Set<string>>>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get isEmpty(): boolean {
    return this.members.size === 0
  }

  get state(): StreamsGroupState {
    if (this.isEmpty) return 'Empty'
    const { epoch, validatedTopologyEpoch } = this.metadata
    if (this.topology?.epoch !== validatedTopologyEpoch) return 'NotReady'
    if (epoch > this.targetEpoch) return 'Assigning'
    for (const { current } of this.members.values()) {
      if (current.state !== 'stable' || current.memberEpoch !== this.targetEpoch) {
        return 'Reconciling'
      }
    }
    return 'Stable'
  }

  isSubscribedToTopic(topic: string): boolean {
    if (this.isEmpty || this.topology === null) return false
    return readerOf(this.topology, topic) !== undefined
  }

  targetOf(memberId: string): Tasks {
    return this.target.get(memberId) ?? NO_TASKS
  }

  holdersOf(subtopologyId: string, index: number): Iterable<string> {
    return this.#holders.get(subtopologyId)?.get(index) ?? []
  }

  replayMetadata(memberId: string, metadata: StreamsMemberMetadata | null): void {
    const known = this.members.get(memberId)
    const instanceId = known?.metadata.instanceId ?? null
    if (instanceId !== null && this.staticMembers.get(instanceId) === memberId) {
      this.staticMembers.delete(instanceId)
    }
    if (metadata === null) {
      this.#replace(memberId, null)
      this.memory.taskOffsets.delete(memberId)
      if (this.isEmpty) this.memory.shutdownRequestedBy = null
      return
    }
    this.#replace(memberId, { metadata, current: known?.current ?? INITIAL_TASKS })
    if (metadata.instanceId !== null) this.staticMembers.set(metadata.instanceId, memberId)
  }

  replayCurrent(memberId: string, current: CurrentTasks | null): void {
    const known = this.members.get(memberId)
    // The tombstone of a member that is gone; after a compaction it may come first.
    if (current === null && known === undefined) return
    const { metadata } = known ?? newStreamsMember(memberId)
    this.#replace(memberId, { metadata, current: current ?? INITIAL_TASKS })
  }

  replayTarget(memberId: string, tasks: Tasks | null): void {
    if (tasks === null) this.target.delete(memberId)
    else this.target.set(memberId, tasks)
  }

  #replace(memberId: string, next: StreamsMember | null): void {
    this.#hold(memberId, this.members.get(memberId), false)
    if (next === null) this.members.delete(memberId)
    else this.members.set(memberId, next)
    this.#hold(memberId, next, true)
  }

  #hold(memberId: string, member: StreamsMember | null | undefined, isHeld: boolean): void {
    if (member == null) return
    for (const owned of [member.current.assigned, member.current.revoking]) {
      for (const role of TASK_ROLES) {
        for (const [subtopologyId, indexes] of owned[role]) {
          for (const index of indexes.keys()) {
            if (isHeld) this.#addHolder(subtopologyId, index, memberId)
            else this.#removeHolder(subtopologyId, index, memberId)
          }
        }
      }
    }
  }

  #addHolder(subtopologyId: string, index: number, memberId: string): void {
    let tasks = this.#holders.get(subtopologyId)
    if (tasks === undefined) {
      tasks = new Map()
      this.#holders.set(subtopologyId, tasks)
    }
    const holders = tasks.get(index)
    if (holders === undefined) tasks.set(index, new Set([memberId]))
    else holders.add(memberId)
  }

  #removeHolder(subtopologyId: string, index: number, memberId: string): void {
    const tasks = this.#holders.get(subtopologyId)
    const holders = tasks?.get(index)
    holders?.delete(memberId)
    if (holders?.size === 0) tasks?.delete(index)
    if (tasks?.size === 0) this.#holders.delete(subtopologyId)
  }
}
