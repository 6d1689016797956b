// Transactions of kafkajs, unmodified, that fail at each step.
import kafkajs, { type Producer, type Transaction } from 'kafkajs'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import type { Weir } from '../weir.ts'

const { Kafka, logLevel } = kafkajs

interface World {
  readonly weir: Weir
  readonly producer: Producer
  /** Values that a reader of committed records gets, up to and with `last`. */
  readUntil(last: string): Promise<string[]>
}

async function withTransactions(use: (world: World) => Promise<void>): Promise<void> {
  const weir = await startWeir({ topics: ['t'] })
  const kafka = new Kafka({ brokers: [weir.bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({
    transactionalId: 'tx',
    idempotent: true,
    maxInFlightRequests: 1,
  })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 50 })
  const readUntil = async (last: string): Promise<string[]> => {
    const values: string[] = []
    await consumer.connect()
    await consumer.subscribe({ topic: 't', fromBeginning: true })
    await new Promise<void>((resolve, reject) => {
      const eachMessage = async ({ message }: { message: { value: Buffer | null } }) => {
        values.push(String(message.value))
        if (values.at(-1) === last) resolve()
      }
      consumer.run({ eachMessage }).catch(reject)
    })
    return values
  }
  try {
    await producer.connect()
    await use({ weir, producer, readUntil })
  } finally {
    await producer.disconnect()
    await consumer.disconnect()
    await weir.stop()
  }
}

async function begin(producer: Producer, value: string): Promise<Transaction> {
  const transaction = await producer.transaction()
  await transaction.send({ topic: 't', messages: [{ value }] })
  return transaction
}

t.test('records of a transaction are refused, and the next one works', async t => {
  await withTransactions(async ({ weir, producer, readUntil }) => {
    const fault = weir.faults.failTransaction('records', { transactionalId: 'tx' })
    const transaction = await producer.transaction()
    await t.rejects(transaction.send({ topic: 't', messages: [{ value: 'refused' }] }))
    t.equal(fault.hits, 1)
    await transaction.abort()
    await (await begin(producer, 'kept')).commit()
    t.same(await readUntil('kept'), ['kept'])
  })
})

t.test('a transaction that is aborted right before its commit leaves nothing', async t => {
  await withTransactions(async ({ weir, producer, readUntil }) => {
    const transaction = await begin(producer, 'lost')
    weir.faults.failTransaction('commit')
    await t.rejects(transaction.commit())
    const kafka = new Kafka({ brokers: [weir.bootstrap], logLevel: logLevel.NOTHING })
    const next = kafka.producer({ transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 })
    await next.connect()
    await (await begin(next, 'kept')).commit()
    await next.disconnect()
    t.same(await readUntil('kept'), ['kept'])
  })
})

t.test('a commit whose response is lost has happened', async t => {
  await withTransactions(async ({ weir, producer, readUntil }) => {
    const transaction = await begin(producer, 'kept')
    const fault = weir.faults.failTransaction('committed')
    // kafkajs does not repeat it: the application has to find out.
    await t.rejects(transaction.commit(), /Closed connection/)
    t.equal(fault.hits, 1)
    t.same(await readUntil('kept'), ['kept'])
  })
})

t.test('a step that there is not is named', async t => {
  await withTransactions(async ({ weir }) => {
    const { faults } = weir
    t.throws(
      () => faults.failTransaction('begin' as 'commit'),
      /no step 'begin': choose from records/,
    )
  })
})
