// Share groups as administrators see and change them: descriptions, start offsets, deletion. Start offsets
// are kept by the share coordinator: the runtime asks here first what there is and whether it may be
// changed, and says here what became of it.

import { errorCode, type ListGroupsRequest, type ShareGroupDescribeResponse } from '@weir/protocol'
import { type GroupEffects, replyOnly } from '../effects.ts'
import type { TopicsView } from '../types.ts'
import { ShareDraft } from './share-draft.ts'
import type { ShareGroup } from './share-group.ts'
import type { ShareGroups } from './share-groups.ts'
import type { ShareProblem } from './share-heartbeat.ts'
import type { NamedPartitions, ShareGroupRecord } from './share-records.ts'
import { type PartitionId, withoutTopics, withPartitions } from './state-partitions.ts'

type Described = ShareGroupDescribeResponse['groups'][number]

const NO_AUTHORIZED_OPERATIONS = -2_147_483_648
const ASSIGNOR = 'simple'

/** What a group keeps a state of, or why it may not be looked at or changed. */
export type SharePartitionsReply =
  | { readonly kind: 'failed'; readonly problem: ShareProblem }
  | {
      readonly kind: 'found'
      /** The epoch of a state that is made anew now. */
      readonly stateEpoch: number
      readonly partitions: readonly (PartitionId & { readonly topicName: string })[]
    }

export class ShareAdmin {
  readonly #shares: ShareGroups
  readonly #topics: TopicsView
  readonly #isTaken: (groupId: string) => boolean

  constructor(shares: ShareGroups, topics: TopicsView, isTaken: (groupId: string) => boolean) {
    this.#shares = shares
    this.#topics = topics
    this.#isTaken = isTaken
  }

  /** The reply is one entry for each id, in their order. */
  describe(requestId: number, groupIds: readonly string[]): GroupEffects {
    return replyOnly(
      requestId,
      groupIds.map(groupId => this.#describe(groupId)),
    )
  }

  #describe(groupId: string): Described {
    const group = this.#shares.groups.get(groupId)
    const about = { groupId, authorizedOperations: NO_AUTHORIZED_OPERATIONS }
    if (group === undefined) {
      return {
        ...about,
        errorCode: errorCode('GROUP_ID_NOT_FOUND'),
        errorMessage: this.#missing(groupId).message,
        groupState: 'Dead',
        groupEpoch: 0,
        assignmentEpoch: 0,
        assignorName: '',
        members: [],
      }
    }
    return {
      ...about,
      errorCode: 0,
      errorMessage: null,
      groupState: group.state,
      groupEpoch: group.groupEpoch,
      assignmentEpoch: group.targetEpoch,
      assignorName: ASSIGNOR,
      members: [...group.members].map(([memberId, { metadata, current }]) => ({
        memberId,
        rackId: metadata.rackId,
        memberEpoch: current.memberEpoch,
        clientId: metadata.clientId,
        clientHost: metadata.clientHost,
        subscribedTopicNames: [...metadata.subscribedTopicNames],
        assignment: {
          topicPartitions: [...current.assigned].flatMap(([topicId, indexes]) => {
            const topicName = this.#topics.topicName(topicId)
            if (topicName === null) return []
            return [{ topicId, topicName, partitions: [...indexes].sort((a, b) => a - b) }]
          }),
        },
      })),
    }
  }

  #missing(groupId: string): ShareProblem {
    const reason = this.#isTaken(groupId) ? 'is not a share group' : 'not found'
    return { error: 'GROUP_ID_NOT_FOUND', message: `Group ${groupId} ${reason}.` }
  }

  list(request: ListGroupsRequest) {
    const states = new Set(request.statesFilter.map(each => each.toLowerCase()))
    const types = new Set(request.typesFilter.map(each => each.toLowerCase()))
    if (types.size > 0 && !types.has('share')) return []
    return [...this.#shares.groups.values()]
      .filter(group => states.size === 0 || states.has(group.state.toLowerCase()))
      .map(({ groupId, state }) => ({
        groupId,
        protocolType: 'share',
        groupState: state,
        groupType: 'share',
      }))
  }

  /**
   * The partitions that the group has a state of. `mayChange`: only of an empty group, since members go on
   * with what they have. The reply is a `SharePartitionsReply`.
   */
  partitions(
    requestId: number,
    groupId: string,
    { mayChange }: { readonly mayChange: boolean },
  ): GroupEffects {
    const group = this.#shares.groups.get(groupId)
    const fail = (problem: ShareProblem) => replyOnly(requestId, { kind: 'failed', problem })
    if (group === undefined) return fail(this.#missing(groupId))
    if (mayChange && group.state !== 'Empty') return fail(nonEmpty(groupId))
    // A state may be there though the group has not heard of it.
    const known = mayChange ? allPartitions(group) : group.statePartitions.initialized
    const partitions = [...known].flatMap(([topicId, topic]) =>
      [...topic.partitions].map(partitionIndex => ({
        topicId,
        topicName: topic.name,
        partitionIndex,
      })),
    )
    const reply: SharePartitionsReply = {
      kind: 'found',
      stateEpoch: group.groupEpoch + 1,
      partitions,
    }
    return replyOnly(requestId, reply)
  }

  /** Before start offsets are altered: makes the group if there is none. As `partitions`. */
  prepareAlter(requestId: number, groupId: string): GroupEffects {
    const known = this.#shares.groups.get(groupId)
    if (known === undefined && this.#isTaken(groupId)) {
      return replyOnly(requestId, { kind: 'failed', problem: this.#missing(groupId) })
    }
    if (known !== undefined && known.state !== 'Empty') {
      return replyOnly(requestId, { kind: 'failed', problem: nonEmpty(groupId) })
    }
    const draft = new ShareDraft(known ?? this.#shares.newGroup(groupId))
    draft.setGroupEpoch(draft.groupEpoch + 1, draft.metadataHash)
    const problem = this.#shares.memory.problemOf(groupId, draft)
    if (problem !== null) return replyOnly(requestId, { kind: 'failed', problem })
    const { groupEpoch: stateEpoch } = draft
    const reply: SharePartitionsReply = { kind: 'found', stateEpoch, partitions: [] }
    return { records: draft.records, replies: [{ requestId, response: reply }], afterReplay: null }
  }

  /** The state of the topics is gone. The reply is null. */
  forgetTopics(requestId: number, groupId: string, topicIds: ReadonlySet<string>): GroupEffects {
    const records = this.#withoutTopics(this.#shares.groups.get(groupId), topicIds)
    return { records, replies: [{ requestId, response: null }], afterReplay: null }
  }

  /** Topics were deleted from the cluster. */
  topicsDeleted(topicIds: ReadonlySet<string>): ShareGroupRecord[] {
    const groups = [...this.#shares.groups.values()]
    return groups.flatMap(group => this.#withoutTopics(group, topicIds))
  }

  /** After the load: they were deleted while nobody coordinated the groups. */
  forgetGoneTopics(): ShareGroupRecord[] {
    return [...this.#shares.groups.values()].flatMap(group => {
      const { initializing, initialized } = group.statePartitions
      const topicIds = [...initializing.keys(), ...initialized.keys()]
      const gone = topicIds.filter(topicId => this.#topics.topicName(topicId) === null)
      return this.#withoutTopics(group, new Set(gone))
    })
  }

  #withoutTopics(group: ShareGroup | undefined, topicIds: ReadonlySet<string>): ShareGroupRecord[] {
    if (group === undefined) return []
    const { initializing, initialized } = group.statePartitions
    const isKnown = [...topicIds].some(id => initializing.has(id) || initialized.has(id))
    if (!isKnown) return []
    const value = withoutTopics(group.statePartitions, topicIds)
    return [{ kind: 'share-state-partitions', groupId: group.groupId, value }]
  }

  /**
   * States were deleted, but the group stays: members get them made again. The partitions stay noted, since some of
   * the states may be there. The reply is null.
   */
  statesLost(requestId: number, groupId: string): GroupEffects {
    const group = this.#shares.groups.get(groupId)
    if (group === undefined) return replyOnly(requestId, null)
    const value = { initializing: allPartitions(group), initialized: new Map() }
    const afterReplay = () => {
      group.initializingSinceMs = Number.NEGATIVE_INFINITY
    }
    const records = [{ kind: 'share-state-partitions', groupId, value } as const]
    return { records, replies: [{ requestId, response: null }], afterReplay }
  }

  /** After the states are gone. The reply is the problem, or null. */
  deleteGroup(requestId: number, groupId: string): GroupEffects {
    const group = this.#shares.groups.get(groupId)
    if (group === undefined) return replyOnly(requestId, this.#missing(groupId))
    if (group.state !== 'Empty') return replyOnly(requestId, nonEmpty(groupId))
    const draft = new ShareDraft(group)
    draft.removeGroup()
    return { records: draft.records, replies: [{ requestId, response: null }], afterReplay: null }
  }
}

/** Those included whose state is being made. */
function allPartitions(group: ShareGroup): NamedPartitions {
  const { initializing, initialized } = group.statePartitions
  const added = [...initialized].flatMap(([topicId, { partitions }]) =>
    [...partitions].map(partitionIndex => ({ topicId, partitionIndex })),
  )
  return withPartitions(initializing, added, topicId => initialized.get(topicId)?.name ?? null)
}

function nonEmpty(groupId: string): ShareProblem {
  return { error: 'NON_EMPTY_GROUP', message: `Group ${groupId} is not empty.` }
}
