// Scheduled records, cron, cancellations and leaders that come and go: each record moves once, never early.

import { SimRandom } from '@weir/core/sim'
import {
  batchPayload,
  buildRecordBatch,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  RecordWalker,
} from '@weir/protocol'
import t from 'tap'
import { parseIsoTime } from './civil-time.ts'
import { Cron } from './cron.ts'
import { plainTimeOf, recordTimeOf } from './record-time.ts'
import { lowestRefused, type RefusedRecords, withRefused } from './refused-records.ts'
import { Schedule, type ScheduledRecord, type ScheduleProgress } from './schedule.ts'
import { TimeZone } from './time-zone.ts'

const SEEDS = 300
const STEPS = 120

type Entry = ScheduledRecord | { readonly progress: ScheduleProgress; readonly moved: number[] }

function loaded(log: readonly Entry[]): Schedule {
  const schedule = new Schedule()
  for (const [offset, entry] of log.entries()) {
    if ('progress' in entry) schedule.replay(entry.progress)
    else schedule.add(entry)
    schedule.readTo(offset + 1)
  }
  return schedule
}

/** The log of one partition, its leader, and what has arrived. */
function runSeed(seed: number): void {
  const random = new SimRandom(seed)
  const log: Entry[] = []
  const arrived = new Map<number, number>()
  let schedule = new Schedule()
  let readOffset = 0
  let nowMs = 1000
  let isOpen = true
  const read = () => {
    for (; readOffset < log.length; readOffset++) {
      const entry = log[readOffset]
      if (entry !== undefined && !('progress' in entry)) schedule.add(entry)
      schedule.readTo(readOffset + 1)
    }
  }
  const move = (maxCount: number) => {
    read()
    const taken = schedule.take(nowMs, maxCount)
    // Now and then the batch is full before all are in it.
    const count = random.below(4) === 0 ? random.below(taken.length + 1) : taken.length
    const moved = taken.slice(0, count)
    const progress = schedule.settle(count, nowMs)
    if (moved.length === 0) return
    // More records arrive before the leader's own is in the log.
    if (isOpen && random.below(3) === 0) produce()
    log.push({ progress, moved })
    for (const offset of moved) {
      const entry = log[offset]
      if (entry === undefined || 'progress' in entry) throw new Error(`${offset} is no record`)
      if (entry.dueMs > nowMs) throw new Error(`${offset} comes early`)
      if (arrived.has(offset)) throw new Error(`${offset} comes twice`)
      arrived.set(offset, nowMs)
    }
  }
  const produce = () => {
    // Some are due in the past, some clocks are behind.
    const dueMs = nowMs + random.below(400) - 150
    log.push({ offset: log.length, key: null, isCancellation: false, dueMs, cron: null })
  }
  for (let step = 0; step < STEPS; step++) {
    const kind = random.below(10)
    if (kind < 4) produce()
    else if (kind < 7) move(1 + random.below(6))
    else if (kind < 9) nowMs += random.below(60)
    else {
      schedule = loaded(log)
      readOffset = log.length
      if (random.below(3) === 0) nowMs -= Math.min(30, random.below(60))
    }
  }
  nowMs += 1000
  isOpen = false
  for (let round = 0; round < STEPS; round++) move(10)
  const missing = log.findIndex((entry, offset) => !('progress' in entry) && !arrived.has(offset))
  if (missing >= 0) throw new Error(`${missing} never comes`)
}

t.test('each record moves once and never early, whoever leads', async t => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      runSeed(seed)
    } catch (error) {
      t.fail(`seed ${seed}: ${String(error)}`)
      return
    }
  }
  t.pass(`${SEEDS} seeds`)
})

t.test(
  'a newer record of a key takes the place of one that waits, a tombstone cancels it',
  async t => {
    const schedule = new Schedule()
    const record = { key: 'k', isCancellation: false, dueMs: 50, cron: null }
    schedule.add({ ...record, offset: 0 })
    schedule.add({ ...record, offset: 1, dueMs: 10 })
    t.same([schedule.isReplaced(0), schedule.isReplaced(1)], [true, false])
    schedule.add({ ...record, offset: 2, isCancellation: true })
    t.equal(schedule.isReplaced(1), true)
    t.equal(schedule.size, 0, 'nothing waits')
  },
)

t.test('a repeated record comes once for all the times that were missed', async t => {
  const schedule = new Schedule()
  const cron = Cron.parse('* * * * *')
  schedule.add({ offset: 0, key: 'k', isCancellation: false, dueMs: 60_000, cron })
  t.same(schedule.take(600_500, 10), [0])
  const progress = schedule.settle(1, 600_500)
  t.equal(schedule.nextDueMs, 660_000)
  const next = new Schedule()
  next.add({ offset: 0, key: 'k', isCancellation: false, dueMs: 60_000, cron })
  next.replay(progress)
  t.equal(next.nextDueMs, 660_000, 'the next leader knows it')
})

t.test('cron expressions', async t => {
  const at = (text: string) => parseIsoTime(text) ?? Number.NaN
  const from = at('2026-03-27T10:07:30Z')
  const cases: readonly (readonly [string, string | null, string?])[] = [
    ['* * * * *', '2026-03-27T10:08Z'],
    ['*/15 * * * *', '2026-03-27T10:15Z'],
    ['0 9 * * mon-fri', '2026-03-30T09:00Z'],
    ['30 8,18 1 * *', '2026-04-01T08:30Z'],
    ['0 0 13 * fri', '2026-04-03T00:00Z'],
    ['0 0 29 2 *', '2028-02-29T00:00Z'],
    ['0 0 30 2 *', null],
    ['0 9 * * 7', '2026-03-29T07:00Z', 'Europe/Berlin'],
    ['30 2 * * *', '2026-03-28T01:30Z', 'Europe/Berlin'],
    ['0 12 * jan-mar/2 *', '2026-03-27T12:00Z'],
  ]
  for (const [text, expected, zone] of cases) {
    const cron = Cron.parse(text, (zone && TimeZone.named(zone)) || TimeZone.utc)
    t.equal(cron?.nextAfter(from), expected === null ? null : at(expected), text)
  }
  for (const text of ['', '* * * *', '60 * * * *', '5-1 * * * *', 'x * * * *', '*/0 * * * *']) {
    t.equal(Cron.parse(text), null, `'${text}'`)
  }
  const night = Cron.parse('30 2 * * *', TimeZone.named('Europe/Berlin') ?? TimeZone.utc)
  t.equal(
    night?.nextAfter(at('2026-03-28T12:00Z')),
    at('2026-03-29T01:00Z'),
    'a time that is skipped',
  )
})

t.test('headers tell the time, or what is wrong with them', async t => {
  const timeOf = (headers: Record<string, string>) =>
    recordTimeOf(
      Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(value) })),
      1000,
    )
  t.match(timeOf({}), { kind: 'once', dueMs: 1000 })
  t.match(timeOf({ 'weir-delay-ms': '250' }), { dueMs: 1250 })
  t.match(timeOf({ 'weir-deliver-at': '5000' }), { dueMs: 5000 })
  t.match(timeOf({ 'weir-deliver-at': '1970-01-01T02:00:05.25+02:00' }), { dueMs: 5250 })
  t.match(timeOf({ 'weir-deliver-at': 'Friday' }), {
    kind: 'invalid',
    message: /'Friday' is neither/,
  })
  t.match(timeOf({ 'weir-deliver-at': '2026-02-30T00:00Z' }), { kind: 'invalid' })
  t.match(timeOf({ 'weir-deliver-at': '2026-02-20T00:00' }), { kind: 'invalid' })
  t.match(timeOf({ 'weir-delay-ms': '-1' }), { message: /'-1' is not a number of milliseconds/ })
  t.match(timeOf({ 'weir-cron': '0 0 30 2 *' }), { message: /that matches any time/ })
  t.match(timeOf({ 'weir-cron': '* * * * *', 'weir-time-zone': 'Mars' }), { message: /'Mars'/ })
  t.match(timeOf({ 'weir-delay-ms': '1', 'weir-cron': '* * * * *' }), {
    message: /cannot be used together/,
  })
})

t.test('the time of plain records is read from their bytes, and is the same', async t => {
  const at = (value: string) => [{ key: 'weir-deliver-at', value }]
  const cases: [headers: { key: string; value: string }[], dueMs: number | null][] = [
    [at('1798200000000'), 1_798_200_000_000],
    [at('7'), 7],
    [at('1970-01-01T00:00Z'), null],
    [at(''), null],
    [at('1'.repeat(16)), null],
    [[{ key: 'weir-deliver-in', value: '7' }], null],
    [[...at('7'), { key: 'other', value: '' }], null],
    [[], null],
  ]
  for (const [headers, dueMs] of cases) {
    const batch = buildRecordBatch([{ timestamp: 0, key: 'k', value: 'v', headers }])
    const payload = batchPayload(batch, 0, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
    const walker = new RecordWalker()
    walker.reset(payload, 0, payload.length)
    walker.next()
    t.equal(plainTimeOf(payload, walker), dueMs, JSON.stringify(headers))
    if (dueMs !== null) t.match(recordTimeOf(walker.headers(), 0), { kind: 'once', dueMs })
  }
})

t.test('refused records are kept for a week, and not for two', async t => {
  const dayMs = 24 * 60 * 60 * 1000
  let refused: readonly RefusedRecords[] = []
  for (let day = 0; day < 40; day++) refused = withRefused(refused, day, day * dayMs)
  t.equal(refused.length, 2)
  const lowest = lowestRefused(refused, 39 * dayMs)
  t.ok(lowest <= 39 - 7 && lowest >= 39 - 14, `day ${lowest}`)
  t.equal(lowestRefused(refused, 60 * dayMs), Number.POSITIVE_INFINITY)
})

t.test('records that were moved or replaced are neither counted nor kept', async t => {
  const schedule = new Schedule()
  const record = { key: 'k', isCancellation: false, dueMs: 50, cron: null }
  schedule.add({ ...record, offset: 0 })
  schedule.replay({ dueMs: 60, offset: 0, endOffset: 1 })
  for (let offset = 2; offset < 10_000; offset++) {
    schedule.add({ ...record, offset, key: `k${offset % 3 || ''}`, dueMs: 20_000 - offset })
  }
  t.equal(schedule.size, 3)
  t.ok(schedule.lowestOffset > 8000, 'the log can be trimmed')
  const taken = schedule.take(20_000, 10_000)
  t.same(
    taken.filter(offset => !schedule.isReplaced(offset)),
    [9999, 9998, 9997],
  )
  schedule.settle(taken.length, 20_000)
  t.equal(schedule.size, 0)
})
