// What the registry's topic says, replayed record by record: the only way in which it changes.

import type { SchemaType } from '@weir/schemas'
import type {
  Association,
  Mode,
  RegistryRecord,
  StoredSchema,
  SubjectConfig,
} from './registry-types.ts'
import { memoryOf, softDeleted, storedSchema } from './stored-schema.ts'
import { contextOf, DEFAULT_CONTEXT, hasPrefix, inContext, normalSubject } from './subject-name.ts'
import { HIGHEST_ID_PREFIX, highestIdKey, parseKey, type TopicKey } from './topic-keys.ts'

interface ContextSchemas {
  /** The highest id that was ever seen: ids are never given twice. */
  maxId: number
  readonly byId: Map<number, Set<StoredSchema>>
  /** The id of a schema by its type and GUID. */
  readonly ids: Map<string, number>
}

export class RegistryState {
  /** The histories of the subjects. */
  readonly #subjects = new Map<string, StoredSchema[]>()
  readonly #contexts = new Map<string, ContextSchemas>()
  /** By the GUID without dashes. */
  readonly #byGuid = new Map<string, Set<StoredSchema>>()
  readonly #namedContexts = new Set<string>([DEFAULT_CONTEXT])
  readonly configs = new Map<string, SubjectConfig>()
  readonly modes = new Map<string, Mode>()
  readonly associations = new Map<string, Association>()
  /** All forms in which a key was written, by its meaning. */
  readonly #keyForms = new Map<string, Set<string>>()
  /** The memory of each record by the meaning of its key, and the sum. */
  readonly #sizes = new Map<string, number>()
  #bytes = 0

  /** About how much memory the state takes. */
  get bytes(): number {
    return this.#bytes
  }

  /** The part of `bytes` that the record with this key has. */
  bytesOf(keyText: string): number {
    const key = parseKey(keyText)
    return key === null ? 0 : (this.#sizes.get(meaningOf(key)) ?? 0)
  }

  apply(keyText: string, valueText: string | null): void {
    const key = parseKey(keyText)
    if (key === null) return
    const value = valueText === null ? null : parseObject(valueText)
    if (valueText !== null && value === null) return
    if (key.kind === 'NOOP') {
      this.#applyHighestId(key.subject, value?.['id'])
      return
    }
    this.#noteForm(key, keyText, valueText === null)
    this.#noteSize(key, value === null ? 0 : memoryOf(keyText, value))
    const subject = normalSubject(key.subject)
    switch (key.kind) {
      case 'SCHEMA':
        this.#applySchema(subject, key.version, value)
        break
      case 'DELETE_SUBJECT':
        if (value !== null) this.#softDelete(subject, Number(value['version']))
        break
      case 'CONFIG':
        applySetting(this.configs, subject, value === null ? null : configOf(value))
        break
      case 'MODE':
        applySetting(this.modes, subject, value === null ? null : (value['mode'] as Mode))
        break
      case 'CONTEXT':
        if (value === null) this.#namedContexts.delete(key.subject)
        else this.#namedContexts.add(key.subject)
        break
      case 'WEIR_ASSOCIATION':
        applySetting(this.associations, key.subject, value as Association | null)
        break
    }
  }

  #applyHighestId(subject: string, id: unknown): void {
    if (!subject.startsWith(HIGHEST_ID_PREFIX) || typeof id !== 'number') return
    const context = this.#context(subject.slice(HIGHEST_ID_PREFIX.length))
    context.maxId = Math.max(context.maxId, id)
  }

  /** The record that goes with each permanent deletion: compaction removes all other traces of an id. */
  highestIdRecord(context: string): RegistryRecord {
    return { key: highestIdKey(context), value: JSON.stringify({ id: this.nextId(context) - 1 }) }
  }

  #noteSize(key: TopicKey, bytes: number): void {
    const meaning = meaningOf(key)
    this.#bytes += bytes - (this.#sizes.get(meaning) ?? 0)
    if (bytes > 0) this.#sizes.set(meaning, bytes)
    else this.#sizes.delete(meaning)
  }

  #noteForm(key: TopicKey, text: string, isRemoval: boolean): void {
    const meaning = meaningOf(key)
    const forms = this.#keyForms.get(meaning) ?? new Set()
    if (isRemoval) forms.delete(text)
    else forms.add(text)
    if (forms.size > 0) this.#keyForms.set(meaning, forms)
    else this.#keyForms.delete(meaning)
  }

  /** Records that remove what this key means, in whatever bytes it was written. */
  removals(text: string): RegistryRecord[] {
    const key = parseKey(text)
    const meaning = key === null ? '' : meaningOf(key)
    const forms = this.#keyForms.get(meaning) ?? new Set([text])
    return [...forms].map(form => ({ key: form, value: null }))
  }

  #applySchema(subject: string, version: number, value: Record<string, unknown> | null): void {
    let history = this.#subjects.get(subject) ?? []
    const at = placeOf(history, version)
    const before = history[at]?.version === version ? history[at] : undefined
    if (before !== undefined) this.#forget(before)
    const added = value === null ? [] : [storedSchema(subject, version, value)]
    if (at === history.length) history.push(...added)
    else history = history.toSpliced(at, before === undefined ? 0 : 1, ...added)
    if (history.length === 0) this.#subjects.delete(subject)
    else this.#subjects.set(subject, history)
    for (const schema of added) this.#remember(schema)
  }

  #softDelete(subject: string, upTo: number): void {
    const history = this.#subjects.get(subject)?.map(schema => {
      if (schema.version > upTo || schema.deleted) return schema
      this.#forget(schema)
      const deleted = softDeleted(schema)
      this.#remember(deleted)
      return deleted
    })
    if (history !== undefined) this.#subjects.set(subject, history)
  }

  #context(name: string): ContextSchemas {
    const known = this.#contexts.get(name)
    if (known !== undefined) return known
    const context = { maxId: 0, byId: new Map(), ids: new Map() }
    this.#contexts.set(name, context)
    return context
  }

  #remember(schema: StoredSchema): void {
    const context = this.#context(contextOf(schema.subject))
    context.maxId = Math.max(context.maxId, schema.id)
    const users = context.byId.get(schema.id) ?? new Set()
    context.byId.set(schema.id, users.add(schema))
    const guid = schema.guid.replaceAll('-', '')
    this.#byGuid.set(guid, (this.#byGuid.get(guid) ?? new Set()).add(schema))
    context.ids.set(contentKey(schema), schema.id)
  }

  #forget(schema: StoredSchema): void {
    const guid = schema.guid.replaceAll('-', '')
    const same = this.#byGuid.get(guid)
    same?.delete(schema)
    if (same?.size === 0) this.#byGuid.delete(guid)
    const context = this.#context(contextOf(schema.subject))
    const users = context.byId.get(schema.id)
    users?.delete(schema)
    if (users?.size !== 0) return
    context.byId.delete(schema.id)
    const content = contentKey(schema)
    if (context.ids.get(content) !== schema.id) return
    // An import may have given it a second id, which counts from now on.
    const other = [...(same ?? [])].find(
      each => contentKey(each) === content && contextOf(each.subject) === contextOf(schema.subject),
    )
    if (other === undefined) context.ids.delete(content)
    else context.ids.set(content, other.id)
  }

  /** Versions of a subject, in their order; those that are soft-deleted only if asked for. */
  versions(subject: string, withDeleted = false): StoredSchema[] {
    return this.history(subject).filter(schema => withDeleted || !schema.deleted)
  }

  /** All versions in their order, not copied. A new last version is appended; any other change makes a new array. */
  history(subject: string): readonly StoredSchema[] {
    return this.#subjects.get(normalSubject(subject)) ?? []
  }

  /** The newest version that is not soft-deleted. */
  latest(subject: string): StoredSchema | undefined {
    return this.history(subject).findLast(schema => !schema.deleted)
  }

  /** The version with this number, even if it is soft-deleted. */
  version(subject: string, version: number): StoredSchema | undefined {
    const history = this.history(subject)
    const found = history[placeOf(history, version)]
    return found?.version === version ? found : undefined
  }

  /** Sorted; those with a version that is not soft-deleted, unless told otherwise. */
  subjects(prefix: string, withDeleted = false): string[] {
    return [...this.#subjects.keys()]
      .filter(subject => hasPrefix(subject, prefix))
      .filter(subject => withDeleted || this.latest(subject) !== undefined)
      .sort()
  }

  /** All versions that have this id in the context. */
  schemasOf(context: string, id: number): StoredSchema[] {
    const found = [...(this.#contexts.get(context)?.byId.get(id) ?? [])]
    return found.sort((a, b) =>
      a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1,
    )
  }

  /** All versions with this GUID, in any context. `hex` may have its dashes or not. */
  schemasWithGuid(hex: string): StoredSchema[] {
    return [...(this.#byGuid.get(hex.toLowerCase().replaceAll('-', '')) ?? [])]
  }

  /** The id that this content has in the context; undefined if it is new there. */
  idOf(context: string, schemaType: SchemaType, guid: string): number | undefined {
    return this.#contexts.get(context)?.ids.get(contentKey({ schemaType, guid }))
  }

  nextId(context: string): number {
    return (this.#contexts.get(context)?.maxId ?? 0) + 1
  }

  contexts(): string[] {
    const used = [...this.#subjects.keys()].map(contextOf)
    return [...new Set([...this.#namedContexts, ...used])].sort()
  }

  /** Every version of every subject, also deleted ones. */
  *all(): Generator<StoredSchema> {
    for (const versions of this.#subjects.values()) yield* versions
  }

  /** Schemas that refer to a version of a subject, or to any; in all contexts. */
  referrers(subject: string, version: number | null): StoredSchema[] {
    const wanted = normalSubject(subject)
    return [...this.all()].filter(schema =>
      schema.references.some(
        reference =>
          inContext(contextOf(schema.subject), reference.subject) === wanted &&
          (version === null || reference.version === version),
      ),
    )
  }
}

function meaningOf({ kind, version, subject }: TopicKey): string {
  return `${kind}/${version}/${subject}`
}

/** The index of the first version that is not lower. */
function placeOf(history: readonly StoredSchema[], version: number): number {
  let low = 0
  let high = history.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((history[middle] as StoredSchema).version < version) low = middle + 1
    else high = middle
  }
  return low
}

function contentKey(schema: Pick<StoredSchema, 'schemaType' | 'guid'>): string {
  return `${schema.schemaType}/${schema.guid}`
}

function applySetting<T>(settings: Map<string, T>, subject: string, value: T | null): void {
  if (value === null) settings.delete(subject)
  else settings.set(subject, value)
}

function parseObject(text: string): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : null
  } catch {
    // Somebody else's record: it is left alone.
    return null
  }
}

function configOf(value: Record<string, unknown>): SubjectConfig {
  const { subject: _, ...config } = value
  return config as SubjectConfig
}
