// `weir transactions`, the doctor and kafka-transactions against a node in this process.
import { Cluster, commitGroupOffsets, TransactionalProducer } from '@weir/client'
import { createNodeEnv } from '@weir/core/node'
import kafkajs from 'kafkajs'
import t from 'tap'
import { type Answer, startCliNode } from '../testing/cli-node.ts'

const { Kafka, logLevel } = kafkajs
const HOUR_MS = 3_600_000
/** An error that is none: the client takes the partition for added. */
const NO_ERROR = 'NONE' as 'UNKNOWN_SERVER_ERROR'

const node = await startCliNode()
const { ok, run, weir } = node
t.teardown(() => node.stop())
await ok('topics', 'create', 't', '-p', '1')

async function tool(...words: string[]): Promise<Answer> {
  return await node.tool('kafka-transactions', words)
}

async function newProducer(transactionalId: string) {
  const kafka = new Kafka({ brokers: [weir.bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  return producer
}

t.test('an open transaction is listed, described and taken from its producer', async t => {
  const producer = await newProducer('billing')
  const transaction = await producer.transaction()
  await transaction.send({ topic: 't', messages: [{ value: 'v' }] })
  const committed = [
    'consume',
    't',
    '--from',
    'earliest',
    '--isolation',
    'read_committed',
    '--exit',
  ]
  t.equal(await ok(...committed), '', 'its records are behind the end for such a reader')
  t.equal(await ok(...committed, '--group', 'g'), '')
  t.match(await ok('transactions', 'list', '--state', 'Ongoing'), /billing +Ongoing +\d+ +1\n/)
  t.match(await run(['transactions', 'list', '--older-than', '1h']), { out: '' })
  t.match(await ok('transactions', 'describe', 'billing'), /State: +Ongoing\n.*Partitions: +t-0\n/s)
  t.match(await run(['transactions', 'describe', 'nobody']), { code: 1, err: /'nobody'/ })
  t.match(await tool('list'), {
    code: 0,
    out: /^TransactionalId\tCoordinator\t.*\nbilling {8}\t1 /,
  })
  t.match(await tool('describe', '--transactional-id', 'billing'), { out: /\tt-0 +\t\n$/ })
  t.match(await tool('describe', '--transactional-id', 'nobody'), {
    code: 1,
    err: /could not be found/,
  })
  t.match(await run(['transactions', 'abort', 'billing']), { code: 1, err: /Add --yes/ })
  t.match(await ok('transactions', 'abort', 'billing', '--yes'), /Fenced the producer of billing/)
  await t.rejects(transaction.commit())
  t.match(await ok('transactions', 'describe', 'billing'), /State: +Empty/)
  await producer.disconnect()
})

t.test('kafka-producer-perf-test writes in transactions', async t => {
  const words = ['--topic', 't', '--num-records', '60', '--record-size', '9', '--throughput', '200']
  const perf = async (...more: string[]) =>
    await node.tool('kafka-producer-perf-test', [...words, ...more])
  const timed = await perf('--transactional-id', 'perf', '--transaction-duration-ms', '50')
  t.match(timed, { code: 0, out: /^60 records sent, /, err: '' })
  const named = await perf('--command-property', 'transactional.id=perf', 'compression.type=lz4')
  t.match(named, { code: 0, out: /^60 records sent, /, err: '' })
  t.match(await ok('transactions', 'describe', 'perf'), /State: +CompleteCommit/)
  const read = ['consume', 't', '--from', 'earliest', '--isolation', 'read_committed', '--exit']
  t.equal((await ok(...read)).match(/[A-Z]{9}/g)?.length, 120)
  t.match(await perf('--transaction-duration-ms', '0'), { code: 1, err: /greater than zero/ })
  const weak = await perf('--transactional-id', 'perf', '--command-property', 'acks=1')
  t.match(weak, { code: 1, err: /Must set acks to all/ })
  weir.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { times: 1 })
  t.match(await perf('--transactional-id', 'perf'), { code: 1, err: /TopicAuthorizationFailed/ })
  t.match(await ok('transactions', 'describe', 'perf'), /State: +CompleteAbort/)
})

/** A record of an hour ago, in a transaction whose coordinator does not know of the partition. */
async function hang(transactionalId: string): Promise<void> {
  await ok('configs', 'set', 'broker', 'transaction.partition.verification.enable=false')
  const producer = await newProducer(transactionalId)
  weir.faults.fail('AddPartitionsToTxn', NO_ERROR, { times: 1 })
  const transaction = await producer.transaction()
  const timestamp = String(Date.now() - HOUR_MS)
  await transaction.send({ topic: 't', messages: [{ value: 'v', timestamp }] })
  await producer.disconnect()
}

t.test('a hanging transaction is found, and ended by the command that is named', async t => {
  t.equal((await run(['transactions', 'find-hanging'])).code, 0)
  await hang('lost-1')
  const found = await run(['transactions', 'find-hanging'])
  const command = / {2}weir (transactions abort --partition t:0 --start-offset \d+)\n/
  t.match(found, { code: 1, out: command })
  const [, words = ''] = command.exec(found.out) ?? []
  t.match(await run(['doctor']), { code: 1, out: new RegExp(words) })
  t.match(await tool('find-hanging', '--topic', 't'), { code: 0, out: /\nt {4}\t0 {8}\t\d+ / })
  t.match(await tool('find-hanging'), { code: 1, err: /requires either --topic or --broker-id/ })
  t.match(await ok(...words.split(' '), '--yes'), /Aborted the transaction/)
  t.equal((await run(['transactions', 'find-hanging', 't'])).code, 0)
  const described = await tool('describe-producers', '--topic', 't', '--partition', '0')
  t.match(described.out, /None {25}\t$/m)
})

t.test('the drop-in ends a hanging transaction, too', async t => {
  await hang('lost-2')
  const { out } = await tool('find-hanging', '--topic', 't')
  const offset = out.split('\n')[1]?.split('\t')[5]?.trim() ?? ''
  const place = ['--topic', 't', '--partition', '0']
  const wrong = await tool('abort', ...place, '--start-offset', '99999')
  t.match(wrong, { code: 1, err: /Could not find any open transactions starting at offset 99999/ })
  t.match(await tool('abort', ...place, '--start-offset', offset), { code: 0, out: '', err: '' })
  t.equal((await tool('find-hanging', '--topic', 't')).out.split('\n').length, 2)
  t.match(await tool('abort', ...place), { code: 1, err: /must be identified either with/ })
})

async function withClient(use: (cluster: Cluster) => Promise<void>): Promise<void> {
  const env = createNodeEnv({ log: { level: 'silent' } })
  const cluster = new Cluster(env, { bootstrap: [{ host: weir.host, port: weir.port }] })
  try {
    await use(cluster)
  } finally {
    cluster.close()
    await env.workers.close()
  }
}

t.test('a group is described while a transaction holds new offsets for it', async t => {
  await withClient(async cluster => {
    await commitGroupOffsets(cluster, 'copies', [{ topic: 't', partition: 0, offset: 1 }])
    const producer = new TransactionalProducer(cluster, { transactionalId: 'copying' })
    await producer.sendOffsets('copies', [{ topic: 't', partition: 0, offset: 2 }])
    const described = await run(['groups', 'describe', 'copies', '--timeout', '1s', '--json'])
    t.match(described, { code: 0, err: '' })
    const words = ['--describe', '--group', 'copies', '--timeout', '1000']
    t.match(await node.tool('kafka-consumer-groups', words), { code: 0, out: /copies +t +0 +1 / })
    await producer.abort()
  })
})

for (const transactionVersion of [1, 2] as const) {
  t.test(`a producer of version ${transactionVersion} goes on after init and aborts`, async () => {
    await withClient(async cluster => {
      const transactionalId = `anew-${transactionVersion}`
      const producer = new TransactionalProducer(cluster, { transactionalId, transactionVersion })
      const records = [{ key: null, value: 'v', timestamp: Date.now() }]
      const batch = { topic: 't', partition: 0, records }
      await producer.send([batch])
      await producer.init()
      await producer.commit()
      await producer.send([batch])
      await producer.commit()
      await producer.abort()
      const api = transactionVersion === 1 ? 'AddPartitionsToTxn' : 'Produce'
      weir.faults.fail(api, 'TOPIC_AUTHORIZATION_FAILED', { times: 1 })
      const refusal = await producer.send([batch]).catch((error: unknown) => error)
      t.match(refusal, { errorName: 'TOPIC_AUTHORIZATION_FAILED' })
      await producer.abort()
      await producer.send([batch])
      await producer.commit()
    })
  })
}
