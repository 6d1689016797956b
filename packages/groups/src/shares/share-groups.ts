// ShareGroupHeartbeat, version 1: join, subscribe, hear the assignment, leave; and the sessions of the
// members. A partition is assigned once its state is there; the runtime makes it and says so by
// `stateInitialized`.
//
// Difference from Kafka: the target is made at once, without an assignment interval.

import type { ShareGroupHeartbeatRequest } from '@weir/protocol'
import { JOIN_EPOCH, LEAVE_EPOCH, sameNames } from '../consumer/consumer-member.ts'
import { NO_PARTITIONS, samePartitions } from '../consumer/partitions.ts'
import { hashOfNames } from '../consumer/subscribed-topics.ts'
import { type GroupEffects, replyOnly } from '../effects.ts'
import type { GroupMemory } from '../group-memory.ts'
import type { Timers } from '../timers.ts'
import type { GroupsConfig, RequestContext, TopicsView } from '../types.ts'
import { ShareDraft } from './share-draft.ts'
import { NEW_SHARE_MEMBER, ShareGroup } from './share-group.ts'
import {
  type InitializeRequest,
  memberProblem,
  type ShareHeartbeatReply,
  type ShareProblem,
  shareHeartbeatAccepted,
  shareHeartbeatFailed,
  shareRequestProblem,
  unknownShareMember,
} from './share-heartbeat.ts'
import type { ShareGroupRecord, ShareMemberMetadata } from './share-records.ts'
import { updateShareTarget } from './share-target.ts'
import {
  type PartitionId,
  partitionsToInitialize,
  withoutPartitions,
  withPartitions,
} from './state-partitions.ts'

/** A removal that the log has refused is tried again after this. */
const FENCE_RETRY_MS = 1000
/** Deleted groups whose epochs are remembered. */
const MAX_GONE_GROUPS = 10_000
/** States that could not be made are tried again after this, by the next heartbeat. */
const INITIALIZE_PAUSE_MS = 1000
const GONE_KEY_BYTES = 64

/** A short copy of the id's end. Groups that share it share their last epoch, which only has to be high enough. */
const goneKey = (groupId: string): string =>
  Buffer.from(groupId).subarray(-GONE_KEY_BYTES).toString('latin1')

export class ShareGroups {
  readonly groups = new Map<string, ShareGroup>()
  /** The last epochs of deleted groups. */
  readonly #goneEpochs = new Map<string, number>()
  readonly #config: GroupsConfig
  readonly #topics: TopicsView
  readonly memory: GroupMemory
  readonly #timers: Timers
  /** Whether a group of another kind has the name. */
  readonly #isTaken: (groupId: string) => boolean

  constructor(
    {
      config,
      topics,
      memory,
    }: { readonly config: GroupsConfig; readonly topics: TopicsView; readonly memory: GroupMemory },
    timers: Timers,
    isTaken: (groupId: string) => boolean,
  ) {
    this.#config = config
    this.#topics = topics
    this.memory = memory
    this.#timers = timers
    this.#isTaken = isTaken
  }

  /**
   * A group that does not exist yet. If there was one of its name the epochs go on, so that the state topic and the
   * leaders of partitions tell their states apart.
   */
  newGroup(groupId: string): ShareGroup {
    const group = new ShareGroup(groupId)
    group.groupEpoch = this.#goneEpochs.get(goneKey(groupId)) ?? 0
    return group
  }

  /** The reply is a `ShareHeartbeatReply`. */
  heartbeat(
    requestId: number,
    request: ShareGroupHeartbeatRequest,
    context: RequestContext,
  ): GroupEffects {
    const { groupId, memberEpoch } = request
    const { isEnabled, maxSize } = this.#config.share
    const fail = (problem: ShareProblem) => replyOnly(requestId, shareHeartbeatFailed(problem))
    if (!isEnabled) {
      return fail({
        error: 'UNSUPPORTED_VERSION',
        message:
          "Share groups are not enabled. The feature share.version is off: it turns on when all nodes are upgraded, or with 'kafka-features upgrade --feature share.version=2'.",
      })
    }
    const malformed = shareRequestProblem(request)
    if (malformed !== null) return fail(malformed)
    const known = this.groups.get(groupId)
    if (known === undefined && (memberEpoch !== JOIN_EPOCH || this.#isTaken(groupId))) {
      const reason = this.#isTaken(groupId) ? 'is not a share group' : 'not found'
      return fail({ error: 'GROUP_ID_NOT_FOUND', message: `Group ${groupId} ${reason}.` })
    }
    if (memberEpoch === LEAVE_EPOCH && known !== undefined) {
      return this.#leave(requestId, request, { group: known, nowMs: context.nowMs })
    }
    const group = known ?? this.newGroup(groupId)
    const problem = memberProblem(group, request, maxSize)
    if (problem !== null) return fail(problem)
    const effects = this.#advance(requestId, request, { group, context })
    const lack = this.memory.problemOf(groupId, effects)
    return lack === null ? effects : fail(lack)
  }

  #advance(
    requestId: number,
    request: ShareGroupHeartbeatRequest,
    { group, context }: { readonly group: ShareGroup; readonly context: RequestContext },
  ): GroupEffects {
    const { groupId, memberId, memberEpoch } = request
    const { nowMs } = context
    const draft = new ShareDraft(group)
    const before = group.members.get(memberId) ?? NEW_SHARE_MEMBER
    const metadata = updatedMetadata(before.metadata, request, context)
    const isNew = !group.members.has(memberId)
    if (isNew || !sameMetadata(before.metadata, metadata)) draft.setMetadata(memberId, metadata)
    const initialize = this.#findUninitialized(draft, nowMs)
    this.#refreshEpoch(draft, {
      hasChanged:
        isNew || !sameNames(before.metadata.subscribedTopicNames, metadata.subscribedTopicNames),
    })
    updateShareTarget(draft, this.#topics, nowMs)
    const assigned = draft.targetOf(memberId) ?? NO_PARTITIONS
    const hasMoved =
      before.current.memberEpoch !== draft.targetEpoch ||
      !samePartitions(before.current.assigned, assigned)
    const current = {
      memberEpoch: draft.targetEpoch,
      previousMemberEpoch: before.current.memberEpoch,
      assigned,
    }
    if (hasMoved) draft.setCurrent(memberId, current)
    const isFull = memberEpoch === JOIN_EPOCH || request.subscribedTopicNames !== null
    const isBehind = memberEpoch !== before.current.memberEpoch
    const response = shareHeartbeatAccepted(memberId, current, {
      heartbeatIntervalMs: this.#config.share.heartbeatIntervalMs(groupId),
      withAssignment: isFull || isBehind || !samePartitions(before.current.assigned, assigned),
    })
    const reply: ShareHeartbeatReply = { response, initialize }
    const afterReplay = () => {
      const joined = this.groups.get(groupId)
      if (joined === undefined) return
      if (initialize !== null) joined.initializingSinceMs = nowMs
      this.#scheduleSession(joined, memberId, nowMs)
    }
    return { records: draft.records, replies: [{ requestId, response: reply }], afterReplay }
  }

  /** Notes the subscribed partitions that have no state; null if there are none, or they are asked for. */
  #findUninitialized(draft: ShareDraft, nowMs: number): InitializeRequest | null {
    const { group, statePartitions } = draft
    const partitions = partitionsToInitialize(statePartitions, draft.members.values(), this.#topics)
    if (partitions.length === 0) return null
    const nameOf = (topicId: string) => this.#topics.topicName(topicId)
    const initializing = withPartitions(statePartitions.initializing, partitions, nameOf)
    const isNews = initializing !== statePartitions.initializing
    if (isNews) draft.setStatePartitions({ ...statePartitions, initializing })
    const isDue = nowMs >= group.initializingSinceMs + this.#config.share.initializeRetryMs
    if (!isNews && !isDue) return null
    // Grows with each initialisation, so that the state topic refuses writers of before.
    return { groupId: group.groupId, stateEpoch: draft.groupEpoch + 1, partitions }
  }

  #refreshEpoch(draft: ShareDraft, { hasChanged }: { readonly hasChanged: boolean }): void {
    const names = new Set<string>()
    for (const { metadata } of draft.members.values()) {
      for (const name of metadata.subscribedTopicNames) names.add(name)
    }
    const hash = hashOfNames(names, this.#topics)
    if (hasChanged || hash !== draft.metadataHash) draft.setGroupEpoch(draft.groupEpoch + 1, hash)
  }

  #leave(
    requestId: number,
    { memberId }: ShareGroupHeartbeatRequest,
    { group, nowMs }: { readonly group: ShareGroup; readonly nowMs: number },
  ): GroupEffects {
    if (!group.members.has(memberId)) {
      const problem = unknownShareMember(group.groupId, memberId)
      return replyOnly(requestId, shareHeartbeatFailed(problem))
    }
    const records = this.#removal(group, memberId, nowMs)
    const left = { memberEpoch: LEAVE_EPOCH, assigned: NO_PARTITIONS }
    const response = shareHeartbeatAccepted(memberId, left, {
      heartbeatIntervalMs: 0,
      withAssignment: false,
    })
    const reply: ShareHeartbeatReply = { response, initialize: null }
    return { records, replies: [{ requestId, response: reply }], afterReplay: null }
  }

  /** The others hear of what the member had with their next heartbeats. */
  #removal(group: ShareGroup, memberId: string, nowMs: number) {
    const draft = new ShareDraft(group)
    draft.removeMember(memberId)
    this.#refreshEpoch(draft, { hasChanged: true })
    updateShareTarget(draft, this.#topics, nowMs)
    return draft.records
  }

  /** The states are there: the partitions can be assigned. The reply is null. */
  stateInitialized(
    requestId: number,
    groupId: string,
    partitions: readonly PartitionId[],
  ): GroupEffects {
    const group = this.groups.get(groupId)
    if (group === undefined) return replyOnly(requestId, null)
    const draft = new ShareDraft(group)
    const { initializing, initialized } = group.statePartitions
    const next = withPartitions(initialized, partitions, id => this.#topics.topicName(id))
    if (next !== initialized) {
      const rest = withoutPartitions(initializing, partitions)
      draft.setStatePartitions({ initializing: rest, initialized: next })
      draft.setGroupEpoch(group.groupEpoch + 1, group.metadataHash)
    }
    return { records: draft.records, replies: [{ requestId, response: null }], afterReplay: null }
  }

  /** Some states could not be made: a heartbeat asks for them again soon. The reply is null. */
  initializeFailed(requestId: number, groupId: string, nowMs: number): GroupEffects {
    const group = this.groups.get(groupId)
    if (group !== undefined) {
      const sinceMs = nowMs + INITIALIZE_PAUSE_MS - this.#config.share.initializeRetryMs
      group.initializingSinceMs = Math.min(group.initializingSinceMs, sinceMs)
    }
    return replyOnly(requestId, null)
  }

  #scheduleSession(group: ShareGroup, memberId: string, nowMs: number): void {
    this.#fenceAt(group, memberId, nowMs + this.#config.share.sessionTimeoutMs(group.groupId))
  }

  /** The timer stays armed until replay has removed the member: the log may refuse the records. */
  #fenceAt(group: ShareGroup, memberId: string, deadlineMs: number): void {
    this.#cancel(group, memberId)
    if (!group.members.has(memberId)) return
    const timer = this.#timers.schedule(deadlineMs, (nowMs, effects) => {
      this.#fenceAt(group, memberId, nowMs + FENCE_RETRY_MS)
      effects.records.push(...this.#removal(group, memberId, nowMs))
    })
    group.sessionTimers.set(memberId, timer)
  }

  #cancel(group: ShareGroup, memberId: string): void {
    this.#timers.cancel(group.sessionTimers.get(memberId) ?? null)
    group.sessionTimers.delete(memberId)
  }

  /** After the load: members get their sessions. */
  start(nowMs: number): void {
    for (const group of this.groups.values()) {
      for (const memberId of group.members.keys()) this.#scheduleSession(group, memberId, nowMs)
    }
  }

  #noteGone({ groupId, groupEpoch }: ShareGroup): void {
    const key = goneKey(groupId)
    const epoch = Math.max(groupEpoch, this.#goneEpochs.get(key) ?? 0)
    this.#goneEpochs.delete(key)
    this.#goneEpochs.set(key, epoch)
    if (this.#goneEpochs.size <= MAX_GONE_GROUPS) return
    const [oldest = ''] = this.#goneEpochs.keys()
    this.#goneEpochs.delete(oldest)
  }

  replay(record: ShareGroupRecord): void {
    const { groupId } = record
    const known = this.groups.get(groupId)
    if (known === undefined && record.value === null) return
    const group = known ?? new ShareGroup(groupId)
    if (known === undefined) this.groups.set(groupId, group)
    switch (record.kind) {
      case 'share-metadata':
        if (record.value === null) {
          for (const memberId of group.sessionTimers.keys()) this.#cancel(group, memberId)
          this.groups.delete(groupId)
          this.#noteGone(group)
          return
        }
        group.groupEpoch = record.value.epoch
        group.metadataHash = record.value.metadataHash
        return
      case 'share-target-metadata':
        group.targetEpoch = record.value?.epoch ?? 0
        return
      case 'share-state-partitions':
        group.statePartitions = record.value ?? new ShareGroup(groupId).statePartitions
        return
      case 'share-member':
        group.replayMember(record.memberId, record.value)
        if (record.value === null) this.#cancel(group, record.memberId)
        return
      case 'share-target':
        group.replayTarget(record.memberId, record.value)
        return
      case 'share-current':
        group.replayCurrent(record.memberId, record.value)
        return
    }
  }
}

function updatedMetadata(
  before: ShareMemberMetadata,
  { rackId, subscribedTopicNames }: ShareGroupHeartbeatRequest,
  { clientId, clientHost }: RequestContext,
): ShareMemberMetadata {
  const names = subscribedTopicNames ?? before.subscribedTopicNames
  return {
    rackId: rackId ?? before.rackId,
    clientId,
    clientHost,
    subscribedTopicNames: [...new Set(names)].sort(),
  }
}

function sameMetadata(a: ShareMemberMetadata, b: ShareMemberMetadata): boolean {
  return (
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    sameNames(a.subscribedTopicNames, b.subscribedTopicNames)
  )
}
