// A parsed Avro schema. A named type that is used several times, or in itself, is one object.

import type { JsonObject, JsonValue } from '../json/json-text.ts'

export interface AvroPrimitive {
  readonly kind: 'primitive'
  readonly name: string
  readonly props: JsonObject
}

export interface AvroName {
  /** Without the namespace. */
  readonly name: string
  /** Empty if there is none. */
  readonly namespace: string
}

interface AvroNamed extends AvroName {
  readonly doc: JsonValue | undefined
  /** Full names. */
  readonly aliases: readonly AvroName[]
  readonly props: JsonObject
}

export interface AvroField {
  readonly name: string
  readonly type: AvroType
  readonly doc: JsonValue | undefined
  /** Undefined if there is none; null is a default. */
  readonly default: JsonValue | undefined
  /** Undefined for ascending. */
  readonly order: string | undefined
  readonly aliases: readonly string[]
  readonly props: JsonObject
}

export interface AvroRecord extends AvroNamed {
  readonly kind: 'record'
  readonly isError: boolean
  /** Filled once the record's own name is known to its fields. */
  readonly fields: AvroField[]
}

export interface AvroEnum extends AvroNamed {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly default: string | undefined
}

export interface AvroFixed extends AvroNamed {
  readonly kind: 'fixed'
  readonly size: number
}

export interface AvroArray {
  readonly kind: 'array'
  readonly items: AvroType
  readonly props: JsonObject
}

export interface AvroMap {
  readonly kind: 'map'
  readonly values: AvroType
  readonly props: JsonObject
}

export interface AvroUnion {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type AvroNamedType = AvroRecord | AvroEnum | AvroFixed
export type AvroType = AvroPrimitive | AvroNamedType | AvroArray | AvroMap | AvroUnion

export function fullName({ name, namespace }: AvroName): string {
  return namespace === '' ? name : `${namespace}.${name}`
}

const MAX_DESCRIBED_BRANCHES = 10

/** The name of a type for messages: 'record shop.User', 'string'. */
export function describe(type: AvroType): string {
  switch (type.kind) {
    case 'primitive':
      return type.name
    case 'record':
    case 'enum':
    case 'fixed':
      return `${type.kind} ${fullName(type)}`
    case 'union': {
      const shown = type.branches.slice(0, MAX_DESCRIBED_BRANCHES).map(describe)
      const more = type.branches.length - shown.length
      return `union of ${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}`
    }
    default:
      return type.kind
  }
}
