import t from 'tap'
import { runCombinedSeed } from './combined-sim.ts'
import { SWITCHES } from './switches.ts'

const SEEDS_PER_SWITCH = 8

t.test('each switch has an effect, and the model accepts it', async t => {
  for (const { name, counters } of SWITCHES) {
    const idle = new Set(counters)
    for (let seed = 1; seed <= SEEDS_PER_SWITCH && idle.size > 0; seed++) {
      const result = await runCombinedSeed(seed, { switches: [name] })
      t.equal(result.violation, null, `${name}, seed ${seed}`)
      for (const [counter, count] of result.counters) if (count > 0) idle.delete(counter)
    }
    t.same([...idle], [], `the counters of ${name} rise`)
  }
})

t.test('a seed replays exactly', async t => {
  const [first, second] = [await runCombinedSeed(1), await runCombinedSeed(1)]
  t.equal(first.violation, null)
  t.equal(second.trace, first.trace)
})
