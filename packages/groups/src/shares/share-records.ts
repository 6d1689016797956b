// The records of share groups in __consumer_offsets, in Kafka's bytes. Version 0 is the only one.

import {
  decodeRecordKey,
  decodeRecordValue,
  encodeRecordKey,
  encodeRecordValue,
  offsetsTopicRecords,
  recordTypeOf,
} from '@weir/protocol'
import { type PartitionSet, PartitionSetBuilder } from '../consumer/partitions.ts'

export interface ShareMemberMetadata {
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[]
}

export interface ShareAssignment {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly assigned: PartitionSet
}

/** Topic id -> name and partitions. */
export type NamedPartitions = ReadonlyMap<
  string,
  { readonly name: string; readonly partitions: ReadonlySet<number> }
>

/** Which partitions have a state at the share coordinator. Only initialised ones are assigned. */
export interface StatePartitions {
  readonly initializing: NamedPartitions
  readonly initialized: NamedPartitions
}

const {
  shareGroupCurrentMemberAssignment,
  shareGroupMemberMetadata,
  shareGroupMetadata,
  shareGroupStatePartitionMetadata,
  shareGroupTargetAssignmentMember,
  shareGroupTargetAssignmentMetadata,
} = offsetsTopicRecords

const VERSION = 0
/** Kafka's number for a member that has all that it should have: members of share groups always do. */
const STABLE = 0

interface OfGroup<K extends string, V> {
  readonly kind: K
  readonly groupId: string
  /** Null: a tombstone. */
  readonly value: V | null
}

interface OfMember<K extends string, V> extends OfGroup<K, V> {
  readonly memberId: string
}

export type ShareGroupRecord =
  | OfGroup<'share-metadata', { readonly epoch: number; readonly metadataHash: bigint }>
  | OfGroup<'share-target-metadata', { readonly epoch: number; readonly timestampMs: number }>
  | OfGroup<'share-state-partitions', StatePartitions>
  | OfMember<'share-member', ShareMemberMetadata>
  | OfMember<'share-target', PartitionSet>
  | OfMember<'share-current', ShareAssignment>

export function encodeShareGroupRecord(record: ShareGroupRecord): {
  readonly key: Buffer
  readonly value: Buffer | null
} {
  const { groupId } = record
  switch (record.kind) {
    case 'share-metadata': {
      const { value } = record
      const key = encodeRecordKey(shareGroupMetadata, { groupId })
      return { key, value: value && encodeRecordValue(shareGroupMetadata, VERSION, value) }
    }
    case 'share-target-metadata': {
      const type = shareGroupTargetAssignmentMetadata
      const key = encodeRecordKey(type, { groupId })
      if (record.value === null) return { key, value: null }
      const { epoch: assignmentEpoch, timestampMs: assignmentTimestamp } = record.value
      const fields = { assignmentEpoch, assignmentTimestamp }
      return { key, value: encodeRecordValue(type, VERSION, fields) }
    }
    case 'share-state-partitions': {
      const type = shareGroupStatePartitionMetadata
      const key = encodeRecordKey(type, { groupId })
      if (record.value === null) return { key, value: null }
      const fields = {
        initializingTopics: namedTopics(record.value.initializing),
        initializedTopics: namedTopics(record.value.initialized),
        deletingTopics: [],
      }
      return { key, value: encodeRecordValue(type, VERSION, fields) }
    }
    default:
      return encodeMemberRecord(record)
  }
}

function encodeMemberRecord(record: Extract<ShareGroupRecord, { readonly memberId: string }>) {
  const ids = { groupId: record.groupId, memberId: record.memberId }
  switch (record.kind) {
    case 'share-member': {
      const key = encodeRecordKey(shareGroupMemberMetadata, ids)
      if (record.value === null) return { key, value: null }
      const subscribedTopicNames = [...record.value.subscribedTopicNames]
      const fields = { ...record.value, subscribedTopicNames }
      return { key, value: encodeRecordValue(shareGroupMemberMetadata, VERSION, fields) }
    }
    case 'share-target': {
      const key = encodeRecordKey(shareGroupTargetAssignmentMember, ids)
      if (record.value === null) return { key, value: null }
      const fields = { topicPartitions: topicPartitionsOf(record.value) }
      return { key, value: encodeRecordValue(shareGroupTargetAssignmentMember, VERSION, fields) }
    }
    case 'share-current': {
      const key = encodeRecordKey(shareGroupCurrentMemberAssignment, ids)
      if (record.value === null) return { key, value: null }
      const { memberEpoch, previousMemberEpoch, assigned } = record.value
      const assignedPartitions = topicPartitionsOf(assigned)
      const fields = { memberEpoch, previousMemberEpoch, state: STABLE, assignedPartitions }
      return { key, value: encodeRecordValue(shareGroupCurrentMemberAssignment, VERSION, fields) }
    }
  }
}

/** Null if the key is of another kind of record. */
export function decodeShareGroupRecord(key: Buffer, value: Buffer | null): ShareGroupRecord | null {
  switch (recordTypeOf(key)) {
    case shareGroupMetadata.recordType: {
      const { groupId } = decodeRecordKey(shareGroupMetadata, key)
      const decoded = value && decodeRecordValue(shareGroupMetadata, value)
      return { kind: 'share-metadata', groupId, value: decoded }
    }
    case shareGroupTargetAssignmentMetadata.recordType: {
      const { groupId } = decodeRecordKey(shareGroupTargetAssignmentMetadata, key)
      const decoded = value && decodeRecordValue(shareGroupTargetAssignmentMetadata, value)
      const epochs = decoded && {
        epoch: decoded.assignmentEpoch,
        timestampMs: decoded.assignmentTimestamp,
      }
      return { kind: 'share-target-metadata', groupId, value: epochs }
    }
    case shareGroupStatePartitionMetadata.recordType: {
      const { groupId } = decodeRecordKey(shareGroupStatePartitionMetadata, key)
      const decoded = value && decodeRecordValue(shareGroupStatePartitionMetadata, value)
      const partitions = decoded && {
        initializing: namedPartitions(decoded.initializingTopics),
        initialized: namedPartitions(decoded.initializedTopics),
      }
      return { kind: 'share-state-partitions', groupId, value: partitions }
    }
    default:
      return decodeMemberRecord(key, value)
  }
}

function decodeMemberRecord(key: Buffer, value: Buffer | null): ShareGroupRecord | null {
  switch (recordTypeOf(key)) {
    case shareGroupMemberMetadata.recordType: {
      const ids = decodeRecordKey(shareGroupMemberMetadata, key)
      const decoded = value && decodeRecordValue(shareGroupMemberMetadata, value)
      return { kind: 'share-member', ...ids, value: decoded }
    }
    case shareGroupTargetAssignmentMember.recordType: {
      const ids = decodeRecordKey(shareGroupTargetAssignmentMember, key)
      const decoded = value && decodeRecordValue(shareGroupTargetAssignmentMember, value)
      const target = decoded && partitionSetOf(decoded.topicPartitions)
      return { kind: 'share-target', ...ids, value: target }
    }
    case shareGroupCurrentMemberAssignment.recordType: {
      const ids = decodeRecordKey(shareGroupCurrentMemberAssignment, key)
      const decoded = value && decodeRecordValue(shareGroupCurrentMemberAssignment, value)
      const current = decoded && {
        memberEpoch: decoded.memberEpoch,
        previousMemberEpoch: decoded.previousMemberEpoch,
        assigned: partitionSetOf(decoded.assignedPartitions),
      }
      return { kind: 'share-current', ...ids, value: current }
    }
    default:
      return null
  }
}

interface TopicPartitions {
  readonly topicId: string
  readonly partitions: number[]
}

export function topicPartitionsOf(partitions: PartitionSet): TopicPartitions[] {
  return [...partitions].map(([topicId, indexes]) => ({
    topicId,
    partitions: [...indexes].sort((a, b) => a - b),
  }))
}

function partitionSetOf(topics: readonly TopicPartitions[]): PartitionSet {
  const builder = new PartitionSetBuilder()
  for (const { topicId, partitions } of topics) {
    for (const index of partitions) builder.add(topicId, index)
  }
  return builder.build()
}

function namedTopics(partitions: NamedPartitions) {
  return [...partitions].map(([topicId, { name, partitions: indexes }]) => ({
    topicId,
    topicName: name,
    partitions: [...indexes].sort((a, b) => a - b),
  }))
}

function namedPartitions(
  topics: readonly (TopicPartitions & { readonly topicName: string })[],
): NamedPartitions {
  return new Map(
    topics.map(({ topicId, topicName, partitions }) => [
      topicId,
      { name: topicName, partitions: new Set(partitions) },
    ]),
  )
}
