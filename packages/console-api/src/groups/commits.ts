// Reads a group's past commits from __consumer_offsets. Where that log was compacted, the past is unknown.

import { OFFSETS_TOPIC } from '@weir/broker/inspect'
import { quoted } from '@weir/filter'
import { decodeGroupRecord } from '@weir/groups'
import type { ApiCall } from '../call/api-call.ts'
import { searchWindow } from '../records/search-job.ts'
import type { GroupLag } from './group-lag.ts'

const WINDOW_BYTES = 512 * 1024
const MAX_WINDOWS = 4
const MAX_COMMITS = 500
const MAX_BATCH_BYTES = 8 * 1024 * 1024

export interface Commits {
  /** By `topic/partition`. A partition whose commit was not found is missing. */
  readonly offsets: ReadonlyMap<string, number>
  /** The time of the newest of these commits; null if there is none. */
  readonly newestMs: number | null
}

/** The offsets that a group had committed before that time. */
export async function commitsAt(
  { services }: ApiCall,
  group: GroupLag,
  atMs: number,
): Promise<Commits> {
  const committed = new Map<string, number>()
  let newestMs: number | null = null
  const { replicaManager, groups, env } = services
  const partition = replicaManager.getPartition(OFFSETS_TOPIC, groups.partitionOf(group.name))
  if (partition === undefined) return { offsets: committed, newestMs }
  const wanted = Math.max(1, group.partitions.filter(each => each.committed !== null).length)
  // The coordinator's timestamps do not follow a jump of the wall clock, such as after a laptop has slept.
  const aheadMs = Math.round(groups.wallAheadMs)
  let beforeOffset =
    (await partition.log.offsetForTimestamp(atMs - aheadMs))?.offset ?? partition.highWatermark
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
    for (const { key, value, timestamp } of found.hits) {
      if (key === null || value === null) continue
      const record = decodeGroupRecord(Buffer.from(key.start), Buffer.from(value.start))
      if (record?.kind !== 'offset-commit' || record.groupId !== group.name) continue
      const place = `${record.topic}/${record.partitionIndex}`
      if (record.value === null || committed.has(place)) continue
      committed.set(place, record.value.offset)
      newestMs ??= timestamp + aheadMs
    }
    beforeOffset = Math.min(found.searchedFrom, beforeOffset - 1)
  }
  return { offsets: committed, newestMs }
}
