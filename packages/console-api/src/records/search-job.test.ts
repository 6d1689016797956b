import { ManualClock, MemoryDisk } from '@weir/core/memory'
import { buildRecordBatch } from '@weir/protocol'
import t from 'tap'
import { type SearchInput, searchWindow } from './search-job.ts'

const PATH = '/log/0.log'
const clock = new ManualClock({ startMs: 0, soon: fn => fn() })
const disk = new MemoryDisk(() => 0)
let byteCount = 0

/** Batches with one record each. Some are compressed, and some are longer than the parts that are read. */
t.before(() => {
  const batches = Array.from({ length: 12 }, (_, offset) => {
    const filling = offset % 5 === 2 ? 'x'.repeat(3_000_000) : ''
    const value = `${filling} record-${offset} ${offset % 2 === 0 ? 'even' : 'odd'}`
    const codec = offset % 3 === 1 ? 'gzip' : 'none'
    const record = { timestamp: offset, key: null, value }
    return buildRecordBatch([record], { codec, baseOffset: offset })
  })
  disk.mkdirSync('/log')
  const file = disk.openSync(PATH, 'write')
  byteCount = file.writeSync(batches, 0)
  file.closeSync()
})

async function find(filter: string, options: Partial<SearchInput> = {}) {
  const { hits, ...rest } = await searchWindow.run(
    { disk, clock },
    {
      window: { path: PATH, baseOffset: 0, fromPosition: 0, toPosition: byteCount },
      filter,
      fromOffset: 0,
      beforeOffset: 100,
      fromMs: Number.NEGATIVE_INFINITY,
      beforeMs: Number.POSITIVE_INFINITY,
      maxHits: 100,
      maxValueBytes: 10,
      maxBatchBytes: 10_000_000,
      masks: [],
      ...options,
    },
  )
  return { ...rest, offsets: hits.map(({ offset }) => offset) }
}

t.test('batches are searched whatever their size and codec', async t => {
  for (const [filter, options, offsets] of [
    ['odd', {}, [11, 9, 7, 5, 3, 1]],
    ['record-7', {}, [7]],
    ['"record-2 even"', {}, [2]],
    ['nowhere', {}, []],
    ['even', { fromOffset: 3, beforeOffset: 8 }, [6, 4]],
    ['even', { maxHits: 2 }, [10, 8]],
  ] as const) {
    const found = await find(filter, options)
    t.same(found.offsets, offsets, filter)
    t.equal(found.damagedBatches, 0)
    t.equal(found.searchedFrom, 'maxHits' in options ? 8 : 0)
  }
})

t.test('a file that was deleted meanwhile has nothing', async t => {
  const window = { path: '/log/1.log', baseOffset: 7, fromPosition: 0, toPosition: 100 }
  t.match(await find('odd', { window }), { offsets: [], searchedFrom: 7 })
})
