// Packs what would be published, installs it into an empty project and uses it there: its size and its
// packages, no install scripts, the program, the drop-in tools, worker threads, startWeir and its types.
// With --no-build it takes what is built. With --git it installs from this repository by its URL instead, as
// committed: npm builds the package then.
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from './lib/free-port.mjs'
import { pack } from './pack.mjs'
import { prepare, ROOT } from './prepare.mjs'

const MAX_PACKAGES = 40
const MAX_BYTES = 16_000_000
const START_TIMEOUT_MS = 20_000
const RECORDS = 2_000

const isFromGit = process.argv.includes('--git')
if (!process.argv.includes('--no-build')) await prepare({ withTypes: true })
const archive = isFromGit ? `git+file://${ROOT}` : (await pack()).archive
const project = mkdtempSync(join(tmpdir(), 'weir-package-'))
const children = []

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: project, encoding: 'utf8', ...options })
  const said = `${command} ${args.join(' ')}\n${result.stdout}${result.stderr}`
  assert.equal(result.error, undefined, said)
  assert.equal(result.status, 0, said)
  return result.stdout.trim()
}

const weir = (args, options) => run('npx', ['--no-install', 'weir', ...args], options)

function install() {
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }\n')
  run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', archive])
  const lock = JSON.parse(readFileSync(join(project, 'node_modules', '.package-lock.json'), 'utf8'))
  return Object.entries(lock.packages)
}

const ON_INSTALL = ['preinstall', 'install', 'postinstall']

function checkPackages(packages) {
  for (const [path, { hasInstallScript }] of packages) {
    const folder = join(project, path)
    const { scripts = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    const hasScripts = hasInstallScript === true || ON_INSTALL.some(name => name in scripts)
    // npm builds what has this file, without being told.
    assert(!hasScripts && !existsSync(join(folder, 'binding.gyp')), `${path} has an install script`)
  }
  const bytes = installedBytes()
  assert(packages.length <= MAX_PACKAGES, `${packages.length} packages are installed`)
  assert(bytes <= MAX_BYTES, `${bytes} bytes are installed`)
  return { packages: packages.length, megabytes: (bytes / 1e6).toFixed(1) }
}

/** What the files take on disk, in blocks, as du counts. */
function installedBytes() {
  const kib = run('du', ['-sk', 'node_modules']).split('\t')[0]
  return Number(kib) * 1024
}

/** Starts the program and resolves to its first address once it is ready. */
async function startBroker(dataDirectory, ...flags) {
  const program = join(project, 'node_modules', 'weir', 'bin', 'weir.js')
  const http = flags.includes('--http') ? [] : ['--http', 'off']
  const listen = ['--listen', '127.0.0.1:0', ...http]
  const args = [program, 'start', ...listen, '--data-dir', dataDirectory, ...flags]
  const child = spawn(process.execPath, args, { cwd: project, stdio: ['ignore', 'pipe', 'pipe'] })
  children.push(child)
  let output = ''
  let log = ''
  child.stderr.on('data', chunk => {
    log += chunk
  })
  const timer = setTimeout(() => child.kill('SIGKILL'), START_TIMEOUT_MS)
  for await (const chunk of child.stdout) {
    output += chunk
    const address = / ready: nodes? [\d-]+ at ([^\s,]+)/.exec(output)?.[1]
    if (address === undefined) continue
    clearTimeout(timer)
    return { child, address, log: () => log }
  }
  throw new Error(`the broker did not start\n${output}${log}`)
}

async function stop({ child, log }, signal) {
  const exited = once(child, 'exit')
  child.kill(signal)
  const [code] = await exited
  if (signal !== 'SIGTERM') return
  assert.equal(code, 0, log())
  assert.match(log(), /"msg":"stopped"/)
}

const numbers = Array.from({ length: RECORDS }, (_, index) => `record ${index}`).join('\n')

async function checkProgram() {
  const { version } = JSON.parse(
    readFileSync(join(project, 'node_modules', 'weir', 'package.json'), 'utf8'),
  )
  assert.match(weir(['--version']), new RegExp(version))
  assert.match(weir(['--help']), /topics/)
  const first = await startBroker('data')
  const env = { ...process.env, WEIR_BOOTSTRAP: first.address }
  weir(['topics', 'create', 'orders'], { env })
  weir(['produce', 'orders', '--compression', 'zstd'], { env, input: `${numbers}\n` })
  assert.equal(weir(['consume', 'orders', '--from', 'earliest', '--exit'], { env }), numbers)
  const tools = join(project, 'node_modules', 'weir', 'bin', 'kafka')
  for (const name of readdirSync(tools).filter(file => file.startsWith('kafka-topics'))) {
    const listed = run(join(tools, name), ['--bootstrap-server', first.address, '--list'])
    assert.equal(listed, 'orders')
  }
  // After a crash a worker thread scans the log: the bundle's jobs are found in the bundle.
  await stop(first, 'SIGKILL')
  const second = await startBroker('data')
  const again = { ...process.env, WEIR_BOOTSTRAP: second.address }
  assert.equal(weir(['consume', 'orders', '--from', 'earliest', '--exit'], { env: again }), numbers)
  await stop(second, 'SIGTERM')
}

/** Its pages are files of the package, and its API is loaded by the first request. */
async function checkConsole() {
  const address = `127.0.0.1:${await freePort()}`
  const broker = await startBroker('console', '--http', address)
  const page = await fetch(`http://${address}/topics`, { headers: { accept: 'text/html' } })
  const script = /src="([^"]+)"/.exec(await page.text())?.[1]
  assert.equal((await fetch(`http://${address}${script}`)).status, 200)
  assert.deepEqual((await (await fetch(`http://${address}/api/topics`)).json()).name, [])
  await stop(broker, 'SIGTERM')
}

/** The supervisor starts the program again, which the bundle must not have moved. */
async function checkCluster() {
  const cluster = await startBroker('cluster', '--brokers', '3')
  const env = { ...process.env, WEIR_BOOTSTRAP: cluster.address }
  weir(['topics', 'create', 'orders', '--replicas', '3'], { env })
  await stop(cluster, 'SIGTERM')
}

const IN_A_TEST = `
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { startWeir } from 'weir'
const weir = await startWeir({ settings: { 'num.partitions': 3 } })
const args = ['--no-install', 'weir', 'cluster', 'describe', '--bootstrap', weir.bootstrap]
const { stdout } = await promisify(execFile)('npx', args)
await weir.stop()
console.log(stdout)
`

const REQUIRED = `
const { startWeir } = require('weir')
const { ShareConsumer } = require('weir/client')
new ShareConsumer({ bootstrap: '127.0.0.1:1', groupId: 'g', topics: ['t'] })
startWeir({ tls: true }).then(weir => weir.stop())
`

// As jest evaluates files: there is no import().
const REQUIRED_BY_A_RUNNER = `
const { readFileSync } = require('node:fs')
const { dirname } = require('node:path')
const vm = require('node:vm')
const load = name => {
  const path = require.resolve(name)
  const names = ['exports', 'require', 'module', '__filename', '__dirname']
  const run = vm.compileFunction(readFileSync(path, 'utf8'), names, { filename: path })
  const module_ = { exports: {} }
  const fromThere = require('node:module').createRequire(path)
  run(module_.exports, fromThere, module_, path, dirname(path))
  return module_.exports
}
load('weir').startWeir().then(weir => weir.stop())
new (load('weir/client').ShareConsumer)({ bootstrap: '127.0.0.1:1', groupId: 'g', topics: ['t'] })
`

// Neither Node's types nor anything else is needed to compile this.
const TYPED = `
import { startWeir, type Weir } from 'weir'
const weir: Weir = await startWeir({ settings: { 'num.partitions': 3 } })
// @ts-expect-error: a type that was not found would be any, and this no error.
export const wrong: number = weir.bootstrap
`

const TYPED_REQUIRE = `
import { startWeir, type Weir } from 'weir'
startWeir().then((weir: Weir) => weir.stop())
// @ts-expect-error: a type that was not found would be any, and this no error.
startWeir().then((weir: number) => weir)
`

// Its records have Node's Buffer, whose types are the user's.
const TYPED_CLIENT = `
import { ShareConsumer } from 'weir/client'
const consumer: ShareConsumer = new ShareConsumer({ bootstrap: '', groupId: 'g', topics: [] })
// @ts-expect-error: a type that was not found would be any, and this no error.
export const wrong: number = consumer.close()
`

const COMPILER_OPTIONS = { target: 'es2023', strict: true, noEmit: true, types: [] }
const MODULES = [
  { module: 'nodenext' },
  { module: 'node16' },
  { module: 'esnext', moduleResolution: 'bundler' },
]

function checkStartWeir() {
  writeFileSync(join(project, 'in-a-test.js'), IN_A_TEST)
  // It ends by itself: nothing is left open after stop().
  const said = run(process.execPath, ['in-a-test.js'], { timeout: START_TIMEOUT_MS })
  assert.match(said, /127\.0\.0\.1/)
  writeFileSync(join(project, 'required.cjs'), REQUIRED)
  run(process.execPath, ['required.cjs'], { timeout: START_TIMEOUT_MS })
  writeFileSync(join(project, 'required-by-a-runner.cjs'), REQUIRED_BY_A_RUNNER)
  run(process.execPath, ['required-by-a-runner.cjs'], { timeout: START_TIMEOUT_MS })
  writeFileSync(join(project, 'typed.ts'), TYPED)
  writeFileSync(join(project, 'typed.cts'), TYPED_REQUIRE)
  for (const kind of ['ts', 'cts']) writeFileSync(join(project, `client.${kind}`), TYPED_CLIENT)
  for (const module of MODULES) {
    compile(
      module.moduleResolution === 'bundler' ? ['typed.ts'] : ['typed.ts', 'typed.cts'],
      module,
    )
  }
  compile(['client.ts', 'client.cts'], { module: 'node16', skipLibCheck: true })
}

function compile(files, options) {
  const config = { compilerOptions: { ...COMPILER_OPTIONS, ...options }, files }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(config))
  run(process.execPath, [join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc'), '-p', '.'])
}

try {
  const installed = install()
  if (isFromGit) {
    assert.match(weir(['--help']), /topics/)
    checkStartWeir()
    console.log('the package works, installed from git')
  } else {
    const { packages, megabytes } = checkPackages(installed)
    await checkProgram()
    await checkConsole()
    await checkCluster()
    checkStartWeir()
    console.log(`the package works: ${packages} packages, ${megabytes} MB, no install scripts`)
  }
} finally {
  for (const child of children) child.kill('SIGKILL')
  rmSync(project, { recursive: true, force: true, maxRetries: 5 })
}
