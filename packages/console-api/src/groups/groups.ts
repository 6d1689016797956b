// GET groups: all groups with how far they are behind. GET groups/G: one of them, by partition, with its
// pace. The coordinator of a group answers for it.

import { listGroups } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import type { Group, GroupColumns, GroupRow } from '../types.ts'
import { type GroupLag, groupLags, lagOfGroup } from './group-lag.ts'
import { droppedMoveOf, type WaitingMoves } from './group-moves.ts'
import { lossOf, paceOf, statusOf, summaryOf } from './pace.ts'
import { LOSS_HORIZON_MS } from './positions.ts'

/** Losses that are this close in time are counted together. */
const SAME_LOSS_MS = 60_000

export function rowOf(group: GroupLag): GroupRow {
  const { name, state, type, members, partitions } = group
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort()
  const behindOn = (topic: string) =>
    Math.max(...partitions.map(each => (each.topic === topic ? each.behindMs : 0)))
  const losses = partitions.flatMap(({ lossMs }) => lossMs ?? [])
  const lossMs = losses.length === 0 ? null : Math.min(...losses)
  const first = partitions.filter(
    each => (each.lossMs ?? Number.NaN) <= (lossMs ?? 0) + SAME_LOSS_MS,
  )
  return {
    name,
    state,
    type,
    members: members.length,
    records: partitions.reduce((sum, each) => sum + each.records, 0),
    unknownPartitions: group.gaps.map(({ topic, partition }) => `${topic}/${partition}`),
    behindMs: Math.max(0, ...partitions.map(each => each.behindMs)),
    lostRecords: partitions.reduce((sum, each) => sum + each.lostRecords, 0),
    lossMs,
    expiringRecords: first.reduce((sum, each) => sum + each.expiringRecords, 0),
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
    const group = await lagOfGroup(call, name)
    const row = rowOf(group)
    const pace = await paceOf(call, group)
    return json<Group>({
      ...row,
      ...pace,
      status: statusOf(row, pace),
      summary: summaryOf(row, pace, call.nowMs),
      lossSummary: lossOf(row, call.nowMs, LOSS_HORIZON_MS),
      partitions: group.partitions.map(({ member, ...each }) => ({
        ...each,
        committed: each.committed === null ? null : String(each.committed),
        start: String(each.start),
        end: String(each.end),
        member: member === null ? null : { clientId: member.clientId, host: member.host },
      })),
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
