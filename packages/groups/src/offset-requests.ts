// OffsetCommit, TxnOffsetCommit, OffsetFetch and OffsetDelete on the groups of a shard: whether the group
// allows it. What happens to the offsets then is in group-offsets.ts.

import {
  type ErrorName,
  errorCode,
  type OffsetCommitRequest,
  type OffsetDeleteRequest,
  type TxnOffsetCommitRequest,
} from '@weir/protocol'
import type { ClassicGroups } from './classic/classic-groups.ts'
import { type CommitCheck, fetchError } from './consumer/member-check.ts'
import { ownerOf } from './describe.ts'
import { type GroupEffects, noEffects, replyOnly } from './effects.ts'
import type { GroupMemory } from './group-memory.ts'
import {
  commitRefused,
  type FetchedGroup,
  type GroupOffsets,
  type OffsetFetch,
} from './group-offsets.ts'
import type { Group } from './group-types.ts'
import { checkMemberCommit } from './member-commit.ts'
import { groupBytes, pendingOffsetBytes } from './memory-estimates.ts'
import { checkTransactionalCommit } from './transactional-commit.ts'
import type { RequestContext, TopicsView } from './types.ts'

/** Since this version OffsetCommit returns an error for a missing group. */
const COMMIT_GROUP_NOT_FOUND_VERSION = 9
/** Uses the retention of offsets.retention.minutes. */
const NO_RETENTION = -1
/** @limit Groups | One offset commit: the group id, topic and metadata of each partition together | bytes | The commit fails with INVALID_COMMIT_OFFSET_SIZE. */
const MAX_COMMIT_BYTES = 16 * 1024 * 1024

export interface OffsetRequestParts {
  readonly memory: GroupMemory
  readonly groupOffsets: GroupOffsets
  readonly classic: ClassicGroups
  readonly topics: TopicsView
  /** Whether a share group has the name: it has no committed offsets. */
  readonly isShare: (groupId: string) => boolean
}

export class OffsetRequests {
  readonly #memory: GroupMemory
  readonly #groups: ReadonlyMap<string, Group>
  readonly #groupOffsets: GroupOffsets
  readonly #classic: ClassicGroups
  readonly #topics: TopicsView
  readonly #isShare: (groupId: string) => boolean

  constructor({ memory, groupOffsets, classic, topics, isShare }: OffsetRequestParts) {
    this.#memory = memory
    this.#groups = memory.groups
    this.#groupOffsets = groupOffsets
    this.#classic = classic
    this.#topics = topics
    this.#isShare = isShare
  }

  /**
   * Commits offsets. Topics have a name, and an id if it is known; unknown ones were answered
   * before.
   */
  commit(requestId: number, request: OffsetCommitRequest, context: RequestContext): GroupEffects {
    const allowed = this.#checkCommit(request, context.apiVersion)
    if (allowed.kind === 'refused') {
      return replyOnly(requestId, commitRefused(request.topics, allowed.error))
    }
    const effects = noEffects()
    const { check } = allowed
    const response = this.#groupOffsets.commit(request, context.nowMs, effects.records, check)
    if (!this.#admits(request.groupId, effects, 'direct')) {
      return replyOnly(requestId, commitRefused(request.topics, 'INVALID_COMMIT_OFFSET_SIZE'))
    }
    effects.replies.push({ requestId, response })
    const group = this.#groups.get(request.groupId)
    if (group?.kind === 'classic') {
      this.#classic.afterCommit(group, request.memberId, context.nowMs)
    }
    return effects
  }

  /**
   * Commits offsets in a transaction of the request's producer. They take effect in
   * `replayTransactionEnd`.
   */
  commitInTransaction(
    requestId: number,
    request: TxnOffsetCommitRequest,
    context: RequestContext,
  ): GroupEffects {
    if (this.#isShare(request.groupId)) {
      return replyOnly(requestId, commitRefused(request.topics, 'GROUP_ID_NOT_FOUND'))
    }
    const group = this.#groups.get(request.groupId)
    const { apiVersion, nowMs } = context
    const allowed = checkTransactionalCommit(this.#classic, group, request, {
      apiVersion,
      topics: this.#topics,
    })
    if (allowed.kind === 'refused') {
      return replyOnly(requestId, commitRefused(request.topics, allowed.error))
    }
    const effects = noEffects()
    const commit = { ...request, retentionTimeMs: NO_RETENTION }
    const response = this.#groupOffsets.commit(commit, nowMs, effects.records, allowed.check)
    if (!this.#admits(request.groupId, effects, 'pending')) {
      return replyOnly(requestId, commitRefused(request.topics, 'INVALID_COMMIT_OFFSET_SIZE'))
    }
    effects.replies.push({ requestId, response })
    return effects
  }

  /** Whether the commit is small enough, and there is room for what it adds. */
  #admits(groupId: string, { records }: GroupEffects, kind: 'direct' | 'pending'): boolean {
    let writtenBytes = 0
    let pendingBytes = 0
    for (const record of records) {
      if (record.kind !== 'offset-commit' || record.value === null) continue
      const { metadata } = record.value
      writtenBytes += groupId.length + record.topic.length + metadata.length
      if (kind === 'pending') pendingBytes += pendingOffsetBytes(groupId, record.topic, metadata)
    }
    if (writtenBytes > MAX_COMMIT_BYTES) return false
    const newBytes = this.#groups.has(groupId) ? 0 : groupBytes(groupId)
    const { stored, members } = this.#memory
    return (
      stored.budget.admits(newBytes + this.#groupOffsets.growthOf(records)) &&
      members.budget.admits(pendingBytes)
    )
  }

  #checkCommit(request: OffsetCommitRequest, apiVersion: number): CommitCheck {
    if (this.#isShare(request.groupId)) {
      return { kind: 'refused', error: 'GROUP_ID_NOT_FOUND' }
    }
    const group = this.#groups.get(request.groupId)
    const { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId } = request
    if (group !== undefined && group.kind !== 'classic') {
      const commit = { memberId, memberEpoch: generationId, apiVersion }
      return checkMemberCommit(group, commit, this.#topics)
    }
    let error: ErrorName
    if (group === undefined) {
      const hasError = apiVersion >= COMMIT_GROUP_NOT_FOUND_VERSION
      const missing = hasError ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
      // A consumer with manual assignment, or an administrator: the commit creates a group.
      error = generationId < 0 ? 'NONE' : missing
    } else {
      const committer = { memberId, groupInstanceId, generationId, isTransactional: false }
      error = this.#classic.commitError(group, committer)
    }
    return error === 'NONE' ? { kind: 'allowed', check: () => null } : { kind: 'refused', error }
  }

  /** Fetches the offsets of one group. A missing group has no offsets. */
  fetch(requestId: number, fetch: OffsetFetch): GroupEffects {
    const group = this.#groups.get(fetch.groupId)
    const hasEpochs = group !== undefined && group.kind !== 'classic'
    const error = hasEpochs ? fetchError(group, fetch) : 'NONE'
    const isAllowed = error === 'NONE'
    const reply: FetchedGroup = {
      errorCode: errorCode(error),
      topics: isAllowed ? this.#groupOffsets.fetch(fetch) : [],
    }
    return replyOnly(requestId, reply)
  }

  delete(requestId: number, request: OffsetDeleteRequest): GroupEffects {
    const group = this.#groups.get(request.groupId)
    const fail = (error: ErrorName) =>
      replyOnly(requestId, { errorCode: errorCode(error), throttleTimeMs: 0, topics: [] })
    if (request.groupId === '') return fail('INVALID_GROUP_ID')
    if (group === undefined) return fail('GROUP_ID_NOT_FOUND')
    if (group.kind === 'classic' && group.state !== 'Empty' && !group.usesConsumerProtocol) {
      return fail('NON_EMPTY_GROUP')
    }
    const effects = noEffects()
    const response = this.#groupOffsets.delete(request, ownerOf(group), effects.records)
    effects.replies.push({ requestId, response })
    return effects
  }
}
