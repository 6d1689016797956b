import { assertProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import type { Difference } from '../types.ts'
import { differenceBetween } from './differences.ts'

/** What the pages do with a difference. */
const isWhole = (difference: Difference): difference is readonly [] | readonly [unknown] =>
  Array.isArray(difference)

function applied(before: unknown, difference: Difference): unknown {
  if (isWhole(difference)) return difference[0]
  const after = new Map(Object.entries(before as object))
  for (const [key, change] of Object.entries(difference)) {
    if (isWhole(change) && change.length === 0) after.delete(key)
    else after.set(key, applied(after.get(key), change))
  }
  return Array.isArray(before) ? [...after.values()] : Object.fromEntries(after)
}

const asJson = (value: unknown) => JSON.parse(JSON.stringify(value))

t.test('a difference turns the answer before into the one after it', t => {
  assertProperty(
    fc.property(fc.jsonValue({ maxDepth: 4 }), fc.jsonValue({ maxDepth: 4 }), (one, other) => {
      const [before, after] = [asJson({ same: one, one }), asJson({ same: one, other })]
      const difference = differenceBetween(before, after)
      t.same(applied(before, asJson(difference)), after)
      return differenceBetween(after, asJson(after)) === null
    }),
  )
  t.end()
})

t.test('it is short: single numbers of a long list, the list when most have changed', t => {
  const before = { records: [7, 8, 9, 10], topics: [{ name: 'a', count: 1 }], gone: 1 }
  const after = { records: [7, 8, 9, 11], topics: [{ name: 'a', count: 2 }] }
  t.same(differenceBetween(before, after), {
    records: { 3: [11] },
    topics: { 0: { count: [2] } },
    gone: [],
  })
  t.same(differenceBetween([1, 2, 3], [4, 5, 3]), [[4, 5, 3]])
  t.end()
})
