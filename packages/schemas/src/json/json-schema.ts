// A JSON Schema with its references: finds what a `$ref` means, and checks that keywords have values of
// the right kind. Nothing is fetched: other documents are those that were registered as references.

import { SchemaError } from '../errors.ts'
import { isArray, isObject, JsonNumber, type JsonObject, type JsonValue } from './json-text.ts'

/** The schemas of JSON Schema itself, which need not be registered. */
const META_SCHEMAS = /^https?:\/\/json-schema\.org\//
const OLD_DRAFT = /draft-0[3467]/
const TYPES: ReadonlySet<string> = new Set([
  'null',
  'boolean',
  'integer',
  'number',
  'string',
  'array',
  'object',
])
const SCHEMAS = [
  'additionalItems',
  'additionalProperties',
  'contains',
  'else',
  'if',
  'not',
  'propertyNames',
  'then',
  'unevaluatedItems',
  'unevaluatedProperties',
]
const SCHEMA_LISTS = ['allOf', 'anyOf', 'oneOf', 'prefixItems']
const SCHEMA_MAPS = ['$defs', 'definitions', 'dependentSchemas', 'patternProperties', 'properties']
const COUNTS = ['maxItems', 'maxLength', 'maxProperties', 'minItems', 'minLength', 'minProperties']

/** A schema within the document that its local references belong to. */
export interface Located {
  readonly value: JsonValue
  readonly document: JsonSchemaDocument
}

/** A schema with an `$id`: references within it are relative to that. */
interface Resource {
  readonly root: JsonValue
  readonly uri: string
}

/** Where a document has no `$id` of its own. */
const NO_URI = 'schema:///'

export class JsonSchemaDocument {
  readonly root: JsonValue
  readonly #references: ReadonlyMap<string, JsonSchemaDocument>
  readonly #whole: Resource
  readonly #resources = new Map<string, Resource>()
  readonly #anchors = new Map<string, JsonValue>()
  /** The resources of schemas with a reference, where that is not the whole document. */
  readonly #near = new Map<JsonValue, Resource>()
  readonly #checked = new Set<JsonValue>()
  /** Schemas with a reference that is still to be resolved. */
  readonly #referring: JsonObject[] = []

  /** Throws SchemaError. */
  constructor(root: JsonValue, references: ReadonlyMap<string, JsonSchemaDocument>) {
    this.root = root
    this.#references = references
    this.#whole = { root, uri: NO_URI }
    this.#check(root, '', this.#whole)
    for (const schema of this.#referring) {
      const ref = String(schema.get('$ref'))
      const { value, document } = this.resolve(ref, schema)
      // It may stand where no schema is expected.
      if (document === this) this.#check(value, ref, this.#near.get(schema) ?? this.#whole)
    }
  }

  /** Whether keywords beside a `$ref` count. In old drafts they do not. */
  get countsBesideRef(): boolean {
    const draft = isObject(this.root) ? this.root.get('$schema') : undefined
    return typeof draft === 'string' && !OLD_DRAFT.test(draft)
  }

  get located(): Located {
    return { value: this.root, document: this }
  }

  /** `from` is the schema with the reference. Throws SchemaError if nothing is meant by it. */
  resolve(ref: string, from: JsonValue = this.root): Located {
    if (META_SCHEMAS.test(ref)) return { value: true, document: this }
    const hash = ref.indexOf('#')
    const name = hash < 0 ? ref : ref.slice(0, hash)
    const fragment = hash < 0 ? '' : ref.slice(hash + 1)
    const near = this.#near.get(from) ?? this.#whole
    const found = name === '' ? this.#here(near, fragment) : this.#named(name, fragment, near)
    if (found === undefined) throw new SchemaError(`unresolved reference '${ref}'`)
    return found
  }

  #here(near: Resource, fragment: string): Located | undefined {
    // Many write `#/definitions/x` below an `$id` and mean the whole document.
    const value = this.#within(near, fragment) ?? this.#within(this.#whole, fragment)
    return value === undefined ? undefined : { value, document: this }
  }

  #named(name: string, fragment: string, near: Resource): Located | undefined {
    const uri = absolute(name, near.uri)
    const document = this.#references.get(name) ?? this.#references.get(uri)
    if (document !== undefined) {
      return fragment === '' ? document.located : document.resolve(`#${fragment}`)
    }
    const resource = this.#resources.get(uri)
    const value = resource === undefined ? undefined : this.#within(resource, fragment)
    return value === undefined ? undefined : { value, document: this }
  }

  #within({ root, uri }: Resource, fragment: string): JsonValue | undefined {
    if (fragment !== '' && !fragment.startsWith('/')) {
      return this.#anchors.get(`${uri}#${fragment}`) ?? this.#anchors.get(`#${fragment}`)
    }
    let value: JsonValue | undefined = root
    for (const part of fragment.split('/').slice(1)) {
      const name = unescapePointer(part)
      if (isObject(value)) value = value.get(name)
      else if (isArray(value)) value = value[Number(name)]
      else return undefined
    }
    return value
  }

  #check(schema: JsonValue, path: string, around: Resource): void {
    if (typeof schema === 'boolean' || this.#checked.has(schema)) return
    this.#checked.add(schema)
    const at = path === '' ? 'the schema' : path
    if (!isObject(schema)) throw new SchemaError(`${at} is neither an object nor true or false`)
    const near = this.#name(schema, around)
    if (typeof schema.get('$ref') === 'string') {
      this.#referring.push(schema)
      if (near !== this.#whole) this.#near.set(schema, near)
    }
    checkValues(schema, at)
    for (const [inner, innerPath] of subschemas(schema, path)) this.#check(inner, innerPath, near)
  }

  /** Notes the names of the schema, and returns the resource that references in it are relative to. */
  #name(schema: JsonObject, around: Resource): Resource {
    let near = around
    for (const keyword of ['$id', 'id']) {
      const id = schema.get(keyword)
      if (typeof id !== 'string') continue
      const name = id.replace(/#$/, '')
      if (name.startsWith('#')) this.#anchors.set(name, schema)
      else if (name !== '') {
        near = { root: schema, uri: absolute(name, around.uri) }
        this.#resources.set(near.uri, near)
      }
    }
    for (const keyword of ['$anchor', '$dynamicAnchor']) {
      const anchor = schema.get(keyword)
      if (typeof anchor !== 'string') continue
      this.#anchors.set(`#${anchor}`, schema)
      this.#anchors.set(`${near.uri}#${anchor}`, schema)
    }
    return near
  }
}

/** As it is where it cannot be put together. */
function absolute(name: string, base: string): string {
  return URL.canParse(name, base) ? new URL(name, base).href : name
}

function unescapePointer(part: string): string {
  let text = part
  try {
    text = decodeURIComponent(part)
  } catch {
    // A lone % stands for itself.
  }
  return text.replaceAll('~1', '/').replaceAll('~0', '~')
}

function checkValues(schema: JsonObject, at: string): void {
  const refuse = (name: string, kind: string) => {
    throw new SchemaError(`'${name}' of ${at} is not ${kind}`)
  }
  const type = schema.get('type')
  const types = isArray(type) ? type : type === undefined ? [] : [type]
  for (const each of types) {
    if (typeof each === 'string' && TYPES.has(each)) continue
    refuse('type', `one of ${[...TYPES].join(', ')}`)
  }
  for (const name of COUNTS) {
    const value = schema.get(name)
    if (value === undefined) continue
    if (!(value instanceof JsonNumber) || !Number.isInteger(value.value) || value.value < 0) {
      refuse(name, 'a non-negative integer')
    }
  }
  for (const name of ['multipleOf', 'maximum', 'minimum']) {
    const value = schema.get(name)
    if (value !== undefined && !(value instanceof JsonNumber)) refuse(name, 'a number')
  }
  const required = schema.get('required')
  // In draft 3 it was a member of each property.
  if (required !== undefined && typeof required !== 'boolean') {
    if (!isArray(required) || !required.every(each => typeof each === 'string')) {
      refuse('required', 'a list of names')
    }
  }
  for (const name of SCHEMA_LISTS) {
    const value = schema.get(name)
    if (value !== undefined && !isArray(value)) refuse(name, 'a list of schemas')
  }
  for (const name of SCHEMA_MAPS) {
    const value = schema.get(name)
    if (value !== undefined && !isObject(value)) refuse(name, 'an object of schemas')
  }
  const values = schema.get('enum')
  if (values !== undefined && !isArray(values)) refuse('enum', 'a list')
}

function subschemas(schema: JsonObject, path: string): (readonly [JsonValue, string])[] {
  const found: (readonly [JsonValue, string])[] = []
  const add = (value: JsonValue | undefined, name: string) => {
    if (value !== undefined) found.push([value, `${path}/${name}`])
  }
  for (const name of SCHEMAS) add(schema.get(name), name)
  const items = schema.get('items')
  if (!isArray(items)) add(items, 'items')
  for (const name of [...SCHEMA_LISTS, 'items']) {
    const list = schema.get(name)
    if (isArray(list)) for (const [index, each] of list.entries()) add(each, `${name}/${index}`)
  }
  for (const name of SCHEMA_MAPS) {
    const map = schema.get(name)
    if (isObject(map)) for (const [key, each] of map) add(each, `${name}/${key}`)
  }
  return found
}
