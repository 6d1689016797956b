// StreamsGroupHeartbeat (KIP-1071), versions 0-1: join, report, reconcile, leave; and the timers of the
// members. v1: a status names the client tags that a member lacks.
//
// Differences from Kafka: a member that reports other tasks than it has been given is told its tasks
// again. Warm-up tasks are understood but, as in Kafka 4.4.0, no assignor makes any.

import type { StreamsGroupHeartbeatRequest } from '@weir/protocol'
import { JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import { type GroupEffects, replyOnly } from '../effects.ts'
import type { GroupMemory } from '../group-memory.ts'
import { MemberTimers } from '../member-timers.ts'
import { valueBytes } from '../memory-estimates.ts'
import type { Timers } from '../timers.ts'
import type { GroupsConfig, RequestContext, StreamsGroupSettings, TopicsView } from '../types.ts'
import { refreshEpoch, refreshTopology } from './group-refresh.ts'
import { invalid, type Problem, reportedOffsets, reportedTasks } from './heartbeat-request.ts'
import { hasLeft, respond, streamsHeartbeatFailed } from './heartbeat-response.ts'
import { findLeaving, findStreamsMember } from './member-lookup.ts'
import { reconcileTasks } from './reconcile-tasks.ts'
import { StreamsDraft } from './streams-draft.ts'
import type { ReportedOffsets, StreamsGroup } from './streams-group.ts'
import {
  type StreamsMember,
  type StreamsMemberMetadata,
  sameForAssignment,
  sameStreamsMetadata,
  updatedMetadata,
} from './streams-member.ts'
import { makeTarget, streamsAssignorOf } from './streams-target.ts'
import { NO_OWNED_TASKS, NO_TASKS, type Tasks } from './tasks.ts'
import { planTopics, type TopicPlan, unknownTask } from './topic-plan.ts'

/** A heartbeat on its way. The draft may be of a group that is only made by it. */
export interface StreamsBeat {
  readonly requestId: number
  readonly request: StreamsGroupHeartbeatRequest
  readonly context: RequestContext
  readonly draft: StreamsDraft
}

/** A member of a group that is up to date with what the heartbeat says. */
interface Prepared {
  readonly before: StreamsMember
  readonly metadata: StreamsMemberMetadata
  readonly plan: TopicPlan
  readonly settings: StreamsGroupSettings
  readonly reported: Tasks | null
  readonly offsets: ReportedOffsets
}

const INITIAL_DELAY = 'Assignment delayed due to the configured initial rebalance delay.'
const INTERVAL = 'Assignment delayed due to the configured assignment interval.'

export class StreamsGroups {
  readonly memberTimers: MemberTimers<StreamsGroup>
  readonly #config: GroupsConfig
  readonly #topics: TopicsView
  readonly #timers: Timers
  readonly #memory: GroupMemory
  readonly #find: (groupId: string) => StreamsGroup | null

  constructor(
    parts: {
      readonly config: GroupsConfig
      readonly topics: TopicsView
      readonly memory: GroupMemory
    },
    timers: Timers,
    find: (groupId: string) => StreamsGroup | null,
  ) {
    const { config, topics } = parts
    this.#config = config
    this.#topics = topics
    this.#timers = timers
    this.#memory = parts.memory
    this.#find = find
    this.memberTimers = new MemberTimers(
      groupId => config.streams.ofGroup(groupId).sessionTimeoutMs,
      timers,
      (group, memberId, nowMs, effects) => {
        if (!group.members.has(memberId) || find(group.groupId) !== group) return
        removeMember(new StreamsDraft(group, effects.records), memberId, nowMs)
      },
    )
  }

  heartbeat(beat: StreamsBeat): GroupEffects {
    const { requestId, request, context, draft } = beat
    const { memberEpoch } = request
    if (memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH) return this.#leave(beat)
    const prepared = this.#prepare(beat)
    if ('error' in prepared) return replyOnly(requestId, streamsHeartbeatFailed(prepared))
    const { before, metadata, plan, settings, reported } = prepared
    const { nowMs, apiVersion } = context
    const delay = this.#assignmentDelay(draft, settings, nowMs)
    const mustAssign = delay === null && draft.targetEpoch < draft.metadata.epoch
    if (mustAssign) this.#assign(draft, plan, nowMs)
    const { memberId } = metadata
    const member = { metadata, current: before.current }
    const next = reconcileTasks({
      current: before.current,
      targetEpoch: draft.targetEpoch,
      target: draft.targetOf(memberId),
      reported,
      isBlocked: (...task) => draft.isBlocked(member, ...task),
    })
    if (next !== before.current) draft.setCurrent(metadata, next)
    const isKnown = this.#find(draft.group.groupId) === draft.group
    const memory = draft.group.memory
    const shutdownRequestedBy =
      memory.shutdownRequestedBy ?? (request.shutdownApplication ? memberId : null)
    const { reply, endpointEpoch } = respond(
      { request, apiVersion, draft, isKnown, topics: this.#topics },
      { before, metadata, next, plan, settings, reported, delay, shutdownRequestedBy },
    )
    const report = { memberId, bytes: valueBytes(prepared.offsets) }
    const lack = this.#memory.problemOf(request.groupId, draft, report)
    if (lack !== null) return replyOnly(requestId, streamsHeartbeatFailed(lack))
    const change = this.#topics.changeCount
    const afterReplay = () => {
      const group = this.#find(draft.group.groupId)
      if (group === null) return
      const { topology } = group
      if (topology !== null) group.memory.plan = { topology, change, plan }
      group.memory.taskOffsets.set(memberId, prepared.offsets)
      this.#memory.countReport(group.groupId, report)
      group.memory.endpointEpoch = endpointEpoch
      group.memory.shutdownRequestedBy = shutdownRequestedBy
      if (mustAssign) group.memory.assignedMs = nowMs
      if (delay === INITIAL_DELAY) this.#awaitFirstMembers(group, settings, nowMs)
      this.memberTimers.scheduleSession(group, memberId, nowMs)
      if (next !== before.current) this.memberTimers.scheduleRebalance(group, memberId, nowMs)
    }
    return { records: draft.records, replies: [{ requestId, response: reply }], afterReplay }
  }

  /** Member, topology, topics and group epoch, or why the heartbeat is refused. */
  #prepare({ request, context, draft }: StreamsBeat): Prepared | Problem {
    const found = findStreamsMember(draft, request, this.#config.streams.maxSize)
    if (found.kind === 'problem') return found.problem
    const before = found.member
    const metadata = updatedMetadata(before.metadata, request, context)
    const { memberId, instanceId } = metadata
    const isNew = draft.member(memberId) === undefined
    const isOther = isNew || !sameStreamsMetadata(before.metadata, metadata)
    if (isOther) draft.setMetadata(metadata)
    const refreshed = refreshTopology(draft, request, this.#topics)
    if (refreshed.kind === 'problem') return refreshed.problem
    const { plan } = refreshed
    const hasJoined = request.memberEpoch === JOIN_EPOCH
    const reported = reportedTasks(request) ?? (hasJoined ? NO_TASKS : null)
    const reason = plan.obstacle !== null || reported === null ? null : unknownTask(plan, reported)
    if (reason !== null) return invalid(reason)
    const offsets = reportedOffsets(request, draft.group.memory.taskOffsets.get(memberId))
    if ('error' in offsets) return offsets
    const settings = this.#config.streams.ofGroup(draft.group.groupId)
    // A static member may come back from another host without a rebalance.
    const isRelevant = instanceId === null || isNew || !sameForAssignment(before.metadata, metadata)
    refreshEpoch(draft, { ...refreshed, hasMemberChanged: isOther && isRelevant }, settings)
    return { before, metadata, plan, settings, reported, offsets }
  }

  /** Why a new assignment has to wait; null if it need not. */
  #assignmentDelay(
    draft: StreamsDraft,
    settings: StreamsGroupSettings,
    nowMs: number,
  ): string | null {
    const { group } = draft
    const isFirst = group.isEmpty && settings.initialRebalanceDelayMs > 0
    if (isFirst || group.initialDelay !== null) return INITIAL_DELAY
    if (draft.targetEpoch >= draft.metadata.epoch) return null
    return nowMs < group.memory.assignedMs + settings.assignmentIntervalMs ? INTERVAL : null
  }

  #assign(draft: StreamsDraft, plan: TopicPlan, nowMs: number): void {
    const { streams } = this.#config
    const { assignorName, standbyReplicas } = streams.ofGroup(draft.group.groupId)
    const assignor = streamsAssignorOf([assignorName, ...streams.assignors])
    makeTarget(draft, plan, { assignor, standbyReplicas, nowMs })
  }

  /** The first assignment is made for all who join until then. */
  #awaitFirstMembers(group: StreamsGroup, settings: StreamsGroupSettings, nowMs: number): void {
    if (group.initialDelay !== null) return
    const deadlineMs = nowMs + settings.initialRebalanceDelayMs
    group.initialDelay = this.#timers.schedule(deadlineMs, (expiredMs, effects) => {
      group.initialDelay = null
      const { topology } = group
      const isCurrent = this.#find(group.groupId) === group
      if (!isCurrent || group.isEmpty || topology === null) return
      if (group.targetEpoch >= group.metadata.epoch) return
      const outcome = planTopics(topology, this.#topics)
      if (outcome.kind === 'invalid') return
      this.#assign(new StreamsDraft(group, effects.records), outcome.plan, expiredMs)
      effects.afterReplay = () => {
        group.memory.assignedMs = expiredMs
      }
    })
  }

  #leave({ requestId, request, context, draft }: StreamsBeat): GroupEffects {
    const { group } = draft
    const { memberEpoch } = request
    const found = findLeaving(group, request)
    if (found.kind === 'problem') return replyOnly(requestId, streamsHeartbeatFailed(found.problem))
    const { metadata, current } = found.member
    const { memberId } = metadata
    if (memberEpoch === STATIC_LEAVE_EPOCH) {
      // Its tasks wait for its successor, who may commit for them in any epoch.
      const active = new Map(
        [...current.assigned.active].map(([id, indexes]) => [
          id,
          new Map([...indexes.keys()].map(index => [index, 0])),
        ]),
      )
      const assigned = { ...current.assigned, active }
      const revoking = NO_OWNED_TASKS
      draft.setCurrent(metadata, { ...current, memberEpoch, state: 'stable', assigned, revoking })
    } else {
      removeMember(draft, memberId, context.nowMs)
    }
    const afterReplay = () => {
      if (request.shutdownApplication && !group.isEmpty) {
        group.memory.shutdownRequestedBy ??= memberId
      }
      this.memberTimers.cancelRebalance(group, memberId)
    }
    const response = hasLeft(memberId, memberEpoch)
    return { records: draft.records, replies: [{ requestId, response }], afterReplay }
  }

  /** After the load: every member has one session to show itself. */
  start(group: StreamsGroup, nowMs: number): void {
    for (const memberId of group.members.keys()) {
      this.memberTimers.scheduleSession(group, memberId, nowMs)
      this.memberTimers.scheduleRebalance(group, memberId, nowMs)
    }
  }

  /** The group is gone, or has become one of another kind. */
  cancelAll(group: StreamsGroup): void {
    this.memberTimers.cancelAll(group)
    this.#timers.cancel(group.initialDelay)
    group.initialDelay = null
  }
}

/** The others are assigned what it had with their next heartbeats. */
function removeMember(draft: StreamsDraft, memberId: string, nowMs: number): void {
  draft.removeMember(memberId)
  const epoch = draft.metadata.epoch + 1
  draft.setGroup({ ...draft.metadata, epoch })
  // Nobody is left to be assigned anything: the target is complete as it is.
  if (draft.isEmpty) draft.setTargetEpoch(epoch, nowMs)
}
