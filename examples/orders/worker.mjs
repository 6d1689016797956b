// Works off the queue `orders`. Run several: each order goes to one of them, those of a customer in their order.
// With --mended the payment of customer 13 works, too.
import { ShareConsumer } from 'weir/client'

const isMended = process.argv.includes('--mended')
const bootstrap = process.env.WEIR_BOOTSTRAP ?? '127.0.0.1:9092'
const consumer = new ShareConsumer({
  bootstrap,
  groupId: 'orders',
  topics: ['orders'],
  prefetch: 100,
})
const done = new Map()
const print = line => process.stdout.write(`${line}\n`)

process.once('SIGINT', () => consumer.close())
process.once('SIGTERM', () => consumer.close())
const timer = setInterval(() => {
  const count = [...done.values()].reduce((sum, each) => sum + each, 0)
  print(`${count} orders of ${done.size} customers`)
}, 1000)

async function pay(order, record) {
  if (order.customer === 13 && !isMended) {
    print(`payment ${order.number} of customer 13 fails, try ${record.deliveryCount}`)
    throw new Error('declined')
  }
  done.set(order.customer, (done.get(order.customer) ?? 0) + 1)
}

await consumer.run(record => pay(JSON.parse(record.value), record), { concurrency: 20 })
clearInterval(timer)
