// The listeners of a broker for clients, and clients in the same process, which reach them without a
// socket.

import type { Address } from '@weir/client'
import { assert, type Env, isWildcard } from '@weir/core'
import type { BrokerRegistrationRequestInit } from '@weir/protocol'
import { interBrokerListener, securityProtocolOf } from '@weir/settings'
import type { Services } from '../handlers/services.ts'
import { RequestMemory } from '../limits/request-memory.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'
import type { BrokerServer, ServerAccess } from '../server/broker-server.ts'
import { Dispatcher } from '../server/dispatch.ts'
import type { RequestInterceptor } from '../server/request-interceptor.ts'
import type { ControlPlane } from './control-plane.ts'
import { advertisedAddress, type BoundListener, listen } from './node-listeners.ts'
import { type ListenerUser, nodeClient, type OwnClient, userClient } from './own-client.ts'

export interface ClientListenersOptions {
  /** The name of this machine for others. */
  readonly hostName: string
  readonly onFatal: (error: Error) => void
  readonly interceptor?: ((services: Services) => RequestInterceptor) | undefined
  /** Complete when the listeners are bound. */
  readonly services: () => Services
}

/** As in broker registrations. */
const PROTOCOL_CODES = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const
const REQUEST_MEMORY_BYTES = 128 * 1024 * 1024

export class ClientListeners {
  readonly #env: Env
  readonly #plane: ControlPlane
  readonly #options: ClientListenersOptions
  readonly #servers: BrokerServer[] = []
  #bound: readonly BoundListener[] = []

  constructor(env: Env, plane: ControlPlane, options: ClientListenersOptions) {
    this.#env = env
    this.#plane = plane
    this.#options = options
  }

  /** Clients can connect afterwards; their requests wait for `open`. */
  async bind(): Promise<readonly BoundListener[]> {
    const memory = new RequestMemory(requestMemoryBytes(this.#plane.settings))
    const bound: BoundListener[] = []
    for (const address of this.#plane.listeners.clients) {
      const access = await this.#plane.security.accessOf(address.name)
      const server = this.#createServer(address.name, memory, access)
      this.#servers.push(server)
      const listener = await listen(server, address, '--listen')
      bound.push(listener)
      this.#checkHost(listener)
    }
    this.#bound = bound
    return bound
  }

  /** Serves requests from now on. */
  open(): void {
    for (const server of this.#servers) server.open()
  }

  /** Answers the requests in flight, and serves no more. */
  async stop(graceMs: number): Promise<void> {
    await Promise.all(this.#servers.map(server => server.stop(graceMs)))
  }

  /** The listeners as the broker registers them. */
  registered(): BrokerRegistrationRequestInit['listeners'] {
    const { listeners, settings } = this.#plane
    return this.#bound.map(listener => ({
      name: listener.name,
      ...advertisedAddress(listener, listeners, this.#options.hostName),
      securityProtocol: PROTOCOL_CODES[securityProtocolOf(settings.current, listener.name)],
    }))
  }

  /** For what runs beside this broker in its process: with the rights of a node. */
  ownClient(): OwnClient {
    const { security, settings } = this.#plane
    const { server, advertised } = this.#named(interBrokerListener(settings.current))
    return nodeClient(security.brokerEnv, server, advertised)
  }

  /** The same on behalf of a user, with the rights of that user. */
  clientOf(user: ListenerUser): OwnClient {
    const { server, advertised } = this.#named(user.listener)
    const tls = this.#plane.security.tlsTo(user.listener)
    return userClient(this.#env, server, advertised, { ...user, tls })
  }

  #checkHost(listener: BoundListener): void {
    const { listeners, security } = this.#plane
    const { host } = advertisedAddress(listener, listeners, this.#options.hostName)
    const isAsReached = isWildcard(listener.host) && !listeners.advertised.has(listener.name)
    const problem = security.hostProblem(listener.name, host, isAsReached)
    if (problem !== null) this.#env.log.warn(problem)
  }

  /** The first listener if none has the name. */
  #named(name: string): { readonly server: BrokerServer; readonly advertised: Address } {
    const index = Math.max(
      0,
      this.#bound.findIndex(each => each.name === name),
    )
    const bound = this.#bound[index]
    const server = this.#servers[index]
    assert(bound !== undefined && server !== undefined, 'the broker has no listener yet')
    const { listeners } = this.#plane
    return { server, advertised: advertisedAddress(bound, listeners, this.#options.hostName) }
  }

  #createServer(name: string, memory: RequestMemory, access: ServerAccess): BrokerServer {
    const services = this.#options.services()
    const info = { name, kind: 'broker' } as const
    const dispatcher = new Dispatcher({
      rows: services.apis,
      listenerKind: info.kind,
      log: this.#env.log,
      services,
      forwarder: this.#plane.forwarder,
      onFatal: this.#options.onFatal,
      interceptor: this.#options.interceptor?.(services),
    })
    return this.#plane.servers.create({
      info,
      access,
      dispatcher,
      memory,
      quotas: services.quotas,
      onConnectionClosed: id => {
        services.fetchSessions.onConnectionClosed(id)
        services.shares.delivery.sessions.onConnectionClosed(id)
      },
    })
  }
}

/**
 * Kafka's default -1 means no limit. Here it means the default of Weir, since memory is always
 * limited.
 */
function requestMemoryBytes(settings: NodeSettings): number {
  const given = settings.get('queued.max.request.bytes')
  return given > 0 ? given : REQUEST_MEMORY_BYTES
}
