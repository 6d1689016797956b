// `node scripts/mutations/mutate.mjs [WORDS]`: takes important lines out of the build, one at a time, and runs the
// test that has to notice; only those whose sentence holds WORDS, if any are given. No file is changed:
// the module is, on its way into Node (mutant.mjs). `--check` only looks whether the lines
// are still there. Exit code 1: a line could be taken out unnoticed, or is not there any more.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { showHelp } from '../lib/options.mjs'
import { prepare, ROOT } from '../prepare.mjs'
import { MUTATIONS } from './rows.mjs'

/** For the module that is changed. */
const folder = mkdtempSync(join(tmpdir(), 'weir-mutant-'))
process.on('exit', () => rmSync(folder, { recursive: true, force: true }))

const LIMIT_MS = 300_000
const LOADER = pathToFileURL(join(import.meta.dirname, 'mutant.mjs')).href

const args = process.argv.slice(2)
if (args.includes('--help')) showHelp()
const isCheck = args.includes('--check')
const words = args.filter(arg => arg !== '--check').join(' ')

/** By package: the files below its src, without '.ts'. */
const sources = new Map()

function sourcesOf(name) {
  if (!sources.has(name)) {
    const files = readdirSync(join(ROOT, 'packages', name, 'src'), { recursive: true })
    const paths = files.filter(file => file.endsWith('.ts')).map(file => file.slice(0, -3))
    sources.set(name, paths)
  }
  return sources.get(name)
}

/** `log/log-append` is partition-log/log-append.ts of the package log; null if no file or several have the name. */
function find(name) {
  const [folder, ...rest] = name.split('/')
  const end = `/${rest.join('/')}`
  const found = sourcesOf(folder).filter(path => `/${path}`.endsWith(end))
  if (found.length !== 1) return null
  const [path] = found
  return {
    source: join(ROOT, 'packages', folder, 'src', `${path}.ts`),
    built: join(ROOT, 'packages', folder, 'dist', `${path}.js`),
  }
}

/** Null if the line is there once. */
function problemOf({ file, line, test }) {
  const found = find(file)
  if (found === null) return `there is no file ${file}, or there are several`
  const count = readFileSync(found.source, 'utf8').split(line).length - 1
  if (count !== 1) return `the line is there ${count} times in ${file}`
  return find(`${test}.test`) === null ? `there is no test ${test}` : null
}

/** The test that failed first, which ends the file; null if all passed. */
function failureOf({ file, line, becomes, test }) {
  const { source, built } = find(file)
  const { code } = javascriptOf(
    source,
    readFileSync(source, 'utf8').replace(line, () => becomes),
  )
  const path = join(folder, 'mutant.js')
  writeFileSync(path, code)
  const { status, stdout } = spawnSync(process.execPath, [find(`${test}.test`).built], {
    cwd: ROOT,
    encoding: 'utf8',
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
    maxBuffer: 1 << 28,
    env: {
      ...process.env,
      NODE_OPTIONS: `--import ${LOADER}`,
      TAP_BAIL: '1',
      TAP_TIMEOUT: String(LIMIT_MS / 1000),
      WEIR_MUTANT: JSON.stringify({ url: pathToFileURL(built).href, path }),
    },
  })
  if (status === 0) return null
  const names = (stdout ?? '').match(/^# Subtest: .*/gm) ?? []
  return names.at(-1)?.slice('# Subtest: '.length) ?? 'the file itself'
}

await prepare()
// Needs what `prepare` installs.
const { javascriptOf } = await import('../lib/transpile.mjs')
let badCount = 0
let count = 0
for (const [what, file, line, becomes, test] of MUTATIONS) {
  if (!what.includes(words)) continue
  count++
  const mutation = { file, line, becomes, test }
  const problem = problemOf(mutation)
  const failure = problem !== null || isCheck ? '' : failureOf(mutation)
  if (problem === null && failure !== null) {
    if (!isCheck) console.log(`noticed   ${what}: ${test}: ${failure}`)
    continue
  }
  badCount++
  console.log(problem === null ? `UNNOTICED ${what}: ${test}` : `GONE      ${what}: ${problem}`)
}
console.log(`${count} mutations, ${badCount} unnoticed or gone`)
process.exit(badCount === 0 && count > 0 ? 0 : 1)
