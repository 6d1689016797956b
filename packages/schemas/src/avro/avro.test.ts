import t from 'tap'
import { SchemaError } from '../errors.ts'
import { parseSchema } from '../schema.ts'

const parse = (schema: unknown) =>
  parseSchema('AVRO', typeof schema === 'string' ? schema : JSON.stringify(schema))
const record = (fields: unknown[], more = {}) => ({ type: 'record', name: 'r', fields, ...more })
const field = (type: unknown, more = {}) => ({ name: 'f', type, ...more })

t.test(
  'the text is the one of Java: order of members, names, nothing that goes without saying',
  async t => {
    const cases: [unknown, string][] = [
      ['string', '"string"'],
      [{ type: 'string' }, '"string"'],
      [
        record([{ type: { type: 'int' }, name: 'f', order: 'ascending' }], { name: 'a.b.r' }),
        '{"type":"record","name":"r","namespace":"a.b","fields":[{"name":"f","type":"int"}]}',
      ],
      [
        record([field(['null', 'r'], { default: null })], { namespace: 'x', aliases: ['old'] }),
        '{"type":"record","name":"r","namespace":"x","fields":[{"name":"f","type":["null","r"],"default":null}],"aliases":["old"]}',
      ],
      [
        { symbols: ['A'], type: 'enum', name: 'e', default: 'A', doc: 'ä', x: 1 },
        '{"type":"enum","name":"e","doc":"ä","symbols":["A"],"default":"A","x":1}',
      ],
      [{ size: 2, type: 'fixed', name: 'h' }, '{"type":"fixed","name":"h","size":2}'],
    ]
    for (const [schema, text] of cases) t.equal(parse(schema).text, text)
    t.equal(
      parse('{"type":"map","values":"int","n":1.0}').text,
      '{"type":"map","values":"int","n":1.0}',
    )
  },
)

t.test('null in the default of a record is a value of its own', async t => {
  const inner = (type: unknown) => record([{ name: 'a', type }], { name: 'inner' })
  const schema = (type: unknown) => record([field(inner(type), { default: { a: null } })])
  t.match(parse(schema(['null', 'int'])).text, '"default":{"a":null}')
  t.throws(() => parse(schema('int')), /default of r\.f/)
})

t.test('a type that comes again is only named, in full where the namespace differs', async t => {
  const inner = { type: 'fixed', name: 'h', namespace: 'y', size: 1 }
  const { text } = parse(
    record(
      [
        { name: 'a', type: inner },
        { name: 'b', type: 'y.h' },
      ],
      { namespace: 'x' },
    ),
  )
  t.match(text, '{"name":"b","type":"y.h"}')
})

t.test('what Java refuses is refused, with a reason', async t => {
  const cases: [unknown, RegExp][] = [
    ['{"type":', /unexpected the end at line 1, column 9/],
    [{ type: 'strin' }, /unknown type 'strin'/],
    [record([field('int'), field('int')]), /'f' twice/],
    [record([field('int', { default: 'x' })]), /default of r\.f is not of type int/],
    [record([field('int', { default: 2 ** 31 })]), /default of r\.f/],
    [record([field(['int', 'int'])]), /'int' twice/],
    [record([field([['int']])]), /directly contain another union/],
    [{ type: 'enum', name: 'e', symbols: ['a b'] }, /symbol 'a b'/],
    [{ type: 'enum', name: 'e', symbols: ['A'], default: 'B' }, /not one of its symbols/],
    [{ type: 'fixed', name: 'h', size: -1 }, /no valid size/],
    [{ type: 'record', name: '1r', fields: [] }, /not a valid name/],
    [{ type: 'array' }, /without 'items'/],
  ]
  for (const [schema, reason] of cases) t.throws(() => parse(schema), reason)
  t.throws(() => parse(`${'['.repeat(1_000)}`), SchemaError)
})

t.test('a reader takes what the writer has, and says what it misses', async t => {
  const cases: { why: string; reader: unknown; writer: unknown; reason: RegExp | null }[] = [
    { why: 'promotion', reader: 'double', writer: 'int', reason: null },
    {
      why: 'no narrowing',
      reader: 'int',
      writer: 'double',
      reason: /double cannot be read as int/,
    },
    {
      why: 'new field without default',
      reader: record([field('int')]),
      writer: record([]),
      reason: /'f' of 'r' is not in the data and has no default/,
    },
    {
      why: 'alias of a field',
      reader: record([{ name: 'g', type: 'int', aliases: ['f'] }]),
      writer: record([field('int')]),
      reason: null,
    },
    {
      why: 'a symbol that is gone',
      reader: { type: 'enum', name: 'e', symbols: ['A'] },
      writer: { type: 'enum', name: 'e', symbols: ['A', 'B'] },
      reason: /lacks B and has no default/,
    },
    { why: 'branch', reader: ['null', 'long'], writer: 'int', reason: null },
    { why: 'lost branch', reader: 'int', writer: ['null', 'int'], reason: /null cannot be read/ },
  ]
  for (const { why, reader, writer, reason } of cases) {
    const [first] = parse(reader).incompatibilities(parse(writer))
    if (reason === null) t.equal(first, undefined, why)
    else t.match(first?.message, reason, why)
  }
})

t.test('types that contain themselves through unions end, and are told apart', async t => {
  const list = (value: string) => record([field(['null', 'r']), { name: 'v', type: value }])
  t.same(parse(list('long')).incompatibilities(parse(list('int'))), [])
  t.ok(parse(list('int')).incompatibilities(parse(list('long'))).length > 0)
})

t.test('a schema whose types double at each level is compared in no time', async t => {
  let type: unknown = 'int'
  for (let depth = 0; depth < 40; depth++) {
    const name = `r${depth}`
    const next = {
      type: 'record',
      name,
      fields: [
        { name: 'a', type: ['null', type] },
        { name: 'b', type: ['null', depth === 0 ? 'int' : `r${depth - 1}`] },
      ],
    }
    type = next
  }
  t.same(parse(type).incompatibilities(parse(type)), [])
})
