// The API behind the pages for queues, schemas and access, and their events, over HTTP, on a node in memory.

import { alterConfigs, Cluster, commitGroupOffsets, Producer } from '@weir/client'
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { hitsOf, startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

t.test('a queue is looked into, paused, and its dead letters go back once', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  await console.logIn()
  const { ask, env, address } = console
  const [host = '', port = ''] = address.split(':')
  const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }], clientId: 'test' })
  t.teardown(() => cluster.close())
  await ask('POST', 'topics', { name: 'mails', partitions: 1 })
  const settings = { 'errors.deadletterqueue.group.enable': 'true' }
  await ask('POST', 'topics', { name: 'dlq.mails', partitions: 1, settings })
  await alterConfigs(cluster, { type: 'group', name: 'mails' }, [
    { name: 'weir.share.fair.by', value: 'key' },
    { name: 'errors.deadletterqueue.topic.name', value: 'dlq.mails' },
  ])
  const records = ['1', '2', '3', '4'].map(value => ({ key: value === '3' ? 'b' : 'a', value }))
  await ask('POST', 'topics/mails/records', { records })
  t.match((await ask('GET', 'queues')).body, { queues: [] })
  const worker = new ShareConsumer({
    bootstrap: address,
    groupId: 'mails',
    topics: ['mails'],
    startAt: 'earliest',
    prefetch: 0,
  })
  t.teardown(() => worker.close())
  await (await worker.next())?.reject()
  const listed = async () => (await ask('GET', 'queues')).body.queues[0]
  await until(async () => (await listed())?.dead === 1)
  t.match(await listed(), {
    group: 'mails',
    topic: 'mails',
    hasMembers: true,
    waiting: 3,
    held: 0,
    retrying: 0,
    silentPartitions: 0,
    paused: [],
    deadLetterTopic: 'dlq.mails',
  })
  t.match((await ask('GET', 'queues?names=1')).body, {
    queues: [{ group: 'mails', topic: 'mails', waiting: undefined }],
  })
  t.match((await ask('GET', 'queues/mails')).body, {
    topics: [{ next: [{ value: { text: '3' } }, { value: { text: '2' } }, {}], lack: null }],
    tenants: [
      { tenant: 'a', waiting: 2 },
      { tenant: 'b', waiting: 1 },
    ],
    lacks: { pause: null },
  })
  t.match(await ask('GET', 'queues/none'), { status: 404 })

  t.match(await ask('PATCH', 'queues/mails', { paused: ['a,b'] }), { status: 400 })
  t.match(await ask('PATCH', 'queues/none', { paused: ['*'] }), { status: 404 })
  await ask('PATCH', 'queues/mails?dryRun=1', { paused: ['*'] })
  t.match(await listed(), { paused: [] })
  await ask('PATCH', 'queues/mails', { paused: ['b'] })
  t.match(await listed(), { paused: ['b'] })
  const [change] = (await ask('GET', 'changes')).body.changes
  t.match(change, { what: 'paused b in queue mails', canUndo: true })
  await ask('POST', `changes/${change.id}/undo`)
  t.match(await listed(), { paused: [] })
  await Promise.all(['a', 'b', 'c'].map(pause => ask('PATCH', 'queues/mails', { pause })))
  await ask('PATCH', 'queues/mails', { resume: 'b' })
  t.same((await listed()).paused.sort(), ['a', 'c'], 'what two pause at one time is paused')
  await ask('PATCH', 'queues/mails', { paused: [] })

  // The letter has no copy: what goes back is the record itself.
  await ask('POST', 'redrives', { topic: 'dlq.mails', rate: 1_000 })
  await until(async () => (await listed()).dead === 0)
  const newest = hitsOf((await ask('GET', 'topics/mails/records?limit=1')).body)
  t.match(newest, [{ offset: '4', key: { text: 'a' }, value: { text: '1' } }])
  t.match((await ask('GET', 'dead-letters')).body, { topics: [{ topic: 'dlq.mails' }] })
  t.match((await ask('POST', 'redrives?dryRun=1', { topic: 'dlq.mails' })).body, { total: 0 })

  // A copy may lack the headers.
  await alterConfigs(cluster, { type: 'group', name: 'mails' }, [
    { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
  ])
  const headers = [['customer', 'acme']]
  await ask('POST', 'topics/mails/records', { records: [{ key: 'c', value: '5', headers }] })
  for (let isFound = false; !isFound; ) {
    const record = await worker.next()
    isFound = String(record?.value) === '5'
    await (isFound ? record?.reject() : record?.accept())
  }
  await until(async () => (await listed()).dead === 1)
  await ask('POST', 'redrives', { topic: 'dlq.mails', rate: 1_000 })
  await until(async () => (await listed()).dead === 0)
  const [last] = hitsOf((await ask('GET', 'topics/mails/records?limit=1')).body)
  t.match(last, { value: { text: '5' }, headers: [['customer', { text: 'acme' }]] })
})

t.test('schemas are shown, and records by the schema that they name', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  const asker = { principalType: 'User', principalName: 'ANONYMOUS', host: '127.0.0.1' }
  const question = { method: 'GET', path: 'schemas', body: Buffer.alloc(0), mayChange: true }
  const answer = await console.node.services.peers.answer?.({ ...asker, ...question })
  t.match(answer, { status: 200 }, 'another node is answered, although nobody opened the console')
  await console.logIn()
  const { ask, origin } = console
  t.match(await ask('GET', 'schemas'), { body: { subjects: [] } })
  const register = async (fields: readonly object[]) => {
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields })
    const response = await fetch(`${origin}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema }),
    })
    t.equal(response.status, 200)
  }
  const id = { name: 'id', type: 'long' }
  await register([id])
  await register([id, { name: 'note', type: 'string', default: '' }])
  t.match((await ask('GET', 'schemas')).body, {
    subjects: [{ subject: 'orders-value', type: 'AVRO', version: 2, compatibility: 'BACKWARD' }],
  })
  t.match((await ask('GET', 'schemas/orders-value')).body, {
    versions: [{ version: 1 }, { version: 2 }],
    shown: { version: 2, text: /note/ },
    before: { version: 1 },
  })
  t.match((await ask('GET', 'schemas/orders-value?version=1')).body, { before: null })
  t.match(await ask('GET', 'schemas/orders-value?version=3'), { status: 404 })

  await ask('POST', 'topics', { name: 'orders', partitions: 1 })
  const bytes = (...data: number[]) => ({ base64: Buffer.from(data).toString('base64') })
  const ok = bytes(0, 0, 0, 0, 2, 10, 4, 0x6f, 0x6b)
  const records = [ok, bytes(0, 0, 0, 0, 1), bytes(0, 0, 0, 0, 9, 1)].map(value => ({ value }))
  await ask('POST', 'topics/orders/records', { records })
  const [unknown, broken, good] = hitsOf((await ask('GET', 'topics/orders/records')).body)
  t.equal(unknown.value.decoded, undefined, 'schema 9 is not there')
  t.match(broken.value.decoded, { version: 1, text: null, problem: String })
  const decoded = { subject: 'orders-value', version: 2, text: '{"id":5,"note":"ok"}' }
  t.match(good.value, { ...ok, bytes: 9, decoded })
  t.match((await ask('GET', 'topics/orders/0/0')).body, { value: { decoded } })
  const long = bytes(0, 0, 0, 0, 2, 10, 0xf0, 0x2e, ...Buffer.from('x'.repeat(3_000)))
  await ask('POST', 'topics/orders/records', { records: [{ value: long }] })
  const [shown] = hitsOf((await ask('GET', 'topics/orders/records?limit=1')).body)
  t.match(shown.value, { isCut: true, bytes: 3_008, decoded: { text: /^\{"id":5,"note":"x+$/ } })
  const whole = (await ask('GET', 'topics/orders/0/3')).body.value
  t.match(whole, { isCut: undefined, decoded: { text: /x"}$/ } })
  const csv = await fetch(`${origin}/api/topics/orders/records?format=csv`)
  t.match(await csv.text(), ',"{""id"":5,""note"":""ok""}",')

  const headers = { accept: 'text/html,*/*' }
  t.match(await (await fetch(`${origin}/schemas`, { headers })).text(), /^<!doctype html>/)
  t.match(await (await fetch(`${origin}/schemas/ids/1`, { headers })).json(), { schema: /Order/ })
})

t.test('access is shown as far as one may see it, with the rule that decides', async t => {
  const jaas =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="root" password="r" user_root="r" user_ada="a";'
  const console = await startConsoleNode([
    'listeners=SASL_PLAINTEXT://127.0.0.1:0',
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'security.inter.broker.protocol=SASL_PLAINTEXT',
    'sasl.mechanism.inter.broker.protocol=PLAIN',
    'sasl.enabled.mechanisms=PLAIN',
    `listener.name.sasl_plaintext.plain.sasl.jaas.config=${jaas}`,
    'authorizer.class.name=weir.authorizer',
    'super.users=User:root',
  ])
  t.teardown(() => console.stop())
  const { ask, node } = console
  await console.logIn({ user: 'root', password: 'r' })
  const acl = { resourceType: 'TOPIC', resourceName: 'ord', patternType: 'PREFIXED' } as const
  const rule = { principal: 'User:ada', host: '*', operation: 'READ', permission: 'ALLOW' } as const
  const [created] = await node.controlServices.controller.submit(active =>
    active.acls.create([{ ...acl, ...rule }]),
  )
  t.match(created, { error: 'NONE' })
  const why = (query: string) => ask('GET', `access/why?name=orders&${query}`)
  t.match(await why('user=ada&operation=read'), {
    body: { isAllowed: true, reason: /User:ada allows READ/ },
  })
  t.match(await why('user=ada&operation=write'), { body: { isAllowed: false, reason: /no ACL/ } })
  t.match(await why('user=ada&operation=fly'), { status: 400 })
  t.match(await why('user=ada&operation=write&type=group'), { status: 400 })
  t.match((await ask('GET', 'access')).body, {
    superUsers: ['User:root'],
    users: [{ name: 'ada', mechanisms: ['PLAIN'] }, { name: 'root' }],
    acls: [{ principal: 'User:ada', operation: 'READ', name: 'ord', isPrefix: true }],
    lacks: { acls: null },
  })

  await console.logIn({ user: 'ada', password: 'a' })
  t.match((await ask('GET', 'access')).body, {
    superUsers: { length: 0 },
    users: { length: 0 },
    acls: { length: 0 },
    lacks: { acls: /DESCRIBE permission on the cluster/ },
  })
  t.match(await why('operation=write'), { body: { principal: 'User:ada', isAllowed: false } })
  t.match(await why('user=root&operation=write'), { status: 403 })

  await t.test('a visible group and client do not name the topics that are hidden', async t => {
    await console.logIn({ user: 'root', password: 'r' })
    for (const name of ['orders', 'hidden']) await ask('POST', 'topics', { name, partitions: 1 })
    const { body: redrive } = await ask('POST', 'redrives', { topic: 'hidden' })
    const group = { resourceType: 'GROUP', resourceName: 'shop', patternType: 'LITERAL' } as const
    await node.controlServices.controller.submit(active =>
      active.acls.create([{ ...group, ...rule }]),
    )
    const { env, bootstrap } = node.ownClient
    const cluster = new Cluster(env, { bootstrap: [bootstrap], clientId: 'shop' })
    t.teardown(() => cluster.close())
    const producer = new Producer(cluster, { isIdempotent: false })
    const places = ['orders', 'hidden'].map(topic => ({ topic, partition: 0 }))
    await Promise.all(places.map(place => producer.send({ ...place, key: null, value: 'x' })))
    await commitGroupOffsets(
      cluster,
      'shop',
      places.map(place => ({ ...place, offset: 0 })),
    )
    const answers = async () => {
      const paths = ['groups', 'groups/shop', 'clients?topic=orders', `redrives/${redrive.id}`]
      const all = await Promise.all(paths.map(path => ask('GET', path)))
      return all.map(({ body }) => JSON.stringify(body))
    }
    for (const answer of await answers()) t.match(answer, /orders|hidden/)
    await console.logIn({ user: 'ada', password: 'a' })
    const seen = await answers()
    for (const answer of seen) t.notMatch(answer, /hidden/)
    for (const answer of seen.slice(0, 3)) t.match(answer, /orders/)
    const { name: names } = (await ask('GET', 'topics?names=1')).body
    t.match(names, ['orders'])
    for (const path of ['overview', 'me']) {
      t.equal((await ask('GET', path)).body.topics, names.length, `${path} counts no hidden topic`)
    }
  })
})

t.test('events tell an answer whole, then what has changed, and why there is none', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  await console.logIn()
  const { ask, origin } = console
  await ask('POST', 'topics', { name: 'orders', partitions: 1 })
  t.match(await ask('GET', 'events'), { status: 400 })
  const left = new AbortController()
  const of = encodeURIComponent('topics/orders,topics/refunds,topics/orders/records')
  const { body } = await fetch(`${origin}/api/events?of=${of}`, { signal: left.signal })
  if (body === null) throw new Error('no events')
  const events = body.pipeThrough(new TextDecoderStream())
  const whole = new Map<string, unknown>()
  const failures = new Map<string, unknown>()
  let records: unknown
  let isSent = false
  let text = ''
  for await (const piece of events) {
    const parts = (text + piece).split('\n\n')
    text = parts.pop() ?? ''
    for (const part of parts) {
      const [, kind, data = '{}'] = /^(event: failure\n)?data: (.*)$/.exec(part) ?? []
      for (const [path, news] of Object.entries(JSON.parse(data))) {
        if (kind !== undefined) failures.set(path, news)
        else if (Array.isArray(news)) whole.set(path, news[0])
        else records ??= (news as { records?: unknown }).records
      }
    }
    if (!isSent && whole.size === 1 && failures.size === 2) {
      isSent = true
      await ask('POST', 'topics/orders/records', { records: [{ value: 'a' }] })
      await ask('POST', 'topics', { name: 'refunds' })
    }
    if (whole.size === 2 && records !== undefined) break
  }
  left.abort()
  t.match(whole.get('topics/orders'), { name: 'orders', records: 0 })
  t.same(records, [1])
  t.match(failures.get('topics/refunds'), { status: 404, error: 'UNKNOWN_TOPIC' })
  t.match(failures.get('topics/orders/records'), {
    status: 400,
    message: /does not respond with JSON/,
  })
})
