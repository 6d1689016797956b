// Searches, exports and new records while topics and nodes go away.

import t from 'tap'
import type { ApiCall } from '../call/api-call.ts'
import { findRecords } from './records.ts'
import { searchAll } from './search-all.ts'
import { sendRecords } from './send-records.ts'

const partitions = [{ partitionIndex: 0 }]
const elsewhere = {
  env: { clock: { monotonicMs: () => 0, soon: queueMicrotask } },
  replicaManager: { getPartition: () => undefined },
}
const asked = {
  sees: () => true,
  need: () => undefined,
  holdMemory: async () => undefined,
  signal: new AbortController().signal,
}

t.test('a topic that is deleted during a search of all topics does not end it', async t => {
  let looks = 0
  const metadata = {
    topics: [{ name: 'orders', partitions }],
    // It is gone once the search begins.
    topic: () => (looks++ === 0 ? { partitions } : undefined),
  }
  const reading = { searches: { enter: async () => true, leave: () => undefined } }
  const query = new Map([['q', 'order-7']])
  const call = { ...asked, services: { ...elsewhere, metadata }, reading, query, nowMs: 0 }
  const answer = await searchAll(call as unknown as ApiCall)
  t.match(answer, { value: { records: [], topics: 1 } })
})

t.test('an export without the records of a partition does not look like a whole one', async t => {
  let leader = -1
  const metadata = {
    topic: () => ({ name: 'orders', partitions }),
    partition: () => ({ leader }),
  }
  const peers = {
    ask: async () => {
      throw new Error('node 2 does not answer')
    },
  }
  const query = new Map([['format', 'csv']])
  const services = { ...elsewhere, metadata, peers }
  const call = { ...asked, services, query, param: () => 'orders', user: { principal: {} } }
  const ask = () => findRecords(call as unknown as ApiCall)
  await t.rejects(ask(), { status: 503, message: /orders\/0 has no leader/ })
  leader = 2
  const { body } = await ask()
  const read = async () => {
    let text = ''
    for await (const piece of body as AsyncIterable<string>) text += piece
    return text
  }
  await t.rejects(read(), { message: /does not answer/ })
})

t.test('records go to all their partitions or to none', async t => {
  let sent = 0
  const metadata = {
    topic: () => ({ name: 'orders', partitions: [...partitions, { partitionIndex: 1 }] }),
    partition: (_: string, partition: number) => ({ leader: partition === 0 ? 1 : -1 }),
  }
  const records = [0, 1].map(partition => ({ value: 'x', partition }))
  const call = {
    ...asked,
    services: { ...elsewhere, metadata, nodeId: 1 },
    nowMs: 0,
    param: () => 'orders',
    body: async () => ({ records }),
    note: () => undefined,
    run: async () => {
      sent++
      return { responses: [] }
    },
  }
  await t.rejects(sendRecords(call as unknown as ApiCall), { message: /orders\/1 has no leader/ })
  t.equal(sent, 0)
})
