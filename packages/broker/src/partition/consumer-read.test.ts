// What consumers receive of the batches that deduplication and compaction have emptied.

import {
  batchLastOffset,
  batchPositions,
  buildRecordBatch,
  type FetchResponseInit,
  records,
  verifyBatchCrc,
} from '@weir/protocol'
import t from 'tap'
import { handleListOffsets } from '../handlers/records/list-offsets.ts'
import { DataPlane } from '../testing/data-plane.ts'
import { batchWithRecords } from './batch-with-records.ts'

const dedup = { header: null, windowMs: 3_600_000 }
const batch = (...keys: string[]) =>
  buildRecordBatch(keys.map(key => ({ timestamp: 0, key, value: 'v' })))

async function fetch(plane: DataPlane, fetchOffset: number, isolationLevel = 0) {
  const startMs = plane.env.clock.monotonicMs()
  const partitions = [{ fetchOffset, partitionMaxBytes: 1000 }]
  const asked = plane.askFetch(11, { isolationLevel, topics: [{ topic: 'a', partitions }] })
  const answer = (await plane.response<FetchResponseInit>(asked)).responses?.[0]?.partitions?.[0]
  const bytes = Buffer.concat(answer?.records as Buffer[])
  const positions = [...batchPositions(bytes)]
  t.ok(positions.every(at => verifyBatchCrc(bytes, at)))
  return {
    offsets: positions.flatMap(at => [...records(bytes, at)].map(each => each.offset)),
    next: positions.length === 0 ? fetchOffset : batchLastOffset(bytes, positions.at(-1) ?? 0) + 1,
    highWatermark: answer?.highWatermark,
    hasWaited: plane.env.clock.monotonicMs() - startMs >= 499,
  }
}

async function latest(plane: DataPlane) {
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }]
  const request = {
    replicaId: -1,
    isolationLevel: 0,
    timeoutMs: 0,
    topics: [{ name: 'a', partitions }],
  }
  const response = await plane.response<{ topics: { partitions: { offset: number }[] }[] }>(
    plane.ask(handleListOffsets, 7, request),
  )
  return response.topics[0]?.partitions[0]?.offset
}

t.test('a fetch gets past more dropped duplicates than fit into its response', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('a', 1, { dedup, log: { isLogAppendTime: true } })
  await plane.produce('a', batch('k', 'k'))
  for (let count = 0; count < 100; count++) await plane.produce('a', batch('k'))
  await plane.produce('a', batch('new'))
  t.same(await fetch(plane, 1), { offsets: [102], next: 103, highWatermark: 103, hasWaited: false })
})

t.test('for consumers the log ends with its last record, also after a restart', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('a', 1, { dedup, log: { isLogAppendTime: true, segmentBytes: 1000 } })
  await plane.produce('a', batch('k', 'l', 'k'))
  for (let count = 0; count < 50; count++) await plane.produce('a', batch('k', 'l'))
  for (const isolation of [0, 1]) {
    const all = { offsets: [0, 1], next: 2, highWatermark: 2, hasWaited: false }
    t.same(await fetch(plane, 0, isolation), all)
    t.same(await fetch(plane, 2, isolation), { ...all, offsets: [], hasWaited: true })
    t.equal(await latest(plane), 2)
    await plane.restart()
  }
  t.match(await fetch(plane, 50), { highWatermark: 50, hasWaited: true }, 'an offset from before')
  await plane.produce('a', batch('m'))
  t.match(await fetch(plane, 2), { offsets: [103], highWatermark: 104, hasWaited: false })
  t.equal(await latest(plane), 104)
})

t.test('empty batches in other topics are skipped, and at the end they wait', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('a')
  const appendEmpty = (count: number) => {
    for (let index = 0; index < count; index++) {
      plane.partition('a').appendAsLeader(batchWithRecords(batch('k'), 0, []), 'client', 0)
    }
  }
  appendEmpty(100)
  await plane.produce('a', batch('k'))
  t.match(await fetch(plane, 0), { offsets: [100], hasWaited: false })
  appendEmpty(2)
  await plane.sim.run({ forMs: 100 })
  t.same(await fetch(plane, 101), { offsets: [], next: 103, highWatermark: 103, hasWaited: true })
})

t.test('retention does not put a consumer that has read everything out of range', async t => {
  const plane = await DataPlane.open()
  const limits = { isLogAppendTime: true, segmentBytes: 200, retentionMs: 1000 }
  plane.createTopic('a', 1, { dedup, log: limits })
  for (const key of 'abcdddddddd') await plane.produce('a', batch(key))
  const expire = async () => {
    await plane.sim.run({ forMs: 2000 })
    const { log } = plane.partition('a')
    await plane.sim.complete(log.applyRetention(plane.env.clock.nowMs()))
    return log
  }
  t.equal((await expire()).logStartOffset, 4, 'the records are gone')
  await plane.restart()
  t.equal((await expire()).logStartOffset, 4)
  t.equal(await latest(plane), 4)
  await plane.produce('a', batch('new'))
  t.match(await fetch(plane, 4), { offsets: [11] })
  t.match(await expire(), { logStartOffset: 12, sizeInBytes: 0 })
})

t.test('the end of a log that an older release wrote does not go back', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('a', 1, { dedup, log: { isLogAppendTime: true } })
  await plane.produce('a', batch('k'))
  plane.partition('a').appendAsLeader(batchWithRecords(batch('k'), 0, []), 'client', 0)
  await plane.produce('a', batch('k'))
  t.equal(await latest(plane), 2)
  t.same(await fetch(plane, 1), { offsets: [], next: 2, highWatermark: 2, hasWaited: true })
})
