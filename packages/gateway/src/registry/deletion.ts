// Deleting versions and subjects: first softly, which hides them, then for good.

import { isReadOnly, modeFor } from './effective-settings.ts'
import { schemaValue } from './registration.ts'
import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import type { RegistryRecord, StoredSchema } from './registry-types.ts'
import { contextOf } from './subject-name.ts'
import { schemaKey, subjectKey } from './topic-keys.ts'

export interface Deletion<T> {
  readonly deleted: T
  readonly records: readonly RegistryRecord[]
}

function checkMode(state: RegistryState, subject: string): void {
  const mode = modeFor(state, subject)
  if (isReadOnly(mode)) throw refusal('not permitted', `'${subject}' is in mode ${mode}`)
}

function checkReferrers(state: RegistryState, subject: string, version: number | null): void {
  const [first] = state
    .referrers(subject, version)
    .filter(each => each.subject !== subject || (version !== null && each.version !== version))
  if (first === undefined) return
  const what = version === null ? `'${subject}'` : `version ${version} of '${subject}'`
  const text = `${what} is referenced by version ${first.version} of '${first.subject}'`
  throw refusal('is referred to', text)
}

function checkAssociations(state: RegistryState, subject: string): void {
  const user = [...state.associations.values()].find(each => each.subject === subject)
  if (user === undefined) return
  const text = `'${subject}' is used by ${user.resourceType} '${user.resourceName}'`
  throw refusal('has associations', text)
}

/** Throws RegistryError. */
export function deleteVersion(
  state: RegistryState,
  schema: StoredSchema,
  isPermanent: boolean,
): Deletion<number> {
  const { subject, version, deleted } = schema
  checkMode(state, subject)
  if (isPermanent && !deleted) {
    const message = `version ${version} of '${subject}' must be soft-deleted first: delete it without permanent=true`
    throw refusal('version is not soft-deleted', message)
  }
  if (!isPermanent && deleted) {
    throw refusal(
      'version is soft-deleted',
      `version ${version} of '${subject}' is already deleted`,
    )
  }
  checkReferrers(state, subject, version)
  if (state.versions(subject).every(each => each.version === version))
    checkAssociations(state, subject)
  const key = schemaKey(subject, version)
  if (!isPermanent) {
    const records = [{ key, value: schemaValue({ ...schema, deleted: true }) }]
    return { deleted: version, records }
  }
  const isLast = state.versions(subject, true).length === 1
  const records = [
    state.highestIdRecord(contextOf(subject)),
    ...state.removals(key),
    ...(isLast ? settingsRemovals(state, subject) : []),
  ]
  return { deleted: version, records }
}

/** Throws RegistryError. */
export function deleteSubject(
  state: RegistryState,
  subject: string,
  isPermanent: boolean,
): Deletion<number[]> {
  const all = state.versions(subject, true)
  if (all.length === 0) throw refusal('subject not found', `subject '${subject}' not found`)
  checkMode(state, subject)
  const live = all.filter(version => !version.deleted)
  const latest = live.at(-1)
  if (isPermanent && latest !== undefined) {
    const message = `subject '${subject}' must be soft-deleted first: delete it without permanent=true`
    throw refusal('subject is not soft-deleted', message)
  }
  if (!isPermanent && latest === undefined) {
    throw refusal('subject is soft-deleted', `subject '${subject}' is already deleted`)
  }
  checkReferrers(state, subject, null)
  checkAssociations(state, subject)
  if (latest !== undefined) {
    const value = JSON.stringify({ subject, version: latest.version })
    const records = [{ key: subjectKey('DELETE_SUBJECT', subject), value }]
    return { deleted: live.map(version => version.version), records }
  }
  const versions = all.map(version => version.version)
  const records = [
    state.highestIdRecord(contextOf(subject)),
    ...versions.flatMap(version => state.removals(schemaKey(subject, version))),
    ...settingsRemovals(state, subject),
  ]
  return { deleted: versions, records }
}

function settingsRemovals(state: RegistryState, subject: string): RegistryRecord[] {
  const removals = (kind: string) => state.removals(subjectKey(kind, subject))
  return [
    ...removals('DELETE_SUBJECT'),
    ...(state.configs.has(subject) ? removals('CONFIG') : []),
    ...(state.modes.has(subject) ? removals('MODE') : []),
  ]
}
