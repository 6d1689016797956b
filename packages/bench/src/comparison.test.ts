import { spawnSync } from 'node:child_process'
import t from 'tap'
import { formatRatio, leaderOf, publishProblems, ratioOf } from './comparison.ts'
import { machineLoad, sampleMachine, ticksOfOthers } from './machine-load.ts'
import { readProcessTimes } from './process-usage.ts'
import { NO_LATENCY, NO_USAGE, resultOf, type ScenarioResult } from './results.ts'
import { benchResult, runRounds, type Trial } from './rounds.ts'

const SCENARIO = { name: 'fetch', title: 'fetch' }
const QUIET = { othersShare: 0.01, stealShare: 0 }

const round = (requests: number) =>
  resultOf({ requests, bytes: 0, latency: NO_LATENCY }, 1, NO_USAGE, NO_USAGE)
const result = (rates: number[], warmupSeconds = 30) =>
  benchResult('kafka', SCENARIO, rates.map(round), warmupSeconds)
const rate = (each: ScenarioResult) => each.requestsPerSecond

t.test(
  'every broker is warmed up before the first round, and then the rounds alternate',
  async t => {
    const steps: string[] = []
    const trial = (target: string): Trial => ({
      target,
      warmUp: async seconds => steps.push(`warm ${target}`) && seconds + 1,
      measure: async () => round(steps.push(target)),
      close: async () => void steps.push(`close ${target}`),
    })
    const options = { rounds: 2, seconds: 1, warmupSeconds: 30 }
    const results = await runRounds(SCENARIO, [trial('a'), trial('b')], options)
    t.same(steps, ['warm a', 'warm b', 'a', 'b', 'a', 'b', 'close a', 'close b'])
    t.match(results, [{ warmupSeconds: 31 }, { warmupSeconds: 31 }])
  },
)

t.test('a ratio compares each round with the same round of the other broker', t => {
  const ratio = ratioOf(result([100, 300, 50]), result([50, 100, 50]), rate)
  t.same(ratio, { median: 2, lowest: 1, highest: 3 })
  t.equal(formatRatio(ratio), '2.00x (1.00-3.00)')
  t.equal(ratioOf(result([1, 0]), result([1, 1]), rate), null, 'an unknown figure has no ratio')
  t.equal(ratioOf(result([1, 1]), result([1, 0]), rate), null)
  t.end()
})

t.test('a broker leads only if it wins every round, and by more than a little', t => {
  t.equal(leaderOf({ median: 1.3, lowest: 1.1, highest: 1.4 }, true), 'first')
  t.equal(leaderOf({ median: 1.3, lowest: 1.1, highest: 1.4 }, false), 'second')
  t.equal(leaderOf({ median: 0.5, lowest: 0.4, highest: 0.9 }, false), 'first')
  t.equal(leaderOf({ median: 1.3, lowest: 0.99, highest: 1.4 }, true), 'level')
  t.equal(leaderOf({ median: 1.03, lowest: 1.01, highest: 1.04 }, true), 'level')
  t.end()
})

t.test('a run is not published if it was disturbed, cold, short or out of records', t => {
  const five = [1, 1, 1, 1, 1]
  const good = { name: 'fetch', isCold: false, load: QUIET, results: [result(five)] }
  const problems = (change: object) => publishProblems({ ...good, ...change }).join()
  t.equal(problems({}), '')
  t.match(problems({ load: { ...QUIET, othersShare: 0.2 } }), /other processes used 20.0 %/)
  t.match(problems({ load: { ...QUIET, stealShare: 0.1 } }), /steal time was 10.0 %/)
  t.match(problems({ load: null }), /unknown/)
  t.match(problems({ results: [] }), /no broker/)
  t.match(problems({ results: [result(five, 29.9)] }), /kafka was warmed up for 29 s/)
  t.equal(problems({ results: [result(five, 0)], isCold: true }), '')
  t.match(problems({ results: [result([1, 1, 1, 1])] }), /4 of at least 5 rounds/)
  const rounds = [...five.map(round), { ...round(1), hasRunOut: true }]
  t.match(problems({ results: [benchResult('weir', SCENARIO, rounds, 30)] }), /ran out of records/)
  t.end()
})

t.test('the load of the machine leaves out the brokers and the threads of the kernel', t => {
  const row = (pid: number, parentPid: number, name: string, ownTicks: number) => {
    return { pid, parentPid, name, ownTicks, childTicks: 0 }
  }
  const processes = [
    { ...row(1, 0, 'init', 1), childTicks: 20 },
    row(2, 0, 'kthreadd', 1_000),
    row(3, 2, 'kworker', 1_000),
    row(10, 1, 'node', 1_000),
    row(11, 10, 'java', 1_000),
    row(12, 11, 'helper', 1_000),
    row(20, 1, 'compiler', 300),
  ]
  t.equal(ticksOfOthers(processes, 10), 321)
  const before = { cores: 2, total: 1_000, steal: 5, others: 100 }
  const after = { cores: 2, total: 1_200, steal: 15, others: 150 }
  t.same(machineLoad(before, after), { othersShare: 0.5, stealShare: 0.05 })
  t.end()
})

t.test('the CPU time of a child that has ended is read from /proc', t => {
  if (sampleMachine() === null) return t.end()
  const before = readProcessTimes(process.pid)!
  spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 100_000);'])
  const after = readProcessTimes(process.pid)!
  t.equal(after.parentPid, process.ppid)
  t.ok(after.childTicks > before.childTicks)
  return t.end()
})
