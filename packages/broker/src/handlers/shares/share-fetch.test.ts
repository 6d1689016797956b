import { Cluster, TransactionalProducer } from '@weir/client'
import {
  buildRecordBatch,
  createTopicsApi,
  errorName,
  findCoordinatorApi,
  incrementalAlterConfigsApi,
  produceApi,
  RECORD_BATCH_HEADER_BYTES,
  shareFetchApi,
  shareGroupHeartbeatApi,
  writeBatchCrc,
} from '@weir/protocol'
import t from 'tap'
import { TestNode } from '../../testing/test-node.ts'

const MEMBER = { groupId: 'g', memberId: 'AAAAAAAAAAAAAAAAAAAAAQ' }
const GROUP = 32
const LIMITS = { maxWaitMs: 50, minBytes: 1, maxBytes: 1000, maxRecords: 1, batchSize: 1 }
const PARTITIONS = [{ partitionIndex: 0, acknowledgementBatches: [] }]
const OPENING = { ...MEMBER, ...LIMITS, shareSessionEpoch: 0, topics: [], forgottenTopicsData: [] }

t.test('a share fetch without partitions waits, and holds up nobody', async t => {
  const node = await TestNode.start()
  const client = await node.connect()
  const answer = await node.complete(client.request(shareFetchApi, 2, OPENING))
  t.match(answer, { errorCode: 0, responses: [] })
})

/** A node with the topic t, and the request by which the member of a group fetches it. */
async function startMember(assignments: readonly string[] = []) {
  const node = await TestNode.start(assignments)
  const client = await node.connect()
  const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  await node.complete(client.request(createTopicsApi, 7, { topics: [topic] }))
  const find = { key: '', keyType: 0, coordinatorKeys: ['g'] }
  await node.complete(client.request(findCoordinatorApi, 4, find))
  const joining = { ...MEMBER, memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'] }
  const joined = await node.complete(client.request(shareGroupHeartbeatApi, 1, joining))
  const [assigned] = joined.assignment?.topicPartitions ?? []
  const topics = [{ topicId: assigned?.topicId ?? '', partitions: PARTITIONS }]
  const configure = (name: string, value: string) => {
    const configs = [{ name, value, configOperation: 0 }]
    const resources = [{ resourceType: GROUP, resourceName: 'g', configs }]
    const altered = { resources, validateOnly: false }
    return node.complete(client.request(incrementalAlterConfigsApi, 1, altered))
  }
  return { node, client, fetch: { ...OPENING, topics, maxWaitMs: 5000 }, configure }
}

t.test('a member that connects anew gets the records, not its old connection', async t => {
  const { node, client, fetch } = await startMember()
  // The broker does not hear that the first connection is dead.
  const lost = client.request(shareFetchApi, 2, fetch)
  await node.sim.run({ forMs: 1000 })
  const second = await node.connect()
  const asked = second.request(shareFetchApi, 2, fetch)
  await node.sim.run({ forMs: 1000 })
  const producer = await node.connect()
  await node.complete(producer.request(produceApi, 9, produceOf('a')))
  const [found] = (await node.complete(asked)).responses
  t.same(found?.partitions[0]?.acquiredRecords, [
    { firstOffset: 0, lastOffset: 0, deliveryCount: 1 },
  ])
  const [untouched] = (await node.complete(lost)).responses
  t.match(untouched?.partitions, [{ partitionIndex: 0, errorCode: 0, acquiredRecords: [] }])
})

t.test(
  'the first response of a session has all partitions, later ones those with news',
  async t => {
    const { node, client, fetch } = await startMember()
    const first = await node.complete(client.request(shareFetchApi, 2, { ...fetch, maxWaitMs: 10 }))
    t.match(first.responses, [{ partitions: [{ partitionIndex: 0, errorCode: 0 }] }])
    const more = { ...fetch, maxWaitMs: 10, shareSessionEpoch: 1, topics: [] }
    t.same((await node.complete(client.request(shareFetchApi, 2, more))).responses, [])
  },
)

t.test('a topic that is gone does not end the wait for records of others', async t => {
  const { node, client, fetch } = await startMember()
  const gone = { topicId: 'BBBBBBBBBBBBBBBBBBBBBQ', partitions: PARTITIONS }
  const alone = { ...fetch, memberId: 'CCCCCCCCCCCCCCCCCCCCCQ', topics: [gone] }
  const begunMs = node.sim.nowMs
  const [refused] = (await node.complete(client.request(shareFetchApi, 2, alone))).responses
  t.equal(errorName(refused?.partitions[0]?.errorCode ?? 0), 'UNKNOWN_TOPIC_ID')
  t.ok(node.sim.nowMs < begunMs + fetch.maxWaitMs, 'there is nothing to wait for')

  const asked = client.request(shareFetchApi, 2, { ...fetch, topics: [gone, ...fetch.topics] })
  await node.sim.run({ forMs: 1000 })
  const producer = await node.connect()
  await node.complete(producer.request(produceApi, 9, produceOf('a')))
  const { responses } = await node.complete(asked)
  const partitions = responses.flatMap(topic => topic.partitions)
  t.same(
    partitions.map(({ errorCode, acquiredRecords }) => [
      errorName(errorCode),
      acquiredRecords.length,
    ]),
    [
      ['UNKNOWN_TOPIC_ID', 0],
      ['NONE', 1],
    ],
  )
})

t.test('damaged records do not stop a group that looks into them', async t => {
  const { node, client, fetch, configure } = await startMember(['weir.produce.validation=batch'])
  await configure('weir.share.order', 'key')
  const asked = client.request(shareFetchApi, 2, fetch)
  await node.sim.run({ forMs: 1000 })
  const producer = await node.connect()
  const records = buildRecordBatch([{ timestamp: 0, key: 'k', value: 'v' }], { codec: 'gzip' })
  records.fill(0xff, RECORD_BATCH_HEADER_BYTES)
  writeBatchCrc(records, 0)
  const produced = await node.complete(producer.request(produceApi, 9, produceOf(records)))
  t.equal(produced.responses[0]?.partitionResponses[0]?.errorCode, 0)
  await node.complete(producer.request(produceApi, 9, produceOf('whole')))
  const [found] = (await node.complete(asked)).responses
  t.match(found?.partitions, [{ errorCode: 0, acquiredRecords: [{ firstOffset: 1 }] }])
})

t.test('records behind many aborted ones come at once, while an older one is held', async t => {
  const { node, client, fetch, configure } = await startMember()
  await configure('share.isolation.level', 'read_committed')
  const producer = await node.connect()
  const held = client.request(shareFetchApi, 2, fetch)
  await node.sim.run({ forMs: 1000 })
  await node.complete(producer.request(produceApi, 9, produceOf('a')))
  t.match((await node.complete(held)).responses, { length: 1 })
  const bootstrap = [{ host: node.machine, port: 9092 }]
  const cluster = new Cluster(node.sim.env('copier'), { bootstrap })
  const copier = new TransactionalProducer(cluster, { transactionalId: 'copying' })
  for (let count = 0; count < 9; count++) {
    const records = [{ timestamp: 0, key: null, value: 'aborted'.repeat(100) }]
    await node.complete(copier.send([{ topic: 't', partition: 0, records }]))
  }
  await node.complete(copier.abort())
  await node.complete(producer.request(produceApi, 9, produceOf('b')))
  const other = { ...fetch, memberId: 'BBBBBBBBBBBBBBBBBBBBBQ' }
  const [found] = (await node.complete(producer.request(shareFetchApi, 2, other))).responses
  t.equal(found?.partitions[0]?.acquiredRecords[0]?.firstOffset, 11)
})

function produceOf(value: string | Buffer) {
  const isBatch = typeof value !== 'string'
  const records = isBatch ? value : buildRecordBatch([{ timestamp: 0, key: null, value }])
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }]
  return { transactionalId: null, acks: -1, timeoutMs: 1000, topicData }
}

t.test('the records of a share fetch count for consumer_byte_rate', async t => {
  const { node, client, fetch } = await startMember()
  const changes = [{ key: 'consumer_byte_rate', value: 1000 }]
  const alteration = { entity: [{ type: 'client-id', name: 'wire-client' }], changes }
  const { controller } = node.node.services
  await node.complete(controller.submit(active => active.quotas.alter([alteration], false)))
  const asked = client.request(shareFetchApi, 2, fetch)
  await node.sim.run({ forMs: 1000 })
  const producer = await node.connect('other')
  await node.complete(producer.request(produceApi, 9, produceOf('x'.repeat(30_000))))
  t.equal((await node.complete(asked)).throttleTimeMs, 500, 'acknowledgements are not held up')
  await node.complete(producer.request(produceApi, 9, produceOf('more')))
  const ask = (shareSessionEpoch: number) =>
    node.complete(client.request(shareFetchApi, 2, { ...fetch, maxWaitMs: 0, shareSessionEpoch }))
  const { throttleTimeMs, responses } = await ask(1)
  t.same(responses, [], 'a member over its quota receives no records')
  t.ok(throttleTimeMs > 10_000, `told to pause for ${throttleTimeMs} ms`)
  const startMs = node.sim.nowMs
  await ask(2)
  t.ok(node.sim.nowMs - startMs >= throttleTimeMs - 1, 'the next request waits that long')
})

t.test('a member with a quota gets small responses', async t => {
  const { node, client, fetch, configure } = await startMember()
  await configure('share.auto.offset.reset', 'earliest')
  const changes = [{ key: 'consumer_byte_rate', value: 10_001 }]
  const alteration = { entity: [{ type: 'client-id', name: 'wire-client' }], changes }
  const { controller } = node.node.services
  await node.complete(controller.submit(active => active.quotas.alter([alteration], false)))
  for (let count = 0; count < 20; count++) {
    await node.complete(client.request(produceApi, 9, produceOf('x'.repeat(900))))
  }
  const greedy = { ...fetch, maxBytes: 1_000_000, maxRecords: 100, batchSize: 100 }
  const { responses } = await node.complete(client.request(shareFetchApi, 2, greedy))
  t.match(responses[0]?.partitions[0]?.acquiredRecords.at(-1), { lastOffset: 1 })
})
