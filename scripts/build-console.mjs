// Builds the pages of the web console into one file beside the code that serves them: each page asset
// compressed, under a name that changes with its content. Does nothing when no source changed.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)))
const SOURCE = join(ROOT, 'packages', 'console', 'src')
export const CONSOLE_PAGES = join(ROOT, 'packages', 'weir', 'dist', 'http', 'console-pages.json')

/** Compressed: what the first page needs, and everything. */
const MAX_FIRST_BYTES = 80 * 1024
const MAX_ALL_BYTES = 200 * 1024

/** In this order: later rules win. */
const STYLES = [
  'base.css',
  'frame.css',
  'blocks.css',
  'chart.css',
  'tables.css',
  'dialogs.css',
  'narrow.css',
]

const ICON =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Crect width='16' height='16' rx='3' fill='%230b5cad'/%3E%3Cpath d='M2 6q3-3 6 0t6 0M2 11q3-3 6 0t6 0' stroke='white' stroke-width='1.6' fill='none'/%3E%3C/svg%3E"

function isFresh() {
  if (!existsSync(CONSOLE_PAGES)) return false
  const builtMs = statSync(CONSOLE_PAGES).mtimeMs
  const sources = [
    fileURLToPath(import.meta.url),
    ...readdirSync(SOURCE).map(name => join(SOURCE, name)),
  ]
  return sources.every(path => statSync(path).mtimeMs < builtMs)
}

/** Returns the bytes of the first page; null if nothing changed. */
export async function buildConsole() {
  if (isFresh()) return null
  const { rolldown } = await import('rolldown')
  const bundle = await rolldown({
    input: join(SOURCE, 'main.tsx'),
    platform: 'browser',
  })
  const { output } = await bundle.generate({ format: 'esm', minify: true, comments: false })
  await bundle.close()
  const css = STYLES.map(name =>
    readFileSync(join(SOURCE, name), 'utf8').replace(/\s*\n\s*/g, ' '),
  ).join('')
  const files = {}
  let allBytes = 0
  const add = (name, extension, type, content) => {
    const zipped = gzipSync(content, { level: 9 })
    allBytes += zipped.length
    const hash = createHash('sha256').update(content).digest('hex').slice(0, 10)
    const path = `/console/${name}-${hash}.${extension}`
    files[path] = { type, gzip: zipped.toString('base64') }
    return path
  }
  if (output.length !== 1) throw new Error('the console has more than one script')
  const script = add('app', 'js', 'text/javascript; charset=utf-8', output[0].code)
  const style = add('app', 'css', 'text/css; charset=utf-8', css)
  const html = `<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Weir</title><link rel="icon" href="${ICON}"><link rel="stylesheet" href="${style}"><script type="module" src="${script}"></script></head><body></body></html>`
  const firstBytes = allBytes + gzipSync(html).length
  if (firstBytes > MAX_FIRST_BYTES || allBytes > MAX_ALL_BYTES) {
    throw new Error(`the console has ${firstBytes} bytes, more than ${MAX_FIRST_BYTES}`)
  }
  mkdirSync(dirname(CONSOLE_PAGES), { recursive: true })
  writeFileSync(CONSOLE_PAGES, JSON.stringify({ html, files }))
  return firstBytes
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const bytes = await buildConsole()
  console.log(bytes === null ? 'nothing changed' : `the first page has ${bytes} bytes`)
}
