// The network of one run of a broker. Its listeners and connections close with the run.

import {
  type ConnectOptions,
  type Listener,
  type ListenOptions,
  type Net,
  NetError,
  type ServerTls,
  type Socket,
  type SocketHandlers,
} from '@weir/core'

export class KillableNet implements Net {
  readonly #net: Net
  readonly #listeners = new Set<Listener>()
  readonly #sockets = new Set<KillableSocket>()
  #isAlive = true
  #onAllClosed: (() => void) | null = null

  constructor(net: Net) {
    this.#net = net
  }

  async listen(options: ListenOptions, onSocket: (socket: Socket) => void): Promise<Listener> {
    const listener = await this.#net.listen(options, socket => {
      if (this.#isAlive) onSocket(this.#adopt(socket))
      else socket.destroy()
    })
    if (!this.#isAlive) {
      await listener.close()
      throw ended()
    }
    this.#listeners.add(listener)
    return listener
  }

  checkTls(options: ServerTls): void {
    this.#net.checkTls?.(options)
  }

  async connect(options: ConnectOptions): Promise<Socket> {
    const socket = await this.#net.connect(options)
    if (this.#isAlive) return this.#adopt(socket)
    socket.destroy()
    throw ended()
  }

  /** Resolves when all of them are closed. */
  async end(): Promise<void> {
    this.#isAlive = false
    await Promise.all([...this.#listeners].map(listener => listener.close()))
    if (this.#sockets.size === 0) return
    await new Promise<void>(resolve => {
      this.#onAllClosed = resolve
      for (const socket of [...this.#sockets]) socket.destroy()
    })
  }

  #adopt(socket: Socket): Socket {
    const adopted = new KillableSocket(socket, () => {
      this.#sockets.delete(adopted)
      if (this.#sockets.size === 0) this.#onAllClosed?.()
    })
    this.#sockets.add(adopted)
    return adopted
  }
}

/** A socket that reports when it is closed. */
class KillableSocket implements Socket {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress: string
  readonly localPort: number
  readonly #socket: Socket
  readonly #onClosed: () => void
  #isStarted = false

  constructor(socket: Socket, onClosed: () => void) {
    this.#socket = socket
    this.#onClosed = onClosed
    this.remoteAddress = socket.remoteAddress
    this.remotePort = socket.remotePort
    this.localAddress = socket.localAddress
    this.localPort = socket.localPort
  }

  get peerCertificate(): Buffer | null {
    return this.#socket.peerCertificate ?? null
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedBytes
  }

  start(handlers: SocketHandlers): void {
    this.#isStarted = true
    const onClose = (error: Error | null) => {
      this.#onClosed()
      handlers.onClose(error)
    }
    this.#socket.start({
      onData: chunk => handlers.onData(chunk),
      onEnd: () => handlers.onEnd(),
      onDrain: () => handlers.onDrain(),
      onClose,
    })
  }

  write(chunks: readonly Buffer[], onFlushed?: () => void): boolean {
    return this.#socket.write(chunks, onFlushed)
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
    // Only a socket that was started tells of its end.
    if (!this.#isStarted) this.#onClosed()
  }
}

function ended(): NetError {
  return new NetError('ECONNABORTED', 'the broker was killed')
}
