import { Simulation } from '@weir/core/sim'
import type { TransactionGuard } from '@weir/log'
import { type ErrorName, errorCode } from '@weir/protocol'
import t from 'tap'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import { type JoinQuestion, TransactionJoins } from './transaction-joins.ts'

const HERE = 1
const ELSEWHERE = 2

interface SentTransaction {
  readonly transactionalId: string
  readonly producerEpoch: number
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[]
}

interface World {
  readonly sim: Simulation
  readonly joins: TransactionJoins
  /** What went to the other broker, by request. */
  readonly requests: SentTransaction[][]
  /** For partitions of the other broker; 'NONE' otherwise. */
  readonly errors: Map<number, ErrorName>
  isReachable: boolean
}

function openWorld(coordinator: number): World {
  const sim = new Simulation({ seed: 1 })
  const requests: SentTransaction[][] = []
  const errors = new Map<number, ErrorName>()
  const request = async (_brokerId: number, _api: unknown, body: unknown) => {
    if (!world.isReachable) throw new Error('no connection')
    const { transactions } = body as { transactions: SentTransaction[] }
    requests.push(transactions)
    return {
      errorCode: 0,
      resultsByTransaction: transactions.map(({ transactionalId, topics }) => ({
        transactionalId,
        topicResults: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map(partitionIndex => ({
            partitionIndex,
            partitionErrorCode: errorCode(errors.get(partitionIndex) ?? 'NONE'),
          })),
        })),
      })),
    }
  }
  const joins = new TransactionJoins(sim.env('one'), {
    nodeId: HERE,
    calls: { request } as unknown as BrokerCalls,
    coordinatorOf: () => coordinator,
    askHere: async () => () => 'NONE',
    retryPauseMs: () => 20,
    retryLimitMs: () => 100,
  })
  const world: World = { sim, joins, requests, errors, isReachable: true }
  return world
}

function guard(): TransactionGuard {
  const producer = { producerId: 7, producerEpoch: 0, startsAtZero: true }
  return { ...producer, lowestSequence: 0, isVerified: false, isInForce: true, createdMs: 0 }
}

function question(partitionIndex: number, change: Partial<JoinQuestion> = {}): JoinQuestion {
  const producer = { transactionalId: 'tx', producerId: 7, producerEpoch: 0 }
  return { ...producer, topic: 't', partitionIndex, verifyOnly: false, ...change }
}

t.test(
  'questions of one turn share a request, and an entry if they are about one transaction',
  async t => {
    const { sim, joins, requests } = openWorld(ELSEWHERE)
    const answers = Promise.all([
      joins.join(guard(), question(0)),
      joins.join(guard(), question(1)),
      joins.join(guard(), question(2, { transactionalId: 'other' })),
    ])
    t.same(await sim.complete(answers), ['NONE', 'NONE', 'NONE'])
    t.match(requests, [
      [
        { transactionalId: 'tx', topics: [{ name: 't', partitions: [0, 1] }] },
        { transactionalId: 'other', topics: [{ name: 't', partitions: [2] }] },
      ],
    ])
  },
)

t.test('an id that is asked for in two epochs goes into two requests', async t => {
  const { sim, joins, requests } = openWorld(ELSEWHERE)
  const answers = Promise.all([
    joins.join(guard(), question(0)),
    joins.join(guard(), question(0, { producerEpoch: 1 })),
  ])
  t.same(await sim.complete(answers), ['NONE', 'NONE'])
  t.same(requests.map(each => each.map(({ producerEpoch }) => producerEpoch)).sort(), [[0], [1]])
})

t.test('batches behind the first one wait for its answer', async t => {
  const { sim, joins, requests } = openWorld(ELSEWHERE)
  const first = guard()
  const answers = Promise.all([joins.join(first, question(0)), joins.join(first, question(0))])
  t.same(await sim.complete(answers), ['NONE', 'NONE'])
  t.equal(requests.length, 1)
  t.equal(first.isVerified, true)
})

t.test('each partition gets its own error', async t => {
  const { sim, joins, errors } = openWorld(ELSEWHERE)
  errors.set(1, 'PRODUCER_FENCED')
  const refused = guard()
  const answers = Promise.all([joins.join(guard(), question(0)), joins.join(refused, question(1))])
  t.same(await sim.complete(answers), ['NONE', 'PRODUCER_FENCED'])
  t.equal(refused.isVerified, false)
})

t.test('a coordinator that is gone, or was not found', async t => {
  const world = openWorld(ELSEWHERE)
  world.isReachable = false
  t.equal(await world.sim.complete(world.joins.join(guard(), question(0))), 'NETWORK_EXCEPTION')
  const { sim, joins } = openWorld(-1)
  t.equal(await sim.complete(joins.join(guard(), question(0))), 'COORDINATOR_NOT_AVAILABLE')
})
