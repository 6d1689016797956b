// Apache Kafka beside Weir, from the jars in $WEIR_CONFORMANCE_CACHE/java or
// ~/.cache/weir-conformance/java: nodes that are broker and controller, formatted and ready to be started.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { freePort } from './free-port.mjs'

/** Where the jars and the other clients are. */
export const CLIENT_CACHE =
  process.env.WEIR_CONFORMANCE_CACHE ?? join(homedir(), '.cache', 'weir-conformance')

/** The files of one measurement are gone before the next one, instead of being written to the disk during it. */
export const DELETE_AT_ONCE = 'log.segment.delete.delay.ms=100'

const JARS = join(CLIENT_CACHE, 'java', 'lib')

/** The version of the jars; null where they are missing. */
export function kafkaVersion() {
  const names = existsSync(JARS) ? readdirSync(JARS) : []
  return names.map(name => /^kafka-clients-(.+)\.jar$/.exec(name)?.[1]).find(Boolean) ?? null
}

/** Null where the jars are missing. */
export function kafkaClassPath() {
  return existsSync(JARS) ? `${join(CLIENT_CACHE, 'java', 'classes')}:${join(JARS, '*')}` : null
}

/**
 * Null, after a line that says so, where the jars are missing. `args` are what `java` takes to run the
 * node on `port`, with its data in `data`, below the directory.
 */
export async function prepareKafka(directory) {
  const nodes = await prepareKafkaNodes(directory, 1)
  return nodes?.[0] ?? null
}

/**
 * The same for the nodes of one cluster; all of them have to be started. With a file of PEM texts, key and
 * certificate, each has a TLS listener on `tlsPort`, too.
 */
export async function prepareKafkaNodes(directory, count, keyFile = null) {
  const classPath = kafkaClassPath()
  if (classPath === null) {
    console.error(`no Kafka jars in ${JARS}: running without a peer`)
    return null
  }
  const ports = []
  for (let id = 1; id <= count; id++) {
    const [port, controllerPort, tlsPort] = [await freePort(), await freePort(), await freePort()]
    ports.push({ id, port, controllerPort, tlsPort })
  }
  const voters = ports.map(({ id, controllerPort }) => `${id}@127.0.0.1:${controllerPort}`).join()
  const nodes = []
  for (const ownPorts of ports) {
    nodes.push(await formatNode(directory, classPath, { ...ownPorts, voters, count, keyFile }))
  }
  return nodes
}

async function formatNode(directory, classPath, options) {
  const { id, port, controllerPort, tlsPort, voters, count, keyFile } = options
  const data = join(directory, `kafka-${id}`)
  const properties = join(directory, `kafka-${id}.properties`)
  const replicas = Math.min(3, count)
  const lines = [
    'process.roles=broker,controller',
    `node.id=${id}`,
    `controller.quorum.voters=${voters}`,
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}${keyFile === null ? '' : `,SSL://127.0.0.1:${tlsPort}`}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL',
    ...(keyFile === null ? [] : ['ssl.keystore.type=PEM', `ssl.keystore.location=${keyFile}`]),
    'controller.listener.names=CONTROLLER',
    `log.dirs=${data}`,
    DELETE_AT_ONCE,
    `offsets.topic.replication.factor=${replicas}`,
    `transaction.state.log.replication.factor=${replicas}`,
    `transaction.state.log.min.isr=${Math.min(2, replicas)}`,
    `share.coordinator.state.topic.replication.factor=${replicas}`,
    `share.coordinator.state.topic.min.isr=${Math.min(2, replicas)}`,
  ]
  writeFileSync(properties, `${lines.join('\n')}\n`)
  const format = [
    'kafka.tools.StorageTool',
    'format',
    '-t',
    'weir-bench-cluster-00',
    '-c',
    properties,
  ]
  const formatter = spawn('java', ['-cp', classPath, ...format], { stdio: 'ignore' })
  const [code] = await once(formatter, 'exit')
  if (code !== 0) throw new Error('cannot format Kafka')
  const memory = ['-Xms256m', '-Xmx512m', '-XX:+UseG1GC']
  const args = [...memory, '-cp', classPath, '-Dconformance.log=warn', 'kafka.Kafka', properties]
  return { port, tlsPort, data, args }
}
