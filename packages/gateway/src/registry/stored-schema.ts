// A version of a subject as it is kept in memory, and the limits of what the registry keeps.

import type { SchemaType } from '@weir/schemas'
import { digestOf, guidOf } from './guid.ts'
import type { Reference, StoredSchema } from './registry-types.ts'

/** Longer texts are kept as bytes outside the heap of JavaScript, which is the scarcer memory. */
const MAX_HEAP_CHARS = 4096
/** Estimates for `memoryOf`: the entries of a record in maps, and the objects per character of parsed JSON. */
const RECORD_BYTES = 1024
const BYTES_PER_PARSED_CHAR = 8

export function storedSchema(
  subject: string,
  version: number,
  value: Record<string, unknown>,
): StoredSchema {
  const text = String(value['schema'] ?? '')
  const beside = {
    references: (value['references'] ?? []) as Reference[],
    metadata: (value['metadata'] ?? null) as StoredSchema['metadata'],
    ruleSet: (value['ruleSet'] ?? null) as StoredSchema['ruleSet'],
  }
  const rest = {
    subject,
    version,
    id: Number(value['id']),
    schemaType: (value['schemaType'] ?? 'AVRO') as SchemaType,
    ...beside,
    deleted: value['deleted'] === true,
    guid: guidOf({ schema: text, ...beside }),
    textDigest: digestOf(text),
  }
  const bytes = text.length > MAX_HEAP_CHARS ? Buffer.from(text) : null
  // Half of a surrogate pair does not survive UTF-8.
  return bytes === null || bytes.includes('\ufffd')
    ? { ...rest, schema: text }
    : withText(rest, bytes)
}

function withText(rest: Omit<StoredSchema, 'schema'>, bytes: Buffer): StoredSchema {
  return {
    ...rest,
    get schema() {
      return bytes.toString()
    },
  }
}

/** A copy that shares the text. */
export function softDeleted(schema: StoredSchema): StoredSchema {
  const members = Object.getOwnPropertyDescriptors(schema)
  return Object.defineProperties(
    {},
    { ...members, deleted: { ...members.deleted, value: true } },
  ) as StoredSchema
}

/** About how much memory a record of the topic takes when it is replayed. */
export function memoryOf(key: string, value: Record<string, unknown>): number {
  const { schema, ...parsed } = value
  const textBytes = typeof schema === 'string' ? Buffer.byteLength(schema) : 0
  const parsedBytes = BYTES_PER_PARSED_CHAR * (key.length + JSON.stringify(parsed).length)
  return RECORD_BYTES + textBytes + Math.min(textBytes, MAX_HEAP_CHARS) + parsedBytes
}
