export { bytesOfBase64 } from './data/base64.ts'
export { DataError, LEAST_DATA_VALUES, MAX_DATA_VALUES } from './data/data-error.ts'
export { jsonValidator } from './data/json-validator.ts'
export { formatTimestamp, parseTimestamp } from './data/proto-times.ts'
export type { RecordCodec } from './data/record-codec.ts'
export { matchesPattern } from './data/text-patterns.ts'
export { SchemaError } from './errors.ts'
export {
  type Examination,
  type Examined,
  examineSchema,
  type SchemaRival,
  type SchemaSource,
} from './examine.ts'
export { jsonPieces } from './json/json-pieces.ts'
export {
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseJson,
  parseJsonInSteps,
  printJson,
} from './json/json-text.ts'
export {
  parseSchema,
  SCHEMA_TYPES,
  type Schema,
  type SchemaReference,
  type SchemaType,
} from './schema.ts'
