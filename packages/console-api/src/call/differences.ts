// The difference between two answers in a short form: `[value]` is a new value, `[]` a value that is gone, and an
// object has the differences inside, by key or index.
//
//   {"records":[7,8,9],"silent":[]}  ->  {"records":[7,8,10],"silent":[]}      {"records":{"2":[10]}}

import type { Difference } from '../types.ts'

/** The share of changed elements above which a list is sent as a whole, since that is shorter. */
const MAX_SHARE = 0.3

/** Returns null if both are the same. They have to be values that JSON can express. */
export function differenceBetween(before: unknown, after: unknown): Difference | null {
  if (Object.is(before, after)) return null
  if (after === undefined) return []
  if (Array.isArray(before) && Array.isArray(after)) return betweenLists(before, after)
  if (!isObject(before) || !isObject(after)) return [after]
  const changes = new Map<string, Difference>()
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const change = differenceBetween(before[key], after[key])
    if (change !== null) changes.set(key, change)
  }
  return changes.size === 0 ? null : Object.fromEntries(changes)
}

/** Compares by index: most lists are columns with thousands of numbers, of which a few change. */
function betweenLists(before: readonly unknown[], after: readonly unknown[]): Difference | null {
  if (before.length !== after.length) return [after]
  const changes = new Map<string, Difference>()
  for (let index = 0; index < after.length; index++) {
    if (Object.is(before[index], after[index])) continue
    const change = differenceBetween(before[index], after[index])
    if (change !== null) changes.set(String(index), change)
  }
  if (changes.size === 0) return null
  const isLong = changes.size > after.length * MAX_SHARE
  return isLong && typeof after[0] !== 'object' ? [after] : Object.fromEntries(changes)
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
