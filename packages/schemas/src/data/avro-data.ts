// Avro data to JSON and back, in Avro's JSON encoding: a value of a union is {"int": 1}, or null. When
// reading JSON a plain value is accepted as well, and means the first branch that it fits. Fields that are
// left out get their default.

import {
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  describe,
  fullName,
} from '../avro/avro-types.ts'
import {
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
} from '../json/json-text.ts'
import { ByteReader } from './byte-reader.ts'
import { ByteWriter } from './byte-writer.ts'
import { below, checkValueCount, DataError, MAX_DATA_DEPTH, valueLimitOf } from './data-error.ts'
import { doubleOf, integerOf, jsonOfDouble, jsonOfFloat } from './json-numbers.ts'

const INT_MAX = 2n ** 31n - 1n
const LONG_MAX = 2n ** 63n - 1n

/** Throws DataError. */
export function writeAvro(type: AvroType, value: JsonValue): Buffer {
  const writer = new ByteWriter()
  write(writer, type, value, '')
  return writer.finish()
}

/** Throws DataError. */
export function readAvro(type: AvroType, bytes: Buffer, maxValues?: number): JsonValue {
  const reader = new ByteReader(bytes)
  const value = new AvroReader(reader, valueLimitOf(bytes, maxValues)).read(type, 0)
  if (!reader.isAtEnd) throw new DataError('', `${reader.left} extra bytes after the data`)
  return value
}

function write(writer: ByteWriter, type: AvroType, value: JsonValue, path: string): void {
  switch (type.kind) {
    case 'primitive':
      writePrimitive(writer, type.name, value, path)
      break
    case 'enum': {
      const index = typeof value === 'string' ? type.symbols.indexOf(value) : -1
      if (index < 0) throw misfit(path, value, `one of ${type.symbols.join(', ')}`)
      writer.zigzag(index)
      break
    }
    case 'fixed': {
      const bytes = latin1(value)
      if (bytes?.length !== type.size) throw misfit(path, value, `a string of ${type.size} bytes`)
      writer.bytes(bytes)
      break
    }
    case 'array':
      if (!isArray(value)) throw misfit(path, value, 'a list')
      if (value.length > 0) writer.zigzag(value.length)
      for (const [index, each] of value.entries())
        write(writer, type.items, each, below(path, index))
      writer.byte(0)
      break
    case 'map':
      if (!isObject(value)) throw misfit(path, value, 'an object')
      if (value.size > 0) writer.zigzag(value.size)
      for (const [key, each] of value) {
        writeText(writer, Buffer.from(key))
        write(writer, type.values, each, below(path, key))
      }
      writer.byte(0)
      break
    case 'union':
      writeUnion(writer, type, value, path)
      break
    case 'record':
      writeRecord(writer, type, value, path)
  }
}

function writePrimitive(writer: ByteWriter, name: string, value: JsonValue, path: string): void {
  const refuse = () => misfit(path, value, /^[aeiou]/.test(name) ? `an ${name}` : `a ${name}`)
  if (name === 'null') {
    if (value !== null) throw refuse()
  } else if (name === 'boolean') {
    if (typeof value !== 'boolean') throw refuse()
    writer.byte(value ? 1 : 0)
  } else if (name === 'int' || name === 'long') {
    const max = name === 'int' ? INT_MAX : LONG_MAX
    const number = value instanceof JsonNumber ? integerOf(value, -max - 1n, max) : null
    if (number === null) throw refuse()
    writer.zigzag(number)
  } else if (name === 'float' || name === 'double') {
    const number = doubleOf(value)
    if (number === null) throw refuse()
    if (name === 'float') writer.float(number)
    else writer.double(number)
  } else {
    const bytes = name === 'bytes' ? latin1(value) : textOf(value)
    if (bytes === null) throw refuse()
    writeText(writer, bytes)
  }
}

function writeText(writer: ByteWriter, bytes: Buffer): void {
  writer.zigzag(bytes.length)
  writer.bytes(bytes)
}

function writeRecord(writer: ByteWriter, type: AvroRecord, value: JsonValue, path: string): void {
  if (!isObject(value)) throw misfit(path, value, `an object with the fields of ${fullName(type)}`)
  let given = 0
  for (const field of type.fields) {
    const { name } = field
    if (value.has(name)) given++
    const own = value.has(name) ? value.get(name) : field.default
    if (own === undefined)
      throw new DataError(path, `field '${name}' is missing and has no default`)
    write(writer, field.type, own, below(path, name))
  }
  if (given === value.size) return
  const names = new Set(type.fields.map(field => field.name))
  const unknown = [...value.keys()].find(name => !names.has(name))
  throw new DataError(path, `${fullName(type)} has no field '${unknown}'`)
}

function writeUnion(writer: ByteWriter, type: AvroUnion, value: JsonValue, path: string): void {
  const wrapped = isObject(value) && value.size === 1 ? [...value][0] : undefined
  const named =
    wrapped === undefined ? -1 : type.branches.findIndex(each => branchName(each) === wrapped[0])
  const index = named >= 0 ? named : type.branches.findIndex(branch => mayBe(branch, value))
  const branch = type.branches[index]
  if (branch === undefined)
    throw misfit(path, value, `any of ${type.branches.map(describe).join(', ')}`)
  writer.zigzag(index)
  write(writer, branch, named >= 0 && wrapped !== undefined ? wrapped[1] : value, path)
}

function branchName(type: AvroType): string {
  if (type.kind === 'primitive') return type.name
  return 'namespace' in type ? fullName(type) : type.kind
}

/** Looks at the value only from outside, so that nested unions cannot multiply the work. */
function mayBe(type: AvroType, value: JsonValue): boolean {
  switch (type.kind) {
    case 'primitive':
      return mayBePrimitive(type.name, value)
    case 'enum':
      return typeof value === 'string' && type.symbols.includes(value)
    case 'fixed':
      return typeof value === 'string' && value.length === type.size
    case 'array':
      return isArray(value)
    case 'map':
      return isObject(value)
    case 'record':
      return isObject(value) && hasFieldsOf(type, value)
    case 'union':
      return false
  }
}

function mayBePrimitive(name: string, value: JsonValue): boolean {
  switch (name) {
    case 'null':
      return value === null
    case 'boolean':
      return typeof value === 'boolean'
    case 'int':
      return value instanceof JsonNumber && integerOf(value, -INT_MAX - 1n, INT_MAX) !== null
    case 'long':
      return value instanceof JsonNumber && integerOf(value, -LONG_MAX - 1n, LONG_MAX) !== null
    case 'float':
    case 'double':
      return value instanceof JsonNumber
    default:
      return typeof value === 'string'
  }
}

function hasFieldsOf({ fields }: AvroRecord, value: JsonObject): boolean {
  const required = fields.filter(field => field.default === undefined)
  const names = new Set(fields.map(field => field.name))
  return (
    required.every(({ name }) => value.has(name)) && [...value.keys()].every(key => names.has(key))
  )
}

function textOf(value: JsonValue): Buffer | null {
  return typeof value === 'string' ? Buffer.from(value) : null
}

/** Bytes are texts whose characters are the bytes. */
function latin1(value: JsonValue): Buffer | null {
  if (typeof value !== 'string') return null
  for (let at = 0; at < value.length; at++) if (value.charCodeAt(at) > 0xff) return null
  return Buffer.from(value, 'latin1')
}

function misfit(path: string, value: JsonValue, expected: string): DataError {
  return new DataError(path, `${shown(value)} is not ${expected}`)
}

const SHOWN_CHARS = 40

export function shown(value: JsonValue): string {
  if (value instanceof JsonNumber) return value.text.slice(0, SHOWN_CHARS)
  if (isArray(value)) return 'a list'
  if (isObject(value)) return 'an object'
  return JSON.stringify(typeof value === 'string' ? value.slice(0, SHOWN_CHARS) : value)
}

class AvroReader {
  readonly #reader: ByteReader
  readonly #maxValues: number
  #values = 0

  constructor(reader: ByteReader, maxValues: number) {
    this.#maxValues = maxValues
    this.#reader = reader
  }

  read(type: AvroType, depth: number): JsonValue {
    if (depth > MAX_DATA_DEPTH)
      throw new DataError('', `nested deeper than ${MAX_DATA_DEPTH} levels`)
    checkValueCount(++this.#values, this.#maxValues)
    const reader = this.#reader
    switch (type.kind) {
      case 'primitive':
        return this.#primitive(type.name)
      case 'enum': {
        const index = reader.zigzag()
        const symbol = type.symbols[index]
        if (symbol === undefined)
          throw new DataError('', `${describe(type)} has no symbol ${index}`)
        return symbol
      }
      case 'fixed':
        return reader.bytes(type.size).toString('latin1')
      case 'array': {
        const items: JsonValue[] = []
        this.#blocks(() => items.push(this.read(type.items, depth + 1)))
        return items
      }
      case 'map': {
        const members = new Map<string, JsonValue>()
        this.#blocks(() => members.set(this.#text(), this.read(type.values, depth + 1)))
        return members
      }
      case 'union': {
        const index = reader.zigzag()
        const branch = type.branches[index]
        if (branch === undefined) throw new DataError('', `a union has no branch ${index}`)
        const value = this.read(branch, depth + 1)
        return value === null ? null : new Map([[branchName(branch), value]])
      }
      case 'record':
        return new Map(type.fields.map(field => [field.name, this.read(field.type, depth + 1)]))
    }
  }

  #primitive(name: string): JsonValue {
    const reader = this.#reader
    switch (name) {
      case 'null':
        return null
      case 'boolean':
        return reader.byte() !== 0
      case 'int':
      case 'long':
        return new JsonNumber(String(reader.zigzag64()))
      case 'float':
        return jsonOfFloat(reader.float())
      case 'double':
        return jsonOfDouble(reader.double())
      case 'bytes':
        return reader.bytes(reader.zigzag()).toString('latin1')
      default:
        return this.#text()
    }
  }

  #text(): string {
    return this.#reader.bytes(this.#reader.zigzag()).toString('utf8')
  }

  /** A list comes in blocks, each with its count; a negative one is followed by its size. */
  #blocks(readOne: () => unknown): void {
    const reader = this.#reader
    for (let count = reader.zigzag(); count !== 0; count = reader.zigzag()) {
      if (count < 0) reader.zigzag()
      for (let index = 0; index < Math.abs(count); index++) readOne()
    }
  }
}
