// Finds settings that expose a node to strangers on the network, or hide its console from friends.

import { hostBeforePort, isLoopback } from '@weir/core'
import type { BrokerSettings } from './broker-settings.ts'
import { superUsers } from './checks.ts'
import {
  controllerListenerName,
  hasLogin,
  hasTls,
  interBrokerListener,
} from './listener-security.ts'
import {
  httpListen,
  type ListenerAddress,
  nodeListeners,
  quorumVoters,
  securityProtocolOf,
} from './listeners.ts'

export interface Exposure {
  readonly what: string
  readonly advice: string
}

const ANONYMOUS = 'User:ANONYMOUS'

/**
 * Returns the problems of listeners that are reachable from other machines without a log-in, that
 * receive passwords unencrypted, or that trust strangers' certificates, of a console that is reached for
 * nothing, and of nodes that are nobody to each other.
 */
export function exposureProblems(settings: BrokerSettings): Exposure[] {
  const { clients, controller } = nodeListeners(settings)
  const all = [...clients, ...(controller === null ? [] : [controller])]
  const reachable = all.filter(({ host }) => !isLoopback(host))
  const mayEverything = isAllowedEverything(settings)
  const problems: Exposure[] = []
  const open = reachable.filter(({ name }) => mayEverything && isOpen(settings, name))
  if (open.length > 0) {
    problems.push({
      what: `no authentication is required on ${addressesOf(open)}, so anyone who can connect can read, write and delete all data`,
      advice:
        "Start with 'weir start --secure', which enables TLS and authentication, or listen on 127.0.0.1.",
    })
  }
  const readable = reachable.filter(({ name }) => sendsPasswords(settings, name))
  if (readable.length > 0) {
    problems.push({
      what: `PLAIN passwords are sent to ${addressesOf(readable)} in plaintext`,
      advice: 'Use SASL_SSL for that listener, or enable only SCRAM on it.',
    })
  }
  for (const { name } of reachable.filter(each => trustsStrangers(settings, each.name))) {
    problems.push({
      what: `listener ${name} accepts client certificates from every public certificate authority, because ssl.truststore.location is not set`,
      advice: 'Set it to the file that contains the certificate authority of your clients.',
    })
  }
  return [...problems, ...hiddenConsole(settings), ...anonymousNodes(settings)]
}

/** Without a trust store those authorities count that Node knows, as in Kafka those of the JVM. */
function trustsStrangers(settings: BrokerSettings, name: string): boolean {
  return (
    hasTls(securityProtocolOf(settings, name)) &&
    settings.forListener(name, 'ssl.client.auth') !== 'none' &&
    settings.forListener(name, 'ssl.truststore.location') === null &&
    settings.forListener(name, 'ssl.truststore.certificates') === null
  )
}

/**
 * Whether a client needs no log-in on some listener that it reaches. One on 127.0.0.1 is reached from this
 * machine only.
 */
export function hasOpenListener(settings: BrokerSettings, isFromHere: boolean): boolean {
  return nodeListeners(settings).clients.some(
    ({ name, host }) => isOpen(settings, name) && (isFromHere || !isLoopback(host)),
  )
}

/**
 * A console that other machines reach shows them as much as Kafka's listeners do: nothing before a log-in if
 * those are on 127.0.0.1. In the clear nobody can log in from there.
 */
function hiddenConsole(settings: BrokerSettings): Exposure[] {
  const address = httpListen(settings)
  const isOff = address === null || settings.get('weir.console.mode') === 'off'
  if (isOff || isLoopback(address.host) || !isOpenWithoutAcls(settings)) return []
  if (!hasOpenListener(settings, true) || hasOpenListener(settings, false)) return []
  const isSecure = settings.get('weir.http.security.protocol') === 'SSL'
  if (isSecure || settings.get('weir.console.plain.login')) return []
  return [
    {
      what: `the web console at ${settings.get('weir.http.listen')} shows no data and allows no login from other machines, because the Kafka listeners accept only local clients`,
      advice:
        "Set weir.http.security.protocol=SSL, or weir.console.plain.login=true behind a TLS proxy. 'weir console --print' prints a login link.",
    },
  ]
}

function isOpenWithoutAcls(settings: BrokerSettings): boolean {
  return (
    settings.get('authorizer.class.name') === '' || settings.get('allow.everyone.if.no.acl.found')
  )
}

/** Whether somebody who did not log in may do everything. */
function isAllowedEverything(settings: BrokerSettings): boolean {
  return isOpenWithoutAcls(settings) || superUsers(settings.get('super.users')).has(ANONYMOUS)
}

/**
 * With an authorizer, nodes that do not log in to each other are ANONYMOUS. Either this user may do
 * nothing, and no node is let in, or it may do everything, and so may everybody else.
 */
function anonymousNodes(settings: BrokerSettings): Exposure[] {
  if (settings.get('authorizer.class.name') === '') return []
  const { clients } = nodeListeners(settings)
  const isAlone = quorumVoters(settings).length < 2 && settings.get('process.roles').length === 2
  const between = [controllerListenerName(settings)]
  if (clients.length > 0) between.push(interBrokerListener(settings))
  const open = [...new Set(between)].filter(name => isOpen(settings, name))
  if (open.length === 0) return []
  const where = `listener${open.length > 1 ? 's' : ''} ${open.join(' and ')}`
  const advice = `Use SASL_SSL for ${where}, or SSL with ssl.client.auth=required.`
  if (superUsers(settings.get('super.users')).has(ANONYMOUS)) {
    const what = `nodes do not authenticate on ${where}, and ${ANONYMOUS} is a super user, so anyone who can connect bypasses the ACLs`
    return [{ what, advice }]
  }
  if (isAlone) return []
  const since = settings.get('allow.everyone.if.no.acl.found') ? ' once the cluster has an ACL' : ''
  const what = `nodes do not authenticate on ${where} and appear as ${ANONYMOUS}, which is not a super user, so their requests to each other are denied${since}`
  return [{ what, advice }]
}

function isOpen(settings: BrokerSettings, name: string): boolean {
  const protocol = securityProtocolOf(settings, name)
  if (hasLogin(protocol)) return false
  return !hasTls(protocol) || settings.forListener(name, 'ssl.client.auth') !== 'required'
}

function sendsPasswords(settings: BrokerSettings, name: string): boolean {
  if (securityProtocolOf(settings, name) !== 'SASL_PLAINTEXT') return false
  return settings.forListener(name, 'sasl.enabled.mechanisms').includes('PLAIN')
}

function addressesOf(listeners: readonly ListenerAddress[]): string {
  return listeners
    .map(({ host, port }) => `${hostBeforePort(host || '0.0.0.0')}:${port}`)
    .join(' and ')
}
