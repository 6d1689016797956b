// The identity of a connection's client, and what it may request before it is known. The steps of
// the authentication are decided in login/; a connection only follows the results.

import { KafkaError } from '@weir/protocol'
import type { FrameStream } from './frame-stream.ts'
import type { Principal } from './request-context.ts'

const API_AND_VERSION_BYTES = 4

export interface SaslHandshakeAnswer {
  readonly errorCode: number
  readonly mechanisms: readonly string[]
}

export interface SaslAuthenticateAnswer {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly authBytes: Buffer
  readonly sessionLifetimeMs: number
}

export interface ConnectionLogin {
  readonly principal: Principal
  /**
   * Whether all requests are allowed for as long as the connection exists. Nothing more is checked
   * then.
   */
  readonly isSettled: boolean
  /** Larger frames close the connection. Null: the usual limit applies. */
  readonly maxFrameBytes: number | null
  /** Whether the next frame is a token of the mechanism instead of a request (SaslHandshake v0). */
  readonly awaitsToken: boolean
  /**
   * Returns why the connection must be closed instead of serving this request, or null if it may be
   * served.
   */
  refusalOf(apiKey: number, apiVersion: number): string | null
  handshake(mechanism: string, apiVersion: number): SaslHandshakeAnswer
  /**
   * After a failure this resolves with a delay, and the connection is closed after the response.
   */
  authenticate(token: Buffer): SaslAuthenticateAnswer | Promise<SaslAuthenticateAnswer>
}

/** What an authentication may know about its connection and do with it. */
export interface LoginConnection {
  readonly remoteAddress: string
  readonly peerCertificate: Buffer | null
  /** Closes the connection after the pending responses. The reason is logged. */
  fail(reason: string): void
}

export type NewLogin = (connection: LoginConnection) => ConnectionLogin

/** The login of a connection whose principal is known from the start. */
export function settledLogin(principal: Principal): ConnectionLogin {
  const refuse = () => {
    throw new KafkaError('ILLEGAL_SASL_STATE', 'this connection needs no authentication')
  }
  return {
    principal,
    isSettled: true,
    maxFrameBytes: null,
    awaitsToken: false,
    refusalOf: () => null,
    handshake: refuse,
    authenticate: refuse,
  }
}

/** Why a frame may not be served before the login, or after its end; null if it may. */
export function refusalOf(
  login: ConnectionLogin | undefined,
  frame: Buffer | FrameStream,
): string | null {
  if (login === undefined || login.isSettled || login.awaitsToken) return null
  if (!Buffer.isBuffer(frame)) {
    return login.refusalOf(frame.header.requestApiKey, frame.header.requestApiVersion)
  }
  if (frame.length < API_AND_VERSION_BYTES) return 'a request without API and version'
  return login.refusalOf(frame.readInt16BE(0), frame.readInt16BE(2))
}
