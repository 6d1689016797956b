// What share groups have in their topics, added up over partitions.
import {
  type Cluster,
  describeGroup,
  describeQueue,
  fetchShareGroupPartitions,
  listGroups,
  type QueuePartition,
  type QueueQuestion,
  type TopicPartition,
} from '@weir/client'
import { errorCodes, KafkaError } from '@weir/protocol'
import { CommandError } from '../errors.ts'
import { unknownGroup } from '../lookups/names.ts'

export interface PartitionState extends QueuePartition {
  readonly topic: string
  readonly partition: number
}

export interface QueueState {
  readonly group: string
  readonly topic: string
  readonly waiting: number
  readonly held: number
  readonly retrying: number
  /** Null: nothing waits. */
  readonly oldestMs: number | null
  /** Dead letters that their topic has not taken. */
  readonly setAside: number
}

export interface TenantState {
  readonly group: string
  readonly topic: string
  readonly tenant: string
  readonly waiting: number
  readonly held: number
  readonly retrying: number
}

/** All share groups, or the named ones. Throws a CommandError for a group of another kind. */
export async function shareGroupIds(
  cluster: Cluster,
  names: readonly string[],
): Promise<readonly string[]> {
  if (names.length === 0) {
    const groups = await listGroups(cluster)
    return groups.filter(group => group.type === 'share').map(group => group.groupId)
  }
  for (const name of names) {
    const group = await describeGroup(cluster, name)
    if (group.type === 'share' && group.error === null) continue
    const isMissing = group.error !== null || group.state === 'Dead'
    const message = isMissing
      ? `${await unknownGroup(cluster, name)}; a share group is created when its first consumer joins`
      : `group '${name}' is not a share group, so it is not a queue`
    throw new CommandError(message)
  }
  return names
}

/** The partitions that the group consumes, of one topic or of all. */
export async function partitionsOfQueue(
  cluster: Cluster,
  groupId: string,
  topic?: string,
): Promise<TopicPartition[]> {
  const offsets = await fetchShareGroupPartitions(cluster, groupId)
  // A group that does not exist has none, too.
  if (offsets.length === 0) await shareGroupIds(cluster, [groupId])
  const found = offsets.filter(each => topic === undefined || each.topic === topic)
  if (found.length === 0 && topic !== undefined) {
    throw new CommandError(`group '${groupId}' has not consumed topic '${topic}'`)
  }
  return found
    .map(({ topic, partition }) => ({ topic, partition }))
    .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

export async function readQueue(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  question: QueueQuestion = {},
): Promise<PartitionState[]> {
  const outcomes = await describeQueue(cluster, groupId, partitions, question)
  return outcomes.map(({ request, value, error }) => {
    if (error !== null || value === null) throw error
    return { ...value, ...request }
  })
}

/** A partition whose counts are unknown, with the name of the error. */
export interface QueueGap extends TopicPartition {
  readonly gap: string
}

/** Like `readQueue`, but a partition that is unavailable becomes a gap instead of an error. */
export async function readAvailable(
  cluster: Cluster,
  groupId: string,
  question: QueueQuestion = {},
): Promise<{ readonly states: PartitionState[]; readonly gaps: QueueGap[] }> {
  const partitions = await partitionsOfQueue(cluster, groupId)
  const outcomes = await describeQueue(cluster, groupId, partitions, question)
  const states: PartitionState[] = []
  const gaps: QueueGap[] = []
  for (const { request, value, error } of outcomes) {
    if (error === null && value !== null) states.push({ ...value, ...request })
    else if (isUnavailable(error)) gaps.push({ ...request, gap: error.errorName })
    else throw error
  }
  return { states, gaps }
}

export function isUnavailable(error: unknown): error is KafkaError {
  return error instanceof KafkaError && errorCodes[error.errorName].retriable
}

export function statesOf(
  group: string,
  partitions: readonly PartitionState[],
  nowMs: number,
): QueueState[] {
  return byTopic(partitions).map(([topic, list]) => {
    const sum = (value: (each: PartitionState) => number) =>
      list.reduce((total, each) => total + value(each), 0)
    const times = list.map(each => each.oldestTimestamp).filter(each => each >= 0)
    return {
      group,
      topic,
      waiting: sum(each => each.waiting),
      held: sum(each => each.held),
      retrying: sum(each => each.resting),
      setAside: sum(each => each.setAside),
      oldestMs: times.length === 0 ? null : Math.max(0, nowMs - Math.min(...times)),
    }
  })
}

/** Tenants of one topic, added up over partitions, the deepest first. */
export function tenantsOf(group: string, partitions: readonly PartitionState[]): TenantState[] {
  return byTopic(partitions).flatMap(([topic, list]) => {
    const tenants = new Map<string, TenantState>()
    for (const { tenant, waiting, held, resting } of list.flatMap(each => each.tenants)) {
      const known = tenants.get(tenant)
      tenants.set(tenant, {
        group,
        topic,
        tenant,
        waiting: (known?.waiting ?? 0) + waiting,
        held: (known?.held ?? 0) + held,
        retrying: (known?.retrying ?? 0) + resting,
      })
    }
    const depth = (each: TenantState) => each.waiting + each.held + each.retrying
    return [...tenants.values()].sort((a, b) => depth(b) - depth(a))
  })
}

function byTopic(partitions: readonly PartitionState[]): [string, PartitionState[]][] {
  const topics = new Map<string, PartitionState[]>()
  for (const each of partitions) {
    const known = topics.get(each.topic)
    if (known === undefined) topics.set(each.topic, [each])
    else known.push(each)
  }
  return [...topics]
}
