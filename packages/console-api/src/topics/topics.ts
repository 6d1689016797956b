// GET topics: all topics that the user may see, as columns. One answer for 10,000 topics: the browser
// filters and sorts them. With ?names=1 only their names, at once.

import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import type { Names, TopicColumns, TopicFacts, TopicPart } from '../types.ts'
import type { Rates } from './rates.ts'
import type { TopicFactsCache } from './topic-facts.ts'
import { addParts, topicParts } from './topic-parts.ts'

export async function listTopics(
  call: ApiCall,
  cache: TopicFactsCache,
  rates: Rates,
): Promise<HttpResponse> {
  if (call.query.get('names') === '1') return json<Names>({ name: visibleTopics(call, cache).name })
  const { parts, silent } = await gather<Parts>(call, () => topicParts(call.services, rates))
  const byName = parts.map(part => (part instanceof Map ? part : new Map(Object.entries(part))))
  if (call.isFromPeer) return json(Object.fromEntries(byName[0] ?? []))
  const facts = visibleTopics(call, cache)
  const sums = facts.name.map(name => addParts(byName.map(part => part.get(name))))
  const rounded = (value: number) => Math.round(value * 10) / 10
  return json<TopicColumns>({
    ...facts,
    records: sums.map(({ records }) => records),
    isMeasured: sums.map(({ isMeasured }) => isMeasured !== false),
    bytes: sums.map(({ bytes }) => bytes),
    oldestMs: sums.map(({ oldestMs }) => oldestMs),
    recordsPerSecond: sums.map(each => rounded(each.recordsPerSecond)),
    bytesInPerSecond: sums.map(each => Math.round(each.bytesInPerSecond)),
    bytesOutPerSecond: sums.map(each => Math.round(each.bytesOutPerSecond)),
    silent,
  })
}

/** Other nodes send theirs as an object. */
type Parts = Map<string, TopicPart> | Readonly<Record<string, TopicPart>>

export function visibleTopics(call: ApiCall, cache: TopicFactsCache): TopicFacts {
  const all = cache.read()
  const isSeen = all.name.map(name => call.sees('DESCRIBE', 'TOPIC', name))
  if (isSeen.every(Boolean)) return all
  const seen = <T>(values: readonly T[]) => values.filter((_, index) => isSeen[index])
  return {
    name: seen(all.name),
    partitions: seen(all.partitions),
    copies: seen(all.copies),
    isInternal: seen(all.isInternal),
    health: seen(all.health),
  }
}
