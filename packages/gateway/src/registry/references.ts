// The references of a schema: which versions are meant, and the texts of all that it needs.

import type { SchemaReference, SchemaSource } from '@weir/schemas'
import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import type { Reference, StoredSchema } from './registry-types.ts'
import { contextOf, inContext } from './subject-name.ts'

/** @limit Schema registry | Schemas that one schema refers to, directly or not | references | The request is refused with status 422. */
export const MAX_REFERENCES = 1_000
/** @limit Schema registry | Text of the schemas that one schema refers to, directly or not | characters | The request is refused with status 422. */
export const MAX_REFERENCED_CHARS = 16 * 1024 * 1024

export interface ResolvedReferences {
  /** With the numbers of their versions. */
  readonly references: readonly Reference[]
  /** Each behind those that it needs itself. */
  readonly texts: readonly SchemaReference[]
}

/** Throws RegistryError. */
export function resolveReferences(
  state: RegistryState,
  subject: string,
  references: readonly Reference[],
): ResolvedReferences {
  const context = contextOf(subject)
  const resolved = references.map(reference => {
    const found = findReferenced(state, context, reference)
    return { ...reference, version: found.version }
  })
  return {
    references: resolved,
    texts: referencedTexts(state, context, resolved, MAX_REFERENCED_CHARS),
  }
}

function findReferenced(state: RegistryState, context: string, reference: Reference): StoredSchema {
  const { name, version } = reference
  const subject = inContext(context, reference.subject)
  const found = version > 0 ? state.version(subject, version) : state.latest(subject)
  if (found !== undefined) return found
  const which = version > 0 ? `version ${version}` : 'a version'
  throw refusal(
    'invalid schema',
    `'${name}' refers to ${which} of '${reference.subject}', which does not exist`,
  )
}

export function sourceOf(state: RegistryState, schema: StoredSchema): SchemaSource {
  const texts = referencedTexts(state, contextOf(schema.subject), schema.references)
  return { type: schema.schemaType, text: schema.schema, references: texts }
}

export function referencedTexts(
  state: RegistryState,
  context: string,
  references: readonly Reference[],
  maxChars: number = Number.POSITIVE_INFINITY,
): SchemaReference[] {
  let chars = 0
  const texts = new Map<string, string>()
  const seen = new Set<string>()
  const add = (reference: Reference, from: string) => {
    const subject = inContext(from, reference.subject)
    const key = `${reference.name}\n${subject}\n${reference.version}`
    if (seen.has(key)) return
    seen.add(key)
    if (seen.size > MAX_REFERENCES) {
      throw refusal(
        'invalid schema',
        `the schema references more than ${MAX_REFERENCES} other schemas`,
      )
    }
    const found = findReferenced(state, from, reference)
    for (const inner of found.references) add(inner, contextOf(found.subject))
    const text = found.schema
    chars += text.length
    if (chars > maxChars) {
      throw refusal(
        'schema too large',
        `the schemas that it refers to have more than ${maxChars} characters`,
      )
    }
    texts.set(reference.name, text)
  }
  for (const reference of references) add(reference, context)
  return [...texts].map(([name, text]) => ({ name, text }))
}
