// Encryption and log-ins, by clients as people have them.
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import tls, { type SecureVersion } from 'node:tls'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import { Cluster, clientSecurityOf, secureEnv } from '@weir/client'
import { ManualClock } from '@weir/core/memory'
import { createNodeEnv } from '@weir/core/node'
import { runKafkaTool } from '@weir/kafka-tools'
import { createAuthority, createCertificate } from '@weir/security'
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import t from 'tap'
import { ShareConsumer } from '../client.ts'
import { startWeir, type Weir } from '../index.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const users = { alice: 'wonderland', 'b,ob': 'build er"\\' }

/** Resolves when the record is written. */
async function produce(weir: Weir, topic: string, config: Partial<KafkaConfig>): Promise<void> {
  const kafka = new Kafka({
    brokers: weir.bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    // On a busy machine a broker may lose its leadership for a while.
    retry: { initialRetryTime: 50, maxRetryTime: 500, retries: 100 },
    ...config,
  })
  const producer = kafka.producer()
  try {
    await producer.connect()
    await producer.send({ topic, messages: [{ value: 'x'.repeat(100_000) }] })
  } finally {
    await producer.disconnect()
  }
}

/** For who is refused: kafkajs would try again. */
const ONCE = { retry: { retries: 1, initialRetryTime: 10 } }

const SLOW = { timeout: 120_000 }

t.test('who knows the password gets in, by every mechanism and over TLS', SLOW, async t => {
  const weir = await startWeir({ users, tls: true, topics: ['t'] })
  t.teardown(() => weir.stop())
  const ssl = { ca: weir.tls?.ca ?? '' }
  for (const [username = '', password = ''] of Object.entries(users)) {
    const plain = { mechanism: 'plain', username, password } as const
    await t.resolves(produce(weir, 't', { ssl, sasl: plain }))
    const scram = { mechanism: 'scram-sha-512', username, password } as const
    await t.resolves(produce(weir, 't', { ssl, sasl: scram }))
  }
  const reader = {
    bootstrap: weir.bootstrap,
    groupId: 'g',
    topics: ['t'],
    startAt: 'earliest',
  } as const
  const alice = { mechanism: 'scram-sha-256', username: 'alice', password: users.alice } as const
  const consumer = new ShareConsumer({ ...reader, tls: ssl, sasl: alice })
  t.equal((await consumer.next())?.value?.length, 100_000, 'a worker reads with the same options')
  await consumer.close()
  t.throws(() => new ShareConsumer({ ...reader, sasl: { ...alice, password: '' } }), /a password/)
  const wrong = { mechanism: 'scram-sha-256', username: 'alice', password: 'x' } as const
  await t.rejects(produce(weir, 't', { ...ONCE, ssl, sasl: wrong }), {
    message: /Authentication failed/,
  })
  const sasl = { ...wrong, password: users.alice }
  await t.rejects(produce(weir, 't', { ...ONCE, sasl }), 'without TLS nothing is answered')
  await t.rejects(produce(weir, 't', { ...ONCE, ssl: true, sasl }), 'the authority has to be known')
  await t.rejects(produce(weir, 't', { ...ONCE, ssl }), 'who does not log in is sent away')
})

t.test('a client that was closed does not wait to log in again', SLOW, async t => {
  const weir = await startWeir({ users, settings: { 'connections.max.reauth.ms': 3_600_000 } })
  t.teardown(() => weir.stop())
  const real = createNodeEnv({ log: { level: 'silent' } })
  const clock = new ManualClock({ startMs: real.clock.nowMs(), soon: real.clock.soon })
  const security = clientSecurityOf(
    new Map([
      ['security.protocol', 'SASL_PLAINTEXT'],
      ['sasl.mechanism', 'PLAIN'],
      ['sasl.jaas.config', `${PLAIN} username="alice" password="wonderland";`],
    ]),
  )
  const bootstrap = [{ host: weir.host, port: weir.port }]
  const cluster = new Cluster(secureEnv({ ...real, clock }, security), { bootstrap })
  await cluster.refreshMetadata([])
  t.ok(clock.nextTimerMs() < Number.POSITIVE_INFINITY)
  cluster.close()
  while (clock.nextTimerMs() < Number.POSITIVE_INFINITY) await new Promise(r => setImmediate(r))
})

t.test('brokers of a cluster log in to each other, encrypted', SLOW, async t => {
  const weir = await startWeir({ brokers: 3, users, tls: true, topics: ['t'] })
  t.teardown(() => weir.stop())
  const sasl = { mechanism: 'scram-sha-256', username: 'alice', password: users.alice } as const
  // Three replicas, and kafkajs waits for all that are in sync.
  await t.resolves(produce(weir, 't', { ssl: { ca: weir.tls?.ca ?? '' }, sasl }))
  await weir.brokers[0]?.kill()
  await weir.brokers[0]?.restart()
  t.ok(weir.brokers.every(broker => broker.isRunning))
})

t.test('users of SCRAM are added, described and removed by kafka-configs', SLOW, async t => {
  const weir = await startWeir({ users, topics: ['t'] })
  t.teardown(() => weir.stop())
  const login = `${PLAIN} username="alice" password="${users.alice}";`
  const file = join(t.testdir(), 'client.properties')
  writeFileSync(
    file,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`,
  )
  const configs = async (...words: string[]) => {
    const io = memoryIo('')
    const server = ['--bootstrap-server', weir.bootstrap, '--command-config', file]
    await runKafkaTool(io, 'kafka-configs', [...server, '--entity-type', 'users', ...words])
    return io.stdout.text + io.stderr.text
  }
  const bob = ['--entity-name', 'bob']
  const add = ['--alter', '--add-config', 'SCRAM-SHA-256=[iterations=8192,password=hunter2,=3]']
  t.equal(await configs(...bob, ...add), 'Completed updating config for user bob.\n')
  const shown =
    "SCRAM credential configs for user-principal 'bob' are SCRAM-SHA-256=iterations=8192\n"
  t.equal(await configs(...bob, '--describe'), shown)
  const sasl = { mechanism: 'scram-sha-256', username: 'bob', password: 'hunter2,=3' } as const
  await t.resolves(produce(weir, 't', { sasl }))
  const few = ['--alter', '--add-config', 'SCRAM-SHA-256=[iterations=9,password=hunter2,=3]']
  const refused = await configs(...bob, ...few)
  t.match(refused, /Too few iterations/)
  t.notMatch(refused, /hunter2|=3/)
  await configs(...bob, '--alter', '--delete-config', 'SCRAM-SHA-256')
  t.equal(await configs(...bob, '--describe'), '')
  await t.rejects(produce(weir, 't', { ...ONCE, sasl }), { message: /Authentication failed/ })
  // As scripts have it that were written for older releases.
  const logins = join(dirname(file), 'jaas.conf')
  writeFileSync(logins, `KafkaClient { ${login} };`)
  writeFileSync(file, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n')
  const environment = { KAFKA_OPTS: `-Djava.security.auth.login.config=${logins}` }
  const io = [memoryIo('', environment), memoryIo('', environment)] as const
  const server = ['--bootstrap-server', `SASL_PLAINTEXT://${weir.bootstrap},`, '--command-config']
  t.equal(await runKafkaTool(io[0], 'kafka-topics', [...server, file, '--list']), 0)
  const list = ['topics', 'list', '--names', '-b', weir.bootstrap, '--command-config', file]
  t.equal(await runCli(list, { io: io[1], version: '1' }), 0)
  for (const { stdout } of io) t.equal(stdout.text, 't\n')
})

t.test('a certificate that cannot be used is refused, and the old one stays', SLOW, async t => {
  const weir = await startWeir({ tls: true, topics: ['t'] })
  t.teardown(() => weir.stop())
  const folder = t.testdir()
  const ca = join(folder, 'ca.pem')
  writeFileSync(ca, weir.tls?.ca ?? '')
  const client = join(folder, 'client.properties')
  writeFileSync(
    client,
    `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${ca}\n`,
  )
  const alter = async (setting: string) => {
    const io = memoryIo('')
    const server = ['--bootstrap-server', weir.bootstrap, '--command-config', client]
    const broker = ['--entity-type', 'brokers', '--entity-name', '1', '--alter']
    await runKafkaTool(io, 'kafka-configs', [...server, ...broker, '--add-config', setting])
    return io.stdout.text + io.stderr.text
  }
  t.match(await alter('ssl.keystore.key=broken'), /listener SSL: it has no private key/)
  t.match(await alter('listener.name.ssl.ssl.cipher.suites=none'), /listener SSL: TLS failed/)
  t.match(await alter('ssl.truststore.certificates=none'), /listener SSL: /)
  await t.resolves(produce(weir, 't', { ssl: { ca: weir.tls?.ca ?? '' } }))
  t.match(await alter('ssl.client.auth=requested'), /Completed updating config for broker 1/)
})

t.test(
  'who shows no certificate, or a foreign one, is told so, and so is the log',
  SLOW,
  async t => {
    const env = createNodeEnv({ log: { level: 'silent' } })
    const request = (name: string) => {
      return { name, hosts: [], fromMs: Date.now(), days: 2, serial: env.random.bytes(15) }
    }
    const own = createAuthority(request('own'))
    const foreign = createCertificate(request('client'), createAuthority(request('foreign')))
    const foreigner = { key: foreign.key, cert: foreign.certificate }
    // Node cannot encrypt an alert that names the cause, which TLS 1.3 would ask for.
    const cases = [
      ['TLSv1.2', {}, /alert handshake failure/, /sent no certificate/],
      ['TLSv1.3', {}, /alert certificate required/, /sent no certificate/],
      ['TLSv1.2', foreigner, /alert unknown ca/, /is refused: unable to/],
      ['TLSv1.3', foreigner, /alert bad record mac/, /is refused: unable to/],
    ] as const
    const options = {
      ...own,
      trusted: own.certificate,
      ciphers: null,
      clientAuth: 'required',
    } as const
    const server = { ...options, minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3' } as const
    let onClose: (error: Error | null) => void = () => undefined
    const ignore = () => undefined
    const where = { host: '127.0.0.1', port: 0, tls: () => server }
    const listener = await env.net.listen(where, socket => {
      const onData = () => t.fail('nothing that a refused client sends is looked at')
      socket.start({ onData, onEnd: ignore, onDrain: ignore, onClose: error => onClose(error) })
    })
    const tell = async (version: SecureVersion, shown: object) => {
      const reason = new Promise<Error | null>(resolve => {
        onClose = resolve
      })
      const { port } = listener
      const versions = { minVersion: version, maxVersion: version }
      const socket = tls.connect({ port, rejectUnauthorized: false, ...versions, ...shown })
      socket.write('a request that does not wait for the answer')
      const error = await new Promise<Error>(resolve => socket.once('error', resolve))
      return { told: error.message, reason: (await reason)?.message }
    }
    for (const [version, shown, told, reason] of cases) {
      t.match(await tell(version, shown), { told, reason }, version)
    }
    await listener.close()
  },
)

t.test('options of a secured broker that make no sense are told in a sentence', async t => {
  const wrong = [
    [{ users: { alice: '' } }, /the password of user 'alice' must be/],
    [{ users: ['alice'] }, /users must map names to passwords/],
    [{ users: { 'a b': 'x' } }, /the name 'a b' cannot be written/],
    [{ tls: 'yes' }, /tls must be true or false, not "yes"/],
  ] as const
  for (const [options, message] of wrong) {
    await t.rejects(startWeir(options as never), { name: 'OperatorError', message })
  }
})

t.test('commands tell a user with few rights what they cannot tell', SLOW, async t => {
  const settings = {
    'authorizer.class.name': 'weir.authorizer',
    'super.users': 'User:root;User:weir-test',
  }
  const weir = await startWeir({
    users: { ...users, root: 'r' },
    topics: ['t', 'hidden'],
    settings,
  })
  t.teardown(() => weir.stop())
  const folder = t.testdir()
  const fileOf = (user: string, password: string) => {
    const file = join(folder, `${user}.properties`)
    const login = `${PLAIN} username="${user}" password="${password}";`
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN']
    writeFileSync(file, [...lines, `sasl.jaas.config=${login}`].join('\n'))
    return file
  }
  const runAs = async (user: string, password: string, ...words: string[]) => {
    const WEIR_COMMAND_CONFIG = fileOf(user, password)
    const io = memoryIo('', { WEIR_BOOTSTRAP: weir.bootstrap, WEIR_COMMAND_CONFIG })
    const code = await runCli(words, { io, version: '1' })
    return { code, out: io.stdout.text, err: io.stderr.text }
  }
  const root = (...words: string[]) => runAs('root', 'r', ...words)
  const alice = (...words: string[]) => runAs('alice', users.alice, ...words)
  t.match(await root('acls', 'add', 'system:serviceaccount:shop:app', 'read', 'topic/t'), {
    out: /^User:system:serviceaccount:shop:app may read/,
  })
  await root('acls', 'add', 'alice', 'write', 'topic/t')
  t.match(await alice('doctor'), {
    code: 0,
    out: /note this user is not authorized to check for hanging/,
  })
  t.match(await alice('topics', 'describe', 't'), { code: 0, out: /lacks the describe-configs/ })
  const refused = { code: 1, err: /authorization.failed/i }
  t.match(await alice('topics', 'describe', 't', '--under-min-isr'), refused)
  t.match(await alice('topics', 'delete', 'hidden', '--if-exists', '--yes'), refused)
  await root('queues', 'create', 'mails', '-p', '1')
  await root('acls', 'add', 'alice', 'read,describe-configs', 'group/mails')
  t.match(await alice('queues', 'redrive', 'mails'), refused, 'none is another answer')
  const sasl = { mechanism: 'plain', username: 'root', password: 'r' } as const
  await produce(weir, 'mails', { sasl })
  const worker = new ShareConsumer({
    bootstrap: weir.bootstrap,
    groupId: 'mails',
    topics: ['mails'],
    startAt: 'earliest',
    sasl,
  })
  await (await worker.next())?.accept()
  await worker.close()
  await root('acls', 'add', 'alice', 'read', 'topic/mails')
  t.match(await alice('queues', 'list', 'mails', '--json'), {
    code: 0,
    err: '',
    out: /"dead": ?null/,
  })
  const io = memoryIo()
  const server = ['--bootstrap-server', weir.bootstrap]
  const login = ['--command-config', fileOf('alice', users.alice)]
  const words = ['--describe', '--under-min-isr-partitions']
  t.equal(await runKafkaTool(io, 'kafka-topics', [...server, ...login, ...words]), 1)
  t.match(io.stderr.text, /authorization.failed/i)
  await root('acls', 'add', 'alice', 'describe', 'cluster')
  t.match(await alice('reassign', 'verify'), {
    code: 0,
    out: 'No reassignments are in progress.\n',
    err: /^A throttle may remain/,
  })
})

t.test('shell completion logs in as the command would', async t => {
  const weir = await startWeir({ users, topics: ['complete-me'] })
  t.teardown(() => weir.stop())
  const file = join(t.testdir(), 'of=alice.properties')
  writeFileSync(
    file,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN} username="alice" password="${users.alice}";\n`,
  )
  const complete = async (...words: string[]) => {
    const io = memoryIo('', { WEIR_BOOTSTRAP: weir.bootstrap })
    await runCli(['--get-completions', 'topics', 'describe', ...words], { io, version: '1' })
    return io.stdout.text
  }
  t.equal(await complete('--command-config', file, 'compl'), 'complete-me\n')
  const [before = '', after = ''] = file.split('=')
  const split = ['--command-config', '=', before, '=', after, 'compl']
  t.equal(await complete(...split), 'complete-me\n', 'as bash splits it')
})
