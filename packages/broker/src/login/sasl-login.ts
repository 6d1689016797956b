// The authentication of one connection: which requests are allowed before it, and how long it is
// valid (KIP-368).
//
// The states are those of Kafka: (ApiVersions)? SaslHandshake SaslAuthenticate+ ready. Any other
// request before the end closes the connection.
//
// Difference from Kafka: while a client authenticates again, its other requests are served until
// the session ends. Kafka closes the connection.

import type { Clock } from '@weir/core'
import { apiVersionsApi, errorCode, saslAuthenticateApi, saslHandshakeApi } from '@weir/protocol'
import type { LoggedIn, LoginStep } from '@weir/security'
import type {
  ConnectionLogin,
  LoginConnection,
  SaslAuthenticateAnswer,
  SaslHandshakeAnswer,
} from '../server/connection-login.ts'
import { ANONYMOUS, type Principal } from '../server/request-context.ts'

/** An authentication in progress. It takes the client's tokens and returns the next step. */
export interface LoginMechanism {
  step(token: Buffer): LoginStep | Promise<LoginStep>
}

/** The mechanisms of a listener. */
export interface ListenerMechanisms {
  readonly names: readonly string[]
  /** Returns null if the listener does not offer the mechanism. */
  begin(mechanism: string): LoginMechanism | null
  /** 0: an authentication is valid as long as its credential. */
  readonly maxSessionMs: number
  readonly failureDelayMs: number
  readonly maxFrameBytes: number
}

/** The minimum time between two authentications, since each costs CPU time. */
const MIN_RENEWAL_MS = 1_000
const NOTHING = Buffer.alloc(0)

interface Session {
  readonly mechanism: string
  readonly principal: Principal
  readonly sinceMs: number
  /** Monotonic time. Null: as long as the connection. */
  readonly endMs: number | null
}

export class SaslLogin implements ConnectionLogin {
  awaitsToken = false
  readonly #clock: Clock
  readonly #mechanisms: ListenerMechanisms
  readonly #connection: LoginConnection
  #session: Session | null = null
  /** The authentication in progress. */
  #exchange: {
    readonly name: string
    readonly mechanism: LoginMechanism
    readonly isRaw: boolean
  } | null = null
  #hasVersions = false
  #hasFailed = false

  constructor(clock: Clock, mechanisms: ListenerMechanisms, connection: LoginConnection) {
    this.#clock = clock
    this.#mechanisms = mechanisms
    this.#connection = connection
  }

  get principal(): Principal {
    return this.#session?.principal ?? ANONYMOUS
  }

  get isSettled(): boolean {
    return this.#session !== null && this.#session.endMs === null
  }

  get maxFrameBytes(): number | null {
    return this.#session === null ? this.#mechanisms.maxFrameBytes : null
  }

  refusalOf(apiKey: number, apiVersion: number): string | null {
    if (this.#hasFailed) return 'authentication failed'
    const isHandshake = apiKey === saslHandshakeApi.key
    const isAuthenticate = apiKey === saslAuthenticateApi.key
    if (this.#session !== null) {
      const { endMs } = this.#session
      if (endMs === null || this.#clock.monotonicMs() < endMs) return null
      const mayLogIn = isHandshake || (isAuthenticate && this.#exchange !== null)
      return mayLogIn ? null : 'the session expired and the client did not re-authenticate'
    }
    if (isAuthenticate) return this.#exchange === null ? 'SaslAuthenticate without handshake' : null
    if (this.#exchange === null && isHandshake) return null
    if (this.#exchange === null && apiKey === apiVersionsApi.key && !this.#hasVersions) {
      // An unknown version gets a response, after which the client asks again.
      this.#hasVersions = apiVersion <= apiVersionsApi.maxVersion
      return null
    }
    return `API ${apiKey} was requested before authentication`
  }

  handshake(name: string, apiVersion: number): SaslHandshakeAnswer {
    if (!this.#mayBegin()) return { errorCode: errorCode('ILLEGAL_SASL_STATE'), mechanisms: [] }
    const mechanism = this.#mechanisms.begin(name)
    const { names: mechanisms } = this.#mechanisms
    if (mechanism === null) {
      this.#failSoon(`the mechanism ${printable(name)} is not enabled`)
      return { errorCode: errorCode('UNSUPPORTED_SASL_MECHANISM'), mechanisms }
    }
    const isRaw = apiVersion === 0
    this.#exchange = { name, mechanism, isRaw }
    this.awaitsToken = isRaw
    return { errorCode: 0, mechanisms }
  }

  authenticate(token: Buffer): SaslAuthenticateAnswer | Promise<SaslAuthenticateAnswer> {
    const exchange = this.#exchange
    if (exchange === null) {
      const errorMessage = 'SaslAuthenticate request received after successful authentication'
      return answer({ errorCode: errorCode('ILLEGAL_SASL_STATE'), errorMessage })
    }
    const step = exchange.mechanism.step(token)
    return step instanceof Promise ? step.then(each => this.#answer(each)) : this.#answer(step)
  }

  /**
   * Whether authentication may begin: the first time, and again in a session with an end, but not
   * immediately.
   */
  #mayBegin(): boolean {
    if (this.#exchange !== null) return false
    if (this.#session === null) return true
    const { endMs, sinceMs } = this.#session
    return endMs !== null && this.#clock.monotonicMs() - sinceMs >= MIN_RENEWAL_MS
  }

  #answer(step: LoginStep): SaslAuthenticateAnswer | Promise<SaslAuthenticateAnswer> {
    switch (step.kind) {
      case 'challenge':
        return answer({ authBytes: step.response })
      case 'refused':
        return this.#refuse(step.message, step.reason)
      case 'done':
        return this.#finish(step)
    }
  }

  #finish(done: LoggedIn): SaslAuthenticateAnswer | Promise<SaslAuthenticateAnswer> {
    const name = this.#exchange?.name ?? ''
    const before = this.#session
    if (before !== null && (before.mechanism !== name || before.principal.name !== done.user)) {
      return this.#refuse(
        'Authentication failed during re-authentication: the mechanism and the user have to stay the same',
      )
    }
    const lifeMs = this.#sessionMs(done)
    if (lifeMs !== null && lifeMs <= 0) return this.#refuse(null)
    const nowMs = this.#clock.monotonicMs()
    this.#session = {
      mechanism: name,
      principal: { type: 'User', name: done.user, ...(done.isByToken ? { isByToken: true } : {}) },
      sinceMs: nowMs,
      endMs: lifeMs === null ? null : nowMs + lifeMs,
    }
    this.#exchange = null
    this.awaitsToken = false
    return answer({ authBytes: done.response, sessionLifetimeMs: lifeMs ?? 0 })
  }

  /** Null: no end. */
  #sessionMs({ expiresMs }: LoggedIn): number | null {
    const { maxSessionMs } = this.#mechanisms
    const credentialMs =
      expiresMs === null ? Number.POSITIVE_INFINITY : expiresMs - this.#clock.nowMs()
    const lifeMs = Math.min(
      credentialMs,
      maxSessionMs > 0 ? maxSessionMs : Number.POSITIVE_INFINITY,
    )
    return lifeMs === Number.POSITIVE_INFINITY ? null : Math.floor(lifeMs)
  }

  /** Responds with a delay, to slow down guessing of passwords (KIP-306). */
  async #refuse(message: string | null, reason?: string): Promise<SaslAuthenticateAnswer> {
    this.#hasFailed = true
    const { name = '' } = this.#exchange ?? {}
    const what = this.#session === null ? 'authentication' : 're-authentication'
    const text =
      message ??
      `Authentication failed during ${what} due to invalid credentials with SASL mechanism ${name}`
    const { failureDelayMs } = this.#mechanisms
    if (failureDelayMs > 0) await this.#clock.sleep(failureDelayMs)
    this.#failSoon(`authentication failed (${name}): ${reason ?? text}`)
    return answer({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), errorMessage: text })
  }

  /** Closes the connection after the current response has been queued. */
  #failSoon(reason: string): void {
    this.#hasFailed = true
    this.#clock.soon(() => this.#connection.fail(reason))
  }
}

function answer(parts: Partial<SaslAuthenticateAnswer>): SaslAuthenticateAnswer {
  return { errorCode: 0, errorMessage: null, authBytes: NOTHING, sessionLifetimeMs: 0, ...parts }
}

/** Makes text from an unauthenticated client safe for the log. */
function printable(text: string): string {
  return JSON.stringify(text.slice(0, 40))
}
