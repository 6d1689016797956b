// GET groups/G/history: a group's lag over time, computed from its past commits. Nothing is recorded for
// the console. With ?rangeMs=N the range is that long, or as much of it as has commits.

import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { queryNumber } from '../call/input.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import type { GroupHistory } from '../types.ts'
import { commitsAt } from './commits.ts'
import { type GroupLag, lagOfGroup } from './group-lag.ts'
import { positionsOf } from './positions.ts'

const DAY_MS = 24 * 3_600_000
const MIN_RANGE_MS = 60_000
const STEPS = 48

export async function groupHistory(call: ApiCall): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const group = await lagOfGroup(call, call.param('group'))
    const { nowMs } = call
    const askedMs = queryNumber(call, 'rangeMs')
    const rangeMs = askedMs === null ? DAY_MS : await knownRange(call, group, askedMs)
    const timeMs = Array.from({ length: STEPS + 1 }, (_, step) =>
      Math.round(nowMs - ((STEPS - step) * rangeMs) / STEPS),
    )
    const points: (Lag | null)[] = []
    for (const atMs of timeMs.slice(0, -1)) {
      points.push(call.signal.aborted ? null : await lagAt(call, group, atMs))
    }
    points.push(group.gaps.length > 0 ? null : total(group.partitions))
    return json<GroupHistory>({
      timeMs,
      behindMs: points.map(point => point?.behindMs ?? null),
      records: points.map(point => point?.records ?? null),
    })
  })
}

/** Halves the range until the group has commits from its first half. */
async function knownRange(call: ApiCall, group: GroupLag, askedMs: number): Promise<number> {
  let rangeMs = Math.max(MIN_RANGE_MS, Math.min(DAY_MS, askedMs))
  while (rangeMs >= 2 * MIN_RANGE_MS) {
    if ((await commitsAt(call, group, call.nowMs - rangeMs / 2)).newestMs !== null) break
    rangeMs /= 2
  }
  return rangeMs
}

interface Lag {
  readonly records: number
  readonly behindMs: number
}

function total(partitions: readonly Lag[]): Lag {
  return {
    records: partitions.reduce((sum, each) => sum + each.records, 0),
    behindMs: Math.round(partitions.reduce((most, each) => Math.max(most, each.behindMs), 0)),
  }
}

/** Null if the commits of that time are not known, or a partition has no leader. */
async function lagAt(call: ApiCall, group: GroupLag, atMs: number): Promise<Lag | null> {
  const { offsets } = await commitsAt(call, group, atMs)
  if (offsets.size === 0 || group.gaps.length > 0) return null
  const questions = group.partitions.map(({ topic, partition, committed }) => {
    // A partition without a commit near that time was idle or stuck. Its lag was at least that of its present offset.
    const offset = offsets.get(`${topic}/${partition}`) ?? committed
    return { topic, partition, offset, thenMs: atMs }
  })
  const lags: Lag[] = []
  for (const [index, position] of (await positionsOf(call, questions)).entries()) {
    if (position === null) return null
    const { timeMs, offsetThen, start, end } = position
    // A record that was written later was not waiting then.
    if (timeMs < 0 || timeMs > atMs) continue
    const offset = Math.max(start, questions[index]?.offset ?? start)
    lags.push({ records: Math.max(0, (offsetThen ?? end) - offset), behindMs: atMs - timeMs })
  }
  return total(lags)
}
