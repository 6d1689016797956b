import { MemoryBudget } from '@weir/core'
import t from 'tap'
import { RecordMemory } from './record-memory.ts'

const record = (key: string, valueBytes: number | null) => ({
  key: Buffer.from(key.padEnd(1_000)),
  value: valueBytes === null ? null : Buffer.alloc(valueBytes),
})

t.test(
  'past the limit, known keys may change but not grow large, and new ones are refused',
  async t => {
    const budget = new MemoryBudget(8_000)
    const memory = new RecordMemory(budget)
    for (const key of ['a', 'b', 'c']) memory.note(record(key, 40))
    t.notOk(memory.admits([record('d', 40)]))
    t.ok(memory.admits([record('a', 400)]))
    t.notOk(memory.admits([record('a', 4_000)]))
    for (const key of ['a', 'b']) memory.note(record(key, null))
    t.ok(memory.admits([record('d', 40)]))
    memory.close()
    t.equal(budget.usedBytes, 0)
  },
)
