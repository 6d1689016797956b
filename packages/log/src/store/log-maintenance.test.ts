import t from 'tap'
import { append, batch, openWorld, START_MS } from '../testing/test-kit.ts'

t.test('the background work removes producers after producer.id.expiration.ms', async t => {
  const { log, sim } = await openWorld(
    { producerIdExpirationMs: 10_000 },
    { manager: { retentionCheckMs: 1000 } },
  )
  const first = { producerEpoch: 0, baseSequence: 0 }
  append(log, batch({ ...first, producerId: 1 }))
  append(log, batch({ ...first, producerId: 2, timestamp: START_MS + 5000 }))
  append(log, batch({ ...first, producerId: 3, isTransactional: true }))
  const idsAfter = async (forMs: number) => {
    await sim.run({ forMs })
    return log.activeProducers().map(each => each.producerId)
  }
  t.same(await idsAfter(9000), [1, 2, 3])
  t.same(await idsAfter(3000), [2, 3])
  t.same(await idsAfter(5000), [3], 'an open transaction keeps its producer')
})
