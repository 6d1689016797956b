// The API of the web console over HTTP, on a node in memory.

import { Cluster, commitGroupOffsets, GroupConsumer, Producer } from '@weir/client'
import t from 'tap'
import { type ConsoleNode, hitsOf, startConsoleNode } from '../testing/console-node.ts'

/** The first change makes it. */
const JOURNAL = '_weir_changes'

t.test('on a node without users', async t => {
  const console = await startConsoleNode(['weir.console.mask=*.card'])
  t.teardown(() => console.stop())
  const { ask } = console
  const records = (query: string) => ask('GET', `topics/orders/records?${query}`)

  await t.test('nobody changes anything before a log-in, and a code logs in once', async t => {
    t.match(await ask('GET', 'me'), { body: { mayChange: false, login: 'code' } })
    t.match(await ask('POST', 'topics', { name: 'orders' }), {
      status: 403,
      body: { error: 'READ_ONLY' },
    })
    await console.logIn()
    t.match(await ask('GET', 'me'), { body: { mayChange: true, isLoggedIn: true } })
    await t.rejects(console.logIn(), /already used/)
  })

  await t.test('topics are created, changed after a look at the effect, and emptied', async t => {
    const orders = { name: 'orders', partitions: 2, settings: { 'retention.ms': '3600000' } }
    t.match(await ask('POST', 'topics?dryRun=1', orders), { status: 201 })
    t.match(await ask('GET', 'topics/orders'), { status: 404 })
    t.match(await ask('POST', 'topics', orders), { status: 201, body: { partitions: 2 } })
    t.match(await ask('POST', 'topics', orders), {
      status: 400,
      body: { error: 'TOPIC_ALREADY_EXISTS' },
    })
    const change = { settings: { 'retention.ms': '60000' } }
    t.match(await ask('PATCH', 'topics/orders?dryRun=1', change), { body: { deletedBytes: 0 } })
    t.match(await ask('PATCH', 'topics/orders', { settings: { 'retention.ms': 'soon' } }), {
      status: 400,
    })
    t.match(await ask('PATCH', 'topics/orders', change), { status: 200 })
    const { settings } = (await ask('GET', 'topics/orders')).body
    t.match(
      settings.find((each: { name: string }) => each.name === 'retention.ms'),
      { value: '60000' },
    )
  })

  await t.test(
    'records are sent, found by what is in them, and read back byte for byte',
    async t => {
      const failed = '{"id":9007199254740993,"status":"failed"}'
      const sent = await ask('POST', 'topics/orders/records', {
        records: [
          { key: 'a', value: failed, headers: [['source', 'shop']], partition: 1 },
          { key: null, value: { base64: 'AP8=' }, partition: 1 },
          { key: 'b', value: null, partition: 1 },
          { key: 'c', value: '{"status":"paid"}', partition: 0 },
        ],
      })
      t.match(sent, { status: 201, body: { sent: { length: 4 } } })
      t.equal(hitsOf((await records('')).body).length, 4)
      for (const where of [
        'value.status = failed',
        'value.id = 9007199254740993',
        'header.source = shop',
        'key=a',
      ]) {
        const { body } = await records(new URLSearchParams({ where }).toString())
        t.match(hitsOf(body), [{ partition: 1, offset: '0', value: { text: failed } }], where)
        t.match(body.at(-1), { end: { isComplete: true } })
      }
      t.match(await records('where=status%3Dfailed'), {
        status: 400,
        body: { message: /value\.status/ },
      })
      t.match(await ask('GET', 'topics/orders/1/1'), {
        body: { key: null, value: { base64: 'AP8=', bytes: 2 } },
      })
      t.match(await ask('GET', 'topics/orders/1/2'), { body: { value: null } })
      t.match(await ask('GET', 'topics/orders/1/3'), { status: 404, body: { error: 'NO_RECORD' } })
      const value = await fetch(`${console.origin}/api/topics/orders/1/1/value`)
      t.same(Buffer.from(await value.arrayBuffer()), Buffer.from([0, 255]))
      t.equal(value.headers.get('content-type'), 'application/octet-stream')
    },
  )

  await t.test('a search that is stopped can go on from each of its lines', async t => {
    const offsets = (lines: Parameters<typeof hitsOf>[0]) =>
      hitsOf(lines).map(({ partition, offset }) => `${partition}:${offset}`)
    const lines = (await records('limit=100')).body
    const all = offsets(lines)
    t.ok(all.length > 1)
    for (const [index, { place }] of lines.entries()) {
      if (place === undefined) continue
      const rest = (await records(`limit=100&before=${place.cursor}`)).body
      t.same([...offsets(lines.slice(0, index + 1)), ...offsets(rest)].sort(), all.toSorted())
      t.equal(place.heads, lines.at(-1).end.heads)
    }
  })

  await t.test('a search goes on where it ended, and newer records follow it', async t => {
    const first = (await records('limit=2&partition=1')).body
    t.match(hitsOf(first), [{ offset: '2' }, { offset: '1' }])
    const { cursor, heads } = first.at(-1).end
    t.match(hitsOf((await records(`limit=2&partition=1&before=${cursor}`)).body), [{ offset: '0' }])
    t.same(hitsOf((await records(`partition=1&after=${heads}`)).body), [])
    await ask('POST', 'topics/orders/records', { records: [{ value: '=1+1', partition: 1 }] })
    t.match(hitsOf((await records(`partition=1&after=${heads}`)).body), [{ offset: '3' }])
  })

  await t.test(
    'what is masked is hidden from who is not logged in, and not to be found',
    async t => {
      await ask('POST', 'topics', { name: 'cards' })
      await ask('POST', 'topics/cards/records', { records: [{ value: '{"card":4711,"n":1}' }] })
      t.match(hitsOf((await ask('GET', 'topics/cards/records?where=4711')).body), [{ offset: '0' }])
      const asAnybody = async (query: string) =>
        await (
          await fetch(`${console.origin}/api/topics/cards/records?format=jsonl${query}`)
        ).text()
      t.match(await asAnybody(''), /"value":"\{\\"card\\":\\"•••\\",\\"n\\":1\}"/)
      t.equal(await asAnybody('&where=4711'), '')
      await ask('DELETE', 'topics/cards', { name: 'cards' })
    },
  )

  await t.test('in an export a cell is no formula, and bytes are not lost', async t => {
    const csv = await fetch(`${console.origin}/api/topics/orders/records?format=csv&partition=1`)
    t.match(await csv.text(), /^partition,.*\r\n1,3,20.*,,'=1\+1,\r\n/)
    const lines = (await records('format=jsonl&partition=1')).body
    t.match(lines, [
      { offset: '3' },
      { offset: '2', value: null },
      { value: { base64: 'AP8=' } },
      { key: 'a' },
    ])
  })

  await t.test('a topic is emptied, and deleted by who repeats its name', async t => {
    t.match(await ask('POST', 'topics/orders/purge'), { status: 200 })
    t.match((await ask('GET', 'topics')).body, { name: [JOURNAL, 'orders'], records: { 1: 0 } })
    t.match(await ask('DELETE', 'topics/orders', { name: 'order' }), { status: 400 })
    t.match(await ask('DELETE', 'topics/orders', { name: 'orders' }), { status: 200 })
    t.match((await ask('GET', 'topics')).body, { name: [JOURNAL] })
  })

  await t.test('what another site makes a browser send is refused', async t => {
    const status = async (headers: Record<string, string>, method = 'GET') =>
      (await rawAsk(console, method, headers)).status
    t.equal(await status({}), 200)
    t.equal(await status({ host: 'evil.example' }), 421)
    t.equal(await status({ origin: 'https://evil.example' }), 403)
    t.equal(await status({ 'sec-fetch-site': 'cross-site' }), 403)
    t.equal(await status({ 'content-type': 'text/plain' }, 'POST'), 415)
    for (const path of ['/subjects', '/topics']) {
      const from = (host: string) => ({ host, origin: `http://${host}` })
      t.equal((await rawAsk(console, 'GET', from('localhost:1'), path)).status, 200, path)
      t.equal((await rawAsk(console, 'GET', from('evil.example:1'), path)).status, 403, path)
    }
  })

  await t.test('browsers get pages, programs what they got before', async t => {
    const page = await fetch(`${console.origin}/topics/x`, { headers: { accept: 'text/html' } })
    t.match(page.headers.get('content-security-policy'), /default-src 'none'/)
    const html = await page.text()
    const script = /src="([^"]+)"/.exec(html)?.[1] ?? ''
    t.match(await fetch(console.origin + script), { status: 200 })
    t.match(await (await fetch(`${console.origin}/`)).text(), /^\/metrics/)
  })
})

/** `fetch` sets these headers itself. */
async function rawAsk(
  { origin }: ConsoleNode,
  method: string,
  headers: Record<string, string>,
  path = '/api/me',
) {
  const { request } = await import('node:http')
  return await new Promise<{ status: number }>((resolve, reject) => {
    const call = request(`${origin}${path}`, { method, headers }, response => {
      response.resume()
      resolve({ status: response.statusCode ?? 0 })
    })
    call.on('error', reject)
    call.end()
  })
}

t.test('users log in with the password of their listener, and see what they may', async t => {
  const jaas =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="ada" password="a" user_ada="a" user_bob="b";'
  const console = await startConsoleNode([
    'listeners=SASL_PLAINTEXT://127.0.0.1:0',
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'security.inter.broker.protocol=SASL_PLAINTEXT',
    'sasl.mechanism.inter.broker.protocol=PLAIN',
    'sasl.enabled.mechanisms=PLAIN',
    `listener.name.sasl_plaintext.plain.sasl.jaas.config=${jaas}`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ada',
    'connection.failed.authentication.delay.ms=0',
    'weir.console.mask=*.card',
  ])
  t.teardown(() => console.stop())
  const { ask } = console
  t.match(await ask('GET', 'me'), { body: { login: 'password', mayChange: false } })
  await t.rejects(console.logIn({ user: 'ada', password: 'b' }), /password is wrong/)
  await console.logIn({ user: 'ada', password: 'a' })
  t.match(await ask('POST', 'topics', { name: 'secrets' }), { status: 201 })
  t.match((await ask('GET', 'topics')).body, { name: [JOURNAL, 'secrets'] })
  await ask('POST', 'topics/secrets/records', { records: [{ value: '{"card":4711}' }] })
  t.match(hitsOf((await ask('GET', 'topics/secrets/records?where=4711')).body), [{ offset: '0' }])
  const asBob = await fetch(`${console.origin}/api/topics`, {
    headers: { authorization: `Basic ${Buffer.from('bob:b').toString('base64')}` },
  })
  t.match(await asBob.json(), { name: [] })
  await ask('DELETE', 'session')
  t.match(await ask('GET', 'topics/secrets'), { status: 404 })
})

t.test('groups: how far they are behind, moves, and undo', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  await console.logIn()
  const { ask, env } = console
  const settings = { 'retention.ms': '7200000' }
  await ask('POST', 'topics', { name: 'orders', partitions: 2, settings })
  const hourAgo = env.clock.nowMs() - 3_600_000
  const records = Array.from({ length: 10 }, (_, index) => ({
    value: `${index}`,
    partition: index % 2,
    timeMs: hourAgo + index * 60_000,
  }))
  await ask('POST', 'topics/orders/records', { records })
  const [host = '', port = ''] = console.address.split(':')
  const cluster = new Cluster(env, {
    bootstrap: [{ host, port: Number(port) }],
    clientId: 'worker',
  })
  t.teardown(() => cluster.close())
  await commitGroupOffsets(cluster, 'billing', [{ topic: 'orders', partition: 0, offset: 2 }])

  await t.test('time behind counts from the first unread record', async t => {
    const { body } = await ask('GET', 'groups')
    t.match(body, { name: ['billing'], records: [3], members: [0], topics: [['orders']] })
    const minutes = body.behindMs[0] / 60_000
    t.ok(minutes > 55 && minutes < 60, `${minutes} minutes`)
    t.match((await ask('GET', 'groups/billing')).body, {
      status: 'nobody reads',
      partitions: [{ partition: 0, committed: '2', end: '5', records: 3, member: null }],
    })
    t.equal((await ask('GET', 'groups/billing/history')).body.behindMs.length, 49)
    t.match(await ask('GET', 'groups/none'), { status: 404 })
  })

  await t.test('the overview says what will be lost, and when', async t => {
    t.match((await ask('GET', 'overview')).body, {
      findings: [
        { level: 'bad', text: /retention can delete .* group billing/, to: '/groups/billing' },
      ],
      nodes: 1,
      disks: [{ isOnline: true }],
    })
    t.match((await ask('GET', 'nodes')).body, {
      nodes: [{ nodeId: 1, isLeader: true, version: '1' }],
    })
  })

  await t.test(
    'a client is shown with what it writes, and with the errors it was given',
    async t => {
      await ask('POST', 'topics', { name: 'sizes', partitions: 2 })
      const producer = new Producer(cluster, { isIdempotent: false })
      await producer.send({ topic: 'sizes', partition: 1, key: null, value: 'small' })
      const large = { topic: 'sizes', partition: 1, key: null, value: 'x'.repeat(2_000_000) }
      await t.rejects(producer.send(large))
      const { clients } = (await ask('GET', 'clients?topic=sizes')).body
      t.match(clients, [
        {
          clientId: 'worker',
          host: '127.0.0.1',
          topics: [{ topic: 'sizes', receivedBytes: Number }],
          errors: [{ error: 'MESSAGE_TOO_LARGE', topic: 'sizes', count: 1 }],
        },
      ])
      t.match((await ask('GET', 'clients?topic=none')).body, { clients: [] })
    },
  )

  await t.test('a move says what it does, is done, and undone', async t => {
    const back = { to: 'time', timeMs: hourAgo }
    t.match(await ask('POST', 'groups/billing/offsets?dryRun=1', back), {
      body: { againRecords: 2, skippedRecords: 0, backPartitions: 1, first: { offset: '0' } },
    })
    t.match((await ask('GET', 'groups')).body, { records: [3] })
    await ask('POST', 'groups/billing/offsets', back)
    t.match((await ask('GET', 'groups')).body, { records: [5] })
    await ask('POST', 'groups/billing/offsets', { to: 'end' })
    t.match((await ask('GET', 'groups')).body, { records: [0], behindMs: [0] })
    const { changes } = (await ask('GET', 'changes')).body
    t.match(changes[0], {
      what: /group billing \(0 records to consume again, 5 records to skip/,
      canUndo: true,
    })
    await ask('POST', `changes/${changes[0].id}/undo`)
    t.match((await ask('GET', 'groups')).body, { records: [5] })
  })

  await t.test('the life of a record names its readers, and who still has to read it', async t => {
    const { body } = await ask('GET', 'topics/orders/0/1/life')
    t.match(body, {
      storage: { on: [1], copies: 1, batchRecords: 5, writer: { clientId: 'weir-console' } },
      readers: [{ group: 'billing', isRead: false }],
      letters: [],
      newer: null,
      deletedMs: Number,
    })
    const { records } = (await ask('GET', 'search?q=small')).body
    t.match(records, [{ topic: 'sizes', partition: 1, value: { text: 'small' } }])
  })

  await t.test('a move waits until the last member has left', async t => {
    const member = new GroupConsumer(cluster, { groupId: 'billing', topics: ['orders'] })
    await member.poll(100)
    t.match((await ask('GET', 'groups/billing')).body, {
      members: 1,
      // Assigned and never committed: unread.
      partitions: [{ records: 5 }, { records: 5 }],
    })
    t.match(await ask('POST', 'groups/billing/offsets', { to: 'end' }), { status: 409 })
    const waiting = await ask('POST', 'groups/billing/offsets', {
      to: 'offset',
      offset: 4,
      whenEmpty: true,
    })
    t.match(waiting, { status: 202, body: { isWaiting: true } })
    await member.close()
    const deadlineMs = env.clock.monotonicMs() + 30_000
    let moved = (await ask('GET', 'groups/billing')).body
    while (moved.waitingMove !== null && env.clock.monotonicMs() < deadlineMs) {
      await env.clock.sleep(50)
      moved = (await ask('GET', 'groups/billing')).body
    }
    t.match(moved, { waitingMove: null, partitions: [{ committed: '4' }, { committed: '4' }] })
  })
})

t.test('dead letters are found by their headers, and go back once', async t => {
  const console = await startConsoleNode()
  t.teardown(() => console.stop())
  await console.logIn()
  const { ask, env } = console
  await ask('POST', 'topics', { name: 'orders', partitions: 1 })
  await ask('POST', 'topics', { name: 'failures', partitions: 1 })
  const letter = (value: string, reason: string, more: string[][] = []) => ({
    key: value,
    value,
    headers: [
      ['source', 'shop'],
      ['__dlq.errors.topic', 'orders'],
      ['__dlq.errors.message', reason],
      ...more,
    ],
  })
  const records = [
    letter('a', 'card declined'),
    letter('b', 'timeout'),
    letter('c', 'timeout', [['weir-sent-back', '3']]),
  ]
  await ask('POST', 'topics/failures/records', { records })
  t.match((await ask('GET', 'dead-letters')).body, { topics: [{ topic: 'failures', records: 3 }] })
  t.match((await ask('GET', 'dead-letters/failures')).body, {
    reasons: [
      { reason: 'timeout', count: 2, sentBack: 0, topics: ['orders'] },
      { reason: 'card declined', count: 1 },
    ],
  })
  const wanted = { topic: 'failures', reasons: ['timeout'], rate: 1_000 }
  t.match((await ask('POST', 'redrives?dryRun=1', wanted)).body, {
    total: 1,
    tooOften: 1,
    sentBefore: 0,
  })
  let redrive = (await ask('POST', 'redrives', wanted)).body
  const deadlineMs = env.clock.monotonicMs() + 30_000
  while (redrive.endedMs === null && env.clock.monotonicMs() < deadlineMs) {
    await env.clock.sleep(20)
    redrive = (await ask('GET', `redrives/${redrive.id}`)).body
  }
  t.match(redrive, { sent: 1, failure: null })
  const back = hitsOf((await ask('GET', 'topics/orders/records')).body)
  t.match(back, [
    { value: { text: 'b' }, headers: [['source'], ['weir-sent-back', { text: '1' }]] },
  ])
  t.match((await ask('POST', 'redrives?dryRun=1', wanted)).body, { total: 0, sentBefore: 1 })
  t.match((await ask('GET', 'dead-letters/failures')).body, { reasons: [{ sentBack: 1 }, {}] })
})
