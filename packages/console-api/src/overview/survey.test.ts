import type { Services } from '@weir/broker/inspect'
import { ManualClock } from '@weir/core/memory'
import t from 'tap'
import { Survey } from './survey.ts'

t.test('a look that failed is not kept', async t => {
  const clock = new ManualClock({ startMs: 0, soon: fn => fn() })
  let looks = 0
  const partitions = () => {
    if (looks++ === 0) throw new Error('a log was just closed')
    return []
  }
  const services = { env: { clock }, replicaManager: { partitions } } as unknown as Services
  const survey = new Survey(services)
  await t.rejects(survey.counts(), /just closed/)
  t.match(await survey.counts(), { partitions: 0 })
})
