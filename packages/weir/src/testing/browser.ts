// Chromium for the tests of the web console's pages, and the accessibility check.

import { accessSync, constants, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { delimiter, join } from 'node:path'
// biome-ignore lint/correctness/noUndeclaredDependencies: only tests use this file, and the root package has it.
import { type Browser, chromium, type Page } from 'playwright-core'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome']
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
export const PATIENCE_MS = 120_000

function findChromium(): string | null {
  const folders = (process.env['PATH'] ?? '').split(delimiter)
  const given = process.env['WEIR_CHROMIUM']
  const paths = folders.flatMap(folder => NAMES.map(name => join(folder, name)))
  for (const path of given === undefined ? paths : [given]) {
    try {
      accessSync(path, constants.X_OK)
      return path
    } catch {
      // Not this one.
    }
  }
  return null
}

const executablePath = findChromium()
const MISSING = 'the browser tests of the console need Chromium (apt-get install chromium)'

/** The options of a test that needs the browser. With WEIR_REQUIRE_CHROMIUM=1 it fails instead of being skipped. */
export const IN_BROWSER =
  executablePath === null && process.env['WEIR_REQUIRE_CHROMIUM'] !== '1' ? { skip: MISSING } : {}

export async function launchBrowser(): Promise<Browser> {
  if (executablePath === null) throw new Error(MISSING)
  return await chromium.launch({ executablePath, args: ['--no-sandbox'] })
}

/** What axe-core finds. It is evaluated beside the page's own policy, which allows no such script. */
export async function problemsOf(page: Page): Promise<string[]> {
  await page.evaluate(AXE)
  return await page.evaluate(async () => {
    // biome-ignore lint/suspicious/noExplicitAny: axe-core has just defined itself there.
    const { violations } = await (globalThis as any).axe.run({
      resultTypes: ['violations'],
      preload: false,
    })
    return violations.flatMap((each: { id: string; nodes: { html: string }[] }) =>
      each.nodes.slice(0, 3).map(({ html }) => `${each.id}: ${html.slice(0, 160)}`),
    )
  })
}
