// Records as JSON: written with the newest schema of their subject, read with the schema that each names.
import {
  DataError,
  parseJson,
  parseSchema,
  printJson,
  type RecordCodec,
  SchemaError,
} from '@weir/schemas'
import { CommandError } from '../errors.ts'
import type { JsonPart, PrintableRecord } from '../output/record-format.ts'
import { type RegisteredSchema, type RegistryClient, RegistryRefusal } from './registry-client.ts'

const PREFIX_BYTES = 5
const GUID_MAGIC = 1
const GUID_BYTES = 16
const NOT_FOUND = 404

/** From the text of a JSON value to the bytes of a record. Throws CommandError. */
export type RecordEncoder = (text: string, what: string) => Buffer

export class RecordSchemas {
  readonly #registry: RegistryClient
  /** By the path of the request; null for schemas that the registry does not have. */
  readonly #codecs = new Map<string, Promise<RecordCodec | null>>()

  constructor(registry: RegistryClient) {
    this.#registry = registry
  }

  /** Uses the newest schema of the subject. Throws CommandError. */
  async encoder(subject: string): Promise<RecordEncoder> {
    let schema: RegisteredSchema
    try {
      schema = await this.#registry.version(subject, 'latest')
    } catch (error) {
      if (!(error instanceof RegistryRefusal) || error.status !== NOT_FOUND) throw error
      const advice = `register one: weir schemas register ${subject} FILE`
      throw new CommandError(`subject '${subject}' has no schema; ${advice}`, error)
    }
    const codec = await this.#codecOf(schema)
    const prefix = Buffer.alloc(PREFIX_BYTES)
    prefix.writeInt32BE(schema.id, 1)
    return (text, what) => {
      try {
        return Buffer.concat([prefix, codec.encode(parseJson(text))])
      } catch (error) {
        if (!(error instanceof DataError) && !(error instanceof SchemaError)) throw error
        throw new CommandError(
          `${what} does not match schema ${schema.id}: ${error.message}`,
          error,
        )
      }
    }
  }

  /** Key and value as JSON where they name a schema; others stay as they are. Throws CommandError. */
  async decode(record: PrintableRecord): Promise<PrintableRecord> {
    const key = await this.#decodePart(record, 'key')
    const value = await this.#decodePart(record, 'value')
    if (key === null && value === null) return record
    const jsonParts = new Set<JsonPart>()
    if (key !== null) jsonParts.add('key')
    if (value !== null) jsonParts.add('value')
    return { ...record, key: key ?? record.key, value: value ?? record.value, jsonParts }
  }

  async #decodePart(record: PrintableRecord, part: JsonPart): Promise<Buffer | null> {
    const bytes = record[part]
    if (bytes === null) return null
    const named = schemaOf(record, part, bytes)
    if (named === null) return null
    const codec = await this.#codec(named.path)
    if (codec === null) return null
    try {
      return Buffer.from(printJson(codec.decode(named.payload)))
    } catch (error) {
      if (!(error instanceof DataError) && !(error instanceof SchemaError)) throw error
      const where = `${record.topic}-${record.partition} at offset ${record.offset}`
      throw new CommandError(
        `the ${part} of ${where} cannot be decoded with its schema: ${error.message}`,
        error,
      )
    }
  }

  #codec(path: string): Promise<RecordCodec | null> {
    const known = this.#codecs.get(path)
    if (known !== undefined) return known
    const codec = this.#registry
      .request<RegisteredSchema>('GET', path)
      .then(schema => this.#codecOf(schema))
      .catch((error: unknown) => {
        if (error instanceof RegistryRefusal && error.status === NOT_FOUND) return null
        throw error
      })
    this.#codecs.set(path, codec)
    return codec
  }

  async #codecOf(schema: RegisteredSchema): Promise<RecordCodec> {
    const { schemaType = 'AVRO', schema: text, references } = schema
    const texts = await this.#registry.referencedTexts(references)
    try {
      return parseSchema(schemaType, text, texts).codec()
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      throw new CommandError(`the schema cannot be used: ${error.message}`, error)
    }
  }
}

interface NamedSchema {
  readonly path: string
  readonly payload: Buffer
}

/** What a serializer wrote: a GUID in a header, or an id in front of the data. */
function schemaOf(record: PrintableRecord, part: JsonPart, bytes: Buffer): NamedSchema | null {
  const header = record.headers.findLast(({ key }) => key === `__${part}_schema_id`)?.value
  if (header && header.length > GUID_BYTES && header[0] === GUID_MAGIC) {
    const hex = header.toString('hex', 1, 1 + GUID_BYTES)
    const guid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
    // The path to a Protobuf message is behind the GUID there.
    const path = header.subarray(1 + GUID_BYTES)
    return { path: `/schemas/guids/${guid}`, payload: Buffer.concat([path, bytes]) }
  }
  if (bytes.length < PREFIX_BYTES || bytes[0] !== 0) return null
  return { path: `/schemas/ids/${bytes.readUInt32BE(1)}`, payload: bytes.subarray(PREFIX_BYTES) }
}
