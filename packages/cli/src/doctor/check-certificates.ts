// Checks whether a node could read the certificates of its listeners: without one it does not start.

import { clientSecurityOf, loadClientTls } from '@weir/client'
import { errorMessage } from '@weir/core'
import {
  type BrokerSettings,
  brokerRows,
  hasTls,
  isBrokerKey,
  nodeListeners,
  securityProtocolOf,
} from '@weir/settings'
import { createClientEnv } from '../connection/client-env.ts'
import { bad, type Finding } from './finding.ts'

/** Files, texts and passwords of stores. They are the same for clients and brokers. */
const STORE_SETTING = /^ssl\.(key|truststore)/

export async function checkCertificates(settings: BrokerSettings): Promise<Finding[]> {
  const { clients, controller } = nodeListeners(settings)
  const findings: Finding[] = []
  for (const { name } of controller === null ? clients : [...clients, controller]) {
    if (!hasTls(securityProtocolOf(settings, name))) continue
    const problem = await problemOf(storesOf(settings, name))
    if (problem === null) continue
    const advice =
      'The node would fail to start. Correct the file, its permissions or the passwords.'
    findings.push(bad(`listener ${name}: ${problem}`, advice))
  }
  return findings
}

function storesOf(settings: BrokerSettings, listener: string): Map<string, string> {
  const properties = new Map([['security.protocol', 'SSL']])
  for (const { key } of brokerRows()) {
    if (!STORE_SETTING.test(key) || !isBrokerKey(key)) continue
    const value = settings.forListener(listener, key)
    if (typeof value === 'string') properties.set(key, value)
  }
  return properties
}

async function problemOf(properties: ReadonlyMap<string, string>): Promise<string | null> {
  try {
    const { tls } = clientSecurityOf(properties)
    if (tls !== null) await loadClientTls(createClientEnv().disk, tls)
    return null
  } catch (error) {
    return errorMessage(error)
  }
}
