// One partition of __consumer_offsets, with its groups and their offsets. Requests are routed by
// the type of their group. Only `replay` changes the durable state, with records that the log
// accepted and with those that are loaded at the start.
//
// The shell gives each request an id, and receives the response with this id, at once or in the
// effects of a later call. It calls `start` after loading, and `expire` when `nextDeadlineMs` has
// passed, repeatedly if necessary.

import type { Random } from '@weir/core'
import {
  type ConsumerGroupHeartbeatRequest,
  type DeleteGroupsResponseInit,
  type ErrorName,
  errorCode,
  type HeartbeatRequest,
  type JoinGroupRequest,
  type LeaveGroupRequest,
  type ListGroupsRequest,
  type SyncGroupRequest,
} from '@weir/protocol'
import { ClassicGroup } from './classic/classic-group.ts'
import { ClassicGroups } from './classic/classic-groups.ts'
import { heartbeatAnswer, joinFailed, syncFailed } from './classic/responses.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { ConsumerGroups } from './consumer/consumer-groups.ts'
import { JOIN_EPOCH } from './consumer/consumer-member.ts'
import { describeConsumerGroup, describeNoConsumerGroup } from './consumer/describe-consumer.ts'
import { GroupDraft } from './consumer/group-draft.ts'
import { heartbeatFailed, requestProblem } from './consumer/heartbeat-answer.ts'
import { MigratingMembers } from './consumer/migrating-members.ts'
import { allowsUpgrade, upgradeDraft } from './consumer/migration.ts'
import { knownAssignors } from './consumer/target.ts'
import { describeClassicGroup, listGroups } from './describe.ts'
import { type GroupEffects, noEffects, replyOnly } from './effects.ts'
import { type GroupBudgets, GroupMemory } from './group-memory.ts'
import { GroupOffsets } from './group-offsets.ts'
import type { Group } from './group-types.ts'
import { OffsetRequests } from './offset-requests.ts'
import { NO_PRODUCER_ID, Offsets } from './offsets.ts'
import type { GroupRecord } from './records.ts'
import { ReplayTarget } from './replay.ts'
import { ShareAdmin } from './shares/share-admin.ts'
import { ShareGroups } from './shares/share-groups.ts'
import { StreamsGroups } from './streams/streams-groups.ts'
import { StreamsRequests } from './streams/streams-requests.ts'
import { Timers } from './timers.ts'
import type { GroupsConfig, RequestContext, TopicsView } from './types.ts'
import { type DeletedTopic, LOOK_AGAIN_MS, removeGroup, Upkeep } from './upkeep.ts'

export class GroupShard {
  /** Requests that only apply to streams groups. */
  readonly streams: StreamsRequests
  /** Requests about committed offsets. */
  readonly offsets: OffsetRequests
  /** Share groups, which other kinds have no part in but for the names. */
  readonly shares: ShareGroups
  readonly shareAdmin: ShareAdmin
  readonly #config: GroupsConfig
  readonly #topics: TopicsView
  readonly #timers = new Timers()
  readonly #memory: GroupMemory
  readonly #groups: Map<string, Group>
  readonly #offsets: Offsets
  readonly #groupOffsets: GroupOffsets
  readonly #classic: ClassicGroups
  readonly #consumer: ConsumerGroups
  readonly #streams: StreamsGroups
  /** Classic members of consumer groups. */
  readonly #migrating: MigratingMembers
  readonly #upkeep: Upkeep
  readonly #replayTarget: ReplayTarget

  constructor(random: Random, config: GroupsConfig, topics: TopicsView, budgets?: GroupBudgets) {
    const memory = new GroupMemory(budgets)
    this.#memory = memory
    this.#groups = memory.groups
    this.#offsets = new Offsets(memory.stored, memory.members)
    this.#config = config
    this.#topics = topics
    this.#groupOffsets = new GroupOffsets(config, topics, this.#offsets)
    this.#classic = new ClassicGroups(random, config, this.#timers, memory.members.budget)
    const parts = { random, config, topics, memory }
    this.#consumer = new ConsumerGroups(parts, this.#timers, {
      find: groupId => {
        const group = this.#groups.get(groupId)
        return group?.kind === 'consumer' ? group : null
      },
      onDowngraded: (groupId, nowMs) => {
        const group = this.#groups.get(groupId)
        if (group?.kind === 'classic') this.#classic.rebalance(group, nowMs)
      },
    })
    this.#migrating = new MigratingMembers(parts, this.#consumer)
    this.#streams = new StreamsGroups(parts, this.#timers, groupId => {
      const group = this.#groups.get(groupId)
      return group?.kind === 'streams' ? group : null
    })
    this.streams = new StreamsRequests(config, this.#groups, this.#streams, groupId =>
      this.shares.groups.has(groupId),
    )
    this.offsets = new OffsetRequests({
      memory,
      groupOffsets: this.#groupOffsets,
      classic: this.#classic,
      topics,
      isShare: groupId => this.shares.groups.has(groupId),
    })
    const isTaken = (groupId: string) => this.#groups.has(groupId)
    this.shares = new ShareGroups(parts, this.#timers, isTaken)
    this.shareAdmin = new ShareAdmin(this.shares, topics, isTaken)
    this.#upkeep = new Upkeep(config, this.#timers, {
      groups: this.#groups,
      offsets: this.#offsets,
      groupOffsets: this.#groupOffsets,
    })
    this.#replayTarget = new ReplayTarget(this.#groups, this.#offsets, {
      classic: this.#classic,
      consumer: this.#consumer,
      streams: this.#streams,
      shares: this.shares,
    })
  }

  joinGroup(requestId: number, request: JoinGroupRequest, context: RequestContext): GroupEffects {
    const { groupId, memberId, sessionTimeoutMs } = request
    const fail = (error: ErrorName) =>
      replyOnly(requestId, joinFailed(memberId, error, context.apiVersion))
    if (groupId === '') return fail('INVALID_GROUP_ID')
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.#config
    if (sessionTimeoutMs < minSessionTimeoutMs || sessionTimeoutMs > maxSessionTimeoutMs) {
      return fail('INVALID_SESSION_TIMEOUT')
    }
    if (this.shares.groups.has(groupId)) return fail('INCONSISTENT_GROUP_PROTOCOL')
    if (!this.#memory.admitsJoin(request, context)) return fail('GROUP_MAX_SIZE_REACHED')
    const known = this.#groups.get(groupId)
    if (known?.kind === 'classic') {
      return this.#classic.join({ requestId, request, context, group: known })
    }
    if (known !== undefined && !known.isEmpty) {
      if (known.kind === 'streams') return fail('INCONSISTENT_GROUP_PROTOCOL')
      return this.#migrating.join({ requestId, request, context, group: known })
    }
    if (memberId !== '') return fail('UNKNOWN_MEMBER_ID')
    const group = new ClassicGroup(groupId)
    this.#groups.set(groupId, group)
    const effects = this.#classic.join({ requestId, request, context, group })
    if (known === undefined) return effects
    // The group of the other protocol is empty: a classic one replaces it.
    if (known.kind === 'consumer') this.#consumer.memberTimers.cancelAll(known)
    else this.#streams.cancelAll(known)
    const records: GroupRecord[] = []
    removeGroup(known, records)
    return { ...effects, records: [...records, ...effects.records] }
  }

  /** The classic protocol has no access to streams groups. */
  #reachable(groupId: string): ClassicGroup | ConsumerGroup | undefined {
    const group = this.#groups.get(groupId)
    return group?.kind === 'streams' ? undefined : group
  }

  syncGroup(requestId: number, request: SyncGroupRequest, context: RequestContext): GroupEffects {
    if (request.groupId === '') return replyOnly(requestId, syncFailed('INVALID_GROUP_ID'))
    const group = this.#reachable(request.groupId)
    if (group === undefined) return replyOnly(requestId, syncFailed('UNKNOWN_MEMBER_ID'))
    if (group.kind === 'consumer') {
      return this.#migrating.sync({ requestId, request, context, group })
    }
    return this.#classic.sync({ requestId, request, context, group })
  }

  heartbeat(requestId: number, request: HeartbeatRequest, context: RequestContext): GroupEffects {
    if (request.groupId === '') return replyOnly(requestId, heartbeatAnswer('INVALID_GROUP_ID'))
    const group = this.#reachable(request.groupId)
    if (group === undefined) return replyOnly(requestId, heartbeatAnswer('UNKNOWN_MEMBER_ID'))
    if (group.kind === 'consumer') {
      return this.#migrating.heartbeat({ requestId, request, context, group })
    }
    return this.#classic.heartbeat({ requestId, request, context, group })
  }

  /** Handles LeaveGroup. In versions 0 to 2 the member is the only one in `members`. */
  leaveGroup(requestId: number, request: LeaveGroupRequest, context: RequestContext): GroupEffects {
    if (request.groupId === '') {
      const code = errorCode('INVALID_GROUP_ID')
      return replyOnly(requestId, { throttleTimeMs: 0, errorCode: code, members: [] })
    }
    const group = this.#reachable(request.groupId)
    if (group?.kind === 'classic') {
      return this.#classic.leave({ requestId, request, context, group })
    }
    if (group !== undefined) {
      return this.#migrating.leave({ requestId, request, context, group })
    }
    const code = errorCode('UNKNOWN_MEMBER_ID')
    const members = request.members.map(({ memberId, groupInstanceId }) => ({
      memberId,
      groupInstanceId,
      errorCode: code,
    }))
    return replyOnly(requestId, { throttleTimeMs: 0, errorCode: 0, members })
  }

  consumerGroupHeartbeat(
    requestId: number,
    request: ConsumerGroupHeartbeatRequest,
    context: RequestContext,
  ): GroupEffects {
    const { groupId, memberEpoch } = request
    const fail = (error: ErrorName, message: string) =>
      replyOnly(requestId, heartbeatFailed({ error, message }))
    const { isEnabled, assignors } = this.#config.consumer
    if (!isEnabled) return fail('UNSUPPORTED_VERSION', 'The consumer protocol is not enabled.')
    const problem = requestProblem(request, context.apiVersion, knownAssignors(assignors))
    if (problem !== null) return replyOnly(requestId, heartbeatFailed(problem))
    if (this.shares.groups.has(groupId)) {
      return fail('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
    }
    const known = this.#groups.get(groupId)
    if (known?.kind === 'consumer') {
      const draft = new GroupDraft(known, [])
      return this.#consumer.heartbeat({ requestId, request, context, draft })
    }
    if (known === undefined && memberEpoch !== 0) {
      // Kafka words the errors of the two requests differently.
      const what = memberEpoch < 0 ? 'Group' : 'Consumer group'
      return fail('GROUP_ID_NOT_FOUND', `${what} ${groupId} not found.`)
    }
    if (known?.kind === 'streams') {
      return fail('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
    }
    if (known !== undefined && (memberEpoch !== 0 || known.state !== 'Empty')) {
      return this.#upgrade(requestId, request, context, known)
    }
    const before: GroupRecord[] =
      known === undefined ? [] : [{ kind: 'group-metadata', groupId, value: null }]
    const draft = new GroupDraft(new ConsumerGroup(groupId), before)
    return this.#consumer.heartbeat({ requestId, request, context, draft })
  }

  /** A member of the new protocol joins a classic group with members. */
  #upgrade(
    requestId: number,
    request: ConsumerGroupHeartbeatRequest,
    context: RequestContext,
    group: ClassicGroup,
  ): GroupEffects {
    const { maxSize, migrationPolicy } = this.#config.consumer
    const isAllowed =
      request.memberEpoch === JOIN_EPOCH &&
      allowsUpgrade(migrationPolicy) &&
      group.members.size < maxSize
    const draft = isAllowed ? upgradeDraft(group, this.#topics) : null
    if (draft === null) {
      const message = `Group ${request.groupId} is not a consumer group.`
      return replyOnly(requestId, heartbeatFailed({ error: 'GROUP_ID_NOT_FOUND', message }))
    }
    const memberIds = [...group.members.keys()]
    const effects = this.#consumer.heartbeat({ requestId, request, context, draft })
    const isRefused = effects.records.length === 0
    if (isRefused) return effects
    this.#classic.sendAway(group, effects)
    const { afterReplay } = effects
    effects.afterReplay = () => {
      afterReplay?.()
      const upgraded = this.#groups.get(request.groupId)
      if (upgraded?.kind !== 'consumer') return
      for (const memberId of memberIds) {
        this.#consumer.memberTimers.scheduleSession(upgraded, memberId, context.nowMs)
      }
    }
    return effects
  }

  /** Lists the groups of this shard only. */
  listGroups(requestId: number, request: ListGroupsRequest): GroupEffects {
    const listed = listGroups(this.#groups.values(), request)
    listed.groups.push(...this.shareAdmin.list(request))
    return replyOnly(requestId, listed)
  }

  /** The response has one entry per id, in the same order. */
  describeGroups(
    requestId: number,
    groupIds: readonly string[],
    context: RequestContext,
  ): GroupEffects {
    const { apiVersion } = context
    const described = groupIds.map(groupId =>
      describeClassicGroup(groupId, this.#groups.get(groupId), {
        apiVersion,
        isShare: this.shares.groups.has(groupId),
      }),
    )
    return replyOnly(requestId, described)
  }

  /** The response has one entry per id, in the same order. */
  describeConsumerGroups(requestId: number, groupIds: readonly string[]): GroupEffects {
    const { assignors } = this.#config.consumer
    const described = groupIds.map(groupId => {
      const group = this.#groups.get(groupId)
      if (group?.kind === 'consumer') return describeConsumerGroup(group, this.#topics, assignors)
      const isTaken = group !== undefined || this.shares.groups.has(groupId)
      const reason = isTaken ? 'is not a consumer group' : 'not found'
      return describeNoConsumerGroup(groupId, reason)
    })
    return replyOnly(requestId, described)
  }

  /** The response has one result per id, in the same order. */
  deleteGroups(requestId: number, groupIds: readonly string[]): GroupEffects {
    const effects = noEffects()
    const deleted = new Set<string>()
    const results: DeleteGroupsResponseInit['results'] = groupIds.map(groupId => {
      const group = deleted.has(groupId) ? undefined : this.#groups.get(groupId)
      if (group === undefined) return { groupId, errorCode: errorCode('GROUP_ID_NOT_FOUND') }
      if (group.state !== 'Empty') return { groupId, errorCode: errorCode('NON_EMPTY_GROUP') }
      deleted.add(groupId)
      this.#groupOffsets.deleteAll(groupId, effects.records)
      removeGroup(group, effects.records)
      return { groupId, errorCode: 0 }
    })
    effects.replies.push({ requestId, response: results })
    return effects
  }

  /** Deletes the offsets of deleted topics, for many groups at a time. */
  topicsDeleted(topics: readonly DeletedTopic[], nowMs: number): GroupEffects {
    const effects = noEffects()
    this.#upkeep.topicsDeleted(topics, nowMs, effects)
    const topicIds = new Set(topics.map(each => each.topicId))
    this.#insist(() => this.shareAdmin.topicsDeleted(topicIds), nowMs, effects)
    return effects
  }

  /** Repeats a decision that no request waits for until nothing is left: the log may refuse it. */
  #insist(decide: () => readonly GroupRecord[], nowMs: number, effects: GroupEffects): void {
    const records = decide()
    if (records.length === 0) return
    effects.records.push(...records)
    this.#timers.schedule(nowMs + LOOK_AGAIN_MS, (laterMs, later) =>
      this.#insist(decide, laterMs, later),
    )
  }

  /**
   * Applies a record. `producerId` is that of a transactional batch, otherwise -1. Transactional
   * offsets take effect in `replayTransactionEnd`.
   */
  replay(record: GroupRecord, nowMs: number, producerId: number = NO_PRODUCER_ID): void {
    this.#replayTarget.replay(record, nowMs, producerId)
    this.#memory.replay(record)
  }

  /** Returns the shard's memory to the budgets. */
  close(): void {
    this.#memory.close()
  }

  replayTransactionEnd(producerId: number, isCommit: boolean): void {
    this.#offsets.endTransaction(producerId, isCommit)
  }

  /** Called after loading: starts the members' sessions and the checks for expired offsets. */
  start(nowMs: number): GroupEffects {
    const effects = noEffects()
    for (const group of this.#groups.values()) {
      if (group.kind === 'classic') this.#classic.start(group, nowMs, effects)
      else if (group.kind === 'consumer') this.#consumer.start(group, nowMs)
      else this.#streams.start(group, nowMs)
    }
    this.shares.start(nowMs)
    this.#insist(() => this.shareAdmin.forgetGoneTopics(), nowMs, effects)
    this.#upkeep.start(nowMs)
    return effects
  }

  /** Infinity if nothing is waiting. */
  nextDeadlineMs(): number {
    return this.#timers.nextDeadlineMs()
  }

  /** Handles the earliest deadline that has passed; one per call. */
  expire(nowMs: number): GroupEffects {
    const effects = noEffects()
    this.#timers.runOne(nowMs, effects)
    return effects
  }
}
