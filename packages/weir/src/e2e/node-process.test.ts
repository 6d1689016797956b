// The process of a node from outside (packages/broker/src/main.ts): its ready line, its clean stop, and failing starts.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { WEIR_PROGRAM } from '../testing/programs.ts'

const base = mkdtempSync(join(tmpdir(), 'weir-node-process-'))
t.teardown(() => rmSync(base, { recursive: true, force: true }))

class Child {
  readonly process: ChildProcessWithoutNullStreams
  readonly #closed: Promise<unknown>
  out = ''
  err = ''

  constructor(directory: string, port = 0) {
    const listen = ['--listen', `127.0.0.1:${port}`, '--http', 'off']
    const data = ['--data-dir', join(base, directory)]
    this.process = spawn(process.execPath, [WEIR_PROGRAM, 'start', ...listen, ...data])
    this.#closed = once(this.process, 'close')
    this.process.stdout.on('data', chunk => {
      this.out += chunk
    })
    this.process.stderr.on('data', chunk => {
      this.err += chunk
    })
  }

  async ready(): Promise<void> {
    while (!this.out.includes('\n')) {
      await Promise.race([once(this.process.stdout, 'data'), this.#closed])
      if (this.process.exitCode !== null) throw new Error(`it ended: ${this.err}`)
    }
  }

  async exit(): Promise<number | null> {
    await this.#closed
    return this.process.exitCode
  }
}

t.test('the node prints one line when ready, and locks its directory', async t => {
  const first = new Child('data')
  t.teardown(() => first.process.kill('SIGKILL'))
  await first.ready()
  t.match(first.out, /^weir \S+ ready: node 1 at 127\.0\.0\.1:\d+, data in .*\/data\n$/)
  const second = new Child('data')
  t.equal(await second.exit(), 1)
  t.match(second.err, /data/)
  t.notMatch(second.err, /\n\s+at /, 'no stack')
  // Closing the reader of the log does not end the node.
  first.process.stderr.destroy()
  first.process.stdout.destroy()
  first.process.kill('SIGTERM')
  t.equal(await first.exit(), 0, 'it says that it stops, to nobody, and stops')
})

t.test('a port in use ends the start with a one-line message', async t => {
  const other = createServer().listen(0, '127.0.0.1')
  await once(other, 'listening')
  t.teardown(() => other.close())
  const address = other.address()
  const port = typeof address === 'object' && address !== null ? address.port : 0
  const child = new Child('other', port)
  t.equal(await child.exit(), 1)
  t.equal(child.out, '')
  t.match(child.err, new RegExp(`weir: 127\\.0\\.0\\.1:${port} is in use.*--listen`))
  t.notMatch(child.err, /\n\s+at /, 'no stack')
})

t.test('a closed terminal stops the node in order', async t => {
  const child = new Child('terminal')
  t.teardown(() => child.process.kill('SIGKILL'))
  await child.ready()
  child.process.kill('SIGHUP')
  t.equal(await child.exit(), 0)
  t.match(child.err, /stopping on SIGHUP/)
})
