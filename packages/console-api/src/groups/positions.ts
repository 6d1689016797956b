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
}

export interface Position {
  readonly start: number
  readonly end: number
  /** The time of the record at the offset, or of the next one that still exists; -1 if there is none. */
  readonly timeMs: number
  readonly offsetThen: number | null
  /** Only transaction markers and gaps lie between the offset and the end. */
  readonly isDrained?: boolean
}

/** Timestamps of records, which never change. */
const MAX_KEPT = 20_000
const NO_RECORD_LEFT = -2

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
  { reading }: ApiCall,
  partition: Partition,
  { offset, thenMs }: PositionQuestion,
): Promise<Position> {
  const { log } = partition
  const end = await partition.consumerEndOffset()
  const start = log.logStartOffset
  const at = Math.max(start, offset ?? start)
  const found =
    at >= end ? NO_RECORD_LEFT : await cachedTimestamp(reading.timestamps, partition, at)
  const position = { start, end, timeMs: Math.max(-1, found), isDrained: found === NO_RECORD_LEFT }
  if (thenMs === undefined) return { ...position, offsetThen: null }
  const then = await log.offsetForTimestamp(thenMs)
  return { ...position, offsetThen: then?.offset ?? end }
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
