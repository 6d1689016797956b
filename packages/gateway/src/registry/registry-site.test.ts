// The registry's API in rare orders of requests. Its topic is only a state here, without a broker.

import type { HttpRequest, Logger } from '@weir/core'
import { examineSchema } from '@weir/schemas'
import t from 'tap'
import type { SubjectRights } from '../access/subject-rights.ts'
import type { Users } from '../access/users.ts'
import { RegistrySite } from './registry-site.ts'
import { RegistryState } from './registry-state.ts'
import type { Decide, SchemaTopic } from './schema-topic.ts'

function openRegistry() {
  const state = new RegistryState()
  const topic = {
    replayed: state,
    read: async () => state,
    readFor: async () => state,
    async change<T>(decide: Decide<T>) {
      const { records, response } = await decide(state)
      for (const { key, value } of records) state.apply(key, value)
      return response
    },
  } as unknown as SchemaTopic
  const users = { refusalOf: () => null, of: async () => ({}) } as unknown as Users
  const rights = { sees: () => true, check: () => undefined } as unknown as SubjectRights
  const log = { error: () => undefined } as unknown as Logger
  const site = new RegistrySite(
    {
      topic,
      examiner: async examination => examineSchema(examination),
      clusterId: async () => 'c',
      version: '1',
    },
    { users, rights },
    log,
  )
  return async (method: string, url: string, body?: unknown) => {
    const [path = '', search = ''] = url.split('?', 2)
    const response = await site.handle({
      method,
      path,
      query: new Map(new URLSearchParams(search)),
      search,
      headers: new Map(),
      readBody: async () => Buffer.from(JSON.stringify(body)),
    } as unknown as HttpRequest)
    let text = ''
    const pieces = typeof response.body === 'string' ? [response.body] : response.body
    for await (const piece of pieces) text += piece
    return { status: response.status, body: text === '' ? null : JSON.parse(text) }
  }
}

const enumOf = (name: string, more = {}) => ({
  schema: JSON.stringify({ type: 'enum', name, symbols: ['A'] }),
  ...more,
})
const arrayOf = (name: string, subject: string, version = 1) => ({
  schema: JSON.stringify({ type: 'array', items: name }),
  references: [{ name, subject, version }],
})

t.test('the settings of a context in the path are not those of all', async t => {
  const ask = openRegistry()
  await ask('PUT', '/contexts/.x/config', { compatibility: 'NONE' })
  await ask('PUT', '/contexts/.x/mode', { mode: 'READONLY' })
  t.match(await ask('GET', '/config'), { body: { compatibilityLevel: 'BACKWARD' } })
  t.match(await ask('GET', '/mode'), { body: { mode: 'READWRITE' } })
  t.match(await ask('GET', '/config/:.x:'), { body: { compatibilityLevel: 'NONE' } })
  t.match(await ask('GET', '/contexts/.x/mode'), { body: { mode: 'READONLY' } })
})

t.test('the latest version to delete is the latest that is there', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/a/versions', enumOf('e'))
  await ask('POST', '/subjects/a/versions', enumOf('e', { metadata: { properties: { v: '2' } } }))
  t.match(await ask('DELETE', '/subjects/a/versions/latest'), { status: 200, body: 2 })
  t.match(await ask('DELETE', '/subjects/a/versions/latest'), { status: 200, body: 1 })
  t.match(await ask('DELETE', '/subjects/a/versions/latest'), { status: 404 })
  t.match(await ask('DELETE', '/subjects/a/versions/latest?permanent=true'), { body: 2 })
})

t.test('a version that others refer to stays', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/:.x:e/versions', enumOf('e'))
  t.match(await ask('POST', '/subjects/:.x:list/versions', arrayOf('e', 'e')), { status: 200 })
  const refused = { status: 422, body: { error_code: 42206 } }
  t.match(await ask('DELETE', '/subjects/:.x:e'), refused, 'of the same context')
  t.match(await ask('GET', '/subjects/:.x:e/versions/1/referencedby'), { body: [2] })

  t.match(await ask('POST', '/subjects/list/versions', arrayOf('e', ':.x:e')), { status: 200 })
  await ask('DELETE', '/subjects/:.x:list')
  await ask('DELETE', '/subjects/:.x:list?permanent=true')
  t.match(await ask('DELETE', '/subjects/:.x:e'), refused, 'of another context')

  await ask('PUT', '/config/own', { compatibility: 'NONE' })
  await ask('POST', '/subjects/own/versions', enumOf('e'))
  t.match(await ask('POST', '/subjects/own/versions', arrayOf('e', 'own')), { status: 200 })
  t.match(await ask('DELETE', '/subjects/own/versions/1'), refused, 'of the same subject')
  t.match(await ask('DELETE', '/subjects/own'), { body: [1, 2] }, 'all go together')
})

t.test('a deleted version that others refer to stays when its schema comes again', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/e/versions', enumOf('e'))
  await ask('DELETE', '/subjects/e')
  t.match(await ask('POST', '/subjects/list/versions', arrayOf('e', 'e')), { status: 200 })
  t.match(await ask('POST', '/subjects/e/versions', enumOf('e')), { status: 200 })
  t.match(await ask('POST', '/compatibility/subjects/list/versions/latest', arrayOf('e', 'e', 2)), {
    status: 200,
    body: { is_compatible: true },
  })
})

t.test('references of a schema in another context are looked for there', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/:.x:e/versions', enumOf('e'))
  const record = (name: string, inner: string, subject: string) => ({
    schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'f', type: inner }] }),
    references: [{ name: inner, subject, version: 1 }],
  })
  t.match(await ask('POST', '/subjects/:.x:r/versions', record('r', 'e', 'e')), { status: 200 })
  t.match(await ask('POST', '/subjects/s/versions', record('s', 'r', ':.x:r')), { status: 200 })
})

t.test('an import that is sent again adds nothing, and ids are ids', async t => {
  const ask = openRegistry()
  await ask('PUT', '/mode/a', { mode: 'IMPORT' })
  for (const _ of [1, 2]) {
    t.match(await ask('POST', '/subjects/a/versions', enumOf('e', { id: 7 })), { body: { id: 7 } })
  }
  t.match(await ask('GET', '/subjects/a/versions'), { body: [1] })
  for (const wrong of [{ id: 8.5 }, { id: 2 ** 31 }, { id: 8, version: 1.5 }]) {
    const refused = await ask('POST', '/subjects/a/versions', enumOf('other', wrong))
    t.equal(refused.status, 400, JSON.stringify(wrong))
  }
  t.match(await ask('POST', '/subjects/b/versions', enumOf('new')), { body: { id: 8 } })
})

t.test('an import replaces no version, and sent again it changes nothing', async t => {
  const ask = openRegistry()
  const post = (name: string, id: number) =>
    ask('POST', '/subjects/a/versions', enumOf(name, { id, version: 3 }))
  await ask('PUT', '/mode/a', { mode: 'IMPORT' })
  for (const _ of [1, 2]) t.match(await post('e', 7), { status: 200, body: { id: 7, version: 3 } })
  const refused = { status: 422, body: { error_code: 42205, message: /version 3 of 'a'/ } }
  t.match(await post('other', 8), refused)
  t.match(await post('e', 9), refused, 'records have the first id')
  await ask('DELETE', '/subjects/a')
  t.match(await post('other', 8), refused, 'records may still have the id of a deleted version')
  t.match(await post('e', 7), { status: 200 })
  t.match(await ask('GET', '/subjects/a/versions'), { body: [3] })
  t.match(await ask('GET', '/schemas/ids/7'), { status: 200 })
})

t.test('an imported schema has the metadata that came with it, and no other', async t => {
  const ask = openRegistry()
  await ask('PUT', '/mode', { mode: 'IMPORT' })
  const metadata = { properties: { owner: 'x' } }
  await ask('POST', '/subjects/a/versions', enumOf('e', { id: 1, metadata }))
  await ask('POST', '/subjects/a/versions', enumOf('f', { id: 2 }))
  t.equal((await ask('GET', '/subjects/a/versions/2')).body.metadata, undefined)
  t.match(await ask('POST', '/subjects/b/versions', enumOf('f', { id: 2 })), { status: 200 })
})

t.test('a schema that was imported with two ids keeps one of them', async t => {
  const ask = openRegistry()
  for (const [subject, id] of [
    ['a', 7],
    ['b', 8],
  ] as const) {
    await ask('PUT', `/mode/${subject}`, { mode: 'IMPORT' })
    await ask('POST', `/subjects/${subject}/versions`, enumOf('e', { id }))
  }
  await ask('DELETE', '/subjects/b')
  await ask('DELETE', '/subjects/b?permanent=true')
  t.match(await ask('POST', '/subjects/c/versions', enumOf('e')), { body: { id: 7 } })
})

t.test('a member of the wrong type is refused, and null is none', async t => {
  const ask = openRegistry()
  const post = (more: object) => ask('POST', '/subjects/a/versions', enumOf('e', more))
  t.match(await post({ ruleSet: { domainRules: null, migrationRules: null } }), { status: 200 })
  for (const wrong of [
    { ruleSet: { domainRules: 5 } },
    { metadata: { properties: { a: {} } } },
    { metadata: { tags: { a: 5 } } },
    { metadata: { sensitive: 'a' } },
  ]) {
    t.match(await post(wrong), { status: 400, body: { error_code: 400 } }, JSON.stringify(wrong))
  }
})

t.test('a subject that a topic uses keeps its last version', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/a/versions', enumOf('e'))
  const associations = [{ subject: 'a' }]
  await ask('POST', '/associations', { resourceName: 'orders', resourceId: 'o', associations })
  t.match(await ask('DELETE', '/subjects/a'), { status: 409 })
  t.match(await ask('DELETE', '/subjects/a/versions/1'), { status: 409 })
})

t.test('a context that is made again has no settings from before', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/:.x:a/versions', enumOf('e'))
  await ask('PUT', '/config/:.x:', { compatibility: 'NONE' })
  await ask('DELETE', '/subjects/:.x:a')
  await ask('DELETE', '/subjects/:.x:a?permanent=true')
  t.match(await ask('DELETE', '/contexts/.x'), { status: 204 })
  t.match(await ask('GET', '/config/:.x:'), { status: 404 })
})

t.test('a version is looked for by all the properties that are named', async t => {
  const ask = openRegistry()
  await ask('PUT', '/config/a', { compatibility: 'NONE' })
  for (const [name, stage, major] of [
    ['e', 'live', '1'],
    ['f', 'live', '2'],
    ['g', 'test', '1'],
  ] as const) {
    const metadata = { properties: { stage, major } }
    await ask('POST', '/subjects/a/versions', enumOf(name, { metadata }))
  }
  const find = (query: string) => ask('GET', `/subjects/a/metadata?${query}`)
  t.match(await find('key=stage&value=live&key=major&value=1'), { body: { version: 1 } })
  t.match(await find('key=major&value=2&key=stage&value=live'), { body: { version: 2 } })
  t.match(await find('key=major&value=2&key=stage&value=test'), { status: 404 })
})

t.test('the latest version is one that is there, if there is any', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/a/versions', enumOf('e'))
  await ask('POST', '/subjects/a/versions', enumOf('e', { metadata: { properties: { v: '2' } } }))
  await ask('POST', '/subjects/list/versions', arrayOf('e', 'a'))
  await ask('DELETE', '/subjects/a/versions/2')
  t.match(await ask('GET', '/subjects/a/versions/latest?deleted=true'), { body: { version: 1 } })
  t.match(await ask('GET', '/subjects/a/versions/latest/referencedby'), { body: [3] })
  t.match(await ask('DELETE', '/subjects/a/versions/latest?permanent=true'), { body: 2 })
})

t.test('HEAD is answered as GET', async t => {
  const ask = openRegistry()
  t.match(await ask('HEAD', '/subjects'), { status: 200 })
  t.match(await ask('HEAD', '/subjects/a/versions'), { status: 404 })
})

t.test('what stands beside a schema stays where a request leaves it out', async t => {
  const ask = openRegistry()
  const post = (body: object) => ask('POST', '/subjects/a/versions', body)
  const ruleSet = { domainRules: [{ name: 'encrypt', kind: 'TRANSFORM', mode: 'WRITEREAD' }] }
  await post(enumOf('e', { metadata: { properties: { a: '1', b: '2' } }, ruleSet }))
  const turned = { metadata: { properties: { b: '2', a: '1' } } }
  t.match(await post(enumOf('e', turned)), { body: { version: 1 } }, 'the order does not count')
  t.match(await post({ metadata: { properties: { a: '3' } } }), {
    status: 200,
    body: { version: 2, schema: /enum/, metadata: { properties: { a: '3' } }, ruleSet },
  })
  t.match(await post({}), { status: 422, body: { error_code: 42201 } })
})

t.test('a schema is compared with those of its group, also by metadata from before', async t => {
  const ask = openRegistry()
  await ask('PUT', '/config/a', { compatibilityGroup: 'major' })
  const major = (version: string) => ({ metadata: { properties: { major: version } } })
  await ask('POST', '/subjects/a/versions', enumOf('e', major('1')))
  t.match(await ask('POST', '/subjects/a/versions', enumOf('f')), { status: 409 })
  t.match(await ask('POST', '/subjects/a/versions', enumOf('f', major('2'))), { status: 200 })
})

t.test('an alias stands for its subject, but for its settings', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/:.x:orders/versions', enumOf('e'))
  await ask('PUT', '/config/:.x:old', { alias: 'orders' })
  const latest = '/subjects/:.x:old/versions/latest'
  t.match(await ask('GET', latest), { body: { subject: ':.x:orders' } })
  t.match(await ask('POST', '/subjects/:.x:old/versions', enumOf('e')), { body: { version: 1 } })
  t.match(await ask('GET', '/schemas/ids/1?subject=:.x:old'), { body: { subject: ':.x:orders' } })
  t.match(await ask('GET', '/config/:.x:old'), { body: { alias: 'orders' } })
  await ask('PUT', '/config/:.x:old', { alias: null })
  t.match(await ask('GET', latest), { status: 404 })
})

t.test('the policy LENIENT lets open objects get properties', async t => {
  const ask = openRegistry()
  const post = (...names: readonly string[]) => {
    const properties = Object.fromEntries(names.map(name => [name, { type: 'string' }]))
    const schema = JSON.stringify({ type: 'object', properties })
    return ask('POST', '/subjects/a/versions', { schemaType: 'JSON', schema })
  }
  await post('a')
  t.match(await post('a', 'b'), { status: 409 })
  const policy = (compatibilityPolicy: string) => ask('PUT', '/config/a', { compatibilityPolicy })
  t.match(await policy('soft'), { status: 422, body: { message: /use one of STRICT and LENIENT/ } })
  await policy('lenient')
  t.match(await post('a', 'b'), { status: 200 })
})

t.test('a resolved schema has the types that it refers to', async t => {
  const ask = openRegistry()
  await ask('POST', '/subjects/e/versions', enumOf('e'))
  await ask('POST', '/subjects/list/versions', arrayOf('e', 'e'))
  const shown = async (query: string) =>
    (await ask('GET', `/subjects/list/versions/1${query}`)).body.schema
  t.notMatch(await shown(''), 'symbols')
  t.match(await shown('?format=resolved'), '"items":{"type":"enum","name":"e","symbols":["A"]}')
})
