// HTTP Basic authentication (RFC 7617).

import type { HttpRequest } from './http.ts'

export interface Credentials {
  readonly user: string
  readonly password: string
}

/** Null if the request does not use the Basic scheme. Credentials without a colon have an empty user name. */
export function basicCredentials({ headers }: Pick<HttpRequest, 'headers'>): Credentials | null {
  const encoded = /^Basic +(\S+)/i.exec(headers.get('authorization') ?? '')?.[1]
  if (encoded === undefined) return null
  const text = Buffer.from(encoded, 'base64').toString('utf8')
  const colon = text.indexOf(':')
  return { user: text.slice(0, Math.max(0, colon)), password: text.slice(colon + 1) }
}
