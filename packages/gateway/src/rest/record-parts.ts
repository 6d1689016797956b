// The key or value of a v3 record: {"type": "JSON", "data": ...}, or data with a schema.

import {
  bytesOfBase64,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseSchema,
  type SchemaType,
} from '@weir/schemas'
import type { User } from '../access/users.ts'
import type { Slices } from '../http/json-slices.ts'
import { textIn } from './endpoint.ts'
import { encodeWith, type RecordSchemas, type UsedSchema, unknownSchema } from './record-schemas.ts'
import { badRequest } from './rest-error.ts'

export interface EncodedPart {
  readonly type: string
  readonly bytes: Buffer | null
}

export interface PartPlace {
  readonly user: User
  readonly topic: string
  readonly slices: Slices
  readonly part: 'key' | 'value'
}

const NOTHING: EncodedPart = { type: 'EMPTY', bytes: null }
const SCHEMA_WORDS: ReadonlyMap<string, SchemaType> = new Map([
  ['AVRO', 'AVRO'],
  ['JSONSCHEMA', 'JSON'],
  ['PROTOBUF', 'PROTOBUF'],
])
/** What may stand beside `data`. */
const MEMBERS: ReadonlySet<string> = new Set([
  'type',
  'schema_id',
  'schema',
  'schema_version',
  'subject',
  'subject_name_strategy',
])

/** Null if the value is no text in base64. */
export function binaryOf(value: JsonValue): Buffer | null {
  return typeof value === 'string' ? bytesOfBase64(value) : null
}

/** A promise only for JSON and where a schema is needed. Throws RestError and DataError. */
export function encodePart(
  schemas: RecordSchemas,
  place: PartPlace,
  value: JsonValue | undefined,
): EncodedPart | Promise<EncodedPart> {
  if (value === undefined || value === null) return NOTHING
  if (!isObject(value)) throw badRequest(`'${place.part}' is not an object with type and data`)
  if (!value.has('data')) refuseBareData(place.part, value)
  const data = value.get('data') ?? null
  const type = textIn(value, 'type')?.toUpperCase()
  switch (type) {
    case 'BINARY': {
      if (data === null) return { type, bytes: null }
      const bytes = binaryOf(data)
      if (bytes === null) throw badRequest(`the data of '${place.part}' is not base64`)
      return { type, bytes }
    }
    case 'STRING':
      if (data !== null && typeof data !== 'string') {
        throw badRequest(`the data of '${place.part}' is not a string`)
      }
      return { type, bytes: data === null ? null : Buffer.from(data) }
    case 'JSON':
      // As in all other formats, null is no value: it deletes the key in a compacted topic.
      if (data === null) return { type, bytes: null }
      return place.slices.print(data).then(pieces => ({ type, bytes: Buffer.concat(pieces) }))
    default:
      return encodeBySchema(schemas, place, value, data)
  }
}

/** `{"id": 1}` instead of `{"type": "JSON", "data": {"id": 1}}` would be stored as null. */
function refuseBareData(part: string, value: JsonObject): void {
  const [stranger] = [...value.keys()].filter(name => !MEMBERS.has(name))
  if (stranger === undefined) return
  const name = stranger.slice(0, 40)
  throw badRequest(`'${part}' has '${name}' and no 'data': write {"type": "JSON", "data": ...}`)
}

async function encodeBySchema(
  schemas: RecordSchemas,
  place: PartPlace,
  value: JsonObject,
  data: JsonValue,
): Promise<EncodedPart> {
  const word = textIn(value, 'type')?.toUpperCase()
  const wanted = word === undefined ? undefined : SCHEMA_WORDS.get(word)
  if (word !== undefined && wanted === undefined) {
    const known = ['BINARY', 'JSON', 'STRING', ...SCHEMA_WORDS.keys()].join(', ')
    throw badRequest(
      `'${place.part}' has the unknown type '${word.slice(0, 40)}': use one of ${known}`,
    )
  }
  const schema = await schemaOf(schemas, place, value, wanted)
  if (wanted !== undefined && schema.type !== wanted) {
    throw badRequest(`schema ${schema.id} is ${schema.type}, not ${wanted}`)
  }
  const type = word ?? (schema.type === 'JSON' ? 'JSONSCHEMA' : schema.type)
  return { type, bytes: data === null ? null : encodeWith(schema, data) }
}

/** By its id, its text, its subject, or the newest one of the topic. */
async function schemaOf(
  schemas: RecordSchemas,
  { user, topic, part }: PartPlace,
  value: JsonObject,
  type: SchemaType = 'AVRO',
): Promise<UsedSchema> {
  const id = value.get('schema_id')
  if (id instanceof JsonNumber) {
    const schema = await schemas.byId(id.value)
    if (schema === undefined) throw unknownSchema(`with id ${id.text}`)
    return schema
  }
  const text = textIn(value, 'schema')
  const subject = textIn(value, 'subject') ?? subjectOf(value, `${topic}-`, part, { type, text })
  if (text !== undefined) return await schemas.register(user, subject, { type, text })
  const version = value.get('schema_version')
  const number = version instanceof JsonNumber ? version.value : undefined
  const schema = await schemas.ofSubject(user, subject, number)
  if (schema === undefined) {
    throw unknownSchema(`of subject '${subject}': register one, or name another 'type'`)
  }
  return schema
}

/** By the strategy that the record names, as serializers do it. Throws RestError and SchemaError. */
function subjectOf(
  value: JsonObject,
  prefix: string,
  part: PartPlace['part'],
  { type, text }: { readonly type: SchemaType; readonly text: string | undefined },
): string {
  const strategy = textIn(value, 'subject_name_strategy')?.toUpperCase() ?? 'TOPIC_NAME'
  if (strategy === 'TOPIC_NAME') return prefix + part
  if (strategy !== 'RECORD_NAME' && strategy !== 'TOPIC_RECORD_NAME') {
    throw badRequest("'subject_name_strategy' must be TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME")
  }
  const [name] = text === undefined ? [] : parseSchema(type, text).recordNames()
  if (name === undefined) {
    throw badRequest(`${strategy} needs a 'schema' with a name: provide one, or set 'subject'`)
  }
  return strategy === 'RECORD_NAME' ? name : prefix + name
}
