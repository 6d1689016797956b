import assert from 'node:assert/strict'
import {
  Cluster,
  createTopics,
  Producer,
  parseAddresses,
} from '../../packages/client/dist/index.js'
import { createNodeEnv } from '../../packages/core/dist/node/index.js'
import { startWeir } from '../../packages/weir/dist/start-weir.js'

export const title = 'ids of weir.dedup.by in one partition, to twice its limit'
export const size = 200_000

const RECORDS_AT_ONCE = 10_000

export async function run(ids, measure) {
  const weir = await startWeir()
  const env = createNodeEnv({ log: { level: 'silent' } })
  const cluster = new Cluster(env, { bootstrap: parseAddresses(weir.bootstrap) })
  const producer = new Producer(cluster, { lingerMs: 20, batchBytes: 200_000 })
  const send = id =>
    producer.send({ topic: 'ids', key: Buffer.from(`id-${id}`), value: Buffer.from('v') })
  try {
    const configs = new Map([['weir.dedup.by', 'key']])
    await createTopics(cluster, [{ name: 'ids', partitionCount: 1, replicationFactor: 1, configs }])
    await measure(async () => {
      for (let from = 0; from < ids; from += RECORDS_AT_ONCE) {
        await Promise.all(Array.from({ length: RECORDS_AT_ONCE }, (_, index) => send(from + index)))
      }
    })
    assert.equal((await send(ids)).offset, ids)
  } finally {
    await cluster.close()
    await weir.stop()
  }
}
