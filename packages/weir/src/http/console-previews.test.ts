// Previews of retention changes, and offset resets that wait for the members of a group.
import {
  Cluster,
  commitGroupOffsets,
  GroupConsumer,
  Producer,
  parseAddresses,
  TransactionalProducer,
} from '@weir/client'
import t from 'tap'
import { hitsOf, startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

const node = await startConsoleNode([
  'log.retention.check.interval.ms=100',
  'log.initial.task.delay.ms=0',
])
await node.logIn()
const { ask } = node
t.teardown(() => node.stop())

async function createTopic(name: string, settings: Record<string, string>): Promise<void> {
  await ask('POST', 'topics', { name, partitions: 1, settings })
  const timeMs = Date.now() - 3_600_000
  const records = Array.from({ length: 500 }, (_, index) => ({
    key: `${index}`,
    value: 'x',
    timeMs,
  }))
  await ask('POST', `topics/${name}/records`, { records })
}

const preview = async (name: string, settings: Record<string, string | null>) =>
  (await ask('PATCH', `topics/${name}?dryRun=1`, { settings })).body

t.test('the preview counts what retention then deletes', async t => {
  await createTopic('old', {})
  t.match(await preview('old', { 'retention.ms': '7200000' }), { deletedRecords: 0 })
  t.match(await preview('old', { 'cleanup.policy': 'compact' }), { effects: [/compaction/] })
  const settings = { 'retention.ms': '60000' }
  const { deletedBytes, deletedRecords } = await preview('old', settings)
  t.equal(deletedRecords, 500)
  t.ok(deletedBytes > 500)
  await ask('PATCH', 'topics/old', { settings })
  await until(async () => hitsOf((await ask('GET', 'topics/old/records')).body).length === 0)
})

t.test('the preview follows cleanup.policy, also back to its default', async t => {
  await createTopic('kept', { 'cleanup.policy': 'compact', 'retention.ms': '60000' })
  t.match(await preview('kept', { 'retention.ms': '1' }), { deletedRecords: 0 })
  t.match(await preview('kept', { 'cleanup.policy': null }), { deletedRecords: 500 })
})

t.test('a waiting reset is listed with its deadline until it is cancelled', async t => {
  await createTopic('orders', {})
  const cluster = new Cluster(node.env, { bootstrap: parseAddresses(node.address) ?? [] })
  await commitGroupOffsets(cluster, 'shop', [{ topic: 'orders', partition: 0, offset: 500 }])
  const member = new GroupConsumer(cluster, { groupId: 'shop', topics: ['orders'] })
  const group = async () => (await ask('GET', 'groups/shop')).body
  await until(async () => {
    await member.poll(50)
    return (await group()).members === 1
  })
  const newest = async () => (await ask('GET', 'changes')).body.changes[0].what
  const { body } = await ask('POST', 'groups/shop/offsets', { to: 'start', whenEmpty: true })
  t.match(await group(), { waitingUntilMs: body.untilMs, droppedMove: null })
  t.match(await newest(), /500 records to consume again.*waits until 20/)
  await ask('DELETE', 'groups/shop/offsets')
  t.match(await group(), { waitingMove: null, droppedMove: null })
  t.match(await newest(), /^cancelled the waiting offset reset/)

  // The journal as a node leaves it that stops while a reset waits.
  const change = {
    what: 'asked to reset',
    undo: null,
    waitingReset: { group: 'left', isWaiting: true },
  }
  const own = new Cluster(node.node.ownClient.env, { bootstrap: [node.node.ownClient.bootstrap] })
  await new Producer(own).send({ topic: '_weir_changes', key: 'k', value: JSON.stringify(change) })
  await commitGroupOffsets(cluster, 'left', [{ topic: 'orders', partition: 0, offset: 1 }])
  t.match((await ask('GET', 'groups/left')).body, { droppedMove: 'asked to reset' })
  await member.close()
  own.close()
  cluster.close()
})

t.test('a loss is first on the Overview, and a marker is no unread record', async t => {
  const cluster = new Cluster(node.env, { bootstrap: parseAddresses(node.address) ?? [] })
  t.teardown(() => cluster.close())
  await createTopic('purged', {})
  await commitGroupOffsets(cluster, 'late', [{ topic: 'purged', partition: 0, offset: 100 }])
  await ask('POST', 'topics/purged/purge')
  t.match((await ask('GET', 'overview')).body.findings[0], { text: /late has lost 400 records/ })

  const producer = new TransactionalProducer(cluster, { transactionalId: 'payer' })
  await producer.init()
  const records = [{ timestamp: Date.now(), key: null, value: 'x' }]
  await producer.send([{ topic: 'purged', partition: 0, records }])
  await producer.commit()
  await commitGroupOffsets(cluster, 'late', [{ topic: 'purged', partition: 0, offset: 501 }])
  const group = async () => (await ask('GET', 'groups/late')).body
  await until(async () => (await group()).partitions[0].end === '502')
  t.match(await group(), { records: 0, behindMs: 0, status: 'caught up' })
})
