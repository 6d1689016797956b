// The text of an Avro schema into its types, with the checks of Avro's Java library: whatever passes
// here is accepted by the clients that will read it.

import { SchemaError } from '../errors.ts'
import { isArray, isObject, type JsonObject, type JsonValue } from '../json/json-text.ts'
import { checkDefault } from './avro-default.ts'
import {
  type AvroEnum,
  type AvroField,
  type AvroFixed,
  type AvroName,
  type AvroNamedType,
  type AvroRecord,
  type AvroType,
  fullName,
} from './avro-types.ts'

const PRIMITIVES: ReadonlySet<string> = new Set([
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
])
const NAME = /^[\p{L}_][\p{L}\p{N}_]*$/u
const SCHEMA_MEMBERS: ReadonlySet<string> = new Set([
  'type',
  'name',
  'namespace',
  'doc',
  'fields',
  'items',
  'values',
  'size',
  'symbols',
  'aliases',
])
const FIELD_MEMBERS: ReadonlySet<string> = new Set([
  'name',
  'type',
  'doc',
  'default',
  'order',
  'aliases',
])
const ORDERS: ReadonlySet<string> = new Set(['ascending', 'descending', 'ignore'])

export class AvroParser {
  /** By full name; those of referenced schemas, too. */
  readonly names = new Map<string, AvroNamedType>()

  /** Throws SchemaError. */
  parse(value: JsonValue, namespace = ''): AvroType {
    if (typeof value === 'string') return this.#named(value, namespace)
    if (isArray(value)) return this.#union(value, namespace)
    if (!isObject(value))
      throw new SchemaError('an Avro schema must be a name, an object or a list')
    const type = value.get('type')
    if (typeof type !== 'string') {
      throw new SchemaError(type === undefined ? "a schema has no 'type'" : "'type' is not a name")
    }
    const props = rest(value, SCHEMA_MEMBERS)
    if (PRIMITIVES.has(type)) return { kind: 'primitive', name: type, props }
    switch (type) {
      case 'record':
      case 'error':
        return this.#record(value, namespace, type === 'error')
      case 'enum':
        return this.#enum(value, namespace)
      case 'fixed':
        return this.#fixed(value, namespace)
      case 'array':
        return { kind: 'array', items: this.#member(value, 'items', namespace), props }
      case 'map':
        return { kind: 'map', values: this.#member(value, 'values', namespace), props }
      default:
        return this.#named(type, namespace)
    }
  }

  #member(value: JsonObject, name: string, namespace: string): AvroType {
    const member = value.get(name)
    if (member === undefined) throw new SchemaError(`${value.get('type')} without '${name}'`)
    return this.parse(member, namespace)
  }

  #named(name: string, namespace: string): AvroType {
    if (PRIMITIVES.has(name)) return { kind: 'primitive', name, props: new Map() }
    const known =
      this.names.get(fullName(nameOf(name, undefined, namespace))) ?? this.names.get(name)
    if (known === undefined) throw new SchemaError(`unknown type '${name}'`)
    return known
  }

  #union(branches: readonly JsonValue[], namespace: string): AvroType {
    const types = branches.map(branch => this.parse(branch, namespace))
    const seen = new Set<string>()
    for (const type of types) {
      if (type.kind === 'union')
        throw new SchemaError('a union cannot directly contain another union')
      const name =
        type.kind === 'primitive' ? type.name : 'name' in type ? fullName(type) : type.kind
      if (seen.has(name)) throw new SchemaError(`a union has '${name}' twice`)
      seen.add(name)
    }
    return { kind: 'union', branches: types }
  }

  #record(value: JsonObject, namespace: string, isError: boolean): AvroRecord {
    const record: AvroRecord = { kind: 'record', isError, ...named(value, namespace), fields: [] }
    // Known before its fields are read: they may use it.
    this.#define(record)
    const fields = value.get('fields')
    if (!isArray(fields)) throw new SchemaError(`record ${record.name} has no list of fields`)
    const seen = new Set<string>()
    for (const each of fields) {
      if (!isObject(each)) throw new SchemaError(`a field of ${record.name} is not an object`)
      const field = this.#field(each, record)
      if (seen.has(field.name)) throw new SchemaError(`${record.name} has '${field.name}' twice`)
      seen.add(field.name)
      record.fields.push(field)
    }
    return record
  }

  #field(value: JsonObject, record: AvroRecord): AvroField {
    const name = value.get('name')
    if (typeof name !== 'string' || !NAME.test(name)) {
      throw new SchemaError(
        `a field of ${record.name} has the invalid name ${JSON.stringify(name ?? null)}`,
      )
    }
    const declared = value.get('type')
    if (declared === undefined) throw new SchemaError(`${record.name}.${name} has no type`)
    const type = this.parse(declared, record.namespace)
    const order = value.get('order') ?? 'ascending'
    if (typeof order !== 'string' || !ORDERS.has(order.toLowerCase())) {
      throw new SchemaError(`${record.name}.${name} has an unknown order`)
    }
    const preset = value.get('default')
    if (preset !== undefined) checkDefault(type, preset, `${record.name}.${name}`)
    return {
      name,
      type,
      doc: value.get('doc'),
      default: preset,
      order: order.toLowerCase() === 'ascending' ? undefined : order,
      aliases: textList(value.get('aliases'), 'aliases'),
      props: rest(value, FIELD_MEMBERS),
    }
  }

  #enum(value: JsonObject, namespace: string): AvroEnum {
    const symbols = textList(value.get('symbols'), 'symbols')
    const preset = value.get('default')
    const type = named(value, namespace)
    if (!isArray(value.get('symbols'))) throw new SchemaError(`enum ${type.name} has no symbols`)
    for (const symbol of symbols) {
      if (!NAME.test(symbol))
        throw new SchemaError(`enum ${type.name} has the invalid symbol '${symbol}'`)
    }
    if (new Set(symbols).size < symbols.length) {
      throw new SchemaError(`enum ${type.name} has a symbol twice`)
    }
    if (preset !== undefined && !(typeof preset === 'string' && symbols.includes(preset))) {
      throw new SchemaError(`the default of enum ${type.name} is not one of its symbols`)
    }
    const props = new Map(type.props)
    props.delete('default')
    return this.#define({ kind: 'enum', ...type, props, symbols, default: preset })
  }

  #fixed(value: JsonObject, namespace: string): AvroFixed {
    const type = named(value, namespace)
    const size = value.get('size')
    const bytes =
      size !== null && typeof size === 'object' && 'text' in size ? size.value : Number.NaN
    if (!Number.isInteger(bytes) || bytes < 0) {
      throw new SchemaError(`fixed ${type.name} has no valid size`)
    }
    return this.#define({ kind: 'fixed', ...type, size: bytes })
  }

  #define<T extends AvroNamedType>(type: T): T {
    const name = fullName(type)
    if (this.names.has(name)) throw new SchemaError(`'${name}' is defined twice`)
    this.names.set(name, type)
    return type
  }
}

function named(value: JsonObject, enclosing: string) {
  const name = value.get('name')
  if (typeof name !== 'string') throw new SchemaError(`${value.get('type')} without a name`)
  const own = nameOf(name, value.get('namespace'), enclosing)
  if (PRIMITIVES.has(own.name)) throw new SchemaError(`'${own.name}' cannot be redefined`)
  for (const part of [own.name, ...(own.namespace === '' ? [] : own.namespace.split('.'))]) {
    if (!NAME.test(part)) throw new SchemaError(`'${part}' is not a valid name`)
  }
  return {
    ...own,
    doc: value.get('doc'),
    aliases: textList(value.get('aliases'), 'aliases').map(alias =>
      nameOf(alias, undefined, own.namespace),
    ),
    props: rest(value, SCHEMA_MEMBERS),
  }
}

/** A name with dots has its namespace in itself. */
function nameOf(name: string, declared: JsonValue | undefined, enclosing: string): AvroName {
  const dot = name.lastIndexOf('.')
  if (dot >= 0) return { name: name.slice(dot + 1), namespace: name.slice(0, dot) }
  return { name, namespace: typeof declared === 'string' ? declared : enclosing }
}

function textList(value: JsonValue | undefined, what: string): string[] {
  if (value === undefined) return []
  const texts = isArray(value) ? value.filter(each => typeof each === 'string') : []
  if (!isArray(value) || texts.length < value.length) {
    throw new SchemaError(`'${what}' is not a list of names`)
  }
  return texts
}

function rest(value: JsonObject, known: ReadonlySet<string>): JsonObject {
  return new Map([...value].filter(([name]) => !known.has(name)))
}
