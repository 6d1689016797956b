// The formats of records in the v2 API, which stand in media types: application/vnd.kafka.json.v2+json.

import { JsonDepthError } from '@weir/core'
import {
  isObject,
  type JsonObject,
  type JsonValue,
  SchemaError,
  type SchemaType,
} from '@weir/schemas'
import type { Slices } from '../../http/json-slices.ts'
import type { RestCall } from '../endpoint.ts'
import { consumedJsonLimits } from '../limits.ts'
import { binaryOf } from '../record-parts.ts'
import { badRequest } from '../rest-error.ts'

export const PLAIN_TYPE = 'application/vnd.kafka.v2+json'

export const FORMATS = ['binary', 'json', 'avro', 'jsonschema', 'protobuf'] as const
export type Format = (typeof FORMATS)[number]

const SCHEMA_TYPES: Readonly<Partial<Record<Format, SchemaType>>> = {
  avro: 'AVRO',
  jsonschema: 'JSON',
  protobuf: 'PROTOBUF',
}

export function mediaTypeOf(format: Format): string {
  return `application/vnd.kafka.${format}.v2+json`
}

export const FORMAT_TYPES: readonly string[] = FORMATS.map(mediaTypeOf)

/** Undefined for media types that name none. */
export function formatOf(mediaType: string): Format | undefined {
  return FORMATS.find(format => mediaType.includes(mediaTypeOf(format)))
}

/** Null for formats without schemas. */
export function schemaTypeOf(format: Format): SchemaType | null {
  return SCHEMA_TYPES[format] ?? null
}

/** For formats without schemas. Throws RestError. */
export async function encodePlain(
  slices: Slices,
  format: Format,
  value: JsonValue,
): Promise<Buffer | null> {
  if (value === null) return null
  if (format === 'json') return Buffer.concat(await slices.print(value))
  const bytes = binaryOf(value)
  if (bytes === null) throw badRequest('keys and values in the binary format must be base64')
  return bytes
}

const PREFIX_BYTES = 5

/** As the consumer of this format sees it. Throws RestError, DataError and RegistryError. */
export async function decodePart(
  call: RestCall,
  format: Format,
  bytes: Buffer | null,
): Promise<JsonValue> {
  if (bytes === null) return null
  if (format === 'binary') return bytes.toString('base64')
  if (format === 'json') return await jsonOf(call, bytes)
  const schema =
    bytes.length >= PREFIX_BYTES && bytes[0] === 0
      ? await call.services.schemas.byId(bytes.readInt32BE(1))
      : undefined
  // A key without a schema beside values that have one.
  if (schema === undefined) return bytes.toString('utf8')
  const data = bytes.subarray(PREFIX_BYTES)
  if (schema.type === 'JSON') return await parsed(call, data)
  return schema.codec.decode(data, schema.maxValues)
}

async function parsed({ slices, user }: RestCall, bytes: Buffer): Promise<JsonValue> {
  const text = bytes.toString('utf8')
  if (/^\s*[[{]/.test(text)) await slices.measure(bytes, consumedJsonLimits(user.cluster.env))
  return await slices.parse(text)
}

async function jsonOf(call: RestCall, bytes: Buffer): Promise<JsonValue> {
  try {
    return await parsed(call, bytes)
  } catch (error) {
    if (!(error instanceof SchemaError || error instanceof JsonDepthError)) throw error
    // A text that another client wrote.
    return bytes.toString('utf8')
  }
}

export function objectsIn(body: JsonObject, name: string): readonly JsonObject[] {
  const list = body.get(name)
  return Array.isArray(list) ? list.filter(isObject) : []
}
