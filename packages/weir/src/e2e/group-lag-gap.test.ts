// The lag of a group while one of its partitions has no leader.
import {
  Cluster,
  commitGroupOffsets,
  createTopics,
  describeGroup,
  groupLag,
  Producer,
  parseAddresses,
  totalLag,
} from '@weir/client'
import { createNodeEnv } from '@weir/core/node'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import { until } from '../testing/queue-kit.ts'

t.test('a partition without a leader is a named gap, not a lag of 0', async t => {
  const weir = await startWeir({ brokers: 3 })
  const env = createNodeEnv({ log: { level: 'silent' } })
  const bootstrap = parseAddresses(weir.bootstrap) ?? []
  const cluster = new Cluster(env, { bootstrap })
  const impatient = new Cluster(env, { bootstrap, retryTimeoutMs: 500 })
  t.teardown(async () => {
    cluster.close()
    impatient.close()
    await weir.stop()
  })
  await createTopics(cluster, [{ name: 'orders', partitionCount: 3, replicationFactor: 1 }])
  const places = [0, 1, 2].map(partition => ({ topic: 'orders', partition }))
  await until(async () => (await cluster.topic('orders').catch(() => null)) !== null)
  const producer = new Producer(cluster)
  await Promise.all(places.map(place => producer.send({ ...place, key: null, value: 'x' })))
  await commitGroupOffsets(
    cluster,
    'shop',
    places.map(place => ({ ...place, offset: 0 })),
  )
  const group = await describeGroup(cluster, 'shop')
  const { partitions } = await cluster.topic('orders')
  const lost = partitions.find(({ leaderId }) => leaderId !== group.coordinatorId)
  await weir.brokers.find(({ id }) => id === lost?.leaderId)?.kill()
  await until(async () => {
    await cluster.retry(() => cluster.refreshMetadata(['orders']))
    return cluster.cachedTopic('orders')?.partitions[lost?.partitionIndex ?? 0]?.leaderId === -1
  })
  const { lag, gaps } = totalLag(await groupLag(impatient, group))
  t.equal(lag, 2)
  t.same(
    gaps.map(({ partition, gap }) => [partition, gap]),
    [[lost?.partitionIndex, 'LEADER_NOT_AVAILABLE']],
  )
})
