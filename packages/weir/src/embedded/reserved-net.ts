// A network that binds ports before the brokers ask for them. The nodes of a cluster must know each
// other's ports before they start, and no other program may take one in between.

import {
  assert,
  type ConnectOptions,
  type Listener,
  type ListenOptions,
  type Net,
  type ServerTls,
  type Socket,
} from '@weir/core'

interface Reservation {
  readonly listener: Listener
  /** Null until the port is listened on; connections made before are closed. */
  onSocket: ((socket: Socket) => void) | null
}

export class ReservedNet implements Net {
  readonly #net: Net
  readonly #reservations = new Map<number, Reservation>()

  constructor(net: Net) {
    this.#net = net
  }

  /** Binds any free port and keeps it for the next `listen` on it. */
  async reserve(host: string): Promise<number> {
    const listener = await this.#net.listen({ host, port: 0 }, socket => {
      if (reservation.onSocket === null) socket.destroy()
      else reservation.onSocket(socket)
    })
    const reservation: Reservation = { listener, onSocket: null }
    this.#reservations.set(listener.port, reservation)
    return listener.port
  }

  async listen(options: ListenOptions, onSocket: (socket: Socket) => void): Promise<Listener> {
    const reservation = this.#reservations.get(options.port)
    if (reservation === undefined) return await this.#net.listen(options, onSocket)
    assert(options.tls === undefined, 'a reserved port is in the clear')
    this.#reservations.delete(options.port)
    reservation.onSocket = onSocket
    return reservation.listener
  }

  checkTls(options: ServerTls): void {
    this.#net.checkTls?.(options)
  }

  connect(options: ConnectOptions): Promise<Socket> {
    return this.#net.connect(options)
  }

  /** Releases the ports that nobody has listened on. */
  async close(): Promise<void> {
    for (const { listener } of this.#reservations.values()) await listener.close()
    this.#reservations.clear()
  }
}
