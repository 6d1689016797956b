// Plans the reset of a group's offsets. A plan stays within the log and commits nothing.
import type { Cluster } from '../cluster.ts'
import { partitionKey, type TopicPartition } from '../topic-partition.ts'
import { listOffsets, OFFSET_EARLIEST, OFFSET_LATEST, type OffsetQuery } from './offsets.ts'

export type ResetTarget =
  | { readonly kind: 'earliest' | 'latest' | 'current' }
  | { readonly kind: 'offset'; readonly offset: number }
  /** This number of records before the end. */
  | { readonly kind: 'last'; readonly count: number }
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'shift'; readonly by: number }

export interface OffsetReset extends TopicPartition {
  readonly target: ResetTarget
}

export interface PlannedOffset extends TopicPartition {
  /** The committed offset, or null if there is none. */
  readonly from: number | null
  /**
   * The offset that the target names, which may lie outside the log. It is null if nothing was
   * committed ('current') or no record is that new ('time'); `to` is then the end offset.
   */
  readonly wanted: number | null
  readonly to: number
}

/** A partition without a committed offset cannot be shifted. */
export class NothingToShiftError extends Error {
  readonly partitionName: string

  constructor({ topic, partition }: TopicPartition) {
    super(`nothing was committed for ${topic}-${partition}, so it cannot be shifted`)
    this.partitionName = `${topic}-${partition}`
  }
}

/**
 * Returns the new offsets in the order of `resets`. Throws NothingToShiftError, or the error of a
 * partition whose offsets are unknown.
 */
export async function planOffsets(
  cluster: Cluster,
  resets: readonly OffsetReset[],
  committed: readonly (TopicPartition & { readonly offset: number })[],
): Promise<PlannedOffset[]> {
  const current = new Map(committed.map(each => [partitionKey(each), each.offset]))
  const stuck = resets.find(
    each => each.target.kind === 'shift' && !current.has(partitionKey(each)),
  )
  if (stuck !== undefined) throw new NothingToShiftError(stuck)
  // Times are looked up first, so that a record found by time is never beyond the end offset.
  const byTime = await lookUp(cluster, resets, target =>
    target.kind === 'time' ? target.timestampMs : null,
  )
  const [firsts, ends] = await Promise.all([
    lookUp(cluster, resets, () => OFFSET_EARLIEST),
    lookUp(cluster, resets, () => OFFSET_LATEST),
  ])
  return resets.map(reset => {
    const { topic, partition, target } = reset
    const from = current.get(partitionKey(reset)) ?? null
    const first = firsts.get(reset) ?? 0
    const end = ends.get(reset) ?? 0
    const planned = planOffset(target, { from, first, end, byTime: byTime.get(reset) ?? -1 })
    return { topic, partition, from, ...planned }
  })
}

export interface KnownOffsets {
  /** The committed offset, or null if there is none. */
  readonly from: number | null
  readonly first: number
  readonly end: number
  /** For a 'time' target, the first offset that is not older; -1 if there is none. */
  readonly byTime: number
}

/** Plans one partition from offsets that the caller has looked up. */
export function planOffset(
  target: ResetTarget,
  known: KnownOffsets,
): Pick<PlannedOffset, 'wanted' | 'to'> {
  const wanted = wantedOffset(target, known)
  return { wanted, to: Math.min(Math.max(wanted ?? known.end, known.first), known.end) }
}

function wantedOffset(target: ResetTarget, known: KnownOffsets): number | null {
  switch (target.kind) {
    case 'earliest':
      return known.first
    case 'latest':
      return known.end
    case 'current':
      return known.from
    case 'offset':
      return target.offset
    case 'last':
      return Math.max(known.first, known.end - target.count)
    case 'time':
      return known.byTime < 0 ? null : known.byTime
    case 'shift':
      return known.from === null ? null : known.from + target.by
  }
}

/** Lists an offset for each reset that has a timestamp. Throws the first error. */
async function lookUp(
  cluster: Cluster,
  resets: readonly OffsetReset[],
  timestampOf: (target: ResetTarget) => number | null,
): Promise<Map<OffsetReset, number>> {
  const queries = resets.flatMap((reset): (OffsetQuery & { reset: OffsetReset })[] => {
    const timestamp = timestampOf(reset.target)
    const { topic, partition } = reset
    return timestamp === null ? [] : [{ topic, partition, timestamp, reset }]
  })
  const outcomes = queries.length === 0 ? [] : await listOffsets(cluster, queries)
  return new Map(
    queries.map(({ reset }, index) => {
      const outcome = outcomes[index]
      if (outcome === undefined || outcome.value === null) throw outcome?.error
      return [reset, outcome.value.offset]
    }),
  )
}
