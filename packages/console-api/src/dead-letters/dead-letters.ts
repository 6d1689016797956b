// GET dead-letters: the topics that have them. GET dead-letters/T: their reasons, with what was sent back.

import type { Partition } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { batchMaxTimestamp, OutputLimitError, records } from '@weir/protocol'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { topicOf } from '../call/input.ts'
import { redrivenOf } from '../changes/changes.ts'
import { searchRecords } from '../records/record-search.ts'
import type { LetterSummary, LetterTopic, LetterTopics, ShownRecord } from '../types.ts'
import { letterOf, redrivenIn, shortReason } from './dead-letter-headers.ts'
import type { Redrives } from './redrives.ts'

/** The records that are looked at in the newest batch of a topic. */
const MAX_LOOKED_AT = 5
const MAX_HEADERS = 1_000
const MAX_BATCH_BYTES = 1_048_576
/** The rest is looked at by the next call: what was found is kept. */
const LOOK_MS = 800
const MAX_LETTERS = 10_000
/** Notes of what was sent back name 100 letters. */
const READ_BYTES = 2_500

/** By partition: its end when it was last read, and the time of its newest record if that is a dead-letter record. */
export type NewestLetters = Map<
  string,
  { readonly endOffset: number; readonly newestMs: number | null }
>

export async function listDeadLetters(call: ApiCall, seen: NewestLetters): Promise<HttpResponse> {
  const { parts, silent } = await gather(call, () => letterTopicsHere(call, seen))
  if (call.isFromPeer) return json(parts[0])
  const topics = new Map<string, LetterTopic>()
  for (const each of parts.flat()) {
    const known = topics.get(each.topic)
    topics.set(each.topic, {
      topic: each.topic,
      records: each.records + (known?.records ?? 0),
      newestMs: Math.max(each.newestMs, known?.newestMs ?? 0),
    })
  }
  return json<LetterTopics>({
    topics: [...topics.values()].sort((a, b) => b.newestMs - a.newestMs),
    silent,
  })
}

export async function letterTopicsHere(call: ApiCall, seen: NewestLetters): Promise<LetterTopic[]> {
  const { replicaManager, env } = call.services
  const endMs = env.clock.monotonicMs() + LOOK_MS
  const found: LetterTopic[] = []
  for (const partition of [...replicaManager.partitions()]) {
    const { topic, isLeader, log, highWatermark } = partition
    const count = highWatermark - log.logStartOffset
    if (!isLeader || count <= 0 || !call.sees('READ', 'TOPIC', topic)) continue
    if (env.clock.monotonicMs() > endMs) break
    const newestMs = await newestLetter(seen, partition)
    if (newestMs !== null) found.push({ topic, records: count, newestMs })
  }
  return found
}

/** When the newest record was written; null if it is no dead letter. */
async function newestLetter(
  lettersSeen: NewestLetters,
  partition: Partition,
): Promise<number | null> {
  const { log, highWatermark, topicId, partitionIndex } = partition
  const place = `${topicId}/${partitionIndex}`
  const seen = lettersSeen.get(place)
  if (seen?.endOffset === highWatermark) return seen.newestMs
  const outcome = await log.read({
    fromOffset: highWatermark - 1,
    maxBytes: 1,
    limitOffset: highWatermark,
    minOneBatch: true,
  })
  if (outcome.kind === 'failed') return null
  let newestMs: number | null = null
  const [batch] = outcome.chunks
  try {
    const isSmall = batch !== undefined && batch.length <= MAX_BATCH_BYTES
    let looked = 0
    for (const { headers } of isSmall ? records(batch, 0, MAX_BATCH_BYTES * 4, MAX_HEADERS) : []) {
      if (++looked > MAX_LOOKED_AT) break
      const shown = headers.map(({ key, value }) => [key, textOf(value)] as const)
      const isOfLetters =
        letterOf({ headers: shown }) !== null || redrivenIn({ headers: shown }) !== null
      if (isOfLetters && isSmall) newestMs = batchMaxTimestamp(batch, 0)
    }
  } catch (error) {
    if (!(error instanceof OutputLimitError)) throw error
  } finally {
    outcome.release()
  }
  lettersSeen.set(place, { endOffset: highWatermark, newestMs })
  return newestMs
}

function textOf(value: Buffer | null) {
  return value === null ? null : { text: value.toString('utf8'), bytes: value.length }
}

export interface Letters {
  /** Those that are looked at, newest first. */
  readonly letters: readonly ShownRecord[]
  /** `partition:offset` of those that went back, whether from here or by `weir queues redrive`. */
  readonly sentBack: ReadonlySet<string>
}

export async function lettersIn(call: ApiCall, topic: string, count: number): Promise<Letters> {
  const letters: ShownRecord[] = []
  const sentBack = await redrivenOf(call, topic)
  const search = searchRecords(call, {
    topic,
    partitions: Array.from({ length: count }, (_, index) => index),
    limit: MAX_LETTERS,
    maxValueBytes: READ_BYTES,
  })
  for await (const piece of search) {
    for (const hit of piece.kind === 'hits' ? piece.hits : []) {
      if (letterOf(hit) !== null) letters.push(hit)
      else for (const offset of redrivenIn(hit) ?? []) sentBack.add(`${hit.partition}:${offset}`)
    }
  }
  return { letters, sentBack }
}

export async function describeDeadLetters(
  call: ApiCall,
  redrives: Redrives,
): Promise<HttpResponse> {
  const { name, partitions } = topicOf(call)
  call.need('READ', 'TOPIC', name)
  const { letters, sentBack: sent } = await lettersIn(call, name, partitions.length)
  const reasons = new Map<
    string,
    { count: number; sentBack: number; newestMs: number; to: Set<string> }
  >()
  for (const letter of letters) {
    const reason = shortReason(letterOf(letter)?.reason ?? '')
    const known = reasons.get(reason) ?? {
      count: 0,
      sentBack: 0,
      newestMs: letter.timeMs,
      to: new Set(),
    }
    known.count++
    if (sent.has(`${letter.partition}:${letter.offset}`)) known.sentBack++
    known.to.add(letterOf(letter)?.topic ?? '')
    reasons.set(reason, known)
  }
  return json<LetterSummary>({
    topic: name,
    letters: letters.length,
    isAll: letters.length < MAX_LETTERS,
    reasons: [...reasons]
      .map(([reason, { to, ...rest }]) => ({ reason, ...rest, topics: [...to].sort() }))
      .sort((a, b) => b.count - a.count),
    redrives: [...redrives.progress.values()].filter(each => each.topic === name),
  })
}
