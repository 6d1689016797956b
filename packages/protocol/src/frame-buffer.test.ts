import { BufferPool } from '@weir/core'
import { assertProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import { FrameBuffer } from './frame-buffer.ts'

const KIB = 1024

/** Overwrites what it gets back, and knows how much it has lent. */
class WatchedPool extends BufferPool {
  readonly lent = new Set<Buffer>()
  readonly seen = new Set<Buffer>()

  get lentBytes(): number {
    return [...this.lent].reduce((sum, block) => sum + block.length, 0)
  }

  override acquire(bytes: number): Buffer {
    const block = super.acquire(bytes)
    this.lent.add(block)
    this.seen.add(block)
    return block
  }

  override release(block: Buffer): void {
    if (!this.lent.delete(block)) throw new Error('released twice')
    super.release(block.fill(0xdb))
  }
}

function framed(bytes: number, fill: number): Buffer {
  const frame = Buffer.alloc(4 + bytes, fill)
  frame.writeInt32BE(bytes)
  return frame
}

function takeNext(buffer: FrameBuffer): Buffer | null {
  const size = buffer.announcedBytes
  return size === null ? null : buffer.take(size)
}

/** Sends frames of these sizes, and holds some before it gives them back. False if one had changed by then. */
function pass(
  pool: WatchedPool,
  how: { readonly sizes: number[]; readonly cuts: number[]; readonly heldCount: number },
): boolean {
  const sent = how.sizes.map((size, index) => framed(size, index % 200))
  const stream = Buffer.concat(sent)
  const buffer = new FrameBuffer({ pool, maxReusedBytes: KIB * KIB })
  const held: Buffer[] = []
  let intactCount = 0
  let checkedCount = 0
  const giveBackAbove = (count: number): void => {
    while (held.length > count) {
      if (sent[checkedCount++]?.subarray(4).equals(held.shift() as Buffer)) intactCount++
      buffer.giveBack()
    }
  }
  for (let at = 0, turn = 0; at < stream.length; turn++) {
    const chunk = stream.subarray(at, at + (how.cuts[turn % how.cuts.length] as number))
    at += chunk.length
    buffer.push(chunk)
    chunk.fill(0xee)
    for (let frame = takeNext(buffer); frame !== null; frame = takeNext(buffer)) held.push(frame)
    giveBackAbove(how.heldCount)
  }
  giveBackAbove(0)
  return intactCount === sent.length
}

t.test('a frame keeps its bytes until it is given back, and then all memory returns', async t => {
  const size = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 1200 * KIB }))
  const sizes = fc.array(size, { maxLength: 12 })
  const cut = fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: KIB, max: 200 * KIB }))
  const cuts = fc.array(cut, { maxLength: 6 }).map(list => [...list, 16 * KIB])
  assertProperty(
    fc.property(fc.record({ sizes, cuts, heldCount: fc.nat(5) }), how => {
      const pool = new WatchedPool(64 * KIB * KIB)
      return pass(pool, how) && pool.lentBytes === 0
    }),
    { numRuns: 200 },
  )
  t.pass('200 streams')
})

for (const [frameBytes, chunkBytes] of [
  [16_200, 81_000],
  [101_000, 16 * KIB],
  [101_000, 128 * KIB],
] as const) {
  t.test(`frames of ${frameBytes} bytes in chunks of ${chunkBytes} reuse a few blocks`, async t => {
    const pool = new WatchedPool(64 * KIB * KIB)
    t.ok(pass(pool, { sizes: new Array(300).fill(frameBytes), cuts: [chunkBytes], heldCount: 5 }))
    t.ok(pool.seen.size > 0 && pool.seen.size < 20, `${pool.seen.size} blocks`)
  })
}

t.test('a sender that stops within a frame holds little more than it has sent of it', async t => {
  for (const sentBytes of [5, 3 * KIB, 9 * KIB, 40 * KIB]) {
    const pool = new WatchedPool(64 * KIB * KIB)
    const buffer = new FrameBuffer({ pool, maxReusedBytes: KIB * KIB })
    const begun = framed(1000 * KIB, 2).subarray(0, sentBytes + 1)
    buffer.push(Buffer.concat([framed(500 * KIB, 1), begun.subarray(0, -1)]))
    t.equal(takeNext(buffer)?.length, 500 * KIB)
    buffer.giveBack()
    buffer.push(begun.subarray(-1))
    t.ok(buffer.peek().equals(begun))
    t.ok(pool.lentBytes <= 16 * sentBytes, `${pool.lentBytes} bytes for ${sentBytes}`)
  }
})

t.test('a huge frame is not moved after its beginning, not even by the next frame', async t => {
  const stream = Buffer.concat([framed(32 * KIB * KIB, 1), framed(100 * KIB, 2)])
  const buffer = new FrameBuffer()
  const blocks = new Set<ArrayBufferLike>()
  for (let at = 0; at < stream.length; at += 128 * KIB) {
    buffer.push(stream.subarray(at, at + 128 * KIB))
    if (at > KIB * KIB) blocks.add(buffer.peek().buffer)
  }
  t.equal(blocks.size, 1)
  t.equal(takeNext(buffer)?.length, 32 * KIB * KIB)
  t.notOk(blocks.has(buffer.peek().buffer), 'the rest does not keep the huge block')
})
