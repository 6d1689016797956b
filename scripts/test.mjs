// `npm test [-- FILES]`: prepares the checkout, runs the test files and ends with the line
// `N passed, N failed`, counted in tests. FILES are built files, their sources, or parts of paths.
// `--rewrite` lets scripted scenarios record what they see as their new expected output.
import { fork } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve, sep } from 'node:path'
import { createInterface } from 'node:readline'
import { showHelp } from './lib/options.mjs'
import { prepare, ROOT } from './prepare.mjs'

/** Begins the name of the test that a worker puts after those of each file. */
const END = 'end of '
const WORKER = join(ROOT, 'scripts', 'lib', 'test-worker.mjs')
/** Ends a file that hangs; a busy machine needs minutes for some. */
const MAX_FILE_MS = 600_000
/** Files that take longer are shown with their time. */
const SLOW_SECONDS = 5
/** A worker is replaced after so many files: what they leave in memory slows the rest. */
const MAX_FILES = 40
/** Hooks around each test of a file, and measured memory, want a process of their own. */
const ALONE = /^t\.(beforeEach|afterEach)\(|memoryUsage\(/m
/** The programs as they are published, for tests that start them. */
const PROGRAMS = join(ROOT, '.cache', 'test-programs')

const args = process.argv.slice(2)
if (args.includes('--help')) showHelp()
const isRewrite = args.includes('--rewrite')
const named = args.filter(arg => arg !== '--rewrite')

await prepare()
if (named.length === 0) {
  rmSync(PROGRAMS, { recursive: true, force: true })
  const { writePrograms } = await import('./package/bundle.mjs')
  await writePrograms(PROGRAMS)
  process.env.TEST_PROGRAMS = PROGRAMS
}

let passed = 0
let failed = 0

/** What one file prints, in tap's lines: a test carries its time, a single assertion does not. */
class FileReport {
  #file
  #lines = []
  #failedTests = 0
  #isFailed = false
  #hasResult = false
  #startedMs = performance.now()

  constructor(file) {
    this.#file = file
  }

  take(line) {
    this.#lines.push(line)
    const match = /^( *)(not )?ok \d+( - .*?)?( # (time|SKIP|TODO)\b.*)?$/.exec(
      line.replace(/ \{$/, ''),
    )
    if (match === null) return
    const [, indent, not, title, comment, directive] = match
    if (directive === 'SKIP') {
      console.log(`skipped: ${comment.replace(/^ # SKIP ?/, '') || title?.slice(3)}`)
    }
    this.#hasResult = true
    if (not !== undefined && indent === '' && directive !== 'TODO') this.#isFailed = true
    if (directive !== 'time') return
    if (not === undefined) passed++
    else this.#failedTests++
  }

  /** `ended` tells how the process of the file ended too early, if it did. */
  end(ended) {
    const problem = ended ?? (this.#hasResult ? null : 'ran no test')
    const isFailed = this.#isFailed || problem !== null
    const seconds = (performance.now() - this.#startedMs) / 1000
    const time = seconds < SLOW_SECONDS ? '' : ` (${Math.round(seconds)} s)`
    console.log(`${isFailed ? 'FAIL' : 'ok  '} ${this.#file}${time}`)
    if (!isFailed) return
    // A file may fail outside of its tests: when it does not load, takes too long or is killed.
    failed += Math.max(this.#failedTests, 1)
    console.log(this.#lines.join('\n'))
    if (problem !== null) console.log(`# ${problem}`)
  }
}

/** A process that runs files one after another; `script` is a test file itself or the worker. */
class TestProcess {
  #child
  #report = null
  #settle = () => {}
  files = 0
  isGone = false

  constructor(script, args, timeoutSeconds) {
    this.#child = fork(script, args, {
      cwd: ROOT,
      execArgv: ['--import', './scripts/lib/test-setup.mjs'],
      env: {
        ...process.env,
        TAP_TIMEOUT: String(timeoutSeconds),
        ...(isRewrite ? { WEIR_TEST_REWRITE: '1' } : {}),
      },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    })
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      createInterface({ input: stream, crlfDelay: Number.POSITIVE_INFINITY }).on('line', line => {
        if (line.startsWith('ok ') && line.includes(` - ${END}`)) this.#settle(null)
        else if (!line.startsWith(`# Subtest: ${END}`)) this.#report?.take(line)
      })
    }
    this.#child.on('close', (code, signal) => {
      this.isGone = true
      this.#settle(code === 0 ? null : `ended with ${signal ?? `exit code ${code}`}`)
    })
  }

  /** Resolves when the file's tests are over. */
  async run(file) {
    this.files++
    this.#report = new FileReport(file)
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), MAX_FILE_MS)
    const problem = await new Promise(resolve => {
      this.#settle = resolve
      if (this.#child.connected) {
        this.#child.send({ file: join(ROOT, file), end: `${END}${file}` }, () => {})
      }
    })
    clearTimeout(timer)
    this.#report.end(problem)
    this.#report = null
  }

  end() {
    if (this.#child.connected) this.#child.disconnect()
  }
}

function allFiles() {
  return readdirSync(join(ROOT, 'packages')).flatMap(name => {
    const output = join('packages', name, 'dist')
    return readdirSync(join(ROOT, output), { recursive: true })
      .filter(file => file.endsWith('.test.js'))
      .map(file => join(output, file))
  })
}

/** Those with the longest files come first, so that no process is left alone with one. */
const FIRST_PACKAGES = ['weir', 'sim', 'broker', 'bench']

function rank(file) {
  const place = FIRST_PACKAGES.indexOf(file.split(sep)[1])
  return place < 0 ? FIRST_PACKAGES.length : place
}

const queue =
  named.length > 0
    ? [...new Set(named.flatMap(filesOf))]
    : allFiles()
        .sort()
        .sort((one, other) => rank(one) - rank(other))

/** The test files that an argument means. */
function filesOf(name) {
  const path = relative(ROOT, resolve(name)).replaceAll(sep, '/')
  const built = path.replace(/^(packages\/[^/]+)\/src\/(.*)\.tsx?$/, '$1/dist/$2.js')
  if (built.endsWith('.test.js') && existsSync(join(ROOT, built))) return [built]
  const found = allFiles().filter(file => file.replaceAll(sep, '/').includes(name))
  if (found.length > 0) return found
  console.error(`There is no test file whose path contains '${name}'.`)
  process.exit(2)
}

let workers = 0

async function work() {
  let shared = null
  for (let file = queue.shift(); file !== undefined; file = queue.shift()) {
    if (ALONE.test(readFileSync(join(ROOT, file), 'utf8'))) {
      await new TestProcess(join(ROOT, file), [], MAX_FILE_MS / 1000).run(file)
      continue
    }
    // tap names the folder of a test's files by the process's arguments.
    if (shared === null || shared.isGone) shared = new TestProcess(WORKER, [`${++workers}`], 0)
    await shared.run(file)
    if (shared.files < MAX_FILES) continue
    shared.end()
    shared = null
  }
  shared?.end()
}

// Two more than there are cores: tests of whole brokers and of other processes often wait.
await Promise.all(Array.from({ length: availableParallelism() + 2 }, work))
if (passed === 0 && failed === 0) failed = 1
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
