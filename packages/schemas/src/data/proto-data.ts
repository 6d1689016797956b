// Protobuf data to JSON and back, in the JSON form of the Protobuf documentation: names in camelCase (those
// of the file are accepted, too), enums by name, 64-bit numbers and bytes as text, defaults written out.

import {
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
} from '../json/json-text.ts'
import type { ProtoEnum } from '../protobuf/proto-types.ts'
import { shown } from './avro-data.ts'
import { ByteReader } from './byte-reader.ts'
import { ByteWriter } from './byte-writer.ts'
import { below, checkValueCount, DataError, MAX_DATA_DEPTH, valueLimitOf } from './data-error.ts'
import { integerOf } from './json-numbers.ts'
import { FIXED32, FIXED64, LENGTH, SCALAR_CODECS, VARINT } from './proto-scalars.ts'
import type { FieldRow, FieldType, MessageTable, ProtoTables } from './proto-tables.ts'
import { formatDuration, formatTimestamp, parseDuration, parseTimestamp } from './proto-times.ts'
import { WRAPPERS } from './well-known-protos.ts'

const TIMESTAMP = '.google.protobuf.Timestamp'
const DURATION = '.google.protobuf.Duration'
/** Any JSON value: JSON has it as it is. */
const VALUE = '.google.protobuf.Value'
/** The only field of messages that stand for a JSON object and a list. */
const CONTENTS: ReadonlyMap<string, string> = new Map([
  ['.google.protobuf.Struct', 'fields'],
  ['.google.protobuf.ListValue', 'values'],
])
const GROUP_START = 3
const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['false', false],
])

/** The writer's place in the data. */
interface At {
  readonly path: string
  readonly depth: number
}

export class ProtoData {
  readonly #tables: ProtoTables
  /** The values that the running `read` has made. */
  #values = 0
  #maxValues = 0

  constructor(tables: ProtoTables) {
    this.#tables = tables
  }

  /** Throws DataError. */
  write(table: MessageTable, value: JsonValue): Buffer {
    return this.#writeMessage(table, value, '', 0)
  }

  /** Throws DataError. */
  read(table: MessageTable, bytes: Buffer, maxValues?: number): JsonValue {
    this.#maxValues = valueLimitOf(bytes, maxValues)
    return this.#readMessage(table, bytes, 0)
  }

  #writeMessage(table: MessageTable, given: JsonValue, path: string, depth: number): Buffer {
    if (depth > MAX_DATA_DEPTH) throw new DataError(path, 'nested too deep')
    const value = plainForm(table, given, path)
    if (!isObject(value)) throw new DataError(path, `${shown(value)} is not an object`)
    const writer = new ByteWriter()
    const seen = new Set<FieldRow>()
    for (const [name, each] of value) {
      const field = table.byName.get(name)
      if (field === undefined) {
        throw new DataError(path, `${table.name.slice(1)} has no field '${name}'`)
      }
      if (each === null && !isAnyValue(field.type)) continue
      seen.add(field)
      this.#writeField(writer, field, each, { path: below(path, name), depth })
    }
    const missing = table.fields.find(field => field.isRequired && !seen.has(field))
    if (missing !== undefined)
      throw new DataError(path, `the required field '${missing.name}' is missing`)
    return writer.finish()
  }

  #writeField(writer: ByteWriter, field: FieldRow, value: JsonValue, at: At): void {
    if (field.mapKey !== null) {
      this.#writeMap(writer, field, value, at)
      return
    }
    if (!field.isRepeated) {
      this.#writeOne(writer, field, value, at)
      return
    }
    if (!isArray(value)) throw new DataError(at.path, `${shown(value)} is not a list`)
    if (!field.isPacked) {
      for (const [index, each] of value.entries()) {
        this.#writeOne(writer, field, each, { ...at, path: below(at.path, index) })
      }
      return
    }
    if (value.length === 0) return
    const packed = new ByteWriter()
    for (const [index, each] of value.entries())
      writeScalar(packed, field.type, each, below(at.path, index))
    writeBytes(writer, field.number, packed.finish())
  }

  #writeOne(writer: ByteWriter, field: FieldRow, value: JsonValue, at: At): void {
    if (field.type.kind === 'message') {
      const table = this.#tables.table(field.type.name)
      writeBytes(writer, field.number, this.#writeMessage(table, value, at.path, at.depth + 1))
      return
    }
    writer.varint(field.number * 8 + wireTypeOf(field.type))
    writeScalar(writer, field.type, value, at.path)
  }

  #writeMap(writer: ByteWriter, field: FieldRow, value: JsonValue, at: At): void {
    if (!isObject(value)) throw new DataError(at.path, `${shown(value)} is not an object`)
    const [key, content] = entryRows(field)
    for (const [name, each] of value) {
      const entry = new ByteWriter()
      const inner = { ...at, path: below(at.path, name) }
      const keyValue = field.mapKey === 'bool' ? (BOOLEANS.get(name) ?? name) : name
      this.#writeOne(entry, key, keyValue, inner)
      this.#writeOne(entry, content, each, inner)
      writeBytes(writer, field.number, entry.finish())
    }
  }

  #readMessage(table: MessageTable, bytes: Buffer, depth: number): JsonValue {
    if (depth > MAX_DATA_DEPTH) throw new DataError('', 'nested too deep')
    this.#values = (depth === 0 ? 0 : this.#values) + table.fields.length
    checkValueCount(this.#values, this.#maxValues)
    const reader = new ByteReader(bytes)
    const values = new Map<FieldRow, JsonValue>()
    while (!reader.isAtEnd) {
      const tag = reader.varint()
      const field = table.byNumber.get(Math.floor(tag / 8))
      if (field === undefined) skip(reader, tag % 8)
      else this.#readField(reader, field, tag % 8, { values, depth })
    }
    const members = new Map<string, JsonValue>()
    for (const field of table.fields) {
      const value = values.has(field)
        ? values.get(field)
        : field.hasDefault
          ? defaultOf(field)
          : undefined
      if (value !== undefined) members.set(field.jsonName, value)
    }
    return jsonForm(table, members)
  }

  #readField(
    reader: ByteReader,
    field: FieldRow,
    wireType: number,
    into: { readonly values: Map<FieldRow, JsonValue>; readonly depth: number },
  ): void {
    const { values, depth } = into
    if (field.mapKey !== null) {
      const known = values.get(field)
      const members = known instanceof Map ? known : new Map<string, JsonValue>()
      const [key, value] = this.#readEntry(reader.bytes(reader.varint()), field, depth)
      members.set(key, value)
      values.set(field, members)
      return
    }
    if (!field.isRepeated) {
      values.set(field, this.#readOne(reader, field.type, wireType, depth))
      return
    }
    const known = values.get(field)
    const items: JsonValue[] = Array.isArray(known) ? known : []
    values.set(field, items)
    const isPacked =
      wireType === LENGTH && field.type.kind !== 'message' && wireTypeOf(field.type) !== LENGTH
    if (!isPacked) {
      items.push(this.#readOne(reader, field.type, wireType, depth))
      return
    }
    const packed = new ByteReader(reader.bytes(reader.varint()))
    const inner = wireTypeOf(field.type)
    while (!packed.isAtEnd) items.push(this.#readOne(packed, field.type, inner, depth))
  }

  #readOne(reader: ByteReader, type: FieldType, wireType: number, depth: number): JsonValue {
    checkValueCount(++this.#values, this.#maxValues)
    if (type.kind === 'message') {
      if (wireType !== LENGTH) throw new DataError('', 'the data does not match the schema')
      return this.#readMessage(
        this.#tables.table(type.name),
        reader.bytes(reader.varint()),
        depth + 1,
      )
    }
    if (wireType !== wireTypeOf(type)) throw new DataError('', 'the data does not match the schema')
    if (type.kind === 'scalar') return SCALAR_CODECS.get(type.name)?.read(reader) ?? null
    const number = Number(BigInt.asIntN(32, reader.varint64()))
    const known = type.type.values.find(value => value.number === number)
    return known?.name ?? new JsonNumber(String(number))
  }

  #readEntry(bytes: Buffer, field: FieldRow, depth: number): [string, JsonValue] {
    const reader = new ByteReader(bytes)
    const rows = entryRows(field)
    const found: (JsonValue | undefined)[] = [undefined, undefined]
    while (!reader.isAtEnd) {
      const tag = reader.varint()
      const index = Math.floor(tag / 8) - 1
      const row = rows[index]
      if (row === undefined) skip(reader, tag % 8)
      else found[index] = this.#readOne(reader, row.type, tag % 8, depth)
    }
    const [key = defaultOf(rows[0]), value] = found
    const text = key instanceof JsonNumber ? key.text : String(key)
    if (value !== undefined) return [text, value]
    const { type } = rows[1]
    const empty = Buffer.alloc(0)
    return [
      text,
      type.kind === 'message'
        ? this.#readMessage(this.#tables.table(type.name), empty, depth + 1)
        : defaultOf(rows[1]),
    ]
  }
}

/** A map is a list of messages with the fields key = 1 and value = 2. */
function entryRows(field: FieldRow): [FieldRow, FieldRow] {
  const row = (number: number, type: FieldType): FieldRow => ({
    ...field,
    number,
    type,
    isRepeated: false,
    isPacked: false,
    mapKey: null,
  })
  return [row(1, { kind: 'scalar', name: field.mapKey ?? 'string' }), row(2, field.type)]
}

function wireTypeOf(type: FieldType): number {
  if (type.kind === 'enum') return VARINT
  return type.kind === 'message' ? LENGTH : (SCALAR_CODECS.get(type.name)?.wireType ?? LENGTH)
}

function writeScalar(writer: ByteWriter, type: FieldType, value: JsonValue, path: string): void {
  if (type.kind === 'enum') {
    const number = numberOf(type.type, value)
    if (number === null) {
      const names = type.type.values.map(each => each.name).join(', ')
      throw new DataError(path, `${shown(value)} is not one of ${names}`)
    }
    writer.varint64(number)
  } else if (
    type.kind === 'scalar' &&
    SCALAR_CODECS.get(type.name)?.write(writer, value) !== true
  ) {
    throw new DataError(path, `${shown(value)} is not a value of type ${type.name}`)
  }
}

function numberOf(type: ProtoEnum, value: JsonValue): bigint | null {
  const named = type.values.find(each => each.name === value)
  if (named !== undefined) return BigInt(named.number)
  return value instanceof JsonNumber ? integerOf(value, -(2n ** 31n), 2n ** 31n - 1n) : null
}

function writeBytes(writer: ByteWriter, number: number, bytes: Buffer): void {
  writer.varint(number * 8 + LENGTH)
  writer.varint(bytes.length)
  writer.bytes(bytes)
}

function defaultOf(field: FieldRow): JsonValue {
  if (field.mapKey !== null) return new Map()
  if (field.isRepeated) return []
  if (field.type.kind === 'enum') return field.type.type.values[0]?.name ?? null
  return field.type.kind === 'scalar' ? (SCALAR_CODECS.get(field.type.name)?.zero ?? null) : null
}

function skip(reader: ByteReader, wireType: number): void {
  if (wireType === VARINT) reader.varint64()
  else if (wireType === FIXED64) reader.bytes(8)
  else if (wireType === LENGTH) reader.bytes(reader.varint())
  else if (wireType === FIXED32) reader.bytes(4)
  else if (wireType === GROUP_START)
    throw new DataError('', 'the data has a group, which is not supported')
  else throw new DataError('', 'the data does not match the schema')
}

function isAnyValue(type: FieldType): boolean {
  return type.kind === 'message' && type.name === VALUE
}

/** JSON has some well-known messages as text or as a lone value. */
function jsonForm({ name }: MessageTable, members: JsonObject): JsonValue {
  if (WRAPPERS.has(name)) return members.get('value') ?? null
  const content = CONTENTS.get(name)
  if (content !== undefined) return members.get(content) ?? null
  if (name === VALUE) {
    const [[kind, value] = ['nullValue', null]] = members
    return kind === 'nullValue' ? null : value
  }
  if (name !== TIMESTAMP && name !== DURATION) return members
  const nanos = members.get('nanos')
  const time = {
    seconds: BigInt(String(members.get('seconds') ?? '0')),
    nanos: nanos instanceof JsonNumber ? nanos.value : 0,
  }
  return (name === TIMESTAMP ? formatTimestamp(time) : formatDuration(time)) ?? members
}

/** The field of a VALUE, and what it has. */
function kindOf(value: JsonValue): [string, JsonValue] {
  if (value === null) return ['null_value', new JsonNumber('0')]
  if (value instanceof JsonNumber) return ['number_value', value]
  if (isArray(value)) return ['list_value', value]
  if (isObject(value)) return ['struct_value', value]
  return [typeof value === 'string' ? 'string_value' : 'bool_value', value]
}

function plainForm({ name }: MessageTable, value: JsonValue, path: string): JsonValue {
  if (WRAPPERS.has(name)) return new Map([['value', value]])
  const content = CONTENTS.get(name)
  if (content !== undefined) return new Map([[content, value]])
  if (name === VALUE) return new Map([kindOf(value)])
  if ((name !== TIMESTAMP && name !== DURATION) || typeof value !== 'string') return value
  const time = name === TIMESTAMP ? parseTimestamp(value) : parseDuration(value)
  if (time === null) {
    const example =
      name === TIMESTAMP ? 'a time such as 2026-01-31T12:00:00Z' : 'a duration such as 1.5s'
    throw new DataError(path, `${shown(value)} is not ${example}`)
  }
  return new Map<string, JsonValue>([
    ['seconds', String(time.seconds)],
    ['nanos', new JsonNumber(String(time.nanos))],
  ])
}
