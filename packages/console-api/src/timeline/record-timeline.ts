// GET topics/T/P/OFFSET/life: what became of a record. What is not known any more is null, and never guessed.

import type { HttpResponse } from '@weir/core'
import { quoted } from '@weir/filter'
import { batchAttributes, batchRecordCount, codecOf, isTransactional } from '@weir/protocol'
import { type ApiCall, json } from '../call/api-call.ts'
import { askNode, gather } from '../call/gather.ts'
import { wholeNumber } from '../call/input.ts'
import { letterOf } from '../dead-letters/dead-letter-headers.ts'
import { letterTopicsHere, type NewestLetters } from '../dead-letters/dead-letters.ts'
import { commitsAt } from '../groups/commits.ts'
import { type GroupLag, groupLags, retentionOf } from '../groups/group-lag.ts'
import { findRecord } from '../records/record.ts'
import { quickSearch } from '../records/search-all.ts'
import type { FoundLetter, Reader, RecordTimeline, ShownRecord, Storage } from '../types.ts'

const SHOWN_BYTES = 1_000
const MAX_LETTER_TOPICS = 5
const MAX_DATED_GROUPS = 10
const EXACT_MS = 1_000
const MAX_STEPS = 16

export async function recordTimeline(call: ApiCall, seen: NewestLetters): Promise<HttpResponse> {
  const record = await findRecord(call, SHOWN_BYTES)
  const topic = call.param('topic')
  const [storage, readers, letters, newer] = await Promise.all([
    storageOf(call, topic, record),
    readersOf(call, topic, record),
    lettersOf(call, seen, topic, record),
    newerOf(call, topic, record),
  ])
  const retentionMs = retentionOf(call.services, topic)
  return json<RecordTimeline>({
    timeMs: record.timeMs,
    storage,
    readers,
    letters,
    newer,
    // Whole segments go at once, so it may stay longer.
    deletedMs: Number.isFinite(retentionMs) ? record.timeMs + retentionMs : null,
  })
}

async function storageOf(
  call: ApiCall,
  topic: string,
  record: ShownRecord,
): Promise<Storage | null> {
  const { metadata, nodeId } = call.services
  const leader = metadata.partition(topic, record.partition)?.leader ?? -1
  if (leader < 0) return null
  if (leader === nodeId)
    return await storageHere(call, topic, record.partition, Number(record.offset))
  const path = `node/storage/${encodeURIComponent(topic)}/${record.partition}/${record.offset}`
  return await askNode<Storage | null>(call, leader, {
    method: 'GET',
    path,
    timeoutMs: 2_000,
  }).catch(() => null)
}

export async function storageAt(call: ApiCall): Promise<HttpResponse> {
  const topic = call.param('topic')
  call.need('READ', 'TOPIC', topic)
  const partition = wholeNumber(call.param('partition'), 'partition')
  return json(
    await storageHere(call, topic, partition, wholeNumber(call.param('offset'), 'offset')),
  )
}

async function storageHere(
  { services }: ApiCall,
  topic: string,
  partitionIndex: number,
  offset: number,
): Promise<Storage | null> {
  const partition = services.replicaManager.getPartition(topic, partitionIndex)
  if (partition?.leaderState === null || partition === undefined) return null
  const limitOffset = partition.highWatermark
  const outcome = await partition.log.read({
    fromOffset: offset,
    maxBytes: 1,
    limitOffset,
    minOneBatch: true,
  })
  const [batch] = outcome.kind === 'read' ? outcome.chunks : []
  if (outcome.kind === 'failed' || batch === undefined) return null
  const attributes = batchAttributes(batch, 0)
  const have = partition.leaderState.followers.filter(each => each.logEndOffset > offset)
  const storage = {
    codec: codecOf(attributes) ?? 'unknown',
    batchRecords: batchRecordCount(batch, 0),
    isTransactional: isTransactional(attributes),
    on: [services.nodeId, ...have.map(({ replicaId }) => replicaId)].sort((a, b) => a - b),
    copies: partition.replicas.length,
    writer: services.replicaManager.writers.find(partition, offset),
  }
  outcome.release()
  return storage
}

async function readersOf(call: ApiCall, topic: string, record: ShownRecord): Promise<Reader[]> {
  const { partition, offset, timeMs } = record
  const path = `node/readers/${encodeURIComponent(topic)}/${partition}/${offset}?timeMs=${timeMs}`
  const here = () => readersHere(call, { topic, partition, offset: Number(offset), timeMs })
  const { parts } = await gather(call, here, { method: 'GET', path })
  return parts.flat().sort((a, b) => (a.group < b.group ? -1 : 1))
}

export async function readersAt(call: ApiCall): Promise<HttpResponse> {
  const place = {
    topic: call.param('topic'),
    partition: wholeNumber(call.param('partition'), 'partition'),
    offset: wholeNumber(call.param('offset'), 'offset'),
    timeMs: wholeNumber(call.query.get('timeMs'), 'timeMs'),
  }
  return json(await readersHere(call, place))
}

interface Place {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timeMs: number
}

async function readersHere(call: ApiCall, place: Place): Promise<Reader[]> {
  const readers: Reader[] = []
  for (const group of await groupLags(call)) {
    const lag = group.partitions.find(
      each => each.topic === place.topic && each.partition === place.partition,
    )
    if (lag === undefined) continue
    const isRead = (lag.committed ?? 0) > place.offset
    const isDated = isRead && readers.length < MAX_DATED_GROUPS
    const readMs = isDated ? await readTime(call, group, place) : null
    readers.push({ group: group.name, isRead, readMs, behindMs: lag.behindMs })
  }
  return readers
}

/** Halves the time since the record was written, by what the group had committed then. */
async function readTime(call: ApiCall, group: GroupLag, place: Place): Promise<number | null> {
  const key = `${place.topic}/${place.partition}`
  let unreadMs = Math.min(place.timeMs, call.nowMs)
  let readMs = call.nowMs
  let isKnown = false
  for (let step = 0; step < MAX_STEPS && readMs - unreadMs > EXACT_MS; step++) {
    const middleMs = Math.floor((unreadMs + readMs) / 2)
    const committed = (await commitsAt(call, group, middleMs)).offsets.get(key)
    if (committed !== undefined && committed > place.offset) {
      readMs = middleMs
      isKnown = true
    } else unreadMs = middleMs
  }
  return isKnown ? Math.round(readMs) : null
}

async function lettersOf(
  call: ApiCall,
  seen: NewestLetters,
  topic: string,
  record: ShownRecord,
): Promise<FoundLetter[]> {
  const { partition, offset, timeMs } = record
  const { parts } = await gather(call, () => letterTopicsHere(call, seen), {
    method: 'GET',
    path: 'dead-letters',
  })
  const names = ['__dlq.errors.offset', '__connect.errors.offset', 'x-original-offset']
  const filter = names.map(name => `header.${name} = ${offset}`).join(' or ')
  const topics = [...new Set(parts.flat().map(each => each.topic))].slice(0, MAX_LETTER_TOPICS)
  const found: FoundLetter[] = []
  for (const name of topics) {
    for (const hit of await quickSearch(call, name, { filter, fromMs: timeMs, limit: 20 })) {
      const letter = letterOf(hit)
      if (letter?.topic !== topic || letter.partition !== partition) continue
      const { partition: at, offset: to, timeMs: diedMs } = hit
      found.push({ topic: name, partition: at, offset: to, timeMs: diedMs, reason: letter.reason })
    }
  }
  return found
}

/** The newest record with the same key; null if this is it, or if the search would take long. */
async function newerOf(
  call: ApiCall,
  topic: string,
  record: ShownRecord,
): Promise<ShownRecord | null> {
  const key = record.key?.text
  if (key === undefined || key === '' || record.key?.isCut) return null
  const filter = `key = ${quoted(key)}`
  const after = new Map([[record.partition, Number(record.offset) + 1]])
  const [newest] = await quickSearch(call, topic, {
    filter,
    after,
    partitions: [record.partition],
    limit: 1,
  })
  return newest ?? null
}
