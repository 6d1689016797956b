// A listener of a node: accepts connections, limits their number, closes idle ones, and ends all of
// them cleanly when the node stops.

import {
  type Clock,
  type Env,
  type Listener,
  LogThrottle,
  type ServerTls,
  type Socket,
  type Timer,
} from '@weir/core'
import { QuotaTable, RateBudget } from '@weir/security'
import { ClientQuotas } from '../limits/client-quotas.ts'
import { ClientShares } from '../limits/client-share.ts'
import type { RequestMemory } from '../limits/request-memory.ts'
import { RequestTurns } from '../limits/request-turns.ts'
import { ClientErrors } from './client-errors.ts'
import { Connection } from './connection.ts'
import type { ConnectionHost } from './connection-host.ts'
import { type NewLogin, settledLogin } from './connection-login.ts'
import type { Dispatcher } from './dispatch.ts'
import type { PendingRequest } from './pending-request.ts'
import type { ListenerInfo, Principal } from './request-context.ts'
import { RequestStats } from './request-stats.ts'
import { socketPair } from './socket-pair.ts'

/** Limits that may change while the server runs, so they are read each time. */
export interface ServerLimits {
  readonly maxRequestBytes: number
  readonly maxConnections: number
  readonly maxConnectionsFrom: (address: string) => number
  /** New connections per second; any number unless given. */
  readonly maxConnectionRate?: number
  readonly maxIdleMs: number
}

/** How clients have to connect to the listener. */
export interface ServerAccess {
  /** Null: in the clear. */
  readonly tls: (() => ServerTls) | null
  /** Null: clients do not log in. */
  readonly newLogin: NewLogin | null
}

export interface BrokerServerOptions {
  readonly env: Env
  readonly dispatcher: Dispatcher
  readonly memory: RequestMemory
  readonly info: ListenerInfo
  /** In the clear and for everybody, unless given. */
  readonly access?: ServerAccess
  readonly limits: ServerLimits
  /** The quotas for clients of this listener; none unless given. */
  readonly quotas?: ClientQuotas
  /** Unique during the node's life, over all its listeners; never 0. */
  readonly newConnectionId: () => number
  readonly onConnectionClosed: (connectionId: number) => void
}

const SWEEP_MS = 5_000
/** The default of max.connection.creation.rate. */
const UNLIMITED_RATE = 2 ** 31 - 1
/** A connection that would have to wait for longer is closed after this. */
const MAX_ACCEPT_PAUSE_MS = 1_000
/**
 * The time after which a peer is cut off that makes no progress while memory is short, with half a
 * frame or unread responses.
 */
const STALLED_MS = 10_000
/**
 * Above this many unsent bytes on all connections, peers that do not read are cut off.
 * @limit Kafka protocol | Unsent responses of all connections | bytes | Connections whose clients do not read are closed.
 */
const UNSENT_LIMIT_BYTES = 256 * 1024 * 1024

export interface InsideOptions {
  /** The address of this node, as the client knows it. */
  readonly localAddress: string
  /** 127.0.0.1 unless given. */
  readonly remoteAddress?: string
  readonly principal?: Principal
}

export class BrokerServer implements ConnectionHost {
  readonly dispatcher: Dispatcher
  readonly memory: RequestMemory
  readonly listener: ListenerInfo
  readonly newLogin: NewLogin | null
  readonly requestStats = new RequestStats()
  readonly clientErrors: ClientErrors
  readonly turns: RequestTurns
  readonly shares = new ClientShares()
  readonly quotas: ClientQuotas
  /**
   * Counters since the start: accepted, refused because there were too many, closed because of the
   * peer.
   */
  acceptedCount = 0
  refusedCount = 0
  failedCount = 0
  readonly #env: Env
  readonly #clock: Clock
  readonly #peerLog: LogThrottle
  readonly #tls: (() => ServerTls) | null
  readonly #limits: ServerLimits
  readonly #newConnectionId: () => number
  readonly #onConnectionClosed: (connectionId: number) => void
  readonly #connections = new Set<Connection>()
  readonly #countByAddress = new Map<string, number>()
  readonly #acceptBudget = new RateBudget()
  #socketListener: Listener | null = null
  #sweepTimer: Timer | null = null
  #isServing = false
  #isStopping = false
  #onAllClosed: (() => void) | null = null

  constructor(options: BrokerServerOptions) {
    this.#env = options.env
    this.#clock = options.env.clock
    this.clientErrors = new ClientErrors(() => this.#clock.nowMs())
    this.turns = new RequestTurns(options.env.clock)
    this.#peerLog = new LogThrottle(options.env.clock, options.env.log)
    this.quotas = options.quotas ?? new ClientQuotas(options.env.clock, new QuotaTable())
    this.dispatcher = options.dispatcher
    this.memory = options.memory
    this.listener = options.info
    this.newLogin = options.access?.newLogin ?? null
    this.#tls = options.access?.tls ?? null
    this.#limits = options.limits
    this.#newConnectionId = options.newConnectionId
    this.#onConnectionClosed = options.onConnectionClosed
  }

  get connections(): Iterable<Connection> {
    return this.#connections
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  connectionsFrom(address: string): number {
    return this.#countByAddress.get(address) ?? 0
  }

  get maxRequestBytes(): number {
    return this.#limits.maxRequestBytes
  }

  nowMs(): number {
    return this.#clock.monotonicMs()
  }

  after(delayMs: number, fn: () => void): void {
    this.#clock.after(delayMs, fn)
  }

  soon(fn: () => void): void {
    this.#clock.soon(fn)
  }

  /** Starts to accept connections, and returns the port. Rejects with NetError (EADDRINUSE ...). */
  async listen(host: string, port: number): Promise<number> {
    const tls = this.#tls === null ? {} : { tls: this.#tls }
    const listener = await this.#env.net.listen({ host, port, ...tls }, socket =>
      this.#accept(socket),
    )
    this.#socketListener = listener
    this.#scheduleSweep()
    return listener.port
  }

  /** Starts to serve. Connections that were accepted earlier have waited. */
  open(): void {
    this.#isServing = true
    for (const connection of [...this.#connections]) connection.resumeReading()
  }

  get isServing(): boolean {
    return this.#isServing
  }

  /**
   * Stops accepting at once, answers requests in flight for up to `graceMs`, and then closes all
   * connections.
   */
  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true
    this.#sweepTimer?.cancel()
    await this.#socketListener?.close()
    for (const connection of [...this.#connections]) connection.finish()
    if (this.#connections.size === 0) return
    await new Promise<void>(resolve => {
      const timer = this.#clock.after(graceMs, () => {
        for (const connection of [...this.#connections]) connection.destroy()
      })
      this.#onAllClosed = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  onBadPeer(connection: Connection, reason: string): void {
    this.failedCount++
    this.clientErrors.closed(connection, reason)
    this.#peerLog.warn('closing a connection', {
      peer: `${connection.remoteAddress}:${connection.remotePort}`,
      reason,
    })
  }

  onUnencodable(request: PendingRequest, error: unknown): void {
    const { definition } = request.row
    const api = `${definition.name} v${request.apiVersion}`
    this.#env.log.error(`cannot encode the response to ${api}`, { error })
  }

  onClosed(connection: Connection): void {
    this.#connections.delete(connection)
    const address = connection.remoteAddress
    const count = (this.#countByAddress.get(address) ?? 1) - 1
    if (count === 0) this.#countByAddress.delete(address)
    else this.#countByAddress.set(address, count)
    this.#onConnectionClosed(connection.id)
    if (this.#connections.size === 0) this.#onAllClosed?.()
  }

  /**
   * Connects from this process. With a `principal` the client is known; otherwise it logs in as the
   * listener asks, and counts as coming from `remoteAddress`.
   */
  connectInside(options: InsideOptions): Socket {
    const { principal } = options
    const { client, server } = socketPair(this.#clock, options)
    const address = server.remoteAddress
    this.#countByAddress.set(address, (this.#countByAddress.get(address) ?? 0) + 1)
    const login = principal === undefined ? undefined : settledLogin(principal)
    this.#connections.add(new Connection(this, server, this.#newConnectionId(), login))
    return client
  }

  #accept(socket: Socket): void {
    const { remoteAddress } = socket
    const limits = this.#limits
    const count = this.#countByAddress.get(remoteAddress) ?? 0
    const isTooMany =
      count >= limits.maxConnectionsFrom(remoteAddress) ||
      (this.#connections.size >= limits.maxConnections && !this.#makeRoomFor(remoteAddress))
    if (isTooMany || this.#isStopping) {
      if (isTooMany) {
        this.refusedCount++
        this.#peerLog.warn('refused a connection: too many are open', { peer: remoteAddress })
      }
      socket.destroy()
      return
    }
    this.acceptedCount++
    this.#countByAddress.set(remoteAddress, count + 1)
    const connection = new Connection(this, socket, this.#newConnectionId())
    this.#connections.add(connection)
    this.#keepRate(connection, limits.maxConnectionRate ?? UNLIMITED_RATE)
  }

  /**
   * Closes an idle connection of the address that has most, so that nobody can take all. False if the
   * new one would have no fewer.
   */
  #makeRoomFor(address: string): boolean {
    let most = (this.#countByAddress.get(address) ?? 0) + 1
    let crowded: string | null = null
    for (const [each, count] of this.#countByAddress) {
      if (count <= most) continue
      most = count
      crowded = each
    }
    let idlest: Connection | null = null
    for (const connection of this.#connections) {
      if (connection.remoteAddress !== crowded || !connection.isIdle) continue
      if (idlest === null || connection.lastActiveMs < idlest.lastActiveMs) idlest = connection
    }
    if (idlest === null) return false
    this.#peerLog.warn(
      'closing an idle connection of the address with the most connections: too many are open',
      {
        peer: crowded,
        open: most,
      },
    )
    idlest.destroy()
    return true
  }

  /** A client that connects too often waits; one that does not stop is told by a closed connection. */
  #keepRate(connection: Connection, maxRate: number): void {
    const ownPauseMs = this.quotas.useConnection(connection.remoteAddress)
    const commonPauseMs =
      maxRate < UNLIMITED_RATE ? this.#acceptBudget.use(1, Math.max(1, maxRate), this.nowMs()) : 0
    const pauseMs = Math.max(ownPauseMs, commonPauseMs)
    if (pauseMs <= 0) return
    connection.holdBack(pauseMs)
    if (pauseMs <= MAX_ACCEPT_PAUSE_MS) return
    const who = ownPauseMs >= commonPauseMs ? 'its address opens' : 'clients open'
    this.#peerLog.warn(`closing a connection: ${who} too many per second`, {
      peer: connection.remoteAddress,
    })
    this.#clock.after(MAX_ACCEPT_PAUSE_MS, () => connection.destroy())
  }

  #scheduleSweep(): void {
    if (this.#isStopping) return
    this.#sweepTimer = this.#clock.after(SWEEP_MS, () => {
      this.#sweep()
      this.#scheduleSweep()
    })
  }

  #sweep(): void {
    this.memory.pool.trim()
    const nowMs = this.nowMs()
    const { maxIdleMs } = this.#limits
    const { isShort } = this.memory
    let unsentBytes = 0
    for (const connection of this.#connections) unsentBytes += connection.unsentBytes
    for (const connection of this.#connections) {
      const silentMs = nowMs - connection.lastActiveMs
      if (silentMs > maxIdleMs && connection.isIdle) connection.destroy()
      else if (isShort && silentMs > STALLED_MS && connection.hasHalfFrame) {
        this.onBadPeer(connection, 'an incomplete request while memory is short')
        connection.destroy()
      } else if (unsentBytes > UNSENT_LIMIT_BYTES && silentMs > STALLED_MS && connection.isSlow) {
        this.onBadPeer(connection, 'unread responses while memory is short')
        connection.destroy()
      }
    }
  }
}
