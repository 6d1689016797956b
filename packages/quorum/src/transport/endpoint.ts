// The serving side of the private API: one `Endpoint` for each connection that another node opened.
// The server around it (the controller listener) passes it the request bodies.

import {
  decodeTransportRequest,
  encodeTransportResponse,
  type Hello,
  type HelloReply,
  type Member,
  type Message,
  RaftCodecError,
} from '@weir/raft'
import { processOf } from './identity.ts'
import type { LiveProcesses, NodeProcess } from './live-processes.ts'

export interface EndpointHost {
  readonly processes: LiveProcesses
  /** Responds to a hello. If the node is refused, its connection is closed. */
  greet(hello: Hello): HelloReply
  received(message: Message): void
  /** The leader, if it is known and not this node. */
  leaderElsewhere(): Pick<Member, 'id' | 'address'> | null
  /** Returns the messages for a node that cannot be reached, as soon as there are any. */
  poll(nodeId: number): Promise<readonly Message[]>
}

const NO_MESSAGES: readonly Message[] = []

export class Endpoint {
  readonly #host: EndpointHost
  readonly #ownId: number
  #peer: NodeProcess | null = null
  #isClosed = false

  constructor(host: EndpointHost, ownId: number) {
    this.#host = host
    this.#ownId = ownId
  }

  /** The node on the other side, once it said hello; null before. */
  get peerId(): number | null {
    return this.#peer?.nodeId ?? null
  }

  /**
   * Returns the response body for a request body. Rejects with RaftCodecError for an invalid
   * request: close the connection.
   */
  async handle(body: Buffer): Promise<Buffer> {
    const request = decodeTransportRequest(body)
    let hello: HelloReply | null = null
    if (request.hello !== null) {
      hello = this.#host.greet(request.hello)
      if (hello.refusal !== '')
        return encodeTransportResponse({ hello, messages: NO_MESSAGES, leader: null })
      this.#opened(processOf(request.hello))
    }
    const peer = this.#peer
    if (peer === null) throw new RaftCodecError('messages before the hello')
    // Another process uses this node's id now: messages of this one say nothing about the other
    // one's log.
    if (!this.#host.processes.isCurrent(peer))
      throw new RaftCodecError(`another process has replaced this process of node ${peer.nodeId}`)
    this.#host.processes.heard(peer)
    const peerId = peer.nodeId
    for (const message of request.messages) {
      if (message.from !== peerId || message.to !== this.#ownId)
        throw new RaftCodecError(
          `node ${peerId} sent a message from node ${message.from} to node ${message.to}`,
        )
      this.#host.received(message)
    }
    // It asks all voters that it knows, and the leader may have become one since.
    const isLooking = request.messages.some(message => message.type === 'observe')
    const leader = isLooking ? this.#host.leaderElsewhere() : null
    const messages = request.isPoll ? await this.#host.poll(peerId) : NO_MESSAGES
    return encodeTransportResponse({ hello, messages, leader })
  }

  #opened(process: NodeProcess): void {
    if (this.#peer !== null) this.#host.processes.closed(this.#peer, false)
    this.#peer = process
    if (!this.#isClosed) this.#host.processes.opened(process, false)
  }

  /** The connection was closed. */
  closed(): void {
    if (this.#peer !== null && !this.#isClosed) this.#host.processes.closed(this.#peer, false)
    this.#isClosed = true
  }
}
