import {
  batchBaseSequence,
  batchProducerId,
  batchRecordCount,
  buildRecordBatch,
  KafkaError,
  records,
} from '@weir/protocol'
import { Schedule } from '@weir/shares'
import t from 'tap'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import { TopicAppender } from '../../peers/topic-appender.ts'
import { appendDamaged, batchOf, DataPlane } from '../../testing/data-plane.ts'
import { ScheduleRunner } from './schedule-runner.ts'
import { addSpan } from './scheduled-records.ts'

type Append = TopicAppender['append']

/** Moves `a` to `f`, which are due, to a target with `partitionCount` partitions. */
async function startRunner(partitionCount: number, append: Append) {
  const plane = await DataPlane.open()
  plane.createTopic('later', 1, { scheduleTo: 'mails' })
  await plane.produce('later', batchOf(['a', 'b', 'c', 'd', 'e', 'f']))
  const target = { topic: 'mails', partitionCount, maxMessageBytes: 1000 }
  const arrived: string[] = []
  /** By producer id and partition. */
  const sequences = new Map<string, number>()
  const appender: Pick<TopicAppender, 'append'> = {
    append: async (topic, partition, batch) => {
      if (partition >= target.partitionCount) {
        throw new KafkaError('LEADER_NOT_AVAILABLE', 'the partition has no leader')
      }
      await append(topic, partition, batch)
      const sender = `${batchProducerId(batch, 0)}:${partition}`
      const sequence = batchBaseSequence(batch, 0)
      if (sequence !== (sequences.get(sender) ?? sequence)) {
        throw new KafkaError('OUT_OF_ORDER_SEQUENCE_NUMBER', `sequence ${sequence}`)
      }
      sequences.set(sender, sequence + batchRecordCount(batch, 0))
      arrived.push(...valuesOf(batch))
    },
  }
  const { replicaManager, producerIds } = plane.services
  /** The target forgets the last record that came. */
  const lose = () => {
    for (const [sender, sequence] of sequences) sequences.set(sender, sequence - 1)
    arrived.pop()
  }
  const lead = () =>
    new ScheduleRunner(plane.env, {
      partition: plane.partition('later'),
      replicaManager,
      producerIds,
      appender: appender as TopicAppender,
      target: () => target,
      onLost: () => undefined,
    })
  return { plane, target, arrived, lose, lead, runner: lead() }
}

function valuesOf(batch: Buffer): string[] {
  return [...records(batch, 0)].map(({ value }) => String(value))
}

t.test('records on their way arrive in a target that was made again, smaller', async t => {
  let isThere = false
  const { plane, target, arrived, runner } = await startRunner(3, async () => {
    if (!isThere) throw new KafkaError('NOT_LEADER_OR_FOLLOWER', 'the topic is being deleted')
  })
  await plane.sim.run({ forMs: 1000 })
  t.same(arrived, [])
  isThere = true
  target.partitionCount = 1
  await plane.sim.run({ forMs: 60_000 })
  t.same(arrived.sort(), ['a', 'b', 'c', 'd', 'e', 'f'])
  runner.close()
})

t.test('waiting records that were deleted do not hold up the others', async t => {
  const { plane, arrived, runner } = await startRunner(1, async () => undefined)
  const dueMs = plane.env.clock.nowMs() + 5000
  const headers = [{ key: 'weir-deliver-at', value: String(dueMs) }]
  const waiting = ['g', 'h', 'i'].map(value => ({ timestamp: -1, key: null, value, headers }))
  const { baseOffset } = await plane.produce('later', buildRecordBatch(waiting))
  await plane.sim.run({ forMs: 1000 })
  await plane.sim.complete(plane.partition('later').log.advanceLogStartOffset(baseOffset + 2))
  await plane.sim.run({ forMs: 60_000 })
  t.same(arrived, ['a', 'b', 'c', 'd', 'e', 'f', 'i'])
  runner.close()
})

t.test('a record that the target refuses stays where it is, and holds up no other', async t => {
  const { plane, arrived, lead, runner } = await startRunner(1, async (_topic, _index, batch) => {
    if (valuesOf(batch).includes('g')) throw new KafkaError('INVALID_RECORD', 'it has no key')
  })
  await plane.sim.run({ forMs: 1000 })
  const { baseOffset } = await plane.produce('later', batchOf(['g', 'h']))
  await plane.sim.run({ forMs: 1000 })
  await plane.produce('later', batchOf(['i']))
  await plane.sim.run({ forMs: 120_000 })
  t.same(arrived, ['a', 'b', 'c', 'd', 'e', 'f', 'h', 'i'])
  t.equal(plane.partition('later').log.logStartOffset, baseOffset)
  runner.close()
  const next = lead()
  await plane.produce('later', batchOf(['j']))
  await plane.sim.run({ forMs: 120_000 })
  t.equal(arrived.at(-1), 'j')
  t.equal(plane.partition('later').log.logStartOffset, baseOffset, 'the next leader knows of it')
  next.close()
})

t.test('records that cannot be read do not hold up the others', async t => {
  const { plane, arrived, runner } = await startRunner(1, async () => undefined)
  await plane.sim.run({ forMs: 1000 })
  appendDamaged(plane.partition('later'), ['g', 'h'])
  await plane.produce('later', batchOf(['i']))
  await plane.sim.run({ forMs: 1000 })
  t.same(arrived, ['a', 'b', 'c', 'd', 'e', 'f', 'i'])
  runner.close()
})

t.test('a target that has lost records gets the next ones', async t => {
  let isElecting = false
  const { plane, arrived, lose, runner } = await startRunner(1, async () => {
    if (!isElecting) return
    isElecting = false
    throw new KafkaError('NOT_LEADER_OR_FOLLOWER', 'another replica leads, and has less')
  })
  await plane.sim.run({ forMs: 1000 })
  isElecting = true
  lose()
  await plane.produce('later', batchOf(['g', 'h']))
  await plane.sim.run({ forMs: 60_000 })
  t.same(arrived, ['a', 'b', 'c', 'd', 'e', 'g', 'h'])
  runner.close()
})

t.test('a batch whose records are due together is read once for all of them', async t => {
  const { plane, arrived, runner } = await startRunner(1, async () => undefined)
  await plane.sim.run({ forMs: 1000 })
  const partition = plane.partition('later')
  let readCount = 0
  const read = partition.read.bind(partition)
  partition.read = request => {
    readCount++
    return read(request)
  }
  await plane.produce('later', batchOf(Array.from({ length: 100 }, (_, index) => `${index}`)))
  await plane.sim.run({ forMs: 1000 })
  t.equal(arrived.length, 106)
  t.ok(readCount < 30, `${readCount} reads`)
  runner.close()
})

t.test('a record gets the checks of its target, also where its leader is the same', async t => {
  const plane = await DataPlane.open()
  plane.createTopic('plain', 1, { maxMessageBytes: 1000 })
  plane.createTopic('compacted', 1, { log: { cleanupCompact: true } })
  const { services, image: metadata } = plane
  const appender = new TopicAppender(plane.env, {
    nodeId: services.nodeId,
    metadata,
    replicaManager: services.replicaManager,
    calls: {} as BrokerCalls,
    schemaChecks: null,
  })
  const append = async (topic: string, value: string) => {
    try {
      await plane.sim.complete(appender.append(topic, 0, batchOf([value])))
      return null
    } catch (error) {
      return (error as KafkaError).errorName
    }
  }
  t.equal(await append('plain', 'small'), null)
  t.equal(await append('plain', 'large'.repeat(1000)), 'MESSAGE_TOO_LARGE')
  t.equal(await append('compacted', 'without a key'), 'INVALID_RECORD')
})

t.test(
  'a batch of cron records is taken in over many turns, and long keys are not kept',
  async t => {
    const headers = [{ key: 'weir-cron', value: '0 9 * * *' }]
    const keyOf = (index: number) => `${'k'.repeat(1000)}${index % 1500}`
    const made = Array.from({ length: 2000 }, (_, index) => {
      return { timestamp: 0, key: keyOf(index), value: 'v', headers }
    })
    const schedule = new Schedule()
    const add = t.capture(schedule, 'add', schedule.add)
    const counts: number[] = []
    for (const _ of addSpan(schedule, { chunk: buildRecordBatch(made), position: 0 }, true)) {
      const calls = add()
      counts.push(calls.length)
      t.ok(calls.every(({ args }) => (args[0].key?.length ?? 0) <= 44))
    }
    t.ok(Math.max(...counts) <= 200, `${Math.max(...counts)} records in a turn`)
    t.equal(schedule.size, 1500, 'equal keys replace each other, and only those')
  },
)
