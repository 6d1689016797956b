// TLS handshakes cost the server milliseconds, before anybody has logged in.

import { once } from 'node:events'
import https from 'node:https'
import net from 'node:net'
import { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { ServerTls } from '@weir/core'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { createAuthority, createCertificate } from '@weir/security'
import t from 'tap'

const HERE = '127.0.0.1'
const env = createNodeEnv({ log: { level: 'silent' } })
const request = (name: string) => {
  return { name, hosts: [], fromMs: Date.now(), days: 2, serial: env.random.bytes(15) }
}
const own = createAuthority(request('own'))
const OPEN: ServerTls = {
  ...own,
  trusted: own.certificate,
  ciphers: null,
  clientAuth: 'none',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.3',
}

async function listenKafka() {
  const ignore = () => undefined
  return await env.net.listen({ host: HERE, port: 0, tls: () => OPEN }, socket => {
    const onData = (chunk: Buffer) => void socket.write([Buffer.from(chunk)])
    socket.start({ onData, onEnd: () => socket.destroy(), onDrain: ignore, onClose: ignore })
  })
}

function listenHttp(options: ServerTls = OPEN) {
  return serveHttp({ host: HERE, port: 0, tls: () => options }, [], env.log)
}

async function recordedHello(): Promise<Buffer> {
  const server = net.createServer().listen(0, HERE)
  await once(server, 'listening')
  const client = tls.connect((server.address() as net.AddressInfo).port, HERE)
  const [accepted] = (await once(server, 'connection')) as [net.Socket]
  const [hello] = (await once(accepted, 'data')) as [Buffer]
  client.destroy()
  accepted.destroy()
  server.close()
  return hello
}

/** The turns of the event loop in which these connections get a response, if all send a hello at once. */
async function turnsOfResponses(port: number, addresses: readonly string[]): Promise<number[]> {
  const hello = await recordedHello()
  const sockets: net.Socket[] = []
  for (const localAddress of addresses) {
    const socket = net.connect({ port, host: HERE, localAddress })
    await once(socket, 'connect')
    await new Promise(resolve => setImmediate(resolve))
    sockets.push(socket)
  }
  let turn = 0
  const count = () => {
    turn++
    counter = setImmediate(count)
  }
  let counter = setImmediate(count)
  for (const socket of sockets) socket.write(hello)
  const turns = await Promise.all(sockets.map(socket => once(socket, 'data').then(() => turn)))
  clearImmediate(counter)
  for (const socket of sockets) socket.destroy()
  return turns
}

for (const [name, listen] of [
  ['Kafka', listenKafka],
  ['HTTP', listenHttp],
] as const) {
  t.test(`${name}: many handshakes at once leave turns to everything else`, async t => {
    const listener = await listen()
    const turns = await turnsOfResponses(listener.port, new Array(60).fill(HERE))
    t.ok(new Set(turns).size > 30, `${new Set(turns).size} turns`)
    await listener.close()
  })
}

t.test(
  'a handshake does not wait for all those of another address',
  { skip: process.platform !== 'linux' && 'one loopback address only' },
  async t => {
    const listener = await listenKafka()
    const turns = await turnsOfResponses(listener.port, [...new Array(60).fill(HERE), '127.0.0.2'])
    const last = turns.pop() as number
    t.ok(turns.filter(turn => turn < last).length < 20)
    await listener.close()
  },
)

t.test('the second halves of many TLS 1.2 handshakes take turns, too', async t => {
  const listener = await listenKafka()
  const held: { readonly socket: net.Socket; readonly flight: Buffer }[] = []
  for (let count = 0; count < 40; count++) {
    const socket = net.connect(listener.port, HERE)
    const flight = await new Promise<Buffer>(resolve => {
      let writes = 0
      const write = (chunk: Buffer, _: unknown, done: () => void) => {
        if (writes++ === 0) socket.write(chunk)
        else resolve(Buffer.from(chunk))
        done()
      }
      const between = new Duplex({ read: () => undefined, write })
      socket.on('data', chunk => between.push(chunk))
      tls.connect({ socket: between, maxVersion: 'TLSv1.2', rejectUnauthorized: false, ca: [] })
    })
    held.push({ socket, flight })
  }
  let turn = 0
  const count = () => {
    turn++
    counter = setImmediate(count)
  }
  let counter = setImmediate(count)
  for (const { socket, flight } of held) socket.write(flight)
  const turns = await Promise.all(held.map(({ socket }) => once(socket, 'data').then(() => turn)))
  clearImmediate(counter)
  t.ok(new Set(turns).size > 20, `${new Set(turns).size} turns`)
  for (const { socket } of held) socket.destroy()
  await listener.close()
})

t.test('a client cannot make the server do a second handshake', async t => {
  const listener = await listenKafka()
  const options = { maxVersion: 'TLSv1.2', rejectUnauthorized: false } as const
  const socket = tls.connect({ port: listener.port, host: HERE, ...options }).resume()
  await once(socket, 'secureConnect')
  const outcome = await new Promise(resolve => {
    socket.on('error', (error: Error) => resolve(error.message))
    socket.renegotiate({}, error => resolve(error?.message ?? 'done'))
  })
  t.match(outcome, /no renegotiation/)
  socket.destroy()
  await listener.close()
})

t.test('HTTP stops without waiting for a client that sends no hello', async t => {
  const listener = await listenHttp()
  const silent = net.connect(listener.port, HERE).on('error', () => undefined)
  await once(silent, 'connect')
  await turnsOfResponses(listener.port, [HERE])
  const late = new Promise(resolve => setTimeout(resolve, 8_000, 'late').unref())
  t.not(await Promise.race([listener.close(), late]), 'late')
  silent.destroy()
})

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
  t.test(`${maxVersion}: no session is resumed, so each certificate is checked`, async t => {
    const listener = await listenKafka()
    let session: Buffer | undefined
    for (let round = 0; round < 2; round++) {
      const options = { port: listener.port, host: HERE, maxVersion, rejectUnauthorized: false }
      const socket = tls.connect({ ...options, ...(session === undefined ? {} : { session }) })
      socket.on('session', (given: Buffer) => {
        session = given
      })
      socket.write('hello')
      await once(socket, 'data')
      t.notOk(socket.isSessionReused())
      socket.destroy()
    }
    await listener.close()
  })

  t.test(`${maxVersion}: HTTP serves only who shows a trusted certificate`, async t => {
    const listener = await listenHttp({ ...OPEN, clientAuth: 'required' })
    const statusFor = (shown?: { readonly key: string; readonly certificate: string }) =>
      new Promise(resolve => {
        const identity = shown === undefined ? {} : { key: shown.key, cert: shown.certificate }
        const where = { port: listener.port, host: HERE, agent: false }
        https
          .get({ ...where, maxVersion, rejectUnauthorized: false, ...identity })
          .on('response', response => resolve(response.resume().statusCode))
          .on('error', () => resolve('refused'))
      })
    const foreign = createAuthority(request('foreign'))
    t.equal(await statusFor(createCertificate(request('client'), own)), 404)
    t.equal(await statusFor(createCertificate(request('client'), foreign)), 'refused')
    t.equal(await statusFor(), 'refused')
    await listener.close()
  })
}
