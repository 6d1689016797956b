// The requests that only streams groups know, on the groups of a shard: an empty classic group gives way
// to a streams group of its name, groups of other kinds do not.

import type { ErrorName, StreamsGroupHeartbeatRequest } from '@weir/protocol'
import { JOIN_EPOCH } from '../consumer/consumer-member.ts'
import { type GroupEffects, replyOnly } from '../effects.ts'
import type { Group } from '../group-types.ts'
import type { GroupRecord } from '../records.ts'
import type { GroupsConfig, RequestContext } from '../types.ts'
import { describeNoStreamsGroup, describeStreamsGroup } from './describe-streams.ts'
import { requestProblem } from './heartbeat-request.ts'
import { streamsHeartbeatFailed } from './heartbeat-response.ts'
import { StreamsDraft } from './streams-draft.ts'
import { StreamsGroup } from './streams-group.ts'
import type { StreamsGroups } from './streams-groups.ts'
import { streamsAssignorOf } from './streams-target.ts'

export class StreamsRequests {
  readonly #config: GroupsConfig
  readonly #groups: ReadonlyMap<string, Group>
  readonly #streams: StreamsGroups
  /** Whether a share group has the name: those are kept by themselves. */
  readonly #isShare: (groupId: string) => boolean

  constructor(
    config: GroupsConfig,
    groups: ReadonlyMap<string, Group>,
    streams: StreamsGroups,
    isShare: (groupId: string) => boolean,
  ) {
    this.#isShare = isShare
    this.#config = config
    this.#groups = groups
    this.#streams = streams
  }

  /** The reply is a StreamsHeartbeatReply. */
  heartbeat(
    requestId: number,
    request: StreamsGroupHeartbeatRequest,
    context: RequestContext,
  ): GroupEffects {
    const { groupId, memberEpoch } = request
    const fail = (error: ErrorName, message: string) =>
      replyOnly(requestId, streamsHeartbeatFailed({ error, message }))
    if (!this.#config.streams.isEnabled) {
      return fail(
        'UNSUPPORTED_VERSION',
        "The streams protocol is not enabled. It needs 'streams' in group.coordinator.rebalance.protocols, and the feature streams.version, which turns on when all nodes are upgraded, or with 'kafka-features upgrade --feature streams.version=1'.",
      )
    }
    const problem = requestProblem(request)
    if (problem !== null) return replyOnly(requestId, streamsHeartbeatFailed(problem))
    const known = this.#groups.get(groupId)
    const isJoining = memberEpoch === JOIN_EPOCH
    if (known === undefined && !isJoining) {
      // The two kinds of requests are worded differently in Kafka.
      const what = memberEpoch < 0 ? 'Group' : 'Streams group'
      return fail('GROUP_ID_NOT_FOUND', `${what} ${groupId} not found.`)
    }
    const isReplaced = isJoining && known?.kind === 'classic' && known.state === 'Empty'
    const isOfOtherKind = known !== undefined && known.kind !== 'streams' && !isReplaced
    if (isOfOtherKind || this.#isShare(groupId)) {
      return fail('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a streams group.`)
    }
    const before: GroupRecord[] = isReplaced
      ? [{ kind: 'group-metadata', groupId, value: null }]
      : []
    const group = known?.kind === 'streams' ? known : new StreamsGroup(groupId)
    const draft = new StreamsDraft(group, before)
    return this.#streams.heartbeat({ requestId, request, context, draft })
  }

  /** The reply is one entry for each id, in their order. */
  describe(
    requestId: number,
    groupIds: readonly string[],
    includeTopologyDescription: boolean,
  ): GroupEffects {
    const { streams } = this.#config
    const described = groupIds.map(groupId => {
      const group = this.#groups.get(groupId)
      if (group?.kind !== 'streams') {
        const reason = group === undefined ? 'not found' : 'is not a streams group'
        return describeNoStreamsGroup(groupId, reason)
      }
      const { assignorName } = streams.ofGroup(groupId)
      const assignor = streamsAssignorOf([assignorName, ...streams.assignors])
      return describeStreamsGroup(group, { assignor, includeTopologyDescription })
    })
    return replyOnly(requestId, described)
  }
}
