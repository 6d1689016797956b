// How fast a group consumes and its topics grow, and what follows from the two rates.

import type { ApiCall } from '../call/api-call.ts'
import { durationText, plural, rateText } from '../call/words.ts'
import type { GroupRow, GroupStatus, Pace } from '../types.ts'
import { type Commits, commitsAt } from './commits.ts'
import type { GroupLag } from './group-lag.ts'
import { positionsOf } from './positions.ts'

/** Rates are measured over this time, or between the last two commits if those are further apart. */
const RECENT_MS = 20_000
/** A group whose offsets have not advanced for this long is stalled. */
const STALLED_MS = 5 * 60_000
/** A group that keeps up always has the records since its last commit as lag. */
const NORMAL_LAG_MS = 15_000
/** Two rates that differ by less than this share count as equal. */
const TOLERANCE = 0.05

export async function paceOf(call: ApiCall, group: GroupLag): Promise<Pace> {
  const latest = await commitsAt(call, group, call.nowMs + 1_000)
  const { readsPerSecond, spanMs } = await consumptionOf(call, group, latest)
  const thenMs = call.nowMs - spanMs
  const positions = await positionsOf(
    call,
    group.partitions.map(({ topic, partition, committed }) => {
      return { topic, partition, offset: committed, thenMs }
    }),
  )
  let produced = 0
  let lag = 0
  for (const [index, { end, records }] of group.partitions.entries()) {
    produced += Math.max(0, end - (positions[index]?.offsetThen ?? end))
    lag += records
  }
  const getsPerSecond = (produced * 1_000) / spanMs
  const gain = (readsPerSecond ?? 0) - getsPerSecond
  const isGaining = lag > 0 && group.members.length > 0 && gain > getsPerSecond * TOLERANCE
  return {
    readsPerSecond,
    getsPerSecond,
    caughtUpMs: isGaining ? Math.round(call.nowMs + (lag / gain) * 1_000) : null,
    lastCommitMs: latest.newestMs,
  }
}

/** Measures from commit to commit, so the rate does not depend on when it is asked for. */
async function consumptionOf(
  call: ApiCall,
  group: GroupLag,
  { offsets, newestMs }: Commits,
): Promise<{ readonly readsPerSecond: number | null; readonly spanMs: number }> {
  const unknown = { readsPerSecond: null, spanMs: RECENT_MS }
  const stalled = { readsPerSecond: 0, spanMs: RECENT_MS }
  if (newestMs === null) return unknown
  const silentMs = call.nowMs - newestMs
  if (silentMs > STALLED_MS) return stalled
  for (const windowMs of [RECENT_MS, STALLED_MS]) {
    const earlier = await commitsAt(call, group, newestMs - windowMs)
    if (earlier.newestMs === null) return unknown
    let read = 0
    for (const [place, offset] of offsets) {
      read += Math.max(0, offset - (earlier.offsets.get(place) ?? offset))
    }
    // Some clients commit the same offsets again while they work on a slow record.
    if (read === 0) continue
    const spanMs = newestMs - earlier.newestMs
    const hasPaused = spanMs > windowMs + STALLED_MS || silentMs > 1.5 * spanMs
    return hasPaused ? unknown : { readsPerSecond: (read * 1_000) / spanMs, spanMs }
  }
  return stalled
}

export function statusOf(row: GroupRow, { readsPerSecond, getsPerSecond }: Pace): GroupStatus {
  if ((row.unknownPartitions?.length ?? 0) > 0) return 'lag unknown'
  if (row.records === 0) return 'caught up'
  if (row.members === 0) return 'nobody reads'
  if (readsPerSecond === null) return 'behind'
  if (readsPerSecond === 0) return row.behindMs > 60_000 ? 'stalled' : 'behind'
  const workMs = (row.records / readsPerSecond) * 1_000
  if (Math.max(row.behindMs, workMs) < NORMAL_LAG_MS) return 'caught up'
  const gain = readsPerSecond - getsPerSecond
  if (Math.abs(gain) <= getsPerSecond * TOLERANCE) return 'keeping its distance'
  return gain > 0 ? 'catching up' : 'falling behind'
}

export function summaryOf(row: GroupRow, pace: Pace, nowMs: number): string {
  const { readsPerSecond, getsPerSecond, caughtUpMs, lastCommitMs } = pace
  const rates = `The group consumes ${rateText(readsPerSecond ?? 0)} records/s and producers add ${rateText(getsPerSecond)} records/s`
  const lastCommit =
    lastCommitMs === null ? '' : ` Its last commit was ${durationText(nowMs - lastCommitMs)} ago.`
  switch (statusOf(row, pace)) {
    case 'lag unknown':
      return `The lag of ${row.unknownPartitions?.join(', ')} is unknown, because no leader responds. The totals are lower bounds.`
    case 'caught up':
      return row.records === 0
        ? 'The group has no records left to consume.'
        : `${rates}. The lag is only what arrived in the last few seconds.`
    case 'nobody reads':
      return `The group has no members and a lag of ${plural(row.records, 'record')}.${lastCommit}`
    case 'stalled':
      return `The group has members, but its committed offsets have not advanced for 5 minutes. The consumers are stuck or do not commit.${lastCommit}`
    case 'behind':
      return `The group has too few recent commits to measure its rate.${lastCommit}`
    case 'keeping its distance':
      return `${rates}, so the lag stays about the same.`
    case 'catching up':
      return `${rates}. At these rates it catches up in about ${durationText((caughtUpMs ?? nowMs) - nowMs)}.`
    case 'falling behind':
      return `${rates}, so the lag is growing. More consumers can help, up to one per partition.`
  }
}

/** Null if the group has lost nothing and retention deletes none of its unread records within `aheadMs`. */
export function lossOf(row: GroupRow, nowMs: number, aheadMs: number): string | null {
  const { name, lostRecords, lossMs, expiringRecords = 0 } = row
  if (lostRecords > 0) {
    return `Group ${name} has lost ${plural(lostRecords, 'record')} that ${lostRecords === 1 ? 'was' : 'were'} deleted before the group consumed ${lostRecords === 1 ? 'it' : 'them'}.`
  }
  if (lossMs === null || lossMs - nowMs > aheadMs) return null
  const what = expiringRecords === 0 ? 'records' : plural(expiringRecords, 'record')
  const when = lossMs <= nowMs ? 'At its next check' : `In ${durationText(lossMs - nowMs)}`
  return `${when}, retention can delete ${what} that group ${name} has not consumed.`
}
