import { buildRecordBatch, records } from '@weir/protocol'
import t from 'tap'
import type { Partition } from '../../partition/partition.ts'
import { appendDamaged, batchOf, DataPlane } from '../../testing/data-plane.ts'
import { deadLetterBatches } from './dead-letter-records.ts'

const OPTIONS = { copies: true, copiesHeaders: false, maxBytes: 1e6, maxDeliveryCount: 5, nowMs: 1 }
const LETTERS = { firstOffset: 0, endOffset: 4, deliveryCount: 1, isRejected: true }

async function openPartition() {
  const plane = await DataPlane.open()
  plane.createTopic('t')
  for (const value of ['a', 'b', 'c', 'd']) await plane.produce('t', batchOf([value]))
  return { plane, origin: { groupId: 'g', partition: plane.partition('t') } }
}

t.test('records that are still there are copied, though older ones were deleted', async t => {
  const { plane, origin } = await openPartition()
  await plane.sim.complete(origin.partition.log.advanceLogStartOffset(2))
  const made = await plane.sim.complete(deadLetterBatches(origin, LETTERS, OPTIONS))
  const letters = made.flatMap(({ batch }) => [...records(batch, 0)])
  t.same(
    letters.map(each => each.value?.toString() ?? null),
    [null, null, 'c', 'd'],
  )
})

t.test('a damaged record goes to the dead letters, and holds up no other', async t => {
  const { plane, origin } = await openPartition()
  appendDamaged(origin.partition, ['e'])
  await plane.produce('t', batchOf(['f']))
  const letters = { ...LETTERS, firstOffset: 3, endOffset: 6 }
  const made = await plane.sim.complete(deadLetterBatches(origin, letters, OPTIONS))
  t.same(
    made.flatMap(({ batch }) => [...records(batch, 0)]).map(each => each.value?.toString() ?? null),
    ['d', null, 'f'],
  )
})

t.test('a letter says why the group gave the record up', async t => {
  const { plane, origin } = await openPartition()
  const reasonOf = async (deliveryCount: number, isRejected: boolean) => {
    const letters = { ...LETTERS, deliveryCount, isRejected }
    const [made] = await plane.sim.complete(deadLetterBatches(origin, letters, OPTIONS))
    const [letter] = made === undefined ? [] : records(made.batch, 0)
    const reason = letter?.headers.find(each => each.key === '__dlq.errors.message')
    return reason?.value?.toString()
  }
  t.equal(await reasonOf(1, true), 'Offset rejected by client.')
  t.equal(await reasonOf(5, false), 'Offset delivery count exceeded the threshold.')
  t.equal(await reasonOf(0, false), 'Offset was older than its time to live.')
  t.equal(
    await reasonOf(1, false),
    'Offset was older than its time to live.',
    'it was released before',
  )
})

t.test('a record that was sent compressed is not too large for the dead letters', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('t')
  const value = 'x'.repeat(100_000)
  const sent = buildRecordBatch([{ timestamp: 0, key: null, value }], { codec: 'gzip' })
  await plane.produce('t', sent)
  const origin = { groupId: 'g', partition: plane.partition('t') }
  const letters = { ...LETTERS, endOffset: 1 }
  const options = { ...OPTIONS, maxBytes: 50_000 }
  const [made] = await plane.sim.complete(deadLetterBatches(origin, letters, options))
  const batch = made?.batch ?? Buffer.alloc(0)
  t.ok(batch.length < options.maxBytes, `${batch.length} bytes`)
  t.equal([...records(batch, 0)][0]?.value?.length, value.length)
})

t.test('a letter waits while its record cannot be read', async t => {
  const failure = { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER', message: 'it has moved' }
  const moved = { log: { logStartOffset: 0 }, read: async () => failure }
  const origin = { groupId: 'g', partition: moved as unknown as Partition }
  await t.rejects(deadLetterBatches(origin, LETTERS, OPTIONS), /it has moved/)
})
