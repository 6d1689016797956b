// Installs what is missing and builds what changed; with `--types` it also checks them. Plain JavaScript,
// since nothing is built yet when it runs. Does nothing, in well under a second, when nothing changed.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)))

/** Ends the process with one sentence if the running Node is too old for what follows. */
function checkNode() {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major > 20 || (major === 20 && minor >= 19)) return
  console.error(`Weir needs Node 20.19 or newer; this is ${process.versions.node}.`)
  process.exit(1)
}

function run(what, command, args) {
  const result = spawnSync(command, args, {
    cwd: ROOT,
    encoding: 'utf8',
    env: { ...process.env, npm_config_loglevel: 'error' },
    shell: process.platform === 'win32',
    maxBuffer: 64 * 1024 * 1024,
  })
  if (result.status === 0) return
  process.stderr.write(`${result.stdout ?? ''}${result.stderr ?? ''}`)
  console.error(`${what} failed${result.error ? `: ${result.error.message}` : ''}`)
  process.exit(1)
}

/** A stamp in node_modules names the lock file that it was installed from. */
function installIfNeeded() {
  const stampFile = join(ROOT, 'node_modules', '.weir-installed')
  const lock = readFileSync(join(ROOT, 'package-lock.json'))
  const stamp = createHash('sha256').update(lock).digest('hex')
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp) return
  console.error('Installing dependencies, once (a minute or so) ...')
  run('npm ci', 'npm', ['ci', '--no-audit', '--no-fund', '--no-progress'])
  writeFileSync(stampFile, stamp)
}

const isSource = path => existsSync(`${path}.ts`) || existsSync(`${path}.tsx`)

/** A compiled file whose source is gone would still be imported, or run as a test. */
function removeOrphans(sourceDir, outputDir) {
  if (!existsSync(outputDir)) return
  for (const entry of readdirSync(outputDir, { withFileTypes: true })) {
    if (entry.isDirectory()) {
      removeOrphans(join(sourceDir, entry.name), join(outputDir, entry.name))
      continue
    }
    const match = /^(.*?)(\.d\.ts|\.js)(\.map)?$/.exec(entry.name)
    if (match === null || isSource(join(sourceDir, match[1]))) continue
    rmSync(join(outputDir, entry.name))
  }
}

/** Writes the JavaScript of what changed, within a second or two. Types are looked at by `npm run lint`. */
async function build() {
  for (const name of readdirSync(join(ROOT, 'packages'))) {
    removeOrphans(join(ROOT, 'packages', name, 'src'), join(ROOT, 'packages', name, 'dist'))
  }
  const { transpile } = await import('./lib/transpile.mjs')
  const problems = transpile(ROOT)
  if (problems.length > 0) {
    console.error(problems.join('\n'))
    process.exit(1)
  }
  const { buildConsole } = await import('./build-console.mjs')
  await buildConsole()
}

/** Checks all types and writes what the published package needs of them as well. */
function buildTypes() {
  if (!existsSync(join(ROOT, 'packages', 'weir', 'dist', '.tsbuildinfo'))) {
    console.error('Looking at all types, the first time (half a minute or so) ...')
  }
  run('The build', process.execPath, [join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc'), '-b'])
}

/** `isInstalled`: npm has installed the dependencies itself. */
export async function prepare({ withTypes = false, isInstalled = false } = {}) {
  checkNode()
  if (!isInstalled) installIfNeeded()
  await build()
  if (withTypes) buildTypes()
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const has = flag => process.argv.includes(flag)
  await prepare({ withTypes: has('--types'), isInstalled: has('--installed') })
}
