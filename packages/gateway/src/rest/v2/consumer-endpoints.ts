// /consumers of the v2 API.

import type { ConsumerRecord, StartPosition, TopicPartition } from '@weir/client'
import { scaledToHeap } from '@weir/core'
import { isArray, JsonNumber, type JsonObject, type JsonValue } from '@weir/schemas'
import { type EndpointTable, type RestCall, textIn, WholeResponse } from '../endpoint.ts'
import { anything, int, list, long, object, oneOf, text } from '../json-schemas.ts'
import { badRequest, RestError } from '../rest-error.ts'
import type { ConsumerInstance } from './consumer-instance.ts'
import {
  decodePart,
  FORMAT_TYPES,
  FORMATS,
  formatOf,
  mediaTypeOf,
  objectsIn,
  PLAIN_TYPE,
} from './formats.ts'

const BASE = '/consumers/{group_name}'
const INSTANCE = `${BASE}/instances/{instance}`
const PLACE = { topic: text, partition: int }
const PARTITIONS = object({ partitions: list(object(PLACE), 10_000) })
const OFFSET_LIST = list(object({ ...PLACE, offset: long }), 10_000)
const OFFSETS = object({ offsets: OFFSET_LIST })
const RECORD = object({ topic: text, key: anything, value: anything, partition: int, offset: long })
const MAX_TIMEOUT_MS = 30_000
const DEFAULT_TIMEOUT_MS = 1_000
/** @limit REST Proxy | Records in a response of a v2 consumer, which has at least one | bytes | The next response has the other records. */
export const MAX_RESPONSE_BYTES = 16 * 1024 * 1024
/** @limit REST Proxy | One record of a v2 consumer as JSON | bytes | The request gets status 413, which names the offset. With a heap below 2 GiB the limit is lower, down to 32 MiB. */
export const MAX_RECORD_JSON_BYTES = 384 * 1024 * 1024
const LEAST_RECORD_JSON_BYTES = 32 * 1024 * 1024
/** A multiple of 3, so that only the last piece has padding. */
const BASE64_PIECE_BYTES = 48 * 1024
const COMMA = Buffer.from(',')
const TYPES = [PLAIN_TYPE, 'application/json']
const PARTITIONS_BODY = {
  types: TYPES,
  schema: PARTITIONS,
  example: { partitions: [{ topic: 'orders', partition: 0 }] },
}

function instanceOf({ services, user, path }: RestCall): ConsumerInstance {
  return services.consumers.find(user, path('group_name'), path('instance'))
}

function numberIn(object: JsonObject, name: string): number {
  const value = object.get(name)
  return value instanceof JsonNumber ? value.value : 0
}

function partitionsIn(body: JsonObject, name = 'partitions'): TopicPartition[] {
  return objectsIn(body, name).map(each => {
    return { topic: textIn(each, 'topic') ?? '', partition: numberIn(each, 'partition') }
  })
}

function offsetsIn(body: JsonObject): StartPosition[] {
  return objectsIn(body, 'offsets').map(each => {
    const topic = textIn(each, 'topic') ?? ''
    const offset = numberIn(each, 'offset')
    // A commit adds 1.
    if (Math.abs(offset) >= Number.MAX_SAFE_INTEGER)
      throw badRequest(`offset ${offset} is out of range`)
    return { topic, partition: numberIn(each, 'partition'), offset }
  })
}

async function create({ services, user, path, body, baseUrl }: RestCall) {
  const groupId = path('group_name')
  const format = textIn(body, 'format') ?? 'binary'
  const id = services.consumers.create(user, groupId, textIn(body, 'name'), {
    format: FORMATS.find(each => each === format) ?? 'binary',
    startAt: textIn(body, 'auto.offset.reset') === 'earliest' ? 'earliest' : 'latest',
    commitsAlone: String(body.get('auto.commit.enable') ?? 'true') === 'true',
  })
  const place = `${encodeURIComponent(groupId)}/instances/${encodeURIComponent(id)}`
  return { instance_id: id, base_uri: `${baseUrl}/consumers/${place}` }
}

async function subscribe(call: RestCall): Promise<undefined> {
  const topics = call.body.get('topics')
  const pattern = textIn(call.body, 'topic_pattern')
  if (isArray(topics) === (pattern !== undefined)) {
    throw badRequest("either 'topics' or 'topic_pattern' is needed")
  }
  const instance = instanceOf(call)
  if (pattern !== undefined) await instance.subscribeTo(pattern)
  else await instance.subscribe(isArray(topics) ? topics.map(String) : [])
  return undefined
}

async function readRecords(call: RestCall): Promise<WholeResponse> {
  const instance = instanceOf(call)
  const { format } = instance.settings
  const accept = call.request.headers.get('accept') ?? '*/*'
  const asked = formatOf(accept)
  if (asked !== format && !(asked === undefined && accept.includes('*/*'))) {
    throw new RestError(
      406,
      40601,
      `this consumer has the format ${format}: accept ${mediaTypeOf(format)}`,
    )
  }
  const limit = (name: string, preset: number, max: number) => {
    const given = Number(call.query.get(name) ?? preset)
    return Number.isInteger(given) && given >= 0 ? Math.min(given, max) : preset
  }
  const limits = {
    timeoutMs: limit('timeout', DEFAULT_TIMEOUT_MS, MAX_TIMEOUT_MS),
    maxBytes: limit('max_bytes', MAX_RESPONSE_BYTES, MAX_RESPONSE_BYTES),
    signal: call.request.signal,
    memory: call.request.memory,
  }
  const { env } = call.user.cluster
  const maxJsonBytes = scaledToHeap(env, LEAST_RECORD_JSON_BYTES, MAX_RECORD_JSON_BYTES)
  const lines = await instance.poll(limits, async record => {
    const { topic, partition, offset, key, value } = record
    if (format === 'binary' && value !== null && value.length > BASE64_PIECE_BYTES) {
      return await largeBinaryLine(call, record, value)
    }
    const members: [string, JsonValue][] = [
      ['topic', topic],
      ['key', await decodePart(call, format, key)],
      ['value', await decodePart(call, format, value)],
      ['partition', new JsonNumber(String(partition))],
      ['offset', new JsonNumber(String(offset))],
    ]
    return await call.slices.print(new Map(members), maxJsonBytes)
  })
  return new WholeResponse({
    status: 200,
    contentType: mediaTypeOf(format),
    body: listBody(lines),
  })
}

/** The base64 is made in pieces, because a whole text would be one more copy of the value. */
async function largeBinaryLine(
  { slices }: RestCall,
  { topic, partition, offset, key }: ConsumerRecord,
  value: Buffer,
): Promise<Buffer[]> {
  const head = JSON.stringify({ topic, key: key?.toString('base64') ?? null }).slice(0, -1)
  const pieces = [Buffer.from(`${head},"value":"`)]
  for (let at = 0; at < value.length; at += BASE64_PIECE_BYTES) {
    pieces.push(Buffer.from(value.toString('base64', at, at + BASE64_PIECE_BYTES), 'latin1'))
    if (slices.isOver) await slices.next()
  }
  return [...pieces, Buffer.from(`","partition":${partition},"offset":${offset}}`)]
}

/** A JSON list of the records. A large one is sent in its pieces, which saves a copy. */
function listBody(records: readonly Buffer[][]): Buffer | AsyncIterable<Buffer> {
  const inner = records.flatMap(record => [COMMA, ...record]).slice(1)
  const pieces = [Buffer.from('['), ...inner, Buffer.from(']')]
  if (records.every(record => record.length === 1)) return Buffer.concat(pieces)
  return (async function* () {
    yield* pieces
  })()
}

async function commit(call: RestCall): Promise<WholeResponse> {
  const instance = instanceOf(call)
  if (!call.body.has('offsets')) await instance.commit()
  else {
    // Clients name the last record that they have processed.
    const next = offsetsIn(call.body).map(each => ({ ...each, offset: each.offset + 1 }))
    await instance.commitOffsets(next)
  }
  return new WholeResponse({ status: 200, contentType: PLAIN_TYPE, body: '{}' })
}

const plain = { responseTypes: [PLAIN_TYPE] } as const

export const CONSUMER_ENDPOINTS: EndpointTable = {
  [`POST ${BASE}`]: {
    summary: 'Create a consumer on this node; it is deleted after five minutes without use',
    body: {
      types: TYPES,
      isOptional: true,
      schema: object({
        'name?': { type: 'string', minLength: 1, maxLength: 200 },
        'format?': oneOf(...FORMATS),
        'auto.offset.reset?': oneOf('earliest', 'latest'),
        'auto.commit.enable?': { enum: ['true', 'false', true, false] },
      }),
      example: { name: 'reader', format: 'json', 'auto.offset.reset': 'earliest' },
    },
    status: 200,
    response: object({ instance_id: text, base_uri: text }),
    ...plain,
    handle: create,
  },
  [`DELETE ${INSTANCE}`]: {
    summary: 'Delete a consumer',
    status: 204,
    async handle({ services, user, path }) {
      await services.consumers.remove(user, path('group_name'), path('instance'))
      return undefined
    },
  },
  [`POST ${INSTANCE}/subscription`]: {
    summary: 'Subscribe to a list of topics, or to the topics that currently match a pattern',
    body: {
      types: TYPES,
      schema: object({
        'topics?': { ...list({ type: 'string', minLength: 1 }, 1_000), minItems: 1 },
        'topic_pattern?': { type: 'string', minLength: 1, maxLength: 500 },
      }),
      example: { topics: ['orders'] },
    },
    status: 204,
    handle: subscribe,
  },
  [`GET ${INSTANCE}/subscription`]: {
    summary: 'The subscribed topics',
    status: 200,
    response: object({ topics: list(text) }),
    ...plain,
    handle: async call => ({ topics: instanceOf(call).topics }),
  },
  [`DELETE ${INSTANCE}/subscription`]: {
    summary: 'Leave the group',
    status: 204,
    async handle(call) {
      await instanceOf(call).unsubscribe()
      return undefined
    },
  },
  [`POST ${INSTANCE}/assignments`]: {
    summary: 'Assign partitions manually, without group management',
    body: PARTITIONS_BODY,
    status: 204,
    async handle(call) {
      await instanceOf(call).assign(partitionsIn(call.body))
      return undefined
    },
  },
  [`GET ${INSTANCE}/assignments`]: {
    summary: 'The partitions that are assigned to the consumer',
    status: 200,
    response: PARTITIONS,
    ...plain,
    handle: async call => ({
      partitions: instanceOf(call).partitions.map(({ topic, partition }) => ({ topic, partition })),
    }),
  },
  [`GET ${INSTANCE}/records`]: {
    summary:
      "Fetch records in the consumer's format. The first call joins the group and may return none",
    query: { timeout: { ...int, maximum: MAX_TIMEOUT_MS }, max_bytes: int },
    status: 200,
    response: list(RECORD),
    responseTypes: FORMAT_TYPES,
    handle: readRecords,
  },
  [`POST ${INSTANCE}/offsets`]: {
    summary:
      'Commit the offsets of the last processed records; without a body, commit all fetched records',
    body: { types: TYPES, schema: object({ 'offsets?': OFFSET_LIST }), isOptional: true },
    status: 200,
    response: object({}),
    ...plain,
    handle: commit,
  },
  [`GET ${INSTANCE}/offsets`]: {
    summary: 'The committed offsets of the assigned partitions, or of those in the body',
    status: 200,
    response: object({ offsets: list(object({ ...PLACE, offset: long, metadata: text })) }),
    ...plain,
    async handle(call) {
      const instance = instanceOf(call)
      const asked = partitionsIn(call.body)
      const committed = await instance.committed(asked.length > 0 ? asked : instance.partitions)
      const offsets = committed.map(({ topic, partition, offset, metadata }) => {
        return { topic, partition, offset, metadata }
      })
      return { offsets }
    },
  },
  [`POST ${INSTANCE}/positions`]: {
    summary: 'Seek to these offsets',
    body: {
      types: TYPES,
      schema: OFFSETS,
      example: { offsets: [{ topic: 'orders', partition: 0, offset: 0 }] },
    },
    status: 204,
    async handle(call) {
      await instanceOf(call).seek(offsetsIn(call.body))
      return undefined
    },
  },
  [`POST ${INSTANCE}/positions/beginning`]: {
    summary: 'Seek to the beginning of these partitions',
    body: PARTITIONS_BODY,
    status: 204,
    async handle(call) {
      await instanceOf(call).seekTo('earliest', partitionsIn(call.body))
      return undefined
    },
  },
  [`POST ${INSTANCE}/positions/end`]: {
    summary: 'Seek to the end of these partitions',
    body: PARTITIONS_BODY,
    status: 204,
    async handle(call) {
      await instanceOf(call).seekTo('latest', partitionsIn(call.body))
      return undefined
    },
  },
}
