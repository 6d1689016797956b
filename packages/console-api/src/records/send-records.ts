// POST topics/T/records: `{"records":[{"key","value","headers","partition","timeMs"}]}`. Bytes are a text,
// null, or {"base64":…}. Keys go to the partitions that Kafka's clients choose.

import { partitionOfKey, type TopicPartition } from '@weir/client'
import { type HttpResponse, ownTurn } from '@weir/core'
import { type NewRecord, produceApi, RecordBatchBuilder } from '@weir/protocol'
import { type ApiCall, json, throwKafkaError } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { askNode } from '../call/gather.ts'
import {
  bodyOf,
  type Fields,
  fieldsOf,
  invalid,
  list,
  topicOf,
  wholeNumber,
} from '../call/input.ts'
import type { Sent, SentRecords } from '../types.ts'

const TIMEOUT_MS = 30_000
const ALL_REPLICAS = -1
/** @limit Console | Records sent in one request | records | The request is refused with status 400. */
export const MAX_RECORDS = 10_000
const RECORDS_PER_TURN = 1_000

/** The same records as the request has them, for another node, and as bytes. */
interface Outgoing {
  readonly given: Fields[]
  readonly built: NewRecord[]
}

export async function sendRecords(call: ApiCall): Promise<HttpResponse> {
  const { name, partitions } = topicOf(call)
  call.need('WRITE', 'TOPIC', name)
  const given = list(await bodyOf(call), 'records').map(each => fieldsOf(each, 'a record'))
  if (given.length === 0 || given.length > MAX_RECORDS) {
    throw invalid(`'records' must have 1 to ${MAX_RECORDS} records`)
  }
  // All or none: every record is checked before the first partition is sent to.
  const byPartition = new Map<number, Outgoing>()
  const { clock } = call.services.env
  for (const [index, fields] of given.entries()) {
    const record = newRecord(fields, call.nowMs)
    const partition = partitionOf(call, fields, partitions.length)
    const records = byPartition.get(partition) ?? { given: [], built: [] }
    records.given.push(fields)
    records.built.push(record)
    byPartition.set(partition, records)
    if (index % RECORDS_PER_TURN === 0) await ownTurn(clock)
  }
  await ownTurn(clock)
  for (const partition of byPartition.keys()) leaderOf(call, name, partition)
  if (call.isDryRun) return json({ sent: [], partitions: [...byPartition.keys()] })
  // The node that was asked first has noted it.
  if (!call.isFromPeer)
    call.note(`produced ${given.length === 1 ? 'a record' : `${given.length} records`} to ${name}`)
  const sent = await Promise.all(
    [...byPartition].map(([partition, records]) =>
      sendBuilt(call, { topic: name, partition }, records),
    ),
  )
  return json<SentRecords>({ sent: sent.flat() }, 201)
}

/** Throws an ApiError if there is none. */
function leaderOf({ services }: ApiCall, topic: string, partition: number): number {
  const leader = services.metadata.partition(topic, partition)?.leader ?? -1
  if (leader >= 0) return leader
  throw new ApiError(409, 'NO_LEADER', `${topic}/${partition} has no leader`)
}

/** Sends to the leader of the partition, in the name of the user. */
export async function sendTo(
  call: ApiCall,
  topic: string,
  partition: number,
  records: readonly Fields[],
): Promise<Sent[]> {
  const built = records.map(record => newRecord(record, call.nowMs))
  return await sendBuilt(call, { topic, partition }, { given: [...records], built })
}

async function sendBuilt(
  call: ApiCall,
  { topic, partition }: TopicPartition,
  { given: records, built }: Outgoing,
): Promise<Sent[]> {
  const { metadata, nodeId } = call.services
  const leader = leaderOf(call, topic, partition)
  if (leader !== nodeId) {
    if (call.isFromPeer)
      throw new ApiError(
        409,
        'MOVED',
        `the leader of ${topic}/${partition} has just changed`,
        'try again',
      )
    const body = { records: records.map(record => ({ ...record, partition })) }
    const path = `topics/${encodeURIComponent(topic)}/records`
    const question = { method: 'POST', path, body }
    return (await askNode<{ sent: Sent[] }>(call, leader, question)).sent
  }
  const batch = new RecordBatchBuilder()
  for (const record of built) batch.append(record)
  await ownTurn(call.services.env.clock)
  const topicId = metadata.topic(topic)?.topicId ?? ''
  const { responses } = await call.run(produceApi, {
    acks: ALL_REPLICAS,
    timeoutMs: TIMEOUT_MS,
    topicData: [
      { name: topic, topicId, partitionData: [{ index: partition, records: batch.build() }] },
    ],
  })
  const response = responses[0]?.partitionResponses[0]
  throwKafkaError(response?.errorCode ?? 0, response?.errorMessage)
  const baseOffset = response?.baseOffset ?? 0
  return records.map((_, index) => ({ partition, offset: String(baseOffset + index) }))
}

function partitionOf(call: ApiCall, record: Fields, count: number): number {
  if (record['partition'] !== undefined && record['partition'] !== null) {
    const partition = wholeNumber(record['partition'], 'partition')
    if (partition >= 0 && partition < count) return partition
    throw invalid(`the partition must be between 0 and ${count - 1}, not ${partition}`)
  }
  const key = bytesIn(record['key'], 'key')
  return key === null ? call.services.env.random.below(count) : partitionOfKey(key, count)
}

function newRecord(record: Fields, nowMs: number): NewRecord {
  const headers = record['headers'] === undefined ? [] : list(record, 'headers')
  return {
    timestamp: record['timeMs'] === undefined ? nowMs : wholeNumber(record['timeMs'], 'timeMs'),
    key: bytesIn(record['key'], 'key'),
    value: bytesIn(record['value'], 'value'),
    headers: headers.map(header => {
      if (!Array.isArray(header) || typeof header[0] !== 'string') {
        throw invalid('a header must be an array: [name, value]')
      }
      return { key: header[0], value: bytesIn(header[1], 'a header') }
    }),
  }
}

function bytesIn(value: unknown, name: string): Buffer | null {
  if (value === undefined || value === null) return null
  if (typeof value === 'string') return Buffer.from(value)
  const base64 = fieldsOf(value, `'${name}'`)['base64']
  if (typeof base64 !== 'string') {
    throw invalid(`'${name}' must be a string, null, or {"base64":"…"}`)
  }
  const bytes = Buffer.from(base64, 'base64')
  // Node leaves out what is no base64: other bytes would be stored.
  const digits = base64.replace(/[\s=]+/g, '').length
  if (digits === Math.ceil((bytes.length * 4) / 3)) return bytes
  throw invalid(`the base64 of '${name}' is not valid`)
}
