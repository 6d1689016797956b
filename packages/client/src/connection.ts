// One connection to a broker. Requests are pipelined, and responses arrive in the same order.
//
// Invariants: the correlation ids of #inFlight increase, and a response belongs to the first of
// them; after `#fail` no request is in flight, and every later one is refused. A request that times
// out closes the connection, because all later ones would have to wait for its response.
import { type Env, errorMessage, NetError, type Socket, type Timer } from '@weir/core'
import {
  type ApiDefinition,
  type Decoded,
  DecodeError,
  decodeMessage,
  decodeResponseHeader,
  encodeRequestFrame,
  type Fields,
  type FrameMemory,
  FrameSplitter,
  type Init,
  type Message,
} from '@weir/protocol'
import { type Address, formatAddress } from './address.ts'
import { type ApiVersionRange, negotiateApiVersions, type VersionTable } from './api-versions.ts'
import { ClientError } from './errors.ts'

export interface ConnectionOptions {
  readonly clientId: string
  readonly connectTimeoutMs: number
  readonly requestTimeoutMs: number
  /** The timeout of the first response, which lists the API versions. Default: requestTimeoutMs. */
  readonly handshakeTimeoutMs?: number
  /** Memory for responses. With it, their bytes are only valid until `giveBack`. */
  readonly memory?: FrameMemory
}

export interface RequestOptions {
  /** Limits the range of versions; inclusive. */
  readonly minVersion?: number
  readonly maxVersion?: number
  readonly timeoutMs?: number
}

interface InFlight {
  readonly correlationId: number
  readonly apiName: string
  readonly timer: Timer
  readonly onFrame: (frame: Buffer) => void
  readonly onError: (error: ClientError) => void
}

export class Connection {
  readonly address: string
  readonly #env: Env
  readonly #socket: Socket
  readonly #options: ConnectionOptions
  readonly #splitter: FrameSplitter
  readonly #inFlight: InFlight[] = []
  #versions: VersionTable = new Map()
  #nextCorrelationId = 0
  #failure: ClientError | null = null

  private constructor(env: Env, socket: Socket, address: string, options: ConnectionOptions) {
    this.#env = env
    this.#socket = socket
    this.#options = options
    this.#splitter = new FrameSplitter({ memory: options.memory })
    this.address = address
    socket.start({
      onData: chunk => this.#onData(chunk),
      onEnd: () => this.#fail(this.#closedError('the broker closed the connection')),
      onDrain: () => {},
      onClose: error =>
        this.#fail(
          this.#closedError(
            error === null ? 'the connection was closed' : errorMessage(error),
            error ?? undefined,
          ),
        ),
    })
  }

  /** Connects and requests the API versions. Throws ClientError or KafkaError. */
  static async open(env: Env, to: Address, options: ConnectionOptions): Promise<Connection> {
    const address = formatAddress(to)
    let socket: Socket
    try {
      socket = await env.net.connect({ ...to, timeoutMs: options.connectTimeoutMs })
    } catch (error) {
      if (error instanceof ClientError) {
        throw new ClientError(error.kind, `cannot connect to ${address}: ${error.message}`, {
          address,
          cause: error,
        })
      }
      const code = error instanceof NetError ? error.code : ''
      const kind = code === 'ETLS' ? 'security' : 'connect'
      const reason = REASONS.get(code) ?? errorMessage(error)
      throw new ClientError(kind, `cannot connect to ${address}: ${reason}`, {
        address,
        cause: error,
      })
    }
    const connection = new Connection(env, socket, address, options)
    try {
      const { handshakeTimeoutMs = options.requestTimeoutMs } = options
      connection.#versions = await negotiateApiVersions(connection, handshakeTimeoutMs)
    } catch (error) {
      connection.close()
      throw error
    }
    return connection
  }

  get isOpen(): boolean {
    return this.#failure === null
  }

  get localAddress(): string {
    return formatAddress({ host: this.#socket.localAddress, port: this.#socket.localPort })
  }

  /** The versions that the broker advertises, by API key. */
  get versions(): VersionTable {
    return this.#versions
  }

  hasApi(api: { readonly key: number }): boolean {
    return this.#versions.has(api.key)
  }

  /**
   * The highest version that both sides support. Throws ClientError 'unsupported' if there is none.
   */
  versionOf(api: ApiRange, options: RequestOptions = {}): number {
    const range = this.#versions.get(api.key)
    if (range === undefined) {
      throw new ClientError('unsupported', `${this.address} does not support ${api.name}`, this)
    }
    const version = Math.min(api.maxVersion, range.maxVersion, options.maxVersion ?? api.maxVersion)
    const floor = Math.max(api.minVersion, range.minVersion, options.minVersion ?? 0)
    if (version < floor) {
      throw new ClientError(
        'unsupported',
        `${this.address} supports ${api.name} versions ${range.minVersion}-${range.maxVersion}, and this client supports none of them`,
        this,
      )
    }
    return version
  }

  /** Sends a request in the highest common version; `body` may depend on it. Throws ClientError. */
  async request<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    body: Init<Message<Q>> | ((version: number) => Init<Message<Q>>),
    options: RequestOptions = {},
  ): Promise<Decoded<Message<S>>> {
    const version = this.versionOf(api, options)
    const value = typeof body === 'function' ? body(version) : body
    return await this.requestAt(api, version, value, options.timeoutMs)
  }

  /** Sends a request in exactly this version. */
  requestAt<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    version: number,
    body: Init<Message<Q>>,
    timeoutMs: number = this.#options.requestTimeoutMs,
  ): Promise<Decoded<Message<S>>> {
    const { name } = api
    const decode = (frame: Buffer): Decoded<Message<S>> => {
      const { bodyStart } = decodeResponseHeader(api.key, version, frame)
      return decodeMessage(api.response, version, frame, bodyStart)
    }
    return this.exchange(api, version, body, { timeoutMs, decode, name })
  }

  /** Like `requestAt`, but passes the whole frame, including its header, to `decode`. */
  exchange<Q extends Fields, S extends Fields, R>(
    api: ApiDefinition<Q, S>,
    version: number,
    body: Init<Message<Q>>,
    how: { timeoutMs?: number; decode: (frame: Buffer) => R; name: string },
  ): Promise<R> {
    return new Promise<R>((resolve, reject) => {
      if (this.#failure !== null) {
        reject(this.#failure)
        return
      }
      const correlationId = this.#write(api, version, body)
      const timeoutMs = how.timeoutMs ?? this.#options.requestTimeoutMs
      const timer = this.#env.clock.after(timeoutMs, () => {
        this.#fail(
          new ClientError(
            'timeout',
            `${this.address} did not respond to ${how.name} within ${timeoutMs} ms`,
            { address: this.address, isOfController: api.isOfController },
          ),
        )
      })
      this.#inFlight.push({
        correlationId,
        apiName: how.name,
        timer,
        onFrame: frame => resolve(how.decode(frame)),
        onError: reject,
      })
    })
  }

  /**
   * Sends a request that has no response: Produce with acks=0. Resolves when it was passed to the
   * network, or if the connection was lost meanwhile, which cannot be told apart.
   */
  async sendOneWay<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    version: number,
    body: Init<Message<Q>>,
  ): Promise<void> {
    if (this.#failure !== null) throw this.#failure
    await new Promise<void>(resolve => this.#write(api, version, body, resolve))
  }

  /** The bytes of the responses so far are not used any more. */
  giveBack(): void {
    this.#splitter.giveBack()
  }

  close(): void {
    this.#fail(
      new ClientError('ended', `the client closed the connection to ${this.address}`, this),
    )
  }

  #write<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    version: number,
    body: Init<Message<Q>>,
    onFlushed?: () => void,
  ): number {
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = (correlationId + 1) & 0x7fffffff
    const { clientId } = this.#options
    const frame = encodeRequestFrame(api, { version, correlationId, clientId }, body)
    this.#socket.write(frame, onFlushed)
    return correlationId
  }

  #onData(chunk: Buffer): void {
    const isSound = this.#splitter.push(chunk, frame => this.#onFrame(frame))
    if (!isSound) this.#fail(this.#closedError('it does not use the Kafka protocol'))
  }

  #onFrame(frame: Buffer): void {
    const request = this.#inFlight[0]
    const correlationId = frame.readInt32BE(0)
    if (request === undefined || request.correlationId !== correlationId) {
      this.#fail(this.#closedError(`unexpected response with correlation id ${correlationId}`))
      return
    }
    this.#inFlight.shift()
    request.timer.cancel()
    try {
      request.onFrame(frame)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      const what = `the response to ${request.apiName} cannot be parsed: ${error.message}`
      const failure = this.#closedError(what, error)
      request.onError(failure)
      this.#fail(failure)
    }
  }

  #closedError(reason: string, cause?: unknown): ClientError {
    return new ClientError('closed', `connection to ${this.address} lost: ${reason}`, {
      address: this.address,
      cause,
    })
  }

  #fail(error: ClientError): void {
    if (this.#failure !== null) return
    this.#failure = error
    this.#socket.destroy()
    for (const request of this.#inFlight.splice(0)) {
      request.timer.cancel()
      request.onError(error)
    }
  }
}

type ApiRange = ApiVersionRange & { readonly key: number; readonly name: string }

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'connection refused'],
  ['ENOTFOUND', 'no such host'],
  ['EAI_AGAIN', 'the name cannot be resolved'],
  ['ETIMEDOUT', 'the connection timed out'],
  ['EHOSTUNREACH', 'the host cannot be reached'],
  ['ENETUNREACH', 'the network cannot be reached'],
])
