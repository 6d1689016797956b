// GET search?q=TEXT: records of the last hour with the text, in all topics that the user may read. For a
// trace id, or a key of which one does not know the topic.

import { isInternalTopic } from '@weir/controller'
import type { HttpResponse } from '@weir/core'
import { quoted } from '@weir/filter'
import { type ApiCall, CHANGES_TOPIC, json } from '../call/api-call.ts'
import { invalid } from '../call/input.ts'
import type { FoundRecords, ShownRecord } from '../types.ts'
import { searchRecords } from './record-search.ts'
import { bytesToRead, withSchemas } from './with-schemas.ts'

const HOUR_MS = 3_600_000
const PATIENCE_MS = 4_000
const TOPIC_PATIENCE_MS = 700
const MAX_FOUND = 200
const PER_TOPIC = 20
const SHOWN_BYTES = 1_000

export async function searchAll(call: ApiCall): Promise<HttpResponse> {
  const text = (call.query.get('q') ?? '').trim()
  if (text === '') throw invalid("'q' must be the text to search for")
  const { services, reading, signal } = call
  const fromMs = call.nowMs - HOUR_MS
  const topics = [...services.metadata.topics]
    .map(({ name }) => name)
    .filter(name => !isInternalTopic(name) && name !== CHANGES_TOPIC)
    .filter(name => call.sees('READ', 'TOPIC', name) && isRecent(call, name, fromMs))
  const endMs = services.env.clock.monotonicMs() + PATIENCE_MS
  const records: (ShownRecord & { readonly topic: string })[] = []
  let searchedTopics = 0
  if (!(await reading.searches.enter(signal))) return json({})
  try {
    const filter = quoted(text)
    for (const topic of topics) {
      const isLate = services.env.clock.monotonicMs() > endMs
      if (isLate || signal.aborted || records.length >= MAX_FOUND) break
      const found = await quickSearch(call, topic, { filter, fromMs, limit: PER_TOPIC })
      const shown = await withSchemas(call, topic, found, SHOWN_BYTES)
      records.push(...shown.map(record => ({ topic, ...record })))
      searchedTopics++
    }
  } finally {
    reading.searches.leave()
  }
  records.sort((a, b) => a.timeMs - b.timeMs)
  return json<FoundRecords>({ records, searchedTopics, topics: topics.length })
}

/** False only if this node knows that nothing came in. */
function isRecent({ services, nowMs }: ApiCall, topic: string, fromMs: number): boolean {
  const partitions = services.metadata.topic(topic)?.partitions ?? []
  return partitions.some(({ partitionIndex }) => {
    const here = services.replicaManager.getPartition(topic, partitionIndex)
    return here === undefined || here.log.bytesBetween(fromMs, nowMs) > 0
  })
}

interface QuickSearch {
  readonly filter: string
  readonly limit: number
  readonly fromMs?: number
  readonly after?: ReadonlyMap<number, number>
  readonly partitions?: readonly number[]
}

/** What is found within the patience of a page. */
export async function quickSearch(
  call: ApiCall,
  topic: string,
  { filter, limit, fromMs, after = new Map(), partitions }: QuickSearch,
): Promise<ShownRecord[]> {
  // None if the topic was deleted a moment ago.
  const all = call.services.metadata.topic(topic)?.partitions ?? []
  const { clock } = call.services.env
  const endMs = clock.monotonicMs() + TOPIC_PATIENCE_MS
  const found: ShownRecord[] = []
  const pieces = searchRecords(call, {
    topic,
    partitions: partitions ?? all.map(each => each.partitionIndex),
    filter,
    fromMs: fromMs ?? null,
    after,
    limit,
    maxValueBytes: bytesToRead(call, SHOWN_BYTES),
  })
  for await (const piece of pieces) {
    if (piece.kind === 'hits') found.push(...piece.hits)
    if (clock.monotonicMs() > endMs) break
  }
  return found
}
