import { ManualClock } from '@weir/core/memory'
import t from 'tap'
import type { ApiCall } from './api-call.ts'
import { streamEvents } from './events.ts'

/** Lets everything run that waits for no timer. */
const settle = () => new Promise(resolve => setImmediate(resolve))

t.test('events come once a second at most, and no timer outlives their page', async t => {
  const clock = new ManualClock({ startMs: 0, soon: fn => fn() })
  const left = new AbortController()
  const totals = { calls: 0, bytes: 0 }
  const query = new Map([['of', 'topics']])
  const services = { env: { clock, log: null } }
  const user = { isCurrent: () => true }
  const parts = {
    query,
    services,
    user,
    signal: left.signal,
    holdMemory: async () => undefined,
  }
  const call: ApiCall = { ...parts, asking: () => call } as unknown as ApiCall
  let looks = 0
  const route = async () => {
    looks++
    return { status: 200, contentType: 'application/json', body: '', value: { records: looks } }
  }
  const { body } = await streamEvents(call, route, totals)
  const told: string[] = []
  const page = (async () => {
    for await (const event of body as AsyncIterable<string>) told.push(event.trim())
  })()
  await settle()
  t.same(told, ['retry: 1000', 'data: {"topics":[{"records":1}]}'])
  t.equal(totals.calls, 1)
  for (let seconds = 0; seconds < 10; seconds++) {
    while (!clock.step((seconds + 1) * 1_000)) await settle()
    await settle()
  }
  t.ok(looks > 5 && looks <= 10, `${looks} looks in 10 s`)
  t.ok(told.includes('data: {"topics":{"records":[2]}}'))
  t.ok(told.includes('data: {}'), 'a sign of life')
  left.abort()
  await page
  t.equal(clock.nextTimerMs(), Number.POSITIVE_INFINITY)
  t.same(totals, { calls: 0, bytes: 0 })
})
