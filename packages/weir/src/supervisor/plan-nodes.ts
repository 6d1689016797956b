// Plans the nodes of `weir start --brokers N`. Node ids and ports count up from those of the first
// node, each node has a directory below the first one's, and the first three are voters.
import { formatAddress } from '@weir/client'
import { isWildcard, OperatorError } from '@weir/core'
import {
  type BrokerSettings,
  dataDirectories,
  type ListenerAddress,
  nodeListeners,
} from '@weir/settings'

/** The number of voters. More would only make metadata changes slower. */
const MAX_VOTERS = 3
const MAX_PORT = 65_535

export interface PlannedNode {
  readonly nodeId: number
  readonly clients: readonly ListenerAddress[]
  /** Null on nodes that are not voters. */
  readonly controller: ListenerAddress | null
  readonly http: string
  readonly directories: readonly string[]
}

/**
 * Plans the nodes. Port 0 means any free port. Throws an OperatorError for settings that several
 * nodes cannot share.
 */
export function planNodes(settings: BrokerSettings, count: number): PlannedNode[] {
  if ((settings.get('advertised.listeners') ?? []).length > 0) {
    throw new OperatorError(
      'advertised.listeners cannot be used with --brokers, because each node needs its own address: remove the setting',
    )
  }
  const { clients, controller } = nodeListeners(settings)
  const first = settings.get('node.id')
  const nodes = Array.from({ length: count }, (_, index): PlannedNode => {
    const nodeId = first + index
    return {
      nodeId,
      clients: clients.map(listener => countUp(listener, index)),
      controller:
        controller === null || index >= MAX_VOTERS
          ? null
          : countUp({ ...controller, host: reachableHost(controller.host) }, index),
      http: httpOf(settings.get('weir.http.listen'), index),
      directories: dataDirectories(settings).map(directory => `${directory}/node-${nodeId}`),
    }
  })
  refuseSharedPorts(nodes)
  return nodes
}

/** The settings of one planned node in the form of --set. All ports must be known. */
export function assignmentsOf(node: PlannedNode, all: readonly PlannedNode[]): string[] {
  const voters = all.flatMap(({ nodeId, controller }) =>
    controller === null ? [] : `${nodeId}@${formatAddress(controller)}`,
  )
  const listeners = [...node.clients, ...(node.controller === null ? [] : [node.controller])]
  return [
    `node.id=${node.nodeId}`,
    `process.roles=${node.controller === null ? 'broker' : 'broker,controller'}`,
    `listeners=${listeners.map(each => `${each.name}://${formatAddress(each)}`).join(',')}`,
    `controller.quorum.voters=${voters.join(',')}`,
    `log.dirs=${node.directories.join(',')}`,
    `weir.http.listen=${node.http}`,
  ]
}

/** The host that programs on this machine can connect to. */
export function reachableHost(host: string): string {
  if (!isWildcard(host)) return host
  return host.includes(':') ? '::1' : '127.0.0.1'
}

function countUp(listener: ListenerAddress, index: number): ListenerAddress {
  if (listener.port === 0) return listener
  const port = listener.port + index
  if (port > MAX_PORT) {
    throw new OperatorError(
      `port ${port} of the last node is above ${MAX_PORT}: choose a lower first port`,
    )
  }
  return { ...listener, port }
}

function httpOf(address: string, index: number): string {
  const at = address.lastIndexOf(':')
  const port = Number(address.slice(at + 1))
  if (at < 0 || !Number.isInteger(port) || port === 0) return address
  return `${address.slice(0, at)}:${port + index}`
}

function refuseSharedPorts(nodes: readonly PlannedNode[]): void {
  const owners = new Map<number, number>()
  for (const { nodeId, clients, controller } of nodes) {
    for (const { port } of [...clients, ...(controller === null ? [] : [controller])]) {
      if (port === 0) continue
      const owner = owners.get(port)
      if (owner !== undefined) {
        throw new OperatorError(
          `nodes ${owner} and ${nodeId} would both listen on port ${port}: choose ports that are further apart`,
        )
      }
      owners.set(port, nodeId)
    }
  }
}
