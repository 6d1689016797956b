// Finds the version of a subject that has a given schema, in a time that does not depend on the number of versions.
// A version is parsed at most once for this, and only when no version has the very text that is looked for.

import type { Examined, SchemaType } from '@weir/schemas'
import type { Examiner } from './examiner.ts'
import { digestOf } from './guid.ts'
import { sourceOf } from './references.ts'
import type { RegistryState } from './registry-state.ts'
import type { Reference, StoredSchema } from './registry-types.ts'

export type Valid = Extract<Examined, { kind: 'valid' }>
export type Beside = Pick<StoredSchema, 'metadata' | 'ruleSet'>

/** The subject of a request, with the state that decides about it. */
export interface Place {
  readonly state: RegistryState
  readonly examiner: Examiner
  readonly subject: string
}

export interface Wanted {
  readonly type: SchemaType
  readonly references: readonly Reference[]
  readonly examined: Valid
  /** Order and short names do not count. */
  readonly isNormal: boolean
  /** The version has one of these; null if its metadata and rules do not count. */
  readonly besides: readonly Beside[] | null
  readonly withDeleted: boolean
}

/** The digests of the forms that make two texts the same schema. */
interface Forms {
  readonly identity: string
  readonly normal: string
}

/** The first `count` versions of a history, by `keyOf`, each list in the order of the versions. */
interface Index {
  count: number
  readonly lists: Map<string, StoredSchema[]>
}

/** By the history of a subject, which is another array after any change but a new last version. */
const indexes = new WeakMap<readonly StoredSchema[], { texts: Index; forms: Index }>()
/** Null for a text that only another registry accepts. */
const knownForms = new WeakMap<StoredSchema, Forms | null>()

/** The newest version with the same text, else the newest one with the same schema. */
export async function findVersion(place: Place, wanted: Wanted): Promise<StoredSchema | undefined> {
  const { examined, isNormal } = wanted
  const history = place.state.history(place.subject)
  const { texts, forms } = indexes.get(history) ?? { texts: newIndex(), forms: newIndex() }
  indexes.set(history, { texts, forms })
  for (const version of history.slice(texts.count)) add(texts, version, version.textDigest)
  const text = digestOf(isNormal ? examined.normalText : examined.text)
  const same = newest(texts, text, wanted, () => true)
  if (same !== undefined) return same
  for (let next = history[forms.count]; next !== undefined; next = history[forms.count]) {
    const found = await formsOf(place, next)
    // Another request may have added it meanwhile.
    if (history[forms.count] === next) add(forms, next, found?.normal ?? '')
  }
  const { identity, normal } = digestsOf(examined)
  return newest(
    forms,
    normal,
    wanted,
    each => isNormal || knownForms.get(each)?.identity === identity,
  )
}

async function formsOf({ state, examiner }: Place, version: StoredSchema): Promise<Forms | null> {
  const known = knownForms.get(version)
  if (known !== undefined) return known
  const examined = await examiner({ source: sourceOf(state, version), rivals: [] })
  const forms = examined.kind === 'valid' ? digestsOf(examined) : null
  knownForms.set(version, forms)
  return forms
}

function digestsOf({ identity, normalText }: Valid): Forms {
  return { identity: digestOf(identity), normal: digestOf(normalText) }
}

function newIndex(): Index {
  return { count: 0, lists: new Map() }
}

function add(index: Index, version: StoredSchema, digest: string): void {
  const { schemaType: type, references, metadata, ruleSet } = version
  for (const beside of [null, { metadata, ruleSet }]) {
    const key = keyOf({ type, references }, digest, beside)
    const list = index.lists.get(key)
    if (list === undefined) index.lists.set(key, [version])
    else list.push(version)
  }
  index.count++
}

function newest(
  { lists }: Index,
  digest: string,
  wanted: Wanted,
  fits: (version: StoredSchema) => boolean,
): StoredSchema | undefined {
  const counts = (each: StoredSchema) => (wanted.withDeleted || !each.deleted) && fits(each)
  return (wanted.besides ?? [null])
    .flatMap(beside => lists.get(keyOf(wanted, digest, beside))?.findLast(counts) ?? [])
    .sort((a, b) => b.version - a.version)[0]
}

/** The order of members does not count, and null is the same as nothing. */
function keyOf(
  { type, references }: Pick<Wanted, 'type' | 'references'>,
  digest: string,
  beside: Beside | null,
): string {
  const text = JSON.stringify([type, references, digest, beside], (_, each: unknown) => {
    if (typeof each !== 'object' || each === null || Array.isArray(each)) return each
    const members = Object.entries(each).filter(([, member]) => member !== null)
    return Object.fromEntries(members.sort(([one], [other]) => (one < other ? -1 : 1)))
  })
  return digestOf(text)
}
