import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import { OperatorError } from '@weir/core'
import { runKafkaTool } from '@weir/kafka-tools'
import kafkajs from 'kafkajs'
import t from 'tap'
import { startCommandOf } from './start-command.ts'
import { flagSettings } from './start-flags.ts'
import { startWeir } from './start-weir.ts'

const { Kafka, logLevel } = kafkajs

t.test('a directory that was given keeps its data over a restart, also of the port', async t => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'weir-start-'))
  t.teardown(() => rmSync(dataDirectory, { recursive: true, force: true }))
  const first = await startWeir({ storage: dataDirectory, settings: { 'num.partitions': 3 } })
  const kafka = (bootstrap: string) =>
    new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka(first.bootstrap).producer()
  await producer.connect()
  await producer.send({ topic: 'kept', messages: [{ value: 'v' }] })
  await producer.disconnect()
  await first.stop()
  const second = await startWeir({ storage: dataDirectory, port: first.port })
  t.equal(second.port, first.port)
  t.equal(second.clusterId, first.clusterId)
  const admin = kafka(second.bootstrap).admin()
  await admin.connect()
  const offsets = await admin.fetchTopicOffsets('kept')
  t.equal(offsets.length, 3)
  t.equal(
    offsets.reduce((sum, partition) => sum + Number(partition.high), 0),
    1,
  )
  await admin.disconnect()
  await second.stop()
  await second.stop()
  t.ok(readdirSync(dataDirectory).includes('meta.properties'))
})

t.test('two brokers in one process have ports and directories of their own', async t => {
  const [one, two] = await Promise.all([startWeir(), startWeir()])
  t.not(one.port, two.port)
  t.not(one.clusterId, two.clusterId)
  await Promise.all([one.stop(), two.stop()])
})

t.test(
  'a broker lives on while a test has put false timers in the place of the real ones',
  async t => {
    const weir = await startWeir({ topics: ['orders'] })
    mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate'] })
    try {
      await weir.reset()
      t.pass('requests are answered')
    } finally {
      mock.timers.reset()
    }
    await weir.stop()
  },
)

t.test('a port in use, a directory in use and a wrong setting say what to do', async t => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'weir-start-'))
  t.teardown(() => rmSync(dataDirectory, { recursive: true, force: true }))
  const running = await startWeir({ storage: dataDirectory })
  await t.rejects(startWeir({ port: running.port }), {
    name: 'OperatorError',
    message: /is in use .* choose another port with the options host and port$/,
  })
  await t.rejects(startWeir({ storage: dataDirectory }), OperatorError)
  await t.rejects(startWeir({ settings: { 'log.retention.hrs': 1 } }), /did you mean/)
  await t.rejects(startWeir({ brokers: 2 as 3 }), /brokers must be 1 or 3, not 2/)
  await running.stop()
  t.ok(existsSync(dataDirectory))
})

t.test('options, settings and filters that were mistyped are told', async t => {
  const wrong: [options: unknown, sentence: RegExp][] = [
    [{ broker: 3 }, /startWeir has no option 'broker': did you mean 'brokers'\?/],
    [{ brokers: '3' }, /brokers must be 1 or 3, not "3"/],
    [null, /startWeir takes an object with options, not null/],
    [{ topics: 'orders' }, /topics must be an array of names or objects, not "orders"/],
    [{ topics: [{ topic: 'orders' }] }, /a topic has no option 'topic': choose from name, /],
    [{ topics: [{ partitions: 3 }] }, /a topic needs a name: \{"partitions":3\}/],
    [{ topics: [{ name: 'a', partitions: '3' }] }, /topic 'a': partitions must be a whole number/],
    [{ clock: 'manuel' }, /clock must be 'system' or 'manual', not "manuel"/],
    [{ storage: '' }, /storage must be 'memory' or a directory/],
    [{ logLevel: 'verbose' }, /logLevel must be one of debug, info, warn, error, not "verbose"/],
    [{ port: '9092' }, /port must be a number from 0 to 65535, not "9092"/],
    [{ settings: { 'log.dirs': '/d' } }, /startWeir sets log.dirs itself: use the option storage/],
    [{ host: '192.0.2.1' }, /no broker can listen on 192\.0\.2\.1/],
    [{ settings: { 'num.partitions': 'x' } }, /Not a number of type INT \(settings\)/],
  ]
  for (const [options, sentence] of wrong) await t.rejects(startWeir(options as object), sentence)

  const weir = await startWeir()
  const { faults } = weir
  t.throws(() => faults.drop('Prodce' as 'Produce'), /no API 'Prodce': did you mean 'Produce'\?/)
  t.throws(() => faults.drop('Xyz' as 'Produce'), /no API 'Xyz': the names are in/)
  t.throws(() => faults.drop('Produce', { client: 'a' } as object), /no filter 'client'/)
  t.throws(() => faults.drop('Produce', { times: 0 }), /at least 1/)
  t.throws(() => faults.delay('Produce', -1), /a delay must be a number/)
  await weir.brokers[0]?.kill()
  await t.rejects(weir.reset(), /no broker is running: restart one/)
  await weir.stop()
})

t.test('nothing begins again after stop', async t => {
  const weir = await startWeir()
  const [broker] = weir.brokers
  await weir.stop()
  await t.rejects(weir.reset(), /stop was called/)
  if (broker !== undefined) await t.rejects(broker.restart(), /stop was called/)
})

t.test('a restart that is overtaken by kill or stop ends with them', async t => {
  const weir = await startWeir()
  const [broker] = weir.brokers
  if (broker === undefined) throw new Error('there is no broker')
  await broker.kill()
  for (const end of [() => broker.kill(), () => weir.stop()]) {
    const overtaken = t.rejects(broker.restart(), /broker 1 was stopped while it was starting/)
    await end()
    await overtaken
    t.equal(broker.isRunning, false)
  }
})

t.test('a file of settings that cannot be read says why', async t => {
  const folder = mkdtempSync(join(tmpdir(), 'weir-start-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'binary'), 'node.id=\0')
  const start = { usage: 'start', describe: 'Run a node', load: async () => startCommandOf('') }
  for (const [name, reason] of [
    ['', 'it is a directory'],
    ['none', 'there is no such file'],
    ['binary', 'it is not a text file'],
  ] as const) {
    const path = join(folder, name)
    const io = memoryIo('')
    const words = ['start', '--config', path]
    t.equal(await runCli(words, { io, version: '1', extraCommands: [start] }), 1)
    t.equal(io.stderr.text, `weir: cannot read ${path}: ${reason}\n`)
  }
})

t.test('flags of weir start stand for settings', async t => {
  t.same(
    [...flagSettings({ listen: '0.0.0.0:9092', 'data-dir': '/d', 'node-id': '3', rack: 'r' })],
    [
      ['listeners', 'PLAINTEXT://0.0.0.0:9092'],
      ['log.dirs', '/d'],
      ['node.id', '3'],
      ['broker.rack', 'r'],
    ],
  )
  t.same([...flagSettings({})], [])
  t.equal(
    flagSettings({ listen: '9093', 'controller-listen': ':9094' }).get('listeners'),
    'PLAINTEXT://127.0.0.1:9093,CONTROLLER://:9094',
  )
  t.equal(
    flagSettings({ roles: 'controller', 'controller-listen': 'h:1' }).get('listeners'),
    'CONTROLLER://h:1',
  )
  t.throws(() => flagSettings({ config: 'f', 'controller-listen': 'h:1' }), /add --listen/)
  t.throws(() => flagSettings({ listen: 'localhost' }), /--listen takes HOST:PORT/)
  for (const [http, setting] of [
    ['8081', '127.0.0.1:8081'],
    [':8081', ':8081'],
    ['off', 'off'],
  ] as const) {
    t.equal(flagSettings({ http }).get('weir.http.listen'), setting)
  }
  t.throws(() => flagSettings({ http: 'no' }), /--http takes HOST:PORT or off, not 'no'/)
  t.throws(
    () => flagSettings({ listen: 'h:99999' }),
    /--listen h:99999: the highest valid port is 65535/,
  )
})

t.test('a node starts with the id that kafka-storage gave its directory', async t => {
  const folder = t.testdir()
  const file = join(folder, 'server.properties')
  const data = join(folder, 'data')
  const lines = [
    'node.id=1',
    'controller.quorum.bootstrap.servers=elsewhere:9093',
    'listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
    `log.dirs=${data}`,
  ]
  writeFileSync(file, lines.join('\n'))
  const run = async (name: string, ...words: string[]) => {
    const io = memoryIo()
    const code = await runKafkaTool(io, name, words)
    return { code, out: io.stdout.text, err: io.stderr.text }
  }
  const storage = (...words: string[]) => run('kafka-storage.sh', ...words)
  const format = ['format', '-c', file, '-t', 'MkU3OEVB/TcwNTJEN+M2Qg']
  t.match(await storage(...format), { code: 1, err: /you must specify one of the following/ })
  t.match(await storage('info', '-c', file), { code: 1, out: /does not exist/ })
  const wrong = await storage(...format, '-s', '--add-scram', 'SCRAM-SHA-1=[password=hunter2]')
  t.match(wrong, { code: 1, err: /--add-scram takes SCRAM-SHA-256=\[name=/ })
  t.notMatch(wrong.err, /hunter2/)
  const users = [
    ...['--add-scram', 'SCRAM-SHA-256=[name=alice,password=hunter2]'],
    ...['--add-scram', 'SCRAM-SHA-256=[name=bob,iterations=8192,password=hunter2]'],
  ]
  t.match(await storage(...format, '--standalone', ...users), {
    code: 0,
    out: /\nFormatting dynamic metadata voter directory .*data with metadata\.version \S+\.\n$/,
  })
  t.match(await storage(...format, '--standalone'), { code: 1, err: /already formatted/ })
  t.match(await storage('info', '-c', file), {
    code: 0,
    out: /cluster\.id=MkU3OEVB\/TcwNTJEN\+M2Qg,/,
  })
  const weir = await startWeir({ storage: data })
  t.equal(weir.clusterId, 'MkU3OEVB/TcwNTJEN+M2Qg')
  const describe = ['--describe', '--entity-type', 'users']
  const { out } = await run('kafka-configs', '--bootstrap-server', weir.bootstrap, ...describe)
  t.match(out, /'alice' are SCRAM-SHA-256=iterations=4096\n.*'bob' are .*=8192/)
  await weir.stop()
})
