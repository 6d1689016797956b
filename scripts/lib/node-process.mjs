// Starts Weir as a process. Every script and benchmark that needs a node gets it from here.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const PACKAGE =
  process.env.TEST_PROGRAMS ?? fileURLToPath(new URL('../../packages/weir', import.meta.url))
/** The `weir` program: the bundled one during `npm test`, else that of the checkout. */
export const PROGRAM = join(PACKAGE, 'bin', 'weir.js')
export const START_MS = 60_000
const KEPT_LOG_CHARACTERS = 20_000

/** The arguments for Node. `flags` are those of `weir start` by name; `settings` are NAME=VALUE. */
export function startArguments(flags, settings = [], program = PROGRAM) {
  return [
    program,
    'start',
    ...Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...settings.flatMap(setting => ['--set', setting]),
  ]
}

/**
 * Starts a node as a child of this process, and resolves when it serves clients. The result has `bootstrap`,
 * `child`, `log` (the end of its log) and `stop(signal)`. `logFile` receives the whole log.
 */
export async function startNode(flags, { settings, logFile } = {}) {
  const stdio = ['ignore', 'pipe', 'pipe']
  const child = spawn(process.execPath, startArguments(flags, settings), { stdio })
  const ended = once(child, 'close')
  const stop = async (signal = 'SIGTERM') => {
    child.kill(signal)
    await ended
  }
  const node = { child, bootstrap: '', log: '', stop }
  if (logFile !== undefined) child.stderr.pipe(createWriteStream(logFile, { flags: 'a' }))
  child.stderr.on('data', chunk => {
    node.log = (node.log + chunk).slice(-KEPT_LOG_CHARACTERS)
  })
  const timer = setTimeout(() => child.kill('SIGKILL'), START_MS)
  await new Promise((resolve, reject) => {
    let output = ''
    child.stdout.on('data', chunk => {
      output += chunk
      if (!/\bready\b.*\n/.test(output)) return
      node.bootstrap = /[\w.-]+:\d+/.exec(output.slice(output.search(/\bready\b/)))?.[0] ?? ''
      resolve()
    })
    ended.then(([code, signal]) => {
      reject(new Error(`the node ended with ${code ?? signal} before it was ready:\n${node.log}`))
    }, reject)
  }).finally(() => clearTimeout(timer))
  return node
}
