// A schema of any type: its text as a registry keeps it, what counts as the same schema, and whether it
// reads the data of another one.

import { avroIncompatibilities } from './avro/avro-compatibility.ts'
import { AvroParser } from './avro/avro-parser.ts'
import { printAvro } from './avro/avro-printer.ts'
import { fullName } from './avro/avro-types.ts'
import { readAvro, writeAvro } from './data/avro-data.ts'
import { validateJson } from './data/json-validator.ts'
import { protoCodec } from './data/proto-codec.ts'
import { ProtoTables } from './data/proto-tables.ts'
import type { RecordCodec } from './data/record-codec.ts'
import { type Incompatibility, SchemaError } from './errors.ts'
import { jsonIncompatibilities } from './json/json-compatibility.ts'
import { JsonSchemaDocument } from './json/json-schema.ts'
import { parseJson, printJson } from './json/json-text.ts'
import { protoOfDescriptor } from './protobuf/from-descriptor.ts'
import { protoIncompatibilities } from './protobuf/proto-compatibility.ts'
import { ProtoNames } from './protobuf/proto-names.ts'
import { normalizeProto } from './protobuf/proto-normal-form.ts'
import { parseProto } from './protobuf/proto-parser.ts'
import { printProto } from './protobuf/proto-printer.ts'
import { messagesOf, type ProtoFile, type ProtoType } from './protobuf/proto-types.ts'
import { descriptorOf } from './protobuf/to-descriptor.ts'
import { StepBudget } from './step-budget.ts'

export const SCHEMA_TYPES = ['AVRO', 'JSON', 'PROTOBUF'] as const
export type SchemaType = (typeof SCHEMA_TYPES)[number]

/** A schema that another one refers to, under the name that it uses. */
export interface SchemaReference {
  readonly name: string
  readonly text: string
}

export interface ComparisonOptions {
  /** Of JSON objects only the properties that both schemas name are compared. */
  readonly isLenient?: boolean
  /** The comparison throws BudgetError when this is used up. That of Protobuf is linear, and needs none. */
  readonly budget?: StepBudget
}

export interface Schema {
  readonly type: SchemaType
  /** The text that a registry stores and returns. */
  readonly text: string
  /** Equal for two schemas that differ in nothing that counts. */
  readonly identity: string
  /** The text in which order and short names do not count either. */
  readonly normalText: string
  /** Why data written with `writer` cannot be read with this schema; none if it can. */
  incompatibilities(writer: Schema, options?: ComparisonOptions): readonly Incompatibility[]
  /** The text with everything that it refers to, of Avro schemas; null for others. */
  resolvedText(): string | null
  /** A serialized FileDescriptorProto, of Protobuf schemas. */
  descriptor(): Buffer | null
  /**
   * The names that serializers give to records of this schema, for subjects named after them: the
   * name of an Avro type, the title of a JSON schema, each message of a Protobuf file.
   */
  recordNames(): readonly string[]
  /** Between JSON and the data of records, in this schema. */
  codec(): RecordCodec
}

/**
 * `references` are all that it refers to, directly or not, each behind those that it needs itself.
 * Throws SchemaError.
 */
export function parseSchema(
  type: SchemaType,
  text: string,
  references: readonly SchemaReference[] = [],
): Schema {
  if (text.trim() === '') throw new SchemaError('the schema is empty')
  // Files of Windows may begin with a byte-order mark.
  const plain = text.replace(/^\ufeff/, '')
  switch (type) {
    case 'AVRO':
      return new AvroSchema(plain, references)
    case 'JSON':
      return new JsonSchema(plain, references)
    case 'PROTOBUF':
      return new ProtobufSchema(plain, references)
  }
}

class AvroSchema implements Schema {
  readonly type = 'AVRO'
  readonly text: string
  readonly identity: string
  readonly normalText: string
  readonly #root

  constructor(text: string, references: readonly SchemaReference[]) {
    const parser = new AvroParser()
    for (const reference of references) parser.parse(parseJson(reference.text))
    const known = [...parser.names.keys()]
    this.#root = parser.parse(parseAvroText(text))
    this.text = printAvro(this.#root, { known })
    this.identity = printAvro(this.#root, { known, isSorted: true })
    this.normalText = printAvro(this.#root, { known, isSorted: true, isNormal: true })
  }

  incompatibilities(
    writer: Schema,
    { budget = new StepBudget() }: ComparisonOptions = {},
  ): readonly Incompatibility[] {
    return writer instanceof AvroSchema
      ? avroIncompatibilities(this.#root, writer.#root, budget)
      : otherType(this, writer)
  }

  resolvedText(): string {
    return printAvro(this.#root, { known: [] })
  }

  descriptor(): null {
    return null
  }

  recordNames(): string[] {
    return 'namespace' in this.#root ? [fullName(this.#root)] : []
  }

  codec(): RecordCodec {
    const root = this.#root
    return {
      encode: value => writeAvro(root, value),
      decode: (bytes, maxValues) => readAvro(root, bytes, maxValues),
    }
  }
}

/** A lone name is a schema, too, with quotes or without. */
function parseAvroText(text: string) {
  return /^\s*\w+\s*$/.test(text) ? text.trim() : parseJson(text)
}

class JsonSchema implements Schema {
  readonly type = 'JSON'
  readonly text: string
  readonly identity: string
  readonly normalText: string
  readonly #document: JsonSchemaDocument

  constructor(text: string, references: readonly SchemaReference[]) {
    const documents = new Map<string, JsonSchemaDocument>()
    for (const { name, text: referenced } of references) {
      documents.set(name, new JsonSchemaDocument(parseJson(referenced), new Map(documents)))
    }
    const root = parseJson(text)
    this.#document = new JsonSchemaDocument(root, documents)
    this.text = printJson(root)
    this.identity = this.text
    this.normalText = printJson(root, { isSorted: true })
  }

  incompatibilities(
    writer: Schema,
    { isLenient = false, budget = new StepBudget() }: ComparisonOptions = {},
  ): readonly Incompatibility[] {
    return writer instanceof JsonSchema
      ? jsonIncompatibilities(this.#document, writer.#document, { isLenient, budget })
      : otherType(this, writer)
  }

  resolvedText(): null {
    return null
  }

  descriptor(): null {
    return null
  }

  recordNames(): string[] {
    const { root } = this.#document
    const title = root instanceof Map ? root.get('title') : undefined
    return typeof title === 'string' ? [title] : []
  }

  codec(): RecordCodec {
    return {
      encode: value => {
        validateJson(this.#document, value)
        return Buffer.from(printJson(value))
      },
      decode: bytes => parseJson(bytes.toString('utf8')),
    }
  }
}

class ProtobufSchema implements Schema {
  readonly type = 'PROTOBUF'
  readonly text: string
  readonly identity: string
  readonly normalText: string
  readonly #file: ProtoFile
  readonly #names: ProtoNames

  constructor(text: string, references: readonly SchemaReference[]) {
    const files = new Map(references.map(each => [each.name, parseProtoText(each.text)]))
    this.#file = parseProtoText(text)
    this.#names = new ProtoNames(this.#file, files)
    this.text = printProto(this.#file)
    this.identity = this.text
    this.normalText = printProto(normalizeProto(this.#file, this.#names))
  }

  incompatibilities(writer: Schema): readonly Incompatibility[] {
    if (!(writer instanceof ProtobufSchema)) return otherType(this, writer)
    return protoIncompatibilities(
      { file: this.#file, names: this.#names },
      { file: writer.#file, names: writer.#names },
    )
  }

  resolvedText(): null {
    return null
  }

  descriptor(): Buffer {
    return descriptorOf(this.#file, this.#names, 'default.proto')
  }

  recordNames(): string[] {
    const scope = this.#file.package === '' ? '' : `${this.#file.package}.`
    return namesWithin(this.#file.types, scope)
  }

  codec(): RecordCodec {
    return protoCodec(new ProtoTables(this.#file, this.#names))
  }
}

function namesWithin(types: readonly ProtoType[], scope: string): string[] {
  return messagesOf(types).flatMap(({ name, types: inner }) => [
    `${scope}${name}`,
    ...namesWithin(inner, `${scope}${name}.`),
  ])
}

const BASE64 = /^[A-Za-z0-9+/\s]+={0,2}\s*$/

/** Serializers send a file descriptor in base64 instead of text. */
function parseProtoText(text: string): ProtoFile {
  return BASE64.test(text) ? protoOfDescriptor(Buffer.from(text, 'base64')) : parseProto(text)
}

function otherType(reader: Schema, writer: Schema): Incompatibility[] {
  const message = `the schema is ${reader.type}, but the writer's schema is ${writer.type}`
  return [{ path: '/', rule: 'schema type', message }]
}
