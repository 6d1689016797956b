// Where positions of groups lie in partitions: what is unread, and since when. Partitions without a copy
// on this node are asked of their leaders, all of a node at once.

import { firstTimestamp, type Partition } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { batchAttributes, isControl } from '@weir/protocol'
import { type ApiCall, json } from '../call/api-call.ts'
import { askNode } from '../call/gather.ts'
import { bodyOf, list } from '../call/input.ts'
import { copyHere } from '../records/search-slice.ts'

export interface PositionQuestion {
  readonly topic: string
  readonly partition: number
  /** Null: the first one. */
  readonly offset: number | null
  /** Wants `offsetThen`: the first offset that is not older. */
  readonly thenMs?: number
  readonly wantsLoss?: boolean
}

/** The first deletion by retention that includes unread records, if nothing more is produced or consumed. */
interface Loss {
  readonly atMs: number
  readonly records: number
}

export interface Position {
  readonly start: number
  readonly end: number
  /** The time of the record at the offset, or of the next one that still exists; -1 if there is none. */
  readonly timeMs: number
  readonly offsetThen: number | null
  /** Only transaction markers and gaps lie between the offset and the end. */
  readonly isDrained?: boolean
  /** Missing if the unread records are too young to expire soon, and from nodes of earlier versions. */
  readonly loss?: Loss
}

/** Timestamps of records, which never change. */
const MAX_KEPT = 20_000
const NO_RECORD_LEFT = -2
/** The time of a loss is computed exactly if it can be this near. */
export const LOSS_HORIZON_MS = 24 * 3_600_000
const LOSS_PRECISION_MS = 1_000

/** In the order of the questions; null where no node answers for the partition. */
export async function positionsOf(
  call: ApiCall,
  questions: readonly PositionQuestion[],
): Promise<(Position | null)[]> {
  const { services } = call
  const found: (Position | null)[] = questions.map(() => null)
  const elsewhere = new Map<number, number[]>()
  for (const [index, question] of questions.entries()) {
    const { topic, partition: partitionIndex } = question
    const partition = copyHere(services, topic, partitionIndex)
    if (partition !== null) {
      found[index] = await positionIn(call, partition, question)
      continue
    }
    const leader = services.metadata.partition(topic, partitionIndex)?.leader ?? -1
    if (leader >= 0) elsewhere.set(leader, [...(elsewhere.get(leader) ?? []), index])
  }
  const answers = [...elsewhere].map(async ([leader, indexes]) => {
    const body = { questions: indexes.map(index => questions[index]) }
    const question = { method: 'POST', path: 'node/positions', body, timeoutMs: 2_000 }
    const positions = await askNode<(Position | null)[]>(call, leader, question).catch(() => [])
    for (const [at, index] of indexes.entries()) found[index] = positions[at] ?? null
  })
  await Promise.all(answers)
  return found
}

export async function positionsHere(call: ApiCall): Promise<HttpResponse> {
  const questions = list(await bodyOf(call), 'questions') as readonly PositionQuestion[]
  const here = questions.map(async question => {
    const partition = copyHere(call.services, question.topic, question.partition)
    return partition === null ? null : await positionIn(call, partition, question)
  })
  return json(await Promise.all(here))
}

async function positionIn(
  { reading, nowMs }: ApiCall,
  partition: Partition,
  { offset, thenMs, wantsLoss = false }: PositionQuestion,
): Promise<Position> {
  const { log } = partition
  const end = await partition.consumerEndOffset()
  const start = log.logStartOffset
  const at = Math.max(start, offset ?? start)
  const found =
    at >= end ? NO_RECORD_LEFT : await cachedTimestamp(reading.timestamps, partition, at)
  const isDrained = found === NO_RECORD_LEFT
  const loss = wantsLoss && !isDrained ? lossIn(partition, { at, end, timeMs: found }, nowMs) : null
  const position = { start, end, timeMs: Math.max(-1, found), isDrained, ...(loss && { loss }) }
  if (thenMs === undefined) return { ...position, offsetThen: null }
  const then = await log.offsetForTimestamp(thenMs)
  return { ...position, offsetThen: then?.offset ?? end }
}

/** Asks the log's retention code, which deletes whole segments, at which time it first deletes offset `at`. */
function lossIn(
  { log, config }: Partition,
  { at, end, timeMs }: { readonly at: number; readonly end: number; readonly timeMs: number },
  nowMs: number,
): Loss | null {
  const { cleanupDelete, retentionMs } = config.log
  if (!cleanupDelete) return null
  const lostAt = (atMs: number) =>
    Math.min(end, log.logStartOffset + log.previewRetention(atMs, config.log).offsets) - at
  if (lostAt(nowMs) > 0) return { atMs: nowMs, records: lostAt(nowMs) }
  if (timeMs + retentionMs > nowMs + LOSS_HORIZON_MS) return null
  let safeMs = nowMs
  let atMs = nowMs + LOSS_HORIZON_MS + LOSS_PRECISION_MS
  // A newer record in the same segment keeps the old ones beyond the horizon.
  if (lostAt(atMs) <= 0) return { atMs: atMs + 60_000, records: 0 }
  while (atMs - safeMs > LOSS_PRECISION_MS) {
    const middleMs = Math.round((safeMs + atMs) / 2)
    if (lostAt(middleMs) > 0) atMs = middleMs
    else safeMs = middleMs
  }
  return { atMs, records: lostAt(atMs) }
}

async function cachedTimestamp(
  kept: Map<string, number>,
  partition: Partition,
  fromOffset: number,
): Promise<number> {
  const key = `${partition.topicId}/${partition.partitionIndex}/${fromOffset}`
  const known = kept.get(key)
  if (known !== undefined) return known
  const timestamp = await readTimestamp(partition, fromOffset)
  if (timestamp < 0) return timestamp
  if (kept.size >= MAX_KEPT) kept.clear()
  kept.set(key, timestamp)
  return timestamp
}

async function readTimestamp(partition: Partition, fromOffset: number): Promise<number> {
  let offset = fromOffset
  while (offset < partition.highWatermark) {
    const limitOffset = partition.highWatermark
    const outcome = await partition.log.read({
      fromOffset: offset,
      maxBytes: 1,
      limitOffset,
      minOneBatch: true,
    })
    if (outcome.kind === 'failed' || outcome.bytes === 0) return -1
    const [batch] = outcome.chunks
    try {
      if (batch === undefined) return -1
      const isMarker = isControl(batchAttributes(batch, 0))
      const timestamp = isMarker ? undefined : firstTimestamp(batch, offset)
      if (timestamp !== undefined) return timestamp
    } finally {
      outcome.release()
    }
    // The batch is a transaction marker, or it was compacted and nothing is left in it from the offset on.
    offset = outcome.endOffset
  }
  return NO_RECORD_LEFT
}
