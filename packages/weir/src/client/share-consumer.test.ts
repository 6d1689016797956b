// The share consumer against brokers in this process.

import { setTimeout as sleep } from 'node:timers/promises'
import { alterConfigs, Cluster, parseAddresses } from '@weir/client'
import { createNodeEnv } from '@weir/core/node'
import kafkajs from 'kafkajs'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import { until } from '../testing/queue-kit.ts'
import type { StartWeirOptions, Weir } from '../weir.ts'
import { ShareConsumer } from './share-consumer.ts'
import type { ShareRecord } from './share-types.ts'

const { Kafka, logLevel } = kafkajs
const TOPIC = 'jobs'

async function start(t: Tap.Test, options: StartWeirOptions = {}): Promise<Weir> {
  const weir = await startWeir({ topics: [TOPIC], ...options })
  t.teardown(() => weir.stop())
  return weir
}

declare namespace Tap {
  type Test = Pick<typeof t, 'teardown'>
}

function consumerOf(weir: Weir, options: { prefetch?: number } = {}): ShareConsumer {
  const { bootstrap } = weir
  return new ShareConsumer({
    bootstrap,
    groupId: 'g',
    topics: [TOPIC],
    startAt: 'earliest',
    ...options,
  })
}

async function produce(weir: Weir, values: readonly string[], topic = TOPIC): Promise<void> {
  const kafka = new Kafka({ brokers: [weir.bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: values.map(value => ({ value })) })
  await producer.disconnect()
}

const textOf = (record: ShareRecord | null) => String(record?.value)

t.test('each record is worked on once, by several at a time', async t => {
  const weir = await start(t)
  const values = Array.from({ length: 50 }, (_, index) => `v${index}`)
  await produce(weir, values)
  const seen: string[] = []
  let running = 0
  let mostRunning = 0
  const consumers = [consumerOf(weir, { prefetch: 5 }), consumerOf(weir, { prefetch: 5 })]
  const runs = consumers.map(consumer =>
    consumer.run(
      async record => {
        mostRunning = Math.max(mostRunning, ++running)
        await sleep(5)
        running--
        seen.push(textOf(record))
        if (seen.length === values.length) for (const each of consumers) void each.close()
      },
      { concurrency: 4 },
    ),
  )
  await Promise.all(runs)
  t.same(seen.sort(), values.sort())
  t.ok(mostRunning >= 4, `${mostRunning} at a time`)
  const late = consumerOf(weir)
  const next = late.next()
  await sleep(300)
  await late.close()
  t.equal(await next, null, 'nothing comes again')
})

t.test('what a handler throws at is released, and comes again', async t => {
  const weir = await start(t)
  await produce(weir, ['bad', 'good'])
  const counts = new Map<string, number[]>()
  const errors: string[] = []
  const consumer = consumerOf(weir)
  await consumer.run(
    record => {
      const known = counts.get(textOf(record)) ?? []
      counts.set(textOf(record), [...known, record.deliveryCount])
      if (textOf(record) === 'bad' && record.deliveryCount < 3) throw new Error('no')
      if (record.deliveryCount === 3) void consumer.close()
    },
    { onError: error => errors.push((error as Error).message) },
  )
  t.same(
    counts,
    new Map([
      ['bad', [1, 2, 3]],
      ['good', [1]],
    ]),
  )
  t.same(errors, ['no', 'no'])
})

t.test('leaving the loop gives back what was not settled', async t => {
  const weir = await start(t)
  await produce(weir, ['a', 'b', 'c'])
  for await (const record of consumerOf(weir)) {
    await record.accept()
    await t.rejects(record.accept(), /already settled/)
    break
  }
  const rest: string[] = []
  for await (const record of consumerOf(weir)) {
    rest.push(textOf(record))
    await record.accept()
    if (rest.length === 2) break
  }
  t.same(rest, ['b', 'c'])
})

t.test('a worker that is busy with its first record leaves the others to the rest', async t => {
  const weir = await start(t)
  await produce(weir, ['a', 'b', 'c', 'd'])
  const busy = consumerOf(weir)
  t.equal(textOf(await busy.next()), 'a')
  const rest: string[] = []
  for await (const record of consumerOf(weir)) {
    rest.push(textOf(record))
    t.equal(record.deliveryCount, 1)
    await record.accept()
    if (rest.length === 3) break
  }
  t.same(rest, ['b', 'c', 'd'])
  await busy.close()
})

t.test('the records of a worker that hangs go to another when their locks run out', async t => {
  const weir = await start(t, { clock: 'manual' })
  await weir.runUntil(produce(weir, ['a']))
  const hung = consumerOf(weir)
  const held = await weir.runUntil(hung.next())
  t.equal(textOf(held), 'a')
  const other = consumerOf(weir)
  const next = other.next()
  await weir.advance(30_000)
  const record = await weir.runUntil(next)
  t.equal(textOf(record), 'a')
  t.equal(record?.deliveryCount, 2)
  await weir.runUntil(
    Promise.all([record?.accept(), t.rejects(held?.accept() ?? Promise.resolve())]),
  )
  await weir.runUntil(Promise.all([hung.close(), other.close()]))
})

t.test('a lock that is renewed too late costs only its own record', async t => {
  const weir = await start(t, { clock: 'manual' })
  await weir.runUntil(produce(weir, ['slow', 'quick']))
  const held = new Map<string, ShareRecord>()
  let finish = () => {}
  const finished = new Promise<void>(resolve => {
    finish = resolve
  })
  const failed: string[] = []
  const worker = consumerOf(weir, { prefetch: 0 })
  const running = worker.run(
    async record => {
      held.set(textOf(record), record)
      await finished
      if (textOf(record) === 'slow') await record.renew()
    },
    { concurrency: 2, onError: (_, record) => failed.push(textOf(record)) },
  )
  await weir.runUntil(until(() => held.size === 2))
  await weir.advance(20_000)
  await weir.runUntil(held.get('quick')?.renew() ?? Promise.resolve())
  const other = consumerOf(weir, { prefetch: 0 })
  const next = other.next()
  await weir.advance(15_000)
  const record = await weir.runUntil(next)
  t.equal(textOf(record), 'slow', 'its lock has run out')
  finish()
  await weir.runUntil(until(() => failed.length > 0))
  await weir.runUntil(worker.close())
  await weir.runUntil(running)
  t.same(failed, ['slow'])
  await weir.runUntil(record?.accept() ?? Promise.resolve())
  await weir.runUntil(produce(weir, ['last']))
  t.equal(textOf(await weir.runUntil(other.next())), 'last', 'the other record was accepted')
  await weir.runUntil(other.close())
})

t.test('a rejected record goes to the dead letter topic, also when that is made later', async t => {
  const weir = await start(t)
  const kafka = new Kafka({ brokers: [weir.bootstrap], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  const env = createNodeEnv({ log: { level: 'silent' } })
  const cluster = new Cluster(env, { bootstrap: parseAddresses(weir.bootstrap) ?? [] })
  await alterConfigs(cluster, { type: 'group', name: 'g' }, [
    { name: 'errors.deadletterqueue.topic.name', value: 'dlq.jobs' },
    { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
  ])
  cluster.close()
  await produce(weir, ['bad'])
  const consumer = consumerOf(weir)
  const record = await consumer.next()
  await record?.reject()
  await sleep(200)
  await admin.createTopics({
    topics: [
      {
        topic: 'dlq.jobs',
        numPartitions: 1,
        configEntries: [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }],
      },
    ],
  })
  const reader = kafka.consumer({ groupId: 'reader' })
  await reader.connect()
  await reader.subscribe({ topics: ['dlq.jobs'], fromBeginning: true })
  const letter = await new Promise<kafkajs.KafkaMessage>((resolve, reject) => {
    reader.run({ eachMessage: async ({ message }) => resolve(message) }).catch(reject)
  })
  t.equal(letter.value?.toString(), 'bad')
  const headers = Object.entries(letter.headers ?? {}).map(([key, value]) => [key, String(value)])
  t.match(Object.fromEntries(headers), {
    '__dlq.errors.topic': TOPIC,
    '__dlq.errors.offset': '0',
    '__dlq.errors.group': 'g',
    '__dlq.errors.delivery.count': '1',
    '__dlq.errors.message': 'Offset rejected by client.',
  })
  await Promise.all([reader.disconnect(), admin.disconnect(), consumer.close()])
})

t.test('a worker may be started before its broker', async t => {
  const first = await startWeir()
  await first.stop()
  const consumer = consumerOf(first)
  const next = consumer.next()
  const weir = await start(t, { port: first.port })
  await produce(weir, ['a'])
  t.equal(textOf(await next), 'a')
  await consumer.close()
})

t.test('options that make no sense are told', async t => {
  const options = { bootstrap: '127.0.0.1:9', groupId: 'g', topics: [TOPIC] }
  t.throws(() => new ShareConsumer({ ...options, groupId: '' }), /groupId is empty/)
  t.throws(() => new ShareConsumer({ ...options, topics: [] }), /topics is empty/)
  t.throws(() => new ShareConsumer({ ...options, bootstrap: ':::' }), /is not HOST:PORT/)
  t.throws(() => new ShareConsumer({ ...options, prefetch: -1 }), /prefetch must be .*, not -1/)
})
