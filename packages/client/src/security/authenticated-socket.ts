// A connection that authenticates when it opens and again before its session ends (KIP-368). Its
// user notices neither: writes wait while the authentication is in progress, and its responses are
// removed from the received data.
//
// Rules for the user: each `write` contains whole frames, and correlation ids are not negative.

import {
  assert,
  type Env,
  errorMessage,
  NetError,
  type Socket,
  type SocketHandlers,
  type Timer,
} from '@weir/core'
import { encodeRequestFrame, type saslAuthenticateApi } from '@weir/protocol'
import { ClientError } from '../errors.ts'
import type { LoginSettings } from './client-security.ts'
import { type Exchange, logIn } from './sasl-login.ts'
import { SessionFrames } from './session-frames.ts'

/**
 * When to authenticate again, as a fraction of the session. The rest is reserve for a slow
 * response.
 */
const RENEW_AFTER = 0.85
const CLIENT_ID = 'weir'

export interface AuthenticationParts {
  readonly settings: LoginSettings
  readonly timeoutMs: number
  readonly getToken: () => Promise<string>
}

interface HeldWrite {
  readonly chunks: readonly Buffer[]
  readonly onFlushed: (() => void) | undefined
}

interface Waiting {
  readonly resolve: (frame: Buffer) => void
  readonly reject: (error: Error) => void
}

export class AuthenticatedSocket implements Socket {
  readonly #env: Env
  readonly #socket: Socket
  readonly #parts: AuthenticationParts
  readonly #frames: SessionFrames
  #handlers: SocketHandlers | null = null
  #lastCorrelationId = 0
  #waiting: Waiting | null = null
  /** Null: writes are not held back. */
  #held: HeldWrite[] | null = null
  #heldBytes = 0
  #isRenewable = false
  #renewal: Timer | null = null
  #isClosed = false
  #isEnding = false

  private constructor(env: Env, socket: Socket, parts: AuthenticationParts) {
    this.#env = env
    this.#socket = socket
    this.#parts = parts
    this.#frames = new SessionFrames({
      isOwn: correlationId => correlationId < 0,
      onOwn: frame => this.#onAnswer(frame),
      onOther: chunk => this.#handlers?.onData(chunk),
    })
    socket.start({
      // If the session has no end, all later responses belong to the user.
      onData: chunk => {
        if (this.#handlers === null || this.#isRenewable) this.#frames.push(chunk)
        else this.#handlers.onData(chunk)
      },
      onEnd: () => {
        this.#lost(new Error('the broker closed the connection'))
        this.#handlers?.onEnd()
      },
      onDrain: () => this.#handlers?.onDrain(),
      onClose: error => {
        this.#isClosed = true
        this.#renewal?.cancel()
        this.#lost(error ?? new Error('the connection was closed'))
        for (const { onFlushed } of this.#held ?? []) onFlushed?.()
        this.#held = null
        this.#handlers?.onClose(error)
      },
    })
  }

  /**
   * Connects and authenticates. Throws a ClientError of kind 'security' if that is refused, or a
   * NetError.
   */
  static async open(env: Env, socket: Socket, parts: AuthenticationParts): Promise<Socket> {
    const authenticated = new AuthenticatedSocket(env, socket, parts)
    try {
      await authenticated.#logIn()
      return authenticated
    } catch (error) {
      socket.destroy()
      throw error
    }
  }

  get remoteAddress(): string {
    return this.#socket.remoteAddress
  }

  get remotePort(): number {
    return this.#socket.remotePort
  }

  get localAddress(): string {
    return this.#socket.localAddress
  }

  get localPort(): number {
    return this.#socket.localPort
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedBytes + this.#heldBytes
  }

  start(handlers: SocketHandlers): void {
    assert(this.#handlers === null, 'socket started twice')
    this.#handlers = handlers
    if (this.#isClosed) this.#env.clock.soon(() => handlers.onClose(null))
  }

  write(chunks: readonly Buffer[], onFlushed?: () => void): boolean {
    if (this.#held === null) return this.#socket.write(chunks, onFlushed)
    this.#held.push({ chunks, onFlushed })
    for (const chunk of chunks) this.#heldBytes += chunk.length
    return true
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    this.#isEnding = true
    if (this.#held === null) this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  async #logIn(): Promise<void> {
    const { settings, getToken, timeoutMs } = this.#parts
    const { clock } = this.#env
    const timer = clock.after(timeoutMs, () => {
      this.#lost(
        new NetError('ETIMEDOUT', `authentication did not complete within ${timeoutMs} ms`),
      )
    })
    try {
      const exchange: Exchange = (api, version, body) => this.#exchange(api, version, body)
      const lifeMs = await logIn({ settings, env: this.#env, exchange, getToken })
      this.#isRenewable = lifeMs > 0
      if (lifeMs > 0) this.#renewal = clock.after(lifeMs * RENEW_AFTER, () => this.#renew())
    } finally {
      timer.cancel()
    }
  }

  #renew(): void {
    if (this.#isClosed) return
    this.#held = []
    const renewing = this.#logIn().then(
      () => this.#release(),
      error => {
        this.#env.log.warn('closing the connection: re-authentication failed', {
          peer: `${this.remoteAddress}:${this.remotePort}`,
          reason: errorMessage(error),
        })
        this.#socket.destroy()
      },
    )
    this.#env.log.background(renewing, 're-authentication')
  }

  #release(): void {
    const held = this.#held ?? []
    this.#held = null
    this.#heldBytes = 0
    for (const { chunks, onFlushed } of held) this.#socket.write(chunks, onFlushed)
    if (this.#isEnding) this.#socket.end()
  }

  #exchange(...[api, version, body]: Parameters<Exchange>): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) {
        reject(new NetError('ECONNRESET', 'the broker closed the connection'))
        return
      }
      this.#waiting = { resolve, reject }
      const correlationId = --this.#lastCorrelationId
      const header = { version, correlationId, clientId: CLIENT_ID }
      // The types of the two APIs are guaranteed by `Exchange`.
      this.#socket.write(
        encodeRequestFrame(
          api as typeof saslAuthenticateApi,
          header,
          body as { authBytes: Buffer },
        ),
      )
    })
  }

  #onAnswer(frame: Buffer): void {
    const waiting = this.#waiting
    this.#waiting = null
    if (frame.readInt32BE(0) === this.#lastCorrelationId) waiting?.resolve(frame)
    else
      waiting?.reject(
        new ClientError('closed', 'the broker sent authentication responses out of order'),
      )
  }

  /** Fails all waiting responses. */
  #lost(error: Error): void {
    const waiting = this.#waiting
    this.#waiting = null
    waiting?.reject(
      error instanceof NetError ? error : new NetError('ECONNRESET', error.message, error),
    )
  }
}
