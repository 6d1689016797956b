// Writes the settings of a secured node to a file that operators can read, change and use for other
// nodes.

import { join } from 'node:path'
import { jaasText } from '@weir/security'

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'
/** The user with which nodes authenticate to each other. */
const NODE_USER = 'node'

export interface NodeSettingsParts {
  readonly path: string
  /** HOST:PORT. */
  readonly listen: string
  readonly user: string
  readonly password: string
  readonly nodePassword: string
}

export function nodeSettings({
  path,
  listen,
  user,
  password,
  nodePassword,
}: NodeSettingsParts): string {
  const jaas = jaasText(PLAIN_MODULE, {
    username: NODE_USER,
    password: nodePassword,
    [`user_${user}`]: password,
    [`user_${NODE_USER}`]: nodePassword,
  })
  return `# Created by weir start --secure. To start a node with this file: weir start --config ${join(path, 'server.properties')}

# Clients use TLS and authenticate with a password. Add SCRAM users with kafka-configs --entity-type users.
listeners=SASL_SSL://${listen}
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_ssl.plain.sasl.jaas.config=${escaped(jaas)}

# The user '${user}' and the nodes are super users. Other users need ACLs (weir acls add).
authorizer.class.name=weir.authorizer
super.users=User:${user};User:${NODE_USER};User:CN=${NODE_USER},O=Weir

# Controllers use mutual TLS, with certificates from the same certificate authority.
listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:SSL
listener.name.controller.ssl.client.auth=required
security.inter.broker.protocol=SASL_SSL
sasl.mechanism.inter.broker.protocol=PLAIN

# The key store and trust store of this node. Renewed files are loaded without a restart.
ssl.keystore.location=${escaped(join(path, 'node.pem'))}
ssl.truststore.location=${escaped(join(path, 'ca.pem'))}
`
}

/** Escapes backslashes for a .properties file. */
function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\')
}
