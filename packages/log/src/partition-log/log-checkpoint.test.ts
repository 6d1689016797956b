import t from 'tap'
import { decodeCheckpoint } from '../files/checkpoint-file.ts'
import {
  append,
  batch,
  CHECKPOINT_MS,
  countWrites,
  DATA,
  openWorld,
  readAll,
  reopen,
  settle,
  TOPIC,
  type World,
} from '../testing/test-kit.ts'
import type { LogCheckpoint } from './log-checkpoint.ts'

const DIRECTORY = `${DATA}/${TOPIC}-0`

/** A log with one record in each segment. */
async function withSegments(count: number, valueBytes = 10, inOneTurn = false) {
  const world = await openWorld({ segmentBytes: valueBytes + 100 })
  const written = countWrites(world)
  for (let index = 0; index < count; index++) {
    append(world.log, batch({ values: [String(index).padEnd(valueBytes)] }))
    if (!inOneTurn) await settle(world)
  }
  await settle(world)
  return { world, written }
}

function listed(world: World): LogCheckpoint['segments'] {
  const bytes = world.sim.disk('one').contents(`${DIRECTORY}/weir-log.checkpoint`)!
  return (decodeCheckpoint('log', bytes) as { value: LogCheckpoint }).value.segments
}

t.test('a new segment costs the same however many there are', async t => {
  const few = (await withSegments(100)).written.bytes
  const many = (await withSegments(1000)).written.bytes
  t.ok(few > 0 && many <= 12 * few, `${few} and ${many} bytes`)
})

t.test('the checkpoint lacks few segments, and no large one', async t => {
  t.ok(listed((await withSegments(200)).world).length >= 175)
  t.equal(listed((await withSegments(40, 200_000)).world).length, 39)
})

t.test('a segment is listed with the checksums of its indexes', async t => {
  const segments = listed((await withSegments(200, 10, true)).world)
  t.ok(segments.length >= 175)
  t.same(
    segments.filter(each => each.timeIndexCrc === -1),
    [],
  )
})

for (const end of ['kill', 'crash'] as const) {
  t.test(`segments that the checkpoint lacks are served after a ${end}`, async t => {
    const { world } = await withSegments(200)
    await world.sim.complete(world.log.flush())
    await world.sim.run({ forMs: CHECKPOINT_MS })
    t.ok(listed(world).length < 198)
    world.sim[end]('one')
    await reopen(world)
    const { seen, damaged } = await readAll(world)
    t.same(damaged, [])
    t.same(
      seen.map(each => Number(each.value)),
      Array.from({ length: 200 }, (_, index) => index),
    )
  })
}

t.test('damage in a segment that the checkpoint lacks costs only its batch', async t => {
  const { world } = await withSegments(200)
  t.ok(listed(world).length < 198)
  world.sim.kill('one')
  world.sim.disk('one').flipBit(`${DIRECTORY}/${'198'.padStart(20, '0')}.log`, 70 * 8)
  await reopen(world)
  const { seen, damaged } = await readAll(world)
  t.same([seen.length, damaged], [199, [198]])
})
