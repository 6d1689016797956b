// weir queues: create, list, peek, pause, purge, redrive and explain, against a node in this process.
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { startCliNode } from '../testing/cli-node.ts'
import { textOf, until } from '../testing/queue-kit.ts'

const node = await startCliNode()
const { ok, run } = node
t.teardown(() => node.stop())

function workerOf(groupId: string): ShareConsumer {
  const { bootstrap } = node.weir
  return new ShareConsumer({ bootstrap, groupId, topics: [groupId], prefetch: 0 })
}

t.test('a queue is made, looked into, paused, purged, and its dead letters go back', async t => {
  const made = await ok('queues', 'create', 'mails', '-p', '1', '-c', 'weir.share.fair.by=key')
  t.equal(made, 'Queue mails: topic mails, group mails, dead-letter topic dlq.mails\n')
  t.match(await run(['queues', 'list']), { err: /^No queue has had a consumer yet/ })
  t.match(await run(['queues', 'peek', 'mails']), { err: /when its first consumer joins/ })
  await ok('queues', 'pause', 'mails', '--tenant', 'c')
  await run(['produce', 'mails', '--key-separator', ':'], 'a:1\na:2\nb:3\na:4\n')
  const worker = workerOf('mails')
  const first = await worker.next()
  t.equal(textOf(first), '1')
  await first?.reject()
  t.equal(await ok('queues', 'peek', 'mails', '-n', '2', '-f', '%s '), '3 2 ')

  const listed = async () => JSON.parse(await ok('queues', 'list', 'mails', '--json'))[0]
  // Until the broker hears that the dead letter is in its topic, it counts there and here.
  await until(async () => (await listed()).setAside === 0)
  t.match(await listed(), { topic: 'mails', waiting: 3, held: 0, retrying: 0, dead: 1 })
  t.match(
    await ok('queues', 'list'),
    /^GROUP +TOPIC +WAITING +ACQUIRED.*\nmails +mails +3 +0 +0 +1 /,
  )
  const tenants = await ok('queues', 'list', 'mails', '--by', 'tenant')
  t.match(tenants, /\nmails +a +2 +0 +0\nmails +b +1 +0 +0\n$/)
  t.match(
    await ok('queues', 'explain', 'mails', '0', '0'),
    /settled[\s\S]*delivered +1[\s\S]*rejected/,
  )

  await Promise.all(['b', 'd'].map(tenant => ok('queues', 'pause', 'mails', '--tenant', tenant)))
  await ok('queues', 'resume', 'mails', '--tenant', 'd')
  const paused = await ok('configs', 'get', 'group/mails', 'weir.share.paused')
  t.match(paused, / c,b +group/, 'nobody undoes what others pause')
  const second = await worker.next()
  t.equal(textOf(second), '2', 'b is paused')
  await second?.accept()
  await ok('queues', 'pause', 'mails')
  const resumed = await run(['queues', 'resume', 'mails', '--tenant', 'b'])
  t.match(resumed, { code: 2, err: /the whole group mails is paused/ }, 'b does not go on')
  await ok('queues', 'resume', 'mails')
  t.equal(await ok('queues', 'purge', 'mails', '--key', 'b', '--yes'), 'Purged 1 record of mails\n')

  const planned = await ok('queues', 'redrive', 'mails')
  t.match(planned, /mails +Offset rejected by client\. +1\n/)
  t.equal(
    await ok('queues', 'redrive', 'mails', '--reason', 'REJECTED', '--execute'),
    'Sent 1 of 1 dead-letter records back\n',
  )
  t.match(await ok('queues', 'redrive', 'mails', '--execute'), /^Sent 0 of 0/)
  const rest = [await worker.next(), await worker.next()]
  t.same(rest.map(textOf), ['4', '1'])
  t.same(
    rest[1]?.headers.map(header => header.key),
    [],
  )
  await worker.close()
  t.match(await listed(), { dead: 0 })
  const explained = await ok('queues', 'explain', 'mails', '0', '0')
  t.match(explained, /rejected/, 'also when all workers have gone')
  await ok('queues', 'purge', 'mails', '--yes')
  t.match(await run(['queues', 'peek', 'mails']), { out: '', err: 'No records are waiting.\n' })
})

t.test('the records of a tenant are given up though no worker is there', async t => {
  await ok('queues', 'create', 'bills', '-p', '1', '-c', 'weir.share.fair.by=key')
  await run(['produce', 'bills', '--key-separator', ':'], 'a:1\nb:2\na:3\n')
  const worker = workerOf('bills')
  await (await worker.next())?.accept()
  await worker.close()
  const purged = await ok('queues', 'purge', 'bills', '--tenant', 'a', '--yes')
  t.equal(purged, 'Purged 1 record of bills\n')
})

t.test('large dead letters go back, too', async t => {
  await ok('queues', 'create', 'files', '-p', '1')
  const file = 'x'.repeat(600_000)
  await run(['produce', 'files'], `${file}1\n`)
  await run(['produce', 'files'], `${file}2\n`)
  const worker = workerOf('files')
  for (const _ of [1, 2]) await (await worker.next())?.reject()
  await until(async () => (await ok('queues', 'redrive', 'files')).includes(' 2\n'))
  t.equal(
    await ok('queues', 'redrive', 'files', '--execute'),
    'Sent 2 of 2 dead-letter records back\n',
  )
  t.same([textOf(await worker.next()).at(-1), textOf(await worker.next()).at(-1)], ['1', '2'])
  await worker.close()
})

t.test('dead letters go back with their headers, though those were not copied', async t => {
  await ok('queues', 'create', 'notes', '-p', '1', '-c', 'weir.share.dead.letter.headers=false')
  await run(['produce', 'notes', '--header', 'customer=acme'], 'hello\n')
  const worker = workerOf('notes')
  await (await worker.next())?.reject()
  await until(async () => (await ok('queues', 'redrive', 'notes')).includes(' 1\n'))
  await ok('queues', 'redrive', 'notes', '--execute')
  const again = await worker.next()
  t.equal(textOf(again), 'hello')
  t.match(again?.headers, [{ key: 'customer' }])
  await worker.close()
})

t.test('what cannot be done is said', async t => {
  await ok('topics', 'create', 'plain', '-p', '1')
  await run(['consume', 'plain', '--group', 'classic', '--exit'])
  t.match(await run(['queues', 'peek', 'nobody']), {
    code: 1,
    err: /group 'nobody' does not exist/,
  })
  t.match(await run(['queues', 'create', 'x', '-c', 'weir.share.ordr=key']), {
    code: 1,
    err: /did you mean 'weir.share.order'/,
  })
  t.match(await run(['queues', 'pause', 'mails', '--tenant', 'a,b']), {
    err: /cannot be written in/,
  })
  t.match(await run(['queues', 'redrive', 'mails', '--rate', '0']), {
    err: /--rate must be a number/,
  })
  t.match(await run(['queues', 'explain', 'plain', '0', '0']), { err: /no share group consumes/ })
})

t.test('the offsets of a queue can be reset before its first consumer joins', async t => {
  await ok('queues', 'create', 'fresh', '-p', '1')
  await run(['produce', 'fresh'], 'a\nb\n')
  await ok('groups', 'reset-offsets', 'fresh', 'fresh', '--to', '1', '--execute')
  const worker = workerOf('fresh')
  t.teardown(() => worker.close())
  t.equal(textOf(await worker.next()), 'b')
})

t.test('explain says when an offset is a dropped duplicate', async t => {
  const refused = await run(['queues', 'create', 'once', '-c', 'weir.dedup.by=key'])
  t.match(refused.err, /it is a topic setting/)
  await ok('queues', 'create', 'once', '-p', '1', '--replicas', '1')
  await ok('configs', 'set', 'topic/once', 'weir.dedup.by=key')
  await run(['produce', 'once', '--key-separator', ':'], 'a:1\na:2\nb:3\n')
  const worker = workerOf('once')
  t.teardown(() => worker.close())
  for (const text of ['1', '3']) {
    const record = await worker.next()
    t.equal(textOf(record), text)
    await record?.accept()
  }
  t.equal((await run(['queues', 'explain', 'once', '0', '0'])).err, '')
  const { out, err } = await run(['queues', 'explain', 'once', '0', '1'])
  t.equal(/delivered/.test(out), /has no record/.test(err), out)
})
