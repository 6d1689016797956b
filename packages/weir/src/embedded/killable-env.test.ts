import type { Env, Socket } from '@weir/core'
import { InlineWorkers, ManualClock, MemoryDisk } from '@weir/core/memory'
import { createNodeEnv } from '@weir/core/node'
import t from 'tap'
import { KillableEnv } from './killable-env.ts'
import { ReservedNet } from './reserved-net.ts'

const HOST = '127.0.0.1'

function newWorld(): { world: Env; clock: ManualClock } {
  const real = createNodeEnv({ log: { level: 'silent' } })
  const clock = new ManualClock({ startMs: 0, soon: real.clock.soon })
  const disk = new MemoryDisk(() => 0)
  const workers = new InlineWorkers({ disk, clock })
  return { clock, world: { ...real, clock, disk, workers, net: new ReservedNet(real.net) } }
}

const turn = () => new Promise(resolve => setImmediate(resolve))

t.test('timers of an ended life do not fire, and none can be set', async t => {
  const { world, clock } = newWorld()
  const life = new KillableEnv(world)
  let fired = 0
  life.env.clock.after(5, () => fired++)
  life.env.clock.after(20, () => fired++)
  life.env.clock.soon(() => fired++)
  await turn()
  clock.step(10)
  t.equal(fired, 2)
  life.env.clock.soon(() => fired++)
  await life.end()
  life.env.clock.after(0, () => fired++)
  await turn()
  clock.step(100)
  t.equal(fired, 2)
  t.equal(clock.nextTimerMs(), Number.POSITIVE_INFINITY, 'nothing is left behind')
})

t.test('an ended life writes nothing, and the next one finds what was written', async t => {
  const { world } = newWorld()
  const first = new KillableEnv(world)
  await first.env.disk.mkdir('/data')
  const lock = await first.env.disk.lock('/data')
  const file = await first.env.disk.open('/data/log', 'write')
  file.writeSync([Buffer.from('kept')], 0)
  let isSettled = false
  const reading = file.read(Buffer.alloc(4), 0, 4, 0)
  await first.end()
  await first.end()
  for (const late of [reading, file.sync(), first.env.disk.open('/data/log', 'read')]) {
    const settle = () => {
      isSettled = true
    }
    Promise.resolve<unknown>(late).then(settle, settle)
  }
  await turn()
  t.notOk(isSettled, 'calls under way and late ones come to nothing')
  t.throws(() => file.writeSync([Buffer.from('lost')], 4), /was killed/)
  t.throws(() => first.env.disk.openSync('/data/log', 'write'), /was killed/)
  await lock.release()
  const second = new KillableEnv(world)
  await second.env.disk.lock('/data')
  t.equal((await second.env.disk.readFile('/data/log', 100)).toString(), 'kept')
  await second.end()
})

t.test('connections and listeners of an ended life are closed when its end is', async t => {
  const { world } = newWorld()
  const life = new KillableEnv(world)
  const accepted: Socket[] = []
  const listener = await life.env.net.listen({ host: HOST, port: 0 }, socket => {
    accepted.push(socket)
    socket.start(HANDLERS)
  })
  const target = { host: HOST, port: listener.port, timeoutMs: 30_000 }
  const client = await world.net.connect(target)
  const closed = new Promise<void>(resolve => {
    client.start({ ...HANDLERS, onEnd: () => client.destroy(), onClose: () => resolve() })
  })
  while (accepted.length === 0) await turn()
  await life.end()
  await closed
  await t.rejects(world.net.connect(target), { code: 'ECONNREFUSED' })
  await t.rejects(
    life.env.net.listen({ host: HOST, port: 0 }, () => undefined),
    /was killed/,
  )
})

/** Connects once, and returns when the life has handled it. */
async function connectTo(
  life: KillableEnv,
  world: Env,
  onSocket: (socket: Socket) => void,
): Promise<void> {
  let isAccepted = false
  const listener = await life.env.net.listen({ host: HOST, port: 0 }, socket => {
    isAccepted = true
    onSocket(socket)
  })
  const client = await world.net.connect({ host: HOST, port: listener.port, timeoutMs: 30_000 })
  client.start({ ...HANDLERS, onEnd: () => client.destroy() })
  while (!isAccepted) await turn()
}

t.test('a life that is ended twice at once has two ends', async t => {
  const { world } = newWorld()
  const life = new KillableEnv(world)
  await connectTo(life, world, socket => socket.start(HANDLERS))
  await Promise.all([life.end(), life.end()])
  t.equal(life.isAlive, false)
})

t.test('a connection that was refused before it was started does not hold up the end', async t => {
  const { world } = newWorld()
  const life = new KillableEnv(world)
  await connectTo(life, world, socket => socket.destroy())
  await life.end()
  t.equal(life.isAlive, false)
})

t.test('a reserved port sends away who comes early, and goes to the first who listens', async t => {
  const { world } = newWorld()
  const net = world.net as ReservedNet
  const port = await net.reserve(HOST)
  const early = await net.connect({ host: HOST, port, timeoutMs: 30_000 })
  await new Promise<void>(resolve => {
    early.start({ ...HANDLERS, onEnd: () => early.destroy(), onClose: () => resolve() })
  })
  const sockets: Socket[] = []
  const listener = await net.listen({ host: HOST, port }, socket => {
    sockets.push(socket)
    socket.start(HANDLERS)
  })
  t.equal(listener.port, port)
  const client = await net.connect({ host: HOST, port, timeoutMs: 30_000 })
  client.start(HANDLERS)
  while (sockets.length === 0) await turn()
  for (const socket of [...sockets, client]) socket.destroy()
  await listener.close()
  const other = await net.reserve(HOST)
  await net.close()
  await t.rejects(net.connect({ host: HOST, port: other, timeoutMs: 30_000 }), {
    code: 'ECONNREFUSED',
  })
})

const HANDLERS = {
  onData: () => undefined,
  onEnd: () => undefined,
  onDrain: () => undefined,
  onClose: () => undefined,
}
