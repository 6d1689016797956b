// `weir start --brokers 3` as a user runs it: processes, ports, data and an orderly end.
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import t, { type Test } from 'tap'
import { WEIR_PROGRAM } from '../testing/programs.ts'
import { freePort } from './ports.ts'

t.test('three secured nodes are one cluster, and one signal stops them all', async t => {
  const directory = mkdtempSync(join(tmpdir(), 'weir-brokers-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const secure = join(directory, 'secure')
  const flags = ['--brokers', '3', '--listen', '127.0.0.1:0', '--http', 'off', '--secure', secure]
  const child = spawn(
    process.execPath,
    [WEIR_PROGRAM, 'start', ...flags, '--data-dir', directory],
    {
      stdio: ['ignore', 'pipe', 'ignore'],
    },
  )
  const exit = new Promise<number | null>(resolve => child.once('exit', resolve))
  t.teardown(() => child.kill('SIGKILL'))
  const line = await new Promise<string>(resolve => {
    let output = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text
      if (output.includes('\n')) resolve(output)
    })
    child.stdout.once('end', () => resolve(output))
  })
  const [, addresses = ''] =
    /^weir \S+ ready: nodes 1-3 at (\S+), data in .*node-1 .*node-3\n$/.exec(line) ?? []
  t.equal(addresses.split(',').length, 3, line)
  const io = memoryIo('', {
    WEIR_BOOTSTRAP: addresses,
    WEIR_COMMAND_CONFIG: join(secure, 'client.properties'),
  })
  t.equal(await runCli(['cluster', 'describe', '--json'], { io, version: '1' }), 0)
  const { nodes } = JSON.parse(io.stdout.text)
  t.match(
    nodes,
    [1, 2, 3].map(nodeId => ({ nodeId, roles: ['broker', 'controller'], isFenced: false })),
  )
  child.kill('SIGTERM')
  t.equal(await exit, 0)
  for (const nodeId of [1, 2, 3]) t.ok(existsSync(join(directory, `node-${nodeId}`)))
})

/** Runs `weir start` as if standard error were a terminal, until it has printed its hints. */
async function startAtTerminal(t: Test, flags: readonly string[]) {
  const terminal = '--import=data:text/javascript,process.stderr.isTTY=true'
  const child = spawn(process.execPath, [terminal, WEIR_PROGRAM, 'start', ...flags])
  t.teardown(() => child.kill('SIGKILL'))
  const closed = new Promise<number | null>(resolve => child.once('close', resolve))
  const seen = { out: '', err: '' }
  await new Promise<void>(onReady => {
    for (const [name, stream] of [
      ['out', child.stdout],
      ['err', child.stderr],
    ] as const) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        seen[name] += text
        if (seen.out.includes('\n') && seen.err.includes('Ctrl-C stops')) void onReady()
      })
    }
    void closed.then(() => onReady())
  })
  const interrupt = () => {
    child.kill('SIGINT')
    return closed
  }
  return { seen, interrupt, bootstrap: / at (\S+),/.exec(seen.out)?.[1] ?? seen.err }
}

async function weir(env: Record<string, string>, words: readonly string[], input = '') {
  const io = memoryIo(input, env)
  const code = await runCli(words, { io, version: '1' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

t.test('a local cluster names its console, and stops on Ctrl-C without warnings', async t => {
  const { seen, interrupt, bootstrap } = await startAtTerminal(t, [
    ...['--brokers', '3', '--listen', '127.0.0.1:0', '--http', '127.0.0.1:0'],
    ...['--data-dir', t.testdir(), '--set', 'weir.log.format=json'],
  ])
  const [, url = ''] = /Web console: (http:\S+)\n/.exec(seen.err) ?? []
  t.equal((await fetch(new URL('/metrics', url))).status, 200)
  const env = { WEIR_BOOTSTRAP: bootstrap }
  t.match(await weir(env, ['topics', 'create', 'orders', '-p', '3', '--replicas', '3']), {
    code: 0,
  })
  t.match(await weir(env, ['produce', 'orders'], 'a\n'), { code: 0 })
  t.equal(await interrupt(), 0)
  t.notMatch(seen.err.slice(seen.err.indexOf('stopping 3 nodes')), /"level":[45]0/)
})

for (const scheme of ['http', 'https']) {
  t.test(`the client file of --secure works for the registry over ${scheme}`, async t => {
    const directory = t.testdir()
    const controller = `127.0.0.1:${await freePort()}`
    const http = `127.0.0.1:${await freePort()}`
    const { interrupt, bootstrap } = await startAtTerminal(t, [
      ...['--secure', join(directory, 'secure'), '--data-dir', join(directory, 'data')],
      ...['--listen', '127.0.0.1:0', '--controller-listen', controller, '--http', http],
      ...(scheme === 'https' ? ['--set', 'weir.http.security.protocol=SSL'] : []),
    ])
    const file = join(directory, 'secure', 'client.properties')
    const env = { WEIR_BOOTSTRAP: bootstrap, WEIR_COMMAND_CONFIG: file }
    t.match(
      (await weir(env, ['configs', 'get', 'broker/1', '--all'])).out,
      `CONTROLLER://${controller}`,
    )
    const registry = ['--registry', `${scheme}://${http}`]
    const schema = join(directory, 'order.avsc')
    writeFileSync(schema, '"string"')
    t.match(await weir(env, ['schemas', 'register', 'orders-value', schema, ...registry]), {
      code: 0,
    })
    t.match(await weir(env, ['schemas', 'list', ...registry]), { code: 0, out: /orders-value/ })
    t.match(await weir({}, ['schemas', 'list', ...registry]), {
      code: 1,
      err: scheme === 'http' ? /HTTP 401.*--command-config/ : /trust store/,
    })
    const elsewhere = { ...env, WEIR_BOOTSTRAP: 'broker.invalid:9092' }
    t.match((await weir(elsewhere, ['schemas', 'list', ...registry])).err, /To authenticate/)
    t.equal((await weir(env, ['console', '--print'])).out, `${scheme}://${http}/\n`)
    writeFileSync(file, readFileSync(file, 'utf8').replace('password="', 'password="x'))
    t.match((await weir(env, ['schemas', 'list', ...registry])).err, /Check the password of user/)
    t.equal(await interrupt(), 0)
  })
}
