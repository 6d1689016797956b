import t from 'tap'
import { plainValue } from './setting-units.ts'

t.test('durations and sizes become the numbers that Kafka takes', async t => {
  const cases = [
    ['retention.ms', '11h', '39600000'],
    ['retention.ms', ' 7 Days ', '604800000'],
    ['retention.ms', '1h 30m', '5400000'],
    ['retention.ms', '1.5s', '1500'],
    ['retention.ms', '86,400,000', '86400000'],
    ['retention.ms', 'forever', '-1'],
    ['retention.ms', '9223372036854775807', '9223372036854775807'],
    ['retention.bytes', '500 MB', '500000000'],
    ['retention.bytes', '2GiB', '2147483648'],
    ['cleanup.policy', '11h', '11h'],
  ] as const
  for (const [name, given, wanted] of cases) t.equal(plainValue(name, given), wanted, given)
})

t.test('a value that could mean something else is refused', async t => {
  for (const given of ['', '1 month', '-5h', '1,5h', '1h30', '5 GB', '99999999999999 days']) {
    t.throws(() => plainValue('retention.ms', given), /retention.ms must be a duration/, given)
  }
})
