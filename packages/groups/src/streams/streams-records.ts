// The records of streams groups in __consumer_offsets, in Kafka's own bytes.

import {
  decodeRecordKey,
  decodeRecordValue,
  encodeRecordKey,
  encodeRecordValue,
  offsetsTopicRecords,
  recordTypeOf,
} from '@weir/protocol'
import type { MemberState } from '../consumer/consumer-member.ts'
import { OwnedBuilder, type OwnedPartitions } from '../consumer/partitions.ts'
import type { CurrentTasks, StreamsMemberMetadata } from './streams-member.ts'
import {
  compareTexts,
  type OwnedTasks,
  type TaskSet,
  type Tasks,
  taskSetOf,
  wireTasks,
} from './tasks.ts'
import type { Topology } from './topology.ts'

/** The durable state of the group itself. */
export interface StreamsGroupMetadata {
  readonly epoch: number
  /** Over the topics that the topology needs, with their partitions. */
  readonly metadataHash: bigint
  /** The epoch of the last topology whose topics all existed, or NOT_VALIDATED. */
  readonly validatedTopologyEpoch: number
  /** The settings that the target depends on, sorted by key. */
  readonly assignmentConfigs: readonly { readonly key: string; readonly value: string }[]
  /** Kept for brokers with a plugin for topology descriptions; -1 without one. */
  readonly storedDescriptionTopologyEpoch: number
  readonly failedDescriptionTopologyEpoch: number
}

interface OfGroup<Kind extends string, Value> {
  readonly kind: Kind
  readonly groupId: string
  readonly value: Value | null
}

interface OfMember<Kind extends string, Value> extends OfGroup<Kind, Value> {
  readonly memberId: string
}

export type StreamsRecord =
  | OfGroup<'streams-metadata', StreamsGroupMetadata>
  | OfGroup<'streams-topology', Topology>
  | OfGroup<'streams-target-metadata', { readonly epoch: number; readonly timestampMs: number }>
  | OfMember<'streams-member', StreamsMemberMetadata>
  | OfMember<'streams-target', Tasks>
  | OfMember<'streams-current', CurrentTasks>

const {
  streamsGroupMetadata,
  streamsGroupMemberMetadata,
  streamsGroupTargetAssignmentMetadata,
  streamsGroupTargetAssignmentMember,
  streamsGroupCurrentMemberAssignment,
  streamsGroupTopology,
} = offsetsTopicRecords

const VERSION = 0
const STATE_CODES: Readonly<Record<MemberState, number>> = {
  stable: 1,
  unrevoked: 2,
  unreleased: 3,
}
const STATES = new Map(Object.entries(STATE_CODES).map(([state, code]) => [code, state]))

export function encodeStreamsRecord(record: StreamsRecord): {
  readonly key: Buffer
  readonly value: Buffer | null
} {
  const { groupId } = record
  switch (record.kind) {
    case 'streams-metadata': {
      const key = encodeRecordKey(streamsGroupMetadata, { groupId })
      return { key, value: record.value === null ? null : encodeMetadata(record.value) }
    }
    case 'streams-topology': {
      const key = encodeRecordKey(streamsGroupTopology, { groupId })
      if (record.value === null) return { key, value: null }
      return { key, value: encodeRecordValue(streamsGroupTopology, VERSION, record.value) }
    }
    case 'streams-target-metadata': {
      const key = encodeRecordKey(streamsGroupTargetAssignmentMetadata, { groupId })
      if (record.value === null) return { key, value: null }
      const { epoch, timestampMs } = record.value
      const fields = { assignmentEpoch: epoch, assignmentTimestamp: timestampMs }
      const value = encodeRecordValue(streamsGroupTargetAssignmentMetadata, VERSION, fields)
      return { key, value }
    }
    case 'streams-member': {
      const { memberId, value } = record
      const key = encodeRecordKey(streamsGroupMemberMetadata, { groupId, memberId })
      if (value === null) return { key, value }
      const fields = { ...value, clientTags: [...value.clientTags] }
      return { key, value: encodeRecordValue(streamsGroupMemberMetadata, VERSION, fields) }
    }
    case 'streams-target': {
      const { memberId, value } = record
      const key = encodeRecordKey(streamsGroupTargetAssignmentMember, { groupId, memberId })
      if (value === null) return { key, value }
      const fields = {
        activeTasks: wireTasks(value.active),
        standbyTasks: wireTasks(value.standby),
        warmupTasks: wireTasks(value.warmup),
      }
      return { key, value: encodeRecordValue(streamsGroupTargetAssignmentMember, VERSION, fields) }
    }
    case 'streams-current': {
      const { memberId, value } = record
      const key = encodeRecordKey(streamsGroupCurrentMemberAssignment, { groupId, memberId })
      return { key, value: value === null ? null : encodeCurrent(value) }
    }
  }
}

/** Null if the key is of another kind of record. */
export function decodeStreamsRecord(key: Buffer, value: Buffer | null): StreamsRecord | null {
  switch (recordTypeOf(key)) {
    case streamsGroupMetadata.recordType: {
      const { groupId } = decodeRecordKey(streamsGroupMetadata, key)
      const decoded = value === null ? null : decodeMetadata(value)
      return { kind: 'streams-metadata', groupId, value: decoded }
    }
    case streamsGroupTopology.recordType: {
      const { groupId } = decodeRecordKey(streamsGroupTopology, key)
      const decoded = value === null ? null : decodeRecordValue(streamsGroupTopology, value)
      return { kind: 'streams-topology', groupId, value: decoded }
    }
    case streamsGroupTargetAssignmentMetadata.recordType: {
      const { groupId } = decodeRecordKey(streamsGroupTargetAssignmentMetadata, key)
      if (value === null) return { kind: 'streams-target-metadata', groupId, value }
      const decoded = decodeRecordValue(streamsGroupTargetAssignmentMetadata, value)
      const { assignmentEpoch: epoch, assignmentTimestamp: timestampMs } = decoded
      return { kind: 'streams-target-metadata', groupId, value: { epoch, timestampMs } }
    }
    case streamsGroupMemberMetadata.recordType: {
      const { groupId, memberId } = decodeRecordKey(streamsGroupMemberMetadata, key)
      const decoded = value === null ? null : decodeRecordValue(streamsGroupMemberMetadata, value)
      return {
        kind: 'streams-member',
        groupId,
        memberId,
        value: decoded === null ? null : { memberId, ...decoded },
      }
    }
    case streamsGroupTargetAssignmentMember.recordType: {
      const { groupId, memberId } = decodeRecordKey(streamsGroupTargetAssignmentMember, key)
      const decoded = value === null ? null : decodeTarget(value)
      return { kind: 'streams-target', groupId, memberId, value: decoded }
    }
    case streamsGroupCurrentMemberAssignment.recordType: {
      const { groupId, memberId } = decodeRecordKey(streamsGroupCurrentMemberAssignment, key)
      const decoded = value === null ? null : decodeCurrent(value)
      return { kind: 'streams-current', groupId, memberId, value: decoded }
    }
    default:
      return null
  }
}

function encodeMetadata(value: StreamsGroupMetadata): Buffer {
  const { assignmentConfigs, ...fields } = value
  const lastAssignmentConfigs = [...assignmentConfigs]
  return encodeRecordValue(streamsGroupMetadata, VERSION, { ...fields, lastAssignmentConfigs })
}

function decodeMetadata(bytes: Buffer): StreamsGroupMetadata {
  const decoded = decodeRecordValue(streamsGroupMetadata, bytes)
  const { lastAssignmentConfigs, ...fields } = decoded
  const configs = lastAssignmentConfigs ?? []
  const assignmentConfigs = configs.toSorted((a, b) => compareTexts(a.key, b.key))
  return { ...fields, assignmentConfigs }
}

function decodeTarget(bytes: Buffer): Tasks {
  const decoded = decodeRecordValue(streamsGroupTargetAssignmentMember, bytes)
  return {
    active: taskSetOf(decoded.activeTasks),
    standby: taskSetOf(decoded.standbyTasks),
    warmup: taskSetOf(decoded.warmupTasks),
  }
}

function encodeCurrent(value: CurrentTasks): Buffer {
  const { memberEpoch, previousMemberEpoch, assigned, revoking } = value
  return encodeRecordValue(streamsGroupCurrentMemberAssignment, VERSION, {
    memberEpoch,
    previousMemberEpoch,
    state: STATE_CODES[value.state],
    activeTasks: wireOwned(assigned.active),
    standbyTasks: wireReplicas(assigned.standby),
    warmupTasks: wireReplicas(assigned.warmup),
    activeTasksPendingRevocation: wireOwned(revoking.active),
    standbyTasksPendingRevocation: wireReplicas(revoking.standby),
    warmupTasksPendingRevocation: wireReplicas(revoking.warmup),
  })
}

function wireOwned(tasks: OwnedPartitions) {
  return wireTasks(tasks).map(({ subtopologyId, partitions }) => {
    const epochs = tasks.get(subtopologyId)
    const assignmentEpochs = partitions.map(index => epochs?.get(index) ?? 0)
    return { subtopologyId, partitions, assignmentEpochs }
  })
}

/** Only active tasks have epochs. */
function wireReplicas(tasks: TaskSet) {
  return wireTasks(tasks).map(each => ({ ...each, assignmentEpochs: null }))
}

function decodeCurrent(bytes: Buffer): CurrentTasks {
  const decoded = decodeRecordValue(streamsGroupCurrentMemberAssignment, bytes)
  const { memberEpoch, previousMemberEpoch } = decoded
  const assigned: OwnedTasks = {
    active: decodeOwned(decoded.activeTasks, memberEpoch),
    standby: taskSetOf(decoded.standbyTasks),
    warmup: taskSetOf(decoded.warmupTasks),
  }
  const revoking: OwnedTasks = {
    active: decodeOwned(decoded.activeTasksPendingRevocation, memberEpoch),
    standby: taskSetOf(decoded.standbyTasksPendingRevocation),
    warmup: taskSetOf(decoded.warmupTasksPendingRevocation),
  }
  // A state of a newer version: the member is brought to its target again.
  const state = (STATES.get(decoded.state) ?? 'unreleased') as MemberState
  return { memberEpoch, previousMemberEpoch, state, assigned, revoking }
}

/** Without epochs, or with too few of them, the member's own counts. */
function decodeOwned(
  wire: readonly {
    readonly subtopologyId: string
    readonly partitions: readonly number[]
    readonly assignmentEpochs: readonly number[] | null
  }[],
  memberEpoch: number,
): OwnedPartitions {
  const owned = new OwnedBuilder()
  for (const { subtopologyId, partitions, assignmentEpochs } of wire) {
    const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : null
    partitions.forEach((index, at) => {
      owned.add(subtopologyId, index, epochs?.[at] ?? memberEpoch)
    })
  }
  return owned.build()
}
