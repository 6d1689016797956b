import { type Clock, MemoryBudget } from '@weir/core'
import t from 'tap'
import { ProducerMemory } from './producer-memory.ts'

t.test('new producer ids are refused at the limit until others have expired', async t => {
  let nowMs = 0
  const ids = new Set([1, 2])
  const log = {
    get producerCount() {
      return ids.size
    },
    isNewProducer: (id: number) => !ids.has(id),
  }
  const clock = { monotonicMs: () => nowMs } as Clock
  const memory = new ProducerMemory(clock, new MemoryBudget(2_000), () => [{ log }])
  t.same(
    [3, 4, 1, -1].map(id => memory.admits(log, id)),
    [true, false, true, true],
  )
  ids.clear()
  nowMs = 1_000
  t.ok(memory.admits(log, 4))
})
