// Messages of commands when the broker has a problem.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import { runKafkaTool } from '@weir/kafka-tools'
import { Kafka, logLevel } from 'kafkajs'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import { kafkaScript, WEIR_PROGRAM } from '../testing/programs.ts'
import type { Weir } from '../weir.ts'

let weir: Weir

t.before(async () => {
  weir = await startWeir()
})
t.teardown(() => weir.stop())

async function run(words: readonly string[], input = '', bootstrap = weir.bootstrap) {
  const io = memoryIo(input, { WEIR_BOOTSTRAP: bootstrap })
  const code = await runCli(words, { io, version: '1' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

t.test('an endless consume says once that every answer is an error, and goes on', async t => {
  await run(['topics', 'create', 'troubled', '-p', '1'])
  await run(['produce', 'troubled'], 'late\n')
  weir.faults.fail('Fetch', 'LEADER_NOT_AVAILABLE')
  const io = memoryIo('', { WEIR_BOOTSTRAP: weir.bootstrap })
  const words = ['consume', 'troubled', '--from', 'earliest', '--timeout', '2s', '-n', '1']
  const running = runCli(words, { io, version: '1' })
  await new Promise<void>(resolve => io.stderr.onText(() => resolve()))
  weir.faults.clear()
  t.equal(await running, 0)
  t.equal(io.stdout.text, 'late\n')
  t.match(io.stderr.text, /^weir: still trying: LEADER_NOT_AVAILABLE at offset 0 of troubled-0\n$/)
})

t.test('a consumer whose group does not answer says that it waits', async t => {
  await run(['topics', 'create', 'grouped'])
  await run(['produce', 'grouped'], 'late\n')
  for (const api of ['JoinGroup', 'ConsumerGroupHeartbeat'] as const) {
    weir.faults.fail(api, 'COORDINATOR_NOT_AVAILABLE')
  }
  const io = memoryIo('', { WEIR_BOOTSTRAP: weir.bootstrap })
  const words = [
    'consume',
    'grouped',
    '-g',
    'g',
    '--from',
    'earliest',
    '--timeout',
    '2s',
    '-n',
    '1',
  ]
  const running = runCli(words, { io, version: '1' })
  await new Promise<void>(resolve => io.stderr.onText(() => resolve()))
  weir.faults.clear()
  t.equal(await running, 0)
  t.equal(io.stdout.text, 'late\n')
  t.match(io.stderr.text, /^weir: still waiting for an assignment in group 'g': .*\n$/)
})

t.test('a member leaves its group when nobody reads its output any more', async t => {
  const own = [WEIR_PROGRAM, 'consume', 'cut', '-g', 'cut', '--from', 'earliest', '-b']
  const tool = ['--topic', 'torn', '--group', 'torn', '--from-beginning', '--bootstrap-server']
  const programs = { cut: own, torn: [kafkaScript('kafka-console-consumer'), ...tool] }
  for (const [topic, words] of Object.entries(programs)) {
    await run(['topics', 'create', topic, '-p', '1'])
    await run(['produce', topic], 'read\n')
    const child = spawn(process.execPath, [...words, weir.bootstrap])
    const ended = once(child, 'exit')
    await once(child.stdout, 'data')
    child.stdout.destroy()
    await run(['produce', topic], 'unread\n')
    t.same(await ended, [0, null])
    const [group] = JSON.parse((await run(['groups', 'describe', topic, '--json'])).out)
    t.match(group, { state: 'Empty', members: 0 })
    t.ok(group.lag >= 1, 'who takes over gets what was not read')
  }
})

t.test('an endless consume outlasts its only broker', async t => {
  const doomed = await startWeir({ topics: ['orders'] })
  t.teardown(() => doomed.stop())
  const [broker] = doomed.brokers
  const produce = (line: string) => run(['produce', 'orders'], line, doomed.bootstrap)
  await produce('one\n')
  const newIo = () => memoryIo('', { WEIR_BOOTSTRAP: doomed.bootstrap })
  const all = ['consume', 'orders', '--from', 'earliest', '--timeout', '3s', '-n', '2']
  const tool = ['--topic', 'orders', '--from-beginning', '--max-messages', '2']
  const place = ['--bootstrap-server', doomed.bootstrap]
  const patience = ['--command-property', 'default.api.timeout.ms=3000']
  const ios = [newIo(), newIo(), newIo()] as const
  const running = Promise.all([
    runCli(all, { io: ios[0], version: '1' }),
    runCli([...all, '-g', 'g'], { io: ios[1], version: '1' }),
    runKafkaTool(ios[2], 'kafka-console-consumer', [...place, ...tool, ...patience]),
  ])
  const said = (stream: 'stdout' | 'stderr', text: string) =>
    Promise.all(
      ios.map(io => {
        return new Promise<void>(resolve => {
          const look = (soFar: string) => (soFar.includes(text) ? resolve() : undefined)
          io[stream].onText(look)
          look(io[stream].text)
        })
      }),
    )
  await Promise.race([said('stdout', 'one\n'), running])
  await broker?.kill()
  // Of a lost connection or of a port where nobody listens, as it comes.
  await Promise.race([said('stderr', '\n'), running])
  await broker?.restart()
  await produce('two\n')
  t.same(await running, [0, 0, 0])
  for (const io of ios) t.equal(io.stdout.text, 'one\ntwo\n')
})

t.test('Ctrl-C ends kafka-console-consumer while its group does not answer', async t => {
  const stuck = await startWeir({ topics: ['orders'] })
  t.teardown(() => stuck.stop())
  const join = stuck.faults.drop('JoinGroup')
  const io = memoryIo()
  const words = ['--bootstrap-server', stuck.bootstrap, '--topic', 'orders', '--group', 'g']
  const running = runKafkaTool(io, 'kafka-console-consumer', words)
  while (join.hits === 0) await new Promise(resolve => setTimeout(resolve, 20))
  io.interrupt.abort()
  t.equal(await running, 130)
})

t.test('a record that is too large: which setting, and how', async t => {
  await run(['topics', 'create', 'small', '-c', 'max.message.bytes=1000'])
  const { code, err } = await run(['produce', 'small'], 'x'.repeat(2_000))
  t.equal(code, 1)
  t.match(err, /weir configs set topic\/NAME max\.message\.bytes=BYTES/)
})

t.test('an address that a broker gave is not blamed on --bootstrap', async t => {
  const settings = { 'advertised.listeners': 'PLAINTEXT://127.0.0.1:1' }
  const hidden = await startWeir({ settings })
  t.teardown(() => hidden.stop())
  const { code, err } = await run(
    ['topics', 'create', 'a', '--timeout', '6s'],
    '',
    hidden.bootstrap,
  )
  t.equal(code, 1)
  t.match(
    err,
    /cannot connect to 127\.0\.0\.1:1: .* A broker advertised this address: .*advertised\.listeners/,
  )
})

t.test('a producer that loses its broker says how many records were acknowledged', async t => {
  const doomed = await startWeir({ topics: ['orders'] })
  const io = memoryIo('', { WEIR_BOOTSTRAP: doomed.bootstrap })
  const lines = async function* () {
    yield 'one\n'
    const isThere = async () => {
      const { out } = await run(['offsets', 'orders', '--json'], '', doomed.bootstrap)
      return /"(latest|last|end)\w*": *1/i.test(out)
    }
    while (!(await isThere())) await new Promise(resolve => setTimeout(resolve, 20))
    await doomed.stop()
    yield 'two\n'
    yield 'three\n'
  }
  const stdin = Readable.from(lines())
  const words = ['produce', 'orders', '--timeout', '6s']
  const code = await runCli(words, { io: { ...io, stdin }, version: '1' })
  t.equal(code, 1)
  t.match(io.stderr.text, /^1 of the \d records read were acknowledged\nweir: cannot connect/)
})

t.test('names that clients chose have no power over the terminal', async t => {
  const name = "it's\u001b]0;gone\u0007"
  const guarded = await startWeir({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
    topics: ['t'],
  })
  t.teardown(() => guarded.stop())
  const kafka = new Kafka({ brokers: [guarded.bootstrap], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  await admin.setOffsets({ groupId: name, topic: 't', partitions: [{ partition: 0, offset: '0' }] })
  await admin.disconnect()
  const { out } = await run(['groups', 'list', '--names'], '', guarded.bootstrap)
  t.equal(out, `${name}\n`, 'a pipe gets it as it is')
  const io = memoryIo('', { WEIR_BOOTSTRAP: guarded.bootstrap })
  Object.assign(io.stdout, { isTerminal: true })
  for (const words of [
    ['groups', 'list', '--names'],
    ['acls', 'suggest', 'ANONYMOUS'],
  ]) {
    t.equal(await runCli(words, { io, version: '1' }), 0)
  }
  t.match(io.stdout.text, /^it's\ufffd\]0;gone\ufffd\n/)
  t.match(io.stdout.text, / \$'group\/it\\x27s\\x1b\]0;gone\\x07'\n/, 'a shell reads the name')
})
