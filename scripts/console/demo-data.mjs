// A shop's topics and records for pictures and trials of the web console: made up, and the same each time
// but for the clock.
import kafkajs from 'kafkajs'

const { CompressionTypes, Kafka, logLevel } = kafkajs
const MINUTE = 60_000

const TOPICS = [
  ['orders', 6],
  ['orders-dlq', 1],
  ['payments', 3],
  ['payments-retry', 1],
  ['checkout.events', 6],
  ['inventory.stock-levels', 3],
  ['shipping.labels', 3],
  ['customer.profile-updates', 3],
  ['search.queries', 6],
  ['audit.logins', 1],
]
const CUSTOMERS = ['Gö Li', 'Ada Byron', 'Émile Zola', 'שרה כהן', 'Jun Ōe', 'Mary Ann Evans']
const STATES = ['paid', 'paid', 'paid', 'shipped', 'new', 'failed']
const REASONS = ['card declined', 'timeout after 3000 ms', 'no such customer']

export function connect(address, clientId) {
  return new Kafka({ clientId, brokers: [address], logLevel: logLevel.NOTHING })
}

const orderOf = id => ({
  id,
  customer: CUSTOMERS[id % CUSTOMERS.length],
  status: STATES[id % STATES.length],
  total: ((id * 37) % 19_900) / 100 + 1,
  currency: 'EUR',
  items: [{ sku: `A-${(id * 7) % 991}`, count: (id % 3) + 1 }],
})

function order(id, timeMs) {
  const trace = `00-${String(id).padStart(32, '0')}-00f067aa0ba902b7-01`
  return {
    key: `order-${id}`,
    value: JSON.stringify(orderOf(id)),
    timestamp: String(Math.round(timeMs)),
    headers: { source: 'checkout', traceparent: trace },
  }
}

/** Creates the shop's topics and `more` others. */
export async function createTopics(address, { more = 0, copies = 1 } = {}) {
  const admin = connect(address, 'shop-setup').admin()
  await admin.connect()
  const topics = TOPICS.map(([topic, numPartitions]) => ({
    topic,
    numPartitions,
    replicationFactor: copies,
  }))
  const teams = ['billing', 'search', 'warehouse', 'mobile', 'web', 'data', 'ml', 'partner']
  for (let index = 0; index < more; index++) {
    const name = `${teams[index % teams.length]}.${['events', 'commands', 'state'][index % 3]}.${String(index).padStart(5, '0')}`
    topics.push({ topic: name, numPartitions: 1, replicationFactor: copies })
  }
  for (let from = 0; from < topics.length; from += 500) {
    await admin.createTopics({
      topics: topics.slice(from, from + 500),
      waitForLeaders: false,
      timeout: 60_000,
    })
  }
  await admin.disconnect()
}

/** Creates the topics and fills them with the last hours of a shop. */
export async function fillShop(address, { orders = 20_000, ...topics } = {}) {
  await createTopics(address, topics)
  const producer = connect(address, 'checkout-2').producer()
  await producer.connect()
  const endMs = Date.now()
  const timeOf = id => endMs - (1 - id / orders) * 180 * MINUTE
  const send = async (topic, messages, compression = CompressionTypes.None) => {
    await producer.send({ topic, messages, compression })
  }
  for (let from = 0; from < orders; from += 1_000) {
    const ids = Array.from(
      { length: Math.min(1_000, orders - from) },
      (_, index) => from + index + 1,
    )
    await send(
      'orders',
      ids.map(id => order(id, timeOf(id))),
    )
    await send(
      'payments',
      ids.filter(id => id % 2 === 0).map(id => order(id, timeOf(id))),
      CompressionTypes.GZIP,
    )
    await send(
      'checkout.events',
      ids.map(id => ({ ...order(id, timeOf(id)), value: `{"step":"pay","order":${id}}` })),
    )
  }
  for (const topic of [
    'inventory.stock-levels',
    'shipping.labels',
    'customer.profile-updates',
    'search.queries',
    'audit.logins',
  ]) {
    const count = 200 + topic.length * 40
    await send(
      topic,
      Array.from({ length: count }, (_, index) =>
        order(index + 1, endMs - (count - index) * 20_000),
      ),
    )
  }
  await send(
    'orders-dlq',
    Array.from({ length: 25 }, (_, index) => {
      const failed = order(5_000 + index * 6 + 5, endMs - (25 - index) * 3 * MINUTE)
      const headers = {
        '__dlq.errors.topic': 'orders',
        '__dlq.errors.partition': String(index % 6),
        '__dlq.errors.offset': String(100 + index),
        '__dlq.errors.message': REASONS[index % 3],
      }
      return { ...failed, headers: { ...failed.headers, ...headers } }
    }),
  )
  await producer.disconnect()
}

/** Commits an offset for each partition, a share of the way from the start to the end. */
export async function commitAt(address, groupId, topic, share) {
  const admin = connect(address, groupId).admin()
  await admin.connect()
  const offsets = await admin.fetchTopicOffsets(topic)
  await admin.setOffsets({
    groupId,
    topic,
    partitions: offsets.map(({ partition, low, high }) => ({
      partition,
      offset: String(Number(low) + Math.floor((Number(high) - Number(low)) * share)),
    })),
  })
  await admin.disconnect()
}

/** A member that reads as fast as it can, or sleeps after each batch. */
export async function startReader(address, { clientId, groupId, topic, pauseMs = 0 }) {
  const consumer = connect(address, clientId).consumer({ groupId, maxWaitTimeInMs: 500 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachBatch: async () => {
      if (pauseMs > 0) await new Promise(resolve => setTimeout(resolve, pauseMs))
    },
  })
  return consumer
}

/** Writes orders, now more and now fewer, until the result is called. */
export async function startWriter(address, { clientId, topic, everyMs, waveMs = 7_000 }) {
  const producer = connect(address, clientId).producer()
  await producer.connect()
  let id = 900_000
  const timer = setInterval(() => {
    const count = 1 + Math.round(4 * (1 + Math.sin(Date.now() / waveMs)))
    const messages = Array.from({ length: count }, () => order(++id, Date.now()))
    producer.send({ topic, messages }).catch(() => undefined)
  }, everyMs)
  return async () => {
    clearInterval(timer)
    await producer.disconnect()
  }
}

/** Starts the shop's producers and consumer groups, one of which is slow. The result stops them. */
export async function openShop(address) {
  const readers = await Promise.all(
    [
      { clientId: 'shipping-1', groupId: 'shipping', topic: 'orders' },
      { clientId: 'billing-1', groupId: 'billing', topic: 'orders', pauseMs: 600 },
      { clientId: 'ledger-1', groupId: 'ledger', topic: 'payments' },
      { clientId: 'analytics-1', groupId: 'analytics', topic: 'checkout.events', pauseMs: 4_000 },
      { clientId: 'indexer-1', groupId: 'search-indexer', topic: 'inventory.stock-levels' },
    ].map(reader => startReader(address, reader)),
  )
  const writers = await Promise.all(
    [
      { clientId: 'checkout-2', topic: 'orders', everyMs: 150, waveMs: 19_000 },
      { clientId: 'payments-1', topic: 'payments', everyMs: 300, waveMs: 7_000 },
      { clientId: 'web-1', topic: 'checkout.events', everyMs: 250, waveMs: 41_000 },
      { clientId: 'warehouse-1', topic: 'inventory.stock-levels', everyMs: 900 },
      { clientId: 'web-2', topic: 'search.queries', everyMs: 1_500 },
    ].map(writer => startWriter(address, writer)),
  )
  return async () => {
    await Promise.all(writers.map(stop => stop()))
    await Promise.all(readers.map(reader => reader.disconnect()))
  }
}
