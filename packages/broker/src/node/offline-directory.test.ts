// One of several data directories of a broker fails: others lead what was in it, and the broker serves
// the rest (D6).

import type { SimDisk } from '@weir/core/sim'
import { createTopicsApi } from '@weir/protocol'
import t from 'tap'
import { batchOf } from '../testing/data-plane.ts'
import { TestCluster } from '../testing/test-cluster.ts'
import { TestNode } from '../testing/test-node.ts'

const PARTITIONS = 6

t.test(
  'others lead what was in a directory that failed, and the broker serves the rest',
  async t => {
    const assignments = ['log.dirs=/data,/more']
    const cluster = await TestCluster.start({ combined: [1, 2, 3], assignments })
    const client = await cluster.connect(1)
    const counts = { numPartitions: PARTITIONS, replicationFactor: 3 }
    const topics = [{ name: 'a', ...counts, assignments: [], configs: [] }]
    await cluster.complete(client.request(createTopicsApi, 7, { topics, timeoutMs: 10_000 }))
    await cluster.sim.run({ forMs: 1_000 })
    const partitionsSeenBy = (id: number) =>
      cluster.get(id).services.metadata.topic('a')?.partitions ?? []
    const id = partitionsSeenBy(1)[0]?.leader ?? 0
    const other = id === 1 ? 2 : 1
    const { replicaManager } = cluster.get(id).services
    cluster.sim.disk(`n${id}`).fail('write', 1)
    replicaManager.getPartition('a', 0)?.appendAsLeader(batchOf(['x']), 'client', 0)
    await cluster.sim.run({ forMs: 2_000 })

    const isLost = (index: number) =>
      replicaManager.getPartition('a', index)?.log.isOffline === true
    const indexes = partitionsSeenBy(other).map(({ partitionIndex }) => partitionIndex)
    t.ok(indexes.some(isLost), 'something was lost')
    t.notOk(indexes.every(isLost), 'something is left')
    for (const { partitionIndex, leader, isr } of partitionsSeenBy(other)) {
      const what = `partition ${partitionIndex}: leader ${leader}, ISR ${isr}`
      t.equal(isr.includes(id), !isLost(partitionIndex), what)
      t.ok(isr.includes(leader), what)
    }
    t.notOk(cluster.get(id).isFenced)
    t.same(cluster.fatal, [])
  },
)

for (const [what, damage] of [
  ['is no directory', (disk: SimDisk) => disk.setContents('/more', Buffer.from('not mounted'))],
  ['cannot be read', (disk: SimDisk) => disk.makeDirectories('/more/meta.properties')],
] as const) {
  t.test(`a node starts while one of its data directories ${what}`, async t => {
    const assignments = ['log.dirs=/data,/more']
    const cluster = await TestCluster.start({ combined: [1], assignments })
    await cluster.stop(1)
    const disk = cluster.sim.disk('n1')
    disk.image.unlink(disk.image.root, 'more', cluster.sim.nowMs)
    damage(disk)
    await cluster.startAll([1])
    const client = await cluster.connect(1)
    const counts = { numPartitions: 4, replicationFactor: 1 }
    const topics = [{ name: 'new', ...counts, assignments: [], configs: [] }]
    const created = client.request(createTopicsApi, 7, { topics, timeoutMs: 10_000 })
    t.match(await cluster.complete(created), { topics: [{ errorCode: 0 }] })
    const { replicaManager } = cluster.get(1).services
    for (const index of [0, 1, 2, 3]) {
      const partition = replicaManager.getPartition('new', index)
      const outcome = partition?.appendAsLeader(batchOf(['x']), 'client', 0)
      t.match(outcome, { kind: 'appended' }, `partition ${index}`)
    }
  })
}

t.test('a data directory that is left out of the settings costs no committed records', async t => {
  const assignments = ['log.dirs=/data,/more', 'min.insync.replicas=2']
  const cluster = await TestCluster.start({ controllers: [9], brokers: [1, 2, 3], assignments })
  const client = await cluster.connect(1)
  const counts = { numPartitions: PARTITIONS, replicationFactor: 3 }
  const topics = [{ name: 'a', ...counts, assignments: [], configs: [] }]
  await cluster.complete(client.request(createTopicsApi, 7, { topics, timeoutMs: 10_000 }))
  await cluster.sim.run({ forMs: 1_000 })
  const leaders = () =>
    (cluster.get(9).controlServices.metadata.topic('a')?.partitions ?? []).map(
      ({ leader, partitionIndex }) =>
        cluster.nodes.get(leader)?.services.replicaManager.getPartition('a', partitionIndex),
    )
  for (const leader of leaders()) leader?.appendAsLeader(batchOf(['x']), 'client', 0)
  await cluster.sim.run({ forMs: 1_000 })
  for (const id of [3, 2, 1]) await cluster.stop(id)
  await cluster.complete(cluster.starting(1, ['log.dirs=/data']))
  await cluster.sim.run({ forMs: 1_000 })
  await cluster.startAll([2, 3])
  await cluster.sim.run(() => leaders().every(leader => leader?.isLeader === true), 30_000)
  t.same(
    leaders().map(leader => leader?.log.logEndOffset),
    Array(PARTITIONS).fill(1),
  )
})

t.test('a single node does not go on without records while a disk is not mounted', async t => {
  const both = 'log.dirs=/data,/more'
  const node = await TestNode.start([both])
  const client = await node.connect()
  const topic = { name: 'a', numPartitions: PARTITIONS, replicationFactor: 1 }
  const topics = [{ ...topic, assignments: [], configs: [] }]
  await node.complete(client.request(createTopicsApi, 7, { topics }))
  const partitions = () => [...node.node.services.replicaManager.partitions()]
  const ends = () => partitions().map(({ log }) => log.logEndOffset)
  for (const partition of partitions()) partition.appendAsLeader(batchOf(['x']), 'client', 0)
  await node.sim.run({ forMs: 1_000 })
  await node.stop()
  const { disk } = node.env
  await node.complete(disk.rename('/more', '/unmounted'))
  for (let attempt = 0; attempt < 2; attempt++) {
    await t.rejects(node.start(), /a data directory .* is now empty: mount its disk/)
  }
  await node.complete(disk.rename('/more', '/beneath'))
  await node.complete(disk.rename('/unmounted', '/more'))
  await node.start()
  t.same(ends(), Array(PARTITIONS).fill(1))
  await node.stop()
  await node.start(['log.dirs=/data'])
  t.same(ends().toSorted(), [0, 0, 0, 1, 1, 1], 'given up')
  await node.stop()
})
