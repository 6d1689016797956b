// Charges the orders of the queue `orders`, and ends when no order has arrived for five seconds.
// The payments of customer 13 fail, unless the worker is started with --fixed.
import { ShareConsumer } from 'weir/client'

const IDLE_MS = 5000
const isFixed = process.argv.includes('--fixed')
const print = line => process.stdout.write(`${line}\n`)

const consumer = new ShareConsumer({
  bootstrap: process.env.WEIR_BOOTSTRAP ?? '127.0.0.1:9092',
  groupId: 'orders',
  topics: ['orders'],
  prefetch: 100,
})
process.once('SIGINT', () => consumer.close())

const customers = new Set()
let chargedCount = 0
// The first record may take longer, because the group has to form.
let idleTimer = setTimeout(() => consumer.close(), 6 * IDLE_MS)

function charge(record) {
  clearTimeout(idleTimer)
  idleTimer = setTimeout(() => consumer.close(), IDLE_MS)
  const order = JSON.parse(String(record.value))
  if (order.customer === 13 && !isFixed) throw new Error('card declined')
  customers.add(order.customer)
  chargedCount++
}

// The Kafka protocol cannot carry the handler's error to the broker, so the worker logs it.
function logFailure(error, { key, partition, offset, deliveryCount }) {
  print(`${key} at ${partition}/${offset}, delivery ${deliveryCount}: ${error.message}`)
}

await consumer.run(charge, { concurrency: 20, onError: logFailure })
clearTimeout(idleTimer)
print(`orders charged: ${chargedCount}, customers: ${customers.size}`)
