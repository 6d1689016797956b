import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { resolvePath, runCli } from './cli.ts'
import { nodeName } from './command.ts'
import { COMMAND_TREE } from './parsing/command-tree.ts'
import { memoryIo } from './testing/memory-io.ts'

// Nothing listens at this address, and no test may depend on it.
const ENVIRONMENT = { WEIR_BOOTSTRAP: '127.0.0.1:1', SHELL: '/bin/bash' }

async function weir(...words: readonly string[]) {
  const io = memoryIo('', ENVIRONMENT)
  const code = await runCli(words, { io, version: '9.8.7' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

t.test('every command has help with examples, and its options are sound', async t => {
  for (const node of COMMAND_TREE) {
    const names = node.children?.map(child => [nodeName(node), nodeName(child)]) ?? [
      [nodeName(node)],
    ]
    for (const path of names) {
      const { code, out, err } = await weir(...path, '--help')
      t.notMatch(out, /default: \[\]|\.{4}/)
      t.equal(code, 0, path.join(' '))
      t.match(out, new RegExp(`^weir ${path.join(' ')}`))
      t.match(out, /Examples:\n {2}.*weir /)
      t.equal(err, '')
    }
  }
})

t.test('the top shows all commands and the version', async t => {
  const help = await weir('--help')
  for (const node of COMMAND_TREE) t.match(help.out, `weir ${node.usage}`)
  t.equal((await weir('--version')).out, '9.8.7\n')
})

t.test('an error says what it names without the power over the terminal', async t => {
  const { err } = await weir('consume', 'orders:\u001b]0;gone\u0007\u009b2J')
  t.match(err, /^weir: '\ufffd\]0;gone\ufffd\ufffd2J' is not a list of partitions/)
})

t.test('an error says what it names without the power over the terminal', async t => {
  const { err } = await weir('consume', 'orders:\u001b]0;gone\u0007\u009b2J')
  t.match(err, /^weir: '\ufffd\]0;gone\ufffd\ufffd2J' is not a list of partitions/)
})

t.test('bad usage: exit code 2, one sentence, and where to read on', async t => {
  const cases: readonly (readonly [string[], RegExp])[] = [
    [[], /weir needs a command: topics,/],
    [['topcs'], /'weir' has no command 'topcs': did you mean 'weir topics'\?/],
    [['topics'], /weir topics needs a command: list, create/],
    [['topics', '-b', 'a:9092'], /weir topics needs a command: list, create/],
    [['topics', 'lst'], /did you mean 'weir topics list'\?/],
    [['topics', 'list', '--wrong'], /unknown option or argument: wrong.*weir topics list --help/],
    [['topics', 'list', '--jsn'], /unknown option or argument: jsn: did you mean --json\?/],
    [['topics', 'list', '--wrong-one'], /argument: wrong-one \(see/],
    [['topics', 'list', '--timeout', '1s', '--timeout', '2s'], /--timeout is given more than once/],
    [['topics', 'create'], /^weir: <topics..> is missing/],
    [['groups', 'reset-offsets'], /^weir: <group> is missing/],
    [['produce', 'a', '-b'], /^weir: -b needs a value/],
    [['produce', 'a', '--header'], /^weir: --header needs a value/],
    [['topics', 'create', 'a', '-p', 'x'], /--partitions has to be a whole number .* to \d+ \(see/],
    [['topics', 'create', 'a', '-p', '0'], /--partitions has to be a whole number/],
    [['topics', 'create', 'a', '-c', 'x'], /--config takes NAME=VALUE, not 'x'/],
    [['topics', 'list', '-b', 'a b'], /--bootstrap takes HOST:PORT/],
    [['consume', 't', '--from', 'there'], /'there' is not a position/],
    [['consume', 't', '-g', 'g', '--from', '5'], /--from must be earliest or latest/],
    [['produce', 't', '-z', 'zip'], /compression.*choose from|compression/],
    [['groups', 'reset-offsets', 'g', 't'], /give the new position/],
    [['configs', 'get', 'orders'], /'orders' is not a resource with settings/],
    [['completion', 'tcsh'], /shell.*tcsh|tcsh/],
    [['topics', 'describe'], /name at least one topic, or pass --under-replicated/],
    [['reassign', 'move'], /give exactly one of these: topics, --all or --plan/],
    [['reassign', 'move', 't', '--plan', 'f'], /give exactly one of these/],
    [['reassign', 'move', 't', '--to', 'a'], /'a' is not a list of brokers/],
    [['reassign', 'move', 't', '--throttle', 'fast'], /--throttle takes a size such as 50MB/],
    [['reassign', 'cancel'], /name at least one topic, or pass --all/],
    [['elect-leaders', 't', '--all'], /name at least one topic, or pass --all/],
    [['cluster', 'unregister', 'x'], /a broker id must be a number, not 'x'/],
    [['quorum', 'add', 'x'], /a node id must be a number, not 'x'/],
    [['quorum', 'add', '1', '--controller-listen', 'a b'], /--controller-listen takes HOST:PORT/],
  ]
  for (const [words, expected] of cases) {
    const { code, out, err } = await weir(...words)
    t.equal(code, 2, words.join(' '))
    t.equal(out, '')
    t.match(err, /^weir: .*\(see 'weir.*--help'\)\n$/)
    t.match(err, expected)
    t.equal(err.trimEnd().split('\n').length, 1, 'one line')
  }
})

t.test('a broker that is not there: exit code 1 and what to do', async t => {
  for (const words of [
    ['topics', 'list'],
    ['produce', 'a'],
    ['consume', 'a'],
    ['groups', 'describe', 'g'],
    ['configs', 'get', 'topic/a'],
    ['cluster', 'describe'],
    ['quorum', 'status'],
    ['reassign', 'list'],
    ['elect-leaders', '--all'],
    ['topics', 'describe', '--offline'],
  ]) {
    const { code, err } = await weir(...words)
    t.equal(code, 1, words.join(' '))
    t.equal(
      err,
      "weir: cannot connect to 127.0.0.1:1: connection refused. Start a broker with 'weir start', or name another address with --bootstrap.\n",
    )
  }
})

t.test('weir bench says when there is no broker, or no process to measure', async t => {
  const alone = await weir('bench', 'produce-one', '--seconds', '1')
  t.equal(alone.code, 1)
  t.match(alone.err, /127\.0\.0\.1:1: connection refused\. Start a broker with 'weir start'/)
  for (const flag of [
    ['--seconds', 'x'],
    ['--seconds', '0'],
    ['--warmup', '-1'],
  ]) {
    const [name = ''] = flag
    t.match(await weir('bench', 'produce-one', ...flag), { code: 2, err: new RegExp(name) })
  }
  const unmeasured = await weir('bench', 'produce-one', '--pid', '99999999')
  t.equal(unmeasured.code, 2)
  t.match(unmeasured.err, /--pid: there is no process 99999999 on this machine/)
})

t.test('the doctor names the hop that fails', async t => {
  const { code, out } = await weir('doctor')
  t.equal(code, 1)
  t.match(out, /^bad {2}bootstrap address 127\.0\.0\.1:1: the connection was refused\n/)
  const unknown = await weir('doctor', '-b', 'no-such-host.invalid:1')
  t.match(unknown.out, /cannot be resolved/)
})

t.test('the doctor names the address of a node that serves no clients', async t => {
  const file = new URL('../../../config/controller.properties', import.meta.url)
  const { out } = await weir('doctor', '--config', fileURLToPath(file))
  t.match(out, /is valid: node 1, controllers at CONTROLLER:\/\/127\.0\.0\.1:10092\n/)
})

t.test('the doctor reads the certificates that a start would read', async t => {
  const file = join(t.testdir(), 'server.properties')
  const check = async (...lines: string[]) => {
    const listeners = [
      'listeners=SSL://127.0.0.1:9093',
      'listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT',
    ]
    writeFileSync(file, [...listeners, ...lines, ''].join('\n'))
    return await weir('doctor', '--config', file)
  }
  const missing = await check('ssl.keystore.location=/no/such/node.pem')
  t.match(missing, { code: 1, out: /bad .*listener SSL: .*\/no\/such\/node\.pem .*no such file/i })
  const unreadable = t.testdir({ 'meta.properties': {} })
  const refused = await weir('doctor', '--data-dir', unreadable)
  t.match(refused, { code: 1, out: /bad .*meta\.properties cannot be read/ })
})

t.test("the doctor warns before a start with Apache Kafka's data", async t => {
  const directory = t.testdir({
    'meta.properties': '#\nversion=1\nnode.id=1\ncluster.id=x\n',
    'orders-0': {},
  })
  const file = join(directory, 'server.properties')
  writeFileSync(file, `node.id=1\nlog.dirs=${directory.replaceAll('\\', '/')}\n`)
  const refused = { code: 1, out: /bad .* contains Apache Kafka's data[\s\S]*MirrorMaker/ }
  t.match(await weir('doctor', '--data-dir', directory), refused)
  t.match(await weir('doctor', '--config', file), refused)
})

t.test('a password for the registry does not leave this machine in the clear', async t => {
  const file = join(t.testdir(), 'client.properties')
  writeFileSync(file, 'security.protocol=SASL_SSL\nbasic.auth.user.info=u:hunter2\n')
  const list = ['schemas', 'list', '--command-config', file, '--bootstrap']
  const { err } = await weir(...list, 'no-such-host.invalid:9093')
  t.match(err, /cannot reach a schema registry at https:\/\/no-such-host\.invalid:8080/)
  t.match((await weir(...list, '127.0.0.1:1')).err, /http:\/\/127\.0\.0\.1:8080/)
  const named = await weir(...list, '127.no-such-host.invalid:9093')
  t.match(named.err, /https:\/\/127\./, 'a name that begins like an address of this machine')
})

t.test('settings are explained without a broker', async t => {
  const { code, out } = await weir('configs', 'explain', 'retention.ms')
  t.equal(code, 0)
  t.match(out, /retention\.ms \(topic\)[\s\S]*Default: +604800000/)
  const [topicSetting] = JSON.parse(
    (await weir('configs', 'explain', 'retention.ms', '--json')).out,
  )
  t.equal(topicSetting.update, 'per-topic')
  const typo = await weir('configs', 'explain', 'retention.sm')
  t.equal(typo.code, 1)
  t.match(typo.err, /did you mean 'retention\.ms'\?/)
})

t.test('the tree is found through options that stand between the words', async t => {
  const names = (...words: string[]) => resolvePath(COMMAND_TREE, words).map(nodeName)
  t.same(names('-b', 'x:1', 'topics', '--json', 'list'), ['topics', 'list'])
  t.same(names('groups', 'describe', 'list'), ['groups', 'describe'])
  t.same(names('nothing'), [])
})

t.test('completion: commands, options, values; nothing where the cluster is away', async t => {
  const complete = async (...words: string[]) =>
    (await weir('--get-completions', ...words)).out.trimEnd().split('\n')
  t.same(await complete('top'), ['topics'])
  t.same(await complete('topics', 'de'), ['describe', 'delete'])
  t.same(await complete('produce', 'x', '--comp'), ['--compression'])
  t.same(await complete('produce', 'x', '--compression', 's'), ['snappy'])
  t.same(await complete('produce', 'x', '--compression', '=', 's'), ['snappy'], 'as bash splits it')
  t.same(await complete('topics', 'describe', ''), [''])
  t.same(await complete('configs', 'explain', 'retention.b'), ['retention.bytes'])
  t.same(await complete('configs', 'get', '-b', 'a:1', 'topic/x', 'retention.b'), [
    'retention.bytes',
  ])
  for (const shell of ['bash', 'zsh', 'fish']) {
    t.match((await weir('completion', shell)).out, /weir --get-completions/)
  }
})

t.test('words from other programs do what was meant, or say how it is done here', async t => {
  t.match(await weir('help', 'topics'), { code: 0, out: /^weir topics/ })
  const bootstrap = ['--bootstrap-server', '127.0.0.1:2', '--timeout', '10ms']
  t.match((await weir('topics', 'list', ...bootstrap)).err, /127\.0\.0\.1:2/)
  const singular = ['topics', 'create', 'a', '--partition', 'x']
  t.match((await weir(...singular)).err, /--partitions has to be a whole number/)
  const ofKafka = ['topics', 'create', '--topic', 'a', '--replication-factor', 'x']
  t.match((await weir(...ofKafka)).err, /--replicas has to be a whole number/)
  t.match(await weir('produce', 'orders', 'hello'), {
    code: 2,
    err: /hello: records are read from standard input, as in 'echo hello \| weir produce TOPIC'/,
  })
})
