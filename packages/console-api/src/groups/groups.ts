// GET groups: all groups with how far they are behind. GET groups/G: one of them, by partition, with its
// pace. The coordinator of a group answers for it.

import { listGroups } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { gather } from '../call/gather.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import type { Group, GroupColumns, GroupRow, GroupStatus, Pace } from '../types.ts'
import { commitsAt } from './group-history.ts'
import { type GroupLag, groupLags } from './group-lag.ts'
import { droppedMoveOf, type WaitingMoves } from './group-moves.ts'
import { positionsOf } from './positions.ts'

/** The pace of a group is that of this time. */
const PACE_MS = 5 * 60_000
/** Less than this is no trend. */
const SMALL_PACE = 0.05
/** A group that reads now and then is not stalled. */
const STALLED_MS = 60_000

export function rowOf(group: GroupLag): GroupRow {
  const { name, state, type, members, partitions } = group
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort()
  const behindOn = (topic: string) =>
    Math.max(...partitions.map(each => (each.topic === topic ? each.behindMs : 0)))
  const losses = partitions.flatMap(({ lossMs }) => lossMs ?? [])
  return {
    name,
    state,
    type,
    members: members.length,
    records: partitions.reduce((sum, each) => sum + each.records, 0),
    unknownPartitions: group.gaps.map(({ topic, partition }) => `${topic}/${partition}`),
    behindMs: Math.max(0, ...partitions.map(each => each.behindMs)),
    lostRecords: partitions.reduce((sum, each) => sum + each.lostRecords, 0),
    lossMs: losses.length === 0 ? null : Math.min(...losses),
    topics,
    topicBehindMs: topics.map(behindOn),
  }
}

/** With ?names=1 only the names, at once. */
export async function listGroupRows(call: ApiCall): Promise<HttpResponse> {
  if (call.query.get('names') === '1') {
    const { parts } = await gather(call, async () =>
      (await listGroups(call.services))
        .map(({ groupId }) => groupId)
        .filter(name => call.sees('DESCRIBE', 'GROUP', name)),
    )
    return json(call.isFromPeer ? parts[0] : { name: parts.flat().sort() })
  }
  const { parts, silent } = await gather(call, async () => (await groupLags(call)).map(rowOf))
  if (call.isFromPeer) return json(parts[0])
  const rows = parts.flat().sort((a, b) => (a.name < b.name ? -1 : 1))
  const column = <Key extends keyof GroupRow>(key: Key) => rows.map(row => row[key])
  return json<GroupColumns>({
    name: column('name'),
    state: column('state'),
    type: column('type'),
    members: column('members'),
    records: column('records'),
    unknownPartitions: rows.map(row => row.unknownPartitions ?? []),
    behindMs: column('behindMs'),
    lostRecords: column('lostRecords'),
    lossMs: column('lossMs'),
    topics: column('topics'),
    topicBehindMs: column('topicBehindMs'),
    silent,
  })
}

export async function describeGroup(call: ApiCall, waits: WaitingMoves): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const name = call.param('group')
    const [group] = await groupLags(call, name)
    if (group === undefined) {
      throw new ApiError(404, 'UNKNOWN_GROUP', `there is no group ${name} that you may see`)
    }
    const pace = await paceOf(call, group)
    return json<Group>({
      ...rowOf(group),
      ...pace,
      status: statusOf(rowOf(group), pace),
      partitions: group.partitions
        .map(({ member, ...each }) => ({
          ...each,
          committed: each.committed === null ? null : String(each.committed),
          start: String(each.start),
          end: String(each.end),
          member: member === null ? null : { clientId: member.clientId, host: member.host },
        }))
        .sort((a, b) => b.behindMs - a.behindMs || (a.topic < b.topic ? -1 : 1)),
      readers: group.members.map(({ memberId, clientId, host, assignment }) => {
        return { memberId, clientId, host, partitions: assignment.length }
      }),
      waitingMove: waits.byGroup.get(name)?.what ?? null,
      waitingUntilMs: waits.byGroup.get(name)?.untilMs ?? null,
      droppedMove: await droppedMoveOf(call, waits, name),
      lacks: { move: call.lack('READ', 'GROUP', name) },
    })
  })
}

export async function paceOf(call: ApiCall, group: GroupLag): Promise<Pace> {
  const thenMs = call.nowMs - PACE_MS
  const before = await commitsAt(call, group, thenMs)
  const positions = await positionsOf(
    call,
    group.partitions.map(({ topic, partition, committed }) => {
      return { topic, partition, offset: committed, thenMs }
    }),
  )
  let read = 0
  let got = 0
  for (const [index, { topic, partition, committed, end }] of group.partitions.entries()) {
    const then = before.get(`${topic}/${partition}`)
    if (then !== undefined && committed !== null) read += Math.max(0, committed - then)
    got += Math.max(0, end - (positions[index]?.offsetThen ?? end))
  }
  const seconds = PACE_MS / 1_000
  const readsPerSecond = before.size === 0 ? null : read / seconds
  const getsPerSecond = got / seconds
  const records = group.partitions.reduce((sum, each) => sum + each.records, 0)
  const gain = (readsPerSecond ?? 0) - getsPerSecond
  const isGaining = records > 0 && gain > SMALL_PACE
  return {
    readsPerSecond,
    getsPerSecond,
    caughtUpMs: isGaining ? call.nowMs + (records / gain) * 1_000 : null,
  }
}

export function statusOf(row: GroupRow, pace: Pace): GroupStatus {
  if ((row.unknownPartitions?.length ?? 0) > 0) return 'lag unknown'
  if (row.records === 0) return 'caught up'
  if (row.members === 0) return 'nobody reads'
  const { readsPerSecond, getsPerSecond } = pace
  if (readsPerSecond === null) return 'behind'
  if (readsPerSecond === 0) return row.behindMs > STALLED_MS ? 'stalled' : 'behind'
  // A reader that keeps up has always a few records before it.
  if (row.behindMs < STALLED_MS) return 'caught up'
  const gain = readsPerSecond - getsPerSecond
  if (Math.abs(gain) <= Math.max(SMALL_PACE, getsPerSecond * SMALL_PACE)) {
    return 'keeping its distance'
  }
  return gain > 0 ? 'catching up' : 'falling behind'
}
