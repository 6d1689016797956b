// The options `tls` and `sasl` as the settings of a Kafka client.

import { type ClientSecurity, clientSecurityOf } from '@weir/client'
import type { ClientSasl, ClientTls } from './share-types.ts'

const MECHANISMS = {
  plain: 'PLAIN',
  'scram-sha-256': 'SCRAM-SHA-256',
  'scram-sha-512': 'SCRAM-SHA-512',
} as const

/** Throws an Error for options that cannot be followed. */
export function securityOf(tls?: boolean | ClientTls, sasl?: ClientSasl): ClientSecurity {
  return {
    tls: tls === undefined || tls === false ? null : tlsOf(tls === true ? {} : tls),
    login: sasl === undefined ? null : loginOf(sasl),
  }
}

function tlsOf({ ca, cert, key }: ClientTls): ClientSecurity['tls'] {
  if ((cert === undefined) !== (key === undefined)) {
    throw new Error('tls.cert and tls.key must be set together')
  }
  const settings = new Map([['security.protocol', 'SSL']])
  if (ca !== undefined) settings.set('ssl.truststore.certificates', ca)
  if (key !== undefined) settings.set('ssl.keystore.key', key)
  if (cert !== undefined) settings.set('ssl.keystore.certificate.chain', cert)
  return clientSecurityOf(settings).tls
}

function loginOf({
  mechanism: name,
  username: user,
  password,
}: ClientSasl): ClientSecurity['login'] {
  const mechanism = MECHANISMS[name]
  if (mechanism === undefined) {
    throw new Error(
      `sasl.mechanism '${name}' is not supported: use one of ${Object.keys(MECHANISMS).join(', ')}`,
    )
  }
  if (!user || !password) throw new Error('sasl needs a username and a password')
  return mechanism === 'PLAIN'
    ? { mechanism, user, password }
    : { mechanism, user, password, isToken: false }
}
