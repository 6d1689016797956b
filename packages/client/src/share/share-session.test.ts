import {
  buildRecordBatch,
  findCoordinatorApi,
  incrementalAlterConfigsApi,
  type KafkaError,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@weir/protocol'
import t from 'tap'
import { fakeCluster, Later, like, serveMetadata } from '../testing/fake-broker.ts'
import { ShareConsumer, type ShareConsumerOptions } from './share-consumer.ts'
import { ACCEPT, type AcknowledgeType, REJECT, RENEW } from './share-record.ts'
import { ShareSession } from './share-session.ts'

const PARTITION = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitionIndex: 0 }
const CORRUPT_MESSAGE = 2
const UNKNOWN_MEMBER_ID = 25
const TOPIC_AUTHORIZATION_FAILED = 29
const GROUP_ID_NOT_FOUND = 69
const GROUP_MAX_SIZE_REACHED = 81
const INVALID_RECORD_STATE = 121
/** The same for all that may overlap: a broker answers in order. */
const SLOW_MS = 1000

/** A session whose member holds all records but `lostOffset`. */
async function openSession(lostOffset = -1) {
  const { sim, brokers, cluster } = await fakeCluster(1)
  const broker = brokers[0]!
  serveMetadata(brokers, () => [{ name: 't', leaders: [1] }])
  const answer = { throttleTimeMs: 0, errorCode: 0, errorMessage: null, nodeEndpoints: [] }
  const currentLeader = { leaderId: 0, leaderEpoch: 0 }
  broker.on(shareFetchApi, () => ({ ...answer, acquisitionLockTimeoutMs: 30_000, responses: [] }))
  const accepted: number[] = []
  broker.on(shareAcknowledgeApi, ({ topics }) => {
    const batches = topics.flatMap(topic =>
      topic.partitions.flatMap(each => each.acknowledgementBatches),
    )
    const isLost = batches.some(
      each => each.firstOffset <= lostOffset && lostOffset <= each.lastOffset,
    )
    for (const { firstOffset, lastOffset, acknowledgeTypes } of isLost ? [] : batches) {
      if (acknowledgeTypes[0] !== ACCEPT) continue
      for (let offset = firstOffset; offset <= lastOffset; offset++) accepted.push(offset)
    }
    const errorCode = isLost ? INVALID_RECORD_STATE : 0
    const partition = { partitionIndex: 0, errorCode, errorMessage: null, currentLeader }
    const responses = [{ topicId: PARTITION.topicId, partitions: [partition] }]
    return { ...answer, acquisitionLockTimeoutMs: 30_000, responses }
  })
  const limits = { maxWaitMs: 500, maxBytes: 1000 }
  const session = new ShareSession(cluster, 1, { groupId: 'g', memberId: 'm', ...limits })
  session.setPartitions([PARTITION])
  await sim.complete(session.fetch(10))
  const { incarnation } = session
  const acknowledge = (offset: number, type: AcknowledgeType) =>
    session.acknowledge({ ...PARTITION, offset, incarnation }, type)
  return { sim, session, accepted, acknowledge }
}

t.test('a record that is accepted while its lock is being renewed is accepted', async t => {
  const { sim, accepted, acknowledge } = await openSession()
  await sim.complete(Promise.all([acknowledge(3, RENEW), acknowledge(3, ACCEPT)]))
  t.same(accepted, [3])
})

t.test('a lock that was lost costs no other record its acknowledgement', async t => {
  const { sim, session, accepted, acknowledge } = await openSession(3)
  const said = [1, 2, 3, 4, 5].map(offset => acknowledge(offset, offset === 3 ? RENEW : ACCEPT))
  const closed = session.close()
  const outcomes = await sim.complete(Promise.allSettled(said))
  t.same(
    outcomes.map(each => each.status === 'fulfilled'),
    [true, true, false, true, true],
  )
  t.same(
    accepted.sort((a, b) => a - b),
    [1, 2, 4, 5],
  )
  const lost = outcomes[2] as PromiseRejectedResult
  t.equal((lost.reason as KafkaError).errorName, 'INVALID_RECORD_STATE')
  await sim.complete(closed)
})

/** A broker with a share group whose member is given partition 0 of topic `t`. */
async function openGroup(
  beat: (memberEpoch: number) => { errorCode?: number; delayMs?: number },
  options: Pick<ShareConsumerOptions, 'startAt'> = {},
) {
  const { sim, brokers, cluster } = await fakeCluster(1)
  const broker = brokers[0]!
  serveMetadata(brokers, () => [{ name: 't', leaders: [1] }])
  const fine = { throttleTimeMs: 0, errorCode: 0, errorMessage: null }
  broker.on(findCoordinatorApi, () => {
    const found = { key: 'g', nodeId: 1, host: 'broker1', port: 9092 }
    const coordinators = [{ ...found, errorCode: 0, errorMessage: null }]
    return new Later(SLOW_MS, { ...fine, ...found, coordinators })
  })
  const topicPartitions = [{ topicId: PARTITION.topicId, partitions: [0] }]
  broker.on(shareGroupHeartbeatApi, ({ memberId, memberEpoch }) => {
    const { errorCode = 0, delayMs = 0 } = beat(memberEpoch)
    const joined = { memberId, memberEpoch: 1, heartbeatIntervalMs: 5000 }
    return new Later(delayMs, { ...fine, ...joined, errorCode, assignment: { topicPartitions } })
  })
  const answer = { ...fine, acquisitionLockTimeoutMs: 30_000, nodeEndpoints: [] }
  const warnings: string[] = []
  const onWarning = (text: string) => warnings.push(text)
  const consumer = new ShareConsumer(cluster, {
    groupId: 'g',
    topics: ['t'],
    onWarning,
    ...options,
  })
  return { sim, broker, consumer, answer, warnings }
}

/** What a fetch gets that is refused partition 0 of topic `t`. */
function refusedWith(errorCode: number) {
  const refused = {
    partitionIndex: 0,
    errorCode,
    errorMessage: null,
    acknowledgeErrorCode: 0,
    acknowledgeErrorMessage: null,
    currentLeader: { leaderId: 0, leaderEpoch: 0 },
    records: Buffer.alloc(0),
    acquiredRecords: [],
  }
  return [{ topicId: PARTITION.topicId, partitions: [refused] }]
}

t.test('a consumer that may not read its topic says so', async t => {
  const { sim, broker, consumer, answer } = await openGroup(() => ({}))
  broker.on(shareFetchApi, () => ({
    ...answer,
    responses: refusedWith(TOPIC_AUTHORIZATION_FAILED),
  }))
  await t.rejects(sim.complete(consumer.next()), /not authorized to read topic 't'/)
})

t.test('a consumer whose only partition is damaged asks a few times per second', async t => {
  const { sim, broker, consumer, answer, warnings } = await openGroup(() => ({}))
  let fetches = 0
  broker.on(shareFetchApi, () => {
    fetches++
    return { ...answer, responses: refusedWith(CORRUPT_MESSAGE) }
  })
  broker.on(shareAcknowledgeApi, () => ({ ...answer, responses: [] }))
  const next = consumer.next()
  await sim.run({ forMs: 10_000 })
  t.ok(fetches > 20 && fetches < 60, `${fetches} fetches in 10 s`)
  t.match(warnings, [/^partition t-0 has damaged records/])
  t.equal(warnings.length, 1)
  await sim.complete(consumer.close())
  t.equal(await next, null)
})

t.test('a damaged batch is rejected, and costs no other record', async t => {
  const { sim, broker, consumer, answer, warnings } = await openGroup(() => ({}))
  const batches = ['a', 'b', 'c'].map((value, baseOffset) =>
    buildRecordBatch([{ timestamp: 0, key: null, value }], { baseOffset }),
  )
  const damaged = batches[1]!
  damaged.fill(7, damaged.length - 3)
  const [refused] = refusedWith(0)
  const acquiredRecords = [{ firstOffset: 0, lastOffset: 2, deliveryCount: 1 }]
  const found = refused?.partitions.map(each => {
    return { ...each, records: Buffer.concat(batches), acquiredRecords }
  })
  const responses = [{ topicId: PARTITION.topicId, partitions: found ?? [] }]
  let fetches = 0
  broker.on(shareFetchApi, () => {
    return { ...answer, responses: fetches++ === 0 ? responses : [] }
  })
  const rejected: number[] = []
  broker.on(shareAcknowledgeApi, ({ topics }) => {
    for (const { partitions } of topics) {
      for (const each of partitions.flatMap(asked => asked.acknowledgementBatches)) {
        if (each.acknowledgeTypes.includes(REJECT)) rejected.push(each.firstOffset, each.lastOffset)
      }
    }
    return { ...answer, responses: [] }
  })
  const values = [await sim.complete(consumer.next()), await sim.complete(consumer.next())]
  t.same(
    values.map(each => String(each?.value)),
    ['a', 'c'],
  )
  await sim.complete(consumer.close())
  t.same(rejected, [1, 1])
  t.match(warnings, [/^offsets 1 to 1 of t-0 are damaged/])
})

t.test('a consumer whose group is gone makes it anew', async t => {
  const epochs: number[] = []
  const gone = (memberEpoch: number) => {
    epochs.push(memberEpoch)
    return epochs.length === 2 ? { errorCode: GROUP_ID_NOT_FOUND } : {}
  }
  const { sim, broker, consumer, answer } = await openGroup(gone, { startAt: 'earliest' })
  broker.on(incrementalAlterConfigsApi, () => ({ responses: [] }))
  broker.on(shareFetchApi, () => new Later(500, { ...answer, responses: [] }))
  broker.on(shareAcknowledgeApi, () => ({ ...answer, responses: [] }))
  const next = consumer.next()
  next.catch(() => {})
  await sim.run({ forMs: 15_000 })
  await sim.complete(consumer.close())
  t.equal(await next, null)
  t.same(epochs.slice(0, 3), [0, 1, 0])
  t.equal(broker.countOf(incrementalAlterConfigsApi), 2, 'with the settings that it had')
})

t.test('a consumer that could not join tries again when it is asked', async t => {
  let beats = 0
  const { sim, broker, consumer, answer } = await openGroup(() => {
    return beats++ === 0 ? { errorCode: GROUP_MAX_SIZE_REACHED } : {}
  })
  broker.on(shareFetchApi, () => new Later(500, { ...answer, responses: [] }))
  broker.on(shareAcknowledgeApi, () => ({ ...answer, responses: [] }))
  await t.rejects(sim.complete(consumer.next()), like({ errorName: 'GROUP_MAX_SIZE_REACHED' }))
  const next = consumer.next()
  await sim.run(() => beats === 2, 10_000)
  await sim.complete(consumer.close())
  t.equal(await next, null)
})

t.test('a consumer that is closed while it joins again leaves the group', async t => {
  const epochs: number[] = []
  const { sim, broker, consumer, answer } = await openGroup(memberEpoch => {
    epochs.push(memberEpoch)
    if (memberEpoch === 1) return { errorCode: UNKNOWN_MEMBER_ID }
    return { delayMs: epochs.length >= 3 ? SLOW_MS : 0 }
  })
  broker.on(shareFetchApi, () => new Later(500, { ...answer, responses: [] }))
  broker.on(shareAcknowledgeApi, () => ({ ...answer, responses: [] }))
  const next = consumer.next()
  await sim.run(() => epochs.length === 3)
  await sim.complete(consumer.close())
  t.equal(await next, null)
  t.same(epochs, [0, 1, 0, -1])
})
