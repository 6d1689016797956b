// The log-ins that KAFKA_OPTS names, as Kafka's scripts take them.
import { readTextFile } from '@weir/core/node'
import { clientLoginOf, loginFileOf, type SettingSources } from '@weir/settings'

type Environment = Readonly<Record<string, string | undefined>>

/** What loadSettings gets of them. Throws an OperatorError. */
export function loginSource(environment: Environment): Pick<SettingSources, 'logins'> {
  const name = loginFileOf(environment)
  return name === null ? {} : { logins: { name, text: readTextFile(name) } }
}

/** The settings of a client, with its log-in if they ask for one and do not have it. Throws an OperatorError. */
export function withLogin(
  properties: ReadonlyMap<string, string>,
  environment: Environment,
): ReadonlyMap<string, string> {
  const isAsked = /^\s*sasl/i.test(properties.get('security.protocol') ?? '')
  const name = loginFileOf(environment)
  if (!isAsked || name === null || properties.has('sasl.jaas.config')) return properties
  const login = clientLoginOf(readTextFile(name))
  return login === null ? properties : new Map([...properties, ['sasl.jaas.config', login]])
}
