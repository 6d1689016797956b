// The metadata usually shares its disk with records. Under heavy writes a sync takes seconds, far longer than
// an election timeout.

import { createTopicsApi, deleteTopicsApi } from '@weir/protocol'
import t from 'tap'
import { TestCluster } from '../testing/test-cluster.ts'
import type { WireClient } from '../testing/wire-client.ts'

/** For each call to the disk; an entry of the metadata log takes several. */
const SLOW_MS = 900
const TIMEOUT_MS = 60_000

function slowDown(cluster: TestCluster, ids: readonly number[], maxDelayMs: number): void {
  for (const id of ids) cluster.sim.disk(`n${id}`).faults.maxDelayMs = maxDelayMs
}

async function create(cluster: TestCluster, client: WireClient, name: string): Promise<unknown> {
  const topic = { name, numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }
  const request = client.request(createTopicsApi, 7, { topics: [topic], timeoutMs: TIMEOUT_MS })
  return (await cluster.complete(request)).topics[0]?.errorCode
}

for (const seed of [1, 2, 3]) {
  t.test(`slow disks change no controller and fence no broker, seed ${seed}`, async t => {
    const cluster = await TestCluster.start({ seed, combined: [1, 2, 3] })
    const { controller } = (await cluster.controller()).controlServices
    const { term } = controller.leadership
    const lineCount = cluster.sim.logs.length
    slowDown(cluster, cluster.ids, SLOW_MS)
    for (const id of cluster.ids) {
      const client = await cluster.connect(id)
      t.equal(await create(cluster, client, 'a'), 0)
      const request = { topicNames: ['a'], timeoutMs: TIMEOUT_MS }
      const { responses } = await cluster.complete(client.request(deleteTopicsApi, 5, request))
      t.equal(responses[0]?.errorCode, 0)
    }
    t.match(controller.leadership, { term, isActive: true })
    const lines = cluster.sim.logs.slice(lineCount).map(line => line.message)
    t.same(
      lines.filter(line => line.includes('fenced')),
      [],
    )
  })

  t.test(`a controller is elected although every sync takes seconds, seed ${seed}`, async t => {
    const cluster = await TestCluster.start({ seed, combined: [1, 2, 3, 4, 5] })
    const { leaderId } = (await cluster.controller()).controlServices.controller.leadership
    slowDown(cluster, cluster.ids, 2 * SLOW_MS)
    cluster.kill(leaderId as number)
    const { controller } = (await cluster.controller(TIMEOUT_MS)).controlServices
    t.equal(
      await create(cluster, await cluster.connect(controller.leadership.leaderId ?? 0), 'a'),
      0,
    )
  })
}

t.test('a controller whose disk hangs is replaced', async t => {
  const cluster = await TestCluster.start({ combined: [1, 2, 3] })
  const { leaderId } = (await cluster.controller()).controlServices.controller.leadership
  const other = cluster.ids.find(id => id !== leaderId) as number
  const client = await cluster.connect(other)
  slowDown(cluster, [leaderId as number], 1e9)
  const startMs = cluster.sim.nowMs
  await create(cluster, client, 'a')
  t.not(cluster.get(other).controlServices.controller.leadership.leaderId, leaderId)
  t.ok(cluster.sim.nowMs - startMs < 5_000)
})
