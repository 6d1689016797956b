// How far groups are behind: in records and in time. A partition that a group is assigned but never
// committed counts as unread: leaving it out would show 0 where thousands wait.

import { committedOffsets, listGroups, type Services } from '@weir/broker/inspect'
import { recordLag } from '@weir/client'
import type { ApiCall } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { type GroupMember, membersOf } from './group-members.ts'
import { type Position, type PositionQuestion, positionsOf } from './positions.ts'

export interface PartitionLag {
  readonly topic: string
  readonly partition: number
  /** Null: never committed. */
  readonly committed: number | null
  readonly start: number
  readonly end: number
  readonly records: number
  /** Deleted before they were read. */
  readonly lostRecords: number
  /** 0: caught up. */
  readonly behindMs: number
  /** The earliest time at which retention deletes an unread record; null if it deletes none. */
  readonly lossMs: number | null
  readonly expiringRecords: number
  /** Reads it now; null: nobody. */
  readonly member: GroupMember | null
}

export interface GroupLag {
  readonly name: string
  /** Kafka's: Stable, Empty ... */
  readonly state: string
  readonly type: string
  readonly members: readonly GroupMember[]
  readonly partitions: readonly PartitionLag[]
  /** Partitions whose lag is unknown, because no leader responded. They are not in `partitions`. */
  readonly gaps: readonly { readonly topic: string; readonly partition: number }[]
}

/** More groups are left out. */
const MAX_GROUPS = 1_000
const NO_RETENTION = Number.POSITIVE_INFINITY

/** The groups that this broker coordinates, or the named one of them, as far as the user may see them. */
export async function groupLags(call: ApiCall, name: string | null = null): Promise<GroupLag[]> {
  const { services } = call
  const all = await listGroups(services)
  const groups = all
    .filter(({ groupId }) => name === null || groupId === name)
    .filter(({ groupId }) => call.sees('DESCRIBE', 'GROUP', groupId))
    .slice(0, MAX_GROUPS)
  const members = await membersOf(call, groups)
  const committed = await committedOffsets(
    services,
    groups.map(({ groupId }) => groupId),
  )
  const drafts = groups.map(({ groupId, groupState: state, groupType: type }) => {
    const of = members.get(groupId) ?? []
    const offsets = new Map<string, PositionQuestion>()
    const add = (question: PositionQuestion) => {
      if (services.metadata.partition(question.topic, question.partition) === undefined) return
      // As in Kafka, whoever may see a group need not see all topics that it reads.
      if (!call.sees('DESCRIBE', 'TOPIC', question.topic)) return
      offsets.set(`${question.topic}/${question.partition}`, question)
    }
    for (const { assignment } of of) for (const each of assignment) add({ ...each, offset: null })
    for (const { name: topic, partitions } of committed.get(groupId) ?? []) {
      for (const { partitionIndex: partition, committedOffset: offset } of partitions) {
        if (offset >= 0) add({ topic, partition, offset })
      }
    }
    const questions = [...offsets.values()].sort((a, b) =>
      a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
    )
    return { name: groupId, state, type, members: of, questions }
  })
  const positions = await positionsOf(
    call,
    drafts.flatMap(({ questions }) => questions.map(each => ({ ...each, wantsLoss: true }))),
  )
  let at = 0
  return drafts.map(({ questions, ...group }) => {
    const readers = readersOf(group.members)
    const gaps: GroupLag['gaps'][number][] = []
    const partitions = questions.flatMap((question): PartitionLag | [] => {
      const position = positions[at++]
      if (position !== null && position !== undefined)
        return lagOf(call, question, position, readers)
      gaps.push({ topic: question.topic, partition: question.partition })
      return []
    })
    return { ...group, partitions, gaps }
  })
}

/** Throws an ApiError if the group does not exist or the user may not see it. */
export async function lagOfGroup(call: ApiCall, name: string): Promise<GroupLag> {
  const [group] = await groupLags(call, name)
  if (group !== undefined) return group
  const message = `group ${name} does not exist, or you lack permission to describe it`
  throw new ApiError(404, 'UNKNOWN_GROUP', message)
}

function readersOf(members: readonly GroupMember[]): Map<string, GroupMember> {
  const readers = new Map<string, GroupMember>()
  for (const member of members) {
    for (const { topic, partition } of member.assignment) {
      readers.set(`${topic}/${partition}`, member)
    }
  }
  return readers
}

function lagOf(
  call: ApiCall,
  { topic, partition, offset }: PositionQuestion,
  { start, end, timeMs, isDrained = false, loss }: Position,
  readers: ReadonlyMap<string, GroupMember>,
): PartitionLag {
  const records = isDrained ? 0 : recordLag(offset ?? start, end, start)
  const isBehind = records > 0 && timeMs >= 0
  const retentionMs = isBehind ? retentionOf(call.services, topic) : NO_RETENTION
  return {
    topic,
    partition,
    committed: offset,
    start,
    end,
    records,
    lostRecords: offset === null ? 0 : Math.max(0, start - offset),
    behindMs: isBehind ? Math.max(0, call.nowMs - timeMs) : 0,
    // A loss that is far away is not computed exactly: the age of the record gives a lower bound.
    lossMs:
      loss === undefined ? (retentionMs === NO_RETENTION ? null : timeMs + retentionMs) : loss.atMs,
    expiringRecords: loss?.records ?? 0,
    member: readers.get(`${topic}/${partition}`) ?? null,
  }
}

/** How long a topic keeps records; infinite where their age does not matter. */
export function retentionOf(services: Services, topic: string): number {
  const here = services.replicaManager.getPartition(topic, 0)?.config.log
  const { cleanupDelete, retentionMs } = here ?? services.settings.topicConfig(topic)
  return cleanupDelete ? retentionMs : NO_RETENTION
}
