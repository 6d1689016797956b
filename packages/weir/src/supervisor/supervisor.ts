// The process of `weir start --brokers N`. It is not a broker; it keeps N nodes running until a
// signal.
//
// It prints one line on standard output when all nodes serve clients, and logs everything about
// single nodes. If a node cannot start at all, everything ends, and the node's own message says
// why.
import type { Logger } from '@weir/core'
import { NodeProcess } from './node-process.ts'

export interface SupervisorOptions {
  readonly log: Logger
  readonly nodes: readonly SupervisedNode[]
  /** The script and arguments that nodes are started with. */
  readonly script: string
  /** Prints the ready line when all nodes are ready. */
  readonly announce: (consoleUrl: string | null) => void
  /** The interval of messages that name the nodes that are not ready yet. Default: 5 s. */
  readonly tellEveryMs?: number
}

export interface SupervisedNode {
  readonly nodeId: number
  readonly args: readonly string[]
}

/** The longest wait for one node to stop before the next one is stopped. */
const PATIENCE_MS = 5_000
/** The longest wait for the nodes to confirm that the cluster is stopping. */
const CONFIRM_MS = 500

/** Resolves to the exit code when all nodes have ended. */
export async function supervise(options: SupervisorOptions): Promise<number> {
  return await new Supervisor(options).run()
}

class Supervisor {
  readonly #log: Logger
  readonly #announce: SupervisorOptions['announce']
  readonly #nodes: readonly NodeProcess[]
  readonly #waiting: Set<number>
  readonly #tellWaiting: NodeJS.Timeout
  #isAnnounced = false
  #isEnding = false
  #end: (code: number) => void = () => undefined

  constructor({ log, nodes, script, announce, tellEveryMs = 5_000 }: SupervisorOptions) {
    this.#log = log
    this.#announce = announce
    this.#waiting = new Set(nodes.map(node => node.nodeId))
    this.#tellWaiting = setInterval(() => {
      this.#log.info(`waiting until these nodes are ready: ${[...this.#waiting].join(', ')}`)
    }, tellEveryMs)
    this.#nodes = nodes.map(
      ({ nodeId, args }) =>
        new NodeProcess({
          nodeId,
          args,
          script,
          onReady: () => this.#onReady(nodeId),
          onDeath: (how, restartMs) => this.#onDeath(nodeId, how, restartMs),
        }),
    )
  }

  async run(): Promise<number> {
    const ended = new Promise<number>(resolve => {
      this.#end = resolve
    })
    let signals = 0
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
      process.on(signal, () => {
        signals++
        if (signals === 1) void this.#stop(signal)
        else void this.#kill()
      })
    }
    for (const node of this.#nodes) node.start()
    return await ended
  }

  #onReady(nodeId: number): void {
    if (this.#isEnding) return
    this.#waiting.delete(nodeId)
    if (this.#isAnnounced) {
      this.#log.info(`node ${nodeId} is ready again`)
    } else if (this.#waiting.size === 0) {
      this.#isAnnounced = true
      clearInterval(this.#tellWaiting)
      this.#announce(this.#nodes.find(node => node.consoleUrl !== null)?.consoleUrl ?? null)
    }
  }

  #onDeath(nodeId: number, how: string, restartMs: number): void {
    if (!this.#isAnnounced) {
      this.#log.error(`node ${nodeId} failed to start (it ended ${how}): stopping all nodes`)
      void this.#kill()
      return
    }
    const when = restartMs === 0 ? 'immediately' : `in ${restartMs} ms`
    this.#log.warn(`node ${nodeId} ended ${how}: restarting it ${when}`)
  }

  /** Stops the nodes one after the other, so that each can hand over its partitions. */
  async #stop(signal: string): Promise<void> {
    this.#isEnding = true
    clearInterval(this.#tellWaiting)
    this.#log.info(
      `stopping ${this.#nodes.length} nodes on ${signal}; a second signal kills them immediately`,
    )
    const confirmed = Promise.all(this.#nodes.map(node => node.announceClusterStop()))
    await Promise.race([confirmed, sleep(CONFIRM_MS)])
    const stopping: Promise<void>[] = []
    for (const node of [...this.#nodes].reverse()) {
      const stop = node.stop()
      stopping.push(stop)
      await Promise.race([stop, sleep(PATIENCE_MS)])
    }
    await Promise.all(stopping)
    this.#end(0)
  }

  async #kill(): Promise<void> {
    this.#isEnding = true
    clearInterval(this.#tellWaiting)
    await Promise.all(this.#nodes.map(node => node.stop('SIGKILL')))
    this.#end(1)
  }
}

function sleep(delayMs: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, delayMs).unref())
}
