// Sends an order as the user `shop`, over TLS and with SCRAM, and then tries a topic without an ACL.
import { readFileSync } from 'node:fs'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const kafka = new Kafka({
  brokers: ['127.0.0.1:9092', '127.0.0.1:9093', '127.0.0.1:9094'],
  ssl: { ca: readFileSync('weir-secure/ca.pem') },
  sasl: { mechanism: 'scram-sha-512', username: 'shop', password: process.env.SHOP_PASSWORD },
  logLevel: logLevel.NOTHING,
})
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
await producer.connect()

for (const topic of ['orders', 'invoices']) {
  const result = await producer
    .send({ topic, messages: [{ key: 'order-1', value: '{"amount":30}' }] })
    .then(
      () => 'sent',
      error => error.message,
    )
  process.stdout.write(`${topic}: ${result}\n`)
}
await producer.disconnect()
