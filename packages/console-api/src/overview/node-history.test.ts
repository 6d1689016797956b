import type { Services } from '@weir/broker/inspect'
import { ManualClock } from '@weir/core/memory'
import t from 'tap'
import { NodeHistory } from './node-history.ts'

const HOUR_MS = 3_600_000

function start() {
  const clock = new ManualClock({ startMs: 0, soon: fn => fn() })
  const counts = { receivedBytes: 0, sentBytes: 0 }
  const active = new Set([1, 2])
  const history = new NodeHistory({
    env: { clock },
    replicaManager: { traffic: { all: () => [['orders', counts]] } },
    metadata: {
      brokers: new Map([
        [1, {}],
        [2, {}],
      ]),
      isActive: (id: number) => active.has(id),
    },
  } as unknown as Services)
  const run = (seconds: number, bytesPerSecond: number) => {
    for (let second = 0; second < seconds; second++) {
      counts.receivedBytes += bytesPerSecond
      const untilMs = clock.monotonicMs() + 1_000
      while (!clock.step(untilMs));
    }
  }
  return { history, run, counts, active }
}

t.test('the history has the rates that occurred, and a fixed size', async t => {
  const { history, run } = start()
  t.equal(history.topics(), null, 'no rate is claimed before the first sample')
  run(26 * 3_600, 100)
  run(60, 700)
  t.same(history.topics(), [{ name: 'orders', bytesInPerSecond: 700, bytesOutPerSecond: 0 }])
  const rates = history.throughput(120_000).map(([, received]) => received)
  t.same(rates, [...Array(12).fill(100), ...Array(12).fill(700)])
  t.equal(history.throughput(HOUR_MS).length, 720)
  t.equal(history.throughput(1_000 * HOUR_MS).length, 720)
})

t.test('a topic that is created again does not make the rate negative', async t => {
  const { history, run, counts } = start()
  run(10, 500)
  counts.receivedBytes = 0
  run(5, 10)
  t.same(history.throughput(HOUR_MS).at(-1), [10_000, 10, 0])
})

t.test('a broker keeps the time at which it was last active', async t => {
  const { history, run, active } = start()
  run(20, 0)
  active.delete(2)
  run(100, 0)
  t.same(
    [...history.lastActiveMs],
    [
      [1, 120_000],
      [2, 20_000],
    ],
  )
})
