// GET topics/T/P/OFFSET: one record; and …/value: its exact bytes.

import type { TopicPartition } from '@weir/client'
import { type HttpResponse, scaledToHeap } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { invalid, topicOf, wholeNumber } from '../call/input.ts'
import type { ShownRecord } from '../types.ts'
import { checkWhole, maxExportedBytes } from './record-json.ts'
import { searchRecords } from './record-search.ts'
import { bytesToRead, withSchemas } from './with-schemas.ts'

const SHOWN_BYTES = 20_000
/** @limit Console | Key or value that is shown in full | bytes | The beginning is shown and marked as cut. With a heap below 2 GiB the limit is lower, down to 1 MiB. */
export const ALL_BYTES = 64 * 1024 * 1024
const LEAST_ALL_BYTES = 1024 * 1024

export async function recordAt(call: ApiCall): Promise<HttpResponse> {
  const isAll = call.query.get('all') === '1'
  const shownBytes = isAll
    ? scaledToHeap(call.services.env, LEAST_ALL_BYTES, ALL_BYTES)
    : SHOWN_BYTES
  const record = await findRecord(call, isAll ? shownBytes : bytesToRead(call, shownBytes))
  const [shown] = await withSchemas(call, call.param('topic'), [record], shownBytes)
  return json(shown)
}

export async function recordValue(call: ApiCall): Promise<HttpResponse> {
  const maxBytes = maxExportedBytes(call.services.env)
  const { hasMoreHeaders: _, ...record } = await findRecord(call, maxBytes)
  checkWhole({ ...record, key: null, headers: [] }, maxBytes)
  const { value, partition, offset } = record
  const { text, base64 } = value ?? { text: '' }
  const name = `${call.param('topic')}-${partition}-${offset}`
  return {
    status: 200,
    contentType: 'application/octet-stream',
    headers: { 'content-disposition': `attachment; filename="${name}"` },
    body: text === undefined ? Buffer.from(base64 ?? '', 'base64') : Buffer.from(text),
  }
}

export async function findRecord(call: ApiCall, maxValueBytes: number): Promise<ShownRecord> {
  const { name, partitions } = topicOf(call)
  call.need('READ', 'TOPIC', name)
  const partition = wholeNumber(call.param('partition'), 'partition')
  const offset = wholeNumber(call.param('offset'), 'offset')
  if (partitions[partition] === undefined)
    throw invalid(`topic ${name} has no partition ${partition}`)
  const record = await findRecordIn(call, { topic: name, partition, offset }, maxValueBytes)
  if (record !== null) return record
  const why =
    'the record was deleted or compacted, the offset is a transaction marker, or it is not written yet'
  throw new ApiError(
    404,
    'NO_RECORD',
    `${name}/${partition} has no record at offset ${offset}: ${why}`,
  )
}

/** Null if there is none at the offset. The caller has checked the rights. */
export async function findRecordIn(
  call: ApiCall,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  maxValueBytes: number,
): Promise<ShownRecord | null> {
  const search = searchRecords(call, {
    topic,
    partitions: [partition],
    before: new Map([[partition, offset + 1]]),
    after: new Map([[partition, offset]]),
    limit: 1,
    maxValueBytes,
  })
  for await (const piece of search) {
    if (piece.kind === 'hits' && piece.hits[0] !== undefined) return piece.hits[0]
    if (piece.kind === 'end' && piece.end.skipped[0] !== undefined) {
      throw new ApiError(503, 'NOT_READABLE', piece.end.skipped[0].reason)
    }
  }
  return null
}
