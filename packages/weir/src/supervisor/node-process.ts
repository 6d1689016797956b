// Runs one node of a local cluster as a separate process, and restarts it when it dies.
//
// Invariants: there is at most one process at a time, and none after `stop`. The process ends by
// itself when the supervisor is gone for any reason: it watches the channel between them
// (stop-with-parent.ts). It runs in a session of its own, so that Ctrl-C reaches only the
// supervisor, which stops the nodes one by one.
import { type ChildProcess, fork } from 'node:child_process'
import { CLUSTER_STOPPING, type ConsoleMessage } from './node-messages.ts'
import { RestartDelay } from './restart-delay.ts'

export interface NodeProcessOptions {
  readonly nodeId: number
  /** The program and its arguments. */
  readonly script: string
  readonly args: readonly string[]
  /** Called after each start, when clients are served. */
  readonly onReady: () => void
  /** Called when the process ended unexpectedly. It is restarted after `restartMs`. */
  readonly onDeath: (how: string, restartMs: number) => void
}

/**
 * The limit for a stop. The node's own limit is lower, so a process that takes longer hangs and can
 * be killed safely.
 */
const KILL_AFTER_MS = 30_000

export class NodeProcess {
  readonly nodeId: number
  readonly #options: NodeProcessOptions
  readonly #delay = new RestartDelay()
  #child: ChildProcess | null = null
  #restart: NodeJS.Timeout | null = null
  #isStopping = false
  #consoleUrl: string | null = null

  constructor(options: NodeProcessOptions) {
    this.#options = options
    this.nodeId = options.nodeId
  }

  get pid(): number | null {
    return this.#child?.pid ?? null
  }

  /** Null until the node has started, and if it has no web console. */
  get consoleUrl(): string | null {
    return this.#consoleUrl
  }

  /** Tells the node that all nodes are about to stop. Resolves when it has confirmed, or has exited. */
  announceClusterStop(): Promise<void> {
    const child = this.#child
    if (!child?.connected) return Promise.resolve()
    return new Promise(resolve => {
      child.on('message', message => message === CLUSTER_STOPPING && resolve())
      child.once('exit', () => resolve())
      child.send(CLUSTER_STOPPING, error => error && resolve())
    })
  }

  start(): void {
    const { script, args } = this.#options
    const startedMs = performance.now()
    const child = fork(script, [...args], {
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
      detached: true,
    })
    this.#child = child
    child.on('message', ({ consoleUrl }: ConsoleMessage) => {
      this.#consoleUrl = consoleUrl ?? this.#consoleUrl
    })
    let output = ''
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      if (output.includes('\n')) return
      output += text
      // The message with the console's address was sent earlier, but may be read later in this iteration.
      if (output.includes('\n')) setImmediate(() => this.#options.onReady())
    })
    child.once('error', error => this.#onEnd(child, error.message, startedMs))
    child.once('exit', (code, signal) => {
      this.#onEnd(child, signal === null ? `with exit code ${code}` : `by ${signal}`, startedMs)
    })
  }

  /** Resolves when the process has ended. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    this.#isStopping = true
    if (this.#restart !== null) clearTimeout(this.#restart)
    const child = this.#child
    if (child === null) return
    const ended = new Promise<void>(resolve => child.once('exit', () => resolve()))
    child.kill(signal)
    const timer = setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS)
    await ended
    clearTimeout(timer)
  }

  #onEnd(child: ChildProcess, how: string, startedMs: number): void {
    if (this.#child !== child) return
    this.#child = null
    if (this.#isStopping) return
    const delayMs = this.#delay.next(performance.now() - startedMs)
    // This comes first, because onDeath may call `stop`, which cancels the restart.
    this.#restart = setTimeout(() => this.start(), delayMs)
    this.#options.onDeath(how, delayMs)
  }
}
