// Records go when their groups have passed them (weir.retention.until.consumed).

import { partitionKey } from '@weir/client'
import t from 'tap'
import { batchOf, DataPlane } from '../../testing/data-plane.ts'
import { ConsumedRecords } from './consumed-records.ts'

const ROUND_MS = 10_500
const WINDOW_MS = 60_000

t.test('records go when all groups have passed them', async t => {
  const plane = await DataPlane.open()
  const dedup = { header: null, windowMs: WINDOW_MS }
  plane.createTopic('plain', 1, { consumedBy: ['a', 'b'] })
  plane.createTopic('unique', 1, { consumedBy: ['a'], dedup, log: { isLogAppendTime: true } })
  for (const topic of ['plain', 'unique']) {
    for (const value of ['1', '2', '3']) await plane.produce(topic, batchOf([value]))
  }
  const positions = new Map([
    ['a', 3],
    ['b', 0],
  ])
  const consumed = new ConsumedRecords(plane.env, {
    replicaManager: plane.services.replicaManager,
    positionsOf: async groupId => {
      const offset = positions.get(groupId)
      if (offset === undefined) return null
      return new Map(
        ['plain', 'unique'].map(topic => [partitionKey({ topic, partition: 0 }), offset]),
      )
    },
  })
  consumed.start()
  const startOf = (topic: string) => plane.partition(topic).log.logStartOffset
  await plane.sim.run({ forMs: ROUND_MS })
  t.equal(startOf('plain'), 0, 'one group has not begun')
  positions.set('b', 2)
  await plane.sim.run({ forMs: ROUND_MS })
  t.equal(startOf('plain'), 2)
  positions.delete('b')
  await plane.sim.run({ forMs: ROUND_MS })
  t.equal(startOf('plain'), 2, 'a group that cannot be asked keeps the rest')
  t.equal(startOf('unique'), 0, 'a new leader has to know their ids')
  await plane.sim.run({ forMs: WINDOW_MS })
  t.equal(startOf('unique'), 3)
  consumed.close()
})
