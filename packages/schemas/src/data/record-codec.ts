// Between JSON and the bytes behind the schema id of a record.

import type { JsonValue } from '../json/json-text.ts'

export interface RecordCodec {
  /** Throws DataError if the value does not fit the schema. */
  encode(value: JsonValue): Buffer
  /** Throws DataError if the bytes do not fit the schema, or if Avro or Protobuf data has too many values. */
  decode(bytes: Buffer, maxValues?: number): JsonValue
}
