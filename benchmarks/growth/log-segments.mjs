import assert from 'node:assert/strict'
import { buildRecordBatch } from '@weir/protocol'
import { withLog } from './lib/real-log.mjs'

export const title = 'segments in one partition, with one record each'
export const size = 1000

export async function run(segments, measure) {
  await withLog({ segmentBytes: 1024 }, async ({ log, append, settle }) => {
    await measure(async () => {
      for (let index = 0; index < segments; index++) {
        append(buildRecordBatch([{ timestamp: Date.now(), key: null, value: 'v'.repeat(900) }]))
        await settle()
      }
    })
    assert.equal(log.segmentCount, segments)
  })
}
