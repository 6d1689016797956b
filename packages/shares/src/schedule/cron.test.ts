import { SimRandom } from '@weir/core/sim'
import t from 'tap'
import { HOUR_MS, MINUTE_MS, parseIsoTime } from './civil-time.ts'
import { Cron } from './cron.ts'
import { recordTimeOf } from './record-time.ts'
import { TimeZone } from './time-zone.ts'

const at = (text: string) => parseIsoTime(`${text}Z`) ?? Number.NaN

t.test('clock changes are handled as in the cron of Debian', async t => {
  // Berlin sets its clocks back on 2027-10-31 and forward on 2027-03-28, both at 01:00 UTC.
  const cases: readonly (readonly [text: string, from: string, next: string, zone?: string])[] = [
    ['* * * * *', '2027-10-31T00:59', '2027-10-31T01:00'],
    ['* * * * *', '2027-10-31T01:10', '2027-10-31T01:11'],
    ['0 * * * *', '2027-10-31T00:00', '2027-10-31T01:00'],
    ['*/20 2 * * *', '2027-10-31T00:40', '2027-10-31T01:00'],
    ['30 2 * * *', '2027-10-30T12:00', '2027-10-31T00:30'],
    ['30 2 * * *', '2027-10-31T00:30', '2027-11-01T01:30'],
    ['30 2 * * *', '2027-10-31T01:10', '2027-11-01T01:30'],
    ['0 3 * * *', '2027-10-31T00:30', '2027-10-31T02:00'],
    ['30 2 * * *', '2027-03-28T00:59', '2027-03-28T01:00'],
    ['30 2 * * *', '2027-03-28T01:00', '2027-03-29T00:30'],
    ['30 2 28 3 *', '2026-07-01T00:00', '2027-03-28T01:00'],
    ['30 * * * *', '2027-03-28T00:30', '2027-03-28T01:30'],
    ['*/20 2 * * *', '2027-03-28T00:00', '2027-03-29T00:00'],
    ['0 0 29 2 */7', '2033-01-01T00:00', '2060-02-28T23:00'],
    ['0 9 * * *', '2027-01-01T00:00', '2027-01-01T03:30', '+05:30'],
    ['0 9 * * *', '2027-01-01T00:00', '2027-01-01T14:00', 'US/Eastern'],
  ]
  for (const [text, from, next, zone = 'Europe/Berlin'] of cases) {
    const cron = Cron.parse(text, TimeZone.named(zone) ?? TimeZone.utc)
    t.equal(cron?.nextAfter(at(from)), at(next), `${text} after ${from}`)
  }
})

t.test('an expression with * for the minute comes whenever the clock shows its hour', async t => {
  const random = new SimRandom(1)
  const changes = [
    ['Australia/Lord_Howe', '2027-04-03T15:00'],
    ['Australia/Lord_Howe', '2027-10-02T15:30'],
    ['America/Havana', '2027-11-07T05:00'],
    ['America/St_Johns', '2027-03-14T05:30'],
  ] as const
  for (const [timeZone, change] of changes) {
    const clock = new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'short' })
    for (let hour = 0; hour < 4; hour++) {
      const cron = Cron.parse(`*/20 ${hour} * * *`, TimeZone.named(timeZone) ?? TimeZone.utc)
      for (let round = 0; round < 5; round++) {
        const fromMs = at(change) - 2 * HOUR_MS + random.below(24) * 10 * MINUTE_MS
        let ms = fromMs + 10 * MINUTE_MS
        while (!new RegExp(`^0${hour}:[024]0`).test(clock.format(ms))) ms += 10 * MINUTE_MS
        t.equal(cron?.nextAfter(fromMs), ms)
      }
    }
  }
})

t.test('records share zones and expressions, and their check needs no formatter', async t => {
  const made = t.capture(Intl, 'DateTimeFormat' as never)
  const timeOf = (cron: string, zone: string) => {
    const headers = [
      { key: 'weir-cron', value: Buffer.from(cron) },
      { key: 'weir-time-zone', value: Buffer.from(zone) },
    ]
    const time = recordTimeOf(headers, 0)
    return time.kind === 'cron' ? time.cron : null
  }
  const zones = Intl.supportedValuesOf('timeZone')
  t.ok(zones.every((zone, index) => timeOf(`${index % 60} 9 * * *`, zone) !== null))
  t.equal(timeOf('0 0 31 2,4 *', 'Asia/Tokyo'), null)
  t.equal(timeOf('0 9 * * *', 'Asia/Tokyo'), timeOf('0 9 * * *', 'asia/TOKYO'))
  t.equal(made().length, 0)
})
