import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster, parseAddresses, TransactionalProducer } from '@weir/client'
import { createNodeEnv } from '@weir/core/node'
import { listOffsetsApi } from '@weir/protocol'
import { startWeir } from '../../packages/weir/dist/start-weir.js'

export const title = 'open transactions of one partition, committed or aborted on a node'
export const size = 2000

const TOPIC = 'growth'
const AT_ONCE = 50
const READ_COMMITTED = 1
const LATEST = -1

async function forEach(producers, task) {
  for (let at = 0; at < producers.length; at += AT_ONCE) {
    await Promise.all(producers.slice(at, at + AT_ONCE).map(task))
  }
}

async function lastStableOffset(cluster) {
  const response = await cluster.request('any', listOffsetsApi, {
    replicaId: -1,
    isolationLevel: READ_COMMITTED,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: LATEST }] }],
  })
  return Number(response.topics[0].partitions[0].offset)
}

export async function run(count, measure) {
  const storage = mkdtempSync(join(tmpdir(), 'weir-growth-'))
  const weir = await startWeir({ storage, topics: [TOPIC] })
  const env = createNodeEnv({ log: { level: 'silent' } })
  const cluster = new Cluster(env, { bootstrap: parseAddresses(weir.bootstrap), clientId: TOPIC })
  try {
    const producers = Array.from({ length: count }, (_, index) => {
      const options = { transactionalId: `t${index}`, timeoutMs: 900_000 }
      return new TransactionalProducer(cluster, options)
    })
    await forEach(producers, async producer => {
      await producer.init()
      const records = [{ key: null, value: Buffer.from('v'), timestamp: Date.now() }]
      await producer.send([{ topic: TOPIC, partition: 0, records }])
    })
    assert.equal(await lastStableOffset(cluster), 0)
    await measure(async () => {
      await forEach(producers, (each, index) => (index % 2 === 0 ? each.commit() : each.abort()))
      while ((await lastStableOffset(cluster)) < 2 * count) await sleep(10)
    })
    assert.equal(await lastStableOffset(cluster), 2 * count)
  } finally {
    cluster.close()
    await weir.stop()
    rmSync(storage, { recursive: true })
  }
}
