// `node scripts/console/picture.mjs`: makes the picture of the web console in the README, docs/console.png,
// from a cluster with made-up data, so that it never goes stale. Needs Chromium (WEIR_CHROMIUM, or from PATH).
// `--port N` takes ports from N on.
import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { chromium } from 'playwright-core'
import { prepare, ROOT } from '../prepare.mjs'
import { createTopics, openShop } from './demo-data.mjs'
import { startDemo } from './demo-node.mjs'

const PICTURE = join(ROOT, 'docs', 'console.png')
const MAX_BYTES = 200_000
const VIEW = { width: 1280, height: 800 }
/** The time in which the brokers collect the history for the charts. */
const WATCH_MS = 180_000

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
    await page.locator('.plot').nth(1).waitFor()
    await page.screenshot({ path: PICTURE, fullPage: true })
  } finally {
    await browser.close()
  }
}

await prepare()
const demo = await startDemo({
  port,
  httpPort: port + 100,
  brokers: 3,
  settings: ['weir.console.label=shop #2e7d4f'],
})
try {
  await createTopics(demo.address, { more: 30, copies: 3 })
  const closeShop = await openShop(demo.address)
  await sleep(WATCH_MS)
  await takePicture(demo.newUrl())
  await closeShop()
} finally {
  await demo.stop()
}
const { size } = statSync(PICTURE)
console.log(`${PICTURE}: ${size} bytes`)
if (size > MAX_BYTES) throw new Error(`the picture has more than ${MAX_BYTES} bytes`)
