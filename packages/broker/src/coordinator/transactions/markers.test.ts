// Markers on their way to partitions of other brokers: errors, moves of leaders, deletions, repetitions.

import { MetadataImage } from '@weir/controller'
import { Simulation } from '@weir/core/sim'
import {
  type ErrorName,
  errorCode,
  KafkaError,
  type WriteTxnMarkersRequestInit,
} from '@weir/protocol'
import type { MarkerJob, WrittenMarkers } from '@weir/transactions'
import t from 'tap'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import { MarkerFeed } from './marker-feed.ts'
import { MarkerRequests, type PartitionMarker } from './marker-requests.ts'
import { MarkerWriter } from './marker-writer.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

interface Sent {
  readonly brokerId: number
  /** `producer id: topic-partition ...` of each marker. */
  readonly markers: readonly string[]
}

class World {
  readonly sim = new Simulation({ seed: 1 })
  readonly env = this.sim.env('node')
  readonly image = new MetadataImage()
  readonly sent: Sent[] = []
  /** What leaders answer, in order; then NONE. A null is a broken connection. */
  readonly answers: (ErrorName | null)[] = []
  isFresh = true
  /** How long a partition takes whose replicas were slow before. */
  slowMs = 0
  readonly writer: MarkerWriter

  constructor() {
    this.image.replay({ kind: 'topic', name: 't', topicId: TOPIC_ID })
    for (const index of [0, 1, 2]) this.lead(index, index)
    const calls = {
      request: async (brokerId: number, _api: unknown, body: WriteTxnMarkersRequestInit) =>
        await this.#answer(brokerId, body),
    } as unknown as BrokerCalls
    const slowCalls = {
      request: async (brokerId: number, _api: unknown, body: WriteTxnMarkersRequestInit) => {
        await this.env.clock.sleep(this.slowMs)
        return await this.#answer(brokerId, body)
      },
    } as unknown as BrokerCalls
    this.writer = new MarkerWriter(this.env, {
      nodeId: 0,
      metadata: this.image,
      catchUp: async () => this.isFresh,
      writeHere: async marker => {
        this.sent.push({ brokerId: 0, markers: [nameOf(marker)] })
        return this.answers.shift() ?? 'NONE'
      },
      requests: new MarkerRequests(this.env, calls, slowCalls),
    })
  }

  lead(partitionIndex: number, leader: number): void {
    this.image.replay({
      kind: 'partition',
      topicId: TOPIC_ID,
      partitionIndex,
      replicas: [0, 1, 2],
      isr: [0, 1, 2],
      addingReplicas: [],
      removingReplicas: [],
      elr: [],
      lastKnownElr: [],
      leader,
      leaderRecoveryState: 0,
      leaderEpoch: 1,
      partitionEpoch: 0,
    })
  }

  async #answer(brokerId: number, { markers }: WriteTxnMarkersRequestInit) {
    const names = markers.map(({ producerId, topics }) => {
      const partitions = topics.flatMap(({ name, partitionIndexes }) =>
        partitionIndexes.map(index => `${name}-${index}`),
      )
      return `${producerId}: ${partitions.join(' ')}`
    })
    this.sent.push({ brokerId, markers: names })
    await this.env.clock.sleep(2)
    const error = this.answers.length > 0 ? this.answers.shift() : 'NONE'
    if (error === null || error === undefined) throw new Error('broken')
    return {
      markers: markers.map(({ producerId, topics }) => ({
        producerId,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map(partitionIndex => ({
            partitionIndex,
            errorCode: errorCode(error),
          })),
        })),
      })),
    }
  }

  write(partitionIndex: number, producerId = 7, isWanted = () => true): Promise<boolean> {
    return this.writer.write(markerOf(partitionIndex, producerId), isWanted)
  }
}

function markerOf(partitionIndex: number, producerId: number): PartitionMarker {
  const marker = { producerId, producerEpoch: 1, isCommit: true, coordinatorEpoch: 3 }
  return { marker: { ...marker, transactionVersion: 2 }, topic: 't', partitionIndex }
}

function nameOf({ marker, topic, partitionIndex }: PartitionMarker): string {
  return `${marker.producerId}: ${topic}-${partitionIndex}`
}

const JOB: MarkerJob = {
  transactionalId: 'tx',
  producerId: 7,
  producerEpoch: 1,
  decidedMs: 1000,
  isCommit: true,
  transactionVersion: 2,
  topics: [{ topic: 't', partitionIndexes: [0, 1] }],
}

t.test('a marker is sent until its partition has it, to whoever leads it then', async t => {
  const world = new World()
  world.answers.push('NOT_LEADER_OR_FOLLOWER', null, 'NOT_ENOUGH_REPLICAS', 'REQUEST_TIMED_OUT')
  const written = world.write(1)
  await world.sim.run(() => world.sent.length === 2)
  world.lead(1, 2)
  t.equal(await world.sim.complete(written), true)
  t.same(
    world.sent.map(each => each.brokerId),
    [1, 1, 2, 2, 2],
  )
})

t.test('markers of one turn share a request, and the next waits for its response', async t => {
  const world = new World()
  const first = [world.write(1, 7), world.write(1, 8)]
  await world.sim.run(() => world.sent.length === 1)
  const second = [world.write(1, 9), world.write(1, 10)]
  await world.sim.complete(Promise.all([...first, ...second]))
  t.same(
    world.sent.map(each => each.markers),
    [
      ['7: t-1', '8: t-1'],
      ['9: t-1', '10: t-1'],
    ],
  )
})

t.test('what a partition says decides whether the marker counts as written', async t => {
  const cases: readonly [ErrorName, boolean][] = [
    ['INVALID_PRODUCER_EPOCH', true],
    ['TRANSACTION_COORDINATOR_FENCED', false],
  ]
  for (const [error, isWritten] of cases) {
    for (const partitionIndex of [0, 1]) {
      const world = new World()
      world.answers.push(error)
      t.equal(await world.sim.complete(world.write(partitionIndex)), isWritten, error)
      t.equal(world.sent.length, 1)
    }
  }
})

t.test('a partition is gone only if the newest metadata say so', async t => {
  const world = new World()
  world.isFresh = false
  const written = world.write(3)
  await world.sim.complete(world.env.clock.sleep(1000))
  world.lead(3, 1)
  t.equal(await world.sim.complete(written), true)
  t.equal(world.sent.length, 1, 'it was only new to this broker')
  world.isFresh = true
  t.equal(await world.sim.complete(world.write(4)), true)
  t.equal(world.sent.length, 1, 'a deleted partition needs no marker')
})

t.test('nobody writes what is not wanted any more', async t => {
  const world = new World()
  world.lead(1, -1)
  let isWanted = true
  const written = world.write(1, 7, () => isWanted)
  await world.sim.complete(world.env.clock.sleep(100))
  isWanted = false
  t.equal(await world.sim.complete(written), false)
  t.same(world.sent, [])
})

t.test('a feed reports each marker once, and again if that fails', async t => {
  const world = new World()
  const asked: boolean[] = []
  const reports: (readonly WrittenMarkers[])[] = []
  const feed = new MarkerFeed(world.env, {
    coordinatorEpoch: 3,
    writer: world.writer,
    next: async includesOld => {
      asked.push(includesOld)
      if (asked.length === 1) return [JOB]
      if (asked.length === 2) throw new KafkaError('COORDINATOR_NOT_AVAILABLE', 'not committed')
      // The same once more: it is on its way.
      if (asked.length === 3) return [JOB]
      return await new Promise(() => undefined)
    },
    report: async written => {
      reports.push(written)
      if (reports.length === 1) throw new KafkaError('COORDINATOR_NOT_AVAILABLE', 'no replicas')
    },
  })
  world.lead(1, -1)
  world.env.log.background(feed.run(), 'a feed')
  await world.sim.complete(world.env.clock.sleep(500))
  world.lead(1, 1)
  await world.sim.complete(world.env.clock.sleep(2000))
  feed.close()
  t.same(asked, [false, false, true, false])
  t.same(
    world.sent.map(each => each.markers),
    [['7: t-0'], ['7: t-1']],
  )
  const partitions = reports.map(each => each.map(one => one.topics[0]?.partitionIndexes[0]))
  t.same(partitions, [[0], [0], [1]])
})

t.test(
  'a shard that was loaded again gets each marker again, also those it knew of before',
  async t => {
    const world = new World()
    const reports: (readonly WrittenMarkers[])[] = []
    let asked = 0
    const feed = new MarkerFeed(world.env, {
      coordinatorEpoch: 3,
      writer: world.writer,
      next: async () => {
        asked++
        if (asked === 1) return [JOB]
        if (asked > 3) return await new Promise(() => undefined)
        await world.env.clock.sleep(500)
        if (asked === 2) throw new KafkaError('NOT_COORDINATOR', 'loaded again')
        return [JOB]
      },
      report: async written => {
        reports.push(written)
      },
    })
    world.lead(1, -1)
    world.env.log.background(feed.run(), 'a feed')
    await world.sim.complete(world.env.clock.sleep(2000))
    world.lead(1, 1)
    await world.sim.complete(world.env.clock.sleep(2000))
    feed.close()
    const partitions = reports.map(each => each.map(one => one.topics[0]?.partitionIndexes[0]))
    t.same(partitions, [[0], [0], [1]])
  },
)

t.test('a job from before a report sends no marker after it', async t => {
  const world = new World()
  const job = { ...JOB, topics: [{ topic: 't', partitionIndexes: [1] }] }
  let give: (jobs: MarkerJob[]) => void = () => undefined
  const given = new Promise<MarkerJob[]>(resolve => {
    give = resolve
  })
  let asked = 0
  const feed = new MarkerFeed(world.env, {
    coordinatorEpoch: 3,
    writer: world.writer,
    next: async () => {
      asked++
      if (asked === 1) return [job]
      return asked === 2 ? await given : await new Promise(() => undefined)
    },
    // Both responses waited for the same records.
    report: () => {
      give([job])
      return Promise.resolve()
    },
  })
  world.env.log.background(feed.run(), 'a feed')
  await world.sim.complete(world.env.clock.sleep(2000))
  feed.close()
  t.same(
    world.sent.map(each => each.markers),
    [['7: t-1']],
  )
})

t.test(
  'two markers of one producer have a request each, since the response names only it',
  async t => {
    const world = new World()
    const first = world.write(1, 8)
    await world.sim.run(() => world.sent.length === 1)
    const old = markerOf(1, 7)
    const next = { ...old, marker: { ...old.marker, producerEpoch: 2, isCommit: false } }
    const both = [old, next].map(each => world.writer.write(each, () => true))
    await world.sim.complete(Promise.all([first, ...both]))
    t.same(
      world.sent.map(each => each.markers),
      [['8: t-1'], ['7: t-1'], ['7: t-1']],
    )
  },
)

t.test('markers do not wait for the replicas of another partition', async t => {
  const world = new World()
  world.slowMs = 3_000
  world.answers.push('REQUEST_TIMED_OUT')
  let isSlowWritten = false
  const slow = world.write(1, 7).then(() => {
    isSlowWritten = true
  })
  await world.sim.run(() => world.sent.length === 1)
  await world.sim.run({ forMs: 100 })
  world.lead(2, 1)
  t.equal(await world.sim.complete(world.write(2, 8)), true)
  t.notOk(isSlowWritten)
  await world.sim.complete(slow)
  t.same(
    world.sent.map(each => each.markers),
    [['7: t-1'], ['8: t-2'], ['7: t-1']],
  )
})
