// The start and end of a read: words, offsets, counts from the end, times.
import {
  type Cluster,
  type IsolationLevel,
  listOffsets,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  type TopicPartition,
} from '@weir/client'
import { CommandError, UsageError } from '../errors.ts'
import { parseDurationMs, parseTimestampMs } from './duration.ts'
import type { TopicSelection } from './key-values.ts'

export type Start =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'offset'; readonly offset: number }
  /** This number of records before the end. */
  | { readonly kind: 'last'; readonly count: number }
  | { readonly kind: 'time'; readonly timestampMs: number }

/**
 * The largest number that is read as an offset. Larger ones are milliseconds; as a time it is in
 * the year 2001.
 */
const LARGEST_OFFSET = 999_999_999_999

/**
 * Parses `earliest`, `latest`, `42`, `-10`, `2026-01-31T12:00` or `1h` (ago). Throws UsageError.
 */
export function parseStart(text: string, nowMs: number = Date.now()): Start {
  if (text === 'earliest' || text === 'beginning') return { kind: 'earliest' }
  if (text === 'latest' || text === 'end') return { kind: 'latest' }
  if (/^\d{1,15}$/.test(text)) {
    const value = Number(text)
    return value <= LARGEST_OFFSET
      ? { kind: 'offset', offset: value }
      : { kind: 'time', timestampMs: value }
  }
  if (/^-\d{1,12}$/.test(text)) return { kind: 'last', count: -Number(text) }
  if (/^P|^[\d.]+[a-z]/.test(text)) {
    return { kind: 'time', timestampMs: nowMs - parseDurationMs(text) }
  }
  if (/^\d{4}-/.test(text)) return { kind: 'time', timestampMs: parseTimestampMs(text) }
  throw new UsageError(
    `'${text}' is not a position: use earliest, latest, an offset, -N, a time such as 2026-01-31T12:00, or a duration such as 1h`,
  )
}

export interface Range extends TopicPartition {
  readonly offset: number
  /** The exclusive end: the end of the log at the time of the lookup. */
  readonly endOffset: number
}

export interface RangeQuery {
  readonly from: Start
  readonly to: Start | null
  /** Ends at the end of the log, wherever `to` is. */
  readonly mustExit: boolean
  /** With 'read_committed' a log ends where its first open transaction begins. */
  readonly isolationLevel: IsolationLevel
}

/** Finds the range of every selected partition. Throws CommandError, KafkaError. */
export async function resolveRange(
  cluster: Cluster,
  selections: readonly TopicSelection[],
  query: RangeQuery,
): Promise<Range[]> {
  const partitions = selections.flatMap(({ topic, partitions: chosen }) => {
    const count = cluster.cachedTopic(topic)?.partitions.length ?? 0
    const outside = chosen?.find(partition => partition >= count)
    if (outside !== undefined) {
      throw new CommandError(`topic '${topic}' has partitions 0 to ${count - 1}, not ${outside}`)
    }
    const all = Array.from({ length: count }, (_, partition) => partition)
    return (chosen ?? all).map(partition => ({ topic, partition }))
  })
  const look = (start: Start) => lookUp(cluster, partitions, start, query)
  const starts = await look(query.from)
  const ends = query.mustExit ? await look({ kind: 'latest' }) : null
  const limits = query.to === null ? null : await look(query.to)
  const endless = Number.MAX_SAFE_INTEGER
  return partitions.map((item, index) => ({
    ...item,
    offset: starts[index] ?? 0,
    endOffset: Math.min(ends?.[index] ?? endless, limits?.[index] ?? endless),
  }))
}

async function lookUp(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  start: Start,
  isolation: Pick<RangeQuery, 'isolationLevel'>,
): Promise<number[]> {
  const ask = async (timestamp: number): Promise<number[]> => {
    const queries = partitions.map(item => ({ ...item, timestamp }))
    const outcomes = await listOffsets(cluster, queries, isolation)
    return outcomes.map(({ value, error }) => {
      if (value === null) throw error
      return value.offset
    })
  }
  switch (start.kind) {
    case 'earliest':
      return await ask(OFFSET_EARLIEST)
    case 'latest':
      return await ask(OFFSET_LATEST)
    case 'offset':
      return partitions.map(() => start.offset)
    case 'last': {
      const [first, end] = await Promise.all([ask(OFFSET_EARLIEST), ask(OFFSET_LATEST)])
      return end.map((offset, index) => Math.max(first[index] ?? 0, offset - start.count))
    }
    case 'time': {
      const found = await ask(start.timestampMs)
      if (!found.includes(-1)) return found
      const end = await ask(OFFSET_LATEST)
      return found.map((offset, index) => (offset === -1 ? (end[index] ?? 0) : offset))
    }
  }
}
