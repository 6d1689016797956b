// Changes through the web console while other things happen: what the journal says of them, and what is done twice.

import { alterConfigs, Cluster, commitGroupOffsets, GroupConsumer } from '@weir/client'
import t from 'tap'
import { type ApiAnswer, hitsOf, startConsoleNode } from '../testing/console-node.ts'

const console = await startConsoleNode()
t.teardown(() => console.stop())
const { ask, env } = console
const [host = '', port = ''] = console.address.split(':')
const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }], clientId: 'worker' })
t.teardown(() => cluster.close())

async function until(path: string, isDone: (body: ApiAnswer['body']) => boolean) {
  const deadlineMs = env.clock.monotonicMs() + 30_000
  for (;;) {
    const { body } = await ask('GET', path)
    if (isDone(body) || env.clock.monotonicMs() > deadlineMs) return body
    await env.clock.sleep(20)
  }
}

const newestChange = async () => (await ask('GET', 'changes')).body.changes[0]

t.test('a stream of events ends when its user logs out', async t => {
  const code = new URL(console.loginUrl).searchParams.get('code')
  const headers = { 'content-type': 'application/json' }
  const url = `${console.origin}/api/session`
  const body = JSON.stringify({ code })
  const loggedIn = await fetch(url, { method: 'POST', headers, body })
  const { csrfToken } = (await loggedIn.json()) as { csrfToken: string }
  const cookie = loggedIn.headers.get('set-cookie')?.split(';', 1)[0] ?? ''
  const events = await fetch(`${console.origin}/api/events?of=me`, { headers: { cookie } })
  const reader = events.body?.getReader()
  await reader?.read()
  const own = { ...headers, cookie, 'x-weir-csrf': csrfToken }
  t.equal((await fetch(url, { method: 'DELETE', headers: own, body: '{}' })).status, 200)
  const deadlineMs = env.clock.monotonicMs() + 12_000
  let isEnded = false
  while (!isEnded && env.clock.monotonicMs() < deadlineMs) {
    isEnded = (await reader?.read())?.done ?? true
  }
  await reader?.cancel()
  t.ok(isEnded)
})

t.test('what is done while somebody is logged in', async t => {
  await console.logIn({ code: await newCode() })
  await ask('POST', 'topics', { name: 'orders', partitions: 1 })
  const records = Array.from({ length: 10 }, (_, index) => ({ value: `${index}` }))
  await ask('POST', 'topics/orders/records', { records })

  await t.test(
    'settings that were changed are in the journal, although the rest failed',
    async t => {
      const change = { settings: { 'retention.ms': '7200000' }, partitions: 0 }
      t.match(await ask('PATCH', 'topics/orders', change), { status: 400 })
      const [failed, done] = (await ask('GET', 'changes')).body.changes
      t.match(failed, { what: /0 partitions instead of 1/, canUndo: false })
      t.match(done, {
        what: /changed orders: retention.ms = 7200000/,
        refusal: null,
        canUndo: true,
      })
    },
  )

  await t.test(
    'a move that waits is in the journal when it is done, and undone from there',
    async t => {
      await commitGroupOffsets(cluster, 'crew', [{ topic: 'orders', partition: 0, offset: 2 }])
      const member = new GroupConsumer(cluster, { groupId: 'crew', topics: ['orders'] })
      await member.poll(5_000)
      const move = { to: 'start', whenEmpty: true }
      t.match(await ask('POST', 'groups/crew/offsets', move), { status: 202 })
      t.match(await newestChange(), { what: /group crew.*waits until/, canUndo: false })
      await member.commit()
      await member.close()
      await until('groups/crew', ({ waitingMove }) => waitingMove === null)
      t.match((await ask('GET', 'groups/crew')).body, { partitions: [{ committed: '0' }] })
      const change = await newestChange()
      t.match(change, { what: /group crew \(10 records to consume again/, refusal: null })
      await ask('POST', `changes/${change.id}/undo`)
      t.match((await ask('GET', 'groups/crew')).body, { partitions: [{ committed: '10' }] })
    },
  )

  await t.test(
    'a move does not wait for a topic that was deleted, nor move in the next one',
    async t => {
      await ask('POST', 'topics', { name: 'parts', partitions: 1 })
      await ask('POST', 'topics/parts/records', { records })
      await commitGroupOffsets(cluster, 'late', [{ topic: 'parts', partition: 0, offset: 2 }])
      const member = new GroupConsumer(cluster, { groupId: 'late', topics: ['parts'] })
      await member.poll(5_000)
      const move = { to: 'offset', offset: 7, whenEmpty: true }
      t.match(await ask('POST', 'groups/late/offsets', move), { status: 202 })
      await ask('DELETE', 'topics/parts', { name: 'parts' })
      await ask('POST', 'topics', { name: 'parts', partitions: 1 })
      await ask('POST', 'topics/parts/records', { records })
      await member.close()
      await until('groups/late', ({ waitingMove = null }) => waitingMove === null)
      const { body } = await ask('GET', 'groups/late')
      t.notMatch(body, { partitions: [{ committed: '7' }] })
    },
  )

  await t.test('a look at what emptying a topic would do leaves its records there', async t => {
    t.match(await ask('POST', 'topics/orders/purge?dryRun=1'), { body: { records: 10 } })
    t.equal(hitsOf((await ask('GET', 'topics/orders/records')).body).length, 10)
  })

  await t.test('an undo is for the topic that was changed, not for the next one', async t => {
    const create = async (retentionMs: string) => {
      const settings = { 'retention.ms': retentionMs }
      await ask('POST', 'topics', { name: 'again', partitions: 1, settings })
      await ask('POST', 'topics/again/records', { records })
    }
    await create('7200000')
    await ask('PATCH', 'topics/again', { settings: { 'retention.ms': '3600000' } })
    const setting = await newestChange()
    const places = ['again', 'orders'].map(topic => ({ topic, partition: 0, offset: 3 }))
    await commitGroupOffsets(cluster, 'both', places)
    await ask('POST', 'groups/both/offsets', { to: 'end' })
    const move = await newestChange()
    await ask('DELETE', 'topics/again', { name: 'again' })
    await create('-1')
    const gone = { status: 409, body: { error: 'OTHER_TOPIC' } }
    t.match(await ask('POST', `changes/${setting.id}/undo`), gone)
    const { settings } = (await ask('GET', 'topics/again')).body
    const isRetention = ({ name }: { readonly name: string }) => name === 'retention.ms'
    t.match(settings.find(isRetention), { value: '-1' })
    t.match(await ask('POST', `changes/${move.id}/undo`), { status: 200 })
    const { partitions } = (await ask('GET', 'groups/both')).body
    t.match(partitions, [{ topic: 'orders', committed: '3' }])
    t.equal(partitions.length, 1)
  })

  await t.test('an undo leaves newer changes of the same thing alone', async t => {
    const change = async (name: string, value: string) => {
      await ask('PATCH', 'topics/orders', { settings: { [name]: value } })
      return (await newestChange()).id
    }
    const undo = (id: string) => ask('POST', `changes/${id}/undo`)
    const first = await change('retention.ms', '1000000')
    const other = await change('max.message.bytes', '2000000')
    const second = await change('retention.ms', '2000000')
    const message = /later change to the same thing: .*retention.ms = 2000000/
    t.match(await undo(first), { status: 409, body: { error: 'CHANGED_SINCE', message } })
    t.match(await undo(other), { status: 200 })
    t.match(await undo(second), { status: 200 })
    t.match(await undo(second), { status: 409, body: { error: 'UNDONE' } })
    t.match(await undo(first), { status: 200 })
    const { changes } = (await ask('GET', 'changes')).body
    const listed = changes.find(({ id }: { readonly id: string }) => id === first)
    t.match(listed, { isUndone: true, canUndo: false })
    const third = await change('retention.ms', '3000000')
    const elsewhere = [{ name: 'retention.ms', value: '4000000' }]
    await alterConfigs(cluster, { type: 'topic', name: 'orders' }, elsewhere)
    t.match(await undo(third), { status: 409, body: { message: /is now 4000000/ } })
  })

  await t.test('a move of many partitions is undone, too', async t => {
    const topic = 'w'.repeat(240)
    await ask('POST', 'topics', { name: topic, partitions: 80 })
    const places = Array.from({ length: 80 }, (_, partition) => ({ topic, partition, offset: 1 }))
    await commitGroupOffsets(cluster, 'wide', places)
    await ask('POST', 'groups/wide/offsets', { to: 'start' })
    const { id } = await newestChange()
    t.match(await ask('POST', `changes/${id}/undo`), { status: 200, body: { isWaiting: false } })
  })

  await t.test('records of which one is refused are not sent at all', async t => {
    await ask('POST', 'topics', { name: 'pairs', partitions: 2 })
    const pair = [
      { value: 'a', partition: 0 },
      { value: 7, partition: 1 },
    ]
    t.match(await ask('POST', 'topics/pairs/records', { records: pair }), { status: 400 })
    for (const base64 of ['not base64!', 'AAAAA']) {
      const records = [{ value: { base64 } }]
      const message = /base64 of 'value' is not valid/
      t.match(await ask('POST', 'topics/pairs/records', { records }), { body: { message } })
    }
    t.same(hitsOf((await ask('GET', 'topics/pairs/records')).body), [])
  })

  await t.test('an export has all records, and its text for spreadsheets', async t => {
    await ask('POST', 'topics', { name: 'many', partitions: 1 })
    const many = Array.from({ length: 120 }, () => ({ value: 'Gö' }))
    await ask('POST', 'topics/many/records', { records: many })
    const csv = await fetch(`${console.origin}/api/topics/many/records?format=csv`)
    const bytes = Buffer.from(await csv.arrayBuffer())
    t.equal(bytes.toString('utf8').trimEnd().split('\r\n').length, 121)
    t.equal(bytes.toString('utf8', 0, 4), '\ufeffp', 'Excel takes it for another encoding without')
  })

  await t.test('a letter goes back once, although two ask for it at one time', async t => {
    await ask('POST', 'topics', { name: 'failures', partitions: 1 })
    await ask('POST', 'topics', { name: 'targets', partitions: 1 })
    const headers = [
      ['__dlq.errors.topic', 'targets'],
      ['__dlq.errors.message', 'late'],
    ]
    const letters = ['a', 'b'].map(value => ({ key: value, value, headers }))
    await ask('POST', 'topics/failures/records', { records: letters })
    const slow = (await ask('POST', 'redrives', { topic: 'failures', rate: 1 })).body
    t.match(slow, { total: 2 })
    t.match((await ask('POST', 'redrives', { topic: 'failures', rate: 1_000 })).body, { total: 0 })
    await until(`redrives/${slow.id}`, ({ endedMs }) => endedMs !== null)
    t.equal(hitsOf((await ask('GET', 'topics/targets/records')).body).length, 2)
    await ask('DELETE', 'topics/failures', { name: 'failures' })
    await ask('POST', 'topics', { name: 'failures', partitions: 1 })
    await ask('POST', 'topics/failures/records', { records: letters })
    t.match(
      (await ask('POST', 'redrives?dryRun=1', { topic: 'failures' })).body,
      { total: 2, sentBefore: 0 },
      'these are others, although they have the same offsets',
    )
  })
})

/** Of a node without users, as `weir console` gets one. */
async function newCode(): Promise<string> {
  const asker = { principalType: 'User', principalName: 'ANONYMOUS', host: '127.0.0.1' }
  const question = { method: 'POST', path: 'node/code', body: Buffer.alloc(0), mayChange: true }
  const answer = await console.node.services.peers.answer?.({ ...asker, ...question })
  return JSON.parse(String(answer?.body)).code
}
