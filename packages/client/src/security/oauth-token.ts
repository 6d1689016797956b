// Obtains the token for OAUTHBEARER, either from a file that is kept up to date or from the issuer
// with a client id and secret (RFC 6749, client credentials).

import type { Env } from '@weir/core'
import { ClientError } from '../errors.ts'
import type { TokenSource } from './client-security.ts'

const MAX_TOKEN_BYTES = 64 * 1024
const TIMEOUT_MS = 10_000

/** Throws a ClientError of kind 'security'. No message contains the token or the secret. */
export async function obtainToken(
  env: Pick<Env, 'disk' | 'net'>,
  source: TokenSource,
): Promise<string> {
  const { url } = source
  if (url.startsWith('file:')) {
    const path = decodeURIComponent(new URL(url).pathname)
    return (await env.disk.readFile(path, MAX_TOKEN_BYTES)).toString().trim()
  }
  const { clientId, clientSecret, scope } = source
  if (clientId === null || clientSecret === null) {
    throw failed('clientId and clientSecret are missing in sasl.jaas.config')
  }
  if (env.net.fetch === undefined) throw failed('this process cannot request a token over HTTP')
  const form = new URLSearchParams({
    grant_type: 'client_credentials',
    ...(scope ? { scope } : {}),
  })
  const credentials = Buffer.from(`${clientId}:${clientSecret}`).toString('base64')
  const { status, body } = await env.net.fetch({
    url,
    method: 'POST',
    headers: {
      authorization: `Basic ${credentials}`,
      'content-type': 'application/x-www-form-urlencoded',
      accept: 'application/json',
    },
    body: form.toString(),
    maxBytes: MAX_TOKEN_BYTES,
    timeoutMs: TIMEOUT_MS,
  })
  if (status !== 200) throw failed(`${url} responded with status ${status}`)
  const token = accessTokenOf(body.toString())
  if (token === null) throw failed(`${url} responded without an access_token`)
  return token
}

function accessTokenOf(text: string): string | null {
  try {
    const { access_token: token } = JSON.parse(text) as { readonly access_token?: unknown }
    return typeof token === 'string' && token !== '' ? token : null
  } catch {
    return null // No JSON: told by the caller.
  }
}

function failed(reason: string): ClientError {
  return new ClientError('security', `could not get an OAUTHBEARER token: ${reason}`)
}
