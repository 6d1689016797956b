// The record browser and the forms of the web console in a real browser.

import { Cluster, commitGroupOffsets, GroupConsumer, parseAddresses } from '@weir/client'
import t from 'tap'
import { IN_BROWSER, launchBrowser, PATIENCE_MS, problemsOf } from '../testing/browser.ts'
import { startConsoleNode } from '../testing/console-node.ts'
import { until } from '../testing/queue-kit.ts'

const START_MS = Date.UTC(2026, 0, 2, 10)

t.test('in a browser', IN_BROWSER, async t => {
  const node = await startConsoleNode(['log.retention.ms=-1'])
  const { ask, origin } = node
  const cluster = new Cluster(node.env, { bootstrap: parseAddresses(node.address) ?? [] })
  const browser = await launchBrowser()
  t.teardown(async () => {
    await browser.close()
    cluster.close()
    await node.stop()
  })
  await node.logIn()
  await ask('POST', 'topics', { name: 'orders', partitions: 2 })
  const records = Array.from({ length: 300 }, (_, id) => ({
    key: `order-${id}`,
    value:
      id === 5
        ? null
        : JSON.stringify({ note: 'x'.repeat(300), status: id === 7 ? 'fail(ed' : 'paid' }),
    partition: id % 2,
    timeMs: START_MS + id * 60_000,
  }))
  await ask('POST', 'topics/orders/records', { records })
  const context = await browser.newContext({ timezoneId: 'UTC' })
  context.setDefaultTimeout(PATIENCE_MS)
  const page = await context.newPage()
  ;(await node.webConsole.api()).addCode('forms')
  await page.goto(`${origin}/topics/orders?code=forms`)
  const click = (name: string) => page.getByRole('button', { name }).click()
  const firstKeyIs = (key: string) =>
    page.locator('.records .line:first-child').getByText(key, { exact: true }).waitFor()

  await t.test('records start at the newest, the oldest, an offset or a date', async t => {
    await firstKeyIs('order-299')
    t.same(await page.locator('.records th').allInnerTexts(), [
      'Timestamp',
      'Partition',
      'Offset',
      'Key',
      'Value',
    ])
    await page.getByLabel('Start at').selectOption('oldest')
    await firstKeyIs('order-0')
    await page.getByText('tombstone').waitFor()
    await click('Load newer records')
    await page.getByText('order-199').waitFor()
    await page.getByLabel('Start at').selectOption('offset')
    await page.getByLabel('First offset').fill('17')
    await click('Search')
    await firstKeyIs('order-34')
    await page.getByLabel('Start at').selectOption('time')
    await page.getByText('No matching records').waitFor()
    await page.getByLabel('From (local)').fill('2026-01-02T11:00')
    await click('Search')
    await firstKeyIs('order-60')
  })

  await t.test('a match is highlighted where the line has room for it', async t => {
    await page.goto(`${origin}/topics/orders?where=${encodeURIComponent('"fail(ed"')}`)
    t.equal(await page.locator('mark').innerText(), 'fail(ed')
    t.match(await page.locator('.r-value').innerText(), /^…/)
  })

  await t.test('a value that is not valid JSON gets a warning', async t => {
    await click('Produce record')
    await page.getByLabel('Value', { exact: true }).fill('{"a": 1,')
    await page.getByRole('button', { name: 'Produce anyway' }).waitFor()
    t.same(await problemsOf(page), [])
  })

  await t.test('a new topic has its errors at their fields, and takes durations', async t => {
    await page.goto(`${origin}/topics`)
    await click('New topic')
    await page.getByLabel('Name', { exact: true }).fill('prices')
    await page.getByLabel('Cleanup policy').selectOption('compact,delete')
    for (const [label, name, wrong, right] of [
      ['Name', 'name', 'no spaces', 'prices'],
      ['Replication factor', 'copies', '3', '1'],
      ['Retention time', 'retention.ms', 'a while', '11h'],
    ] as const) {
      await page.getByLabel(label, { exact: true }).fill(wrong)
      await click('Create topic')
      await page.locator(`[name="${name}"][aria-invalid=true]`).waitFor()
      await page.getByLabel(label, { exact: true }).fill(right)
    }
    await click('Create topic')
    await page.getByText('prices has no records').waitFor()
    const { cleanupCompact, retentionMs } = node.node.services.settings.topicConfig('prices')
    t.same([cleanupCompact, retentionMs], [true, 11 * 3_600_000])
  })

  await t.test('one partition is reset to an offset, and a pending reset is cancelled', async t => {
    const offsets = [0, 1].map(partition => ({ topic: 'orders', partition, offset: 100 }))
    await commitGroupOffsets(cluster, 'shop', offsets)
    const group = async () => (await ask('GET', 'groups/shop')).body
    await page.goto(`${origin}/groups/shop`)
    await click('Reset offsets')
    await page.getByLabel('Partitions').selectOption('orders/1')
    await page.getByLabel('Reset to').selectOption('offset')
    await page.getByLabel('Offset', { exact: true }).fill('42')
    await page.getByText('58 records will be consumed again').waitFor()
    t.same(await page.locator('dialog td').allInnerTexts(), ['orders/1', '100', '42', '108'])
    t.same(await problemsOf(page), [])
    await click('Apply')
    await page.getByText('were reset').waitFor()
    t.match((await group()).partitions, [{ committed: '100' }, { committed: '42' }])

    const member = new GroupConsumer(cluster, { groupId: 'shop', topics: ['orders'] })
    await until(async () => {
      await member.poll(50)
      return (await group()).members === 1
    })
    await click('Reset offsets')
    await click('Apply when the group is empty')
    await click('Cancel reset')
    await until(async () => (await group()).waitingMove === null)
    await member.close()
  })

  await t.test('a missing topic has only the reason and a way back', async t => {
    await page.goto(`${origin}/topics/nothing`)
    await page.getByRole('link', { name: 'Back to Topics' }).waitFor()
    t.equal(await page.locator('main button, .tabs').count(), 0)
  })

  await t.test("text follows the browser's size setting", async t => {
    await page.goto(origin)
    await page.locator('.stats').waitFor()
    const size = () => page.evaluate('getComputedStyle(document.querySelector("dt")).fontSize')
    t.equal(await size(), '13px')
    const session = await context.newCDPSession(page)
    await session.send('Page.setFontSizes', { fontSizes: { standard: 32, fixed: 26 } })
    await until(async () => (await size()) === '26px')
    t.equal(await page.evaluate('document.documentElement.scrollWidth - innerWidth'), 0)
  })
})
