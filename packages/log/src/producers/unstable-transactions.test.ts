import { assert } from '@weir/core'
import { assertProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import { batch, marker } from '../testing/test-kit.ts'
import { ProducerState } from './producer-state.ts'

function begin(state: ProducerState, producerId: number, baseOffset: number): void {
  const options = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  state.update(batch({ ...options, baseOffset }), 0, null)
}

function abort(state: ProducerState, producerId: number, offset: number) {
  const b = marker({ kind: 'abort', producerId, producerEpoch: 0 })
  b.writeBigInt64BE(BigInt(offset), 0)
  return state.update(b, 0, { kind: 'abort', coordinatorEpoch: 0 })
}

/** The reads of producers and undecided transactions while `count` of each are ended. */
function readsToEnd(count: number): number {
  let reads = 0
  const counted = <T extends object>(target: T) =>
    new Proxy(target, {
      get(object, key) {
        reads++
        return Reflect.get(object, key)
      },
    })
  const prepared = new ProducerState()
  for (let id = 0; id < 2 * count; id++) begin(prepared, id, id)
  for (let id = 0; id < count; id++) abort(prepared, id, 2 * count + id)
  const { entries, undecided } = prepared.data()
  const state = new ProducerState({
    entries: entries.map(counted),
    undecided: undecided.map(counted),
  })
  for (let id = count; id < 2 * count; id++) {
    abort(state, id, 2 * count + id)
    state.highWatermarkMoved(count + id + 1)
    assert(state.firstUnstableOffset === id - count + 1, 'wrong first unstable offset', { id })
  }
  return reads
}

t.test('ending a transaction costs the same however many are open or undecided', async t => {
  const [few, many] = [readsToEnd(50), readsToEnd(500)]
  t.ok(many <= 11 * few, `${few} and ${many} reads`)
})

t.test('the offsets are right for every order of beginnings, ends and copies', async () => {
  const step = fc.record({ id: fc.nat(7), lag: fc.nat(6), isCopied: fc.boolean() })
  assertProperty(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), steps => {
      let state = new ProducerState()
      let highWatermark = 0
      const open = new Map<number, number>()
      const ended: { first: number; last: number }[] = []
      return steps.every(({ id, lag, isCopied }, offset) => {
        const first = open.get(id)
        if (first === undefined) {
          open.set(id, offset)
          begin(state, id, offset)
        } else {
          open.delete(id)
          ended.push({ first, last: offset })
          const stable = Math.min(offset + 1, ...open.values())
          if (abort(state, id, offset)?.lastStableOffset !== stable) return false
        }
        if (isCopied) state = new ProducerState(structuredClone(state.data()))
        highWatermark = Math.max(highWatermark, offset + 1 - lag)
        state.highWatermarkMoved(highWatermark)
        const undecided = ended.filter(each => each.last >= highWatermark).map(each => each.first)
        return state.firstUnstableOffset === Math.min(...open.values(), ...undecided)
      })
    }),
    { numRuns: 200 },
  )
})
