import t from 'tap'
import { parseSchema } from '../schema.ts'

const parse = (text: string, references: { name: string; text: string }[] = []) =>
  parseSchema('PROTOBUF', text, references)

const SHOP = `syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option java_package = "org.shop";

message Order {
  reserved 9;

  int64 id = 1;
  repeated Line lines = 2;
  map<string, Kind> kinds = 3;
  optional string note = 4 [deprecated = true];
  google.protobuf.Timestamp at = 5;

  oneof payment {
    string card = 6;
    bytes token = 7;
  }

  message Line {
    int32 count = 1;
  }
}
enum Kind {
  OTHER = 0;
  GIFT = 1;
}

service Orders {
  rpc Watch (Order) returns (stream Order);
}
`

t.test('a file is printed as it was, whatever its spaces and comments', async t => {
  t.equal(parse(SHOP).text, SHOP)
  const crowded = SHOP.replaceAll('\n', ' ').replace('int64', '/* the\nnumber */ int64')
  t.equal(parse(crowded).text, SHOP)
})

t.test('a descriptor is the same schema as its text', async t => {
  const schema = parse(SHOP)
  const serialized = schema.descriptor()?.toString('base64') ?? ''
  t.equal(parse(serialized).normalText, schema.normalText)
})

t.test('a descriptor keeps names for JSON, options with words, and the edition', async t => {
  const texts = [
    `syntax = "proto3";

option optimize_for = SPEED;

message A {
  string a_b = 1 [json_name = "x"];
  int64 c = 2 [jstype = JS_STRING];
}
`,
    `message A {
  optional string s = 1 [default = "x\\"y\\n"];
  optional bytes b = 2 [default = "\\001"];
  optional group G = 3 {
    optional int32 z = 1;
  }
}
`,
    `edition = "2023";

message A {
  string a = 1;
  repeated int32 b = 2;
}
`,
  ]
  for (const text of texts) {
    const serialized = parse(text).descriptor()?.toString('base64') ?? ''
    t.equal(parse(serialized).text, text)
  }
})

t.test('a descriptor that is cut off or nested too deep is refused', async t => {
  const serialized = (text: string) => parse(text).descriptor() ?? Buffer.alloc(0)
  const nested = (levels: number) =>
    serialized(`${'message A { '.repeat(levels)} optional int32 a = 1; ${'}'.repeat(levels)}`)
  t.ok(parse(nested(99).toString('base64')))
  t.throws(() => parse(nested(100).toString('base64')), /descriptor is nested too deep/)
  t.throws(() => parse(serialized(SHOP).toString('base64', 0, 100)), /ends within a field/)
})

t.test('what protoc would refuse is refused, with the place', async t => {
  const cases: [string, RegExp][] = [
    ['message A { int32 a = 0; }', /field a has the invalid number 0/],
    ['message A { int32 a }', /expected '=' at line 1, column 21, found '}'/],
    ['message A { B b = 1; }', /unknown type 'B'/],
    ['import "other.proto"; message A {}', /"other.proto" is imported and not among/],
    ['syntax = "proto4"; message A {}', /unknown syntax 'proto4'/],
    ['enum E {}', /no values/],
    ['message A {', /found the end/],
    [`${'message A { '.repeat(500)}`, /nested too deep/],
  ]
  for (const [text, reason] of cases) t.throws(() => parse(text), reason)
})

t.test('a name means the nearest type, and one of another file by its path', async t => {
  const inner = { name: 'inner.proto', text: 'syntax = "proto3"; package a.b; message In {}' }
  const text =
    'syntax = "proto3"; package a.c; import "inner.proto"; message Out { b.In in = 1; message b {} }'
  t.match(parse(text, [inner]).normalText, '.a.b.In in = 1;')
})

t.test('fields count by their number and message types by their name', async t => {
  const message = (body: string) => parse(`syntax = "proto2"; message A { ${body} }`)
  const reasons = (reader: string, writer: string) =>
    message(reader)
      .incompatibilities(message(writer))
      .map(each => each.message)
  t.same(reasons('optional int64 b = 1;', 'repeated uint32 a = 1;'), [])
  t.match(reasons('optional string a = 1;', 'optional int32 a = 1;'), [/field 1 is string/])
  t.match(reasons('', 'required int32 a = 1;'), [/required field 1 was removed/])
  t.match(
    reasons('oneof o { int32 a = 1; int32 b = 2; }', 'optional int32 a = 1; optional int32 b = 2;'),
    [/moved into oneof 'o'/],
  )
  t.same(reasons('oneof o { int32 a = 1; int32 b = 2; }', 'optional int32 a = 1;'), [])
})
