// What the web console shows of schemas: subjects with their versions, and data of records as JSON. Users
// see what the registry's own API would show them.

import { type Env, HttpError, scaledToHeap } from '@weir/core'
import {
  configFor,
  contextOf,
  DEFAULT_CONTEXT,
  inContext,
  type RecordSchemas,
  type Registry,
  type RegistryState,
  RestError,
  type SchemaTopic,
  Slices,
  type StoredSchema,
  type SubjectRights,
  type Viewer,
} from '@weir/gateway/inspect'
import { DataError, jsonPieces, SchemaError } from '@weir/schemas'

/** A key or value as it was written, with the header that may name its schema. */
export interface EncodedData {
  readonly bytes: Buffer
  readonly header: Buffer | null
}

/** @limit Console | JSON of a key or value that is decoded with its schema | characters | The record is shown without its schema. With a heap below 2 GiB the limit is lower, down to 4,194,304. */
export const MAX_DECODED_CHARS = 64 * 1024 * 1024
const LEAST_DECODED_CHARS = 4 * 1024 * 1024
const PREFIX_BYTES = 5
const GUID_MAGIC = 1
const GUID_BYTES = 16
const ALL_CONTEXTS = ':*:'

export class SchemaBook {
  readonly #env: Env
  readonly #topic: SchemaTopic
  readonly #schemas: RecordSchemas
  readonly #rights: SubjectRights

  constructor(env: Env, { topic, schemas, rights }: Registry) {
    this.#env = env
    this.#topic = topic
    this.#schemas = schemas
    this.#rights = rights
  }

  /** Each subject with its newest version. */
  async subjects(viewer: Viewer) {
    const state = await this.#topic.read()
    const seen = state.subjects(ALL_CONTEXTS).filter(each => this.#rights.sees(viewer, each))
    return seen.flatMap(subject => {
      const versions = state.versions(subject)
      const newest = versions.at(-1)
      if (newest === undefined) return []
      const { version, id, schemaType: type } = newest
      return { subject, type, version, id, versions: versions.length, ...levelOf(state, subject) }
    })
  }

  /** A subject with one of its versions, the newest if none is named; null if it is not there. */
  async subject(viewer: Viewer, subject: string, version: number | null) {
    if (!this.#rights.sees(viewer, subject)) return null
    const versions = (await this.#topic.read()).versions(subject)
    const at = version === null ? versions.length - 1 : versions.findIndex(is(version))
    const shown = versions[at]
    if (shown === undefined) return null
    return {
      subject,
      ...levelOf(this.#topic.replayed, subject),
      versions: versions.map(each => ({ version: each.version, id: each.id })),
      shown: textOf(shown),
      before: at === 0 ? null : textOf(versions[at - 1] ?? shown),
    }
  }

  /**
   * In the order of `data`; null for what names no schema that the viewer may see. A text that is longer than
   * `shownChars` ends one character behind that.
   */
  async decode(
    viewer: Viewer,
    topic: string,
    data: readonly EncodedData[],
    shownChars = Number.POSITIVE_INFINITY,
  ) {
    const named = data.map(namedIn)
    const isKnown = (state: RegistryState) =>
      named.every(each => each === null || each.find(state).length > 0)
    const state = await this.#topic.readFor(isKnown)
    const slices = new Slices(this.#env.clock)
    const decodeOne = async (each: NamedSchema | null) => {
      const found = each?.find(state).filter(({ subject }) => this.#rights.sees(viewer, subject))
      const schema = found?.find(({ subject }) => subject.startsWith(`${topic}-`)) ?? found?.[0]
      if (each === null || schema === undefined) return null
      if (slices.isOver) await slices.next()
      const { subject, version, schemaType: type } = schema
      const json = await this.#jsonOf(state, schema, each.payload, { slices, shownChars })
      return { subject, version, type, ...json }
    }
    const decoded: Awaited<ReturnType<typeof decodeOne>>[] = []
    for (const each of named) decoded.push(await decodeOne(each))
    return decoded
  }

  async #jsonOf(
    state: RegistryState,
    schema: StoredSchema,
    payload: Buffer,
    { slices, shownChars }: { readonly slices: Slices; readonly shownChars: number },
  ) {
    try {
      const { type, codec, maxValues } = this.#schemas.use(state, schema)
      if (type === 'JSON') await slices.measure(payload, { maxValues })
      const maxChars = scaledToHeap(this.#env, LEAST_DECODED_CHARS, MAX_DECODED_CHARS)
      let text = ''
      for (const piece of jsonPieces(codec.decode(payload, maxValues))) {
        text += piece
        if (text.length > shownChars) {
          // A copy, because a slice would keep the whole text in memory.
          return { text: Buffer.from(text.slice(0, shownChars + 1)).toString(), problem: null }
        }
        if (text.length > maxChars)
          throw new DataError('', `more than ${maxChars} characters as JSON`)
        if (slices.isOver) await slices.next()
      }
      return { text, problem: null }
    } catch (error) {
      const isKnown =
        error instanceof DataError ||
        error instanceof SchemaError ||
        error instanceof RestError ||
        error instanceof HttpError
      if (!isKnown) throw error
      return { text: null, problem: error.message }
    }
  }
}

function is(version: number) {
  return (schema: StoredSchema) => schema.version === version
}

function levelOf(state: RegistryState, subject: string) {
  return { compatibility: String(configFor(state, subject).compatibilityLevel) }
}

function textOf({ subject, version, id, schemaType: type, schema: text, ...rest }: StoredSchema) {
  const references = rest.references.map(each => {
    return { ...each, subject: inContext(contextOf(subject), each.subject) }
  })
  return { version, id, type, text, references }
}

interface NamedSchema {
  readonly payload: Buffer
  find(state: RegistryState): StoredSchema[]
}

/** What a serializer wrote: a GUID in a header, or an id in front of the data. */
function namedIn({ bytes, header }: EncodedData): NamedSchema | null {
  if (header !== null && header.length > GUID_BYTES && header[0] === GUID_MAGIC) {
    const guid = header.toString('hex', 1, 1 + GUID_BYTES)
    // The path to a Protobuf message is behind the GUID there.
    const payload = Buffer.concat([header.subarray(1 + GUID_BYTES), bytes])
    return { payload, find: state => state.schemasWithGuid(guid) }
  }
  if (bytes.length < PREFIX_BYTES || bytes[0] !== 0) return null
  const id = bytes.readUInt32BE(1)
  const payload = bytes.subarray(PREFIX_BYTES)
  return { payload, find: state => state.schemasOf(DEFAULT_CONTEXT, id) }
}
