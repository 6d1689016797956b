import t from 'tap'
import { type Flow, timeToCatchUp } from './pace.ts'

const flow = (memberId: string | null, records: number, reads: number, gets = 0): Flow => {
  return { memberId, records, behindMs: 60_000, reads, gets }
}

t.test('the slowest member decides when a group has caught up', async t => {
  t.equal(timeToCatchUp([flow('a', 1_000, 1), flow('b', 100, 10)]), 1_000_000)
  t.equal(timeToCatchUp([flow('a', 1_000, 1), flow('a', 100, 10)]), 100_000)
  const keepsUp = { ...flow('b', 20, 10, 10), behindMs: 2_000 }
  t.equal(timeToCatchUp([flow('a', 100, 7, 2), keepsUp]), 20_000)
})

t.test('no time is promised while the lag of one partition stays', async t => {
  t.equal(timeToCatchUp([flow('a', 100, 50), flow('b', 100, 0)]), null)
  t.equal(timeToCatchUp([flow('a', 100, 50), flow('b', 100, 5, 5)]), null)
  t.equal(timeToCatchUp([flow('a', 100, 50), flow(null, 1, 0)]), null)
})
