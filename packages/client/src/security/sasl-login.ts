// The client's side of an authentication: SaslHandshake and SaslAuthenticate. The caller provides
// the function that exchanges frames.

import { type Env, ownTurn } from '@weir/core'
import {
  decodeMessage,
  decodeResponseHeader,
  errorName,
  saslAuthenticateApi,
  saslHandshakeApi,
} from '@weir/protocol'
import { oauthMessage, plainMessage, REFUSAL_ACKNOWLEDGED, ScramClient } from '@weir/security'
import { ClientError } from '../errors.ts'
import type { LoginSettings } from './client-security.ts'

const HANDSHAKE_VERSION = 1
const AUTHENTICATE_VERSION = 1
const NONCE_BYTES = 18
/** Kafka's error code for an unsupported mechanism, which clients should not retry. */
const UNSUPPORTED_MECHANISM = 33

/** Sends a request and resolves to the frame of its response, without the size. */
export type Exchange = (
  api: typeof saslHandshakeApi | typeof saslAuthenticateApi,
  version: number,
  body: { readonly mechanism: string } | { readonly authBytes: Buffer },
) => Promise<Buffer>

export interface LoginParts {
  readonly settings: LoginSettings
  readonly env: Pick<Env, 'clock' | 'random'>
  readonly exchange: Exchange
  /** Returns the token for OAUTHBEARER. */
  readonly getToken: () => Promise<string>
}

/**
 * Authenticates. Resolves to the length of the session in milliseconds, 0 for no end. Throws
 * ClientError.
 */
export async function logIn({ settings, env, exchange, getToken }: LoginParts): Promise<number> {
  await chooseMechanism(settings.mechanism, exchange)
  const authenticate = async (authBytes: Buffer) => {
    const frame = await exchange(saslAuthenticateApi, AUTHENTICATE_VERSION, { authBytes })
    const { bodyStart } = decodeResponseHeader(saslAuthenticateApi.key, AUTHENTICATE_VERSION, frame)
    const response = decodeMessage(
      saslAuthenticateApi.response,
      AUTHENTICATE_VERSION,
      frame,
      bodyStart,
    )
    if (response.errorCode !== 0) {
      throw refused(response.errorMessage ?? errorName(response.errorCode))
    }
    return response
  }
  switch (settings.mechanism) {
    case 'PLAIN': {
      const { user, password } = settings
      return (await authenticate(plainMessage(user, password))).sessionLifetimeMs
    }
    case 'OAUTHBEARER': {
      const first = await authenticate(oauthMessage(await getToken(), settings.token.extensions))
      // A refusal begins with a message of the mechanism. The reason follows after the client has
      // acknowledged it.
      if (first.authBytes.length > 0) await authenticate(REFUSAL_ACKNOWLEDGED)
      return first.sessionLifetimeMs
    }
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512': {
      const nonce = env.random.bytes(NONCE_BYTES).toString('base64url')
      const scram = new ScramClient({ ...settings, nonce })
      const challenge = await authenticate(scram.first())
      // A node logs in on behalf of whoever sends it a password over HTTP.
      await ownTurn(env.clock)
      const proof = checked(() => scram.prove(challenge.authBytes))
      const last = await authenticate(proof)
      checked(() => scram.verify(last.authBytes))
      return last.sessionLifetimeMs
    }
  }
}

async function chooseMechanism(mechanism: string, exchange: Exchange): Promise<void> {
  const frame = await exchange(saslHandshakeApi, HANDSHAKE_VERSION, { mechanism })
  const { bodyStart } = decodeResponseHeader(saslHandshakeApi.key, HANDSHAKE_VERSION, frame)
  const { errorCode, mechanisms } = decodeMessage(
    saslHandshakeApi.response,
    HANDSHAKE_VERSION,
    frame,
    bodyStart,
  )
  if (errorCode === UNSUPPORTED_MECHANISM) {
    throw refused(
      `the broker does not offer ${mechanism}, only ${mechanisms.join(', ') || 'nothing'}`,
    )
  }
  if (errorCode !== 0) throw refused(errorName(errorCode))
}

function refused(message: string): ClientError {
  return new ClientError('security', `authentication failed: ${message}`)
}

function checked<T>(step: () => T): T {
  try {
    return step()
  } catch (error) {
    throw new ClientError('security', (error as Error).message, { cause: error })
  }
}
