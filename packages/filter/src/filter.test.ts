import { buildRecordBatch, type NewRecord } from '@weir/protocol'
import t from 'tap'
import { FilterError, literalsOf, parseFilter } from './filter.ts'
import { valuesAt } from './json-values.ts'
import { maskRecord } from './mask.ts'
import { matches } from './match.ts'

const record = (value: string | null, key = 'order-1', headers: Record<string, string> = {}) => ({
  offset: 0,
  timestamp: 0,
  key: Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
  headers: Object.entries(headers).map(([name, each]) => ({ key: name, value: Buffer.from(each) })),
})

const ORDER =
  '{"id":9007199254740993,"status":"failed","who":{"name":"Gö"},"items":[{"sku":"a"},{"sku":"b"}],"note":null}'

const cases: [filter: string, value: string | null, isMatch: boolean][] = [
  ['', ORDER, true],
  ['failed', ORDER, true],
  ['"card declined"', ORDER, false],
  ['order-1 failed', ORDER, true],
  ['failed or paid', ORDER, true],
  ['not failed', ORDER, false],
  ['value.status = "failed"', ORDER, true],
  ['value.status = failed and value.who.name = Gö', ORDER, true],
  ['value.who.name ~ ö', ORDER, true],
  ['value.id = 9007199254740993', ORDER, true],
  ['value.id = 9007199254740992', ORDER, false],
  ['value.id > 9007199254740992', ORDER, true],
  ['value.items.sku = b', ORDER, true],
  ['value.items.0.sku = b', ORDER, false],
  ['value.note = null', ORDER, true],
  ['value.note = "null"', ORDER, false],
  ['value = null', null, true],
  ['value = null', 'null', false],
  ['key = order-1', ORDER, true],
  ['header.source = shop', ORDER, true],
  ['header.source != shop', ORDER, false],
  ['(failed or paid) and not value.items.sku = c', ORDER, true],
  ['value.status = failed', 'no JSON {"status', false],
  ['value.status = failed', `\0\0\0\0\x01${ORDER}`, true],
]

t.test('a filter says what matches, and its literals occur in all of that', async t => {
  for (const [text, value, isMatch] of cases) {
    const filter = parseFilter(text)
    const subject = record(value, 'order-1', { source: 'shop' })
    t.equal(matches(filter, subject), isMatch, text)
    const literals = literalsOf(filter)
    if (!isMatch || literals === null) continue
    const bytes = buildRecordBatch([subject as NewRecord])
    t.ok(
      literals.some(literal => bytes.includes(literal)),
      `${text}: ${literals.join()}`,
    )
  }
})

t.test('a text with quotes is no number', async t => {
  const has = (filter: string, key: string) => matches(parseFilter(filter), record('{}', key))
  t.same(
    [has('key = 7', '007'), has('key = "7"', '007'), has('key = "007"', '007')],
    [true, false, true],
  )
  const isIn = (filter: string, value: string) => matches(parseFilter(filter), record(value))
  t.ok(isIn('value.n > 9', '{"n":"10"}'))
  t.notOk(isIn('value.n = "10.0"', '{"n":"10"}'))
})

t.test('what is no filter is told in a sentence', async t => {
  for (const [text, message] of [
    ['status = 5', /use key, value\.status or header\.status/],
    ['"open', /quote is missing/],
    ['(a', /is incomplete/],
    ['a)', /unexpected/],
    ['value.a =', /is incomplete/],
    ['= 5', /field is missing/],
  ] as const) {
    t.throws(() => parseFilter(text), message)
    t.throws(() => parseFilter(text), FilterError)
  }
})

t.test('values are found where they stand, and nonsense ends the search', async t => {
  const found = (text: string, ...path: string[]) =>
    [...valuesAt(text, path)].map(({ from, to }) => text.slice(from, to))
  t.same(found('{"a":{"b":[1,{"c":"x\\"y"}]},"a":2}', 'a'), ['{"b":[1,{"c":"x\\"y"}]}', '2'])
  t.same(found('{"a":{"b":[1,{"c":"x\\"y"}]}}', 'a', 'b', 'c'), ['"x\\"y"'])
  t.same(found('[{"a":1},{"a":2}]', 'a'), ['1', '2'])
  t.same(found('{"a" "b"}', 'b'), [])
  t.same(found('['.repeat(100_000), 'a'), [])
})

t.test('what is masked is not shown, and not found', async t => {
  const stored = record('{"a":{"card":[1,2],"n":1},"card":"x"}', '{"card":7}', { token: 'secret' })
  const masked = maskRecord(stored, ['*.card', 'header.token', 'a.n'])
  t.equal(String(masked.value), '{"a":{"card":"•••","n":"•••"},"card":"•••"}')
  t.equal(String(masked.key), '{"card":"•••"}')
  t.notOk(matches(parseFilter('secret'), masked))
  t.equal(String(maskRecord(stored, ['card']).value), '{"a":{"card":[1,2],"n":1},"card":"•••"}')
  const written = record('\0\0\0\0\x01{"card":1}', '\0\0\0\0\x01\x084711')
  const hidden = maskRecord(written, ['*.card'])
  t.equal(String(hidden.value), '\0\0\0\0\x01{"card":"•••"}', 'JSON behind the id of its schema')
  t.equal(String(hidden.key), '•••', 'Avro')
})
