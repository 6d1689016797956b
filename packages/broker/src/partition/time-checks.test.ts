import type { Workers } from '@weir/core'
import { buildRecordBatch, type Codec } from '@weir/protocol'
import t from 'tap'
import { checkTimes } from './time-checks.ts'

async function check(codec: Codec, key: string, texts: readonly string[]) {
  let jobCount = 0
  const workers = {
    run: async (job: { run(context: unknown, input: unknown): unknown }, input: unknown) => {
      jobCount++
      return job.run(null, input)
    },
  } as unknown as Workers
  const records = buildRecordBatch(
    texts.map(text => ({
      timestamp: 0,
      key: Buffer.from('k'),
      value: null,
      headers: [{ key, value: Buffer.from(text) }],
    })),
    { codec },
  )
  const valid = { kind: 'valid', records, recordCount: texts.length, maxTimestamp: 0 } as const
  const outcome = await checkTimes(workers, valid, { nowMs: 0, isCompacted: true })
  const wrong = outcome.kind === 'invalid' ? outcome.recordErrors.map(each => each.batchIndex) : []
  return { wrong, jobCount }
}

t.test('only small uncompressed batches without cron are checked on the event loop', async t => {
  t.same(await check('none', 'weir-delay-ms', ['5', 'soon']), { wrong: [1], jobCount: 0 })
  t.same(await check('gzip', 'weir-delay-ms', ['5', 'soon']), { wrong: [1], jobCount: 1 })
  t.same(await check('none', 'weir-cron', ['x', '* * * * *']), { wrong: [0], jobCount: 1 })
  const many = new Array<string>(2_000).fill('5')
  t.same(await check('none', 'weir-delay-ms', many), { wrong: [], jobCount: 1 })
})
