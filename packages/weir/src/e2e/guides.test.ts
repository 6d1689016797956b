// Follows the README, the guides and the examples as a reader would, so that their commands and
// programs cannot go stale. "Writing a guide" in docs/internals/style.md explains the notation.
//
// WEIR_DOCS_PAGES=REGEX selects pages. WEIR_DOCS_TOOLS=java,python,go,types also runs the steps that need
// these tools. `npm run test:rewrite -- guides` writes the real output into the pages.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import {
  isExpected,
  readSteps,
  type ShownOutput,
  type Step,
  withOutputs,
} from '../testing/page-steps.ts'
import { type Job, PageTerminal, ROOT } from '../testing/page-terminal.ts'

/** Ends a step that hangs. A busy machine needs many times the usual second. */
const STEP_TIMEOUT_MS = 120_000
const POLL_MS = 50
const RETRY_MS = 1000
/** How long a step that is marked `eventually` is repeated. */
const MAX_RETRY_MS = 40_000

const isRewrite = process.env['WEIR_TEST_REWRITE'] === '1'
const tools = (process.env['WEIR_DOCS_TOOLS'] ?? '').split(',')
const selection = new RegExp(process.env['WEIR_DOCS_PAGES'] ?? '')

const PAGES = [
  'README.md',
  'docs/reference/client.md',
  ...readdirSync(join(ROOT, 'docs/guides')).map(name => `docs/guides/${name}`),
  ...readdirSync(join(ROOT, 'examples')).map(name => `examples/${name}/README.md`),
].filter(page => page.endsWith('.md') && page !== 'docs/guides/console.md')

/** One run through the steps of a page. */
class PageRun {
  readonly outputs = new Map<ShownOutput, string>()
  readonly #terminal: PageTerminal
  readonly #background = new Map<string, Job>()

  constructor(terminal: PageTerminal) {
    this.#terminal = terminal
  }

  async take(step: Step): Promise<void> {
    const { attributes, text } = step
    const tool = attributes.get('needs')
    if (attributes.has('skip') || (tool !== undefined && !tools.includes(tool))) return
    const file = attributes.get('file')
    const stopped = attributes.get('stop')
    const started = attributes.get('background')
    if (file !== undefined) this.#terminal.save(file, `${text}\n`)
    else if (stopped !== undefined) await this.#stop(stopped)
    else if (started !== undefined) await this.#startInBackground(step, started)
    else await this.#run(step)
  }

  async #stop(name: string): Promise<void> {
    const job = this.#background.get(name)
    if (job === undefined) throw new Error(`no step has started '${name}'`)
    await this.#terminal.stop(job, 'SIGINT')
  }

  async #startInBackground(step: Step, name: string): Promise<void> {
    const job = this.#terminal.start(step.text, 'background')
    this.#background.set(name, job)
    const awaited = new RegExp(step.attributes.get('until') ?? '', 's')
    const deadlineMs = Date.now() + STEP_TIMEOUT_MS
    while (!awaited.test(job.stdout)) {
      if (!this.#terminal.isRunning(job) || Date.now() > deadlineMs) {
        throw new Error(`the output lacks ${awaited}:\n${job.output}`)
      }
      await sleep(POLL_MS)
    }
    const problem = this.#checkOutput(step, job.stdout)
    if (problem !== null) throw new Error(`${problem}:\n${job.output}`)
  }

  async #run(step: Step): Promise<void> {
    const deadlineMs = Date.now() + MAX_RETRY_MS
    for (;;) {
      const job = this.#terminal.start(step.text, 'foreground')
      const timer = setTimeout(() => this.#terminal.stop(job, 'SIGKILL'), STEP_TIMEOUT_MS)
      const code = await job.exited
      clearTimeout(timer)
      const isRightCode = code === (step.attributes.has('fails') ? 1 : 0)
      const problem = isRightCode ? this.#checkOutput(step, job.output) : `exit code ${code}`
      if (problem === null) return
      if (!step.attributes.has('eventually') || Date.now() > deadlineMs) {
        throw new Error(`${problem}:\n${job.output}`)
      }
      await sleep(RETRY_MS)
    }
  }

  /** Returns what is wrong with the output of a step, or null. */
  #checkOutput({ output }: Step, printed: string): string | null {
    if (output === null) return null
    const actual = this.#terminal.asShown(printed)
    this.outputs.set(output, actual)
    if (isRewrite && output.attributes.has('exact')) return null
    if (!isExpected(output, actual)) return 'the command prints something else than the page'
    return isRewrite || isExpected(output, output.text) ? null : 'the page lacks what it expects'
  }
}

/** The programs of an example are files beside its README. */
function copyExample(page: string, terminal: PageTerminal): void {
  const folder = join(ROOT, dirname(page))
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (!entry.isFile() || entry.name === basename(page)) continue
    terminal.save(entry.name, readFileSync(join(folder, entry.name), 'utf8'))
  }
}

async function follow(page: string): Promise<void> {
  const lines = readFileSync(join(ROOT, page), 'utf8').split('\n')
  const steps = readSteps(lines)
  const terminal = await PageTerminal.open()
  const run = new PageRun(terminal)
  try {
    if (page.startsWith('examples/')) copyExample(page, terminal)
    for (const step of steps) {
      await run.take(step).catch((error: Error) => {
        throw new Error(`${page}:${step.line}: ${step.text}\n${error.message}`)
      })
    }
  } finally {
    await terminal.close()
    if (isRewrite) writeFileSync(join(ROOT, page), withOutputs(lines, run.outputs).join('\n'))
  }
}

// Other test files share the root test, so only this subtest runs its children in parallel.
t.test('the guides', { timeout: 1_000_000 }, async t => {
  t.jobs = 3
  const pages = PAGES.filter(each => selection.test(each)).map(page =>
    t.test(`the steps of ${page} work as it says`, { timeout: 500_000 }, async t => {
      const problem = await follow(page).catch((error: Error) => error.message)
      t.equal(problem, undefined)
    }),
  )
  await Promise.all(pages)
})
