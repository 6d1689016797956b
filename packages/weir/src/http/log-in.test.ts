// The gateway on a node that serves nobody without a log-in: users, their rights, and the node's own way in.

import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { WeirNode } from '@weir/broker'
import { Cluster, createAcls, createTopics, Producer } from '@weir/client'
import { InlineWorkers, MemoryDisk } from '@weir/core/memory'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { SCRAM_MECHANISM_CODES, saltPassword } from '@weir/security'
import { loadSettings } from '@weir/settings'
import t from 'tap'
import { hitsOf, startConsoleNode } from '../testing/console-node.ts'
import { GatewayHost } from './gateway-host.ts'
import { GatewayLoader } from './gateway-loader.ts'

const JAAS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="root" password="r" ' +
  'user_root="r" user_alice="a" user_bob="b";'
const real = createNodeEnv({ log: { level: 'silent' } })
const disk = new MemoryDisk(() => real.clock.nowMs())
const env = { ...real, disk, workers: new InlineWorkers({ disk, clock: real.clock }) }
const gateway = new GatewayHost('1')
const { settings } = loadSettings({
  assignments: [
    'listeners=SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name=SASL_PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
    'sasl.mechanism.inter.broker.protocol=PLAIN',
    `listener.name.sasl_plaintext.plain.sasl.jaas.config=${JAAS}`,
    'authorizer.class.name=weir.authorizer',
    'super.users=User:root',
    'log.dirs=/data',
    'transaction.state.log.num.partitions=1',
  ],
})
const node = await WeirNode.start(env, {
  settings,
  hostName: '127.0.0.1',
  onFatal: error => {
    throw error
  },
  schemaChecks: gateway.schemaChecks,
})
gateway.onStarted(node)
const site = new GatewayLoader(gateway, '')
const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, [site], env.log)
t.teardown(async () => {
  await listener.close()
  await gateway.close()
  await node.stop()
  await real.workers.close()
})

async function ask(user: string | null, method: string, path: string, body?: unknown) {
  const authorization = `Basic ${Buffer.from(user ?? '').toString('base64')}`
  const response = await fetch(`http://127.0.0.1:${listener.port}${path}`, {
    method,
    headers: { 'content-type': 'application/json', ...(user === null ? {} : { authorization }) },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  const json = text === '' ? null : JSON.parse(text)
  return { status: response.status, body: json, headers: response.headers }
}

const [ROOT, ALICE, BOB] = ['root:r', 'alice:a', 'bob:b']
const SCHEMA = { schema: '"string"' }

t.before(async () => {
  const { env, bootstrap } = node.ownClient
  const cluster = new Cluster(env, { bootstrap: [bootstrap] })
  const allow = (operation: 'WRITE' | 'DESCRIBE', principal: string) => ({
    resourceType: 'TOPIC' as const,
    name: 'orders',
    patternType: 'LITERAL' as const,
    principal: `User:${principal}`,
    host: '*',
    operation,
    permission: 'ALLOW' as const,
  })
  await createAcls(cluster, [allow('WRITE', 'alice'), allow('DESCRIBE', 'bob')])
  cluster.close()
})

t.test('nobody gets in without a log-in, or with a wrong password', async t => {
  for (const path of ['/subjects', '/topics', '/v3/clusters']) {
    const refused = await ask(null, 'GET', path)
    t.equal(refused.status, 401, path)
    t.match(refused.headers.get('www-authenticate'), /^Basic/)
    t.match(await ask('alice:wrong', 'GET', path), { status: 401 })
  }
})

t.test('a subject has the rights of its topic', async t => {
  const path = '/subjects/orders-value/versions'
  t.match(await ask(BOB, 'POST', path, SCHEMA), {
    status: 403,
    body: { error_code: 40301, message: /User:bob is not authorized to WRITE on topic 'orders'/ },
  })
  t.match(await ask(ALICE, 'POST', path, SCHEMA), { status: 200, body: { id: 1 } })
  t.match(await ask(ROOT, 'POST', '/subjects/secret-value/versions', { schema: '"int"' }), {
    body: { id: 2 },
  })
  t.same((await ask(BOB, 'GET', '/subjects')).body, ['orders-value'])
  t.same((await ask(ROOT, 'GET', '/subjects')).body, ['orders-value', 'secret-value'])
  t.match(await ask(BOB, 'GET', '/schemas/ids/1'), { status: 200 })
  t.match(await ask(BOB, 'GET', '/schemas/ids/2'), { status: 404 })
  const hidden = { schema: '"long"' }
  await ask(ROOT, 'POST', '/contexts/.plans/subjects/secret-value/versions', hidden)
  t.same((await ask(ROOT, 'GET', '/contexts')).body, ['.', '.plans'])
  t.same((await ask(BOB, 'GET', '/contexts')).body, ['.'])
  t.match(await ask(ALICE, 'DELETE', '/subjects/orders-value'), { status: 403 })
  t.match(await ask(ALICE, 'PUT', '/config', { compatibility: 'NONE' }), { status: 403 })
  t.match(await ask(ROOT, 'PUT', '/config', { compatibility: 'NONE' }), { status: 200 })
})

t.test('records are produced with the rights of the user', async t => {
  const { body } = await ask(ROOT, 'GET', '/v3/clusters')
  const topics = `/v3/clusters/${body.data[0].cluster_id}/topics`
  const topic = { topic_name: 'orders', partitions_count: 1 }
  t.match(await ask(ALICE, 'POST', topics, topic), { status: 403 })
  t.match(await ask(ROOT, 'POST', topics, topic), { status: 201 })
  const record = { value: { type: 'STRING', data: 'x' } }
  const produce = (user: string) => ask(user, 'POST', `${topics}/orders/records`, record)
  t.match(await produce(BOB), { body: { error_code: 40301 } })
  t.match(await produce(ALICE), { body: { error_code: 200, offset: 0 } })
  const schema = { value: { type: 'AVRO', schema: '"string"', subject: 'secret-value', data: 'x' } }
  t.match(await ask(ALICE, 'POST', `${topics}/orders/records`, schema), {
    body: { error_code: 40301, message: /topic 'secret'/ },
  })
})

const LOGGED_IN_ONLY = [
  'listeners=SASL_PLAINTEXT://127.0.0.1:0',
  'listener.security.protocol.map=CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
  'security.inter.broker.protocol=SASL_PLAINTEXT',
  'sasl.mechanism.inter.broker.protocol=PLAIN',
  'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ada" password="a" user_ada="a";',
  'connection.failed.authentication.delay.ms=0',
]

t.test('who has no log-in sees nothing where clients need one, nor who has it no more', async t => {
  const console = await startConsoleNode(LOGGED_IN_ONLY)
  t.teardown(() => console.stop())
  const { ask, node, origin } = console
  t.match(await ask('GET', 'me'), { body: { login: 'password' } })
  for (const path of ['topics', 'overview', 'groups', 'search?q=x']) {
    t.match(await ask('GET', path), { status: 401, body: { error: 'NOT_LOGGED_IN' } }, path)
  }
  const left = new AbortController()
  const { body: events } = await fetch(`${origin}/api/events?of=topics`, { signal: left.signal })
  let told = ''
  for await (const piece of events?.pipeThrough(new TextDecoderStream()) ?? []) {
    told += piece
    if (/failure\n.*\n/.test(told)) break
  }
  left.abort()
  t.match(told, /event: failure.*\n.*"status":401,"error":"NOT_LOGGED_IN"/, 'a page says why')
  const mechanism = SCRAM_MECHANISM_CODES['SCRAM-SHA-256']
  const setPassword = (text: string) =>
    node.controlServices.controller.submit(active => {
      const how = { salt: Buffer.from('salt'), iterations: 4_096 }
      const saltedPassword = saltPassword('SCRAM-SHA-256', text, how)
      return active.scram.alter([], [{ name: 'bob', mechanism, ...how, saltedPassword }])
    })
  await setPassword('b')
  const authorization = `Basic ${Buffer.from('bob:b').toString('base64')}`
  const asScript = async () => {
    const asked = ['/api/topics', '/subjects', '/v3/clusters'].map(async path => {
      return (await fetch(`${origin}${path}`, { headers: { authorization } })).status
    })
    return await Promise.all(asked)
  }
  await console.logIn({ user: 'bob', password: 'b' })
  t.equal((await ask('GET', 'topics')).status, 200)
  t.same(await asScript(), [200, 200, 200])
  const stream = await fetch(`${origin}/api/events?of=topics`, {
    headers: { authorization },
    signal: AbortSignal.timeout(30_000),
  })
  await setPassword('c')
  t.match(await stream.text(), /"topics"/, 'news end with the password')
  t.same(await asScript(), [401, 401, 401], 'the old password')
  t.equal((await ask('GET', 'topics')).status, 401, 'the session of the old password')
  await console.logIn({ user: 'bob', password: 'c' })
  await node.controlServices.controller.submit(active =>
    active.scram.alter([{ name: 'bob', mechanism }], []),
  )
  t.equal((await ask('GET', 'topics')).status, 401, 'the user is gone')
})

t.test('passwords are checked one per turn, those of unknown users as well', async t => {
  const console = await startConsoleNode(LOGGED_IN_ONLY)
  t.teardown(() => console.stop())
  let turn = 0
  const count = () => {
    turn++
    counter = setImmediate(count)
  }
  let counter = setImmediate(count)
  const turns: number[] = []
  const { pbkdf2Sync } = crypto
  const replace = (stretch: typeof pbkdf2Sync) => {
    crypto.pbkdf2Sync = stretch
    syncBuiltinESMExports()
  }
  replace((...given) => {
    turns.push(turn)
    return pbkdf2Sync(...given)
  })
  const guesses = Array.from({ length: 40 }, async (_, index) => {
    const authorization = `Basic ${Buffer.from(`nobody:${index}`).toString('base64')}`
    const path = index % 2 === 0 ? '/api/topics' : '/subjects'
    return (await fetch(`${console.origin}${path}`, { headers: { authorization } })).status
  })
  const statuses = await Promise.all(guesses).finally(() => {
    replace(pbkdf2Sync)
    clearImmediate(counter)
  })
  t.same([...new Set(statuses)], [401])
  t.equal(turns.length, 40)
  t.equal(new Set(turns).size, 40)
})

t.test('a user of the second listener logs in, too', async t => {
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const console = await startConsoleNode([
    'listeners=FIRST://127.0.0.1:0,SECOND://127.0.0.1:0',
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,FIRST:SASL_PLAINTEXT,SECOND:SASL_PLAINTEXT',
    'inter.broker.listener.name=FIRST',
    'sasl.mechanism.inter.broker.protocol=PLAIN',
    'sasl.enabled.mechanisms=PLAIN',
    `listener.name.first.plain.sasl.jaas.config=${login} username="ada" password="a" user_ada="a";`,
    `listener.name.second.plain.sasl.jaas.config=${login} user_bob="b";`,
  ])
  t.teardown(() => console.stop())
  const authorization = `Basic ${Buffer.from('bob:b').toString('base64')}`
  const response = await fetch(`${console.origin}/topics`, { headers: { authorization } })
  t.equal(response.status, 200)
})

t.test('who is logged in is told that the console only shows things', async t => {
  const settings = ['weir.console.mode=read-only', 'weir.console.mask=*.card']
  const console = await startConsoleNode(settings)
  t.teardown(() => console.stop())
  const [host = '', port = ''] = console.address.split(':')
  const cluster = new Cluster(console.env, { bootstrap: [{ host, port: Number(port) }] })
  t.teardown(() => cluster.close())
  const topic = { name: 'cards', partitionCount: 1, replicationFactor: 1, configs: new Map() }
  await createTopics(cluster, [topic])
  await new Producer(cluster).send({ topic: 'cards', key: null, value: '{"card":4711}' })
  const shown = async () => hitsOf((await console.ask('GET', 'topics/cards/records')).body)
  t.match(await shown(), [{ value: { text: '{"card":"•••"}' } }])
  await console.logIn()
  t.match(await shown(), [{ value: { text: '{"card":4711}' } }], 'who may change it sees it')
  const message = /weir.console.mode=read-only/
  const answer = await console.ask('POST', 'topics', { name: 'orders' })
  t.match(answer, { status: 403, body: { message } })
  t.match(await console.ask('GET', 'me'), { body: { isLoggedIn: true, createTopic: message } })
})

t.test('another machine is told why it sees nothing, and how to log in', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  const api = await console.webConsole.api()
  const response = await api.handle({
    method: 'GET',
    path: '/api/topics',
    query: new Map(),
    search: '',
    headers: new Map([['host', '127.0.0.1']]),
    remoteAddress: '10.0.0.7',
    signal: new AbortController().signal,
    readBody: async () => Buffer.alloc(0),
    memory: { take: async () => undefined, give: () => undefined, isInTheWay: false },
    async *chunks() {},
  })
  t.equal(response.status, 401)
  t.match(JSON.parse(String(response.body)), {
    error: 'NOT_LOGGED_IN',
    message: /requires a login from other machines/,
    fix: /'weir console --print'/,
  })
})
