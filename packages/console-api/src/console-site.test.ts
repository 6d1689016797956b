import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { ConsoleSource } from './console-site.ts'
import type { WebConsole } from './web-console.ts'

t.test('pages of the console that could not be read once are read again', async t => {
  const pagesFile = pathToFileURL(join(t.testdir(), 'pages.json'))
  const source = new ConsoleSource({ pagesFile, code: '', webConsole: {} as WebConsole })
  await t.rejects(source.pages(), { code: 'ENOENT' })
  writeFileSync(pagesFile, '{"html":"page","files":{}}')
  t.match(await source.pages(), { html: 'page' })
})
