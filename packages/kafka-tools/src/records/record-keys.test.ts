import t from 'tap'
import { ParsedOptions } from '../parsing/option-parser.ts'
import { recordKeys, seededNumbers } from './record-keys.ts'

function keys(distribution: string, range: string, seed = 0): (string | null)[] {
  const options = new ParsedOptions(
    new Map([
      ['key-distribution', [distribution]],
      ['record-key-range', [range]],
    ]),
  )
  const keyOf = recordKeys(options, seededNumbers(seed))
  return Array.from({ length: 100 }, (_, index) => keyOf(index))
}

t.test('keys go round the range, or are the same random ones for the same seed', t => {
  t.same(keys('range', '3').slice(0, 4), ['0', '1', '2', '0'])
  const random = keys('random', '5')
  t.same([...new Set(random)].sort(), ['0', '1', '2', '3', '4'])
  t.same(keys('random', '5'), random)
  t.notSame(keys('random', '5', 1), random)
  t.end()
})

t.test('a range and its distribution need each other', t => {
  t.throws(() => keys('none', '3'), { message: /must be 'range' or 'random'/ })
  t.throws(() => keys('range', '0'), { message: /greater than zero/ })
  t.throws(() => keys('odd', '3'), { message: /invalid choice: 'odd'/ })
  t.equal(recordKeys(new ParsedOptions(new Map()), seededNumbers(0))(7), null)
  t.end()
})
