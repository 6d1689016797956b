// How many dead letters queues have that were not sent back, by group and topic. A topic is read again only
// when something was written to it, or sent back.

import { type ApiCall, CHANGES_TOPIC } from '../call/api-call.ts'
import { type PositionQuestion, positionsOf } from '../groups/positions.ts'
import { letterOf } from './dead-letter-headers.ts'
import { lettersIn } from './dead-letters.ts'

const GROUP_HEADER = '__dlq.errors.group'
const MAX_KEPT_TOPICS = 1_000

/** By dead-letter topic. */
export type DeadCounts = Map<string, TopicCounts>

interface TopicCounts {
  /** Where the topic and the journal ended. */
  readonly ends: string
  /** By `GROUP TOPIC`. */
  readonly counts: Promise<ReadonlyMap<string, number>>
}

/** Null if the user may not read the topic. */
export async function deadCounts(
  call: ApiCall,
  kept: DeadCounts,
  topic: string,
): Promise<ReadonlyMap<string, number> | null> {
  const partitions = call.services.metadata.topic(topic)?.partitions
  if (partitions === undefined) return new Map()
  if (!call.sees('READ', 'TOPIC', topic)) return null
  const questions: PositionQuestion[] = partitions.map(({ partitionIndex: partition }) => {
    return { topic, partition, offset: null }
  })
  questions.push({ topic: CHANGES_TOPIC, partition: 0, offset: null })
  const positions = await positionsOf(call, questions)
  const ends = positions.map(each => (each === null ? '' : `${each.start}:${each.end}`)).join()
  const known = kept.get(topic)
  if (known?.ends === ends) return await known.counts
  if (kept.size >= MAX_KEPT_TOPICS) kept.clear()
  // Whoever asks meanwhile waits for the same. It goes on if this caller leaves.
  const counts = count(call.detached(), topic, partitions.length)
  kept.set(topic, { ends, counts })
  try {
    return await counts
  } catch (error) {
    kept.delete(topic)
    throw error
  }
}

async function count(
  call: ApiCall,
  topic: string,
  partitionCount: number,
): Promise<ReadonlyMap<string, number>> {
  const { letters, sentBack } = await lettersIn(call, topic, partitionCount)
  const counts = new Map<string, number>()
  for (const letter of letters) {
    if (sentBack.has(`${letter.partition}:${letter.offset}`)) continue
    const group = letter.headers.find(([name]) => name === GROUP_HEADER)?.[1]?.text ?? ''
    const key = `${group} ${letterOf(letter)?.topic}`
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  return counts
}
