// /topics and /brokers of the v2 API: what there is, and producing.

import {
  describeConfigs,
  isPassing,
  listOffsets,
  listTopics,
  liveBrokers,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  type PartitionInfo,
  type ProducerRecord,
  type RecordMetadata,
} from '@weir/client'
import { JsonNumber, type JsonObject, type JsonValue } from '@weir/schemas'
import { bodyType } from '../../http/media-types.ts'
import { type EndpointTable, type RestCall, textIn } from '../endpoint.ts'
import {
  anything,
  flag,
  int,
  type JsonSchema,
  list,
  long,
  object,
  orNull,
  text,
} from '../json-schemas.ts'
import { MAX_V2_RECORDS, PRODUCE_LIMITS } from '../limits.ts'
import { encodeWith, type UsedSchema, unknownSchema } from '../record-schemas.ts'
import { notFound, RestError, restErrorOf } from '../rest-error.ts'
import {
  encodePlain,
  FORMAT_TYPES,
  type Format,
  formatOf,
  objectsIn,
  PLAIN_TYPE,
  schemaTypeOf,
} from './formats.ts'

const PARTITION = object({
  partition: int,
  leader: { type: 'integer' },
  replicas: list(object({ broker: int, leader: flag, in_sync: flag })),
})
const TOPIC = object({
  name: text,
  configs: { type: 'object', additionalProperties: orNull(text) },
  partitions: list(PARTITION),
})
const OFFSET = object({
  partition: orNull(int),
  offset: orNull(long),
  error_code: orNull(int),
  error: orNull(text),
})
const PRODUCED = object({
  offsets: list(OFFSET),
  key_schema_id: orNull(int),
  value_schema_id: orNull(int),
})

function newRecords(hasPartition: boolean): JsonSchema {
  const partition = hasPartition ? { 'partition?': orNull(int) } : {}
  return object({
    records: {
      ...list(object({ 'key?': anything, 'value?': anything, ...partition }), MAX_V2_RECORDS),
      minItems: 1,
    },
    'key_schema?': orNull(text),
    'key_schema_id?': orNull(int),
    'value_schema?': orNull(text),
    'value_schema_id?': orNull(int),
  })
}

const FINAL_ERROR = 1
const PASSING_ERROR = 2

function partitionAnswer({ partitionIndex, leaderId, replicas, isr }: PartitionInfo) {
  return {
    partition: partitionIndex,
    leader: leaderId,
    replicas: replicas.map(broker => {
      return { broker, leader: broker === leaderId, in_sync: isr.includes(broker) }
    }),
  }
}

async function partitionsOf({ user, path }: RestCall): Promise<readonly PartitionInfo[]> {
  const name = path('topic_name')
  user.cluster.forgetTopic(name)
  return (await user.cluster.topic(name)).partitions
}

async function partitionOf(call: RestCall): Promise<PartitionInfo> {
  const index = call.pathNumber('partition_id')
  const found = (await partitionsOf(call))[index]
  if (found !== undefined) return found
  throw notFound(`topic '${call.path('topic_name')}' has no partition ${index}`, 40402)
}

async function schemaOf(
  call: RestCall,
  part: 'key' | 'value',
  format: Format,
): Promise<UsedSchema | null> {
  const { body, services, user, path } = call
  const type = schemaTypeOf(format)
  const uses = objectsIn(body, 'records').some(record => (record.get(part) ?? null) !== null)
  if (type === null || !uses) return null
  const id = body.get(`${part}_schema_id`)
  if (id instanceof JsonNumber) {
    const schema = await services.schemas.byId(id.value)
    if (schema === undefined) throw unknownSchema(`with id ${id.text}`)
    return schema
  }
  const schema = textIn(body, `${part}_schema`)
  if (schema === undefined) {
    const code = part === 'key' ? 42201 : 42202
    throw new RestError(422, code, `'${part}_schema' or '${part}_schema_id' is missing`)
  }
  const subject = `${path('topic_name')}-${part}`
  return await services.schemas.register(user, subject, { type, text: schema })
}

async function produce(call: RestCall, fixedPartition?: number) {
  const { user, request, path, slices } = call
  const topic = path('topic_name')
  await user.cluster.topic(topic)
  const format = formatOf(bodyType(request.headers.get('content-type')) ?? '') ?? 'binary'
  const keySchema = await schemaOf(call, 'key', format)
  const valueSchema = await schemaOf(call, 'value', format)
  const encode = async (schema: UsedSchema | null, value: JsonValue) => {
    if (slices.isOver) await slices.next()
    if (value === null || schema === null) return await encodePlain(slices, format, value)
    return encodeWith(schema, value)
  }
  // All or none: a value that does not fit is found before anything is sent.
  const records: ProducerRecord[] = []
  for (const record of objectsIn(call.body, 'records')) {
    const partition = fixedPartition ?? partitionIn(record)
    records.push({
      topic,
      key: await encode(keySchema, record.get('key') ?? null),
      value: await encode(valueSchema, record.get('value') ?? null),
      ...(partition === undefined ? {} : { partition }),
    })
  }
  const results: Promise<RecordMetadata | Error>[] = []
  for (const record of records) {
    if (slices.isOver) await slices.next()
    results.push(user.producer.send(record).catch((error: Error) => error))
  }
  const offsets = (await Promise.all(results)).map(result => {
    if (!(result instanceof Error)) {
      return { partition: result.partition, offset: result.offset, error_code: null, error: null }
    }
    const known = restErrorOf(result)
    if (known === null) throw result
    const code = isPassing(result) ? PASSING_ERROR : FINAL_ERROR
    return { partition: null, offset: null, error_code: code, error: known.message }
  })
  return { offsets, key_schema_id: keySchema?.id ?? null, value_schema_id: valueSchema?.id ?? null }
}

function partitionIn(record: JsonObject): number | undefined {
  const partition = record.get('partition')
  return partition instanceof JsonNumber ? partition.value : undefined
}

const PRODUCE = {
  status: 200,
  response: PRODUCED,
  responseTypes: [PLAIN_TYPE],
} as const
const EXAMPLE = { records: [{ key: 'a2V5', value: 'aGVsbG8=' }] }
const BODY = { types: [...FORMAT_TYPES, PLAIN_TYPE], limits: PRODUCE_LIMITS, example: EXAMPLE }

export const V2_TOPIC_ENDPOINTS: EndpointTable = {
  'GET /topics': {
    summary: 'The names of the topics that the user is authorized to describe',
    status: 200,
    response: list(text),
    responseTypes: [PLAIN_TYPE],
    handle: async ({ user }) => (await listTopics(user.cluster)).map(({ name }) => name),
  },
  'GET /topics/{topic_name}': {
    summary: 'A topic with its settings and partitions',
    status: 200,
    response: TOPIC,
    responseTypes: [PLAIN_TYPE],
    async handle(call) {
      const name = call.path('topic_name')
      const partitions = await partitionsOf(call)
      const { error, entries } = await describeConfigs(call.user.cluster, { type: 'topic', name })
      if (error !== null) throw error
      const configs = Object.fromEntries(entries.map(entry => [entry.name, entry.value]))
      return { name, configs, partitions: partitions.map(partitionAnswer) }
    },
  },
  'POST /topics/{topic_name}': {
    summary: 'Produce records in the format of the Content-Type; binary data is base64',
    body: { ...BODY, schema: newRecords(true) },
    ...PRODUCE,
    handle: async call => await produce(call),
  },
  'GET /topics/{topic_name}/partitions': {
    summary: 'The partitions of a topic',
    status: 200,
    response: list(PARTITION),
    responseTypes: [PLAIN_TYPE],
    handle: async call => (await partitionsOf(call)).map(partitionAnswer),
  },
  'GET /topics/{topic_name}/partitions/{partition_id}': {
    summary: 'A partition of a topic',
    status: 200,
    response: PARTITION,
    responseTypes: [PLAIN_TYPE],
    handle: async call => partitionAnswer(await partitionOf(call)),
  },
  'POST /topics/{topic_name}/partitions/{partition_id}': {
    summary: 'Produce records to one partition',
    body: { ...BODY, schema: newRecords(false) },
    ...PRODUCE,
    handle: async call => await produce(call, (await partitionOf(call)).partitionIndex),
  },
  'GET /topics/{topic_name}/partitions/{partition_id}/offsets': {
    summary: 'The start and end offset of a partition',
    status: 200,
    response: object({ beginning_offset: long, end_offset: long }),
    responseTypes: [PLAIN_TYPE],
    async handle(call) {
      const topic = call.path('topic_name')
      const { partitionIndex: partition } = await partitionOf(call)
      const at = async (timestamp: number) => {
        const [found] = await listOffsets(call.user.cluster, [{ topic, partition, timestamp }])
        if (found === undefined || found.value === null)
          throw found?.error ?? new Error('no offset')
        return found.value.offset
      }
      return { beginning_offset: await at(OFFSET_EARLIEST), end_offset: await at(OFFSET_LATEST) }
    },
  },
  'GET /brokers': {
    summary: 'The ids of the brokers',
    status: 200,
    response: object({ brokers: list(int) }),
    responseTypes: [PLAIN_TYPE],
    async handle({ user }) {
      const brokers = await liveBrokers(user.cluster)
      return { brokers: brokers.map(({ nodeId }) => nodeId) }
    },
  },
}
