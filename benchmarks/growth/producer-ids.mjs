import assert from 'node:assert/strict'
import { buildRecordBatch } from '@weir/protocol'
import { withLog } from './lib/real-log.mjs'

export const title = 'producer ids with one record each, in segments of 1 MiB'
export const size = 10_000

export async function run(producers, measure) {
  await withLog({ segmentBytes: 1024 * 1024 }, async ({ log, append, settle }) => {
    await measure(async () => {
      for (let producerId = 0; producerId < producers; producerId++) {
        const record = { timestamp: Date.now(), key: null, value: 'v'.repeat(200) }
        append(buildRecordBatch([record], { producerId, producerEpoch: 0, baseSequence: 0 }))
        if (producerId % 500 === 0) await settle()
      }
      await settle()
    })
    assert.equal(log.activeProducers().length, producers)
  })
}
