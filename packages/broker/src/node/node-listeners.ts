// The listeners of a node, and the addresses that it announces.

import { isWildcard, OperatorError } from '@weir/core'
import type { ListenerAddress, NodeListeners } from '@weir/settings'
import type { BrokerServer } from '../server/broker-server.ts'

/** Where a listener is bound. */
export interface BoundListener {
  readonly name: string
  readonly host: string
  readonly port: number
}

const REASONS: Readonly<Record<string, string>> = {
  EADDRNOTAVAIL: 'this machine does not have the address',
  ENOTFOUND: 'unknown host name',
  EAI_AGAIN: 'the host name cannot be resolved at the moment',
  EACCES: 'ports below 1024 need special permission',
}

/**
 * Binds a server. Rejects with an OperatorError; `flag` is the option that the operator could
 * change.
 */
export async function listen(
  server: BrokerServer,
  { name, host, port }: ListenerAddress,
  flag: string,
): Promise<BoundListener> {
  try {
    return { name, host, port: await server.listen(host, port) }
  } catch (error) {
    const { code } = error as { readonly code?: string }
    const where = `${host}:${port}`
    if (code === 'EADDRINUSE') {
      const mend = `stop the other program or choose another port with ${flag} HOST:PORT`
      throw new OperatorError(`${where} is in use by another program: ${mend}`, error)
    }
    const mend = `choose another address with ${flag} HOST:PORT`
    const why = REASONS[code ?? ''] ?? code ?? String(error)
    throw new OperatorError(`cannot listen on ${where} (${why}): ${mend}`, error)
  }
}

/** The address by which other machines reach a listener. */
export function advertisedAddress(
  { name, host, port }: BoundListener,
  { advertised }: NodeListeners,
  hostName: string,
): { readonly host: string; readonly port: number } {
  const given = advertised.get(name)
  const ownHost = isWildcard(host) ? hostName : host
  // As in Kafka, an advertised port 0 is the one that was listened on.
  return { host: given?.host ?? ownHost, port: given?.port || port }
}
