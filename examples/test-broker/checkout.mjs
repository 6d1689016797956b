// The code under test: it sends an order, and reports whether the broker has stored it.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

export async function placeOrder(bootstrap, order) {
  const kafka = new Kafka({
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 20, maxRetryTime: 500, retries: 50 },
  })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  try {
    const messages = [{ key: order.id, value: JSON.stringify(order) }]
    const [{ baseOffset }] = await producer.send({ topic: 'orders', messages })
    return { isPlaced: true, offset: Number(baseOffset) }
  } catch (error) {
    return { isPlaced: false, reason: error.type }
  } finally {
    await producer.disconnect()
  }
}
