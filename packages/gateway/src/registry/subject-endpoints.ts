// /subjects and /compatibility: registering schemas, reading and deleting versions.

import { type ApiCall, type Endpoint, PlainText } from './api-call.ts'
import { deleteSubject, deleteVersion } from './deletion.ts'
import { conflictsOf, lookUp } from './registration.ts'
import { registerInTurn } from './registration-turns.ts'
import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import type { StoredSchema } from './registry-types.ts'
import { type SchemaBody, schemaBody } from './request-body.ts'
import { schemaText, versionResponse } from './schema-response.ts'
import { contextOf } from './subject-name.ts'

const LATEST: ReadonlySet<string> = new Set(['latest', '-1'])
const MAX_VERSION = 2 ** 31 - 1

/** The version that the path names; the latest is one that is not deleted, if there is any. Throws RegistryError. */
function versionOf(state: RegistryState, call: ApiCall, withDeleted: boolean): StoredSchema {
  const { subject } = call
  const text = call.path('version')
  const number = Number(text)
  if (!LATEST.has(text) && !(/^\d+$/.test(text) && number > 0 && number <= MAX_VERSION)) {
    throw refusal('invalid version', `'${text}' is not a version: use a positive number or latest`)
  }
  const versions = state.versions(subject, withDeleted)
  if (versions.length === 0 && state.versions(subject, true).length === 0) {
    throw refusal('subject not found', `subject '${subject}' not found`)
  }
  const found = LATEST.has(text)
    ? (versions.findLast(each => !each.deleted) ?? versions.at(-1))
    : versions.find(each => each.version === number)
  if (found !== undefined) return found
  if (versions.length === 0) throw refusal('subject not found', `subject '${subject}' not found`)
  throw refusal('version not found', `version ${text} of '${subject}' not found`)
}

const listSubjects: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const withDeleted = call.flag('deleted') || call.flag('deletedOnly')
  const subjects = state
    .subjects(call.prefix(':*:'), withDeleted)
    .filter(subject => call.rights.sees(subject))
  const isLive = (subject: string) => state.versions(subject).length > 0
  return call.page(call.flag('deletedOnly') ? subjects.filter(each => !isLive(each)) : subjects)
}

const listVersions: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const withDeleted = call.flag('deleted') || call.flag('deletedOnly')
  const versions = state
    .versions(call.subject, withDeleted)
    .filter(version => version.deleted || !call.flag('deletedOnly'))
  if (versions.length === 0) {
    throw refusal('subject not found', `subject '${call.subject}' not found`)
  }
  return call.page(versions.map(({ version }) => version))
}

const getVersion: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  return versionResponse(state, versionOf(state, call, call.flag('deleted')), call.text('format'))
}

const getVersionText: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const schema = versionOf(state, call, call.flag('deleted'))
  return new PlainText(schemaText(state, schema, call.text('format')))
}

const getReferrers: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const { subject, version } = versionOf(state, call, true)
  const referrers = state
    .referrers(subject, version)
    // Other contexts have ids of their own.
    .filter(schema => contextOf(schema.subject) === contextOf(subject))
    .filter(schema => !schema.deleted || call.flag('deleted'))
  return call.page([...new Set(referrers.map(({ id }) => id))].sort((a, b) => a - b))
}

/** The body of a request, if the user may see the subjects that it refers to. Throws AccessError. */
function visibleBody(call: ApiCall): SchemaBody {
  const body = schemaBody(call.body)
  for (const { subject } of body.references) {
    if (subject !== '') call.rights.check('DESCRIBE', subject)
  }
  return body
}

const postVersion: Endpoint = async ({ topic, examiner }, call) => {
  const options = { normalize: call.flag('normalize') }
  const schema = await registerInTurn({ topic, examiner }, call.subject, visibleBody(call), options)
  const { subject: _, deleted: __, ...response } = versionResponse(topic.replayed, schema)
  return response
}

const postLookUp: Endpoint = async ({ topic, examiner }, call) => {
  const state = await topic.read()
  const options = { normalize: call.flag('normalize'), withDeleted: call.flag('deleted') }
  const body = visibleBody(call)
  return versionResponse(
    state,
    await lookUp({ state, examiner, subject: call.subject }, body, options),
  )
}

const removeVersion: Endpoint = async ({ topic }, call) =>
  await topic.change(state => {
    const isPermanent = call.flag('permanent')
    // The latest one to delete is not one that is deleted already, unless that is what it takes.
    const isLatest = LATEST.has(call.path('version'))
    const newest = isPermanent && isLatest ? state.versions(call.subject, true).at(-1) : undefined
    const version = newest ?? versionOf(state, call, isPermanent || !isLatest)
    const { deleted, records } = deleteVersion(state, version, isPermanent)
    return { records, response: deleted }
  })

const removeSubject: Endpoint = async ({ topic }, call) =>
  await topic.change(state => {
    const { deleted, records } = deleteSubject(state, call.subject, call.flag('permanent'))
    return { records, response: deleted }
  })

/** The latest version with all of these properties. */
const getByMetadata: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const keys = call.texts('key')
  const values = call.texts('value')
  const versions = state.versions(call.subject, call.flag('deleted'))
  const found = versions.findLast(({ metadata }) =>
    keys.every((key, index) => metadata?.properties?.[key] === values[index]),
  )
  if (found !== undefined) return versionResponse(state, found, call.text('format'))
  throw refusal('schema not found', `no version of '${call.subject}' has this metadata`)
}

function compatibility(conflicts: readonly string[], call: ApiCall) {
  const verdict = { is_compatible: conflicts.length === 0 }
  return call.flag('verbose') ? { ...verdict, messages: conflicts } : verdict
}

const checkVersion: Endpoint = async ({ topic, examiner }, call) => {
  const state = await topic.read()
  const { subject } = call
  const isNew = state.versions(subject).length === 0
  if (isNew && !LATEST.has(call.path('version'))) {
    throw refusal('version not found', `version ${call.path('version')} of '${subject}' not found`)
  }
  const versions = isNew ? [] : [versionOf(state, call, false)]
  const body = visibleBody(call)
  return compatibility(await conflictsOf({ state, examiner, subject }, body, versions), call)
}

const checkAll: Endpoint = async ({ topic, examiner }, call) => {
  const state = await topic.read()
  const body = visibleBody(call)
  return compatibility(
    await conflictsOf({ state, examiner, subject: call.subject }, body, null),
    call,
  )
}

export const SUBJECT_ENDPOINTS: Readonly<Record<string, Endpoint>> = {
  'GET /subjects': listSubjects,
  'POST /subjects/{subject}': postLookUp,
  'DELETE /subjects/{subject}': removeSubject,
  'GET /subjects/{subject}/metadata': getByMetadata,
  'GET /subjects/{subject}/versions': listVersions,
  'POST /subjects/{subject}/versions': postVersion,
  'GET /subjects/{subject}/versions/{version}': getVersion,
  'DELETE /subjects/{subject}/versions/{version}': removeVersion,
  'GET /subjects/{subject}/versions/{version}/schema': getVersionText,
  'GET /subjects/{subject}/versions/{version}/referencedby': getReferrers,
  'POST /compatibility/subjects/{subject}/versions': checkAll,
  'POST /compatibility/subjects/{subject}/versions/{version}': checkVersion,
}
