// Writes the logs that run.mjs has its clients read. Each has the offsets that a consumer must receive.
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const DEDUP = { 'weir.dedup.by': 'key' }
const COMPACT = {
  'cleanup.policy': 'compact',
  'segment.ms': '100',
  'min.cleanable.dirty.ratio': '0',
}
/** Their empty batches are more than the 1 MiB that clients fetch of a partition. */
const MANY_BATCHES = 18_000

/** Returns `{ topic, offsets, shareOffsets, endsWithMarker }` for each log. */
export async function writeLogs(bootstrap, dataDirectory) {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING })
  const admin = kafka.admin()
  const producer = kafka.producer({ idempotent: true })
  const transactional = kafka.producer({ transactionalId: 'unusual' })
  const clients = [admin, producer, transactional]
  for (const client of clients) await client.connect()
  const logs = []
  const write = async (topic, settings, fill) => {
    const configEntries = Object.entries(settings).map(([name, value]) => ({ name, value }))
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }] })
    const send = async (keys, { by = producer, value = 'v', headers } = {}) => {
      const messages = [...keys].map(key => ({ key, value, headers }))
      const [{ baseOffset }] = await by.send({ topic, messages })
      return Number(baseOffset)
    }
    const transact = async (keys, end) => {
      const transaction = await transactional.transaction()
      const offset = await send(keys, { by: transaction })
      await transaction[end]()
      return offset
    }
    const { offsets, shareOffsets = offsets, endsWithMarker = false } = await fill(send, transact)
    logs.push({ topic, offsets, shareOffsets, endsWithMarker })
  }

  await write('duplicates-between', DEDUP, async send => {
    for (let count = 0; count <= MANY_BATCHES; count++) await send('a')
    return { offsets: [0, await send('b')] }
  })
  await write('duplicate-batch-last', DEDUP, async send => {
    await send('a')
    await send('a')
    return { offsets: [0] }
  })
  await write('duplicates-in-last-batch', DEDUP, async send => {
    await send('abab')
    await send('acab')
    return { offsets: [0, 1, 5] }
  })
  await write('aborted-between', DEDUP, async (send, transact) => {
    const first = await transact('a', 'commit')
    for (let count = 0; count < 20; count++) await transact('bc', 'abort')
    const last = await send('d')
    await send('d')
    return { offsets: [first, last] }
  })
  await write('aborted-last', {}, async (send, transact) => {
    await send('a')
    await transact('bc', 'abort')
    return { offsets: [0], endsWithMarker: true }
  })
  await write('expired', { 'weir.ttl.ms': '3600000' }, async send => {
    const headers = { 'weir-ttl-ms': '1' }
    await send('ab', { headers })
    await send('c')
    await send('d', { headers })
    return { offsets: [0, 1, 2, 3], shareOffsets: [2] }
  })
  await write('compacted', COMPACT, async (send, transact) => {
    const value = 'v'.repeat(10_000)
    await send('abcd', { value })
    await transact('ef', 'abort')
    const offsets = [0, await send('b'), await send('c'), await send('d')]
    await sleep(200)
    offsets.push(await send('g'))
    const directory = join(dataDirectory, 'compacted-0')
    const bytes = () =>
      readdirSync(directory)
        .filter(name => name.endsWith('.log'))
        .reduce(
          (sum, name) =>
            sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
          0,
        )
    for (let tries = 0; tries < 200 && bytes() > 2 * value.length; tries++) await sleep(100)
    return { offsets }
  })
  for (const client of clients) await client.disconnect()
  return logs
}
