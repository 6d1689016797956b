// Starts a node with existing configurations: the file that comes with Kafka, one from the time of
// ZooKeeper, and the environment of a container.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { freePort } from '../supervisor/ports.ts'
import { WEIR_PROGRAM } from '../testing/programs.ts'

const base = mkdtempSync(join(tmpdir(), 'weir-found-'))
t.teardown(() => rmSync(base, { recursive: true, force: true }))

interface Started {
  readonly ready: string
  readonly log: string
}

/** Starts the program, stops it when it is ready, and returns its output. */
async function start(
  flags: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<Started> {
  const args = [WEIR_PROGRAM, 'start', '--http', 'off', ...flags]
  const env = { ...process.env, ...environment }
  const child = spawn(process.execPath, args, { env, cwd: base, stdio: ['ignore', 'pipe', 'pipe'] })
  let ready = ''
  let log = ''
  child.stdout.on('data', chunk => {
    ready += chunk
    child.kill('SIGTERM')
  })
  child.stderr.on('data', chunk => {
    log += chunk
  })
  const deadline = setTimeout(() => child.kill('SIGKILL'), 180_000)
  await once(child, 'close')
  clearTimeout(deadline)
  return { ready, log }
}

t.test('the file that comes with Kafka, whose controller looks for itself', async t => {
  const [client, controller] = [await freePort(), await freePort()]
  const file = join(base, 'server.properties')
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    `controller.quorum.bootstrap.servers=localhost:${controller}`,
    `listeners=PLAINTEXT://:${client},CONTROLLER://:${controller}`,
    'inter.broker.listener.name=PLAINTEXT',
    `advertised.listeners=PLAINTEXT://localhost:${client},CONTROLLER://localhost:${controller}`,
    'controller.listener.names=CONTROLLER',
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
    `log.dirs=${base}/kraft`,
    'offsets.topic.replication.factor=1',
  ]
  // The encoding in which Notepad saves files.
  writeFileSync(file, `\uFEFF${lines.join('\r\n')}`, 'utf16le')
  const first = await start(['--config', file])
  t.match(first.ready, /ready: node 1 at/, first.log)
  const again = await start(['--config', file])
  t.match(again.ready, /ready: node 1 at/, again.log)
})

t.test('a file from the days of ZooKeeper', async t => {
  const file = join(base, 'zookeeper.properties')
  const lines = [
    'broker.id=0',
    `listeners=PLAINTEXT://:${await freePort()}`,
    `log.dirs=${base}/zookeeper`,
    'zookeeper.connect=localhost:2181',
    'log.message.format.version=2.8',
  ]
  writeFileSync(file, lines.join('\n'))
  const { ready, log } = await start(['--config', file])
  t.match(ready, /ready: node 0 at/, log)
  t.match(log, /ignoring obsolete settings: zookeeper\.connect, log\.message\.format\.version/)
})

t.test('the environment of a container, and a value that the first start had set', async t => {
  const [client, login, controller] = [await freePort(), await freePort(), await freePort()]
  const logins = join(base, 'kafka_jaas.conf')
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
  writeFileSync(logins, `KafkaServer {\n  ${module} required\n  user_ann="secret";\n};\n`)
  const environment = {
    KAFKA_OPTS: `-Djava.security.auth.login.config=${logins}`,
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_LISTENERS: `PLAINTEXT://:${client},SASL_PLAINTEXT://:${login},CONTROLLER://:${controller}`,
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${client},SASL_PLAINTEXT://localhost:${login}`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@localhost:${controller}`,
    KAFKA_LOG_DIRS: `${base}/container`,
  }
  const first = await start([], environment)
  t.match(first.ready, /ready: node 1 at/, first.log)
  const again = await start(['--set', 'min.insync.replicas=2'], environment)
  t.match(again.ready, /ready: node 1 at/, again.log)
  t.match(
    again.log,
    /min\.insync\.replicas is 1, not 2 as given at startup, because it was set for all/,
  )
})
