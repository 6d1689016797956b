import { ask, emptyObjects, expect } from './lib/http.mjs'
import { append, consume, countLines } from './lib/records.mjs'

export const title =
  'Protobuf records of 2 KB with 99,000 values each, and 12 MB of JSON with a schema'

async function prefixOf(url, subject, schemaType, schema) {
  const body = JSON.stringify({ schemaType, schema })
  const { id } = JSON.parse((await ask(`${url}/subjects/${subject}/versions`, { body })).text)
  return Buffer.from([0, 0, 0, 0, id])
}

export async function prepare(node) {
  await node.createTopic('t')
  await node.createTopic('j')
  const fields = Array.from(
    { length: 100 },
    (_, index) => `repeated int32 field${index} = ${index + 1};`,
  )
  const schema = `syntax = "proto3"; message A { repeated B b = 1; } message B { ${fields.join(' ')} }`
  const proto = await prefixOf(node.url, 't-value', 'PROTOBUF', schema)
  const value = Buffer.concat([proto, Buffer.from(`00${'0a00'.repeat(980)}`, 'hex')])
  await append(node, 't', new Array(200).fill({ value }))
  const json = await prefixOf(node.url, 'j-value', 'JSON', '{}')
  await append(node, 'j', [{ value: Buffer.concat([json, Buffer.from(emptyObjects(12e6))]) }])
  await ask(`${node.url}/api/me`)
}

export async function run({ url }) {
  expect(await ask(`${url}/api/topics/t/records?limit=200`), 200, /field1/)
  expect(await countLines(`${url}/api/topics/t/records?format=csv`), 200, /^201$/)
  const readers = [1, 2, 3, 4].map(index => consume(url, 't', `g${index}`, 'protobuf'))
  for (const each of await Promise.all(readers)) expect(each, 200, /field99/)
  expect(await consume(url, 'j', 'g', 'jsonschema'), 413, /objects and arrays/)
  expect(await countLines(`${url}/api/topics/j/records?format=csv`), 200, /^2$/)
}
