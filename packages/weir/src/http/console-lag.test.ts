// What the console says about lag, rates and retention, checked against what then happens.
// Each test has a node of its own, whose clock it moves forward.

import { Cluster, commitGroupOffsets, GroupConsumer, parseAddresses } from '@weir/client'
import t, { type Test } from 'tap'
import { startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

const HOUR_MS = 3_600_000
const STEP_SECONDS = 5

async function startShop(t: Test, settings: Record<string, string> = {}) {
  const node = await startConsoleNode([
    'log.retention.check.interval.ms=50',
    'log.initial.task.delay.ms=0',
  ])
  await node.logIn()
  const { ask, env } = node
  const cluster = new Cluster(env, { bootstrap: parseAddresses(node.address) ?? [] })
  const member = new GroupConsumer(cluster, { groupId: 'shop', topics: ['orders'] })
  t.teardown(async () => {
    await member.close()
    cluster.close()
    await node.stop()
  })
  await ask('POST', 'topics', { name: 'orders', partitions: 1, settings })
  const at = { end: 0, committed: 0 }
  const group = async () => (await ask('GET', 'groups/shop')).body
  const produce = async (count: number, ageMs = 0) => {
    const record = { value: 'x', timeMs: env.clock.nowMs() - ageMs }
    if (count > 0)
      await ask('POST', 'topics/orders/records', { records: Array(count).fill(record) })
    at.end += count
  }
  const place = () => [{ topic: 'orders', partition: 0, offset: at.committed }]
  return {
    ...node,
    group,
    produce,
    findings: async () => (await ask('GET', 'overview')).body.findings,
    async commit(offset: number) {
      at.committed = offset
      await commitGroupOffsets(cluster, 'shop', place())
    },
    join: () =>
      until(async () => {
        await member.poll(50)
        return (await group()).partitions?.[0]?.member != null
      }),
    /** Producers and the member work at these rates, and the member commits every five seconds. */
    async run(seconds: number, producedPerSecond: number, consumedPerSecond: number) {
      for (let passed = 0; passed < seconds; passed += STEP_SECONDS) {
        node.skipTime(STEP_SECONDS * 1_000)
        await produce(producedPerSecond * STEP_SECONDS, 2_500)
        at.committed = Math.min(at.end, at.committed + consumedPerSecond * STEP_SECONDS)
        await member.commitAt(place())
      }
    },
  }
}

const isNear = (value: number, wanted: number) => Math.abs(value - wanted) <= wanted * 0.25

t.test('a group catches up when the console said it would', async t => {
  const shop = await startShop(t)
  await shop.join()
  await shop.run(120, 15, 5)
  t.match(await shop.group(), { status: 'falling behind', caughtUpMs: null, summary: /growing/ })
  await shop.run(60, 5, 5)
  t.match(await shop.group(), { records: 1_200, summary: /stays about the same/ })
  await shop.run(60, 0, 5)
  const { status, summary, caughtUpMs, records } = await shop.group()
  t.same([status, records], ['catching up', 900])
  t.match(summary, /producers add 0 records\/s.*catches up in about 3 minutes/)
  const leftMs = caughtUpMs - shop.env.clock.nowMs()
  await shop.run(175, 0, 5)
  t.equal((await shop.group()).records, 25)
  await shop.run(5, 0, 5)
  t.match(await shop.group(), { records: 0, summary: /no records left/ })
  t.ok(isNear(leftMs, 180_000), `it took 180 s, and ${leftMs} ms were announced`)

  const history = (await shop.ask('GET', `groups/shop/history?rangeMs=${HOUR_MS}`)).body
  t.ok(history.timeMs.at(-1) - history.timeMs[0] <= HOUR_MS / 4, 'the range fits the commits')
  t.ok(isNear(Math.max(...history.records), 1_200), 'the chart shows the highest lag')
})

t.test('a slow group without producers has an end, and a stuck one is stalled', async t => {
  const shop = await startShop(t)
  await shop.produce(30)
  await shop.join()
  for (let round = 0; round < 4; round++) {
    await shop.run(35, 0, 0)
    await shop.run(5, 0, 0.2)
  }
  t.match(await shop.group(), { status: 'catching up', caughtUpMs: Number })
  await shop.run(60, 0, 0)
  t.not((await shop.group()).status, 'stalled')
  await shop.run(260, 0, 0)
  t.match(await shop.group(), { status: 'stalled', caughtUpMs: null })
  t.match(await shop.findings(), [{ text: /shop is stalled/ }])
})

t.test('a group without members is on the Overview, since its last commit', async t => {
  const shop = await startShop(t)
  await shop.produce(40, 9 * HOUR_MS)
  const beforeMs = shop.env.clock.nowMs()
  await shop.commit(10)
  shop.skipTime(HOUR_MS)
  t.match(await shop.group(), { summary: /no members and a lag of 30 records.*60 minutes ago/ })
  const [finding] = await shop.findings()
  t.match(finding, { text: /no members and is 30 records \(10 hours\) behind on orders/ })
  t.ok(finding.sinceMs >= beforeMs && finding.sinceMs < beforeMs + HOUR_MS)
})

t.test('retention deletes the announced records at the announced time', async t => {
  const shop = await startShop(t, { 'retention.ms': String(4 * HOUR_MS) })
  // The old records share a segment with newer ones, which keep them for three hours.
  await shop.produce(300, 3.5 * HOUR_MS)
  await shop.produce(200, HOUR_MS)
  await shop.commit(100)
  const text = /^In 3 hours, retention can delete 400 records that group shop has not consumed/
  t.match(await shop.findings(), [{ level: 'bad', text }])
  const { lossMs } = await shop.group()
  shop.skipTime(lossMs - shop.env.clock.nowMs() - 10 * 60_000)
  await shop.node.services.replicaManager
    .getPartition('orders', 0)
    ?.log.applyRetention(shop.env.clock.nowMs())
  t.match(await shop.group(), { lostRecords: 0, records: 400 })
  shop.skipTime(10 * 60_000)
  await until(async () => (await shop.group()).lostRecords === 400)
  t.match(await shop.findings(), [{ text: /shop has lost 400 records/ }])
  const reset = await shop.ask('POST', 'groups/shop/offsets?dryRun=1', { to: 'start' })
  t.match(reset.body, { skippedRecords: 0, partitions: [{ from: '100', to: '500', lag: 0 }] })
})

t.test('the preview of a reset and of a purge is what then happens', async t => {
  const shop = await startShop(t)
  await shop.produce(50)
  await shop.commit(40)
  for (const offset of [7, 9_999]) {
    const body = { to: 'offset', topic: 'orders', partition: 0, offset }
    const [plan] = (await shop.ask('POST', 'groups/shop/offsets?dryRun=1', body)).body.partitions
    await shop.ask('POST', 'groups/shop/offsets', body)
    t.match((await shop.group()).partitions, [{ committed: plan.to, records: plan.lag }])
  }
  const { records } = (await shop.ask('POST', 'topics/orders/purge?dryRun=1')).body
  await shop.ask('POST', 'topics/orders/purge')
  t.equal((await shop.group()).partitions[0].start, String(records))
})

t.test('the first response does not claim a rate of 0', async t => {
  const shop = await startShop(t)
  t.equal((await shop.ask('GET', 'topics/orders')).body.isMeasured, false)
  t.same((await shop.ask('GET', 'topics')).body.isMeasured[1], false)
})
