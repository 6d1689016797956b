// Schemas on the command line, with a node and its registry in this process.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { Gateway } from '@weir/gateway'
import t from 'tap'
import { startCliNode } from '../testing/cli-node.ts'

const node = await startCliNode()
const [host = '', port = ''] = node.weir.bootstrap.split(':')
const env = createNodeEnv({ log: { level: 'silent' } })
const bootstrap = { host, port: Number(port) }
const access = {
  anonymous: () => ({ env, bootstrap }),
  loggedIn: () => [],
  allows: () => true,
}
const gateway = new Gateway(env, { bootstrap, version: '1', access })
const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, gateway.sites, env.log)
const registry = `http://127.0.0.1:${listener.port}`
t.teardown(async () => {
  await listener.close()
  await gateway.close()
  await node.stop()
})

const run = (words: readonly string[], input = '') =>
  node.run([...words, '--registry', registry], input)

const FILES = {
  'avro.avsc': JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'note', type: ['null', 'string'], default: null },
    ],
  }),
  'json.json': '{"type":"object","required":["id"],"properties":{"id":{"type":"integer"}}}',
  'proto.proto': 'syntax = "proto3"; message Order { int64 id = 1; }',
}
const SHOWN = {
  'avro.avsc': '{"id":9007199254740993,"note":null}',
  'json.json': '{"id":9007199254740993}',
  'proto.proto': '{"id":"9007199254740993"}',
}

t.test('records are written and read as JSON by schemas of all three kinds', async t => {
  const directory = t.testdir()
  for (const [name, schema] of Object.entries(FILES)) {
    const topic = name.replace('.', '-')
    const file = join(directory, name)
    writeFileSync(file, schema)
    await node.ok('topics', 'create', topic, '-p', '1')
    const early = await run(['produce', topic, '--schema'], '{"id":1}')
    t.match(early, { code: 1, err: /has no schema; register one/ })
    t.match(await run(['schemas', 'register', `${topic}-value`, file]), { out: /version 1, id \d/ })
    const sent = await run(['produce', topic, '--schema'], '{"id":9007199254740993}\n')
    t.match(sent, { code: 0, err: '' })
    const read = ['consume', topic, '--schema', '--from', 'earliest', '-e']
    t.match(await run(read), { out: `${SHOWN[name as keyof typeof SHOWN]}\n` })
    t.match(await run([...read, '--json']), { out: /"value":\{"id":/ })
    const bad = await run(['produce', topic, '--schema'], '{"id":"x"}')
    t.match(bad, { code: 1, err: /line 1 does not match schema \d: id: "x" is not/ })
  }
})

t.test('what was read as JSON is written again, texts included', async t => {
  const file = join(t.testdir(), 'text.avsc')
  writeFileSync(file, '"string"')
  await node.ok('topics', 'create', 'named', '-p', '1')
  for (const part of ['key', 'value']) await run(['schemas', 'register', `named-${part}`, file])
  const write = ['produce', 'named', '-i', 'json', '--schema', '--key-schema']
  t.match(await run(write, '{"key":"k1","value":"5"}\n'), { code: 0, err: '' })
  const { out } = await run(['consume', 'named', '--schema', '--from', 'earliest', '-e', '--json'])
  t.match(out, /"key":"k1","value":"5"/)
  t.match(await run(write, out), { code: 0, err: '' })
  const [first = ''] = (await node.ok('consume', 'named', '--from', '0', '-e', '--json')).split(
    '\n',
  )
  const broken = { value: `${JSON.parse(first).value.slice(0, 5)}\bx` }
  t.match(await run(['produce', 'named', '-i', 'json'], JSON.stringify(broken)), { code: 0 })
  t.match(await run(['consume', 'named', '--schema', '--from', 'earliest', '-e']), {
    code: 1,
    out: '"5"\n"5"\n',
    err: /the value of named-0 at offset 2 cannot be decoded with its schema/,
  })
  // Records without a schema have their data in a text.
  const inside = JSON.stringify({ value: '{"id":7}' })
  const records = ['produce', 'avro-avsc', '-i', 'json', '--schema']
  t.match(await run(records, inside), { code: 0, err: '' })
  const bad = JSON.stringify({ value: '{"id":"x"}' })
  t.match(await run(records, bad), {
    code: 1,
    err: /line 1 does not match schema \d: id: "x" is not/,
  })
})

t.test('schemas are listed, shown, checked and deleted', async t => {
  const file = join(t.testdir(), 'narrow.avsc')
  writeFileSync(file, '{"type":"record","name":"Order","fields":[{"name":"x","type":"int"}]}')
  t.match(await run(['schemas', 'list', 'avro']), {
    out: /^SUBJECT.*\navro-avsc-value +1 +\d +AVRO\n$/,
  })
  t.match(await run(['schemas', 'show', 'avro-avsc-value']), { out: /"name": "note"/ })
  t.match(await run(['schemas', 'check', 'avro-avsc-value', file]), {
    code: 1,
    out: /Incompatible.*\n.*field 'x' .* has no default/,
  })
  t.match(await run(['schemas', 'register', 'avro-avsc-value', file]), {
    code: 1,
    err: /refused the request: the schema is incompatible .*409/,
  })
  const hidden = await run(['schemas', 'delete', 'avro-avsc-value'])
  t.match(hidden, { out: "Deleted subject 'avro-avsc-value'\n" })
  t.match(await run(['schemas', 'delete', 'avro-avsc-value', '--permanent']), { err: /Add --yes/ })
  const gone = await run(['schemas', 'delete', 'avro-avsc-value', '--permanent', '-y'])
  t.match(gone, { code: 0, out: /permanently/ })
  t.match(await run(['schemas', 'show', 'avro-avsc-value']), { code: 1, err: /not found/ })
  t.match(await node.run(['schemas', 'list', '--registry', 'x:1']), { code: 2 })
})
