// The process of a node: starts it, reports when it is ready, and stops it after a signal. Nothing
// else calls process.exit.
//
// Standard output has one line when clients are served; logs go to standard error. The exit code is
// 0 after a clean stop, and 1 for a problem that the operator can solve (one sentence) or a broken
// invariant.

import { hostname } from 'node:os'
import { type Env, errorMessage, hostBeforePort, OperatorError } from '@weir/core'
import type { BrokerSettings } from '@weir/settings'
import type { BoundListener } from './node/node-listeners.ts'
import { StartCancelledError, WeirNode } from './node/weir-node.ts'
import type { SchemaChecks } from './partition/schema-checks.ts'

export interface RunNodeOptions {
  readonly env: Env
  /** Loaded and validated (loadSettings). */
  readonly settings: BrokerSettings
  /** As in the ready line. */
  readonly version: string
  /** The name of the command line where the node was started; `weir` by default. */
  readonly commandName?: string
  /** What each command needs to connect here, for the hints; with a blank in front. */
  readonly commandOptions?: string
  /** Whether to print a hint about the next command on a terminal; true by default. */
  readonly showsHints?: boolean
  readonly watcher?: NodeWatcher | undefined
  readonly schemaChecks?: SchemaChecks | undefined
}

/** Runs beside the node in its process, and is told when it serves and when it stops. */
export interface NodeWatcher {
  onStarted(node: WeirNode): void
  onStopping(): void
  /** The address of the web console, if there is one. */
  readonly consoleUrl: string | null
}

/** The default broker address of the command line. */
const DEFAULT_BOOTSTRAP = '127.0.0.1:9092'

/** Runs a node until a signal ends the process. Does not return. */
export async function runNode({
  env,
  settings,
  version,
  commandName = 'weir',
  commandOptions,
  showsHints = true,
  watcher,
  schemaChecks,
}: RunNodeOptions): Promise<never> {
  process.on('uncaughtException', error => die(env, 'uncaught error', error))
  process.on('unhandledRejection', error => die(env, 'unhandled rejection', error))
  // If the reader is gone or the terminal is closed, the node continues.
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error')
    stream.on('error', () => undefined)
  }
  const stop = new StopSignal()
  let node: WeirNode
  try {
    node = await WeirNode.start(env, {
      settings,
      hostName: hostname(),
      schemaChecks,
      onFatal: error => die(env, 'the node cannot continue', error),
      cancelled: stop.received,
    })
  } catch (error) {
    if (error instanceof StartCancelledError) process.exit(0)
    if (!(error instanceof OperatorError)) return die(env, 'the start failed', error)
    process.stderr.write(`weir: ${error.message}\n`)
    process.exit(1)
  }
  watcher?.onStarted(node)
  announceReady(node, version)
  if (showsHints && process.stderr.isTTY) {
    if (node.isBroker) suggest(node, commandName, commandOptions)
    if (watcher?.consoleUrl) process.stderr.write(`Web console: ${watcher.consoleUrl}\n`)
    process.stderr.write('Ctrl-C stops the node.\n')
  }
  const signal = await stop.received
  env.log.info(`stopping on ${signal}`)
  watcher?.onStopping()
  try {
    await node.stop()
  } catch (error) {
    return die(env, 'the stop failed', error)
  }
  env.log.info('stopped')
  process.exit(0)
}

/**
 * The first signal stops the node cleanly, a second one ends the process at once. SIGHUP is sent
 * when the terminal is closed.
 */
class StopSignal {
  readonly received: Promise<string>
  #resolve: (signal: string) => void = () => undefined
  #isReceived = false

  constructor() {
    this.received = new Promise(resolve => {
      this.#resolve = resolve
    })
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
      process.on(signal, () => this.#onSignal(signal))
    }
  }

  #onSignal(signal: string): void {
    if (this.#isReceived) process.exit(1)
    this.#isReceived = true
    this.#resolve(signal)
  }
}

function announceReady(node: WeirNode, version: string): void {
  const listeners = node.isBroker ? node.listeners : [node.controllerListener]
  const addresses = listeners.flatMap(each => (each === null ? [] : addressOf(each))).join(', ')
  const directories = node.dataDirectories.join(', ')
  process.stdout.write(
    `weir ${version} ready: node ${node.nodeId} at ${addresses}, data in ${directories}\n`,
  )
}

function suggest(node: WeirNode, command: string, options: string | undefined): void {
  const [first] = node.listeners
  const address = first === undefined ? DEFAULT_BOOTSTRAP : addressOf(first)
  const bootstrap = options ?? (address === DEFAULT_BOOTSTRAP ? '' : ` --bootstrap ${address}`)
  process.stderr.write(
    `Try in another terminal: ${command} topics create hello${bootstrap}\n` +
      `                         echo hi | ${command} produce hello${bootstrap}\n` +
      `                         ${command} consume hello --from earliest${bootstrap}\n`,
  )
}

function addressOf({ host, port }: BoundListener): string {
  const shown = host === '' ? '0.0.0.0' : host
  return `${hostBeforePort(shown)}:${port}`
}

/** Exits after a bug of ours, or when nothing can be guaranteed any more. */
function die(env: Env, what: string, error: unknown): never {
  // A problem that the operator can solve needs no stack trace.
  env.log.error(what, { error: error instanceof OperatorError ? error.message : error })
  process.stderr.write(`weir: ${what}: ${errorMessage(error)}\n`)
  process.exit(1)
}
