// How far a group was behind in the last 24 hours, from the commits that are still in __consumer_offsets:
// nothing is recorded for the console. Where the log was compacted, the past is unknown.

import { OFFSETS_TOPIC } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { quoted } from '@weir/filter'
import { decodeGroupRecord } from '@weir/groups'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import { searchWindow } from '../records/search-job.ts'
import type { GroupHistory } from '../types.ts'
import { type GroupLag, groupLags } from './group-lag.ts'
import { positionsOf } from './positions.ts'

const HOURS = 24
const POINTS = 48
const STEP_MS = (HOURS * 3_600_000) / POINTS
/** The partitions that are looked at per group: those that are behind most. */
const MAX_PARTITIONS = 12
const WINDOW_BYTES = 512 * 1024
const MAX_WINDOWS = 4
const MAX_COMMITS = 500
const MAX_BATCH_BYTES = 8 * 1024 * 1024

export async function groupHistory(call: ApiCall): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const name = call.param('group')
    const [group] = await groupLags(call, name)
    if (group === undefined) throw new ApiError(404, 'UNKNOWN_GROUP', `there is no group ${name}`)
    const timeMs: number[] = []
    const behindMs: (number | null)[] = []
    for (let point = POINTS; point > 0 && !call.signal.aborted; point--) {
      const atMs = call.nowMs - point * STEP_MS
      timeMs.push(Math.round(atMs))
      behindMs.push(await behindAt(call, group, atMs))
    }
    timeMs.push(call.nowMs)
    behindMs.push(Math.max(0, ...group.partitions.map(each => each.behindMs)))
    return json<GroupHistory>({ timeMs, behindMs })
  })
}

/** Null if nothing is known of that time. */
async function behindAt(call: ApiCall, group: GroupLag, atMs: number): Promise<number | null> {
  const committed = await commitsAt(call, group, atMs)
  if (committed.size === 0) return null
  const questions = group.partitions
    .filter(({ topic, partition }) => committed.has(`${topic}/${partition}`))
    .map(({ topic, partition }) => {
      return { topic, partition, offset: committed.get(`${topic}/${partition}`) ?? null }
    })
  const positions = await positionsOf(call, questions)
  // What was written later was not waiting then.
  const waits = positions.map(each =>
    each === null || each.timeMs < 0 || each.timeMs > atMs ? 0 : atMs - each.timeMs,
  )
  return Math.round(Math.max(0, ...waits))
}

/** The offsets that a group had committed at that time, by `topic/partition`. */
export async function commitsAt(
  { services }: ApiCall,
  group: GroupLag,
  atMs: number,
): Promise<Map<string, number>> {
  const committed = new Map<string, number>()
  const { replicaManager, groups, env } = services
  const partition = replicaManager.getPartition(OFFSETS_TOPIC, groups.partitionOf(group.name))
  if (partition === undefined) return committed
  const wanted = Math.min(MAX_PARTITIONS, group.partitions.length)
  let beforeOffset =
    (await partition.log.offsetForTimestamp(atMs))?.offset ?? partition.highWatermark
  for (let tries = 0; tries < MAX_WINDOWS && committed.size < wanted; tries++) {
    const window = await partition.log.windowBefore(beforeOffset, WINDOW_BYTES)
    if (window === null) break
    const found = await env.workers.run(searchWindow, {
      window,
      filter: quoted(group.name),
      fromOffset: 0,
      beforeOffset,
      fromMs: Number.NEGATIVE_INFINITY,
      beforeMs: Number.POSITIVE_INFINITY,
      maxHits: MAX_COMMITS,
      maxValueBytes: Number.POSITIVE_INFINITY,
      maxBatchBytes: MAX_BATCH_BYTES,
      masks: [],
    })
    for (const { key, value } of found.hits) {
      if (key === null || value === null) continue
      const record = decodeGroupRecord(Buffer.from(key.start), Buffer.from(value.start))
      if (record?.kind !== 'offset-commit' || record.groupId !== group.name) continue
      const place = `${record.topic}/${record.partitionIndex}`
      if (record.value !== null && !committed.has(place)) committed.set(place, record.value.offset)
    }
    beforeOffset = Math.min(found.searchedFrom, beforeOffset - 1)
  }
  return committed
}
