// The keywords of a JSON Schema in one form, whatever draft it is written in.

import {
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  printJson,
} from './json-text.ts'

export const ALL_TYPES = [
  'null',
  'boolean',
  'integer',
  'number',
  'string',
  'array',
  'object',
] as const
export type JsonType = (typeof ALL_TYPES)[number]

export function numberOf(schema: JsonObject, name: string): number | undefined {
  const value = schema.get(name)
  return value instanceof JsonNumber ? value.value : undefined
}

/** The only valid values; undefined if the schema does not list them. */
export function listedValues(schema: JsonObject): readonly JsonValue[] | undefined {
  const constant = schema.get('const')
  if (constant !== undefined) return [constant]
  const values = schema.get('enum')
  return isArray(values) ? values : undefined
}

/** Types that a valid value may have; 'number' stands for integers, too. */
export function typesOf(schema: JsonObject): readonly JsonType[] {
  const type = schema.get('type')
  if (typeof type === 'string') return [type as JsonType]
  if (isArray(type)) return type as readonly JsonType[]
  const values = listedValues(schema)
  return values === undefined ? ALL_TYPES : [...new Set(values.map(typeOf))]
}

function typeOf(value: JsonValue): JsonType {
  if (value === null) return 'null'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'string') return 'string'
  if (value instanceof JsonNumber) return Number.isInteger(value.value) ? 'integer' : 'number'
  return isObject(value) ? 'object' : 'array'
}

export interface Bound {
  readonly value: number
  readonly isExclusive: boolean
}

/** The tighter of `minimum` and `exclusiveMinimum`, which was a boolean up to draft 4; negated for maxima. */
export function boundOf(schema: JsonObject, side: 'minimum' | 'maximum'): Bound | undefined {
  const sign = side === 'minimum' ? 1 : -1
  const exclusiveName = side === 'minimum' ? 'exclusiveMinimum' : 'exclusiveMaximum'
  const plain = numberOf(schema, side)
  const exclusive = numberOf(schema, exclusiveName)
  const isExclusive = schema.get(exclusiveName) === true
  const bounds: Bound[] = []
  if (plain !== undefined) bounds.push({ value: sign * plain, isExclusive })
  if (exclusive !== undefined) bounds.push({ value: sign * exclusive, isExclusive: true })
  return bounds.toSorted(
    (a, b) => b.value - a.value || Number(b.isExclusive) - Number(a.isExclusive),
  )[0]
}

/** The schema of the element at an index of an array. */
export function elementAt(schema: JsonObject, index: number): JsonValue {
  const items = schema.get('items')
  const first = schema.get('prefixItems') ?? (isArray(items) ? items : undefined)
  const element = isArray(first) ? first[index] : undefined
  return element ?? otherElements(schema)
}

/** The schema of elements that have none of their own. */
export function otherElements(schema: JsonObject): JsonValue {
  const items = schema.get('items')
  return (isArray(items) ? schema.get('additionalItems') : items) ?? true
}

/** How many elements have a schema of their own. */
export function ownElements(schema: JsonObject): number {
  const items = schema.get('items')
  const first = schema.get('prefixItems') ?? items
  return isArray(first) ? first.length : 0
}

export function members(schema: JsonObject, name: string): JsonObject {
  const value = schema.get(name)
  return isObject(value) ? value : new Map()
}

export function names(schema: JsonObject, name: string): readonly string[] {
  const value = schema.get(name)
  return isArray(value) ? value.filter(each => typeof each === 'string') : []
}

/** The schema for a property. Patterns are compared as text and never run. */
export function propertyOf(schema: JsonObject, name: string): JsonValue {
  return members(schema, 'properties').get(name) ?? schema.get('additionalProperties') ?? true
}

/** Keywords that are met only by the same text. */
export const OPAQUE: readonly string[] = [
  'contains',
  'dependencies',
  'dependentRequired',
  'dependentSchemas',
  'else',
  'if',
  'maxContains',
  'minContains',
  'then',
  'unevaluatedItems',
  'unevaluatedProperties',
]

const PRINTED = [...OPAQUE, 'const', 'enum', 'pattern']
const COUNTED = ['properties', 'patternProperties', 'required', 'items', 'prefixItems', 'allOf']
const SCHEMA_STEPS = 5
const CHARS_PER_STEP = 16
const weights = new WeakMap<JsonObject, number>()

/** The steps that a look at the schema's own keywords takes, without the schemas in them. */
export function weightOf(schema: JsonObject): number {
  let weight = weights.get(schema)
  if (weight !== undefined) return weight
  weight = SCHEMA_STEPS
  for (const [name, value] of schema) {
    if (PRINTED.includes(name)) weight += printJson(value).length / CHARS_PER_STEP
    if (COUNTED.includes(name))
      weight += isObject(value) ? value.size : isArray(value) ? value.length : 0
  }
  weights.set(schema, weight)
  return weight
}
