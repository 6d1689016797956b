// Verifies signed OAUTHBEARER tokens. The keys come from the issuer's JWKS, which is a file or URL
// given only in the node's own settings. Issuer and audience are required, because otherwise a
// token made for another service would be accepted.

import type { Clock, Env } from '@weir/core'
import { errorMessage } from '@weir/core'
import { type LoginStep, REFUSED } from '@weir/security'
import type { JSONWebKeySet, JWTPayload, JWTVerifyGetKey, JWTVerifyOptions } from 'jose'

export interface TokenRules {
  /** A file:, http: or https: URL. */
  readonly keysUrl: string
  readonly issuer: string
  readonly audience: readonly string[]
  readonly userClaim: string
  readonly clockSkewSeconds: number
  readonly refreshMs: number
}

/**
 * Only signatures with a private key of the issuer are accepted, neither shared secrets nor
 * unsigned tokens.
 */
const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
]
const MAX_KEYS_BYTES = 1024 * 1024
const FETCH_TIMEOUT_MS = 10_000
/**
 * The minimum time between two requests to the issuer, so that tokens with made-up key ids cannot
 * cause many.
 */
const MIN_REFRESH_MS = 10_000

export class TokenVerifier {
  readonly #env: Env
  readonly #rules: TokenRules
  #keys: {
    readonly get: JWTVerifyGetKey
    readonly ids: ReadonlySet<string>
    readonly loadedMs: number
  } | null = null
  #loading: Promise<void> | null = null
  #askedMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, rules: TokenRules) {
    this.#env = env
    this.#rules = rules
  }

  get #clock(): Clock {
    return this.#env.clock
  }

  /** Loads the keys. Throws an Error that describes the problem. */
  async load(): Promise<void> {
    this.#loading ??= this.#load().finally(() => {
      this.#loading = null
    })
    try {
      await this.#loading
    } catch (error) {
      const { keysUrl } = this.#rules
      throw new Error(`no keys at ${keysUrl}: ${errorMessage(error)}`, { cause: error })
    }
  }

  /** Verifies a token. The reason for a refusal is for the log, not for the client. */
  async verify(token: string): Promise<LoginStep> {
    const { issuer, audience, userClaim, clockSkewSeconds } = this.#rules
    const { decodeProtectedHeader, errors } = await import('jose')
    const nowMs = this.#clock.nowMs()
    try {
      const keys = await this.#keysFor(decodeProtectedHeader(token).kid)
      const payload = await payloadOf(token, keys, {
        issuer,
        audience: [...audience],
        algorithms: ALGORITHMS,
        clockTolerance: clockSkewSeconds,
        requiredClaims: ['exp', 'iat', userClaim],
        // biome-ignore lint/style/noRestrictedGlobals: jose takes a Date; the time in it is our clock's.
        currentDate: new Date(nowMs),
      })
      const user = payload[userClaim]
      if (typeof user !== 'string' || user.trim() === '') return REFUSED
      const endMs = (payload.exp ?? 0) * 1000
      // One that has just ended is accepted, since clocks differ, and has to last for a moment.
      const expiresMs = endMs > nowMs ? endMs : endMs + clockSkewSeconds * 1000
      return { kind: 'done', response: Buffer.alloc(0), user, expiresMs, isByToken: false }
    } catch (error) {
      const isToken = error instanceof errors.JOSEError || error instanceof TypeError
      const reason = errorMessage(error)
      if (!isToken) this.#env.log.warn('cannot read the keys of the token issuer', { reason })
      return { kind: 'refused', message: null, reason: `its token is invalid: ${reason}` }
    }
  }

  async #keysFor(keyId: string | undefined): Promise<JWTVerifyGetKey> {
    const nowMs = this.#clock.monotonicMs()
    const isOld = nowMs - (this.#keys?.loadedMs ?? nowMs) > this.#rules.refreshMs
    const isUnknown = keyId !== undefined && this.#keys?.ids.has(keyId) !== true
    // An issuer that does not answer would keep each log-in waiting.
    const mayAsk = this.#loading !== null || nowMs - this.#askedMs > MIN_REFRESH_MS
    if (this.#keys === null || (mayAsk && (isOld || isUnknown))) {
      try {
        await this.load()
      } catch (error) {
        // Known keys stay valid while the issuer cannot be reached.
        if (this.#keys === null) throw error
      }
    }
    if (this.#keys === null) throw new Error('no keys were loaded')
    return this.#keys.get
  }

  async #load(): Promise<void> {
    this.#askedMs = this.#clock.monotonicMs()
    // Few nodes need the library, so it is loaded here.
    const { createLocalJWKSet } = await import('jose')
    const set = JSON.parse(await this.#read()) as JSONWebKeySet
    const get = createLocalJWKSet(set)
    const ids = new Set(set.keys.flatMap(({ kid }) => (typeof kid === 'string' ? [kid] : [])))
    this.#keys = { get, ids, loadedMs: this.#clock.monotonicMs() }
  }

  async #read(): Promise<string> {
    const { keysUrl: url } = this.#rules
    if (url.startsWith('file:')) {
      const path = decodeURIComponent(new URL(url).pathname)
      return (await this.#env.disk.readFile(path, MAX_KEYS_BYTES)).toString()
    }
    const { net } = this.#env
    if (net.fetch === undefined) throw new Error('this network has no HTTP')
    const { status, body } = await net.fetch({
      url,
      method: 'GET',
      headers: { accept: 'application/json' },
      maxBytes: MAX_KEYS_BYTES,
      timeoutMs: FETCH_TIMEOUT_MS,
    })
    if (status !== 200) throw new Error(`the issuer responded with status ${status}`)
    return body.toString()
  }
}

/** Throws unless the token is valid. */
async function payloadOf(
  token: string,
  keys: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  const { errors, jwtVerify } = await import('jose')
  try {
    return (await jwtVerify(token, keys, options)).payload
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
    // An issuer that changes its keys has two for a while, and the token does not say which it is.
    for await (const key of error) {
      try {
        return (await jwtVerify(token, key, options)).payload
      } catch (failure) {
        if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure
      }
    }
    throw new errors.JWSSignatureVerificationFailed()
  }
}
