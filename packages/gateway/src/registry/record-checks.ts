// Whether records name a schema that is registered for their topic. The broker asks this at produce for
// topics with schema validation.
//
// A schema that is known needs no request: schemas are added and almost never removed. For an unknown
// one the topic is read to its end, so that a schema is accepted right after its registration on
// another node.

import type { Clock } from '@weir/core'
import type { SchemaUse } from '@weir/protocol'
import { parseSchema, SchemaError } from '@weir/schemas'
import type { SchemaRules, SubjectStrategy } from '@weir/settings'
import { subjectMeant } from './effective-settings.ts'
import { sourceOf } from './references.ts'
import type { RegistryState } from './registry-state.ts'
import type { StoredSchema } from './registry-types.ts'
import type { SchemaTopic } from './schema-topic.ts'
import { DEFAULT_CONTEXT } from './subject-name.ts'

/** After this time the topic is read again, although all schemas are known: one may be deleted. */
const FRESH_MS = 10_000

interface Naming {
  readonly topic: string
  readonly part: SchemaUse['part']
  readonly strategy: SubjectStrategy
}

export class RecordChecks {
  readonly #clock: Clock
  readonly #topic: SchemaTopic
  readonly #names = new WeakMap<StoredSchema, readonly string[]>()
  #readMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock, topic: SchemaTopic) {
    this.#clock = clock
    this.#topic = topic
  }

  /** For each use, why its records are refused, or null. Throws RegistryError if the store fails. */
  async check(
    topic: string,
    rules: SchemaRules,
    uses: readonly SchemaUse[],
  ): Promise<(string | null)[]> {
    const reasonsIn = (state: RegistryState) =>
      uses.map(use => this.#reason(state, topic, rules[use.part], use))
    if (this.#clock.monotonicMs() - this.#readMs < FRESH_MS) {
      const reasons = reasonsIn(this.#topic.replayed)
      if (reasons.every(reason => reason === null)) return reasons
    }
    const state = await this.#topic.read()
    this.#readMs = this.#clock.monotonicMs()
    return reasonsIn(state)
  }

  #reason(
    state: RegistryState,
    topic: string,
    strategy: SubjectStrategy | null,
    { part, schema }: SchemaUse,
  ): string | null {
    if (strategy === null) return null
    if (schema === null) {
      return `the ${part} does not begin with a schema id: topic '${topic}' accepts only records from a schema registry serializer`
    }
    const name = typeof schema === 'number' ? `schema ${schema}` : `the schema with GUID ${schema}`
    const found =
      typeof schema === 'number'
        ? state.schemasOf(DEFAULT_CONTEXT, schema)
        : state.schemasWithGuid(schema)
    if (found.length === 0) return `${name} of the ${part} is not registered`
    const expected = found.map(each => this.#subjectsFor(state, each, { topic, part, strategy }))
    if (found.some((each, index) => expected[index]?.includes(each.subject) === true)) return null
    const wanted = [...new Set(expected.flat())]
    const where =
      wanted.length === 0 ? 'a record name' : wanted.map(each => `'${each}'`).join(' or ')
    const subjects = found.map(each => `'${each.subject}'`).join(', ')
    return `${name} of the ${part} is not registered under ${where}, but under ${subjects}`
  }

  #subjectsFor(
    state: RegistryState,
    schema: StoredSchema,
    { topic, part, strategy }: Naming,
  ): readonly string[] {
    switch (strategy) {
      case 'TopicNameStrategy':
        return [subjectMeant(state, `${topic}-${part}`)]
      case 'RecordNameStrategy':
        return this.#namesOf(state, schema)
      case 'TopicRecordNameStrategy':
        return this.#namesOf(state, schema).map(name => `${topic}-${name}`)
    }
  }

  #namesOf(state: RegistryState, schema: StoredSchema): readonly string[] {
    const known = this.#names.get(schema)
    if (known !== undefined) return known
    const { type, text, references } = sourceOf(state, schema)
    let names: readonly string[] = []
    try {
      names = parseSchema(type, text, references).recordNames()
    } catch (error) {
      // Another registry accepted it once: it has no names here.
      if (!(error instanceof SchemaError)) throw error
    }
    this.#names.set(schema, names)
    return names
  }
}
