// `node scripts/console/picture.mjs`: makes the picture of the web console in the README, docs/console.png,
// from a node with made-up data, so that it never goes stale. Needs Chromium (WEIR_CHROMIUM, or from PATH).
// `--port N` takes ports from N on.
import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { chromium } from 'playwright-core'
import { prepare, ROOT } from '../prepare.mjs'
import { commitAt, fillShop, startReader, startWriter } from './demo-data.mjs'
import { startDemo } from './demo-node.mjs'

const PICTURE = join(ROOT, 'docs', 'console.png')
const MAX_BYTES = 200_000
const VIEW = { width: 1180, height: 480 }
/** The charts show the traffic since the page was opened. */
const WATCH_MS = 60_000

const { values } = parseArgs({ options: { port: { type: 'string', default: '21300' } } })
const port = Number(values.port)

function findChromium() {
  const given = process.env['WEIR_CHROMIUM']
  if (given !== undefined) return given
  return execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim()
}

async function takePicture(url) {
  const browser = await chromium.launch({ executablePath: findChromium(), args: ['--no-sandbox'] })
  try {
    const page = await browser.newPage({ viewport: VIEW, colorScheme: 'light' })
    await page.goto(url)
    await page.locator('.findings li').nth(1).waitFor()
    await page.waitForTimeout(WATCH_MS)
    await page.screenshot({ path: PICTURE })
  } finally {
    await browser.close()
  }
}

/** A client that sends what the topic does not take, for the finding about it. */
async function sendTooLarge(address) {
  const { connect } = await import('./demo-data.mjs')
  const producer = connect(address, 'catalogue-sync').producer({ retry: { retries: 0 } })
  await producer.connect()
  const messages = [{ key: 'catalogue', value: 'x'.repeat(1_300_000) }]
  for (let times = 0; times < 14; times++) {
    await producer.send({ topic: 'inventory.stock-levels', messages }).catch(() => undefined)
  }
  await producer.disconnect()
}

await prepare()
const demo = await startDemo({
  port,
  httpPort: port + 100,
  settings: ['weir.console.label=shop #2e7d4f', 'log.retention.hours=4'],
})
try {
  await fillShop(demo.address, { more: 120 })
  await commitAt(demo.address, 'billing', 'orders', 0.1)
  await sendTooLarge(demo.address)
  const reader = await startReader(demo.address, {
    clientId: 'shipping-1',
    groupId: 'shipping',
    topic: 'orders',
  })
  const stop = await startWriter(demo.address, {
    clientId: 'checkout-2',
    topic: 'orders',
    everyMs: 40,
  })
  await takePicture(demo.newUrl())
  await stop()
  await reader.disconnect()
} finally {
  await demo.stop()
}
const { size } = statSync(PICTURE)
console.log(`${PICTURE}: ${size} bytes`)
if (size > MAX_BYTES) throw new Error(`the picture has more than ${MAX_BYTES} bytes`)
