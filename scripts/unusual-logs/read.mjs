// A kafkajs reader for run.mjs: read.mjs BOOTSTRAP KIND GROUP TOPIC... prints "TOPIC OFFSET" for each record.
import kafkajs from 'kafkajs'

const [bootstrap, , groupId, ...topics] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING })
const consumer = kafka.consumer({ groupId })
await consumer.connect()
await consumer.subscribe({ topics, fromBeginning: true })
await consumer.run({
  eachMessage: async ({ topic, message }) => console.log(topic, message.offset),
})
