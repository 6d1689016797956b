// A leader that was paused refuses batches until the controller has confirmed it. The batches behind
// them must get a retriable error, because librdkafka answers a sequence error with a new epoch.

import { createTopics } from '@weir/client'
import { buildRecordBatch, errorName, produceApi } from '@weir/protocol'
import t from 'tap'
import { clusterOf } from './clients.ts'
import { clusterOptionsOf } from './cluster-options.ts'
import { ClusterWorld } from './cluster-world.ts'

t.test('batches behind one that a paused leader refused are retriable', async t => {
  const options = clusterOptionsOf(1, { shape: 'combined', faults: [] })
  const world = new ClusterWorld({ ...options, disk: {}, net: {} })
  const { sim } = world
  for (const machine of world.machines) world.start(machine)
  await sim.run(() => world.running.length === world.machines.length)
  const leader = world.running.find(({ node }) => !node?.services.quorum()?.leadership.isActive)
  if (leader === undefined) throw new Error('all nodes are the active controller')
  const cluster = clusterOf(world, 'producer')
  const assignments = [[leader.id]]
  const topic = { name: 'a', partitionCount: -1, replicationFactor: -1, assignments }
  await sim.complete(createTopics(cluster, [topic]))
  await sim.run({ forMs: 500 })
  const send = async (baseSequence: number) => {
    const record = { timestamp: cluster.env.clock.nowMs(), key: null, value: `${baseSequence}` }
    const records = buildRecordBatch([record], { producerId: 7, producerEpoch: 0, baseSequence })
    const topicData = [{ name: 'a', partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: -1, timeoutMs: 5000, topicData }
    const asked = cluster.request(leader.id, produceApi, request, { maxVersion: 9 })
    const { responses } = await sim.complete(asked)
    return errorName(responses[0]?.partitionResponses[0]?.errorCode ?? -1)
  }
  t.equal(await send(0), 'NONE')
  t.equal(await send(2), 'OUT_OF_ORDER_SEQUENCE_NUMBER', 'a gap without a refusal')

  // Longer than half a session, and too short to lose the partition.
  world.pause(leader, 1200)
  t.equal(await send(1), 'NOT_LEADER_OR_FOLLOWER')
  await sim.run({ forMs: 500 })
  for (const sequence of [2, 3, 4, 5]) t.equal(await send(sequence), 'NOT_LEADER_OR_FOLLOWER')
  t.equal(await send(6), 'OUT_OF_ORDER_SEQUENCE_NUMBER', 'more than a producer has in flight')
  for (const sequence of [1, 2, 3, 4, 5]) t.equal(await send(sequence), 'NONE')
  const partition = leader.node?.services.replicaManager.getPartition('a', 0)
  t.match(partition, { highWatermark: 6, leaderEpoch: 0 }, 'each once, without a change of leader')
})
