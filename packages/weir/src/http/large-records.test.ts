// Large records in the console and in REST, on a node with a usual heap and on one with a small heap.
import { buildRecordBatch, type NewRecord } from '@weir/cli/testing'
import { Cluster, createTopics, parseAddresses, sendBatch } from '@weir/client'
import t from 'tap'
import { hitsOf, startConsoleNode } from '../testing/console-node.ts'

async function start(heapLimitBytes: number) {
  const node = await startConsoleNode([], heapLimitBytes)
  const cluster = new Cluster(node.env, { bootstrap: parseAddresses(node.address) ?? [] })
  t.teardown(async () => {
    cluster.close()
    await node.stop()
  })
  const request = async (path: string, body?: unknown) => {
    const headers = { 'content-type': 'application/json' }
    const options =
      body === undefined ? {} : { method: 'POST', headers, body: JSON.stringify(body) }
    const response = await fetch(`${node.origin}${path}`, options)
    return { status: response.status, text: await response.text() }
  }
  return {
    node,
    request,
    async fill(topic: string, partitions: readonly (readonly Partial<NewRecord>[])[]) {
      const partitionCount = partitions.length
      await createTopics(cluster, [{ name: topic, partitionCount, replicationFactor: 1 }])
      for (const [partition, given] of partitions.entries()) {
        const records = given.map(each => ({
          timestamp: Date.now(),
          key: null,
          value: 'x',
          ...each,
        }))
        await sendBatch(cluster, { topic, partition }, buildRecordBatch(records, { codec: 'gzip' }))
      }
    },
    async consume(topic: string, format: string) {
      const base = `/consumers/${topic}/instances/c`
      await request(`/consumers/${topic}`, { name: 'c', format, 'auto.offset.reset': 'earliest' })
      await request(`${base}/assignments`, { partitions: [{ topic, partition: 0 }] })
      for (;;) {
        const response = await request(`${base}/records`)
        if (response.text !== '[]') return response
      }
    },
  }
}

const usual = await start(2 ** 32)
const small = await start(2 ** 28)

t.test('a value of 20 MB is served with a usual heap, and refused with a small one', async t => {
  const value = 'x'.repeat(20e6)
  for (const each of [usual, small]) await each.fill('large', [[{ value }]])
  const record = '/api/topics/large/0/0'
  t.ok((await usual.request(`${record}/value`)).text === value)
  t.ok(JSON.parse((await usual.request(`${record}?all=1`)).text).value.text === value)
  const exported = await usual.request('/api/topics/large/records?format=jsonl')
  t.ok(JSON.parse(exported.text).value === value)
  t.ok(JSON.parse((await usual.consume('large', 'json')).text)[0].value === value)
  t.equal((await small.request(`${record}/value`)).status, 413)
  t.equal((await small.consume('large', 'json')).status, 413)
})

t.test('a large binary value arrives whole', async t => {
  const value = Buffer.alloc(100_000, 'abcdefg')
  await small.fill('binary', [[{ key: 'k', value }]])
  t.same(JSON.parse((await small.consume('binary', 'binary')).text), [
    { topic: 'binary', key: 'aw==', value: value.toString('base64'), partition: 0, offset: 0 },
  ])
})

t.test('Avro data with 300,000 values needs a usual heap', async t => {
  const statuses: number[] = []
  for (const each of [usual, small]) {
    await each.request('/subjects/avro-value/versions', {
      schema: '{"type":"array","items":"int"}',
    })
    const value = Buffer.concat([Buffer.from('0000000001c0cf24', 'hex'), Buffer.alloc(300_001)])
    await each.fill('numbers', [[{ value }]])
    statuses.push((await each.consume('numbers', 'avro')).status)
  }
  t.same(statuses, [200, 400])
})

t.test('headers past the limit are marked, and break off an export', async t => {
  const headers = new Array(20_000).fill({ key: 'k'.repeat(1_024), value: '' })
  await small.fill('headers', [[{ headers }]])
  const { body } = await small.node.ask('GET', 'topics/headers/0/0')
  t.same([body.headers.length, body.hasMoreHeaders], [1_024, true])
  await t.rejects(small.request('/api/topics/headers/records?format=jsonl'))
})

for (const order of ['rising', 'mixed']) {
  t.test(
    `an export that cannot keep all it finds has each record once (${order} times)`,
    async t => {
      const value = '"\u{1f600}'.repeat(100_000)
      const startMs = Date.now()
      const timeOf = (index: number) => startMs + (order === 'rising' ? index : (index * 37) % 60)
      const partitions = Array.from({ length: 30 }, (_, partition) =>
        [0, 1, 2].map(offset => ({ value, timestamp: timeOf(offset * 30 + partition) })),
      )
      await small.fill(order, partitions)
      const { body } = await small.node.ask('GET', `topics/${order}/records?format=jsonl`)
      const lines: { partition: number; offset: string; timeMs: number; value: string }[] = body
      t.equal(lines.length, 90)
      t.equal(new Set(lines.map(each => `${each.partition}/${each.offset}`)).size, 90)
      t.ok(lines.every(each => each.value === value))
      t.equal(hitsOf((await small.node.ask('GET', `topics/${order}/records`)).body).length, 90)
      if (order === 'mixed') return
      t.same(
        lines.map(each => each.timeMs),
        lines.map((_, index) => timeOf(89 - index)),
      )
    },
  )
}
