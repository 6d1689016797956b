// Checks whether the settings of a listener are complete for its security protocol. Missing ones
// are reported before the node starts, because an unprotected listener would be worse than none.

import type { BrokerSettings } from './broker-settings.ts'
import {
  nodeListeners,
  protocolMap,
  type SecurityProtocol,
  securityProtocolOf,
} from './listeners.ts'

export const SERVED_MECHANISMS: readonly string[] = [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
  'OAUTHBEARER',
]

export function hasTls(protocol: SecurityProtocol): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL'
}

export function hasLogin(protocol: SecurityProtocol): boolean {
  return protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL'
}

/** Whether users of a listener have passwords, and do not all log in by tokens. */
export function hasPasswords(settings: BrokerSettings, listener: string): boolean {
  if (!hasLogin(securityProtocolOf(settings, listener))) return false
  const mechanisms = settings.forListener(listener, 'sasl.enabled.mechanisms')
  return mechanisms.some(name => SERVED_MECHANISMS.includes(name) && name !== 'OAUTHBEARER')
}

/** Returns the problems as sentences for the operator. */
export function securityProblems(settings: BrokerSettings, listener: string): string[] {
  const protocol = securityProtocolOf(settings, listener)
  const problems: string[] = []
  if (hasTls(protocol)) problems.push(...tlsProblems(settings, listener))
  if (hasLogin(protocol)) problems.push(...loginProblems(settings, listener))
  return problems.map(problem => `listener ${listener} uses ${protocol}, but ${problem}`)
}

/**
 * Returns a problem for each listener without a protocol in listener.security.protocol.map. As in
 * Kafka, a controller listener needs none if nothing on this node is secured.
 */
export function protocolProblems(settings: BrokerSettings): string[] {
  const protocols = protocolMap(settings)
  const clients = nodeListeners(settings).clients.map(({ name }) => name)
  const inUse = clients.map(name => protocols.get(name))
  if (settings.isSet('listener.security.protocol.map')) inUse.push(...protocols.values())
  const isSecured = inUse.some(protocol => protocol !== undefined && protocol !== 'PLAINTEXT')
  const names = isSecured ? [...clients, controllerListenerName(settings)] : clients
  return names
    .filter(name => !protocols.has(name))
    .map(
      name =>
        `listener.security.protocol.map has no protocol for listener ${name}: add ${name}:SSL, or use PLAINTEXT, SASL_PLAINTEXT or SASL_SSL`,
    )
}

/** Returns a problem if no listener is the one that the settings want for other brokers. */
export function interBrokerProblems(settings: BrokerSettings): string[] {
  const { clients } = nodeListeners(settings)
  if (clients.length === 0) return []
  const wanted = settings.get('inter.broker.listener.name')?.toUpperCase()
  if (wanted !== undefined) {
    if (clients.some(({ name }) => name === wanted)) return []
    return [`inter.broker.listener.name is ${wanted}, which is not in listeners`]
  }
  const protocol = settings.get('security.inter.broker.protocol')
  const isMissing = clients.every(({ name }) => securityProtocolOf(settings, name) !== protocol)
  if (!isMissing || !settings.isSet('security.inter.broker.protocol')) return []
  return [`security.inter.broker.protocol is ${protocol}, but no listener uses that protocol`]
}

function tlsProblems(settings: BrokerSettings, listener: string): string[] {
  const problems: string[] = []
  const location = settings.forListener(listener, 'ssl.keystore.location')
  if (location === null && settings.forListener(listener, 'ssl.keystore.key') === null) {
    problems.push('ssl.keystore.location names no certificate')
  }
  return problems
}

function loginProblems(settings: BrokerSettings, listener: string): string[] {
  const mechanisms = settings.forListener(listener, 'sasl.enabled.mechanisms')
  const unknown = mechanisms.filter(name => !SERVED_MECHANISMS.includes(name))
  if (unknown.length === mechanisms.length) {
    return [`sasl.enabled.mechanisms names none of ${SERVED_MECHANISMS.join(', ')}`]
  }
  const problems: string[] = []
  if (mechanisms.includes('PLAIN')) {
    const jaas = settings.forListener(listener, 'sasl.jaas.config', 'PLAIN') ?? ''
    if (!jaas.includes('user_')) {
      const name = `listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`
      problems.push(`${name} has no user_NAME="PASSWORD" for PLAIN`)
    }
  }
  if (mechanisms.includes('OAUTHBEARER')) {
    const needed = [
      'sasl.oauthbearer.jwks.endpoint.url',
      'sasl.oauthbearer.expected.issuer',
      'sasl.oauthbearer.expected.audience',
    ] as const
    for (const key of needed) {
      const value = settings.forListener(listener, key, 'OAUTHBEARER')
      if (value === null || value.length === 0) {
        problems.push(
          `${key} is not set, so tokens that were issued for other services would be accepted`,
        )
      }
    }
  }
  return problems
}

/** The name of the listener on which nodes reach each other's controller. */
export function controllerListenerName(settings: BrokerSettings): string {
  return (settings.get('controller.listener.names')[0] ?? 'CONTROLLER').toUpperCase()
}

/**
 * The name of the inter-broker listener: configured by name or by protocol, otherwise the first
 * one.
 */
export function interBrokerListener(settings: BrokerSettings): string {
  const name = settings.get('inter.broker.listener.name')
  if (name !== null) return name.toUpperCase()
  const protocol = settings.get('security.inter.broker.protocol')
  const names = nodeListeners(settings).clients.map(listener => listener.name)
  return names.find(each => securityProtocolOf(settings, each) === protocol) ?? names[0] ?? ''
}
