#!/usr/bin/env node
// Checks that the cost of some work grows no faster than the work.
//
//   node benchmarks/growth.mjs [NAME_PART ...] [--size N]     runs the rows in benchmarks/growth/
//
// Each row runs at its size (or N) and at ten times that size, each time in a fresh process. The exit code is 1 if
// a row fails, or if the larger run costs more than twelve times the CPU time, the memory or the bytes written.
//
// A row exports `title`, `size` and `async run(size, measure)`. That function prepares, calls
// `await measure(async () => { ... })` once with the work to measure, checks the result and cleans up.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { showHelp } from '../scripts/lib/options.mjs'
import { prepare } from '../scripts/prepare.mjs'

const FACTOR = 10
const MAX_RATIO = 12
const ROWS = new URL('./growth/', import.meta.url)
const IO_COUNTERS = '/proc/self/io'
/** A cost whose larger run stays below `noise` has no meaningful ratio. */
const COSTS = [
  { key: 'cpuSeconds', title: 'CPU time', unit: 's', noise: 0 },
  { key: 'memoryMb', title: 'peak memory', unit: 'MB', noise: 0 },
  { key: 'writtenMb', title: 'bytes written', unit: 'MB', noise: 0.1 },
]

const load = name => import(new URL(`${name}.mjs`, ROWS))
const format = value => value.toLocaleString('en-US', { maximumSignificantDigits: 3 })

/** Counts writes to files and sockets. NaN on systems without that counter. */
function writtenBytes() {
  if (!existsSync(IO_COUNTERS)) return Number.NaN
  return Number(/^wchar: (\d+)/m.exec(readFileSync(IO_COUNTERS, 'utf8'))[1])
}

/** Runs one row in this process and sends its costs to the parent. */
async function runHere(name, size) {
  const results = []
  await (await load(name)).run(size, async work => {
    globalThis.gc()
    const bytesBefore = writtenBytes()
    const cpuBefore = process.cpuUsage()
    await work()
    const { user, system } = process.cpuUsage(cpuBefore)
    results.push({
      cpuSeconds: (user + system) / 1e6,
      memoryMb: (process.resourceUsage().maxRSS * 1024) / 1e6,
      writtenMb: (writtenBytes() - bytesBefore) / 1e6,
    })
  })
  if (results.length !== 1) throw new Error(`${name} called measure ${results.length} times`)
  process.send(results[0], () => process.exit(0))
}

/** Null if the row failed. Its error is on stderr. */
async function runInChild(name, size) {
  const child = fork(fileURLToPath(import.meta.url), ['--child', name, '--size', String(size)], {
    execArgv: [...process.execArgv, '--expose-gc'],
    serialization: 'advanced',
  })
  let costs = null
  child.on('message', message => {
    costs = message
  })
  const [code] = await once(child, 'close')
  return code === 0 ? costs : null
}

function compare({ key, unit, noise }, small, large) {
  if (Number.isNaN(large[key])) return { text: 'not measured', isWithin: true }
  if (large[key] < noise) return { text: `below ${noise} ${unit}`, isWithin: true }
  const ratio = large[key] / small[key]
  const isWithin = ratio <= MAX_RATIO
  const verdict = `${ratio.toFixed(1)}x${isWithin ? '' : `, above ${MAX_RATIO}x`}`
  return { text: `${format(small[key])} / ${format(large[key])} ${unit} (${verdict})`, isWithin }
}

/** Prints the line of one row. False if the row failed or grew too fast. */
async function report(name, chosenSize) {
  const row = await load(name)
  const size = chosenSize ?? row.size
  const small = await runInChild(name, size)
  const large = small === null ? null : await runInChild(name, FACTOR * size)
  const cells = COSTS.map(cost =>
    large === null ? { text: 'failed', isWithin: false } : compare(cost, small, large),
  )
  const sizes = [size, FACTOR * size].map(each => each.toLocaleString('en-US')).join(' / ')
  console.log(`| \`${name}\` | ${sizes} ${row.title} | ${cells.map(c => c.text).join(' | ')} |`)
  return cells.every(cell => cell.isWithin)
}

function refuse(message) {
  console.error(message)
  process.exit(2)
}

function readOptions() {
  const options = { size: { type: 'string' }, child: { type: 'string' }, help: { type: 'boolean' } }
  try {
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return refuse(error.message)
  }
}

const { values, positionals } = readOptions()
if (values.help) showHelp()
if (values.size !== undefined && !/^[1-9]\d*$/.test(values.size)) {
  refuse(`--size must be a positive integer, not "${values.size}".`)
}
const size = values.size === undefined ? undefined : Number(values.size)
if (values.child !== undefined) await runHere(values.child, size)
else {
  const all = readdirSync(ROWS)
    .filter(file => file.endsWith('.mjs'))
    .map(file => file.slice(0, -'.mjs'.length))
  const unknown = positionals.find(part => !all.some(name => name.includes(part)))
  if (unknown !== undefined) refuse(`No row matches "${unknown}". The rows are ${all.join(', ')}.`)
  await prepare()
  console.log(`| row | work | ${COSTS.map(cost => cost.title).join(' | ')} |`)
  console.log(`|${' --- |'.repeat(2 + COSTS.length)}`)
  for (const name of all) {
    if (positionals.length > 0 && !positionals.some(part => name.includes(part))) continue
    if (!(await report(name, size))) process.exitCode = 1
  }
}
