import assert from 'node:assert/strict'
import { after, before, beforeEach, test } from 'node:test'
import { startWeir } from 'weir'
import { placeOrder } from './checkout.mjs'

const ORDER = { id: 'order-1', amount: 30 }
let weir

before(async () => {
  weir = await startWeir({ topics: ['orders'] })
})
beforeEach(() => weir.reset())
after(() => weir.stop())

test('an order is placed although the leader moves twice', async () => {
  const fault = weir.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { times: 2 })
  assert.deepEqual(await placeOrder(weir.bootstrap, ORDER), { isPlaced: true, offset: 0 })
  assert.equal(fault.hits, 2)
})

test('an order that the broker refuses is reported', async () => {
  weir.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED')
  assert.deepEqual(await placeOrder(weir.bootstrap, ORDER), {
    isPlaced: false,
    reason: 'TOPIC_AUTHORIZATION_FAILED',
  })
})

test('orders continue at the next offset after the broker was killed', async () => {
  await placeOrder(weir.bootstrap, ORDER)
  await weir.brokers[0].kill()
  await weir.brokers[0].restart()
  assert.deepEqual(await placeOrder(weir.bootstrap, ORDER), { isPlaced: true, offset: 1 })
})
