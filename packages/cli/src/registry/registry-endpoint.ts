// The address of the schema registry, and the credentials and trust store to use with it.
//
// Invariants: the SASL password of a client file is sent only to the host of a bootstrap broker, unless the
// file says SASL_INHERIT. If the file asks for TLS, a password goes to another machine in plaintext only if it
// was written for the registry and the user gave the http: address.
import { existsSync } from 'node:fs'
import { hostname, networkInterfaces } from 'node:os'
import { rootCertificates } from 'node:tls'
import { type ClientSecurity, loadClientTls, parseAddresses } from '@weir/client'
import { type ClientTls, hostBeforePort, isLoopback } from '@weir/core'
import { NodeDisk, readTextFile } from '@weir/core/node'
import { bootstrapText, clientSetting, commandSecurity } from '../connection/connect.ts'
import { findHttpPlace } from '../connection/http-place.ts'
import { UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import type { RegistryArguments } from './registry-options.ts'

const DEFAULT_PORT = 8080

export interface RegistryEndpoint {
  /** The address without credentials. */
  readonly url: URL
  /** Whether the user named the address. */
  readonly isGiven: boolean
  /** USER:PASSWORD, or null if none may be sent. */
  readonly credentials: string | null
}

/** The endpoint that the user named, or else the default port of the first broker. Throws UsageError. */
export function configuredEndpoint(io: CliIo, args: RegistryArguments): RegistryEndpoint {
  const given =
    args.registry ??
    (io.env['WEIR_REGISTRY'] || undefined) ??
    clientSetting(io, args, 'schema.registry.url')?.split(',')[0]
  if (given === undefined) {
    const [host = '127.0.0.1'] = brokerHosts(io, args)
    const at = (scheme: string): RegistryEndpoint =>
      endpointAt(io, args, new URL(`${scheme}://${hostBeforePort(host)}:${DEFAULT_PORT}`), false)
    const [plain, encrypted] = [at('http'), at('https')]
    return plain.credentials === encrypted.credentials ? plain : encrypted
  }
  const url = URL.canParse(given) ? new URL(given) : null
  if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    throw new UsageError(`--registry takes http://HOST:PORT or https://HOST:PORT, not '${given}'`)
  }
  return endpointAt(io, args, url, true)
}

/** The endpoint that the first broker reports. Null if it reports none that this machine can reach. */
export async function reportedEndpoint(
  io: CliIo,
  args: RegistryArguments,
): Promise<RegistryEndpoint | null> {
  // Apache Kafka does not know the request. The caller then reports the failure of the default address.
  const place = await findHttpPlace(io, args).catch(() => null)
  if (place === null) return null
  const url = new URL(place.url)
  if (isLoopback(hostOf(url)) && !isThisMachine(place.broker.host)) return null
  return endpointAt(io, args, url, false)
}

/** The TLS options that add the client file's trust store to Node's authorities. Undefined if it has none. */
export async function registryTls(
  io: CliIo,
  args: RegistryArguments,
): Promise<ClientTls | undefined> {
  const settings = securityOf(io, args)?.tls
  if (!settings?.trustStore) return undefined
  const tls = await loadClientTls(new NodeDisk(), { ...settings, keyStore: null })
  const extraFile = io.env['NODE_EXTRA_CA_CERTS'] ?? ''
  const extra = existsSync(extraFile) ? [readTextFile(extraFile)] : []
  const trusted = [tls.trusted, ...extra, ...rootCertificates].join('\n')
  return { ...tls, trusted, checksHostName: true }
}

function endpointAt(
  io: CliIo,
  args: RegistryArguments,
  url: URL,
  isGiven: boolean,
): RegistryEndpoint {
  const { username, password } = url
  url.username = ''
  url.password = ''
  if (username !== '') {
    const credentials = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`
    return { url, isGiven, credentials }
  }
  const wantsTls = /SSL$/i.test(clientSetting(io, args, 'security.protocol') ?? '')
  const isExposed = wantsTls && url.protocol === 'http:' && !isLoopback(hostOf(url))
  const own = clientSetting(io, args, 'basic.auth.user.info')
  if (own !== undefined) return { url, isGiven, credentials: isExposed && !isGiven ? null : own }
  return { url, isGiven, credentials: isExposed ? null : saslCredentials(io, args, hostOf(url)) }
}

function saslCredentials(io: CliIo, args: RegistryArguments, host: string): string | null {
  const login = securityOf(io, args)?.login
  if (!login || login.mechanism === 'OAUTHBEARER') return null
  if (login.mechanism !== 'PLAIN' && login.isToken) return null
  const isBroker = brokerHosts(io, args).some(
    broker => broker.toLowerCase() === host || (isLoopback(host) && isThisMachine(broker)),
  )
  const inherits = clientSetting(io, args, 'basic.auth.credentials.source') === 'SASL_INHERIT'
  return isBroker || inherits ? `${login.user}:${login.password}` : null
}

function securityOf(io: CliIo, args: RegistryArguments): ClientSecurity | null {
  try {
    return commandSecurity(io, args)
  } catch {
    // Settings that Weir cannot use for Kafka, such as Kerberos, do not prevent requests to a registry.
    return null
  }
}

function brokerHosts(io: CliIo, args: RegistryArguments): string[] {
  return (parseAddresses(bootstrapText(io, args)) ?? []).map(({ host }) => host)
}

function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '')
}

function isThisMachine(host: string): boolean {
  if (isLoopback(host) || host.toLowerCase() === hostname().toLowerCase()) return true
  return Object.values(networkInterfaces()).some(list => list?.some(each => each.address === host))
}
