// What each view of lag shows while one of three nodes is down and its partition has no leader.
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import {
  Cluster,
  commitGroupOffsets,
  createTopics,
  Producer,
  parseAddresses,
  TransactionalProducer,
} from '@weir/client'
import { createNodeEnv } from '@weir/core/node'
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

const env = createNodeEnv({ log: { level: 'silent' } })
const probe = await env.net.listen({ host: '127.0.0.1', port: 0 }, () => undefined)
await probe.close()
const common = [
  `controller.quorum.voters=1@127.0.0.1:${probe.port}`,
  'share.coordinator.state.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
]
const listeners = `listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${probe.port}`
const broker = (id: number) =>
  startConsoleNode([...common, `node.id=${id}`, 'process.roles=broker'])
const nodes = await Promise.all([
  startConsoleNode([...common, 'node.id=1', listeners]),
  broker(2),
  broker(3),
])
const [first, second, third] = nodes
const running = new Set(nodes)
const cluster = new Cluster(env, { bootstrap: parseAddresses(first.address) ?? [] })
t.teardown(async () => {
  cluster.close()
  for (const node of [...running].reverse()) await node.stop()
})
await first.logIn()

async function weir(...words: string[]) {
  const io = memoryIo('', { WEIR_BOOTSTRAP: first.address })
  const code = await runCli([...words, '--timeout', '2s'], { io, version: '1' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

async function get(path: string, origin = first.origin) {
  const response = await fetch(`${origin}${path}`)
  return { status: response.status, text: await response.text() }
}

await until(async () => {
  await cluster.refreshMetadata([])
  return cluster.brokers.size === 3
})
await createTopics(cluster, [
  { name: 'orders', partitionCount: 3, replicationFactor: 1 },
  { name: 'paid', partitionCount: 1, replicationFactor: 3 },
])
await until(async () => (await cluster.topic('orders').catch(() => null)) !== null)
const { partitions } = await cluster.topic('orders')
const lost = partitions.find(({ leaderId }) => leaderId === 3)?.partitionIndex ?? -1
const places = [0, 1, 2].map(partition => ({ topic: 'orders', partition, offset: 0 }))

t.test('a lag that is only a transaction marker is named', async t => {
  const payer = new TransactionalProducer(cluster, { transactionalId: 'payer' })
  await payer.init()
  const records = [{ timestamp: Date.now(), key: null, value: 'x' }]
  await payer.send([{ topic: 'paid', partition: 0, records }])
  await payer.commit()
  const describeAt = async (offset: number) => {
    await commitGroupOffsets(cluster, 'ledger', [{ topic: 'paid', partition: 0, offset }])
    return (await weir('groups', 'describe', 'ledger')).out
  }
  await until(async () => /Lag:? +2 records/.test(await describeAt(0)))
  t.notMatch(await describeAt(0), /markers/)
  t.match(await describeAt(1), /only transaction markers remain in paid-0/)
})

t.test('a partition without a leader', async t => {
  const options = { bootstrap: first.address, groupId: 'jobs', topics: ['orders'], prefetch: 0 }
  const worker = new ShareConsumer({ ...options, startAt: 'earliest' })
  const producer = new Producer(cluster)
  const send = () =>
    Promise.all(
      places.map(({ topic, partition }) =>
        producer.send({ topic, partition, key: null, value: 'x' }),
      ),
    )
  await send()
  for (const _ of places) await (await worker.next())?.accept()
  await worker.close()
  await send()
  await commitGroupOffsets(cluster, 'shop', places)
  running.delete(third)
  await third.stop()
  await until(async () => {
    await cluster.retry(() => cluster.refreshMetadata(['orders']))
    return cluster.cachedTopic('orders')?.partitions[lost]?.leaderId === -1
  })
  await until(async () => (await first.ask('GET', 'groups/shop')).status === 200)
  const gap = `orders-${lost} (LEADER_NOT_AVAILABLE)`
  const group = `/v3/clusters/${cluster.clusterId}/consumer-groups/shop`
  const [lags, summary, other, text, json, shared, queues, queuesJson] = await Promise.all([
    get(`${group}/lags`),
    get(`${group}/lag-summary`),
    get(`${group}/lags/orders/partitions/${(lost + 1) % 3}`),
    weir('groups', 'describe', 'shop'),
    weir('groups', 'describe', 'shop', '--json'),
    weir('groups', 'describe', 'jobs'),
    weir('queues', 'list'),
    weir('queues', 'list', '--json'),
  ])
  for (const each of [lags, summary]) {
    t.match(each, { status: 503, text: `${gap}; the total lag is at least 4` })
  }
  t.match(other, { status: 200, text: '"lag":2' })
  t.match(text, { code: 0, out: 'at least 4 records' })
  t.match(text.out, gap)
  t.match(JSON.parse(json.out), [{ lag: 4, isLagComplete: false }])
  t.match(shared, { code: 0, out: 'at least 2 records' })
  t.match(shared.out, gap)
  t.match(queues, { code: 0, out: /jobs +orders +at least 2/, err: gap })
  const [row] = JSON.parse(queuesJson.out)
  t.equal(row.waiting, null)
  t.match(row, { atLeast: { waiting: 2 }, gaps: [{ topic: 'orders', partition: lost }] })

  const page = (await first.ask('GET', 'groups/shop')).body
  t.same([page.unknownPartitions, page.records], [[`orders/${lost}`], 4])
  t.match((await first.ask('GET', 'queues')).body, { queues: [{ silentPartitions: 1 }] })
  const pages = await Promise.all([first, second].map(({ origin }) => get('/metrics', origin)))
  const metrics = pages.map(each => each.text).join('')
  t.match(metrics, /^weir_group_lag_unknown_partitions\{group="shop",topic="orders"\} [12]$/m)
})
