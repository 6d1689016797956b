import t from 'tap'
import type { Env } from './env.ts'
import { heapBudget } from './memory-budget.ts'

t.test(
  'budgets have their own limit and a common one, and the log names which was reached',
  async t => {
    const lines: string[] = []
    const env = {
      heap: { limitBytes: 1_000, budgets: new Map() },
      clock: { monotonicMs: () => 0 },
      log: { warn: (line: string) => lines.push(line) },
    } as unknown as Env
    const groups = heapBudget(env, 40, 'groups')
    const producers = heapBudget(env, 30, 'producers')
    t.same([groups.admits(400), groups.admits(401)], [true, false])
    groups.usedBytes = 500
    t.same([groups.admits(0), producers.admits(50), producers.admits(51)], [true, true, false])
    t.match(lines, [/groups is limited to 40%/, /all clients is limited to 55%/])
  },
)
