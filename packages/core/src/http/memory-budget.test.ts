import t from 'tap'
import { MemoryBudget } from './memory-budget.ts'

const MB = 1024 * 1024

t.test('requests that grow together all finish, within the budget plus one request', async t => {
  const budget = new MemoryBudget(10 * MB)
  let peak = 0
  const request = async () => {
    const claim = budget.open()
    for (let count = 0; count < 7; count++) {
      await claim.take(MB)
      peak = Math.max(peak, budget.usedBytes)
    }
    claim.close()
  }
  await Promise.all(Array.from({ length: 60 }, request))
  t.ok(peak <= 17 * MB, `${peak / MB} MB`)
  t.equal(budget.usedBytes, 0)
})

t.test('a small request passes while large ones wait', async t => {
  const budget = new MemoryBudget(MB)
  const [first, second, small] = [budget.open(), budget.open(), budget.open()]
  await first.take(2 * MB)
  t.notOk(first.isInTheWay)
  const waiting = second.take(2 * MB)
  await small.take(1_000)
  t.same([first.isInTheWay, small.isInTheWay, budget.usedBytes], [true, false, 2 * MB + 1_000])
  first.close()
  await waiting
})
