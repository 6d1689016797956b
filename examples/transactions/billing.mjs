// Writes an invoice for each order, exactly once: the invoice and the consumer's offset are committed
// in one transaction. With --crash the process dies in the middle of its second transaction.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const GROUP = 'billing'
const isCrashing = process.argv.includes('--crash')
const print = line => process.stdout.write(`${line}\n`)

const kafka = new Kafka({
  brokers: (process.env.WEIR_BOOTSTRAP ?? '127.0.0.1:9092').split(','),
  logLevel: logLevel.NOTHING,
})
const producer = kafka.producer({
  transactionalId: 'billing-1',
  maxInFlightRequests: 1,
  createPartitioner: Partitioners.DefaultPartitioner,
})
// A short session lets the next run take over soon after a crash.
const consumer = kafka.consumer({ groupId: GROUP, sessionTimeout: 6000, maxWaitTimeInMs: 100 })

let invoiceCount = 0

async function bill(topic, partition, message) {
  const { amount } = JSON.parse(String(message.value))
  const transaction = await producer.transaction()
  try {
    await transaction.send({
      topic: 'invoices',
      messages: [{ key: message.key, value: `${amount} EUR` }],
    })
    if (isCrashing && ++invoiceCount === 2) {
      print(`crashing while billing ${message.key}`)
      process.exit(1)
    }
    const offset = String(BigInt(message.offset) + 1n)
    await transaction.sendOffsets({
      consumerGroupId: GROUP,
      topics: [{ topic, partitions: [{ partition, offset }] }],
    })
    await transaction.commit()
  } catch (error) {
    await transaction.abort()
    throw error
  }
  print(`billed ${message.key}`)
}

// The producer connects first: this aborts a transaction that an earlier run has left open.
await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })

// The example has one partition, and ends when it has caught up with it.
await new Promise((resolve, reject) => {
  consumer.on(consumer.events.CRASH, event => reject(event.payload.error))
  const eachBatch = async ({ batch }) => {
    for (const message of batch.messages) await bill(batch.topic, batch.partition, message)
    if (batch.offsetLag() === '0') resolve()
  }
  consumer.run({ autoCommit: false, eachBatch }).catch(reject)
})
await consumer.disconnect()
await producer.disconnect()
