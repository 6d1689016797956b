import { KafkaError } from '@weir/protocol'
import t from 'tap'
import { batchOf, DataPlane } from '../../testing/data-plane.ts'
import type { SharePartition } from '../delivery/share-partition.ts'
import type { DeadLetterTopic } from './dead-letter-topic.ts'
import { DeadLetterSender } from './dead-letters.ts'

t.test('a record that its topic refuses does not hold up those beside it', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('t')
  for (const value of ['a', 'large', 'b']) await plane.produce('t', batchOf([value]))
  let attemptCount = 0
  const topic = {
    open: async () => ({ partitionCount: 1, maxBytes: 1 }),
    append: async () => {
      if (++attemptCount === 2) throw new KafkaError('MESSAGE_TOO_LARGE', 'it is too large')
    },
  }
  const rules = { deadLetterTopic: 'dlq', copiesDeadLetters: true, maxDeliveryCount: 5 }
  const share = { key: { groupId: 'g' }, partition: plane.partition('t'), rules, isClosed: false }
  const done: number[] = []
  const sender = new DeadLetterSender(plane.env, topic as unknown as DeadLetterTopic)
  const letters = { firstOffset: 0, endOffset: 3, deliveryCount: 1, isRejected: true }
  sender.send(share as unknown as SharePartition, letters, sent => {
    for (let offset = sent.firstOffset; offset < sent.endOffset; offset++) done.push(offset)
  })
  await plane.sim.run({ forMs: 100 })
  t.same(done, [0, 2])
  await plane.sim.run({ forMs: 2000 })
  t.same(done, [0, 2, 1])
  t.equal(sender.sentCount, 3)
})
