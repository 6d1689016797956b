// /schemas: schemas by id and GUID, and lists of them.

import { SCHEMA_TYPES } from '@weir/schemas'
import { type ApiCall, type Endpoint, LongList, PlainText } from './api-call.ts'
import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import type { StoredSchema } from './registry-types.ts'
import { contentResponse, schemaText, versionResponse } from './schema-response.ts'
import type { SchemaTopic } from './schema-topic.ts'
import { contextOf } from './subject-name.ts'

/** All versions with the id of the path, at least one. Throws RegistryError. */
function schemasOf(state: RegistryState, call: ApiCall): StoredSchema[] {
  const id = call.number('id')
  const found = state
    .schemasOf(contextOf(call.subjectInQuery), id)
    .filter(({ subject }) => call.rights.sees(subject))
  if (found.length === 0) throw refusal('schema not found', `schema ${id} not found`)
  return found
}

function firstOf(state: RegistryState, call: ApiCall): StoredSchema {
  const schemas = schemasOf(state, call)
  const [first] = schemas
  if (first === undefined) throw refusal('schema not found', 'schema not found')
  return schemas.find(schema => schema.subject === call.subjectInQuery) ?? first
}

/** An id never gets another schema. */
function readForId(topic: SchemaTopic, call: ApiCall): Promise<RegistryState> {
  const context = contextOf(call.subjectInQuery)
  return topic.readFor(state => state.schemasOf(context, call.number('id')).length > 0)
}

const getById: Endpoint = async ({ topic }, call) => {
  const state = await readForId(topic, call)
  const schema = firstOf(state, call)
  const { subject, version, deleted } = schema
  const maxId = state.nextId(contextOf(call.subjectInQuery)) - 1
  return {
    ...(call.text('subject') === undefined ? {} : { subject, version, deleted }),
    ...contentResponse(state, schema, call.text('format')),
    ...(call.flag('fetchMaxId') ? { maxId } : {}),
  }
}

const getTextById: Endpoint = async ({ topic }, call) => {
  const state = await readForId(topic, call)
  return new PlainText(schemaText(state, firstOf(state, call), call.text('format')))
}

const getSubjectsById: Endpoint = async ({ topic }, call) => {
  const schemas = schemasOf(await topic.read(), call)
  const shown = schemas.filter(schema => !schema.deleted || call.flag('deleted'))
  return call.page([...new Set(shown.map(({ subject }) => subject))])
}

const getVersionsById: Endpoint = async ({ topic }, call) => {
  const schemas = schemasOf(await topic.read(), call)
  const shown = schemas.filter(schema => !schema.deleted || call.flag('deleted'))
  return call.page(shown.map(({ subject, version }) => ({ subject, version })))
}

function withGuid(state: RegistryState, call: ApiCall): StoredSchema[] {
  const guid = call.path('guid').toLowerCase()
  const found = state.schemasWithGuid(guid).filter(({ subject }) => call.rights.sees(subject))
  if (found.length === 0) throw refusal('schema not found', `schema ${guid} not found`)
  return found
}

const getByGuid: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const [schema] = withGuid(state, call)
  return schema === undefined ? null : contentResponse(state, schema, call.text('format'))
}

const getIdsByGuid: Endpoint = async ({ topic }, call) => {
  const found = withGuid(await topic.read(), call)
  const ids = new Map(
    found.map(({ subject, id }) => [
      `${contextOf(subject)}/${id}`,
      { context: contextOf(subject), id },
    ]),
  )
  return [...ids.values()]
}

const listSchemas: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const withDeleted = call.flag('deleted')
  const ruleType = call.text('ruleType')
  const seen = state
    .subjects(call.prefix(''), withDeleted)
    .filter(subject => call.rights.sees(subject))
  const schemas = seen.flatMap(subject => {
    const versions = state.versions(subject, withDeleted)
    return call.flag('latestOnly') ? versions.slice(-1) : versions
  })
  const hasRule = ({ ruleSet }: StoredSchema) =>
    [...(ruleSet?.migrationRules ?? []), ...(ruleSet?.domainRules ?? [])].some(
      rule => rule.type === ruleType,
    )
  const wanted = ruleType === undefined ? schemas : schemas.filter(hasRule)
  return new LongList(responsesOf(state, call.page(wanted)))
}

function* responsesOf(state: RegistryState, schemas: readonly StoredSchema[]): Generator<unknown> {
  for (const schema of schemas) yield versionResponse(state, schema)
}

export const SCHEMA_ENDPOINTS: Readonly<Record<string, Endpoint>> = {
  'GET /schemas': listSchemas,
  'GET /schemas/types': async () => SCHEMA_TYPES,
  'GET /schemas/ids/{id}': getById,
  'GET /schemas/ids/{id}/schema': getTextById,
  'GET /schemas/ids/{id}/subjects': getSubjectsById,
  'GET /schemas/ids/{id}/versions': getVersionsById,
  'GET /schemas/guids/{guid}': getByGuid,
  'GET /schemas/guids/{guid}/ids': getIdsByGuid,
}
