// The ten tasks of the web console in a browser, with their clicks and times.
import { execFileSync } from 'node:child_process'
import { chromium } from 'playwright-core'

const now = () => performance.now()

/** Runs in the page: milliseconds from each letter until the new rows have their places. */
async function timeFilter() {
  const input = document.querySelector('main input[type=search]')
  const { set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')
  const times = []
  for (let length = 0; length < 60; length++) {
    await new Promise(resolve => setTimeout(resolve, 50))
    const startedMs = performance.now()
    set.call(input, 'mobile.state'.slice(0, length % 12))
    input.dispatchEvent(new Event('input', { bubbles: true }))
    await new Promise(resolve => {
      const { port1, port2 } = new MessageChannel()
      port1.onmessage = resolve
      port2.postMessage(null)
    })
    document.body.getBoundingClientRect()
    times.push(performance.now() - startedMs)
  }
  return times
}

export async function measureTasks(url) {
  const browser = await chromium.launch({
    executablePath:
      process.env['WEIR_CHROMIUM'] ??
      execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim(),
    args: ['--no-sandbox'],
  })
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
  await page.goto(url)
  await page.getByText('operator').waitFor()
  const home = new URL('/', url).href
  let clicks = 0
  let lastMs = 0
  const step = async action => {
    clicks++
    lastMs = now()
    await action()
  }
  const find = text =>
    step(async () => {
      await page.keyboard.press('/')
      await page.keyboard.type(text)
      lastMs = now()
      await page.keyboard.press('Enter')
    })
  const press = (role, name) => step(() => page.getByRole(role, { name }).first().click())
  const task = async (title, steps, seen) => {
    await page.goto(home)
    await page.locator('h1').first().waitFor()
    clicks = 0
    const startedMs = now()
    if (steps === null) {
      lastMs = now()
      await page.goto(home)
    } else await steps()
    await seen().waitFor()
    const answer = Math.round(now() - lastMs)
    console.log(
      `${title} | ${clicks} | ${answer} ms | ${((now() - startedMs) / 1_000).toFixed(1)} s in all`,
    )
  }
  console.log('task | clicks | until the answer | the whole task')
  await task('1 is anything wrong', null, () => page.locator('.findings li').first())
  await task(
    '2 newest records',
    () => find('payments'),
    () => page.locator('.records .line').first(),
  )
  await task(
    '3 find a record',
    async () => {
      await find('orders')
      const box = page.getByLabel('Filter records')
      await box.waitFor()
      await step(async () => {
        await box.fill('value.id = 19123')
        await page.keyboard.press('Enter')
      })
    },
    () => page.getByText('order-19123', { exact: true }),
  )
  await task(
    '4 is a consumer behind',
    () => find('billing'),
    () => page.getByText('No members').first(),
  )
  await task(
    '5 reset offsets',
    async () => {
      await find('billing')
      await press('button', 'Reset offsets')
      await step(() => page.getByLabel('Reset to').selectOption('start'))
      await page.getByText('will be consumed again').waitFor()
      await press('button', 'Apply')
    },
    () => page.getByText('billing were reset'),
  )
  await page.goto(`${home}topics/orders`)
  await page.locator('.records .line').first().waitFor()
  clicks = 0
  const sendMs = now()
  await step(() => page.locator('.records .line').first().click())
  await press('button', 'Produce again')
  await step(() => page.getByRole('button', { name: 'Produce', exact: true }).click())
  await page.getByText('Produced to orders').waitFor()
  console.log(
    `6 send a record again | ${clicks} | ${Math.round(now() - lastMs)} ms | ${((now() - sendMs) / 1_000).toFixed(1)} s in all`,
  )
  await task(
    '7 redrive dead letters',
    async () => {
      await press('link', 'Dead letters')
      await press('link', 'orders-dlq')
      await step(() => page.getByLabel('timeout after').check())
      await step(() => page.getByRole('button', { name: 'Redrive 8' }).click())
    },
    () => page.getByText('8 of 8 records redriven'),
  )
  await task(
    '8 create a topic',
    async () => {
      await press('link', 'Topics')
      await press('button', 'New topic')
      await page.getByLabel('Name', { exact: true }).fill('refunds')
      await press('button', 'Create')
    },
    () => page.getByText('refunds has no records'),
  )
  await task(
    '9 who uses a topic',
    async () => {
      await find('orders')
      await page.getByRole('navigation', { name: 'About the topic' }).waitFor()
      await step(() => page.locator('.tabs a', { hasText: 'Clients' }).click())
    },
    () => page.getByText('shipping-1'),
  )
  await page.goto(`${home}topics/orders/0/100`)
  clicks = 0
  await press('button', 'Copy link')
  await page.getByText('Link copied').waitFor()
  console.log(`10 show it to a colleague | ${clicks} | ${Math.round(now() - lastMs)} ms |`)
  await page.goto(`${home}topics`)
  await page.locator('.topics [data-row]').first().waitFor()
  const times = await page.evaluate(timeFilter)
  times.sort((a, b) => a - b)
  const [quickest, median] = [times[0], times[times.length >> 1]]
  console.log(
    `filter of all topics, a letter: median ${median.toFixed(1)} ms, quickest ${quickest.toFixed(1)} ms`,
  )
  await browser.close()
}
