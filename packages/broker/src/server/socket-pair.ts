// Two sockets that are connected to each other in this process. What one end writes is copied, and
// arrives at the other one in a later turn of the event loop.

import type { Clock, Socket, SocketHandlers } from '@weir/core'

const HIGH_WATER_BYTES = 256 * 1024
const HERE = '127.0.0.1'

export interface SocketPair {
  readonly client: Socket
  readonly server: Socket
}

export interface PairAddresses {
  /** The address of the server. */
  readonly localAddress: string
  /** The address of the client, 127.0.0.1 unless given. */
  readonly remoteAddress?: string
}

export function socketPair(
  clock: Clock,
  { localAddress, remoteAddress = HERE }: PairAddresses,
): SocketPair {
  const client = new InnerSocket(clock, remoteAddress, localAddress)
  const server = new InnerSocket(clock, localAddress, remoteAddress)
  client.connectTo(server)
  server.connectTo(client)
  return { client, server }
}

class InnerSocket implements Socket {
  readonly remoteAddress: string
  readonly remotePort = 0
  readonly localAddress: string
  readonly localPort = 0
  readonly #clock: Clock
  #peer: InnerSocket | null = null
  #handlers: SocketHandlers | null = null
  readonly #received: Buffer[] = []
  #receivedBytes = 0
  #isPaused = false
  #isScheduled = false
  #needsDrain = false
  /** The peer sends no more. */
  #hasPeerEnded = false
  #hasReportedEnd = false
  #hasEnded = false
  #isClosed = false

  constructor(clock: Clock, localAddress: string, remoteAddress: string) {
    this.#clock = clock
    this.localAddress = localAddress
    this.remoteAddress = remoteAddress
  }

  connectTo(peer: InnerSocket): void {
    this.#peer = peer
  }

  get bufferedBytes(): number {
    const peer = this.#peer
    return peer === null ? 0 : peer.#receivedBytes
  }

  start(handlers: SocketHandlers): void {
    this.#handlers = handlers
    this.#schedule()
  }

  write(chunks: readonly Buffer[], onFlushed?: () => void): boolean {
    const peer = this.#peer
    if (onFlushed !== undefined) this.#clock.soon(onFlushed)
    if (peer === null || this.#isClosed || this.#hasEnded) return false
    const bytes = Buffer.concat(chunks)
    peer.#received.push(bytes)
    peer.#receivedBytes += bytes.length
    peer.#schedule()
    this.#needsDrain = peer.#receivedBytes > HIGH_WATER_BYTES
    return !this.#needsDrain
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#schedule()
  }

  end(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#peer?.onPeerEnded()
    if (this.#hasReportedEnd) this.destroy()
  }

  destroy(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#received.length = 0
    this.#receivedBytes = 0
    if (!this.#hasEnded) this.#peer?.onPeerEnded()
    this.#hasEnded = true
    this.#clock.soon(() => this.#handlers?.onClose(null))
  }

  onPeerEnded(): void {
    this.#hasPeerEnded = true
    this.#schedule()
  }

  #schedule(): void {
    if (this.#isScheduled || this.#handlers === null) return
    this.#isScheduled = true
    this.#clock.soon(() => {
      this.#isScheduled = false
      this.#deliver()
    })
  }

  #deliver(): void {
    while (!this.#isPaused && !this.#isClosed) {
      const bytes = this.#received.shift()
      if (bytes === undefined) break
      this.#receivedBytes -= bytes.length
      this.#handlers?.onData(bytes)
    }
    if (this.#received.length > 0 || this.#isClosed) return
    this.#peer?.onDelivered()
    if (!this.#hasPeerEnded || this.#hasReportedEnd || this.#isPaused) return
    this.#hasReportedEnd = true
    this.#handlers?.onEnd()
    if (this.#hasEnded) this.destroy()
  }

  onDelivered(): void {
    if (!this.#needsDrain || this.#isClosed) return
    this.#needsDrain = false
    this.#handlers?.onDrain()
  }
}
