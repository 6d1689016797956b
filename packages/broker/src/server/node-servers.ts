// Creates the servers for a node's listeners, with limits from the settings and connection ids that
// are unique over all of them.

import type { Env } from '@weir/core'
import { canonicalAddress } from '@weir/security'
import { connectionOverrides, interBrokerListener, nodeListeners } from '@weir/settings'
import type { ClientQuotas } from '../limits/client-quotas.ts'
import type { RequestMemory } from '../limits/request-memory.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'
import { BrokerServer, type ServerAccess } from './broker-server.ts'
import type { Dispatcher } from './dispatch.ts'
import type { ListenerInfo } from './request-context.ts'

/**
 * The share of the process's open files that all connections together may use, so that some are left for the
 * logs: otherwise a directory would go offline. Nodes find room when clients have taken all of theirs.
 */
const CLIENT_SHARE = 0.75
const NODE_SHARE = 0.85
/** @limit Kafka protocol | Estimated memory of open connections, at 4 KB each. Connections may also use 75% of the process's open files | % of the heap | An idle connection of the address with the most connections is closed, or the new one is refused. */
const CONNECTIONS_HEAP_PERCENT = 15
const CONNECTION_BYTES = 4_000

export class NodeServers {
  readonly #servers: BrokerServer[] = []
  readonly #env: Env
  readonly #settings: NodeSettings
  #lastConnectionId = 0

  constructor(env: Env, settings: NodeSettings) {
    this.#env = env
    this.#settings = settings
  }

  /** All servers, for clients and controllers. */
  get all(): readonly BrokerServer[] {
    return this.#servers
  }

  create(parts: {
    readonly info: ListenerInfo
    readonly access: ServerAccess
    readonly dispatcher: Dispatcher
    readonly memory: RequestMemory
    readonly quotas?: ClientQuotas
    readonly onConnectionClosed: (connectionId: number) => void
  }): BrokerServer {
    const settings = this.#settings
    const { kind } = parts.info
    const isOfNodes = this.#isOfNodes(parts.info)
    const { maxOpen = Number.POSITIVE_INFINITY } = this.#env.net
    const heapBytes = this.#env.heap?.limitBytes ?? Number.POSITIVE_INFINITY
    const fitting = (heapBytes * CONNECTIONS_HEAP_PERCENT) / 100 / CONNECTION_BYTES
    const share = isOfNodes ? NODE_SHARE : CLIENT_SHARE
    const openLimit = Math.floor(Math.min(maxOpen, fitting / CLIENT_SHARE) * share)
    const elsewhere = (count: (server: BrokerServer) => number) =>
      this.#servers.reduce((sum, each) => (each === server ? sum : sum + count(each)), 0)
    const server: BrokerServer = new BrokerServer({
      env: this.#env,
      ...parts,
      // Asked for each request: settings may change.
      limits: {
        get maxRequestBytes() {
          return settings.get('socket.request.max.bytes')
        },
        get maxConnections() {
          const openElsewhere = elsewhere(each => each.connectionCount)
          return Math.min(settings.get('max.connections'), openLimit - openElsewhere)
        },
        maxConnectionsFrom: address =>
          (overrideOf(settings.get('max.connections.per.ip.overrides'), address) ??
            settings.get('max.connections.per.ip')) -
          elsewhere(each => (each.listener.kind === kind ? each.connectionsFrom(address) : 0)),
        get maxConnectionRate() {
          return isOfNodes ? Number.POSITIVE_INFINITY : settings.get('max.connection.creation.rate')
        },
        get maxIdleMs() {
          return settings.get('connections.max.idle.ms')
        },
      },
      newConnectionId: () => ++this.#lastConnectionId,
    })
    this.#servers.push(server)
    return server
  }

  /** Whether only nodes connect there, which are never kept waiting. */
  #isOfNodes({ kind, name }: ListenerInfo): boolean {
    const { current } = this.#settings
    const isAlone = nodeListeners(current).clients.length < 2
    return kind === 'controller' || (!isAlone && name === interBrokerListener(current))
  }
}

function overrideOf(text: string, address: string): number | undefined {
  if (text === '') return undefined
  const wanted = canonicalAddress(address)
  for (const [each, count] of connectionOverrides(text)) {
    if (canonicalAddress(each) === wanted) return count
  }
  return undefined
}
