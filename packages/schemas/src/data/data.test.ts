// Data of records between JSON and bytes. The bytes are examples of the formats' own documentation, or
// were written by their Python libraries.

import t from 'tap'
import { parseJson, printJson } from '../json/json-text.ts'
import { parseSchema, type SchemaType } from '../schema.ts'

interface Case {
  readonly name: string
  readonly type: SchemaType
  readonly schema: unknown
  readonly json: unknown
  readonly hex: string
  /** What comes back, if it is not what was written. */
  readonly back?: unknown
}

const record = (...fields: object[]) => ({ type: 'record', name: 'R', namespace: 'n', fields })
const proto = (body: string) =>
  `syntax = "proto3"; import "google/protobuf/timestamp.proto"; ${body}`

const CASES: readonly Case[] = [
  {
    name: 'Avro: the record of the specification',
    type: 'AVRO',
    schema: record({ name: 'a', type: 'long' }, { name: 'b', type: 'string' }),
    json: { a: 27, b: 'foo' },
    hex: '3606666f6f',
  },
  {
    name: 'Avro: a union by its name, and null',
    type: 'AVRO',
    schema: { type: 'array', items: ['null', 'string'] },
    json: [null, { string: 'a' }],
    hex: '0400020261' + '00',
  },
  {
    name: 'Avro: a plain value of a union, and a default',
    type: 'AVRO',
    schema: record({ name: 'a', type: ['null', 'int'] }, { name: 'b', type: 'int', default: -1 }),
    json: { a: 1 },
    hex: '020201',
    back: { a: { int: 1 }, b: -1 },
  },
  {
    name: 'Avro: maps, enums, fixed, bytes and floats',
    type: 'AVRO',
    schema: record(
      { name: 'm', type: { type: 'map', values: 'float' } },
      { name: 'e', type: { type: 'enum', name: 'E', symbols: ['X', 'Y'] } },
      { name: 'f', type: { type: 'fixed', name: 'F', size: 2 } },
      { name: 'b', type: 'bytes' },
    ),
    json: { m: { k: 1.1 }, e: 'Y', f: '\u0001\u00ff', b: '\u0002' },
    hex: '02026bcdcc8c3f00' + '02' + '01ff' + '0202',
  },
  {
    name: 'Protobuf: the messages of the documentation',
    type: 'PROTOBUF',
    schema: proto('message T { int32 a = 1; string b = 2; repeated int32 f = 6; }'),
    json: { a: 150, b: 'testing', f: [3, 270, 86942] },
    hex: '00' + '089601' + '120774657374696e67' + '3206038e029ea705',
  },
  {
    name: 'Protobuf: maps, enums, 64 bits, times and names in the file',
    type: 'PROTOBUF',
    schema: proto(`enum E { ZERO = 0; ONE = 1; }
      message T { map<string, int64> big_map = 1; E e = 2; google.protobuf.Timestamp at = 3; }`),
    json: { big_map: { k: '-1' }, e: 'ONE', at: '2026-01-02T03:04:05.5Z' },
    hex: '000a0e0a016b10ffffffffffffffffff0110011a0c08a5ebdcca061080cab5ee01',
    back: { bigMap: { k: '-1' }, e: 'ONE', at: '2026-01-02T03:04:05.500Z' },
  },
  {
    name: 'Protobuf: any JSON, where the schema says so',
    type: 'PROTOBUF',
    schema: proto('message T { google.protobuf.Struct s = 1; google.protobuf.Value v = 2; }'),
    json: { s: { a: [1.5, null, 'x', { b: true }] }, v: null },
    hex:
      '000a2a0a280a016112233221' +
      '0a0911000000000000f83f' +
      '0a020800' +
      '0a031a0178' +
      '0a0b2a090a070a016212022001' +
      '12020800',
  },
]

for (const { name, type, schema, json, hex, back = json } of CASES) {
  t.test(name, async t => {
    const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
    const codec = parseSchema(type, text).codec()
    const bytes = codec.encode(parseJson(JSON.stringify(json)))
    t.equal(bytes.toString('hex'), hex)
    t.same(JSON.parse(printJson(codec.decode(bytes))), back)
  })
}

t.test('numbers of 64 bits keep all their digits', async t => {
  const codec = parseSchema('AVRO', '"long"').codec()
  for (const text of ['9223372036854775807', '-9223372036854775808', '9007199254740993']) {
    t.equal(printJson(codec.decode(codec.encode(parseJson(text)))), text)
  }
})

t.test('data that does not fit its schema is refused with its place', async t => {
  const avro = JSON.stringify(
    record(
      { name: 'items', type: { type: 'array', items: record2() } },
      { name: 'x', type: 'int' },
    ),
  )
  const refused: readonly (readonly [SchemaType, string, unknown, RegExp])[] = [
    ['AVRO', avro, { items: [{ price: 1.5 }], x: 1 }, /^items\/0\/price: 1.5 is not an int$/],
    ['AVRO', avro, { items: [] }, /field 'x' is missing and has no default/],
    ['AVRO', avro, { items: [], x: 1, y: 2 }, /n.R has no field 'y'/],
    ['AVRO', '"int"', 2 ** 31, /2147483648 is not an int/],
    ['PROTOBUF', proto('message T { int32 a = 1; }'), { b: 1 }, /T has no field 'b'/],
    [
      'PROTOBUF',
      proto('message T { int32 a = 1; }'),
      { a: 'x' },
      /^a: "x" is not a value of type int32/,
    ],
    [
      'PROTOBUF',
      proto('message T { map<bool, int32> a = 1; }'),
      { a: { yes: 1 } },
      /^a\/yes: "yes"/,
    ],
    ['PROTOBUF', proto('message T { bytes a = 1; }'), { a: 'hello' }, /^a: "hello" is not/],
  ]
  for (const [type, schema, json, message] of refused) {
    const codec = parseSchema(type, schema).codec()
    t.throws(() => codec.encode(parseJson(JSON.stringify(json))), { name: 'DataError', message })
  }
})

function record2() {
  return { type: 'record', name: 'Item', fields: [{ name: 'price', type: 'int' }] }
}

t.test('bytes of strangers cannot make much work', async t => {
  const nulls = parseSchema('AVRO', '{"type":"array","items":"null"}').codec()
  t.throws(() => nulls.decode(Buffer.from('feffffff0f', 'hex')), { message: /100000 values/ })
  const text = parseSchema('AVRO', '"string"').codec()
  t.throws(() => text.decode(Buffer.from('feffffff0f', 'hex')), { message: /only 0 are left/ })
  const loop = parseSchema('JSON', '{"$ref": "#"}').codec()
  t.throws(() => loop.encode(null), { message: /takes too long/ })
  const slow = parseSchema('JSON', '{"pattern": "^(a+)+$"}').codec()
  t.throws(() => slow.encode(`${'a'.repeat(50_000)}b`), { message: /does not match/ })
})

t.test('a JSON Schema is checked keyword by keyword', async t => {
  const cases: readonly (readonly [object, unknown, RegExp | null])[] = [
    [{ type: 'integer' }, 1.5, /not of type integer/],
    [{ type: ['string', 'null'] }, null, null],
    [
      { properties: { a: { $ref: '#/definitions/p' } }, definitions: { p: { minimum: 1 } } },
      { a: 0 },
      /^a: 0 is too small/,
    ],
    [{ required: ['a'] }, {}, /'a' is missing/],
    [{ properties: { a: true }, additionalProperties: false }, { b: 1 }, /no property 'b'/],
    [{ patternProperties: { '^x': { type: 'string' } } }, { x1: 1 }, /^x1: 1 is not of type/],
    [{ items: { enum: ['a', 'b'] } }, ['a', 'c'], /^1: "c" is not "a" or "b"/],
    [{ uniqueItems: true }, [1, 1], /twice/],
    [{ oneOf: [{ minimum: 1 }, { maximum: 5 }] }, 3, /matches 2 schemas of oneOf/],
    [{ if: { const: 1 }, else: { const: 2 } }, 3, /is not 2/],
    [{ maxLength: 2 }, '\u{1f600}\u{1f600}', null],
    [{ multipleOf: 0.1 }, 0.3, null],
    [{ prefixItems: [{ type: 'string' }], items: false }, ['a', 1], /nothing is allowed/],
  ]
  for (const [schema, value, message] of cases) {
    const codec = parseSchema('JSON', JSON.stringify(schema)).codec()
    const encode = () => codec.encode(parseJson(JSON.stringify(value)))
    if (message === null) t.doesNotThrow(encode, JSON.stringify(schema))
    else t.throws(encode, { message }, JSON.stringify(schema))
  }
})
