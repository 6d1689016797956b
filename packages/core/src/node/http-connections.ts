// Bounds the connections of the HTTP listener without ever locking out a health check. A connection past the limit
// is still accepted for one request, which is served only if it is a health check.

import type net from 'node:net'
import type { Logger } from '../env.ts'

/** Connections past the limit that have not been answered yet. The oldest one makes room for a new one. */
const MAX_SURPLUS = 128
const LOG_INTERVAL_MS = 60_000

export class HttpConnections {
  readonly limit: number
  readonly #log: Logger
  readonly #regular = new Set<net.Socket>()
  readonly #surplus = new Set<net.Socket>()
  #loggedMs = Number.NEGATIVE_INFINITY

  constructor(limit: number, log: Logger) {
    this.limit = limit
    this.#log = log
  }

  add(socket: net.Socket): void {
    socket.once('close', () => {
      this.#regular.delete(socket)
      this.#surplus.delete(socket)
    })
    if (this.#regular.size < this.limit) {
      this.#regular.add(socket)
      return
    }
    const [oldest] = this.#surplus
    if (oldest !== undefined && this.#surplus.size >= MAX_SURPLUS) {
      this.#surplus.delete(oldest)
      oldest.destroy()
    }
    this.#surplus.add(socket)
    const nowMs = performance.now()
    if (nowMs - this.#loggedMs < LOG_INTERVAL_MS) return
    this.#loggedMs = nowMs
    this.#log.warn(
      'the HTTP connection limit is reached: new connections are served only health checks',
      {
        'weir.http.max.connections': this.limit,
        client: socket.remoteAddress ?? '',
      },
    )
  }

  /** Whether an accepted connection is within the limit, which it may have become since it was opened. */
  admits(socket: net.Socket): boolean {
    if (this.#regular.size < this.limit && this.#surplus.delete(socket)) this.#regular.add(socket)
    return this.#regular.has(socket)
  }

  destroyAll(): void {
    for (const socket of [...this.#regular, ...this.#surplus]) socket.destroy()
  }
}
