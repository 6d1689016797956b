// Records with ids that were seen before (weir.dedup.by): left out within their window, whoever leads, and stored after.

import { batchRecordCount, buildRecordBatch, errorCode, writeBatchCrc } from '@weir/protocol'
import t from 'tap'
import { appendDamaged, DataPlane } from '../testing/data-plane.ts'

const WINDOW_MS = 10_000

async function storedCount(plane: DataPlane): Promise<number> {
  const outcome = await plane.partition('unique').read({
    fetchOffset: 0,
    maxBytes: 1_000_000,
    minOneBatch: true,
    view: 'logEnd',
  })
  if (outcome.kind === 'failed') throw new Error(outcome.message)
  const count = outcome.chunks.reduce((sum, chunk) => {
    let records = 0
    for (let at = 0; at < chunk.length; at += 12 + chunk.readInt32BE(at + 8)) {
      records += batchRecordCount(chunk, at)
    }
    return sum + records
  }, 0)
  outcome.release()
  return count
}

t.test('an id is known for its window, and no longer, also to a new leader', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('unique', 1, {
    dedup: { header: null, windowMs: WINDOW_MS },
    log: { isLogAppendTime: true },
  })
  const send = async () => {
    const record = { timestamp: 0, key: 'id', value: 'v' }
    const { errorCode } = await plane.produce('unique', buildRecordBatch([record]))
    t.equal(errorCode, 0)
    return await plane.sim.complete(storedCount(plane))
  }
  t.equal(await send(), 1)
  t.equal(await send(), 1, 'it comes again at once')
  await plane.sim.run({ forMs: 0.8 * WINDOW_MS })
  await plane.restart()
  t.equal(await send(), 1, 'a new leader has read the window')
  await plane.sim.run({ forMs: 0.4 * WINDOW_MS })
  t.equal(await send(), 2, 'the window began when the record was stored')
})

t.test('an id is forgotten in time behind one that is newer', async t => {
  const plane = await DataPlane.open()
  // The times of the records stand for those of two leaders, of whom one has a clock that is ahead.
  plane.createTopic('unique', 1, { dedup: { header: null, windowMs: WINDOW_MS } })
  const send = async (key: string, agoMs: number) => {
    const timestamp = plane.env.clock.nowMs() - agoMs
    await plane.produce('unique', buildRecordBatch([{ timestamp, key, value: 'v' }]))
    return await plane.sim.complete(storedCount(plane))
  }
  t.equal(await send('newer', 0), 1)
  t.equal(await send('older', 0.5 * WINDOW_MS), 2)
  await plane.restart()
  t.equal(await send('older', 0), 2)
  await plane.sim.run({ forMs: 0.6 * WINDOW_MS })
  t.equal(await send('newer', 0), 2)
  t.equal(await send('older', 0), 3)
})

t.test('damaged records are refused as such, also where only batches are checked', async t => {
  const plane = await DataPlane.open()
  const dedup = { header: null, windowMs: WINDOW_MS }
  plane.createTopic('unique', 1, { dedup, validationDepth: 'batch' })
  const batch = buildRecordBatch([{ timestamp: 0, key: 'id', value: 'v' }], { codec: 'gzip' })
  batch.fill(7, 61)
  writeBatchCrc(batch, 0)
  const { errorCode: code } = await plane.produce('unique', batch)
  t.equal(code, errorCode('CORRUPT_MESSAGE'))
})

t.test('a topic takes records in spite of damage from before it had ids', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('unique', 1, { dedup: { header: null, windowMs: WINDOW_MS } })
  appendDamaged(plane.partition('unique'), ['damaged'], plane.env.clock.nowMs())
  const record = { timestamp: 0, key: 'id', value: 'v' }
  const { errorCode } = await plane.produce('unique', buildRecordBatch([record]))
  t.equal(errorCode, 0)
})

t.test('a tombstone is no duplicate of a value, and the reverse', async t => {
  // Capitals are tombstones. The header has the same id as the key.
  const cases = [
    { header: null, sent: 'a A a a A A', stored: 5 },
    { header: 'id', sent: 'a A a a A A', stored: 4 },
    { header: null, sent: 'aAaaAA', stored: 5 },
    { header: 'id', sent: 'aAaaAA', stored: 4 },
    { header: null, sent: 'ab Aab', stored: 4 },
    { header: 'id', sent: 'A aA', stored: 3 },
  ]
  for (const { header, sent, stored } of cases) {
    for (const restarts of [false, true]) {
      const plane = await DataPlane.open()
      const dedup = { header, windowMs: WINDOW_MS }
      plane.createTopic('unique', 1, { dedup, log: { isLogAppendTime: true } })
      for (const word of sent.split(' ')) {
        const records = [...word].map(letter => {
          const key = letter.toLowerCase()
          const headers = [{ key: 'id', value: Buffer.from(key) }]
          return { timestamp: 0, key, value: key === letter ? 'v' : null, headers }
        })
        await plane.produce('unique', buildRecordBatch(records))
        if (restarts) await plane.restart()
      }
      t.equal(await plane.sim.complete(storedCount(plane)), stored, `${sent} by ${header}`)
    }
  }
})

t.test('retention keeps the records of the window', async t => {
  const plane = await DataPlane.open()
  const limits = { retentionMs: 1000, retentionBytes: 0, segmentMs: 100 }
  plane.createTopic('unique', 1, {
    log: { ...limits, isLogAppendTime: true, minRetentionMs: WINDOW_MS },
  })
  const { log } = plane.partition('unique')
  for (const key of ['a', 'b']) {
    await plane.produce('unique', buildRecordBatch([{ timestamp: 0, key, value: 'v' }]))
    await plane.sim.run({ forMs: 2000 })
  }
  t.equal(await plane.sim.complete(log.applyRetention(plane.env.clock.nowMs())), 0)
  t.equal(await plane.sim.complete(log.applyRetention(plane.env.clock.nowMs() + WINDOW_MS)), 2)
})

t.test('what is left of a compressed batch stays within max.message.bytes', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('unique', 1, { dedup: { header: null, windowMs: WINDOW_MS } })
  const records = [...'aabc'].map(key => ({ timestamp: 0, key, value: 'v'.repeat(900_000) }))
  await plane.produce('unique', buildRecordBatch(records, { codec: 'gzip' }))
  t.equal(await plane.sim.complete(storedCount(plane)), 3)
  t.ok(plane.partition('unique').log.sizeInBytes < 100_000)
})

t.test('a batch that is refused changes nothing in the window', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('unique', 1, { dedup: { header: null, windowMs: WINDOW_MS } })
  const send = async (baseSequence: number, ...pairs: [string, string | null][]) => {
    const records = pairs.map(([key, value]) => ({ timestamp: 0, key, value }))
    const batch = buildRecordBatch(records, { producerId: 1, producerEpoch: 0, baseSequence })
    return (await plane.produce('unique', batch)).errorCode
  }
  await send(0, ['known', 'v'])
  t.equal(await send(9, ['known', null], ['new', 'v']), errorCode('OUT_OF_ORDER_SEQUENCE_NUMBER'))
  await send(1, ['known', 'v'])
  t.equal(await plane.sim.complete(storedCount(plane)), 1)
  await send(2, ['new', 'v'])
  t.equal(await plane.sim.complete(storedCount(plane)), 2)
})
