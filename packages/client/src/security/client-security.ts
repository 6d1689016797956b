// The security settings of Kafka's clients: security.protocol, ssl.* and sasl.*. Settings that
// cannot be followed are refused here, before anything is sent.

import { splitList, type TlsVersion } from '@weir/core'
import {
  isScramMechanism,
  type JaasConfig,
  parseJaas,
  type ScramMechanism,
  type StorePasswords,
} from '@weir/security'
import { ClientError } from '../errors.ts'

/** A store in a file, or as PEM text in the setting itself. */
export type StoreSource =
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'text'; readonly text: string }

export interface TlsSettings {
  /** Null: the certificates that Node trusts. */
  readonly trustStore: { readonly source: StoreSource; readonly password: string | null } | null
  /** Null: no client certificate. */
  readonly keyStore: { readonly source: StoreSource; readonly passwords: StorePasswords } | null
  readonly checksHostName: boolean
  readonly minVersion: TlsVersion
  readonly maxVersion: TlsVersion
  readonly ciphers: string | null
}

export type LoginSettings =
  | { readonly mechanism: 'PLAIN'; readonly user: string; readonly password: string }
  | {
      readonly mechanism: ScramMechanism
      readonly user: string
      readonly password: string
      /** Whether the user name is the id of a delegation token. */
      readonly isToken: boolean
    }
  | { readonly mechanism: 'OAUTHBEARER'; readonly token: TokenSource }

export interface TokenSource {
  /** A file: or http(s): URL, as in sasl.oauthbearer.token.endpoint.url. */
  readonly url: string
  readonly clientId: string | null
  readonly clientSecret: string | null
  readonly scope: string | null
  /** SASL extensions that are sent with the token. */
  readonly extensions: ReadonlyMap<string, string>
}

export interface ClientSecurity {
  /** Null: no encryption. */
  readonly tls: TlsSettings | null
  /** Null: no authentication. */
  readonly login: LoginSettings | null
}

export const IN_THE_CLEAR: ClientSecurity = { tls: null, login: null }

type Properties = ReadonlyMap<string, string>

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

/** Settings that name Java classes which would decide about credentials or encryption. */
const CLASSES = [
  'ssl.engine.factory.class',
  'sasl.client.callback.handler.class',
  'sasl.login.class',
  'sasl.oauthbearer.jwt.retriever.class',
]
const LOGIN_HANDLER = 'sasl.login.callback.handler.class'

/**
 * Parses the settings. Throws a ClientError of kind 'security' that names a setting that cannot be
 * followed.
 */
export function clientSecurityOf(properties: Properties): ClientSecurity {
  const protocol = (textOf(properties, 'security.protocol') ?? 'PLAINTEXT').toUpperCase()
  if (!PROTOCOLS.includes(protocol)) {
    throw refusal(
      `security.protocol '${protocol}' is not supported: use one of ${PROTOCOLS.join(', ')}`,
    )
  }
  if (protocol === 'PLAINTEXT') return IN_THE_CLEAR
  for (const key of CLASSES) {
    if (textOf(properties, key) !== null) {
      throw refusal(`${key} names a Java class, which Weir cannot load`)
    }
  }
  return {
    tls: protocol.endsWith('SSL') ? tlsOf(properties) : null,
    login: protocol.startsWith('SASL') ? loginOf(properties) : null,
  }
}

function refusal(message: string): ClientError {
  return new ClientError('security', message)
}

function textOf(properties: Properties, key: string): string | null {
  const text = properties.get(key)?.trim()
  return text === undefined || text === '' ? null : text
}

function tlsOf(properties: Properties): TlsSettings {
  const trusted = textOf(properties, 'ssl.truststore.certificates')
  const trustPath = textOf(properties, 'ssl.truststore.location')
  const key = textOf(properties, 'ssl.keystore.key')
  const keyPath = textOf(properties, 'ssl.keystore.location')
  const chain = textOf(properties, 'ssl.keystore.certificate.chain') ?? ''
  const trustSource = sourceOf(trusted, trustPath)
  const keySource = sourceOf(key === null ? null : `${key}\n${chain}`, keyPath)
  const checked = properties.get('ssl.endpoint.identification.algorithm')?.trim() ?? 'https'
  if (checked !== '' && checked.toLowerCase() !== 'https') {
    throw refusal(
      `ssl.endpoint.identification.algorithm '${checked}' is not supported: use https or an empty value`,
    )
  }
  return {
    trustStore:
      trustSource === null
        ? null
        : { source: trustSource, password: textOf(properties, 'ssl.truststore.password') },
    keyStore:
      keySource === null
        ? null
        : {
            source: keySource,
            passwords: {
              store: textOf(properties, 'ssl.keystore.password'),
              key: textOf(properties, 'ssl.key.password'),
            },
          },
    checksHostName: checked !== '',
    ...tlsVersions(splitList(properties.get('ssl.enabled.protocols') ?? '')),
    ciphers: opensslCiphers(splitList(properties.get('ssl.cipher.suites') ?? '')),
  }
}

function sourceOf(text: string | null, path: string | null): StoreSource | null {
  if (text !== null) return { kind: 'text', text }
  return path === null ? null : { kind: 'file', path }
}

/** Throws a ClientError if none of the versions is supported. */
export function tlsVersions(enabled: readonly string[]): {
  readonly minVersion: TlsVersion
  readonly maxVersion: TlsVersion
} {
  const has12 = enabled.length === 0 || enabled.includes('TLSv1.2')
  const has13 = enabled.length === 0 || enabled.includes('TLSv1.3')
  if (!has12 && !has13) {
    throw refusal(
      `ssl.enabled.protocols is ${enabled.join()}, but only TLSv1.2 and TLSv1.3 are supported`,
    )
  }
  return { minVersion: has12 ? 'TLSv1.2' : 'TLSv1.3', maxVersion: has13 ? 'TLSv1.3' : 'TLSv1.2' }
}

/**
 * Converts Java's cipher names to OpenSSL's. TLS 1.3 uses the same names. Returns null for an empty
 * list.
 */
export function opensslCiphers(names: readonly string[]): string | null {
  if (names.length === 0) return null
  return names
    .map(name =>
      name.includes('_WITH_')
        ? name
            .replace(/^TLS_/, '')
            .replace(/^RSA_WITH_/, '')
            .replace('_WITH_', '-')
            .replace(/AES_(128|256)_/, 'AES$1-')
            .replace(/CHACHA20_POLY1305_SHA256$/, 'CHACHA20-POLY1305')
            .replace('CBC_', '')
            .replaceAll('_', '-')
        : name,
    )
    .join(':')
}

function loginOf(properties: Properties): LoginSettings {
  const mechanism = textOf(properties, 'sasl.mechanism') ?? 'GSSAPI'
  const text = textOf(properties, 'sasl.jaas.config')
  const jaas = text === null ? null : parsedJaas(text)
  if (mechanism === 'OAUTHBEARER') return { mechanism, token: tokenSource(properties, jaas) }
  if (textOf(properties, LOGIN_HANDLER) !== null) {
    throw refusal(`${LOGIN_HANDLER} names a Java class, which Weir cannot load`)
  }
  if (mechanism !== 'PLAIN' && !isScramMechanism(mechanism)) {
    throw refusal(
      `sasl.mechanism ${mechanism} is not supported: use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER`,
    )
  }
  const user = jaas?.options.get('username') ?? ''
  const password = jaas?.options.get('password') ?? ''
  if (user === '' || password === '') {
    throw refusal(`${mechanism} needs username="..." and password="..." in sasl.jaas.config`)
  }
  if (mechanism === 'PLAIN') return { mechanism, user, password }
  const isToken = jaas?.options.get('tokenauth')?.toLowerCase() === 'true'
  return { mechanism, user, password, isToken }
}

function parsedJaas(text: string): JaasConfig {
  try {
    return parseJaas(text)
  } catch (error) {
    throw refusal(`sasl.jaas.config: ${(error as Error).message}`)
  }
}

function tokenSource(properties: Properties, jaas: JaasConfig | null): TokenSource {
  const url = textOf(properties, 'sasl.oauthbearer.token.endpoint.url')
  if (url === null) {
    throw refusal(
      'OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url (a file:, http: or https: URL)',
    )
  }
  const option = (key: string) => jaas?.options.get(key) ?? null
  const extensions = new Map<string, string>()
  for (const [key, value] of jaas?.options ?? []) {
    if (key.startsWith('extension_')) extensions.set(key.slice('extension_'.length), value)
  }
  return {
    url,
    clientId:
      textOf(properties, 'sasl.oauthbearer.client.credentials.client.id') ?? option('clientId'),
    clientSecret:
      textOf(properties, 'sasl.oauthbearer.client.credentials.client.secret') ??
      option('clientSecret'),
    scope: textOf(properties, 'sasl.oauthbearer.scope') ?? option('scope'),
    extensions,
  }
}
