import { crc32c } from '@weir/protocol'
import t from 'tap'
import { decodeJournal, FrameBuilder, journalFilesIn } from '../files/journal-format.ts'
import { acceptLoss } from '../inspect/accept-loss.ts'
import { inspectDataDirectory } from '../inspect/inspect-directory.ts'
import type { LogConfig } from '../log-types.ts'
import {
  append,
  batch,
  DATA,
  openWorld,
  readAll,
  reopen,
  settle,
  TOPIC,
  TOPIC_ID,
  type World,
} from '../testing/test-kit.ts'

const PARTITIONS = 20

const logsOf = ({ manager, config }: World) =>
  Array.from({ length: PARTITIONS }, (_, index) =>
    manager.getOrCreate(TOPIC, TOPIC_ID, index, config),
  )

async function appendToAll(world: World, value: string): Promise<void> {
  for (const log of logsOf(world)) append(log, batch({ keys: ['key'], values: [value] }))
  await settle(world)
}

/** Each log has 'a' and 'b' in its segment, and 'c' and 'd' in the journal if it uses that. */
async function busyWorld(config: Partial<LogConfig> = {}): Promise<World> {
  const world = await openWorld(config, { manager: { journalFromLogs: 16 } })
  for (const value of 'abcd') await appendToAll(world, value)
  return world
}

async function valuesOf(world: World): Promise<string[]> {
  const all = new Set<string>()
  for (const log of logsOf(world)) {
    const { seen, damaged } = await readAll({ ...world, log })
    all.add([...seen.map(each => each.value), ...damaged].join(''))
  }
  return [...all]
}

async function journalFiles({ sim, env }: World): Promise<string[]> {
  return journalFilesIn((await sim.complete(env.disk.readdir(DATA))).map(each => each.name))
}

const BATCH_BYTES = batch({ keys: ['key'], values: ['a'] }).length
const batchesInSegment = ({ sim }: World) =>
  sim.disk('one').contents(`${DATA}/${TOPIC}-0/${'0'.repeat(20)}.log`)!.length / BATCH_BYTES

t.test(
  'records are acknowledged through the journal, and reach their segments within a second',
  async t => {
    const world = await busyWorld()
    t.same([world.log.writtenEndOffset, batchesInSegment(world)], [4, 2])
    t.same(await valuesOf(world), ['abcd'])
    await world.sim.run({ forMs: 1_000 })
    t.same([batchesInSegment(world), await journalFiles(world)], [4, []])
  },
)

t.test('a start after a kill copies the journal to the segments', async t => {
  const world = await busyWorld()
  world.sim.kill('one')
  await reopen(world)
  t.same([await valuesOf(world), await journalFiles(world)], [['abcd'], []])
})

t.test('so does a repair', async t => {
  const world = await busyWorld()
  world.sim.kill('one')
  t.ok((await world.sim.complete(inspectDataDirectory(world.sim.env('one'), DATA))).hasJournal)
  await world.sim.complete(acceptLoss(world.sim.env('one'), DATA))
  t.equal(batchesInSegment(world), 4)
})

t.test('a clean stop leaves no journal, so older versions can open the directory', async t => {
  const world = await busyWorld()
  await world.sim.complete(world.manager.close())
  t.same([batchesInSegment(world), await journalFiles(world)], [4, []])
})

t.test('logs with flush settings, and few logs, write to their segments', async t => {
  t.equal(batchesInSegment(await busyWorld({ flushMessages: 100 })), 4)
  t.equal(batchesInSegment(await busyWorld({ flushMs: 60_000 })), 4)
  const world = await busyWorld()
  append(world.log, batch({ keys: ['key'], values: ['e'] }))
  await settle(world)
  t.equal(batchesInSegment(world), 5)
})

t.test('a search finds the records that only the journal has', async t => {
  const world = await busyWorld()
  const window = await world.sim.complete(world.log.windowBefore(4, 1_000_000))
  t.equal(window?.toPosition, 4 * BATCH_BYTES)
})

for (const end of ['kill', 'crash'] as const) {
  t.test(`truncated records do not return after a ${end}`, async t => {
    const world = await busyWorld()
    await world.sim.complete(Promise.all(logsOf(world).map(log => log.truncateTo(2))))
    world.sim[end]('one')
    await reopen(world)
    t.same(await valuesOf(world), ['ab'])
  })
}

t.test('a log does not get the records of a deleted one with its name', async t => {
  const world = await busyWorld()
  const deletions = logsOf(world).map((_, index) => world.manager.deleteLog(TOPIC, index))
  await world.sim.complete(Promise.all(deletions))
  for (const log of logsOf(world)) {
    for (const value of 'xy') append(log, batch({ keys: ['key'], values: [value] }))
  }
  await settle(world)
  world.sim.kill('one')
  await reopen(world)
  t.same(await valuesOf(world), ['xy'])
})

t.test('compacted records do not return', async t => {
  const config = { cleanupCompact: true, minCleanableDirtyRatio: 0, segmentBytes: 4 * BATCH_BYTES }
  const world = await openWorld(config, { manager: { journalFromLogs: 1 } })
  for (const [index, key] of [...'kkxyz'].entries()) {
    append(world.log, batch({ keys: [key.repeat(3)], values: [String(index)] }))
    await settle(world)
  }
  world.log.updateHighWatermark(5)
  t.equal(await world.sim.complete(world.manager.runCleaner()), 1)
  world.sim.kill('one')
  await reopen(world)
  t.equal(batchesInSegment(world), 3)
  t.notOk(world.sim.logs.some(({ fields }) => fields.name === 'weir-journal-1'))
})

t.test('acknowledged records wait in memory while the disk is full', async t => {
  const world = await busyWorld()
  const disk = world.sim.disk('one')
  disk.faults.capacityBytes = disk.usedBytes
  await world.sim.run({ forMs: 5_000 })
  t.match(append(world.log, batch()), { kind: 'failed', message: /its disk is full/ })
  t.same([world.log.isFull, await valuesOf(world)], [true, ['abcd']])
  disk.faults.capacityBytes = Number.POSITIVE_INFINITY
  await world.sim.run({ forMs: 1_000 })
  await appendToAll(world, 'e')
  t.same([await valuesOf(world), batchesInSegment(world)], [['abcde'], 5])
})

t.test('a stop on a full disk keeps the journal for the next start', async t => {
  const world = await busyWorld()
  const disk = world.sim.disk('one')
  disk.faults.capacityBytes = disk.usedBytes
  await world.sim.complete(world.manager.close())
  disk.faults.capacityBytes = Number.POSITIVE_INFINITY
  world.sim.kill('one')
  await reopen(world)
  t.same(await valuesOf(world), ['abcd'])
})

t.test('a disk with little free space gets no journal', async t => {
  const world = await openWorld({}, { manager: { journalFromLogs: 16 } })
  world.sim.disk('one').faults.capacityBytes = 500_000_000
  for (const value of 'abcd') await appendToAll(world, value)
  t.equal(batchesInSegment(world), 4)
})

t.test('a file is read up to its first broken frame, and a newer version is refused', async t => {
  const builder = new FrameBuilder(1_000)
  const frameWith = (text: string, path: string | null, position: number) => {
    builder.buffer.write(text, builder.add(0, path, position, text.length))
    return Buffer.from(builder.finish())
  }
  const frames = [
    frameWith('one', 'path', 5),
    frameWith('two', null, 8),
    frameWith('six', null, 11),
  ]
  const file = Buffer.concat(frames)
  const read = (bytes: Buffer) =>
    (decodeJournal(bytes).get('path') ?? []).map(each => `${each.position}${each.bytes}`)
  t.same(read(file), ['5one', '8two', '11six'])
  for (let at = frames[0]!.length; at < file.length - frames[2]!.length; at++) {
    const changed = Buffer.from(file)
    changed[at]! ^= 1
    t.same([read(changed), read(file.subarray(0, at))], [['5one'], ['5one']])
  }
  const newer = frames[0]!
  newer[8] = 2
  newer.writeUInt32BE(crc32c(newer, 8), 4)
  t.throws(() => decodeJournal(newer), /newer version of Weir/)
})
