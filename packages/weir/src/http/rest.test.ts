// The REST API as its clients use it, on a broker in this process.

import { ClientError } from '@weir/client'
import type { ConnectOptions, Socket } from '@weir/core'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { Gateway } from '@weir/gateway'
import t from 'tap'
import { startWeir } from '../start-weir.ts'

const env = createNodeEnv({ log: { level: 'silent' } })
const settings = { 'auto.create.topics.enable': false }
const weir = await startWeir({ topics: [{ name: 'orders', partitions: 2 }], settings })
const [host = '', port = ''] = weir.bootstrap.split(':')
const bootstrap = { host, port: Number(port) }
/** The one user, and the connections that it has. */
const ann = { password: 'old', sockets: new Set<Socket>() }
const access = {
  anonymous: () => ({ env, bootstrap }),
  loggedIn: ({ password }: { readonly password: string }) => {
    const isCurrent = () => password === ann.password
    const connect = async (options: ConnectOptions) => {
      if (!isCurrent()) throw new ClientError('security', 'wrong password')
      const socket = await env.net.connect(options)
      ann.sockets.add(socket)
      return socket
    }
    const net = { listen: env.net.listen.bind(env.net), connect }
    return [{ env: { ...env, net }, bootstrap, isCurrent }]
  },
  allows: () => true,
}
const gateway = new Gateway(env, { bootstrap, version: '1', access })
const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, gateway.sites, env.log)
const url = `http://127.0.0.1:${listener.port}`
t.teardown(async () => {
  await listener.close()
  await gateway.close()
  await weir.stop()
})

const JSON_TYPE = 'application/json'
const V2 = 'application/vnd.kafka.v2+json'
const V2_JSON = 'application/vnd.kafka.json.v2+json'

interface Asked {
  readonly status: number
  readonly body: unknown
}

async function ask(
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<Asked> {
  const response = await fetch(path.startsWith('http') ? path : `${url}${path}`, {
    method,
    headers: { 'content-type': path.includes('/v3/') ? JSON_TYPE : V2, ...headers },
    ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  })
  const text = await response.text()
  return { status: response.status, body: text === '' ? null : JSON.parse(text) }
}

const { body: clusters } = await ask('GET', '/v3/clusters')
const [{ cluster_id: clusterId }] = (clusters as { data: [{ cluster_id: string }] }).data
const cluster = `/v3/clusters/${clusterId}`

t.test('topics are created, changed, described and deleted', async t => {
  const created = await ask('POST', `${cluster}/topics`, { topic_name: 'a b', partitions_count: 1 })
  t.match(created, { status: 400, body: { error_code: 40002 } }, 'not a name for a topic')
  const topic = { topic_name: 'new', configs: [{ name: 'retention.ms', value: '5000' }] }
  t.match(await ask('POST', `${cluster}/topics`, topic), {
    status: 201,
    body: { topic_name: 'new' },
  })
  t.match(await ask('GET', `${cluster}/topics/new/configs/retention.ms`), {
    body: { value: '5000', is_default: false },
  })
  const path = `${cluster}/topics/new`
  const change = { data: [{ name: 'retention.ms', operation: 'DELETE' }] }
  t.match(await ask('POST', `${path}/configs:alter`, change), { status: 204 })
  t.match(await ask('GET', `${path}/configs/retention.ms`), { body: { is_default: true } })
  t.match(await ask('PATCH', path, { partitions_count: 3 }), { body: { partitions_count: 3 } })
  t.match(await ask('GET', `${path}/partitions/2/replicas`), {
    body: { data: [{ is_leader: true }] },
  })
  t.match(await ask('DELETE', path), { status: 204 })
  t.match(await ask('GET', path), { status: 404, body: { error_code: 40403 } })
  t.match(await ask('GET', '/v3/clusters/other/topics'), { status: 404 })
})

t.test('one request carries many records, with a report on each in the same order', async t => {
  const records = [
    {
      partition_id: 0,
      key: { type: 'STRING', data: 'k' },
      value: { type: 'JSON', data: { a: 1 } },
    },
    { partition_id: 0, value: { type: 'BINARY', data: 'not base64!' } },
    { partition_id: 9, value: { type: 'STRING', data: 'x' } },
    { partition_id: 0, value: { type: 'STRING', data: '}{' }, timestamp: '2026-01-02T03:04:05Z' },
  ]
  const response = await fetch(`${url}${cluster}/topics/orders/records`, {
    method: 'POST',
    headers: { 'content-type': JSON_TYPE },
    body: records.map(record => JSON.stringify(record)).join('\n'),
  })
  const reports = (await response.text()).trimEnd().split('\n')
  t.match(
    reports.map(report => JSON.parse(report)),
    [
      { error_code: 200, offset: 0, key: { type: 'STRING', size: 1 } },
      { error_code: 400, message: /not base64/ },
      { error_code: 40403, message: /partitions 0 to 1, not 9/ },
      { error_code: 200, offset: 1, timestamp: '2026-01-02T03:04:05Z' },
    ],
  )
  t.match(await ask('POST', `${cluster}/topics/orders/records`, '\0'), {
    body: { error_code: 400, message: /expected a JSON object/ },
  })
  const latin = Buffer.from('{"value": {"type": "STRING", "data": "Gödel"}}', 'latin1')
  const mangled = await fetch(`${url}${cluster}/topics/orders/records`, {
    method: 'POST',
    headers: { 'content-type': JSON_TYPE },
    body: latin,
  })
  t.match(await mangled.json(), { error_code: 400, message: /not in UTF-8/ })
  const entries = [
    { id: 'a', value: { type: 'STRING', data: 'x' } },
    { id: 'b', value: 7 },
  ]
  t.match(await ask('POST', `${cluster}/topics/orders/records:batch`, { entries }), {
    status: 400,
    body: { message: /entries\/1\/value: 7 is not of type object/ },
  })
})

t.test('null is no value in each format, so that it deletes its key', async t => {
  const entries = ['JSON', 'STRING', 'BINARY'].map(type => {
    return { id: type, key: { type: 'STRING', data: 'k' }, value: { type, data: null } }
  })
  const { body } = await ask('POST', `${cluster}/topics/orders/records:batch`, { entries })
  const { successes } = body as { readonly successes: readonly { readonly value?: object }[] }
  t.equal(successes.length, 3)
  for (const { value } of successes) t.equal(value, undefined)
})

t.test('a batch keeps its order, although a schema has to be registered first', async t => {
  await ask('POST', `${cluster}/topics`, { topic_name: 'batches', partitions_count: 1 })
  const entries = [
    { id: 'made', value: { type: 'AVRO', schema: '"string"', subject: 'names', data: 'ann' } },
    { id: 'deleted', value: null },
  ]
  t.match(await ask('POST', `${cluster}/topics/batches/records:batch`, { entries }), {
    body: { successes: [{ offset: 0 }, { offset: 1 }] },
  })
})

t.test('a consumer of the second version reads, commits and continues', async t => {
  const produced = {
    records: [
      { key: 'k', value: { n: 1 } },
      { key: 'k', value: [2] },
    ],
  }
  const types = { 'content-type': V2_JSON }
  await ask('POST', `${cluster}/topics`, { topic_name: 'work', partitions_count: 1 })
  t.match(await ask('POST', '/topics/work', produced, types), {
    body: { offsets: [{ offset: 0 }, {}] },
  })
  t.match(await ask('GET', '/topics/none'), { status: 404, body: { error_code: 40401 } })
  const plain = { records: [{ value: 'hello' }] }
  t.match(await ask('POST', '/topics/work', plain), { status: 400, body: { message: /base64/ } })
  const settings = { name: 'one', format: 'json', 'auto.offset.reset': 'earliest' }
  const create = async () => {
    const { body } = await ask('POST', '/consumers/crew', settings)
    const { base_uri: base } = body as { base_uri: string }
    t.match(await ask('POST', `${base}/subscription`, { topics: ['work'] }), { status: 204 })
    return base
  }
  const base = await create()
  t.match(await ask('POST', '/consumers/crew', settings), {
    status: 409,
    body: { error_code: 40902 },
  })
  const read = async (at: string, query = '') => {
    for (let tries = 0; tries < 60; tries++) {
      const path = `${at}/records?timeout=500${query}`
      const { body } = await ask('GET', path, undefined, { accept: V2_JSON })
      if (Array.isArray(body) && body.length > 0) return body
    }
    return []
  }
  t.match(await read(base, '&max_bytes=1'), [{ offset: 0, key: 'k', value: { n: 1 } }])
  t.match(await ask('POST', `${base}/offsets`), { status: 200 })
  t.match(await ask('GET', `${cluster}/consumer-groups/crew/lag-summary`), {
    body: { total_lag: 1 },
  })
  t.match(await ask('GET', `${base}/records`, undefined, { accept: V2 }), { status: 406 })
  t.match(await ask('DELETE', base), { status: 204 })
  const again = await create()
  t.match(await read(again), [{ offset: 1, value: [2] }])
  const partitions = [{ topic: 'work', partition: 0 }]
  t.match(await ask('POST', `${again}/positions/beginning`, { partitions }), { status: 204 })
  t.match(await read(again), [{ offset: 0 }, { offset: 1 }])
  t.match(await ask('GET', `${cluster}/consumer-groups/crew`), { body: { state: 'STABLE' } })

  await ask('POST', '/consumers/all', { name: 'all' })
  const all = '/consumers/all/instances/all/subscription'
  t.match(await ask('POST', all, { topic_pattern: 'work|__.*' }), { status: 204 })
  t.same((await ask('GET', all)).body, { topics: ['work'] }, 'without internal topics')
  await ask('DELETE', '/consumers/all/instances/all')
})

t.test('a consumer outlasts the password that it was made with', async t => {
  const as = (password: string) => {
    return { authorization: `Basic ${Buffer.from(`ann:${password}`).toString('base64')}` }
  }
  await ask('POST', `${cluster}/topics`, { topic_name: 'hers', partitions_count: 1 })
  const { body } = await ask('POST', '/consumers/hers', { format: 'json' }, as('old'))
  const { base_uri: base } = body as { base_uri: string }
  const partitions = [{ topic: 'hers', partition: 0 }]
  const assigned = await ask('POST', `${base}/assignments`, { partitions }, as('old'))
  t.equal(assigned.status, 204)
  ann.password = 'new'
  for (const socket of ann.sockets) socket.destroy()
  const move = (password: string) =>
    ask('POST', `${base}/positions/beginning`, { partitions }, as(password))
  t.match(await move('old'), { status: 401 })
  t.match(await move('new'), { status: 204 })
})

t.test('a consumer loses no record that its client did not get', async t => {
  await ask('POST', `${cluster}/topics`, { topic_name: 'mixed', partitions_count: 1 })
  const types = { 'content-type': 'application/vnd.kafka.avro.v2+json' }
  const avro = async (value: string) => {
    const body = { value_schema: '"string"', records: [{ value }] }
    return (await ask('POST', '/topics/mixed', body, types)).body
  }
  const { value_schema_id: id } = (await avro('a')) as { value_schema_id: number }
  // A text of 50 characters that ends after none.
  const broken = Buffer.from([0, 0, 0, 0, id, 100]).toString('base64')
  const binary = { 'content-type': 'application/vnd.kafka.binary.v2+json' }
  await ask('POST', '/topics/mixed', { records: [{ value: broken }] }, binary)
  await avro('b')
  const settings = { format: 'avro', 'auto.offset.reset': 'earliest' }
  const { base_uri: base } = (await ask('POST', '/consumers/careful', settings)).body as {
    base_uri: string
  }
  const partitions = [{ topic: 'mixed', partition: 0 }]
  await ask('POST', `${base}/assignments`, { partitions })
  const accept = { accept: 'application/vnd.kafka.avro.v2+json' }
  const read = () => ask('GET', `${base}/records?timeout=20000`, undefined, accept)
  t.same((await read()).body, [{ topic: 'mixed', key: null, value: 'a', partition: 0, offset: 0 }])
  for (const _ of [1, 2]) {
    t.match(await read(), { status: 400, body: { message: /mixed-0 at offset 1: / } })
  }
  const offsets = [{ topic: 'mixed', partition: 0, offset: 2 }]
  t.match(await ask('POST', `${base}/positions`, { offsets }), { status: 204 })
  t.match(await read(), { body: [{ value: 'b' }] })

  const gone = new AbortController()
  const lost = fetch(`${base}/records?timeout=30000`, { headers: accept, signal: gone.signal })
  // The next request of the consumer waits for that one, so it is there before.
  await ask('GET', `${base}/subscription`)
  gone.abort()
  await t.rejects(lost)
  t.same((await ask('GET', `${base}/records?timeout=0`, undefined, accept)).body, [])
  await avro('c')
  t.match(await read(), { body: [{ value: 'c' }] }, 'the client that left did not get it')
  const last = ask('GET', `${base}/records?timeout=30000`, undefined, accept)
  t.match(await ask('DELETE', base), { status: 204 }, 'without a wait for the last read')
  await last
})

t.test('records with a schema are written and read by it', async t => {
  const schema = '{"type":"record","name":"O","fields":[{"name":"id","type":"long"}]}'
  const value = { type: 'AVRO', schema, data: { id: 1 } }
  const path = `${cluster}/topics/orders/records`
  t.match(await ask('POST', path, { value }), { body: { error_code: 200, value: { size: 6 } } })
  const named = { ...value, subject_name_strategy: 'RECORD_NAME' }
  t.match(await ask('POST', path, { value: named }), { body: { error_code: 200 } })
  t.match(await ask('GET', '/subjects/O/versions'), { body: [1] })
  t.match(await ask('POST', path, { value: { data: { id: 'x' } } }), {
    body: { error_code: 400, message: /id: "x" is not a long/ },
  })
  t.match(
    await ask('POST', path, { value: { id: 1 } }),
    { body: { error_code: 400, message: /'value' has 'id' and no 'data': write / } },
    'what would be stored as null is refused',
  )
})

t.test('the description and the page are there', async t => {
  t.match(await ask('GET', '/openapi.json'), {
    body: { openapi: '3.1.0', paths: { '/topics': {} } },
  })
  const page = await fetch(`${url}/docs`)
  t.match(page.headers.get('content-security-policy'), /default-src 'none'/)
  const html = await page.text()
  t.notMatch(html, /(src|href)="?https?:/)
  const withoutBody = [...html.matchAll(/-X (?:POST|PUT|PATCH) '[^']*\/(\w+)'/g)]
  t.same(
    withoutBody.map(match => match[1]),
    ['offsets'],
    'examples have the body that their endpoint needs',
  )
})
