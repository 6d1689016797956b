import t from 'tap'
import { runCombinedSeed } from './combined-sim.ts'
import { COMBINED_BUGS } from './planted-combined-bugs.ts'
import { SWITCHES } from './switches.ts'

const SEEDS_PER_SWITCH = 8
const SEEDS_PER_BUG = 30

/** The switches that reveal each planted bug, and the model's complaint. */
const PLANTED: Readonly<Record<string, readonly [switches: string, noticed: RegExp]>> = {
  'marker-missed': ['compaction,transactions,absence', /got the aborted record/],
  'tombstone-missed': ['compaction,absence', /a deleted key is back/],
  'tombstone-dropped': ['compaction,dedup', /is a tombstone and was dropped/],
  'redrive-dropped': ['dedup,redrive', /was redriven \d+ times and arrived 0 times/],
}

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

t.test('the model notices each planted bug', async t => {
  for (const { name, plant } of COMBINED_BUGS) {
    const [switches, noticed] = PLANTED[name] ?? ['', /the test has no row for this bug/]
    const restore = plant()
    let violation = ''
    try {
      for (let seed = 1; seed <= SEEDS_PER_BUG && !noticed.test(violation); seed++) {
        violation = (await runCombinedSeed(seed, { switches: switches.split(',') })).violation ?? ''
      }
    } finally {
      restore()
    }
    t.match(violation, noticed, name)
  }
})
