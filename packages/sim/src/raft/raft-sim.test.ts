import t from 'tap'
import { hunt } from './hunt.ts'
import { linksOf, runMask, threeNodeMasks } from './link-masks.ts'
import { PLANTED_BUGS } from './planted-bugs.ts'
import { RaftCluster } from './raft-cluster.ts'
import { ELECTION_TIMEOUT_MS, optionsOf } from './raft-sim-options.ts'
import { HEALING_TIMEOUTS, NO_BUGS, runSeed, type SeedResult } from './run-seed.ts'

const SEEDS = 15

t.test(`seeds 1 to ${SEEDS} keep every promise, and replay`, async t => {
  const results: SeedResult[] = []
  let committed = 0
  let reads = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const result = runSeed(seed)
    t.equal(result.violation, null, `seed ${seed}`)
    committed += result.committed
    reads += result.reads
    results.push(result)
  }
  t.ok(committed > SEEDS * 100, `${committed} entries were committed`)
  t.ok(reads > SEEDS * 20, `${reads} reads were answered`)
  t.same(runSeed(7), results[6], 'the same seed gives the same trace, twice')
  t.equal(new Set(results.map(({ trace }) => trace)).size, SEEDS, 'and each seed its own')
})

t.test('each fault is enabled in some seeds and disabled in others', async t => {
  const all = Array.from({ length: 100 }, (_, seed) => optionsOf(seed))
  for (const key of ['loss', 'crashEveryMs', 'damageEveryMs', 'cutEveryMs', 'skew'] as const) {
    const on = all.filter(options => options[key] > 0).length
    t.ok(on > 20 && on < 80, `${key} in ${on} of 100`)
  }
})

t.test('all 64 link masks of three nodes: a connected majority has one stable leader', async t => {
  let demanded = 0
  for (const { mask, firstLeader } of threeNodeMasks()) {
    const { mustLead, violation } = runMask(3, mask, mask, firstLeader)
    if (mustLead) demanded++
    t.equal(violation, null, `mask ${mask.toString(2).padStart(6, '0')}, ${firstLeader} led`)
  }
  t.equal(demanded, 37 * 4)
})

t.test('a sample of the link masks of five nodes: the same', async t => {
  for (let i = 0; i < 40; i++) {
    const mask = (i * 2_654_435_761) % (1 << linksOf(5).length)
    const { violation } = runMask(5, mask, i, 1 + (i % 5))
    t.equal(violation, null, `mask ${mask.toString(2)}`)
  }
})

t.test(
  'a follower that is stopped for ten minutes under load does not increase the memory of the leader',
  async t => {
    const cluster = new RaftCluster(
      { ...optionsOf(1), voters: 3, snapshotEvery: 200, trailingEntries: 50, skew: 0 },
      NO_BUGS,
    )
    cluster.isFaulty = false
    const runFor = (ms: number) => cluster.queue.runUntil(cluster.nowMs + ms)
    runFor(2000)
    const leader = cluster.leader()!
    const stopped = [...cluster.nodes.values()].find(node => node !== leader)!
    stopped.crash()
    let largest = 0
    for (let second = 0; second < 600; second++) {
      for (let i = 0; i < 20; i++) cluster.proposeOn(leader)
      runFor(1000)
      const { firstIndex, lastIndex, members } = leader.raft!.status()
      const inflight = Math.max(...members.map(member => member.inflightBytes))
      largest = Math.max(largest, lastIndex - firstIndex + inflight / 1000)
    }
    t.ok(cluster.checker.acknowledgedWrites > 10_000, 'it was under load')
    t.ok(largest < 600, `the log in memory has at most ${largest} entries`)
    stopped.start()
    runFor(HEALING_TIMEOUTS * ELECTION_TIMEOUT_MS)
    t.equal(stopped.raft!.appliedIndex, leader.raft!.appliedIndex)
  },
)

/** The first seeds that notice the planted bugs. If a seed no longer does, a check was lost. */
const FOUND_BY: Readonly<Record<string, number>> = {
  'send-before-sync': 2,
  'no-check-quorum': 3,
  'read-unconfirmed': 17,
  'read-early': 11,
  'commit-old-term': 166,
  'no-joint': 123,
  'commit-unclamped': 1,
  'log-before-snapshot': 631,
  'damaged-votes': 4,
  'wiped-returns': 5,
  'sync-error-ignored': 2,
  unbounded: 1,
}

for (const bug of PLANTED_BUGS) {
  const seed = FOUND_BY[bug.name]
  if (seed === undefined) continue
  t.test(`planted ${bug.rule} ${bug.name} is noticed by seed ${seed}`, async t => {
    t.not(hunt(bug, seed, 1).seed, null)
    // The first ones were run without it above.
    if (seed > SEEDS) t.equal(runSeed(seed).violation, null, 'and without it the seed is clean')
  })
}

t.test('planted Q2 no-lease is noticed by a link mask', async t => {
  const bug = PLANTED_BUGS.find(({ name }) => name === 'no-lease')!
  t.equal(hunt(bug, 1, 0).mask, 23)
})
