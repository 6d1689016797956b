// The redrive of the command line and of the console: each dead-letter record arrives once.
import { runCli } from '@weir/cli'
import { buildRecordBatch, memoryIo, type NewRecord } from '@weir/cli/testing'
import {
  Cluster,
  type ConsumerRecord,
  createTopics,
  Fetcher,
  listOffsets,
  OFFSET_LATEST,
  parseAddresses,
  sendBatch,
  TransactionalProducer,
} from '@weir/client'
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

const node = await startConsoleNode()
await node.logIn()
const cluster = new Cluster(node.env, { bootstrap: parseAddresses(node.address) ?? [] })
t.teardown(async () => {
  cluster.close()
  await node.stop()
})

async function weir(...words: string[]) {
  const io = memoryIo('', { WEIR_BOOTSTRAP: node.address })
  const code = await runCli(words, { io, version: '1' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

async function createQueue(name: string, topic: string[] = [], deadLetters: string[] = []) {
  const results = [await weir('queues', 'create', name, '-p', '1')]
  if (topic.length > 0) results.push(await weir('configs', 'set', `topic/${name}`, ...topic))
  if (deadLetters.length > 0)
    results.push(await weir('configs', 'set', `topic/dlq.${name}`, ...deadLetters))
  for (const { code, err } of results) if (code !== 0) throw new Error(err)
}

const byCommand = (name: string, ...more: string[]) =>
  weir('queues', 'redrive', name, '--execute', ...more)

async function byConsole(topic: string) {
  let { body } = await node.ask('POST', 'redrives', { topic, rate: 10_000 })
  await until(async () => {
    body = (await node.ask('GET', `redrives/${body.id}`)).body
    return body.endedMs !== null
  })
  return body
}

function recordOf(value: string, headers: Record<string, string> = {}, key = value): NewRecord {
  const list = Object.entries(headers).map(([name, text]) => ({ key: name, value: text }))
  return { timestamp: Date.now(), key, value, headers: list }
}

function append(topic: string, records: NewRecord[], producerId = -1) {
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0 }
  return sendBatch(cluster, { topic, partition: 0 }, buildRecordBatch(records, producer))
}

function appendLetters(name: string, values: readonly string[], more: Record<string, string> = {}) {
  const origin = { '__dlq.errors.topic': name, '__dlq.errors.group': name, ...more }
  return append(
    `dlq.${name}`,
    values.map(value => recordOf(value, origin)),
  )
}

/** A note in the form of the first release that had redrives. */
function appendNote(topic: string, producerId: number, offsets: number[], isDone: boolean) {
  const value = JSON.stringify({
    topic,
    partition: 0,
    producerId,
    baseSequence: 0,
    offsets,
    isDone,
  })
  const headers = [{ key: 'weir-redriven', value }]
  return append(`dlq.${topic}`, [{ timestamp: Date.now(), key: null, value: null, headers }])
}

async function recordsIn(topic: string): Promise<ConsumerRecord[]> {
  const [end] = await listOffsets(cluster, [{ topic, partition: 0, timestamp: OFFSET_LATEST }])
  const fetcher = new Fetcher(cluster, { isolationLevel: 'read_committed', maxWaitMs: 10 })
  fetcher.assign([{ topic, partition: 0, offset: 0 }])
  const found: ConsumerRecord[] = []
  while ((fetcher.positions()[0]?.offset ?? 0) < (end?.value?.offset ?? 0)) {
    found.push(...(await fetcher.poll(50)))
  }
  fetcher.close()
  return found
}

const valuesIn = async (topic: string) => (await recordsIn(topic)).map(({ value }) => String(value))
const numbers = (count: number) => Array.from({ length: count }, (_, index) => String(index))

async function reject(name: string, count: number, deadCount = count): Promise<void> {
  const worker = new ShareConsumer({
    bootstrap: node.address,
    groupId: name,
    topics: [name],
    prefetch: 0,
  })
  for (let left = count; left > 0; left--) await (await worker.next())?.reject()
  await worker.close()
  await until(async () => {
    const rows: { count: number }[] = JSON.parse(
      (await weir('queues', 'redrive', name, '--json')).out,
    )
    return rows.reduce((sum, row) => sum + row.count, 0) === deadCount
  })
}

for (const [who, finish] of [
  ['command', byCommand],
  ['console', (name: string) => byConsole(`dlq.${name}`)],
] as const) {
  t.test(`the ${who} finishes interrupted batches, whether they arrived or not`, async t => {
    const name = `interrupted-${who}`
    await createQueue(name)
    await appendLetters(name, numbers(7))
    await appendNote(name, 9001, [0, 1], false)
    await append(name, [recordOf('0'), recordOf('1')], 9001)
    await appendNote(name, 9002, [2, 3], false)
    await appendNote(name, -1, [4], true)
    t.match((await node.ask('GET', `dead-letters/dlq.${name}`)).body, {
      reasons: [{ sentBack: 1 }],
    })
    await finish(name)
    t.same(await valuesIn(name), ['0', '1', '2', '3', '5', '6'])
    t.match(await byCommand(name), { code: 0, out: /^Sent 0 of 0/ })
  })
}

t.test('three redrives at once send each record once and in order', async t => {
  await createQueue('race')
  await appendLetters('race', numbers(950))
  const results = await Promise.all([
    byCommand('race'),
    byConsole('dlq.race'),
    byCommand('race', '--rate', '100000'),
  ])
  t.match(results, [{ code: 0 }, { failure: null }, { code: 0 }])
  t.same(await valuesIn('race'), numbers(950))
})

for (const by of ['key', 'header:id']) {
  t.test(`records pass deduplication by ${by}, each time they are sent back`, async t => {
    const name = `dedup-${by.slice(0, 3)}`
    await createQueue(name, [`weir.dedup.by=${by}`], [`weir.dedup.by=${by}`])
    const records = ['a', 'b'].map(id => recordOf(id, { id }))
    await append(name, records)
    for (const _ of [1, 2]) {
      await reject(name, 2)
      t.match(await byCommand(name), { code: 0, out: /^Sent 2 of 2/ })
    }
    await append(name, records)
    t.same(await valuesIn(name), ['a', 'b', 'a', 'b', 'a', 'b'])
  })
}

t.test('records that deduplication dropped from an interrupted batch are sent again', async t => {
  await createQueue('dropped', ['weir.dedup.by=key'])
  await append('dropped', [recordOf('a')])
  await appendLetters('dropped', ['a', 'b'])
  await appendNote('dropped', 9003, [0, 1], false)
  await append('dropped', [recordOf('a'), recordOf('b')], 9003)
  t.match(await byCommand('dropped'), { code: 0, out: /^Sent 2 of 2/ })
  t.same((await valuesIn('dropped')).sort(), ['a', 'a', 'b'])
})

t.test('scheduled records with one key all reach a topic with deduplication', async t => {
  await createQueue('due', ['weir.dedup.by=key'])
  await createTopics(cluster, [{ name: 'later', partitionCount: 1, replicationFactor: 1 }])
  t.match(await weir('configs', 'set', 'topic/later', 'weir.schedule.to=due'), { code: 0 })
  const delay = { 'weir-delay-ms': '1' }
  await append('later', [
    recordOf('1', delay, 'k'),
    recordOf('2', delay, 'k'),
    recordOf('3', delay),
  ])
  await until(async () => (await valuesIn('due')).includes('3'))
  t.same(await valuesIn('due'), ['1', '2', '3'])
})

t.test('a refused record stays and fails the command, and the others go back', async t => {
  await createQueue('strict', ['cleanup.policy=compact'], ['cleanup.policy=delete'])
  const letter = (value: string) =>
    recordOf(value, { '__dlq.errors.topic': 'strict', '__dlq.errors.group': 'strict' })
  await append('dlq.strict', [letter('a'), { ...letter('b'), key: null }, letter('c')])
  t.match(await byCommand('strict'), {
    code: 1,
    out: /^Sent 2 of 3/,
    err: /1 record was not sent back/,
  })
  await weir('configs', 'set', 'topic/strict', 'cleanup.policy=delete')
  t.match(await byCommand('strict'), { code: 0, out: /^Sent 1 of 1/ })
  t.same(await valuesIn('strict'), ['a', 'c', 'b'])
})

t.test('a compacted dead-letter topic takes the notes', async t => {
  await createQueue('compact', [], ['cleanup.policy=compact'])
  await appendLetters('compact', ['a'])
  t.match(await byCommand('compact'), { code: 0, out: /^Sent 1 of 1/ })
  t.match(await byCommand('compact'), { code: 0, out: /^Sent 0 of 0/ })
})

t.test('a record of an aborted transaction does not come back as a committed one', async t => {
  await createQueue('paid')
  const producer = new TransactionalProducer(cluster, { transactionalId: 'payer' })
  await producer.init()
  await producer.send([{ topic: 'paid', partition: 0, records: [recordOf('aborted')] }])
  await producer.abort()
  await producer.send([{ topic: 'paid', partition: 0, records: [recordOf('committed')] }])
  await producer.commit()
  await until(async () => (await valuesIn('paid')).length === 1)
  await reject('paid', 2)
  t.match(await byCommand('paid'), { code: 1, out: /^Sent 1 of 2/, err: /aborted/ })
  t.same(await valuesIn('paid'), ['committed', 'committed'])
})

t.test("the producer's own x- headers come back", async t => {
  await createQueue('spring')
  const headers = { 'x-trace': 't', 'x-original-topic': 'spring', 'x-exception-message': 'no' }
  await append('dlq.spring', [recordOf('a', headers)])
  t.match(await byConsole('dlq.spring'), { sent: 1, failure: null })
  const [back] = await recordsIn('spring')
  t.same(
    back?.headers.map(({ key }) => key),
    ['x-trace', 'weir-sent-back'],
  )
})

for (const [who, finish] of [
  ['command', byCommand],
  ['console', (name: string) => byConsole(`dlq.${name}`)],
] as const) {
  t.test(`expired records that the ${who} returns get a new time to live`, async t => {
    const name = `ttl-${who}`
    await createQueue(name, ['weir.ttl.ms=600000'])
    const old = [recordOf('a'), recordOf('b', { 'weir-ttl-ms': '300000' })]
    await append(
      name,
      old.map(record => ({ ...record, timestamp: Date.now() - 3_600_000 })),
    )
    await append(name, [recordOf('fresh')])
    const options = { bootstrap: node.address, groupId: name, topics: [name], prefetch: 0 }
    const worker = new ShareConsumer(options)
    t.teardown(() => worker.close())
    const take = async () => {
      const record = await worker.next()
      await record?.accept()
      return String(record?.value)
    }
    t.equal(await take(), 'fresh')
    await until(async () => (await valuesIn(`dlq.${name}`)).length === 2)
    await finish(name)
    t.same([await take(), await take()], ['a', 'b'])
  })
}

t.test('a returned record that expires again is a dead-letter record again', async t => {
  await createQueue('brief', ['weir.ttl.ms=600000'])
  await appendLetters('brief', ['a'], { 'weir-ttl-ms': '0' })
  const sentMs = Date.now()
  t.match(await byCommand('brief'), { code: 0, out: /^Sent 1 of 1/ })
  const [back] = await recordsIn('brief')
  t.ok((back?.timestamp ?? 0) >= sentMs)
  await until(() => Date.now() > (back?.timestamp ?? 0) + 1)
  await append('brief', [recordOf('fresh')])
  await reject('brief', 1, 2)
  t.match(await weir('queues', 'list', 'brief', '--json'), { out: /"dead": ?2/ })
})

t.test('schema checks refuse single records, and pass ids in values and headers', async t => {
  const checks = ['confluent.value.schema.validation=true']
  await createQueue('typed', checks)
  const register = await fetch(`${node.origin}/subjects/typed-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  })
  const { id, guid } = (await register.json()) as { id: number; guid: string }
  const inValue = `\0\0\0\0${String.fromCharCode(id)}\x02a`
  const origin = { '__dlq.errors.topic': 'typed', '__dlq.errors.group': 'typed' }
  const named = recordOf('\x02b', origin)
  const value = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')
  const headers = [{ key: '__value_schema_id', value }, ...(named.headers ?? [])]
  await appendLetters('typed', [inValue, 'no schema'])
  await append('dlq.typed', [{ ...named, headers }])
  t.match(await byCommand('typed'), { code: 1, out: /^Sent 2 of 3/, err: /schema/ })
  t.match(await byConsole('dlq.typed'), { sent: 0 })
  t.same(await valuesIn('typed'), [inValue, '\x02b'])
  await weir('configs', 'set', 'topic/typed', 'confluent.value.schema.validation=false')
  t.match(await byCommand('typed'), { code: 0, out: /^Sent 1 of 1/ })
})

t.test('a dead-letter topic with schema checks takes the notes', async t => {
  await createQueue('noted')
  await appendLetters('noted', ['a'])
  const checks = ['key', 'value'].map(part => `confluent.${part}.schema.validation=true`)
  t.match(await weir('configs', 'set', 'topic/dlq.noted', ...checks), { code: 0 })
  t.match(await byCommand('noted'), { code: 0, out: /^Sent 1 of 1/ })
  t.match(await byCommand('noted'), { code: 0, out: /^Sent 0 of 0/ })
})

t.test('--max-returns skips records that came back too often', async t => {
  await createQueue('often')
  await appendLetters('often', ['a'], { 'weir-sent-back': '2' })
  await appendLetters('often', ['b'], { 'weir-sent-back': '1' })
  t.match(await byCommand('often', '--max-returns', '2'), { out: /^Sent 1 of 1/ })
  const back = await recordsIn('often')
  t.same(
    back.map(({ value, headers }) => `${value} ${headers[0]?.value}`),
    ['b 2'],
  )
})

t.test('weir consume prints dead-letter records, and no empty line for a note', async t => {
  await createQueue('mixed')
  await appendLetters('mixed', ['a'])
  await byCommand('mixed')
  await appendLetters('mixed', ['b', 'c'])
  const consume = (...more: string[]) =>
    weir('consume', 'dlq.mixed', '--from', 'earliest', '--exit', ...more)
  const plain = await consume()
  t.equal(plain.out, 'a\nb\nc\n')
  t.equal(plain.err, 'weir: skipping the notes that a redrive wrote; --json shows them\n')
  t.equal((await consume('--max', '2')).out, 'a\nb\n', 'notes do not count')
  t.match((await consume('--json')).out, /weir-redriven/)
})
