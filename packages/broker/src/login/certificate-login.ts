// Identifies clients of a TLS listener without SASL by the name in their certificate.

import { type MappingRules, subjectOf } from '@weir/security'
import type { ConnectionLogin, LoginConnection } from '../server/connection-login.ts'
import { ANONYMOUS, type Principal } from '../server/request-context.ts'

const NO_SASL = 'this listener does not use SASL'

export class CertificateLogin implements ConnectionLogin {
  readonly maxFrameBytes = null
  readonly awaitsToken = false
  isSettled = false
  principal: Principal = ANONYMOUS
  readonly #connection: LoginConnection
  readonly #rules: MappingRules

  constructor(connection: LoginConnection, rules: MappingRules) {
    this.#connection = connection
    this.#rules = rules
  }

  /** The certificate is available when the first request arrives. */
  refusalOf(): string | null {
    const { peerCertificate } = this.#connection
    if (peerCertificate !== null) {
      const subject = subjectOf(peerCertificate)
      const name = this.#rules.userOf(subject)
      if (name === null) return `no rule in ssl.principal.mapping.rules matches ${subject}`
      this.principal = { type: 'User', name }
    }
    this.isSettled = true
    return null
  }

  handshake(): never {
    throw new Error(NO_SASL)
  }

  authenticate(): never {
    throw new Error(NO_SASL)
  }
}
