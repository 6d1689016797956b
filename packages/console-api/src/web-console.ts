// The web console of one node. Its API is loaded by the first request, from a browser or from another
// node: a node whose console nobody opens keeps only the history of its throughput.

import type { WeirNode } from '@weir/broker/inspect'
import { assert } from '@weir/core'
import type { ConsoleApi, ConsoleOptions } from './console-api.ts'
import { NodeHistory } from './overview/node-history.ts'

export class WebConsole {
  readonly #options: ConsoleOptions
  #node: WeirNode | null = null
  #history: NodeHistory | null = null
  #api: Promise<ConsoleApi> | null = null

  constructor(options: ConsoleOptions) {
    this.#options = options
  }

  /** From now on the consoles of other nodes can call this one, even if it has no HTTP listener. */
  onStarted(node: WeirNode): void {
    if (!node.isBroker) return
    this.#node = node
    this.#history = new NodeHistory(node.services)
    node.services.peers.answer = async request => (await this.api()).answerPeer(request)
  }

  onStopping(): void {
    this.#history?.stop()
  }

  /** False before the node has started, and on a node without a broker. */
  get isReady(): boolean {
    return this.#node !== null
  }

  get isOff(): boolean {
    return this.#node?.services.settings.get('weir.console.mode') === 'off'
  }

  api(): Promise<ConsoleApi> {
    const node = this.#node
    const history = this.#history
    assert(node !== null && history !== null, 'the console is used before it is ready')
    this.#api ??= import('./console-api.ts').then(
      ({ ConsoleApi }) => new ConsoleApi(node.services, history, this.#options),
    )
    return this.#api
  }
}
