// Checks the ports of a local cluster before any node starts: a port in use is reported as one
// sentence, and a free port chosen for 0 stays the same across restarts.

import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'
import { formatAddress } from '@weir/client'
import { OperatorError } from '@weir/core'
import type { ListenerAddress } from '@weir/settings'
import type { PlannedNode } from './plan-nodes.ts'

/**
 * Linux gives these to nobody who asks for any port, so that one is still free when its node starts, now or after a
 * crash.
 */
const FIRST_QUIET_PORT = 61_000
const END_OF_PORTS = 65_536
const ATTEMPTS = 20

/** A port that stays free until somebody asks for it by its number. */
export async function freePort(host = '127.0.0.1'): Promise<number> {
  const server = await listenAnywhere(host)
  const port = portOf(server)
  await new Promise(resolve => server.close(resolve))
  return port
}

/**
 * Returns the plan with a free port for each 0. Throws an OperatorError for a port in use. Another
 * program may still take a port before the node starts; the node then reports it.
 */
export async function settlePorts(nodes: readonly PlannedNode[]): Promise<PlannedNode[]> {
  const held: Server[] = []
  const settle = async (listener: ListenerAddress): Promise<ListenerAddress> => {
    const server = await hold(listener, nodes)
    held.push(server)
    return { ...listener, port: portOf(server) }
  }
  try {
    const settled: PlannedNode[] = []
    for (const node of nodes) {
      const clients: ListenerAddress[] = []
      for (const listener of node.clients) clients.push(await settle(listener))
      const controller = node.controller === null ? null : await settle(node.controller)
      settled.push({ ...node, clients, controller })
    }
    return settled
  } finally {
    await Promise.all(held.map(server => new Promise(resolve => server.close(resolve))))
  }
}

async function hold(listener: ListenerAddress, nodes: readonly PlannedNode[]): Promise<Server> {
  const { host, port } = listener
  try {
    return await (port === 0 ? listenAnywhere(host) : listen(host, port))
  } catch (error) {
    const where = formatAddress(listener)
    const { code } = error as NodeJS.ErrnoException
    if (code !== 'EADDRINUSE') {
      throw new OperatorError(`cannot listen on ${where} (${code ?? String(error)})`, error)
    }
    throw new OperatorError(
      `${where} is in use by another program, and ${nodes.length} nodes need the ports ${portsOf(nodes)}: stop that program or choose other ports with --listen HOST:PORT`,
      error,
    )
  }
}

async function listen(host: string, port: number): Promise<Server> {
  const server = createServer()
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen({ port, ...(host === '' ? {} : { host }) }, resolve)
  })
  return server
}

async function listenAnywhere(host: string): Promise<Server> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      return await listen(host, randomInt(FIRST_QUIET_PORT, END_OF_PORTS))
    } catch {
      // Taken, or not allowed.
    }
  }
  return await listen(host, 0)
}

function portOf(server: Server): number {
  const address = server.address()
  return typeof address === 'object' ? (address?.port ?? 0) : 0
}

/** Formats the ports as `9092-9094 and 10092-10094`. */
function portsOf(nodes: readonly PlannedNode[]): string {
  const range = (listeners: readonly (ListenerAddress | null | undefined)[]): string => {
    const ports = listeners.flatMap(listener => listener?.port || [])
    const [first = 0, last = first] = [ports[0], ports.at(-1)]
    return first === last ? String(first) : `${first}-${last}`
  }
  return `${range(nodes.map(node => node.clients[0]))} and ${range(nodes.map(node => node.controller))}`
}
