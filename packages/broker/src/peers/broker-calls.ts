// Calls from this broker to others, apart from replication: coordinators and partition leaders talk
// to each other. One connection per broker, opened by the first call and after it broke.

import { ClientError, Connection } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { ApiDefinition, Decoded, Fields, Init, Message } from '@weir/protocol'

const CONNECT_TIMEOUT_MS = 1_000
const HANDSHAKE_TIMEOUT_MS = 3_000
const REQUEST_TIMEOUT_MS = 30_000
/** How often a call that waits looks whether its broker is still there. */
const LOOK_INTERVAL_MS = 500

interface Link {
  readonly address: string
  readonly connecting: Promise<Connection>
  /** Null while it connects. */
  connection: Connection | null
}

export interface BrokerCallsParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  /** The listener on which brokers talk to each other. */
  readonly listenerName?: () => string
  /** After it a broker that says nothing counts as gone. Default: 30 s. */
  readonly requestTimeoutMs?: number
}

export class BrokerCalls {
  readonly #env: Env
  readonly #parts: BrokerCallsParts
  readonly #links = new Map<number, Link>()
  #isClosed = false

  constructor(env: Env, parts: BrokerCallsParts) {
    this.#env = env
    this.#parts = parts
  }

  /**
   * Asks a leader or coordinator. Rejects with ClientError, also when the broker is fenced meanwhile: it is neither any
   * more, and may never answer. The request may have taken effect anyway.
   */
  async request<Q extends Fields, S extends Fields>(
    brokerId: number,
    api: ApiDefinition<Q, S>,
    body: Init<Message<Q>>,
  ): Promise<Decoded<Message<S>>> {
    const connection = await this.#connectionTo(brokerId)
    const { clock } = this.#env
    const look = () => {
      if (this.#parts.metadata.brokers.get(brokerId)?.fenced !== false) connection.close()
      else timer = clock.after(LOOK_INTERVAL_MS, look)
    }
    let timer = clock.after(LOOK_INTERVAL_MS, look)
    try {
      return await connection.request(api, body)
    } finally {
      timer.cancel()
    }
  }

  /** Like `request`, for an API that ApiVersions does not list. */
  async requestAt<Q extends Fields, S extends Fields>(
    brokerId: number,
    api: ApiDefinition<Q, S>,
    body: Init<Message<Q>>,
    timeoutMs: number,
  ): Promise<Decoded<Message<S>>> {
    const connection = await this.#connectionTo(brokerId)
    return await connection.requestAt(api, api.maxVersion, body, timeoutMs)
  }

  close(): void {
    this.#isClosed = true
    for (const link of this.#links.values()) link.connection?.close()
    this.#links.clear()
  }

  async #connectionTo(brokerId: number): Promise<Connection> {
    const { metadata, nodeId, listenerName } = this.#parts
    const { endpoints = [] } = metadata.brokers.get(brokerId) ?? {}
    const name = listenerName?.()
    const endpoint = endpoints.find(each => each.name === name) ?? endpoints[0]
    if (this.#isClosed || endpoint === undefined) {
      throw new ClientError('connect', `the address of broker ${brokerId} is not known`)
    }
    const address = `${endpoint.host}:${endpoint.port}`
    const known = this.#links.get(brokerId)
    if (known?.address === address && known.connection?.isOpen !== false) return known.connecting
    known?.connection?.close()
    const connecting = Connection.open(this.#env, endpoint, {
      clientId: `broker-${nodeId}`,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
      requestTimeoutMs: this.#parts.requestTimeoutMs ?? REQUEST_TIMEOUT_MS,
    })
    const link: Link = { address, connecting, connection: null }
    this.#links.set(brokerId, link)
    try {
      link.connection = await connecting
    } catch (error) {
      if (this.#links.get(brokerId) === link) this.#links.delete(brokerId)
      throw error
    }
    if (this.#links.get(brokerId) !== link) link.connection.close()
    return link.connection
  }
}
