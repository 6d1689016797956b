#!/usr/bin/env node
// The ShareConsumer of `weir/client` against Weir and against Apache Kafka, step by step: the same steps have to
// end the same way. Both brokers are started here, Kafka from the jars that scripts/lib/kafka-peer.mjs finds.
//
//   node scripts/compare/shares.mjs
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { BenchBrokers } from '../../benchmarks/harness/brokers.mjs'
import { prepare } from '../prepare.mjs'

await prepare()
const built = name => import(new URL(`../../packages/${name}`, import.meta.url).href)
const { untilAnswering } = await built('bench/dist/index.js')
const { alterConfigs, Cluster, parseAddresses } = await built('client/dist/index.js')
const { createNodeEnv } = await built('core/dist/node/index.js')
const { ShareConsumer } = await built('weir/dist/client.js')
const { default: kafkajs } = await import('kafkajs')

const TOPIC = 'jobs'
const LONG_MS = 60_000
const env = createNodeEnv({ log: { level: 'warn' } })

/** What is seen of a record: its value and its delivery count. */
const seen = record => (record === null ? 'nothing' : `${record.value} ${record.deliveryCount}`)

const outcome = async promise => {
  try {
    await promise
    return 'done'
  } catch (error) {
    return error.errorName ?? error.message
  }
}

/** Each step returns what has to be the same on both sides. */
const STEPS = {
  'each settled in its own way': async ({ consumerOf, produce }) => {
    await produce(['accepted', 'released', 'rejected', 'renewed'])
    const consumer = consumerOf()
    const settle = { accepted: 'accept', released: 'release', rejected: 'reject', renewed: 'renew' }
    const lines = []
    for (let count = 0; count < 5; count++) {
      const record = await consumer.next()
      const verb = record.deliveryCount > 1 ? 'accept' : settle[record.value]
      lines.push(`${seen(record)}: ${verb} ${await outcome(record[verb]())}`)
      if (verb === 'renew') lines.push(`then accept ${await outcome(record.accept())}`)
      if (verb === 'accept') lines.push(`again ${await outcome(record.accept())}`)
    }
    await consumer.close()
    return lines
  },
  'a clean stop gives back what was held': async ({ consumerOf, produce }) => {
    await produce(['done', 'held', 'ahead'])
    const consumer = consumerOf()
    await (await consumer.next()).accept()
    const held = await consumer.next()
    await consumer.close()
    const lines = [
      `after the stop: ${seen(await consumer.next())}, ${await outcome(held.accept())}`,
    ]
    const other = consumerOf()
    // Long before the locks run out.
    const timer = setTimeout(() => other.close(), 10_000)
    for (let count = 0; count < 2; count++) {
      const record = await other.next()
      lines.push(seen(record))
      await record?.accept()
    }
    clearTimeout(timer)
    await other.close()
    return lines
  },
  'a handler that throws, until the last delivery': async ({ consumerOf, produce }) => {
    await produce(['bad', 'good'])
    const lines = []
    const consumer = consumerOf()
    const errors = []
    await consumer.run(
      record => {
        lines.push(seen(record))
        if (lines.length === 6) void consumer.close()
        if (String(record.value) === 'bad') throw new Error('no')
      },
      { onError: error => errors.push(error.message) },
    )
    return [...lines.sort(), `${errors.length} errors`]
  },
  'a handler that takes longer than the lock': async ({ consumerOf, produce, configure }) => {
    await configure({ 'share.record.lock.duration.ms': '15000' })
    await produce(['slow'])
    const [first, second] = [consumerOf(), consumerOf()]
    const lines = []
    const work = async record => {
      lines.push(seen(record))
      await sleep(20_000)
    }
    const runs = [first.run(work), second.run(work)]
    await sleep(25_000)
    await Promise.all([first.close(), second.close()])
    await Promise.all(runs)
    return lines
  },
  'two members, each record once': async ({ consumerOf, produce }) => {
    const values = Array.from({ length: 500 }, (_, index) => `v${index}`)
    await produce(values)
    const consumers = [consumerOf(), consumerOf()]
    const counts = new Map()
    const work = record => {
      counts.set(String(record.value), (counts.get(String(record.value)) ?? 0) + 1)
      if (counts.size === values.length) for (const each of consumers) void each.close()
    }
    await Promise.all(consumers.map(each => each.run(work, { concurrency: 8 })))
    return [`${counts.size} records`, `at most ${Math.max(...counts.values())} times`]
  },
}

/** The outcome of each step on one broker. Each has a topic and a group of its own. */
async function runSteps(bootstrap) {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  const cluster = new Cluster(env, { bootstrap: parseAddresses(bootstrap) })
  await Promise.all([admin.connect(), producer.connect()])
  const run = async ([name, step], index) => {
    const topic = `${TOPIC}-${index}`
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false })
    const groupId = `workers-${index}`
    const consumerOf = () =>
      new ShareConsumer({ bootstrap, groupId, topics: [topic], startAt: 'earliest' })
    const produce = values => producer.send({ topic, messages: values.map(value => ({ value })) })
    const configure = settings => {
      const changes = Object.entries(settings).map(([name, value]) => ({ name, value }))
      return alterConfigs(cluster, { type: 'group', name: groupId }, changes)
    }
    const timeout = sleep(LONG_MS, ['no end'], { ref: false })
    const lines = await Promise.race([step({ consumerOf, produce, configure }), timeout])
    return [name, lines.join('\n')]
  }
  const results = await Promise.all(Object.entries(STEPS).map(run))
  await Promise.all([admin.disconnect(), producer.disconnect()])
  cluster.close()
  return new Map(results)
}

const directory = mkdtempSync(join(tmpdir(), 'weir-shares-'))
const brokers = new BenchBrokers(directory)
try {
  const sides = []
  for (const prepared of [await brokers.prepareWeir(), await brokers.prepareKafka()]) {
    if (prepared === null) process.exit(1)
    const broker = brokers.launch(prepared)
    await untilAnswering(env, broker)
    sides.push(await runSteps(broker.bootstrap))
    await broker.stop()
  }
  const [weir, kafka] = sides
  for (const [name, lines] of weir) {
    const isSame = lines === kafka.get(name)
    console.log(`${isSame ? 'same' : 'DIFFERENT'}: ${name}\n${lines.replaceAll(/^/gm, '  ')}`)
    if (isSame) continue
    console.log(`  Apache Kafka:\n${kafka.get(name).replaceAll(/^/gm, '  ')}`)
    process.exitCode = 1
  }
} finally {
  brokers.killAll()
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
}
process.exit()
