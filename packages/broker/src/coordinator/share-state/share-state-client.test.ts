import { Simulation } from '@weir/core/sim'
import { listGroupsApi } from '@weir/protocol'
import t from 'tap'
import { BrokerCalls } from '../../peers/broker-calls.ts'
import { PartitionState } from '../../queues/delivery/stored-share-state.ts'
import { TestCluster } from '../../testing/test-cluster.ts'
import type { ShareStates } from './share-state-client.ts'
import { SHARE_STATE_TOPIC } from './share-state-coordinator.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** A little more than an election after the leader went silent, and one attempt at it. */
const LIMIT_MS = 20_000

t.test('nobody waits for long for a broker that stands still', async t => {
  const cluster = await TestCluster.start({
    combined: [1, 2, 3],
    assignments: ['share.coordinator.state.topic.num.partitions=1'],
  })
  const { sim } = cluster
  const statesOf = (nodeId: number) => cluster.get(nodeId).services.shares.states
  const state = { groupId: 'g', topicId: TOPIC_ID, partition: 0, stateEpoch: 1, startOffset: 0 }
  await cluster.complete(statesOf(1).initialize(state, 10_000))
  const leader = cluster.get(1).services.metadata.topic(SHARE_STATE_TOPIC)?.partitions[0]?.leader
  const other = leader === 1 ? 2 : 1
  const write = (startOffset: number) => {
    const { groupId, topicId, partition, stateEpoch } = state
    const key = { groupId, topicId, partition, stateEpoch, leaderEpoch: 0 }
    const written = { ...key, startOffset, deliveryCompleteCount: 0, stateBatches: [] }
    return cluster.complete(statesOf(other).write(written, 60_000))
  }
  await write(1)
  const { metadata } = cluster.get(other).services
  const calls = new BrokerCalls(sim.env(`n${other}`), { nodeId: other, metadata })
  const ask = () => calls.request(leader ?? -1, listGroupsApi, {})
  await cluster.complete(ask())
  sim.pause(`n${leader}`)
  const pausedMs = sim.nowMs
  await t.rejects(cluster.complete(ask()), 'it leads nothing any more')
  t.ok(sim.nowMs - pausedMs < LIMIT_MS, `${sim.nowMs - pausedMs} ms`)
  await write(2)
  t.ok(sim.nowMs - pausedMs < LIMIT_MS, `a state is written after ${sim.nowMs - pausedMs} ms`)
})

t.test('the state of a group that was deleted is not that of a new one of its name', async t => {
  const stored = { stateEpoch: 1, startOffset: 0, stateBatches: [] }
  const states = {
    read: async () => ({ ...stored }),
    write: async ({ startOffset }: { startOffset: number }) => {
      stored.startOffset = startOffset
    },
  }
  const key = { groupId: 'g', topicId: TOPIC_ID, partition: 0 }
  const env = new Simulation({ seed: 1 }).env('n1')
  const state = new PartitionState(env, states as unknown as ShareStates, key, 0)
  await state.read()
  await state.write({ startOffset: 5, deliveryCompleteCount: 0, stateBatches: [] })
  t.ok(await state.isInForce())
  stored.startOffset = 0
  t.notOk(await state.isInForce(), 'its epochs begin anew')
})
