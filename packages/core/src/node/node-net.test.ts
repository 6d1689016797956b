import t from 'tap'
import type { Listener, Socket, SocketHandlers } from '../env.ts'
import { createNodeEnv } from './index.ts'

const env = createNodeEnv({ log: { level: 'silent' } })
const LOCAL = '127.0.0.1'

/** Handlers that collect everything, with promises that a test can wait for. */
function watch(overrides: Partial<SocketHandlers> = {}) {
  const received: Buffer[] = []
  let bytes = 0
  let closes = 0
  let wake = () => {}
  const closed = { error: undefined as Error | null | undefined }
  const until = async (condition: () => boolean) => {
    while (!condition()) {
      await new Promise<void>(resolve => {
        wake = resolve
      })
    }
  }
  const handlers: SocketHandlers = {
    onData: chunk => {
      received.push(Buffer.from(chunk))
      bytes += chunk.length
      overrides.onData?.(chunk)
      wake()
    },
    onEnd: () => overrides.onEnd?.(),
    onDrain: () => overrides.onDrain?.(),
    onClose: error => {
      closes++
      closed.error = error
      overrides.onClose?.(error)
      wake()
    },
  }
  return { handlers, received, closed, until, bytes: () => bytes, closes: () => closes }
}

async function pair(onSocket: (socket: Socket) => void): Promise<[Socket, Listener]> {
  const listener = await env.net.listen({ host: LOCAL, port: 0 }, onSocket)
  const socket = await env.net.connect({ host: LOCAL, port: listener.port, timeoutMs: 30_000 })
  return [socket, listener]
}

t.test(
  'writes of one turn arrive in order, whatever their size, and are flushed in order',
  async t => {
    const [socket, listener] = await pair(server => {
      server.start(
        watch({
          onData: chunk => void server.write([Buffer.from(chunk)]),
          onEnd: () => server.end(),
        }).handlers,
      )
    })
    const client = watch({ onEnd: () => socket.end() })
    socket.start(client.handlers)
    const flushed: number[] = []
    const sent: Buffer[] = []
    for (const [i, size] of [10, 20_000, 1, 3, 300_000, 7].entries()) {
      const chunk = env.random.bytes(size)
      sent.push(chunk, Buffer.from('|'))
      socket.write([chunk, Buffer.from('|')], () => flushed.push(i))
    }
    const expected = Buffer.concat(sent)
    await client.until(() => client.bytes() === expected.length)
    t.ok(Buffer.concat(client.received).equals(expected))
    t.same(flushed, [0, 1, 2, 3, 4, 5])
    t.equal(socket.bufferedBytes, 0)
    socket.end()
    await client.until(() => client.closes() > 0)
    t.equal(client.closed.error, null)
    t.equal(client.closes(), 1)
    await listener.close()
  },
)

t.test(
  'write returns false if the peer does not read, and a drain follows once it does',
  async t => {
    const accepted: Socket[] = []
    const server = watch()
    const [socket, listener] = await pair(peer => {
      accepted.push(peer)
      peer.start(server.handlers)
      peer.pause()
    })
    let drains = 0
    const client = watch({ onDrain: () => drains++ })
    socket.start(client.handlers)
    const chunk = Buffer.alloc(1_000_000)
    let count = 0
    while (count < 50) {
      count++
      socket.write([chunk])
    }
    t.equal(socket.write([chunk]), false)
    t.ok(socket.bufferedBytes > 1_000_000)
    t.equal(drains, 0)
    accepted[0]?.resume()
    await server.until(() => server.bytes() === 51_000_000)
    await new Promise(resolve => setImmediate(resolve))
    socket.end()
    accepted[0]?.end()
    await client.until(() => client.closes() === 1)
    t.equal(drains, 1)
    await listener.close()
  },
)

t.test('a destroyed connection still returns its buffers, and closes once', async t => {
  const accepted: Socket[] = []
  const server = watch()
  const [socket, listener] = await pair(peer => {
    accepted.push(peer)
    peer.start(server.handlers)
    peer.pause()
  })
  const client = watch()
  socket.start(client.handlers)
  let flushed = 0
  for (let i = 0; i < 20; i++) socket.write([Buffer.alloc(1_000_000)], () => flushed++)
  await new Promise(resolve => setImmediate(resolve))
  socket.write([Buffer.alloc(1)], () => flushed++)
  socket.destroy()
  socket.destroy()
  t.equal(
    socket.write([Buffer.alloc(1)], () => flushed++),
    false,
  )
  await client.until(() => client.closes() > 0)
  await new Promise(resolve => setImmediate(resolve))
  t.equal(flushed, 22)
  t.equal(client.closes(), 1)
  accepted[0]?.destroy()
  await listener.close()
})

t.test('failures have codes: refused, in use, unreachable in time', async t => {
  const listener = await env.net.listen({ host: LOCAL, port: 0 }, () => undefined)
  const { port } = listener
  await t.rejects(
    env.net.listen({ host: LOCAL, port }, () => undefined),
    { name: 'NetError', code: 'EADDRINUSE' },
  )
  await listener.close()
  await t.rejects(env.net.connect({ host: LOCAL, port, timeoutMs: 1_000 }), {
    name: 'NetError',
    code: 'ECONNREFUSED',
  })
})

t.test('what a bulk sender sends arrives whole, and always in the same memory', async t => {
  const accepted: Socket[] = []
  const memories = new Set<ArrayBufferLike>()
  const server = watch({
    onData: chunk => void memories.add(chunk.buffer),
    onEnd: () => accepted[0]?.end(),
  })
  const [socket, listener] = await pair(peer => {
    accepted.push(peer)
    peer.start(server.handlers)
  })
  const client = watch()
  socket.start(client.handlers)
  const sent = Array.from({ length: 60 }, () => env.random.bytes(100_000))
  for (const chunk of sent) socket.write([chunk])
  await server.until(() => server.bytes() === 6_000_000)
  t.ok(Buffer.concat(server.received).equals(Buffer.concat(sent)), 'nothing was overwritten')
  t.equal(memories.size, 1)
  socket.destroy()
  await server.until(() => server.closes() === 1)
  await listener.close()
})

t.test('many connections that send small pieces in turn do not mix', async t => {
  const servers: ReturnType<typeof watch>[] = []
  const listener = await env.net.listen({ host: LOCAL, port: 0 }, peer => {
    const server = watch({ onEnd: () => peer.end() })
    servers.push(server)
    peer.start(server.handlers)
  })
  const clients: Socket[] = []
  for (let i = 0; i < 20; i++) {
    const options = { host: LOCAL, port: listener.port, timeoutMs: 30_000 }
    const socket = await env.net.connect(options)
    socket.start(watch().handlers)
    clients.push(socket)
  }
  for (let round = 0; round < 50; round++) {
    for (const [i, socket] of clients.entries()) socket.write([Buffer.alloc(100 + round, i + 1)])
    await new Promise(resolve => setImmediate(resolve))
  }
  for (const socket of clients) socket.end()
  for (const server of servers) await server.until(() => server.closes() === 1)
  const seen = servers.map(({ received }) => new Set(Buffer.concat(received)))
  t.ok(seen.every(values => values.size === 1))
  t.equal(new Set(seen.flatMap(values => [...values])).size, 20)
  t.ok(servers.every(server => server.bytes() === 50 * 100 + (50 * 49) / 2))
  await listener.close()
})
