import t from 'tap'
import { LogManager } from '../store/log-manager.ts'
import {
  append,
  batch,
  CHECKPOINT_MS,
  DATA,
  openWorld,
  readAll,
  reopen,
  settle,
  type World,
} from '../testing/test-kit.ts'

const INDEXES = ['.index', '.timeindex'].map(
  suffix => `${DATA}/events-0/${'0'.repeat(20)}${suffix}`,
)

/** Restarts after the process ended, and returns the files that were opened for writing. */
async function writtenByRecovery(world: World): Promise<Set<string>> {
  world.sim.kill('one')
  const env = world.sim.env('one')
  const written = new Set<string>()
  const noting = (name: 'open' | 'openSync') => (path: string, mode: 'read' | 'write') => {
    if (mode === 'write') written.add(path)
    return env.disk[name](path, mode)
  }
  const disk = new Proxy(env.disk, {
    get: (target, key) => {
      const value = Reflect.get(target, key)
      if (key === 'open' || key === 'openSync') return noting(key)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
  await world.sim.complete(LogManager.open({ ...env, disk }, world.options))
  return written
}

/** Creates a log that was idle, so that its indexes are in files. */
async function idleWorld(): Promise<World> {
  const world = await openWorld({ indexIntervalBytes: 4_096 })
  for (let n = 0; n < 20; n++) append(world.log, batch({ values: [`value ${n}`] }))
  await settle(world)
  await world.sim.run({ forMs: 60_000 })
  return world
}

t.test('correct index files are not rewritten after a process ended', async t => {
  const world = await idleWorld()
  const written = await writtenByRecovery(world)
  for (const path of INDEXES) t.notOk(written.has(path), path)
})

t.test('a wrong index file is rewritten', async t => {
  const world = await idleWorld()
  for (const path of INDEXES) {
    const file = world.env.disk.openSync(path, 'write')
    file.writeSync([Buffer.from([1])], 3)
    file.closeSync()
  }
  const written = await writtenByRecovery(world)
  for (const path of INDEXES) t.ok(written.has(path), path)
})

for (const flushMessages of [1, Number.POSITIVE_INFINITY]) {
  t.test(`a log that a start left unsynced follows flush.messages=${flushMessages}`, async t => {
    const world = await openWorld({}, { instantDisk: false, manager: { mayStayUnsynced: true } })
    append(world.log, batch())
    await settle(world)
    world.sim.kill('one')
    await reopen(Object.assign(world, { config: { ...world.config, flushMessages } }))
    const { log } = world
    t.same([log.logEndOffset, log.syncedEndOffset], [1, 0])
    t.equal(log.writtenEndOffset, flushMessages === 1 ? 0 : 1)
    await world.sim.run({ forMs: CHECKPOINT_MS })
    t.same([log.writtenEndOffset, log.syncedEndOffset], [1, flushMessages === 1 ? 1 : 0])
    t.equal((await readAll(world)).seen.length, 1)
    t.notOk(world.sim.logs.some(({ message }) => message.includes('rebuilding')))
    world.sim.crash('one')
    await reopen(world)
    t.same(world.log.damagedRanges(), [])
    if (flushMessages === 1) t.equal(world.log.logEndOffset, 1)
  })
}
