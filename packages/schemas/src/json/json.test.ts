import t from 'tap'
import { parseSchema } from '../schema.ts'
import { parseJson } from './json-text.ts'

const parse = (schema: unknown, references: { name: string; text: string }[] = []) =>
  parseSchema('JSON', typeof schema === 'string' ? schema : JSON.stringify(schema), references)
const reasons = (reader: unknown, writer: unknown, options = {}) =>
  parse(reader)
    .incompatibilities(parse(writer), options)
    .map(({ message }) => message)
const open = (properties: object) => ({ type: 'object', properties })
const closed = (properties: object) => ({ ...open(properties), additionalProperties: false })

t.test(
  'members keep their order and numbers their text; the normal form sorts members',
  async t => {
    const schema = parse('{"title": "a", "10": 1.0, "2": 12345678901234567890}')
    t.equal(schema.text, '{"title":"a","10":1.0,"2":12345678901234567890}')
    t.equal(schema.normalText, '{"10":1.0,"2":12345678901234567890,"title":"a"}')
  },
)

t.test(
  'a keyword with a value of the wrong kind, and an unknown reference, are refused',
  async t => {
    t.throws(() => parse({ type: 'text' }), /'type' of the schema is not one of/)
    t.throws(() => parse(open({ a: { minLength: -1 } })), /'minLength' of \/properties\/a/)
    t.throws(() => parse({ required: 'a' }), /not a list of names/)
    t.throws(() => parse({ $ref: '#/$defs/a' }), /unresolved reference '#\/\$defs\/a'/)
    t.throws(() => parse([]), /neither an object/)
  },
)

t.test('references lead to definitions, anchors and other documents', async t => {
  const inner = { $id: 'x.json', $defs: { a: { $anchor: 'here', type: 'integer' } } }
  const references = [{ name: 'x.json', text: JSON.stringify(inner) }]
  for (const $ref of ['x.json#/$defs/a', 'x.json#here']) {
    const schema = parse(open({ a: { $ref } }), references)
    t.same(schema.incompatibilities(parse(closed({ a: { type: 'integer' } }))), [])
    t.ok(schema.incompatibilities(parse(closed({ a: { type: 'string' } }))).length > 0)
  }
})

t.test('a new property is taken only where nothing could have been there before', async t => {
  t.match(reasons(open({ a: { type: 'string' } }), open({})), [/schema is open/])
  t.same(reasons(closed({ a: { type: 'string' } }), closed({})), [])
  t.match(reasons(closed({}), closed({ a: {} })), [/allows none/])
})

t.test('leniently, an open object may get properties and be closed', async t => {
  const lenient = { isLenient: true }
  const text = { type: 'string' }
  const within = (inner: object) => open({ list: { type: 'array', items: inner } })
  t.same(reasons(within(open({ a: text, b: text })), within(open({ a: text })), lenient), [])
  t.same(reasons(closed({ a: text }), open({ a: text }), lenient), [])
  t.match(reasons(open({ a: { type: 'integer' } }), open({ a: text }), lenient), [/type string/])
  t.match(reasons(closed({}), closed({ a: text }), lenient), [/allows none/])
  t.match(reasons({ ...open({ a: text }), required: ['a'] }, open({}), lenient), [/is required/])
})

t.test('each property that is not taken any more is named', async t => {
  t.equal(reasons(closed({}), closed({ a: {}, b: {} })).length, 2)
})

t.test('what stands beside a reference counts, unless the draft is an old one', async t => {
  const schema = (more: object, draft = 'https://json-schema.org/draft/2020-12/schema') => ({
    $schema: draft,
    ...closed({ a: { $ref: '#/$defs/a', title: 'A', ...more } }),
    $defs: { a: { type: 'string' } },
  })
  t.same(reasons(schema({}), schema({ maxLength: 3 })), [])
  t.match(reasons(schema({ maxLength: 3 }), schema({})), [/maxLength/])
  t.same(reasons(schema({ maxLength: 3 }), schema({ maxLength: 3 })), [])
  const old = 'http://json-schema.org/draft-07/schema#'
  t.same(reasons(schema({ maxLength: 3 }, old), schema({}, old)), [])
})

t.test('limits may be widened, not tightened', async t => {
  const widened: [object, object][] = [
    [{ maxLength: 2 }, { maxLength: 1 }],
    [{ minimum: 1 }, { exclusiveMinimum: 1 }],
    [{ minimum: 1, exclusiveMinimum: true }, { exclusiveMinimum: 2 }],
    [{ maximum: 2 }, { maximum: 1 }],
    [{ multipleOf: 0.1 }, { multipleOf: 0.3 }],
    [{ enum: ['a', { b: 1, c: 2 }] }, { const: { c: 2, b: 1 } }],
    [{ items: { type: 'number' } }, { items: { type: 'integer' } }],
    [{ anyOf: [{ type: 'string' }, { type: 'null' }] }, { type: 'null' }],
    [{ not: { type: 'null' } }, { not: { type: ['null', 'string'] } }],
    [{ maxLength: 2 }, { type: 'integer' }],
  ]
  for (const [wide, narrow] of widened) {
    t.same(reasons(wide, narrow), [], JSON.stringify(wide))
    if ('type' in narrow && narrow.type === 'integer') continue
    t.ok(reasons(narrow, wide).length > 0, JSON.stringify(narrow))
  }
})

t.test('a schema that contains itself is compared', async t => {
  const list = (type: string) => ({
    ...closed({ value: { type }, next: { $ref: '#' } }),
  })
  t.same(reasons(list('number'), list('integer')), [])
  t.ok(reasons(list('integer'), list('number')).length > 0)
})

t.test('an object that contains itself does not read a text in its own place', async t => {
  const tree = (next: object) => closed({ next })
  t.match(reasons(tree({ $ref: '#' }), tree({ type: 'string' })), [/type string is not accepted/])
})

t.test(
  'a schema with an $id is a document of its own, as in the manual of JSON Schema',
  async t => {
    const address = {
      $id: '/schemas/address',
      ...closed({ state: { $ref: '#/definitions/state' } }),
      definitions: { state: { enum: ['CA', 'NY'] } },
    }
    const customer = (work: string) => ({
      $schema: 'https://json-schema.org/draft/2020-12/schema',
      $id: 'https://example.com/schemas/customer',
      ...closed({ home: { $ref: '/schemas/address' }, work: { $ref: work } }),
      $defs: { address },
    })
    const schema = parse(customer('https://example.com/schemas/address'))
    const encode = (value: unknown) => schema.codec().encode(parseJson(JSON.stringify(value)))
    t.doesNotThrow(() => encode({ home: { state: 'CA' }, work: { state: 'NY' } }))
    t.throws(() => encode({ work: { state: 'XX' } }), /^work\/state: "XX" is not "CA" or "NY"/)
    t.same(schema.incompatibilities(parse(customer('address'))), [])
    t.throws(() => parse(customer('https://example.com/address')), /unresolved reference/)
  },
)

t.test('what a reference leads to is checked, wherever it stands', async t => {
  const schema = (a: object) => ({ $ref: '#/components/a', components: { a } })
  t.throws(() => parse(schema({ $ref: '#/components/b' })), /unresolved reference/)
  t.throws(() => parse(schema({ type: 'text' })), /'type' of .* is not one of/)
})

t.test('a text may begin with a byte-order mark, which is no part of it', async t => {
  t.equal(parse('\ufeff{"type": "string"}').text, '{"type":"string"}')
  t.equal(parseSchema('AVRO', '\ufeff"string"').text, '"string"')
})
