import { ask, expect } from './lib/http.mjs'

export const title = 'second versions of schemas with thousands of branches, fields and messages'

const many = (count, make) => Array.from({ length: count }, (_, index) => make(index))
const tagged = index => ({ type: 'object', properties: { kind: { const: `k${index}` } } })
const fixed = index => ({ type: 'fixed', name: `f${index}`, size: 1 })
const field = index => ({ name: `f${index}`, type: 'int' })
const message = index => `message M${index} { M${index >> 1} a = 1; }`
const range = more => index => ({ minimum: 10 * index, maximum: 10 * index + more })
const CASES = [
  ['JSON', 200, more => ({ oneOf: many(3000 + more, tagged) })],
  ['AVRO', 200, more => many(15_000 + more, fixed)],
  ['AVRO', 200, more => ({ type: 'record', name: 'r', fields: many(30_000 - more, field) })],
  ['PROTOBUF', 200, more => `syntax = "proto3"; ${many(15_000 + more, message).join('\n')}`],
  [
    'PROTOBUF',
    200,
    more =>
      `syntax = "proto3"; message M { oneof o { ${many(18_000 + more, index => `int32 f${index} = ${index + 1};`).join(' ')} } }`,
  ],
  ['JSON', 422, more => ({ oneOf: many(3000, range(1 + more)) })],
]

export async function prepare({ url }) {
  await ask(`${url}/subjects/first/versions`, { body: JSON.stringify({ schema: '"int"' }) })
}

export async function run({ url }) {
  const times = []
  for (const [index, [schemaType, status, make]] of CASES.entries()) {
    const startMs = performance.now()
    for (const more of [0, 1]) {
      const schema = schemaType === 'PROTOBUF' ? make(more) : JSON.stringify(make(more))
      const body = JSON.stringify({ schemaType, schema })
      expect(await ask(`${url}/subjects/s${index}/versions`, { body }), more === 0 ? 200 : status)
    }
    times.push(Math.round(performance.now() - startMs))
  }
  const body = JSON.stringify({ schema: '"int"', metadata: { properties: { a: 'x'.repeat(3e6) } } })
  expect(await ask(`${url}/subjects/metadata/versions`, { body }), 422, /limit/)
  return `${times.join(', ')} ms`
}
