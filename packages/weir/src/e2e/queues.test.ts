// What Weir's share groups do beyond Kafka's, with the share consumer of weir/client.
import { setTimeout as sleep } from 'node:timers/promises'
import {
  createTopics,
  deleteTopics,
  describeQueue,
  listOffsets,
  OFFSET_EARLIEST,
  Producer,
  purgeQueue,
} from '@weir/client'
import t from 'tap'
import type { ShareConsumer } from '../client/share-consumer.ts'
import type { ShareRecord } from '../client/share-types.ts'
import { startQueueKit, textOf, until } from '../testing/queue-kit.ts'

const SECOND_MS = 1000
const HOUR_MS = 3600 * SECOND_MS
const QUICK_HEARTBEATS = {
  'group.share.min.heartbeat.interval.ms': 200,
  'group.share.heartbeat.interval.ms': 200,
}

t.test('a failed record is tried again after 1, 2 and 4 seconds, others go on', async t => {
  const kit = await startQueueKit({ topics: ['jobs'], clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  await weir.runUntil(kit.configure('group', 'g', { 'weir.share.retry.backoff.ms': SECOND_MS }))
  await weir.runUntil(kit.send('jobs', [{ value: 'bad' }]))
  const worker = kit.worker('g', 'jobs')
  let failedMs = 0
  for (const backoffMs of [0, 1, 2, 4].map(seconds => seconds * SECOND_MS)) {
    const next = worker.next()
    if (backoffMs > 0) await weir.advance(backoffMs - 100)
    const record = await weir.runUntil(next)
    t.equal(textOf(record), 'bad')
    const pausedMs = weir.now() - failedMs
    if (backoffMs > 0) t.ok(pausedMs >= backoffMs, `${pausedMs} ms of at least ${backoffMs}`)
    // The pause begins before the member hears of it.
    failedMs = weir.now()
    await weir.runUntil(record?.release() ?? Promise.resolve())
    await weir.runUntil(kit.send('jobs', [{ value: 'good' }]))
    const other = await weir.runUntil(worker.next())
    t.equal(textOf(other), 'good')
    await weir.runUntil(other?.accept() ?? Promise.resolve())
  }
})

t.test('a lock of hours outlives the connection of its member', async t => {
  const kit = await startQueueKit({ topics: ['jobs'], settings: QUICK_HEARTBEATS })
  t.teardown(() => kit.stop())
  await kit.configure('group', 'g', {
    'weir.share.lock.duration.ms': 5 * HOUR_MS,
    'weir.share.max.in.flight': 9,
  })
  await kit.send('jobs', [{ value: 'long' }])
  const busy = kit.worker('g', 'jobs')
  const record = await busy.next()
  const cut = kit.weir.faults.disconnect('ShareGroupHeartbeat', { times: 1 })
  await until(() => cut.hits === 1)
  await kit.send('jobs', [{ value: 'next' }])
  t.equal(textOf(await kit.worker('g', 'jobs').next()), 'next')
  await record?.accept()
})

t.test('workers go on when their topic is deleted and made again', async t => {
  const kit = await startQueueKit({ topics: ['jobs'], settings: QUICK_HEARTBEATS })
  t.teardown(() => kit.stop())
  await kit.send('jobs', [{ value: 'old' }])
  const worker = kit.worker('g', 'jobs', 5)
  await (await worker.next())?.accept()
  const next = worker.next()
  await deleteTopics(kit.cluster, ['jobs'])
  await createTopics(kit.cluster, [{ name: 'jobs', partitionCount: 1, replicationFactor: 1 }])
  await kit.send('jobs', [{ value: 'new' }])
  t.equal(textOf(await next), 'new')
})

/** Takes `count` records without settling them. */
async function take(worker: ShareConsumer, count: number): Promise<ShareRecord[]> {
  const records: ShareRecord[] = []
  while (records.length < count) {
    const record = await worker.next()
    if (record === null) throw new Error('the consumer is closed')
    records.push(record)
  }
  return records
}

t.test('records of a key come one after the other, other keys go on', async t => {
  const kit = await startQueueKit({ topics: ['orders'] })
  t.teardown(() => kit.stop())
  await kit.configure('group', 'g', { 'weir.share.order': 'key' })
  const values = ['a1', 'a2', 'b1', 'a3', 'b2', 'c1']
  await kit.send(
    'orders',
    values.map(value => ({ key: value.slice(0, 1), value })),
  )
  const workers = [kit.worker('g', 'orders', 5), kit.worker('g', 'orders', 5)]
  const seen: string[] = []
  const busy = new Set<string>()
  const runs = workers.map(worker =>
    worker.run(
      async record => {
        const key = String(record.key)
        t.notOk(busy.has(key), `${textOf(record)} is alone with its key`)
        busy.add(key)
        await sleep(20)
        busy.delete(key)
        if (textOf(record) === 'a2' && record.deliveryCount < 3) throw new Error('again')
        seen.push(textOf(record))
        if (seen.length === values.length) for (const each of workers) void each.close()
      },
      { concurrency: 5 },
    ),
  )
  await Promise.all(runs)
  for (const key of ['a', 'b', 'c']) {
    const ofKey = (value: string) => value.startsWith(key)
    t.same(seen.filter(ofKey), values.filter(ofKey))
  }
})

t.test('tenants take turns, within their limit, and urgent records come first', async t => {
  const kit = await startQueueKit({ topics: ['mails'] })
  t.teardown(() => kit.stop())
  await kit.configure('group', 'g', {
    'weir.share.fair.by': 'header:customer',
    'weir.share.fair.max.in.flight': 2,
    'weir.share.priority.by': 'header:urgency',
  })
  const mail = (customer: string, value: string, urgency = '0') => ({
    value,
    headers: { customer, urgency },
  })
  const backlog = Array.from({ length: 30 }, (_, index) => mail('big', `big${index}`))
  await kit.send('mails', [...backlog, mail('small', 'small1'), mail('vip', 'vip1', '9')])
  const worker = kit.worker('g', 'mails')
  const first = await take(worker, 4)
  t.same(first.map(textOf), ['vip1', 'big0', 'small1', 'big1'])
  const next = worker.next()
  await kit.send('mails', [mail('small', 'small2')])
  t.equal(textOf(await next), 'small2', 'big holds as many as it may')
  await first[1]?.accept()
  t.equal(textOf(await worker.next()), 'big2')
})

t.test('records come later, once, for every consumer; a key is replaced and cancelled', async t => {
  const settings = { 'weir.schedule.to': 'mails', 'cleanup.policy': 'compact' }
  const topics = ['mails', { name: 'mails-later', settings }]
  const kit = await startQueueKit({ topics, clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  const later = (key: string, value: string | null, headers: Record<string, string>) =>
    weir.runUntil(kit.send('mails-later', [{ key, value, headers }]))
  const worker = kit.worker('g', 'mails')
  const startMs = weir.now()
  await later('a', 'in a minute', { 'weir-delay-ms': '60000', sender: 'me' })
  await later('b', 'cancelled', { 'weir-delay-ms': '30000' })
  await later('c', 'old', { 'weir-deliver-at': String(startMs + 40_000) })
  await later('c', 'new', { 'weir-deliver-at': new Date(startMs + 50_000).toISOString() })
  await later('b', null, {})
  await later('d', 'at once', {})
  const seen: { value: string; afterMs: number }[] = []
  for (const stepMs of [0, 49_000, 9_000]) {
    const next = worker.next()
    await weir.advance(stepMs)
    const record = await weir.runUntil(next)
    if (textOf(record) === 'in a minute') {
      t.same(
        record?.headers.map(header => header.key),
        ['sender'],
      )
    }
    seen.push({ value: textOf(record), afterMs: weir.now() - startMs })
    await weir.runUntil(record?.accept() ?? Promise.resolve())
  }
  t.same(
    seen.map(each => each.value),
    ['at once', 'new', 'in a minute'],
  )
  t.ok((seen[1]?.afterMs ?? 0) >= 50_000 && (seen[2]?.afterMs ?? 0) >= 60_000, 'never early')
  await t.rejects(
    later('e', 'x', { 'weir-deliver-at': 'Friday' }),
    /weir-deliver-at 'Friday' is neither/,
  )
})

t.test('a large record that was sent compressed comes later, too', async t => {
  const topics = ['mails', { name: 'mails-later', settings: { 'weir.schedule.to': 'mails' } }]
  const kit = await startQueueKit({ topics })
  t.teardown(() => kit.stop())
  const producer = new Producer(kit.cluster, { lingerMs: 0, compression: 'gzip' })
  await producer.send({ topic: 'mails-later', key: null, value: 'x'.repeat(2_000_000) })
  await kit.send('mails-later', [{ value: 'small' }])
  const worker = kit.worker('g', 'mails')
  const sizes = [await worker.next(), await worker.next()].map(each => each?.value?.length)
  t.same(sizes, [2_000_000, 5])
})

t.test('a lock of hours ends when its member is silent, though its connection is open', async t => {
  const kit = await startQueueKit({ topics: ['jobs'], clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  const settings = { 'weir.share.lock.duration.ms': 5 * HOUR_MS }
  await weir.runUntil(kit.configure('group', 'g', settings))
  await weir.runUntil(kit.send('jobs', [{ value: 'long' }]))
  t.equal(textOf(await weir.runUntil(kit.worker('g', 'jobs').next())), 'long')
  // Its heartbeats follow the clock of the machine.
  await weir.advance(46_000)
  const next = kit.worker('g', 'jobs').next()
  await weir.advance(6_000)
  t.equal((await weir.runUntil(next))?.deliveryCount, 2)
})

t.test('a worker that is told to stop gives back at once what it has not begun', async t => {
  const kit = await startQueueKit({ topics: ['jobs'] })
  t.teardown(() => kit.stop())
  await kit.configure('group', 'g', { 'weir.share.lock.duration.ms': 5 * HOUR_MS })
  await kit.send('jobs', [{ value: 'quick' }, { value: 'long' }, { value: 'next' }])
  let finish = () => {}
  const finished = new Promise<void>(resolve => {
    finish = resolve
  })
  const worker = kit.worker('g', 'jobs', 5)
  const running = worker.run(record => (textOf(record) === 'long' ? finished : undefined))
  await until(async () => {
    const [state] = await describeQueue(kit.cluster, 'g', [{ topic: 'jobs', partition: 0 }])
    return state?.value?.startOffset === 1 && state.value.held === 2
  })
  const closed = worker.close()
  t.equal(textOf(await kit.worker('g', 'jobs').next()), 'next')
  finish()
  await Promise.all([closed, running])
})

t.test('records past their time to live go to the dead letters, one may say its own', async t => {
  const topics = [
    { name: 'codes', settings: { 'weir.ttl.ms': 60_000 } },
    { name: 'dlq.codes', settings: { 'errors.deadletterqueue.group.enable': true } },
  ]
  const kit = await startQueueKit({ topics, clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  const settings = { 'errors.deadletterqueue.topic.name': 'dlq.codes' }
  await weir.runUntil(kit.configure('group', 'g', settings))
  const send = (value: string, headers = {}) =>
    weir.runUntil(kit.send('codes', [{ value, headers, timestamp: weir.now() }]))
  await send('old')
  await send('long', { 'weir-ttl-ms': '3600000' })
  await weir.advance(61_000)
  await send('new')
  const worker = kit.worker('g', 'codes', 5)
  const seen = [await weir.runUntil(worker.next()), await weir.runUntil(worker.next())]
  t.same(seen.map(textOf), ['long', 'new'])
  const letter = await weir.runUntil(kit.worker('reader', 'dlq.codes').next())
  const reason = letter?.headers.find(header => header.key === '__dlq.errors.message')
  t.equal(String(reason?.value), 'Offset was older than its time to live.')
})

t.test('with the largest weir.ttl.ms only records with the header expire', async t => {
  const topics = [{ name: 'codes', settings: { 'weir.ttl.ms': '9223372036854775807' } }]
  const kit = await startQueueKit({ topics, clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  await weir.runUntil(kit.configure('group', 'g', { 'share.auto.offset.reset': 'earliest' }))
  const short = { value: 'short', headers: { 'weir-ttl-ms': '500' }, timestamp: weir.now() }
  await weir.runUntil(kit.send('codes', [short, { value: 'ancient', timestamp: 1 }]))
  await weir.advance(1000)
  t.equal(textOf(await weir.runUntil(kit.worker('g', 'codes', 5).next())), 'ancient')
})

t.test('an id is stored once within its window, whoever leads', async t => {
  const settings = { 'weir.dedup.by': 'header:id', 'weir.dedup.window.ms': 60_000 }
  const kit = await startQueueKit({ topics: [{ name: 'events', settings }], clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  const send = (...ids: string[]) => {
    const records = ids.map(id => ({ value: id, headers: { id } }))
    return weir.runUntil(kit.send('events', records))
  }
  await send('a', 'b', 'a')
  await send('b', 'c')
  await send('c')
  const [broker] = weir.brokers
  await broker?.kill()
  await broker?.restart()
  await send('a', 'd')
  await weir.advance(61_000)
  await send('a')
  const worker = kit.worker('g', 'events', 5)
  const seen: string[] = []
  while (seen.length < 5) {
    const record = await weir.runUntil(worker.next())
    seen.push(textOf(record))
    await weir.runUntil(record?.accept() ?? Promise.resolve())
  }
  t.same(seen, ['a', 'b', 'c', 'd', 'a'])
})

t.test('records are deleted when all groups have passed them', async t => {
  const settings = { 'weir.retention.until.consumed': 'g,h' }
  const kit = await startQueueKit({ topics: [{ name: 'tasks', settings }], clock: 'manual' })
  const { weir } = kit
  t.teardown(() => kit.stop())
  await weir.runUntil(kit.send('tasks', [{ value: '1' }, { value: '2' }, { value: '3' }]))
  const startOffset = async () => {
    const query = { topic: 'tasks', partition: 0, timestamp: OFFSET_EARLIEST }
    const [answer] = await weir.runUntil(listOffsets(kit.cluster, [query]))
    return answer?.value?.offset
  }
  const accept = async (groupId: string, count: number) => {
    const worker = kit.worker(groupId, 'tasks')
    for (let index = 0; index < count; index++) {
      await weir.runUntil((await weir.runUntil(worker.next()))?.accept() ?? Promise.resolve())
    }
  }
  await accept('g', 3)
  await weir.advance(11_000)
  t.equal(await startOffset(), 0, 'h has not begun')
  await accept('h', 2)
  for (let round = 0; round < 50 && (await startOffset()) === 0; round++) await weir.advance(5_000)
  t.equal(await startOffset(), 2)
})

t.test('dead letters of a group without members are sent after a restart', async t => {
  const kit = await startQueueKit({ topics: ['jobs'], clock: 'manual' })
  const { weir, cluster } = kit
  t.teardown(() => kit.stop())
  const settings = { 'errors.deadletterqueue.topic.name': 'dlq.jobs' }
  await weir.runUntil(kit.configure('group', 'g', settings))
  await weir.runUntil(kit.send('jobs', [{ value: 'bad' }]))
  const worker = kit.worker('g', 'jobs')
  const record = await weir.runUntil(worker.next())
  await weir.runUntil(record?.reject() ?? Promise.resolve())
  await weir.runUntil(worker.close())
  const [broker] = weir.brokers
  await broker?.kill()
  await broker?.restart()
  const configs = new Map([['errors.deadletterqueue.group.enable', 'true']])
  const topic = { name: 'dlq.jobs', partitionCount: 1, replicationFactor: 1, configs }
  await weir.runUntil(createTopics(cluster, [topic]))
  const next = kit.worker('reader', 'dlq.jobs').next()
  await weir.advance(40_000)
  const letter = await weir.runUntil(next)
  t.ok(letter?.headers.some(header => String(header.value) === 'Offset rejected by client.'))
})

t.test('records that rest after a failure can be given up, too', async t => {
  const kit = await startQueueKit({ topics: ['jobs'] })
  t.teardown(() => kit.stop())
  await kit.send('jobs', [
    { key: 'k', value: 'bad' },
    { key: 'k', value: 'behind it' },
  ])
  for (const key of [null, 'k']) {
    const group = `g-${key}`
    const hourly = { 'weir.share.retry.backoff.ms': HOUR_MS, 'weir.share.order': 'key' }
    await kit.configure('group', group, hourly)
    await (await kit.worker(group, 'jobs').next())?.release()
    const partition = { topic: 'jobs', partition: 0 }
    const [purged] = await purgeQueue(kit.cluster, group, [partition], { tenant: null, key })
    t.equal(purged?.value?.purged, 2, group)
  }
})

t.test('settings that make no sense are refused with a sentence', async t => {
  const kit = await startQueueKit()
  t.teardown(() => kit.stop())
  const cases: readonly (readonly [Record<string, string | number>, RegExp])[] = [
    [{ 'weir.share.lock.duration.ms': -1 }, /Value must be at least 0/],
    [{ 'weir.share.max.in.flight': 100_001 }, /Value must be no more than 100000/],
    [{ 'weir.share.fair.by': 'value' }, /'value' is neither none, key nor header:NAME/],
    [{ 'weir.share.priority.by': 'key' }, /'key' is neither none nor header:NAME/],
    [{ 'weir.share.fair.max.in.flight': 3 }, /needs weir.share.fair.by/],
    [{ 'weir.share.retry.backoff.ms': 9, 'weir.share.retry.backoff.max.ms': 8 }, /\(9\) must not/],
  ]
  for (const [settings, expected] of cases) {
    await t.rejects(kit.configure('group', 'g', settings), expected)
  }
})
