// Offsets and lag of a group: its committed offsets, the ends of the partitions, and the members
// that own them. An unknown lag is null, never 0.
import type { Cluster } from '../cluster.ts'
import type { PartitionOutcome } from '../leaders.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import { fetchGroupOffsets } from './group-offsets.ts'
import type { DescribedGroup, GroupMember } from './groups.ts'
import { listOffsets, OFFSET_LATEST, type OffsetAnswer, type OffsetQuery } from './offsets.ts'
import { fetchShareGroupPartitions } from './share-groups.ts'

export interface PartitionLag extends TopicPartition {
  /**
   * Null if the group has no committed offset for the partition. In a share group the first record
   * that it is not done with.
   */
  readonly committed: number | null
  /** -1 if unknown. */
  readonly committedEpoch: number
  /** Null if the partition does not exist any more or has no leader. */
  readonly endOffset: number | null
  /** Null if the group has no committed offset, or if `gap` says why the lag is unknown. */
  readonly lag: number | null
  /** The error that left the end offset or a share group's state unknown, such as LEADER_NOT_AVAILABLE, or null. */
  readonly gap: string | null
  /** Always null in a share group, where several members work on a partition. */
  readonly member: GroupMember | null
}

/**
 * The number of offsets that a group has yet to read. With `logStartOffset`, records that were
 * deleted unread do not count; Kafka's tools leave it out and count them.
 */
export function recordLag(committed: number, endOffset: number, logStartOffset = 0): number {
  return Math.max(0, endOffset - Math.max(committed, logStartOffset))
}

/** All partitions that the group owns or has committed offsets for, by topic and number. */
export async function groupLag(cluster: Cluster, group: DescribedGroup): Promise<PartitionLag[]> {
  if (group.type === 'share') return await shareGroupLag(cluster, group.groupId)
  const committed = await fetchGroupOffsets(cluster, group.groupId)
  const partitions = new Map<string, TopicPartition>()
  const owners = new Map<string, GroupMember>()
  for (const item of committed) partitions.set(partitionKey(item), item)
  for (const member of group.members) {
    for (const item of member.assignment) {
      partitions.set(partitionKey(item), item)
      owners.set(partitionKey(item), member)
    }
  }
  const offsets = new Map(committed.map(item => [partitionKey(item), item]))
  const list = [...partitions.values()].sort(comparePartitions)
  const queries = list.map(({ topic, partition }) => ({
    topic,
    partition,
    timestamp: OFFSET_LATEST,
  }))
  const ends = await listOffsets(cluster, queries)
  return list.map(({ topic, partition }, index) => {
    const offset = offsets.get(partitionKey({ topic, partition }))
    const endOffset = ends[index]?.value?.offset ?? null
    return {
      topic,
      partition,
      committed: offset?.offset ?? null,
      committedEpoch: offset?.leaderEpoch ?? -1,
      endOffset,
      lag: offset === undefined || endOffset === null ? null : recordLag(offset.offset, endOffset),
      gap: gapOf(ends[index]),
      member: owners.get(partitionKey({ topic, partition })) ?? null,
    }
  })
}

/** The broker counts the lag: records after the start offset may be done, too. */
async function shareGroupLag(cluster: Cluster, groupId: string): Promise<PartitionLag[]> {
  const offsets = (await fetchShareGroupPartitions(cluster, groupId)).sort(comparePartitions)
  const ends = await listOffsets(
    cluster,
    offsets.map(({ topic, partition }) => ({ topic, partition, timestamp: OFFSET_LATEST })),
  )
  return offsets.map(({ topic, partition, startOffset, leaderEpoch, lag, gap }, index) => ({
    topic,
    partition,
    committed: startOffset,
    committedEpoch: leaderEpoch,
    endOffset: ends[index]?.value?.offset ?? null,
    lag,
    gap: gap ?? gapOf(ends[index]),
    member: null,
  }))
}

export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}

function gapOf(end: PartitionOutcome<OffsetQuery, OffsetAnswer> | undefined): string | null {
  if (end?.value != null) return null
  return end?.error?.errorName ?? 'LEADER_NOT_AVAILABLE'
}

export interface TotalLag {
  /** The sum of the known lags. It is a lower bound unless `gaps` is empty. */
  readonly lag: number
  /** The partitions whose lag is unknown because their end offset is. */
  readonly gaps: readonly PartitionLag[]
}

export function totalLag(partitions: readonly PartitionLag[]): TotalLag {
  return {
    lag: partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0),
    gaps: partitions.filter(each => each.gap !== null && each.lag === null),
  }
}
