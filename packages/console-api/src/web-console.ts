// The web console of one node. Its API is loaded by the first request, from a browser or from another
// node: a node whose console nobody opens has neither that code nor its state.

import type { WeirNode } from '@weir/broker/inspect'
import { assert } from '@weir/core'
import type { ConsoleApi, ConsoleOptions } from './console-api.ts'

export class WebConsole {
  readonly #options: ConsoleOptions
  #node: WeirNode | null = null
  #api: Promise<ConsoleApi> | null = null

  constructor(options: ConsoleOptions) {
    this.#options = options
  }

  /** From now on the consoles of other nodes can call this one, even if it has no HTTP listener. */
  onStarted(node: WeirNode): void {
    if (!node.isBroker) return
    this.#node = node
    node.services.peers.answer = async request => (await this.api()).answerPeer(request)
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
    assert(node !== null, 'the console is used before it is ready')
    this.#api ??= import('./console-api.ts').then(
      ({ ConsoleApi }) => new ConsoleApi(node.services, this.#options),
    )
    return this.#api
  }
}
