// Creates a ready-to-use configuration for each kind of client.

import { join } from 'node:path'
import { jaasText } from '@weir/security'

export interface ClientParts {
  readonly path: string
  /** HOST:PORT of each broker, separated by commas. */
  readonly bootstrap: string
  readonly user: string
  readonly password: string
}

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'

/** Returns the texts by file name. */
export function clientFiles(parts: ClientParts): Map<string, string> {
  return new Map([
    ['client.properties', javaProperties(parts)],
    ['librdkafka.conf', librdkafka(parts)],
    ['kafkajs.mjs', kafkajs(parts)],
    ['client.py', python(parts)],
  ])
}

function javaProperties({ path, bootstrap, user, password }: ClientParts): string {
  return `# For Java clients, Kafka's own tools (--command-config) and weir (--command-config).
bootstrap.servers=${bootstrap}
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=${jaasText(PLAIN_MODULE, { username: user, password })}
# The certificate authority to trust. On another machine, set the path of your copy of ca.pem.
ssl.truststore.type=PEM
ssl.truststore.location=${join(path, 'ca.pem').replaceAll('\\', '\\\\')}
`
}

function librdkafka({ path, bootstrap, user, password }: ClientParts): string {
  return `# For librdkafka and what is built on it, for instance: kcat -F librdkafka.conf -L
bootstrap.servers=${bootstrap}
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.username=${user}
sasl.password=${password}
# The certificate authority to trust. On another machine, set the path of your copy of ca.pem.
ssl.ca.location=${join(path, 'ca.pem')}
`
}

function kafkajs({ bootstrap, user, password }: ClientParts): string {
  return `// import { config } from './kafkajs.mjs'; const kafka = new Kafka(config)
// To try it, where kafkajs is installed: node kafkajs.mjs. It needs ca.pem beside it.
import { readFileSync, realpathSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export const config = {
  brokers: [${bootstrap
    .split(',')
    .map(each => `'${each}'`)
    .join(', ')}],
  ssl: { ca: readFileSync(new URL('ca.pem', import.meta.url)) },
  sasl: { mechanism: 'plain', username: '${user}', password: '${password}' },
}

if (realpathSync(process.argv[1] ?? '.') === fileURLToPath(import.meta.url)) {
  const { Kafka } = await import('kafkajs')
  const admin = new Kafka(config).admin()
  await admin.connect()
  console.log('connected, topics:', (await admin.listTopics()).join(', ') || 'none')
  await admin.disconnect()
}
`
}

function python({ bootstrap, user, password }: ClientParts): string {
  return `# from client import confluent, kafka_python
# confluent_kafka.Producer(confluent), or kafka.KafkaProducer(**kafka_python)
# To try it, where one of the two is installed: python3 client.py. It needs ca.pem beside it.
from pathlib import Path

ca = str(Path(__file__).resolve().parent / 'ca.pem')
confluent = {
    'bootstrap.servers': '${bootstrap}',
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'PLAIN',
    'sasl.username': '${user}',
    'sasl.password': '${password}',
    'ssl.ca.location': ca,
}
kafka_python = {
    'bootstrap_servers': '${bootstrap}',
    'security_protocol': 'SASL_SSL',
    'sasl_mechanism': 'PLAIN',
    'sasl_plain_username': '${user}',
    'sasl_plain_password': '${password}',
    'ssl_cafile': ca,
}

if __name__ == '__main__':
    try:
        from confluent_kafka.admin import AdminClient
        topics = list(AdminClient(confluent).list_topics(timeout=10).topics)
    except ImportError:
        from kafka import KafkaAdminClient
        topics = KafkaAdminClient(**kafka_python).list_topics()
    print('connected, topics:', ', '.join(topics) or 'none')
`
}
