// A consumer quota limits the size of a response, and that limit becomes the length of a disk read.

import type { FetchResponse } from '@weir/protocol'
import t from 'tap'
import { batchOf, DataPlane } from '../../testing/data-plane.ts'

t.test('no consumer quota makes a read from disk look like a damaged segment', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('a')
  for (let index = 0; index < 40; index++) await plane.produce('a', batchOf([`${index}`]))
  await plane.restart()
  const entity = [{ type: 'client-id', name: plane.clientId }] as const
  const failed: string[] = []
  for (let rate = 1000; rate < 1040; rate++) {
    plane.image.replay({ kind: 'clientQuota', entity, key: 'consumer_byte_rate', value: `${rate}` })
    for (const fetchOffset of [30, 11, 2]) {
      const asked = plane.askFetch(12, { topics: [{ topic: 'a', partitions: [{ fetchOffset }] }] })
      const { responses } = await plane.response<FetchResponse>(asked)
      if (responses[0]?.partitions[0]?.errorCode !== 0) failed.push(`${rate} at ${fetchOffset}`)
    }
  }
  t.same(failed, [])
  t.notOk(plane.sim.logs.some(({ message }) => message.includes('rebuilding the indexes')))
})
