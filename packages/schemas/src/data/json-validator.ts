// Whether a JSON value is valid under a JSON Schema. The schema is interpreted, never compiled to code, and
// the work for one value has a limit.
//
// Not checked: format (an annotation), unevaluatedProperties and unevaluatedItems, $dynamicRef.

import { JsonSchemaDocument, type Located } from '../json/json-schema.ts'
import {
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseJson,
  printJson,
} from '../json/json-text.ts'
import { shown } from './avro-data.ts'
import { below, DataError } from './data-error.ts'
import { matchesPattern } from './text-patterns.ts'

const MAX_STEPS = 200_000
const MAX_DEPTH = 500

interface Place {
  readonly document: JsonSchemaDocument
  readonly path: string
  readonly depth: number
}

/** Throws DataError with the first reason. */
export function validateJson(document: JsonSchemaDocument, value: JsonValue): void {
  const problem = new Validation().check(document.root, value, { document, path: '', depth: 0 })
  if (problem !== null) throw new DataError(problem.path, problem.message)
}

/** Checks values with the schema in the text. The function throws DataError; this throws SchemaError. */
export function jsonValidator(schema: string): (value: JsonValue) => void {
  const document = new JsonSchemaDocument(parseJson(schema), new Map())
  return value => validateJson(document, value)
}

interface Problem {
  readonly path: string
  readonly message: string
}

class Validation {
  #steps = 0

  /** Null if the value is valid. */
  check(schema: JsonValue, value: JsonValue, place: Place): Problem | null {
    const { path, depth } = place
    this.#steps++
    if (this.#steps > MAX_STEPS || depth > MAX_DEPTH) {
      throw new DataError(path, 'validating the value takes too long')
    }
    if (schema === true) return null
    if (schema === false) return { path, message: 'nothing is allowed here' }
    if (!isObject(schema)) return null
    const inner = { ...place, depth: depth + 1 }
    const ref = schema.get('$ref')
    if (typeof ref === 'string') {
      const problem = this.#located(place.document.resolve(ref, schema), value, inner)
      if (problem !== null || !place.document.countsBesideRef) return problem
    }
    return (
      typeProblem(schema, value, path) ??
      this.#ofKind(schema, value, inner) ??
      this.#combined(schema, value, inner)
    )
  }

  #located({ value: schema, document }: Located, value: JsonValue, place: Place): Problem | null {
    return this.check(schema, value, { ...place, document })
  }

  #ofKind(schema: JsonObject, value: JsonValue, place: Place): Problem | null {
    if (value instanceof JsonNumber) return numberProblem(schema, value.value, place.path)
    if (typeof value === 'string') return textProblem(schema, value, place.path)
    if (isArray(value)) return this.#list(schema, value, place)
    return isObject(value) ? this.#object(schema, value, place) : null
  }

  #combined(schema: JsonObject, value: JsonValue, place: Place): Problem | null {
    const { path } = place
    const fits = (each: JsonValue) => this.check(each, value, place) === null
    for (const each of listOf(schema, 'allOf')) {
      const problem = this.check(each, value, place)
      if (problem !== null) return problem
    }
    const any = schema.get('anyOf')
    if (isArray(any) && !any.some(fits)) {
      return { path, message: `${shown(value)} matches none of the schemas of anyOf` }
    }
    const one = schema.get('oneOf')
    const count = isArray(one) ? one.filter(fits).length : 1
    if (count !== 1) {
      return { path, message: `${shown(value)} matches ${count} schemas of oneOf instead of one` }
    }
    const not = schema.get('not')
    if (not !== undefined && fits(not)) {
      return { path, message: `${shown(value)} matches the schema of 'not'` }
    }
    const condition = schema.get('if')
    if (condition === undefined) return null
    const branch = schema.get(fits(condition) ? 'then' : 'else')
    return branch === undefined ? null : this.check(branch, value, place)
  }

  #list(schema: JsonObject, items: readonly JsonValue[], place: Place): Problem | null {
    const { path } = place
    const counted = countProblem(schema, items.length, { path, what: 'Items', unit: 'items' })
    if (counted !== null) return counted
    const all = schema.get('items')
    const first = isArray(all) ? all : listOf(schema, 'prefixItems')
    const rest = isArray(all) ? schema.get('additionalItems') : all
    for (const [index, item] of items.entries()) {
      const one = index < first.length ? first[index] : rest
      const at = { ...place, path: below(path, index) }
      const problem = one === undefined ? null : this.check(one, item, at)
      if (problem !== null) return problem
    }
    if (schema.get('uniqueItems') === true) {
      const texts = new Set(items.map(item => printJson(item, { isSorted: true })))
      if (texts.size < items.length) return { path, message: 'an item occurs twice' }
    }
    const contained = schema.get('contains')
    if (contained === undefined) return null
    const found = items.filter(item => this.check(contained, item, place) === null).length
    if (found >= (numberOf(schema, 'minContains') ?? 1)) {
      if (found <= (numberOf(schema, 'maxContains') ?? found)) return null
    }
    return { path, message: `${found} items match 'contains'` }
  }

  #object(schema: JsonObject, members: JsonObject, place: Place): Problem | null {
    const { path } = place
    const missing = listOf(schema, 'required').find(
      name => typeof name === 'string' && !members.has(name),
    )
    if (missing !== undefined) return { path, message: `'${missing}' is missing` }
    const counted = countProblem(schema, members.size, {
      path,
      what: 'Properties',
      unit: 'properties',
    })
    if (counted !== null) return counted
    for (const [name, value] of members) {
      const problem = this.#member(schema, name, value, place)
      if (problem !== null) return problem
    }
    return this.#dependencies(schema, members, place)
  }

  #member(schema: JsonObject, name: string, value: JsonValue, place: Place): Problem | null {
    const at = { ...place, path: below(place.path, name) }
    const names = schema.get('propertyNames')
    const badName = names === undefined ? null : this.check(names, name, at)
    if (badName !== null) return badName
    const own = mapOf(schema, 'properties').get(name)
    const schemas = own === undefined ? [] : [own]
    for (const [pattern, each] of mapOf(schema, 'patternProperties')) {
      if (matchesPattern(pattern, name) === true) schemas.push(each)
    }
    const others = schema.get('additionalProperties')
    if (schemas.length === 0 && others === false) {
      return { path: place.path, message: `there is no property '${name}' in the schema` }
    }
    if (schemas.length === 0 && others !== undefined) schemas.push(others)
    for (const each of schemas) {
      const problem = this.check(each, value, at)
      if (problem !== null) return problem
    }
    return null
  }

  #dependencies(schema: JsonObject, members: JsonObject, place: Place): Problem | null {
    for (const keyword of ['dependentRequired', 'dependentSchemas', 'dependencies']) {
      for (const [name, needed] of mapOf(schema, keyword)) {
        if (!members.has(name)) continue
        if (!isArray(needed)) {
          const problem = this.check(needed, members, place)
          if (problem !== null) return problem
          continue
        }
        const missing = needed.find(each => typeof each === 'string' && !members.has(each))
        if (missing !== undefined) {
          return { path: place.path, message: `'${name}' needs '${missing}', which is missing` }
        }
      }
    }
    return null
  }
}

function listOf(schema: JsonObject, name: string): readonly JsonValue[] {
  const list = schema.get(name)
  return isArray(list) ? list : []
}

function mapOf(schema: JsonObject, name: string): JsonObject {
  const map = schema.get(name)
  return isObject(map) ? map : new Map()
}

function numberOf(schema: JsonObject, name: string): number | undefined {
  const value = schema.get(name)
  return value instanceof JsonNumber ? value.value : undefined
}

function typeProblem(schema: JsonObject, value: JsonValue, path: string): Problem | null {
  const type = schema.get('type')
  if (type !== undefined) {
    const types = isArray(type) ? type : [type]
    if (!types.some(each => isOfType(value, each))) {
      return { path, message: `${shown(value)} is not of type ${types.map(String).join(' or ')}` }
    }
  }
  const wanted = schema.has('const') ? [schema.get('const') ?? null] : schema.get('enum')
  if (!isArray(wanted)) return null
  const text = comparable(value)
  if (wanted.some(each => comparable(each) === text)) return null
  return { path, message: `${shown(value)} is not ${wanted.map(shown).slice(0, 10).join(' or ')}` }
}

/** 1 and 1.0 are the same number. */
function comparable(value: JsonValue): string {
  return value instanceof JsonNumber ? String(value.value) : printJson(value, { isSorted: true })
}

function isOfType(value: JsonValue, type: JsonValue): boolean {
  switch (type) {
    case 'null':
      return value === null
    case 'integer':
      return value instanceof JsonNumber && Number.isInteger(value.value)
    case 'number':
      return value instanceof JsonNumber
    case 'array':
      return isArray(value)
    case 'object':
      return isObject(value)
    default:
      return typeof value === type
  }
}

function numberProblem(schema: JsonObject, value: number, path: string): Problem | null {
  const min = numberOf(schema, 'minimum')
  const max = numberOf(schema, 'maximum')
  // In draft 4 these two were flags beside the limits.
  const above = numberOf(schema, 'exclusiveMinimum')
  const belowLimit = numberOf(schema, 'exclusiveMaximum')
  const isStrictMin = schema.get('exclusiveMinimum') === true
  const isStrictMax = schema.get('exclusiveMaximum') === true
  const isTooSmall =
    (min !== undefined && (isStrictMin ? value <= min : value < min)) ||
    (above !== undefined && value <= above)
  if (isTooSmall) return { path, message: `${value} is too small` }
  const isTooLarge =
    (max !== undefined && (isStrictMax ? value >= max : value > max)) ||
    (belowLimit !== undefined && value >= belowLimit)
  if (isTooLarge) return { path, message: `${value} is too large` }
  const step = numberOf(schema, 'multipleOf')
  if (step === undefined || step <= 0) return null
  const times = value / step
  if (Math.abs(times - Math.round(times)) < 1e-9 * Math.max(1, Math.abs(times))) return null
  return { path, message: `${value} is not a multiple of ${step}` }
}

function textProblem(schema: JsonObject, value: string, path: string): Problem | null {
  const hasLimit = schema.has('minLength') || schema.has('maxLength')
  const length = hasLimit ? [...value].length : 0
  const counted = hasLimit
    ? countProblem(schema, length, { path, what: 'Length', unit: 'characters' })
    : null
  if (counted !== null) return counted
  const pattern = schema.get('pattern')
  if (typeof pattern !== 'string' || matchesPattern(pattern, value) !== false) return null
  return { path, message: `${shown(value)} does not match ${pattern}` }
}

function countProblem(
  schema: JsonObject,
  count: number,
  { path, what, unit }: { readonly path: string; readonly what: string; readonly unit: string },
): Problem | null {
  const min = numberOf(schema, `min${what}`) ?? 0
  const max = numberOf(schema, `max${what}`) ?? count
  if (count < min) return { path, message: `${count} ${unit}, at least ${min} are needed` }
  return count > max ? { path, message: `${count} ${unit}, at most ${max} are allowed` } : null
}
