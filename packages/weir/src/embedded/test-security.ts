// Encryption and log-ins of the brokers of a test: made up for it, and gone with it.

import { randomBytes } from 'node:crypto'
import { type ClientSecurity, clientSecurityOf } from '@weir/client'
import { createAuthority, createCertificate, jaasText } from '@weir/security'
import type { SecurityProtocol } from '@weir/settings'
import type { StartWeirOptions } from '../weir.ts'

export interface TestSecurity {
  /** The protocol of the clients' listener, which is also its name. */
  readonly protocol: SecurityProtocol
  /** The settings of each broker. */
  readonly settings: ReadonlyMap<string, string>
  /** How the test's own client connects. */
  readonly client: ClientSecurity
  readonly users: ReadonlyMap<string, string>
  /** PEM text; null without TLS. */
  readonly ca: string | null
}

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'
/** Brokers and the test itself log in, too. */
const OWN_USER = 'weir-test'
const DAYS = 60

export function testSecurity({ users, tls = false }: StartWeirOptions, host: string): TestSecurity {
  const hasUsers = users !== undefined
  const protocol = hasUsers ? (tls ? 'SASL_SSL' : 'SASL_PLAINTEXT') : tls ? 'SSL' : 'PLAINTEXT'
  const settings = new Map<string, string>()
  const client = new Map([['security.protocol', protocol]])
  if (protocol !== 'PLAINTEXT') {
    settings.set('security.inter.broker.protocol', protocol)
    settings.set('listener.security.protocol.map', `${protocol}:${protocol},CONTROLLER:PLAINTEXT`)
  }
  if (hasUsers) addUsers(users, { settings, client })
  const ca = tls ? addCertificate(host, { settings, client }) : null
  const passwords = new Map(Object.entries(users ?? {}))
  return { protocol, settings, client: clientSecurityOf(client), users: passwords, ca }
}

interface Both {
  readonly settings: Map<string, string>
  readonly client: Map<string, string>
}

function addUsers(users: Readonly<Record<string, string>>, { settings, client }: Both): void {
  const own = { username: OWN_USER, password: randomBytes(18).toString('base64url') }
  const all = Object.entries({ ...users, [OWN_USER]: own.password })
  const known = Object.fromEntries(all.map(([name, password]) => [`user_${name}`, password]))
  settings.set('sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512')
  settings.set('sasl.mechanism.inter.broker.protocol', 'PLAIN')
  settings.set('sasl.jaas.config', jaasText(PLAIN_MODULE, { ...own, ...known }))
  client.set('sasl.mechanism', 'PLAIN')
  client.set('sasl.jaas.config', jaasText(PLAIN_MODULE, own))
}

function addCertificate(host: string, { settings, client }: Both): string {
  const fromMs = Date.now()
  const request = () => ({ fromMs, days: DAYS, serial: randomBytes(15) })
  const authority = createAuthority({ ...request(), name: 'Weir test authority', hosts: [] })
  const hosts = [...new Set([host, 'localhost', '127.0.0.1', '::1'])]
  const broker = createCertificate({ ...request(), name: 'weir', hosts }, authority)
  settings.set('ssl.keystore.key', broker.key)
  settings.set('ssl.keystore.certificate.chain', broker.certificate)
  settings.set('ssl.truststore.certificates', authority.certificate)
  client.set('ssl.truststore.certificates', authority.certificate)
  return authority.certificate
}
