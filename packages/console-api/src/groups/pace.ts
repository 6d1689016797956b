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
  const { consumed, spanMs } = await consumptionOf(call, group, latest)
  const thenMs = call.nowMs - spanMs
  const positions = await positionsOf(
    call,
    group.partitions.map(({ topic, partition, committed }) => {
      return { topic, partition, offset: committed, thenMs }
    }),
  )
  const perSecond = (count: number) => (count * 1_000) / spanMs
  const flows = group.partitions.map(
    ({ topic, partition, end, records, behindMs, member }, index) => ({
      memberId: member?.memberId ?? null,
      records,
      behindMs,
      reads: perSecond(consumed?.get(`${topic}/${partition}`) ?? 0),
      gets: perSecond(Math.max(0, end - (positions[index]?.offsetThen ?? end))),
    }),
  )
  const { reads, gets } = total(flows)
  const leftMs = timeToCatchUp(flows)
  return {
    readsPerSecond: consumed === null ? null : reads,
    getsPerSecond: gets,
    caughtUpMs: leftMs === null ? null : Math.round(call.nowMs + leftMs),
    lastCommitMs: latest.newestMs,
  }
}

/** The lag of a partition, and its records per second in both directions. */
export interface Flow {
  readonly memberId: string | null
  readonly records: number
  readonly behindMs: number
  readonly reads: number
  readonly gets: number
}

function total(flows: readonly Flow[]): Omit<Flow, 'memberId'> {
  const sum = { records: 0, behindMs: 0, reads: 0, gets: 0 }
  for (const { records, behindMs, reads, gets } of flows) {
    sum.records += records
    sum.behindMs = Math.max(sum.behindMs, behindMs)
    sum.reads += reads
    sum.gets += gets
  }
  return sum
}

/**
 * A member shares its time among its partitions, but cannot help another member, so the slowest one decides.
 * Null if there is no lag, or if the lag of a member or of an unassigned partition does not shrink.
 */
export function timeToCatchUp(flows: readonly Flow[]): number | null {
  const byMember = new Map<string | null, Flow[]>()
  for (const flow of flows) {
    const own = byMember.get(flow.memberId) ?? []
    own.push(flow)
    byMember.set(flow.memberId, own)
  }
  let longestMs: number | null = null
  for (const [memberId, own] of byMember) {
    const { records, behindMs, reads, gets } = total(own)
    if (records === 0) continue
    if (memberId !== null && reads - gets > gets * TOLERANCE) {
      longestMs = Math.max(longestMs ?? 0, (records / (reads - gets)) * 1_000)
    } else if (memberId === null || behindMs >= NORMAL_LAG_MS) return null
  }
  return longestMs
}

/** The records consumed by partition; null if unknown. The span runs from commit to commit, which makes rates exact. */
async function consumptionOf(
  call: ApiCall,
  group: GroupLag,
  { offsets, newestMs }: Commits,
): Promise<{ readonly consumed: ReadonlyMap<string, number> | null; readonly spanMs: number }> {
  const unknown = { consumed: null, spanMs: RECENT_MS }
  const stalled = { consumed: new Map(), spanMs: RECENT_MS }
  if (newestMs === null) return unknown
  const silentMs = call.nowMs - newestMs
  if (silentMs > STALLED_MS) return stalled
  for (const windowMs of [RECENT_MS, STALLED_MS]) {
    const earlier = await commitsAt(call, group, newestMs - windowMs)
    if (earlier.newestMs === null) return unknown
    const consumed = new Map<string, number>()
    for (const [place, offset] of offsets) {
      const count = offset - (earlier.offsets.get(place) ?? offset)
      if (count > 0) consumed.set(place, count)
    }
    // Some clients commit the same offsets again while they work on a slow record.
    if (consumed.size === 0) continue
    const spanMs = newestMs - earlier.newestMs
    const hasPaused = spanMs > windowMs + STALLED_MS || silentMs > 1.5 * spanMs
    return hasPaused ? unknown : { consumed, spanMs }
  }
  return stalled
}

export function statusOf(row: GroupRow, pace: Pace): GroupStatus {
  const { readsPerSecond, getsPerSecond, caughtUpMs } = pace
  if ((row.unknownPartitions?.length ?? 0) > 0) return 'lag unknown'
  if (row.records === 0) return 'caught up'
  if (row.members === 0) return 'nobody reads'
  if (readsPerSecond === null) return 'behind'
  if (readsPerSecond === 0) return row.behindMs > 60_000 ? 'stalled' : 'behind'
  const workMs = (row.records / readsPerSecond) * 1_000
  if (Math.max(row.behindMs, workMs) < NORMAL_LAG_MS) return 'caught up'
  if (caughtUpMs !== null) return 'catching up'
  const gain = readsPerSecond - getsPerSecond
  if (Math.abs(gain) <= getsPerSecond * TOLERANCE) return 'keeping its distance'
  return gain > 0 ? 'behind' : 'falling behind'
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
      return readsPerSecond
        ? `${rates}, but the lag of some partitions is not shrinking.`
        : `The group has too few recent commits to measure its rate.${lastCommit}`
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
