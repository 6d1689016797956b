import t from 'tap'
import type { LogConfig } from '../log-types.ts'
import {
  append,
  batch,
  CHECKPOINT_MS,
  countWrites,
  marker,
  openWorld,
  reopen,
  settle,
  type World,
} from '../testing/test-kit.ts'

const SEGMENT_BYTES = 32 * 1024

const firstBatch = (producerId: number) =>
  batch({
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
    keys: [`k${producerId}`],
    values: ['v'.repeat(200)],
  })

/** A log in which each producer wrote one record, at the offset that equals its id. */
async function withProducers(count: number, changes: Partial<LogConfig> = {}, committed = count) {
  const world = await openWorld({ segmentBytes: SEGMENT_BYTES, ...changes })
  const written = countWrites(world)
  for (let id = 0; id < count; id++) {
    append(world.log, firstBatch(id))
    if (id % 50 === 0) await settle(world)
  }
  await settle(world)
  world.log.updateHighWatermark(committed)
  await world.sim.run({ forMs: CHECKPOINT_MS })
  return { world, written }
}

function snapshots(world: World): number[] {
  const paths = world.sim.disk('one').paths()
  return paths.filter(path => path.endsWith('.snapshot')).map(path => Number(path.slice(-29, -9)))
}

async function killAndReopen(world: World): Promise<void> {
  await settle(world)
  world.sim.kill('one')
  await reopen(world)
}

for (const cleanupCompact of [false, true]) {
  t.test(`snapshots cost a bounded share of the log (compacted: ${cleanupCompact})`, async t => {
    const { world, written } = await withProducers(3000, { cleanupCompact })
    const { sizeInBytes } = world.log
    t.ok(written.bytes < 0.7 * sizeInBytes, `${written.bytes} bytes beside ${sizeInBytes}`)
    t.equal(snapshots(world).length, 2)
    await killAndReopen(world)
    t.equal(world.log.activeProducers().length, 3000)
    for (const id of [0, 1500, 2999]) {
      t.match(append(world.log, firstBatch(id)), { kind: 'duplicate', baseOffset: id })
    }
  })
}

t.test('a truncation below the snapshots that are left rebuilds the producers', async t => {
  const { world } = await withProducers(3000)
  t.ok(Math.min(...snapshots(world)) > 500)
  await world.sim.complete(world.log.truncateTo(500))
  t.equal(world.log.activeProducers().length, 500)
  t.match(append(world.log, firstBatch(499)), { kind: 'duplicate' })
  t.match(append(world.log, firstBatch(500)), { kind: 'appended', baseOffset: 500 })
})

t.test('a snapshot below the high watermark stays for a truncation', async t => {
  const { world } = await withProducers(3000, {}, 600)
  t.ok(snapshots(world).some(offset => offset <= 600))
})

for (const start of [200, 1500, 2990]) {
  t.test(`producers are known after a kill when records below ${start} are deleted`, async t => {
    const { world } = await withProducers(3000)
    await world.sim.complete(world.log.advanceLogStartOffset(start))
    await killAndReopen(world)
    t.equal(world.log.activeProducers().length, 3000)
  })
}

t.test('producers are known after a kill when retention deleted the whole log', async t => {
  const { world } = await withProducers(3000, { retentionMs: 1 })
  await world.sim.complete(world.manager.applyRetention())
  t.equal(world.log.logStartOffset, 3000)
  await killAndReopen(world)
  t.equal(world.log.activeProducers().length, 3000)
})

t.test('segments whose files somebody removed are deleted all the same', async t => {
  const { world } = await withProducers(3000)
  const paths = world.sim.disk('one').paths()
  for (const path of paths
    .filter(each => each.endsWith('.log'))
    .sort()
    .slice(0, -1)) {
    await world.sim.complete(world.env.disk.unlink(path))
  }
  await world.sim.complete(world.log.advanceLogStartOffset(2990))
  t.match(append(world.log, batch()), { kind: 'appended' })
})

t.test('a cleaning leaves a snapshot after the cleaned part', async t => {
  const { world } = await withProducers(3000, { cleanupCompact: true })
  t.ok(Math.max(...snapshots(world)) < 2800)
  t.equal(await world.sim.complete(world.manager.runCleaner()), 1)
  t.ok(Math.max(...snapshots(world)) > 2800)
  await killAndReopen(world)
  t.equal(world.log.activeProducers().length, 3000)
})

t.test('a transaction whose marker the cleaner removed does not open again', async t => {
  const world = await openWorld({
    segmentBytes: 400,
    cleanupCompact: true,
    cleanupDelete: false,
    deleteRetentionMs: 0,
    minCleanableDirtyRatio: 0,
  })
  const producer = { producerId: 1, producerEpoch: 0 }
  const record = { keys: ['k'], values: ['v'.repeat(300)] }
  append(world.log, batch({ ...producer, baseSequence: 0, isTransactional: true, ...record }))
  append(world.log, marker({ ...producer, kind: 'commit' }), { origin: 'coordinator' })
  append(world.log, batch({ ...producer, baseSequence: 1, ...record }))
  for (let round = 0; round < 6; round++) {
    append(world.log, batch(record))
    await settle(world)
    world.log.updateHighWatermark(world.log.logEndOffset)
    await world.sim.complete(world.manager.runCleaner())
  }
  await world.sim.run({ forMs: CHECKPOINT_MS })
  world.sim.kill('one')
  // Snapshots are not synced. Only the one in which the transaction is open survives here.
  const disk = world.sim.disk('one')
  for (const path of disk.paths()) {
    const isLost = /\.(snapshot|producers)$/.test(path) && !/01\.\w+$/.test(path)
    if (isLost) disk.setContents(path, Buffer.alloc(0))
  }
  await reopen(world)
  t.equal(world.log.lastStableOffset, world.log.logEndOffset)
})
