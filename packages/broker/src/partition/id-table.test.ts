// The table of ids against a plain list, and the memory that tables share.

import { assertProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import { IdMemory, IdTable } from './id-table.ts'

/** Few buckets, so that ids share them. */
const id = (n: number) => Int32Array.of(n, n % 7, 0, 0)

t.test('a table agrees with a map', async () => {
  const step = fc.tuple(
    fc.constantFrom('add', 'add', 'add', 'add', 'delete', 'expire'),
    fc.nat(400),
  )
  assertProperty(
    fc.property(fc.array(step, { minLength: 300, maxLength: 900 }), steps => {
      const table = new IdTable(new IdMemory())
      const model = new Map<number, number>()
      for (const [nowMs, [kind, n]] of steps.entries()) {
        if (kind === 'add') {
          table.add(id(n), 0, nowMs)
          model.set(n, nowMs)
        } else if (kind === 'delete') {
          table.delete(id(n), 0)
          model.delete(n)
        } else if (n % 8 === 0) {
          table.expire(nowMs - n)
          for (const [each, ms] of model) if (ms <= nowMs - n) model.delete(each)
        }
      }
      return steps.every(([, n]) => table.timeOf(id(n), 0) === (model.get(n) ?? -Infinity))
    }),
  )
})

t.test('tables share their memory, and the largest one gives way', async t => {
  const memory = new IdMemory(32 * 4096)
  const [first, second] = [new IdTable(memory), new IdTable(memory)]
  const spread = (n: number) => Int32Array.of(n, n, 0, 0)
  for (let n = 0; n < 10_000; n++) first.add(spread(n), 0, n)
  t.equal(first.capacity, 4096)
  t.equal(first.evictedCount, 10_000 - 4096)
  for (let n = 0; n < 10_000; n++) second.add(spread(n), 0, n)
  t.same([first.capacity, second.capacity], [2048, 2048])
  t.ok(memory.usedBytes <= 32 * 4096)
  t.equal(first.timeOf(spread(9_999), 0), 9_999, 'the newest ids stay')
  t.equal(first.timeOf(spread(7_000), 0), -Infinity)
  first.clear()
  second.expire(10_000)
  t.equal(memory.usedBytes, 0)
})
