// The pages of the web console in a real browser: tasks with their clicks, hostile data, labels and contrast.
// One browser for all; without one the tests are skipped.

import { Cluster, commitGroupOffsets } from '@weir/client'
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { IN_BROWSER, launchBrowser, PATIENCE_MS, problemsOf } from '../testing/browser.ts'
import { type ConsoleNode, startConsoleNode } from '../testing/console-node.ts'

const HOSTILE = [
  '<img src=x onerror="document.title=1">',
  '=HYPERLINK("http://a")',
  'שלום \u202Egnp.exe',
  '{"a":"</script><script>document.title=1</script>","n":9007199254740993}',
]

async function fill({ ask, env, address, origin }: ConsoleNode): Promise<void> {
  for (const name of ['orders', 'payments', 'payments-retry']) {
    await ask('POST', 'topics', { name, partitions: name === 'orders' ? 3 : 1 })
  }
  const records = Array.from({ length: 300 }, (_, id) => ({
    key: `order-${id}`,
    value: JSON.stringify({ id, status: id === 7 ? 'failed' : 'paid' }),
  }))
  await ask('POST', 'topics/orders/records', { records })
  await ask('POST', 'topics/payments/records', {
    records: HOSTILE.map(value => ({ key: value, value })),
  })
  const [host = '', port = ''] = address.split(':')
  const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }], clientId: 'test' })
  for (const group of ['billing', HOSTILE[2] ?? '']) {
    await commitGroupOffsets(cluster, group, [{ topic: 'orders', partition: 0, offset: 50 }])
  }
  cluster.close()
  const headers = { 'content-type': 'application/json' }
  for (const schema of ['{"type":"string"}', '{"type":"string","doc":"a name"}']) {
    const body = JSON.stringify({ schema })
    await fetch(`${origin}/subjects/orders-key/versions`, { method: 'POST', headers, body })
  }
  const topics = ['payments']
  const worker = new ShareConsumer({
    bootstrap: address,
    groupId: 'mails',
    topics,
    startAt: 'earliest',
  })
  await (await worker.next())?.release()
  await worker.close()
}

/** Each page once, in one of the four combinations: axe-core takes a second for each. */
const VIEWS = [
  ['', 1280, 'light'],
  ['groups/billing', 360, 'dark'],
  ['topics', 1280, 'light'],
  ['topics/orders?tab=settings&all=1', 360, 'light'],
  ['topics/orders?where=failed', 360, 'dark'],
  ['queues/mails', 1280, 'dark'],
  ['schemas?subject=orders-key', 360, 'light'],
  ['access?operation=read&name=orders', 1280, 'dark'],
] as const

t.test('in a browser', IN_BROWSER, async t => {
  const console = await startConsoleNode(['weir.console.mask=*.status'])
  t.teardown(() => console.stop())
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } })
  context.setDefaultTimeout(PATIENCE_MS)
  const page = await context.newPage()
  const complaints: string[] = []
  page.on('console', message => {
    if (message.type() === 'error') complaints.push(message.text())
  })
  page.on('pageerror', error => complaints.push(error.message))
  const foreign: string[] = []
  page.on('request', request => {
    if (!request.url().startsWith(console.origin) && !request.url().startsWith('data:')) {
      foreign.push(request.url())
    }
  })

  await page.goto(console.loginUrl)
  await page.getByText('operator').waitFor()
  const csrfToken = await page.evaluate(async () => {
    const answer = await fetch('/api/me')
    return ((await answer.json()) as { csrfToken: string }).csrfToken
  })
  const cookies = (await context.cookies()).map(each => `${each.name}=${each.value}`).join('; ')
  await fill({
    ...console,
    ask: async (method, path, body) => {
      const headers = {
        'content-type': 'application/json',
        cookie: cookies,
        'x-weir-csrf': csrfToken,
      }
      const url = `${console.origin}/api/${path}`
      const response = await fetch(url, { method, headers, body: JSON.stringify(body) })
      return { status: response.status, body: await response.json() }
    },
  })

  await t.test('the newest records of a topic are one step away', async t => {
    await page.keyboard.press('/')
    await page.keyboard.type('order')
    await page.keyboard.press('Enter')
    await page.getByText('order-299').waitFor()
    t.match(page.url(), /\/topics\/orders$/)
  })

  await t.test('who does not see the box at the top hears what Enter will do', async () => {
    await page.keyboard.press('/')
    await page.keyboard.type('no such name')
    const box = page.getByRole('combobox', { expanded: true })
    const option = `#${await box.getAttribute('aria-activedescendant')}`
    await page.locator(option, { hasText: 'in the records' }).waitFor()
    await page.keyboard.press('Escape')
  })

  await t.test('one box finds a record, which has an address of its own', async t => {
    await page.getByLabel('Filter records').fill('value.status = failed')
    await page.keyboard.press('Enter')
    await page.getByText('order-7', { exact: true }).click()
    await page.getByText('1 found').waitFor()
    await page.getByRole('link', { name: 'Open record' }).click()
    await page.locator('.json-string', { hasText: 'failed' }).waitFor()
    t.match(page.url(), /\/topics\/orders\/\d\/\d+$/)
  })

  await t.test('a record is sent again, changed', async () => {
    await page.getByRole('button', { name: 'Produce again' }).click()
    await page.locator('textarea[name=value]').fill('{"id":7,"status":"paid at last"}')
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    await page.locator('.json-string', { hasText: 'paid at last' }).waitFor()
  })

  await t.test('a group is moved back, and the move undone', async () => {
    await page.keyboard.press('/')
    await page.keyboard.type('bill')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Reset offsets' }).click()
    await page.getByLabel('Reset to').selectOption('start')
    await page.getByText('50 records will be consumed again').waitFor()
    const apply = page.getByRole('button', { name: 'Apply' })
    let answer: (() => void) | null = null
    await page.route(/dryRun/, async route => {
      // The first one waits until the second has its answer.
      if (answer === null) {
        await new Promise<void>(resolve => {
          answer = resolve
        })
      }
      await route.continue()
    })
    const asked = page.waitForRequest(/dryRun/)
    await page.getByLabel('Reset to').selectOption('end')
    await page.locator('button:disabled', { hasText: 'Apply' }).waitFor()
    await asked
    await page.getByLabel('Reset to').selectOption('start')
    await page.getByText('50 records will be consumed again').waitFor()
    ;(answer as (() => void) | null)?.()
    await apply.click()
    await page.getByText('billing were reset').waitFor()
    await page.getByRole('link', { name: 'Changes' }).click()
    await page.getByRole('button', { name: 'Undo' }).first().click()
    await page.getByText('Undone: ').waitFor()
  })

  await t.test('a queue is two keys away, and paused', async () => {
    await page.keyboard.press('g')
    await page.keyboard.press('q')
    await page.getByRole('link', { name: 'mails' }).click()
    await page.getByRole('button', { name: 'Pause' }).click()
    await page.getByText('The queue is paused').waitFor()
  })

  await t.test('people’s text is text', async t => {
    await page.goto(`${console.origin}/topics/payments`)
    for (const text of HOSTILE) {
      await page.getByText(text.replace('\u202E', '⟨U+202E⟩'), { exact: true }).first().waitFor()
    }
    t.equal(await page.locator('.records img').count(), 0)
    await page.locator('.records .line').first().click()
    await page.locator('.json-number', { hasText: '9007199254740993' }).waitFor()
    await page.keyboard.press('Escape')
    await page.locator('.record').waitFor({ state: 'detached' })
    t.match(page.url(), /payments$/, 'Esc closes the record before it leaves the page')
    await page.goto(`${console.origin}/groups`)
    await page.getByText('⟨U+202E⟩').waitFor()
  })

  await t.test('a part of its name opens a topic, and is there after a step back', async t => {
    await page.goto(`${console.origin}/topics`)
    await page.getByLabel('Filter by name').fill('retry')
    await page.getByText(/^1 of/).waitFor()
    await page.keyboard.press('Enter')
    await page.getByText('payments-retry has no records').waitFor()
    await page.goBack()
    await page.getByText(/^1 of/).waitFor()
    t.match(page.url(), /\/topics\?q=retry$/)
  })

  await t.test('a topic is created with three fields', async t => {
    await page.getByRole('button', { name: 'New topic' }).click()
    await page.getByLabel('Name', { exact: true }).fill('refunds')
    await page.getByRole('button', { name: 'Create' }).click()
    await page.getByText('refunds has no records').waitFor()
    t.match(page.url(), /\/topics\/refunds$/)
  })

  /** As the page itself would. */
  const askAsPage = (method: string, path: string, body?: unknown) =>
    page.evaluate(
      async ([how, to, what]) => {
        const { csrfToken } = (await (await fetch('/api/me')).json()) as { csrfToken: string }
        const headers = { 'content-type': 'application/json', 'x-weir-csrf': csrfToken }
        const options = how === 'GET' ? {} : { method: how, headers, body: what }
        return (await (await fetch(`/api/${to}`, options)).json()) as {
          key: unknown
          headers: unknown
        }
      },
      [method, path, JSON.stringify(body ?? {})] as const,
    )

  await t.test('what nobody touched is sent again as it was', async t => {
    const headers = [
      ['trace', 'two\nlines'],
      ['trace', { base64: 'AP8=' }],
      ['a:b', ' with spaces '],
    ]
    await askAsPage('POST', 'topics', { name: 'traces', partitions: 1 })
    const value = '2026-01-02 10:00'
    await askAsPage('POST', 'topics/traces/records', {
      records: [{ key: 'two\nlines', value, headers }],
    })
    const before = await askAsPage('GET', 'topics/traces/0/0')
    await page.goto(`${console.origin}/topics/traces/0/0`)
    await page.locator('pre', { hasText: value }).waitFor()
    await page.getByRole('button', { name: 'Produce again' }).click()
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    await page.getByText('Produced to traces/0 at offset 1').waitFor()
    const after = await askAsPage('GET', 'topics/traces/0/1')
    t.same([after.key, after.headers], [before.key, before.headers])
  })

  await t.test('a long value is copied as a whole, and an export is of what is shown', async t => {
    await context.grantPermissions(['clipboard-read', 'clipboard-write'])
    await askAsPage('POST', 'topics/traces/records', {
      records: [{ value: 'x'.repeat(30_000) }],
    })
    await page.goto(`${console.origin}/topics/traces/0/2`)
    await page.getByText('Only the beginning of').waitFor()
    await page.getByRole('button', { name: 'Copy value' }).click()
    await page.getByText('Value copied').waitFor()
    const copied = await page.evaluate('navigator.clipboard.readText()')
    t.equal(String(copied).length, 30_000)
    const long = JSON.stringify({ text: 'x'.repeat(900_000) })
    await askAsPage('POST', 'topics/traces/records', { records: [{ value: long }] })
    await page.goto(`${console.origin}/topics/traces/0/3`)
    await page.getByRole('button', { name: 'Show all' }).click()
    await page.getByRole('button', { name: 'Formatted' }).waitFor()
    await page.goto(`${console.origin}/topics/traces?from=1h`)
    await page.getByText('Export', { exact: true }).click()
    const address = await page.getByRole('link', { name: 'CSV' }).getAttribute('href')
    t.match(address, /[?&]from=\d+/)
  })

  await t.test('a topic that is deleted is gone from its page', async t => {
    await page.goto(`${console.origin}/topics/refunds`)
    await page.getByLabel('Filter records').waitFor()
    await askAsPage('DELETE', 'topics/refunds', { name: 'refunds' })
    await page.getByRole('alert').waitFor()
    t.equal(await page.getByLabel('Filter records').count(), 0)
  })

  await t.test('an address that somebody typed wrong has a page, too', async () => {
    await page.goto(`${console.origin}/topics/100%`)
    await page.getByRole('heading', { name: '100%' }).waitFor()
  })

  await t.test('labels, contrast and width hold, light and dark', async t => {
    for (const [path, width, colorScheme] of VIEWS) {
      await page.setViewportSize({ width, height: 740 })
      await page.emulateMedia({ colorScheme })
      await page.goto(`${console.origin}/${path}`)
      await page.locator('[data-row], .stats, .note').first().waitFor({ state: 'attached' })
      const wide = await page.evaluate('document.documentElement.scrollWidth - innerWidth')
      t.ok(Number(wide) <= 0, `${path} at ${width} is ${wide} px too wide`)
      t.same(await problemsOf(page), [], `${path} at ${width}, ${colorScheme}`)
      const isInSight = 'getBoundingClientRect().right <= innerWidth'
      const tabs = `[...document.querySelectorAll('nav [aria-current]')]`
      t.ok(await page.evaluate(`${tabs}.every(each => each.${isInSight})`), `${path}: its tabs`)
      const notice = 'getComputedStyle(document.querySelector(".notice")).display'
      t.not(await page.evaluate(notice), 'none', 'screen readers know where news will be')
    }
  })

  await t.test(
    'who is not logged in reads, and is told why he may not change anything',
    async t => {
      const visitor = await (await browser.newContext()).newPage()
      await visitor.goto(`${console.origin}/topics/orders`)
      await visitor.getByText('order-299').waitFor()
      const send = visitor.getByRole('button', { name: 'Produce record' })
      t.equal(await send.getAttribute('aria-disabled'), 'true')
      // Playwright does not click what says that it is disabled; people do.
      await send.click({ force: true })
      await visitor.getByRole('status').getByText('Log in to make changes').waitFor()
      t.equal(await visitor.getByRole('dialog').count(), 0)
      await visitor.getByRole('button', { name: 'Log in' }).click()
      await visitor.getByLabel('Login code').waitFor()
      t.same(await problemsOf(visitor), [])
    },
  )

  await t.test('a step back brings back the question about access, too', async () => {
    await page.goto(`${console.origin}/access`)
    await page.getByLabel('Resource type').selectOption('group')
    await page.getByLabel('Resource name').fill('billing')
    await page.getByRole('button', { name: 'Check' }).click()
    await page.waitForURL(/type=group/)
    await page.goBack()
    const chosen = page.locator('[name=type] option:checked', { hasText: 'topic' })
    await chosen.waitFor({ state: 'attached' })
  })

  await t.test('a page says that its log-in has ended', async () => {
    ;(await console.webConsole.api()).addCode('again')
    const other = await (await browser.newContext()).newPage()
    await other.goto(`${console.origin}/changes?code=again`)
    await other.getByRole('button', { name: 'operator' }).waitFor()
    await other.context().clearCookies()
    await other.getByRole('button', { name: 'Undo' }).first().click()
    await other.getByRole('button', { name: 'Log in' }).waitFor()
  })

  await t.test('who logs out leaves nothing on the page that others may not see', async t => {
    await page.setViewportSize({ width: 1280, height: 740 })
    await page.goto(`${console.origin}/topics/orders`)
    await page.getByText('{"id":299,"status":"paid"}').waitFor()
    await page.getByRole('button', { name: 'operator' }).click()
    await page.getByRole('button', { name: 'Log in' }).waitFor()
    await page.getByText('{"id":299,"status":"•••"}').waitFor({ timeout: 20_000 })
    t.equal(await page.getByText('{"id":299,"status":"paid"}').count(), 0)
  })

  t.same(complaints, [])
  t.same(foreign, [])
})
