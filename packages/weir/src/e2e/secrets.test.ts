// A node that was set up with --secure, seen from outside: what it prints, what it tells, what `ps` shows.
import { execFile, spawn } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import t from 'tap'
import { openSecureFolder } from '../secure/secure-folder.ts'
import { kafkaScript, WEIR_PROGRAM } from '../testing/programs.ts'

const SLOW = { timeout: 180_000 }

t.test(
  'weir start --secure lets its own client files in, and gives no secret away',
  SLOW,
  async t => {
    const cwd = t.testdir()
    const args = [
      'start',
      '--listen',
      '127.0.0.1:0',
      '--http',
      'off',
      '--set',
      'weir.log.level=debug',
    ]
    const node = spawn(process.execPath, [WEIR_PROGRAM, ...args, '--secure'], { cwd })
    t.teardown(() => node.kill('SIGKILL'))
    let out = ''
    for (const stream of [node.stdout, node.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        out += chunk.toString()
      })
    }
    while (!/ready: node 1 at (\S+),/.test(out)) {
      if (node.exitCode !== null) throw new Error(out)
      await new Promise(resolve => setTimeout(resolve, 20))
    }
    const [, address = ''] = /ready: node 1 at (\S+),/.exec(out) ?? []
    const folder = join(cwd, 'weir-secure')
    const file = join(folder, 'client.properties')
    const run = async (program: string, ...words: string[]): Promise<string> => {
      try {
        return (await promisify(execFile)(process.execPath, [program, ...words], { cwd })).stdout
      } catch (error) {
        const { stdout, stderr } = error as { stdout: string; stderr: string }
        return `FAILED ${stdout}${stderr}`
      }
    }
    const client = ['--bootstrap', address, '--command-config', file]
    const server = ['--bootstrap-server', address, '--command-config', file]
    const brokers = ['--entity-type', 'brokers', '--entity-name', '1']
    const wrong = ['--topic', 'x', '--command-property', 'sasl.jaas.config=hunter2']
    const [created, listed, described, refused] = await Promise.all([
      run(WEIR_PROGRAM, 'topics', 'create', 'hello', ...client),
      run(WEIR_PROGRAM, 'topics', 'list', '--bootstrap', address),
      run(kafkaScript('kafka-configs'), ...server, ...brokers, '--describe', '--all'),
      run(kafkaScript('kafka-console-producer'), ...server, ...wrong),
    ])
    t.match(created, /^Created hello/)
    t.match(listed, /^FAILED .*--command-config/)
    t.match(described, /sasl\.jaas\.config=null sensitive=true/)

    const secrets = ['server.properties', 'client.properties', 'node.pem', 'ca.key'].flatMap(
      name => {
        t.equal(statSync(join(folder, name)).mode & 0o077, 0, `${name} is its owner's alone`)
        const text = readFileSync(join(folder, name), 'utf8')
        const passwords = [...text.matchAll(/(?:password|user_\w+)="([^"]+)"/g)].map(
          match => match[1] ?? '',
        )
        const keys = [...text.matchAll(/PRIVATE KEY-----\n(.+)\n/g)].map(match => match[1] ?? '')
        return [...passwords, ...keys]
      },
    )
    t.ok(secrets.length >= 6)
    const commandLine = readFileSync(`/proc/${node.pid}/cmdline`, 'utf8')
    const seen = [out, described, refused, commandLine].join('\n')
    for (const secret of [...secrets, 'hunter2'])
      t.notOk(seen.includes(secret), 'a secret was printed')
    const ended = new Promise(resolve => node.once('exit', resolve))
    node.kill('SIGTERM')
    t.equal(await ended, 0)
  },
)

t.test('nodes that share an authority let each other and the same clients in', t => {
  const [one, two] = [join(t.testdir(), 'one'), join(t.testdir(), 'two')]
  openSecureFolder(one, { listen: '127.0.0.1:9092', brokers: 1 })
  mkdirSync(two)
  for (const name of ['ca.pem', 'ca.key']) copyFileSync(join(one, name), join(two, name))
  const made = openSecureFolder(two, { listen: '127.0.0.1:9092', brokers: 2 })
  t.equal(made.clientBootstrap, '127.0.0.1:9092,127.0.0.1:9093')
  const passwords = (folder: string) =>
    readFileSync(join(folder, 'server.properties'), 'utf8').match(/user_\w+="[^"]+"/g)
  t.equal(passwords(one)?.length, 2)
  t.same(passwords(one), passwords(two))
  const again = openSecureFolder(two, { listen: '127.0.0.1:9192', brokers: 1 })
  t.match(again, { isNew: false, bootstrap: '127.0.0.1:9192' })
  t.not(again.clientBootstrap, again.bootstrap, 'the start says that they differ')
  t.end()
})
