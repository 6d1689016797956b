// Registering a schema, looking one up, and checking whether one would be accepted.

import { SCHEMA_TYPES, type SchemaRival, type SchemaSource, type SchemaType } from '@weir/schemas'
import {
  configFor,
  isReadOnly,
  mergeMetadata,
  mergeRuleSet,
  modeFor,
} from './effective-settings.ts'
import { type Examiner, MAX_COMPARISON_STEPS } from './examiner.ts'
import { digestOf, guidOf } from './guid.ts'
import { resolveReferences, sourceOf } from './references.ts'
import { refusal } from './registry-error.ts'
import { checkBeside } from './registry-room.ts'
import type { RegistryState } from './registry-state.ts'
import type { Reference, RegistryRecord, StoredSchema, SubjectConfig } from './registry-types.ts'
import type { SchemaBody } from './request-body.ts'
import { checkSubject, contextOf, DEFAULT_CONTEXT, normalSubject } from './subject-name.ts'
import { contextKey, schemaKey } from './topic-keys.ts'
import { type Beside, findVersion, type Place, type Valid, type Wanted } from './version-search.ts'

/** @limit Schema registry | Text of one schema | characters | The request is refused with status 422. */
export const MAX_SCHEMA_CHARS = 1024 * 1024

export interface Prepared {
  readonly type: SchemaType
  readonly references: readonly Reference[]
  readonly source: SchemaSource
  readonly config: SubjectConfig
}

/** The text of a version is made when `source` is read. */
type Rival = SchemaRival & { readonly guid: string }

export interface Registration {
  readonly schema: StoredSchema
  /** None if it was there already. */
  readonly records: readonly RegistryRecord[]
}

export interface RegistrationOptions {
  readonly normalize: boolean
  /** The comparisons that were made for the same request before. */
  readonly compared?: Map<string, Valid>
}

/** Throws RegistryError. */
export function prepare(state: RegistryState, subject: string, body: SchemaBody): Prepared {
  const { schema = '', schemaType = 'AVRO' } = body
  const type = SCHEMA_TYPES.find(each => each === schemaType)
  if (type === undefined) {
    throw refusal(
      'invalid schema',
      `'${schemaType}' is not a schema type: use one of ${SCHEMA_TYPES.join(', ')}`,
    )
  }
  if (schema.trim() === '') throw refusal('invalid schema', 'the schema is empty')
  if (schema.length > MAX_SCHEMA_CHARS) {
    throw refusal(
      'schema too large',
      `the schema is longer than the limit of ${MAX_SCHEMA_CHARS} characters`,
    )
  }
  checkBeside({ ...body, schema: undefined })
  const { references, texts } = resolveReferences(state, subject, body.references)
  return {
    type,
    references,
    source: { type, text: schema, references: texts },
    config: configFor(state, subject),
  }
}

/** Throws RegistryError if the text is not a valid schema. */
async function examine(
  examiner: Examiner,
  source: SchemaSource,
  rivals: readonly SchemaRival[],
): Promise<Valid> {
  const examined = await examiner({ source, rivals })
  if (examined.kind === 'valid') return examined
  if (examined.kind === 'too costly') {
    const message = `the schema cannot be compared with earlier versions: that takes more than ${MAX_COMPARISON_STEPS} steps, or its types refer to each other in too long a chain. Simplify it, or set the compatibility level of the subject to NONE`
    throw refusal('schema too large', message)
  }
  throw refusal('invalid schema', `invalid ${source.type} schema: ${examined.message}`)
}

/** Equal for two comparisons that have the same result. */
function comparisonKey({ type, text, references }: SchemaSource, rivals: readonly Rival[]): string {
  const texts = references.map(each => [each.name, digestOf(each.text)])
  const others = rivals.map(each => [
    each.name,
    each.guid,
    each.mustRead,
    each.mustBeRead,
    each.isLenient,
  ])
  return JSON.stringify([type, digestOf(text), texts, others])
}

/** Decides about a registration. Throws RegistryError. */
export async function register(
  { state, examiner, subject }: Place,
  given: SchemaBody,
  options: RegistrationOptions,
): Promise<Registration> {
  checkSubject(subject)
  const mode = modeFor(state, subject)
  const isImport = mode === 'IMPORT'
  // What is imported has everything with it.
  const latest = isImport ? undefined : state.latest(subject)
  const body = withText(given, latest)
  const prepared = prepare(state, subject, body)
  const normalize = options.normalize || prepared.config.normalize === true
  const rivals = isImport ? [] : rivalsOf(state, subject, prepared, body)
  const key = comparisonKey(prepared.source, rivals)
  const examined = options.compared?.get(key) ?? (await examine(examiner, prepared.source, rivals))
  options.compared?.set(key, examined)
  const text = normalize ? examined.normalText : examined.text
  if (!isImport) {
    const wanted = {
      ...wantedBy(body, prepared, latest),
      examined,
      isNormal: normalize,
      withDeleted: false,
    }
    const known = await findVersion({ state, examiner, subject }, wanted)
    if (known !== undefined) return { schema: known, records: [] }
  }
  if (isReadOnly(mode)) throw refusal('not permitted', `'${subject}' is in mode ${mode}`)
  const content = {
    schema: text,
    references: prepared.references,
    ...besideOf(body, prepared.config, latest),
  }
  if (examined.conflicts.length > 0) {
    const level = prepared.config.compatibilityLevel
    const message = `the schema is incompatible with those of '${subject}' (${level}): ${examined.conflicts.join('; ')}`
    throw refusal('incompatible', message)
  }
  const guid = guidOf(content)
  const id = idOf(state, subject, body, { type: prepared.type, guid, isImport })
  const imported = isImport ? importedBefore(state, subject, { id, version: body.version }) : null
  if (imported !== null) return { schema: imported, records: [] }
  const schema: StoredSchema = {
    subject,
    version: versionOf(state, subject, body, isImport),
    id,
    schemaType: prepared.type,
    ...content,
    deleted: false,
    guid,
    textDigest: digestOf(text),
  }
  return { schema, records: recordsOf(state, schema) }
}

/** Who changes only what stands beside a schema need not send its text again. */
function withText(body: SchemaBody, latest: StoredSchema | undefined): SchemaBody {
  const hasText = (body.schema ?? '').trim() !== ''
  const hasMore = body.metadata !== null || body.ruleSet !== null
  if (hasText || !hasMore || latest === undefined) return body
  const { schema, schemaType, references } = latest
  return { ...body, schema, schemaType, references }
}

/** Metadata and rules: what the request leaves out is as in the version before, if there is one. */
function besideOf(
  { metadata, ruleSet }: SchemaBody,
  config: SubjectConfig,
  before?: StoredSchema,
): Beside {
  return {
    metadata: mergeMetadata(metadata ?? before?.metadata ?? null, config),
    ruleSet: mergeRuleSet(ruleSet ?? before?.ruleSet ?? null, config),
  }
}

/** The version that the same request has made, if its response was lost. Throws RegistryError if another one is there. */
function importedBefore(
  state: RegistryState,
  subject: string,
  { id, version = 0 }: { readonly id: number; readonly version: number | undefined },
): StoredSchema | null {
  if (version <= 0) return state.versions(subject).findLast(each => each.id === id) ?? null
  const there = state.version(subject, version)
  if (there === undefined) return null
  if (there.id === id) return there.deleted ? null : there
  const message = `version ${version} of '${subject}' already exists with id ${there.id}: delete it permanently first`
  throw refusal('not permitted', message)
}

function versionOf(
  state: RegistryState,
  subject: string,
  { version = 0 }: SchemaBody,
  isImport: boolean,
): number {
  const next = (state.history(subject).at(-1)?.version ?? 0) + 1
  if (version <= 0 || version === next) return next
  if (isImport) return version
  throw refusal('invalid schema', `the next version of '${subject}' is ${next}, not ${version}`)
}

interface IdQuestion {
  readonly type: SchemaType
  readonly guid: string
  readonly isImport: boolean
}

function idOf(
  state: RegistryState,
  subject: string,
  { id }: SchemaBody,
  { type, guid, isImport }: IdQuestion,
): number {
  const context = contextOf(subject)
  const known = state.idOf(context, type, guid)
  if (!isImport) {
    if (id !== undefined && id > 0 && id !== known) {
      throw refusal(
        'not permitted',
        `an id can be given only in IMPORT mode, and '${subject}' is not in that mode`,
      )
    }
    return known ?? state.nextId(context)
  }
  if (id === undefined || id <= 0)
    throw refusal('not permitted', 'in IMPORT mode, each schema needs an id')
  const others = state.schemasOf(context, id)
  if (others.some(other => other.guid !== guid || other.schemaType !== type)) {
    throw refusal('not permitted', `id ${id} belongs to another schema`)
  }
  return id
}

/** The version itself, its context if that is new, and the end of soft-deleted versions of the same schema. */
function recordsOf(state: RegistryState, schema: StoredSchema): RegistryRecord[] {
  const context = contextOf(schema.subject)
  const records: RegistryRecord[] = []
  if (context !== DEFAULT_CONTEXT && !state.contexts().includes(context)) {
    const value = JSON.stringify({ tenant: 'default', context })
    records.push({ key: contextKey(context), value })
  }
  for (const old of state.schemasWithGuid(schema.guid)) {
    if (old.subject !== normalSubject(schema.subject)) continue
    // Schemas may still refer to a version that is deleted softly.
    const isNeeded = () => state.referrers(old.subject, old.version).length > 0
    if (old.deleted && old.id === schema.id && !isNeeded()) {
      records.push(...state.removals(schemaKey(old.subject, old.version)))
    }
  }
  records.push({ key: schemaKey(schema.subject, schema.version), value: schemaValue(schema) })
  return records
}

/** As Confluent's registry writes it: empty members are left out. */
export function schemaValue(schema: StoredSchema): string {
  const { subject, version, id, schemaType, references, metadata, ruleSet, deleted } = schema
  return JSON.stringify({
    subject,
    version,
    id,
    schemaType,
    ...(references.length > 0 ? { references } : {}),
    ...(metadata === null ? {} : { metadata }),
    ...(ruleSet === null ? {} : { ruleSet }),
    schema: schema.schema,
    deleted,
  })
}

function wantedBy(
  body: SchemaBody,
  { type, references, config }: Prepared,
  latest: StoredSchema | undefined,
): Pick<Wanted, 'type' | 'references' | 'besides'> {
  // Without metadata and rules in the request those of the version do not count.
  const isPlain = body.metadata === null && body.ruleSet === null
  const besides = isPlain ? null : [besideOf(body, config), besideOf(body, config, latest)]
  return { type, references, besides }
}

/** Throws RegistryError if the subject does not have it. */
export async function lookUp(
  place: Place,
  body: SchemaBody,
  options: RegistrationOptions & { readonly withDeleted: boolean },
): Promise<StoredSchema> {
  const { state, examiner, subject } = place
  const { withDeleted } = options
  const latest = state.latest(subject)
  if ((withDeleted ? state.history(subject)[0] : latest) === undefined) {
    throw refusal('subject not found', `subject '${subject}' not found`)
  }
  const prepared = prepare(state, subject, body)
  const examined = await examine(examiner, prepared.source, [])
  const wanted = { ...wantedBy(body, prepared, latest), examined, isNormal: false, withDeleted }
  const found =
    (await findVersion(place, wanted)) ?? (await findVersion(place, { ...wanted, isNormal: true }))
  if (found !== undefined) return found
  throw refusal('schema not found', `subject '${subject}' does not have this schema`)
}

/** The versions that count at the level of the subject. */
function rivalsOf(
  state: RegistryState,
  subject: string,
  { config }: Prepared,
  body: SchemaBody,
): Rival[] {
  const { compatibilityGroup: group, compatibilityLevel: level } = config
  const groupOf = (properties: Readonly<Record<string, string>> | undefined) =>
    group === undefined ? undefined : properties?.[group]
  const own = groupOf(besideOf(body, config, state.latest(subject)).metadata?.properties)
  const counts = (each: StoredSchema) => !each.deleted && groupOf(each.metadata?.properties) === own
  const history = state.history(subject)
  if (level?.endsWith('_TRANSITIVE') === true)
    return rivalsAt(state, config, history.filter(counts))
  const last = history.findLast(counts)
  return rivalsAt(state, config, last === undefined ? [] : [last])
}

function rivalsAt(
  state: RegistryState,
  { compatibilityLevel: level = 'BACKWARD', compatibilityPolicy }: SubjectConfig,
  versions: readonly StoredSchema[],
): Rival[] {
  if (level === 'NONE') return []
  return versions.map(version => ({
    name: `version ${version.version}`,
    guid: version.guid,
    get source() {
      return sourceOf(state, version)
    },
    mustBeRead: !level.startsWith('FORWARD'),
    mustRead: !level.startsWith('BACKWARD'),
    isLenient: compatibilityPolicy === 'LENIENT',
  }))
}

/** Why a schema would not be accepted beside these versions, or as the next one of the subject. */
export async function conflictsOf(
  { state, examiner, subject }: Place,
  body: SchemaBody,
  versions: readonly StoredSchema[] | null,
): Promise<readonly string[]> {
  const prepared = prepare(state, subject, body)
  const rivals =
    versions === null
      ? rivalsOf(state, subject, prepared, body)
      : rivalsAt(state, prepared.config, versions)
  return (await examine(examiner, prepared.source, rivals)).conflicts
}
