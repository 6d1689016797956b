// The web console's API of a node, loaded by the first request: a node whose console nobody opens has
// neither its code nor its state.

import type { WeirNode } from '@weir/broker/inspect'
import type { ConsoleApi } from './console-api.ts'
import type { SchemaBook } from './schemas/schemas.ts'

const versions = new WeakMap<WeirNode, string>()
const schemaBooks = new WeakMap<WeirNode, SchemaBook>()
const apis = new WeakMap<WeirNode, Promise<ConsoleApi>>()

export function consoleOf(node: WeirNode): Promise<ConsoleApi> {
  let api = apis.get(node)
  if (api === undefined) {
    const { services } = node
    api = import('./console-api.ts').then(({ ConsoleApi }) => {
      return new ConsoleApi(services, versions.get(node) ?? '', schemaBooks.get(node) ?? null)
    })
    apis.set(node, api)
  }
  return api
}

/** Lets the consoles of other nodes ask this one, also if it serves no HTTP itself. */
export function answerConsoles(node: WeirNode, version: string): void {
  versions.set(node, version)
  if (!node.isBroker) return
  node.services.peers.answer = async request => (await consoleOf(node)).answerPeer(request)
}

/** For a node that has just started: its part of an answer has data of schemas as JSON, whoever asks for it. */
export function showSchemas(node: WeirNode, schemas: SchemaBook): void {
  schemaBooks.set(node, schemas)
}
