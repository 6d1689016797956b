// Seeded requests with odd paths, queries and bodies to every route of the registry and the REST API. None may
// cause status 500. FUZZ_SEED and FUZZ_ROUNDS choose other and more requests.
import t from 'tap'
import { startConsoleNode } from '../testing/console-node.ts'

interface Shape {
  readonly type?: string | readonly string[]
  readonly enum?: readonly unknown[]
  readonly items?: Shape
  readonly anyOf?: readonly Shape[]
  readonly properties?: Readonly<Record<string, Shape>>
  readonly required?: readonly string[]
}

interface Operation {
  readonly parameters: readonly { readonly name: string; readonly in: string }[]
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Shape }>> }
}

const ROUNDS = Number(process.env['FUZZ_ROUNDS'] ?? 12)
let state = Number(process.env['FUZZ_SEED'] ?? 1)

function below(count: number): number {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
  return Math.floor((state / 2 ** 32) * count)
}

const pick = <T>(list: readonly T[]): T => list[below(list.length)] as T

const NUMBERS = [-1, 0, 1, 2, 1.5, -2, 32_768, 2 ** 31 - 1, 2 ** 31, 2 ** 53, 2 ** 63, 1e300]
const TEXTS = [
  ...['', ' ', '\0', '\ud800', '\u{1f600}', '__proto__', 'constructor', '*', '(', '%', 'a/b'],
  ...[':.c:s', ':*:', ':.:', ':', 'latest', 'true', 'eA==', '-1', '1e3', '9'.repeat(30)],
  ...['x'.repeat(300), 'x'.repeat(40_000), '2026-01-01T00:00:00Z', '9999-99-99T00:00:00Z'],
]
const SCHEMAS = [
  ['AVRO', '"string"'],
  ['AVRO', '{"type":"record","name":"R","fields":[{"name":"a","type":["null","R"]}]}'],
  ['AVRO', '{"type":"map","values":{"type":"fixed","name":"F","size":1}}'],
  ['JSON', '{"type":"object","properties":{"a":{"$ref":"#"},"b":{"pattern":"^a+$"}}}'],
  ['JSON', '{"oneOf":[{"enum":[1]},{"$ref":"r#/definitions/a"}]}'],
  ['PROTOBUF', 'syntax = "proto3"; message M { map<string, M> a = 1; enum E { Z = 0; } E b = 2; }'],
  ['PROTOBUF', 'syntax = "proto2"; import "r"; message N { optional int64 a = 1 [default = 1]; }'],
] as const

const node = await startConsoleNode()
t.teardown(() => node.stop())

async function send(method: string, path: string, body?: string, type = 'application/json') {
  const options = body === undefined ? {} : { body, headers: { 'content-type': type } }
  const response = await fetch(`${node.origin}${path}`, { method, ...options })
  return { status: response.status, text: await response.text() }
}

const clusterId = JSON.parse((await send('GET', '/v3/clusters')).text).data[0].cluster_id
/** Values that get a request past the first checks, by the name of the parameter or member. */
const FITTING: readonly (readonly [RegExp, readonly unknown[]])[] = [
  [/cluster_id/, [clusterId]],
  [/topic/, ['t']],
  [/^instance$/, ['c']],
  [/group/, ['g']],
  [/subject$|^alias$/, ['s', 't-value', ':.c:s']],
  [/^partition|offset|timeout/, [0]],
  [/version|id$|count|factor/, [1]],
  [/^name$/, ['retention.ms', 'r']],
  [/^schemaType$/, ['AVRO', 'JSON', 'PROTOBUF']],
  [/schema$/, SCHEMAS.map(([, text]) => text)],
  [/^mode$/, ['READWRITE', 'READWRITE', 'IMPORT', 'READONLY']],
  [/^compatibility$/, ['NONE', 'FULL_TRANSITIVE']],
  [/^(key|value|data)$/, ['eA==', '1000', { a: null }, { a: { b: {} } }]],
]

function odd(): unknown {
  const simple = () => pick([pick(NUMBERS), pick(TEXTS), null, true])
  return pick([simple(), simple(), simple(), [], {}, [simple()], { [pick(TEXTS)]: simple() }])
}

function damaged(text: string): string {
  const words = text.split(/(\W)/)
  words[below(words.length)] = pick(['', pick(words), JSON.stringify(odd())])
  return words.join('')
}

function fitting(name: string, shape: Shape = {}): unknown {
  if (below(10) === 0) return odd()
  const { properties, items, anyOf, required = [] } = shape
  if (anyOf !== undefined) return fitting(name, pick(anyOf))
  if (shape.enum !== undefined) return pick(shape.enum)
  if (items !== undefined) return Array.from({ length: below(3) }, () => fitting(name, items))
  if (properties !== undefined) {
    const present = Object.entries(properties).filter(
      ([key]) => required.includes(key) || below(3) === 0,
    )
    return Object.fromEntries(present.map(([key, each]) => [key, fitting(key, each)]))
  }
  const known = FITTING.find(([pattern]) => pattern.test(name))?.[1]
  const value = known === undefined || below(8) === 0 ? undefined : pick(known)
  if (value !== undefined)
    return /schema$/.test(name) && below(2) === 0 ? damaged(String(value)) : value
  if (shape.type === 'boolean') return below(2) === 0
  return shape.type === 'integer' ? pick(NUMBERS) : pick(TEXTS)
}

function inUrl(name: string): string {
  if (below(40) === 0) return pick(['%', '%ff', '%00'])
  const text = name === 'timeout' ? '0' : String(fitting(name)).slice(0, 1_000)
  return encodeURIComponent(Buffer.from(text).toString())
}

const failures = new Set<string>()
const statuses = new Set<number>()

async function attempt(route: string, query: readonly string[], body?: unknown, type?: string) {
  const [method = '', pattern = ''] = route.split(' ')
  const path = pattern.replace(/\{(\w+)\}/g, (_, name) => inUrl(name))
  const given = query.filter(name => name === 'timeout' || below(query.length) === 0)
  const search = given.map(name => `${name}=${below(3) === 0 ? 'true' : inUrl(name)}`).join('&')
  let text = body === undefined ? undefined : JSON.stringify(body)
  if (text !== undefined && below(15) === 0) text = damaged(text)
  const response = await send(method, `${path}?${search}`, text, type)
  statuses.add(response.status)
  if (response.status !== 500 && !/"error_code":500(0[01])?\b/.test(response.text)) return
  failures.add(`${method} ${path}?${search} ${text} -> ${response.text}`.replace(/x{20,}/g, 'x...'))
}

const object = (
  names: string,
  more: Record<string, Shape> = {},
  required: string[] = [],
): Shape => ({
  properties: { ...Object.fromEntries(names.split(' ').map(name => [name, {}])), ...more },
  required,
})
const RULES = { items: object('name kind mode type expr params tags disabled') }
const EXTRAS = {
  metadata: object('tags properties sensitive'),
  ruleSet: object('other', { domainRules: RULES, migrationRules: RULES }),
}
const REFERENCE = object('name subject version', {}, ['name', 'subject', 'version'])
const REGISTRY_BODIES: readonly (readonly [RegExp, Shape])[] = [
  [/mode/, object('mode', {}, ['mode'])],
  [
    /config/,
    object('compatibility alias normalize compatibilityGroup', {
      defaultMetadata: EXTRAS.metadata,
      overrideRuleSet: EXTRAS.ruleSet,
    }),
  ],
  [
    /associations/,
    object(
      'resourceName resourceNamespace resourceId resourceType',
      {
        associations: { items: object('subject associationType lifecycle schema') },
      },
      ['resourceName', 'resourceNamespace', 'resourceId', 'associations'],
    ),
  ],
  [
    /./,
    object('schema schemaType id version', { ...EXTRAS, references: { items: REFERENCE } }, [
      'schema',
    ]),
  ],
]
const REGISTRY_QUERY =
  'deleted deletedOnly defaultToGlobal fetchMaxId force format key value latestOnly limit offset normalize permanent recursive subject subjectPrefix verbose'
const REGISTRY_ROUTES = Object.entries({
  '/subjects/{subject}/versions': 'POST POST POST GET',
  '/compatibility/subjects/{subject}/versions': 'POST',
  '/compatibility/subjects/{subject}/versions/{version}': 'POST',
  '/associations': 'POST',
  '/associations/resources/{namespace}/{name}': 'GET',
  '/associations/resources/{id}': 'DELETE',
  '/schemas': 'GET',
  '/schemas/ids/{id}': 'GET',
  '/schemas/ids/{id}/schema': 'GET',
  '/schemas/ids/{id}/subjects': 'GET',
  '/schemas/ids/{id}/versions': 'GET',
  '/schemas/guids/{guid}': 'GET',
  '/schemas/guids/{guid}/ids': 'GET',
  '/subjects': 'GET',
  '/subjects/{subject}/metadata': 'GET',
  '/subjects/{subject}/versions/{version}/schema': 'GET',
  '/subjects/{subject}/versions/{version}/referencedby': 'GET',
  '/subjects/{subject}/versions/{version}': 'GET DELETE',
  '/subjects/{subject}': 'POST DELETE',
  '/contexts/{context}': 'DELETE',
  '/config': 'PUT GET DELETE',
  '/config/{subject}': 'PUT GET DELETE',
  '/mode': 'PUT GET DELETE',
  '/mode/{subject}': 'PUT GET DELETE',
}).flatMap(([path, methods]) => methods.split(' ').map(method => `${method} ${path}`))

t.test('the registry', async t => {
  for (let round = 0; round < ROUNDS; round++) {
    const [schemaType, schema] = pick(SCHEMAS)
    await send('POST', '/subjects/s/versions', JSON.stringify({ schemaType, schema }))
    for (const route of REGISTRY_ROUTES) {
      const shape = /^P/.test(route)
        ? REGISTRY_BODIES.find(([each]) => each.test(route))?.[1]
        : null
      await attempt(route, REGISTRY_QUERY.split(' '), shape ? fitting('', shape) : undefined)
    }
  }
  t.same([...failures], [])
  t.ok(statuses.has(200) && statuses.has(422), 'requests were both served and refused')
  failures.clear()
})

t.test('the REST API', async t => {
  const paths: Record<string, Record<string, Operation>> = JSON.parse(
    (await send('GET', '/openapi.json')).text,
  ).paths
  for (let round = 0; round < ROUNDS; round++) {
    await send('POST', `/v3/clusters/${clusterId}/topics`, '{"topic_name":"t"}')
    for (const [path, operations] of Object.entries(paths)) {
      for (const [method, { parameters, requestBody }] of Object.entries(operations)) {
        if (path.includes('{instance}')) {
          const format = pick(['binary', 'json', 'avro', 'jsonschema', 'protobuf'])
          await send('POST', '/consumers/g', JSON.stringify({ name: 'c', format }))
        }
        // Most rounds keep the topic for the routes that follow.
        if (method === 'delete' && path.endsWith('{topic_name}') && below(4) > 0) continue
        const query = parameters.filter(each => each.in === 'query').map(({ name }) => name)
        const [type, content] = pick(Object.entries(requestBody?.content ?? {})) ?? []
        await attempt(
          `${method.toUpperCase()} ${path}`,
          query,
          content && fitting('', content.schema),
          type,
        )
      }
    }
  }
  t.same([...failures], [])
})

t.test('what the protocol cannot carry is refused, and later requests still work', async t => {
  const topics = `/v3/clusters/${clusterId}/topics`
  const consumer = '/consumers/other/instances/c'
  const post = async (path: string, body: unknown) =>
    (await send('POST', path, JSON.stringify(body))).status
  const long = 'x'.repeat(40_000)
  await post('/consumers/other', { name: 'c' })
  t.equal(await post(topics, { topic_name: 'u', configs: [{ name: 'r', value: long }] }), 400)
  t.equal(
    await post(`${consumer}/positions/end`, { partitions: [{ topic: long, partition: 0 }] }),
    400,
  )
  t.equal(await post(topics, { topic_name: 'u' }), 201)
  const place = { topic: 'u', partition: 0 }
  t.equal(await post(`${consumer}/offsets`, { offsets: [{ ...place, offset: 2 ** 53 }] }), 400)
  t.equal(await post(`${consumer}/assignments`, { partitions: [place] }), 204)
  const sent = await send('POST', `${topics}/u/records`, '{"value":{"type":"JSON","data":1}}')
  t.match(sent.text, '"error_code":200')
})
