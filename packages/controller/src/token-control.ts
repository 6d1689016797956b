// Delegation tokens: created, renewed and expired. The user is known by the log-in of the connection.

import {
  isSameSecret,
  isTokenExpired,
  newTokenTimes,
  renewedExpiryMs,
  type TokenLimits,
  tokenHmac,
} from '@weir/security'
import type { MetadataImage } from './image.ts'
import type { MetadataMemory } from './metadata-memory.ts'
import type { DelegationTokenRecord, MetadataRecord } from './records.ts'
import type { Decision } from './requests.ts'

export interface TokenOptions {
  /** Null: the cluster has no key, and so no tokens. */
  readonly secretKey: string | null
  readonly limits: TokenLimits
  /** Expired tokens are removed so often; a log-in looks at the time itself. */
  readonly checkIntervalMs: number
  /** Wall clock, of now. */
  readonly nowMs: number
}

export const NO_TOKENS: TokenOptions = {
  secretKey: null,
  limits: { maxLifetimeMs: 0, expiryTimeMs: 0 },
  checkIntervalMs: Number.POSITIVE_INFINITY,
  nowMs: 0,
}

export interface TokenRequest {
  /** TYPE:NAME, as all principals here. */
  readonly requester: string
  readonly owner: string
  readonly renewers: readonly string[]
  readonly maxLifetimeMs: number
  readonly nowMs: number
  readonly tokenId: string
}

export type TokenFailure =
  | 'DELEGATION_TOKEN_AUTH_DISABLED'
  | 'DELEGATION_TOKEN_NOT_FOUND'
  | 'DELEGATION_TOKEN_OWNER_MISMATCH'
  | 'DELEGATION_TOKEN_EXPIRED'
  | 'POLICY_VIOLATION'

export interface TokenChange {
  readonly hmac: Buffer
  readonly principal: string
  readonly periodMs: number
  readonly nowMs: number
}

export class TokenControl {
  readonly #image: MetadataImage
  readonly #options: () => TokenOptions
  readonly #memory: MetadataMemory
  #sweepAtMs = 0

  constructor(image: MetadataImage, options: () => TokenOptions, memory: MetadataMemory) {
    this.#memory = memory
    this.#image = image
    this.#options = options
  }

  create(request: TokenRequest): Decision<DelegationTokenRecord | TokenFailure> {
    const { secretKey, limits } = this.#options()
    if (secretKey === null) return refused('DELEGATION_TOKEN_AUTH_DISABLED')
    const { requester, owner, renewers, tokenId, nowMs, maxLifetimeMs } = request
    const record: DelegationTokenRecord = {
      kind: 'delegationToken',
      tokenId,
      owner,
      requester,
      renewers,
      ...newTokenTimes(nowMs, maxLifetimeMs, limits),
    }
    if (this.#memory.problemOf([record]) !== null) return refused('POLICY_VIOLATION')
    return { records: [record], response: record }
  }

  /** Answers when the token ends now. */
  renew(change: TokenChange): Decision<number | TokenFailure> {
    return this.#change(change, token => {
      const expiresMs = renewedExpiryMs(token, change, this.#options().limits)
      return { records: [{ ...token, expiresMs }], response: expiresMs }
    })
  }

  /** A period below 0 ends the token at once, also one that nobody could renew any more. */
  expire(change: TokenChange): Decision<number | TokenFailure> {
    const { nowMs, periodMs } = change
    return this.#change(change, token => {
      if (periodMs < 0) {
        const { tokenId } = token
        return { records: [{ kind: 'removeDelegationToken', tokenId }], response: nowMs }
      }
      const expiresMs = Math.min(token.maxMs, nowMs + periodMs)
      return { records: [{ ...token, expiresMs }], response: expiresMs }
    })
  }

  /** Monotonic, as of the controller. */
  nextDeadlineMs(): number {
    return this.#image.credentials.tokens.size === 0 ? Number.POSITIVE_INFINITY : this.#sweepAtMs
  }

  /** Removes what no log-in would take any more; `monotonicMs` says whether that is due. */
  sweep(monotonicMs: number): Decision<void> {
    if (monotonicMs < this.nextDeadlineMs()) return { records: [], response: undefined }
    const { checkIntervalMs, nowMs } = this.#options()
    this.#sweepAtMs = monotonicMs + checkIntervalMs
    const records: MetadataRecord[] = []
    for (const token of this.#image.credentials.tokens.values()) {
      const { tokenId } = token
      if (isTokenExpired(token, nowMs)) records.push({ kind: 'removeDelegationToken', tokenId })
    }
    return { records, response: undefined }
  }

  #change(
    { hmac, principal, nowMs, periodMs }: TokenChange,
    decide: (token: DelegationTokenRecord) => Decision<number>,
  ): Decision<number | TokenFailure> {
    const { secretKey } = this.#options()
    if (secretKey === null) return refused('DELEGATION_TOKEN_AUTH_DISABLED')
    const token = this.#find(hmac, secretKey)
    if (token === null) return refused('DELEGATION_TOKEN_NOT_FOUND')
    if (token.owner !== principal && !token.renewers.includes(principal)) {
      return refused('DELEGATION_TOKEN_OWNER_MISMATCH')
    }
    if (periodMs >= 0 && isTokenExpired(token, nowMs)) return refused('DELEGATION_TOKEN_EXPIRED')
    return decide(token)
  }

  #find(hmac: Buffer, secretKey: string): DelegationTokenRecord | null {
    for (const token of this.#image.credentials.tokens.values()) {
      if (isSameSecret(tokenHmac(secretKey, token.tokenId), hmac)) return token
    }
    return null
  }
}

function refused(response: TokenFailure): Decision<TokenFailure> {
  return { records: [], response }
}
