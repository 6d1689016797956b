// Brings a streams group up to date with what a member says and with the topics of the cluster: its
// topology, the plan of its topics, and a new group epoch if any of it matters to the assignment.

import type { StreamsGroupHeartbeatRequest } from '@weir/protocol'
import { hashOfNames } from '../consumer/subscribed-topics.ts'
import type { StreamsGroupSettings, TopicsView } from '../types.ts'
import { invalid, type Problem } from './heartbeat-request.ts'
import type { StreamsDraft } from './streams-draft.ts'
import { NOT_VALIDATED } from './streams-group.ts'
import type { StreamsGroupMetadata } from './streams-records.ts'
import { planTopics, type TopicPlan } from './topic-plan.ts'
import { requiredTopics, sameTopology } from './topology.ts'

export type Refreshed =
  | { readonly kind: 'problem'; readonly problem: Problem }
  | {
      readonly kind: 'plan'
      readonly plan: TopicPlan
      readonly metadataHash: bigint
    }

/** The first member's topology is the group's. */
export function refreshTopology(
  draft: StreamsDraft,
  request: StreamsGroupHeartbeatRequest,
  topics: TopicsView,
): Refreshed {
  const brought = request.topology
  if (draft.topology === null && brought !== null) draft.setTopology(brought)
  const { topology } = draft
  if (topology === null) {
    const message = `Group ${request.groupId} has no topology. The member must abandon all its tasks and rejoin.`
    return { kind: 'problem', problem: { error: 'FENCED_MEMBER_EPOCH', message } }
  }
  const isOther = brought !== null && brought.epoch >= topology.epoch
  if (isOther && !sameTopology(topology, brought)) {
    return { kind: 'problem', problem: invalid('Topology updates are not supported yet.') }
  }
  const known = draft.group.memory.plan
  if (known?.topology === topology && known.change === topics.changeCount) {
    return { kind: 'plan', plan: known.plan, metadataHash: draft.metadata.metadataHash }
  }
  const outcome = planTopics(topology, topics)
  if (outcome.kind === 'invalid') {
    const { message } = outcome
    return { kind: 'problem', problem: { error: 'STREAMS_INVALID_TOPOLOGY', message } }
  }
  const metadataHash = hashOfNames(requiredTopics(topology), topics)
  return { kind: 'plan', plan: outcome.plan, metadataHash }
}

/** Begins a new group epoch if the members, the topics or the settings of the assignment have changed. */
export function refreshEpoch(
  draft: StreamsDraft,
  found: {
    readonly plan: TopicPlan
    readonly metadataHash: bigint
    readonly hasMemberChanged: boolean
  },
  settings: StreamsGroupSettings,
): void {
  const { plan, metadataHash, hasMemberChanged } = found
  const before = draft.metadata
  const validatedTopologyEpoch = plan.obstacle === null ? plan.epoch : NOT_VALIDATED
  const assignmentConfigs = assignmentConfigsOf(settings)
  const isSame =
    !hasMemberChanged &&
    before.metadataHash === metadataHash &&
    before.validatedTopologyEpoch === validatedTopologyEpoch &&
    sameConfigs(before.assignmentConfigs, assignmentConfigs)
  if (isSame) return
  const epoch = before.epoch + 1
  draft.setGroup({ ...before, epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs })
}

type Configs = StreamsGroupMetadata['assignmentConfigs']

/** As Kafka keeps them in the group's record: text by key. */
function assignmentConfigsOf({ standbyReplicas, rackAwareTags }: StreamsGroupSettings): Configs {
  const replicas = { key: 'num.standby.replicas', value: String(standbyReplicas) }
  if (rackAwareTags.length === 0) return [replicas]
  return [replicas, { key: 'rack.aware.assignment.tags', value: rackAwareTags.join() }]
}

function sameConfigs(a: Configs, b: Configs): boolean {
  return (
    a.length === b.length &&
    a.every((each, at) => each.key === b[at]?.key && each.value === b[at]?.value)
  )
}
