import { SimRandom } from '@weir/core/sim'
import t from 'tap'
import { EntryPool } from './entry-pool.ts'
import { RecordQueue } from './record-queue.ts'
import { NOBODY } from './record-traits.ts'

const RULES = {
  isOrderedByKey: false,
  tenant: { kind: 'key' },
  maxHeldPerTenant: 2,
  priorityHeader: 'priority',
  pausedTenants: [3],
  maxPending: 1e6,
} as const

t.test('pickOldest finds the oldest record that may be picked, also between turns', async t => {
  const random = new SimRandom(7)
  const queue = new RecordQueue(RULES)
  const tenants: number[] = []
  const waiting = new Set<number>()
  const held: number[] = []
  const mayGo = (offset: number) =>
    tenants[offset] !== 3 && held.filter(each => tenants[each] === tenants[offset]).length < 2
  for (let step = 0; step < 5000; step++) {
    const kind = random.below(10)
    if (kind < 3) {
      const tenant = 1 + random.below(30)
      waiting.add(tenants.length)
      queue.add(tenants.push(tenant) - 1, { key: NOBODY, tenant, priority: random.below(3) })
    } else if (kind < 7) {
      const oldest = Math.min(...[...waiting].filter(mayGo))
      const offset = kind === 3 ? queue.pick() : queue.pickOldest()
      if (kind > 3 && (offset ?? Number.POSITIVE_INFINITY) !== oldest) {
        return void t.fail(`step ${step}: ${offset} instead of ${oldest}`)
      }
      if (offset !== null && waiting.delete(offset)) held.push(offset)
    } else {
      for (const offset of held.splice(random.below(held.length + 1), 1)) {
        if (kind > 7) queue.done(offset)
        else if (waiting.add(offset)) queue.returned(offset)
      }
    }
  }
  t.equal(queue.size, waiting.size + held.length)
})

t.test('pickOldest does not look at all tenants for each record', async t => {
  const queue = new RecordQueue(RULES)
  for (let offset = 0; offset < 500; offset++) {
    queue.add(offset, { key: NOBODY, tenant: offset + 10, priority: 0 })
  }
  const looks = t.capture(EntryPool.prototype, 'offsetOf', EntryPool.prototype.offsetOf)
  for (let count = 0; count < 20; count++) t.equal(queue.pickOldest(), count)
  t.ok(looks().length < 1000)
})
