// The schemas of records in REST requests: found by id, by subject, or registered with the request.

import { type Env, scaledToHeap } from '@weir/core'
import {
  DataError,
  isArray,
  isObject,
  type JsonValue,
  LEAST_DATA_VALUES,
  MAX_DATA_VALUES,
  parseSchema,
  type RecordCodec,
  type SchemaType,
} from '@weir/schemas'
import type { SubjectRights } from '../access/subject-rights.ts'
import type { User } from '../access/users.ts'
import { subjectMeant } from '../registry/effective-settings.ts'
import type { Examiner } from '../registry/examiner.ts'
import { sourceOf } from '../registry/references.ts'
import { registerInTurn } from '../registry/registration-turns.ts'
import type { RegistryState } from '../registry/registry-state.ts'
import type { StoredSchema } from '../registry/registry-types.ts'
import type { SchemaTopic } from '../registry/schema-topic.ts'
import { DEFAULT_CONTEXT } from '../registry/subject-name.ts'
import { RestError } from './rest-error.ts'

export interface UsedSchema {
  readonly id: number
  readonly type: SchemaType
  readonly codec: RecordCodec
  /** The most values that this node encodes or decodes in one key or value. */
  readonly maxValues: number
}

const INVALID_SCHEMA = [422, 42205] as const
/** @limit REST Proxy | Schema of a record, with its references | characters | The record is refused with 422. */
export const MAX_SCHEMA_CHARS = 128 * 1024

export class RecordSchemas {
  readonly #topic: SchemaTopic
  readonly #examiner: Examiner
  readonly #rights: SubjectRights
  readonly #codecs = new WeakMap<StoredSchema, RecordCodec>()
  readonly #maxValues: number

  constructor(env: Env, topic: SchemaTopic, examiner: Examiner, rights: SubjectRights) {
    this.#maxValues = scaledToHeap(env, LEAST_DATA_VALUES, MAX_DATA_VALUES)
    this.#topic = topic
    this.#examiner = examiner
    this.#rights = rights
  }

  /** Undefined if there is none. Ids never change, so a known one needs no request. */
  async byId(id: number): Promise<UsedSchema | undefined> {
    const known = this.#topic.replayed.schemasOf(DEFAULT_CONTEXT, id)[0]
    if (known !== undefined) return this.use(this.#topic.replayed, known)
    const state = await this.#topic.read()
    const found = state.schemasOf(DEFAULT_CONTEXT, id)[0]
    return found === undefined ? undefined : this.use(state, found)
  }

  /** The newest version of the subject, or the given one; undefined if there is none. */
  async ofSubject(user: User, subject: string, version?: number): Promise<UsedSchema | undefined> {
    const state = await this.#topic.read()
    const meant = subjectMeant(state, subject)
    this.#rights.check(user, 'DESCRIBE', meant)
    const versions = state.versions(meant)
    const found =
      version === undefined ? versions.at(-1) : versions.find(each => each.version === version)
    return found === undefined ? undefined : this.use(state, found)
  }

  /** Throws AccessError and RegistryError. */
  async register(
    user: User,
    name: string,
    schema: { readonly type: SchemaType; readonly text: string },
  ): Promise<UsedSchema> {
    const subject = subjectMeant(await this.#topic.readFor(() => true), name)
    this.#rights.check(user, 'WRITE', subject)
    const body = {
      schema: schema.text,
      schemaType: schema.type,
      references: [],
      metadata: null,
      ruleSet: null,
      id: undefined,
      version: undefined,
    }
    const services = { topic: this.#topic, examiner: this.#examiner }
    const registered = await registerInTurn(services, subject, body, { normalize: false })
    return this.use(this.#topic.replayed, registered)
  }

  /** Throws RestError and SchemaError for a schema that cannot be used here. */
  use(state: RegistryState, schema: StoredSchema): UsedSchema {
    let codec = this.#codecs.get(schema)
    if (codec === undefined) {
      const { type, text, references } = sourceOf(state, schema)
      const chars = references.reduce((sum, each) => sum + each.text.length, text.length)
      if (chars > MAX_SCHEMA_CHARS) {
        const message = `schema ${schema.id} has ${chars} characters including its references, and the limit of the REST API is ${MAX_SCHEMA_CHARS}`
        throw new RestError(...INVALID_SCHEMA, message)
      }
      codec = parseSchema(type, text, references).codec()
      this.#codecs.set(schema, codec)
    }
    return { id: schema.id, type: schema.schemaType, codec, maxValues: this.#maxValues }
  }
}

export function unknownSchema(what: string): RestError {
  return new RestError(...INVALID_SCHEMA, `there is no schema ${what}`)
}

const PREFIX_BYTES = 5

/** Counts down from `left`, and stops below 0. */
function valuesLeft(value: JsonValue, left: number): number {
  let rest = left - 1
  if (!isArray(value) && !isObject(value)) return rest
  for (const each of value.values()) {
    if (rest < 0) break
    rest = valuesLeft(each, rest)
  }
  return rest
}

/** As serializers write it: 0, the id, and the data. Throws DataError. */
export function encodeWith({ id, codec, maxValues }: UsedSchema, value: JsonValue): Buffer {
  if (valuesLeft(value, maxValues) < 0) throw new DataError('', `more than ${maxValues} values`)
  const data = codec.encode(value)
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + data.length)
  bytes[0] = 0
  bytes.writeInt32BE(id, 1)
  data.copy(bytes, PREFIX_BYTES)
  return bytes
}
