import type { Services } from '@weir/broker/inspect'
import { ManualClock } from '@weir/core/memory'
import t from 'tap'
import type { ApiCall } from '../call/api-call.ts'
import { NodeHistory } from './node-history.ts'
import { nodePart } from './node-part.ts'
import { nodesOf } from './nodes.ts'
import { Survey } from './survey.ts'

const SESSION_MS = 9_000
const STOPPED_MS = 200_000

/** Broker 2 of an idle cluster last fetched a partition at the start, and stops at `STOPPED_MS`. */
async function stoppedBroker(quorumReplicas: readonly object[]) {
  const clock = new ManualClock({ startMs: 0, soon: fn => fn() })
  const led = {
    leaderState: { followers: [{ replicaId: 2, lastFetchMs: 1 }] },
    log: { sizeInBytes: 0 },
  }
  const services = {
    nodeId: 1,
    env: { clock },
    settings: { get: () => SESSION_MS },
    servers: { all: [] },
    logManager: { directories: [] },
    replicaManager: { partitions: () => [led], traffic: { all: () => [] } },
    quorum: () => ({ status: () => ({ membership: { voters: [] }, replicas: quorumReplicas }) }),
    metadata: {
      brokers: new Map([1, 2].map(brokerId => [brokerId, { brokerId, endpoints: [] }])),
      isActive: (id: number) => id === 1 || clock.nowMs() <= STOPPED_MS + SESSION_MS,
      topics: [
        {
          partitions: [
            { replicas: [1, 2], leader: 1 },
            { replicas: [2], leader: -1 },
          ],
        },
      ],
    },
  } as unknown as Services
  const history = new NodeHistory(services)
  while (!clock.step(600_000));
  const sources = {
    version: '1',

    survey: new Survey(services),
    history,
  }
  const call = { services } as ApiCall
  const parts = [await nodePart(call, sources)]
  return nodesOf(call, sources, { parts, silent: [{ nodeId: 2, reason: 'it is stopped' }] })[1]
}

t.test('a stopped broker has its last contact with the controller, and its replicas', async t => {
  const broker = await stoppedBroker([{ nodeId: 2, lastFetchMs: STOPPED_MS }])
  t.match(broker, { lastSeenMs: STOPPED_MS, partitions: 2, ledPartitions: 0 })
  t.equal(broker?.bytesInPerSecond, undefined)
})

t.test('a stopped controller is dated by its session, to within one sample', async t => {
  const lastSeenMs = (await stoppedBroker([]))?.lastSeenMs ?? 0
  t.ok(lastSeenMs > STOPPED_MS - 5_000 && lastSeenMs <= STOPPED_MS, `${lastSeenMs}`)
})
