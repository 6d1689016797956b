// Finds the aborted transactions that overlap a range of offsets, for read_committed consumers.
//
// Invariant: returns exactly those whose marker is at or above the start, and whose first offset is
// below the end.

import type { AbortedTransaction } from '../log-types.ts'
import type { AbortedEntry } from '../producers/transaction-index.ts'
import { loadAborted } from './index-files.ts'
import type { LogState } from './log-state.ts'

/** Null if an index has to be read from disk first. Offsets are half-open. */
export function abortedInMemory(
  state: LogState,
  fromOffset: number,
  endOffset: number,
): AbortedTransaction[] | null {
  const found: AbortedTransaction[] = []
  for (let index = Math.max(0, state.floorSegment(fromOffset)); ; index++) {
    const segment = state.segments[index]
    if (segment === undefined) return found
    if (segment.abortedCount === 0) continue
    if (segment.aborted === null) return null
    const { aborted } = segment
    for (let at = firstEndingFrom(aborted, fromOffset); at < aborted.length; at++) {
      const entry = aborted[at] as AbortedEntry
      if (entry.firstOffset < endOffset) {
        found.push({ producerId: entry.producerId, firstOffset: entry.firstOffset })
      }
      // All transactions that began below the end have ended by then.
      if (entry.lastStableOffset >= endOffset) return found
    }
  }
}

/** The index of the first entry whose marker is at or above the offset. */
function firstEndingFrom(aborted: readonly AbortedEntry[], offset: number): number {
  let low = 0
  let high = aborted.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((aborted[middle] as AbortedEntry).lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}

export async function abortedIn(
  state: LogState,
  fromOffset: number,
  endOffset: number,
): Promise<AbortedTransaction[]> {
  for (;;) {
    const found = abortedInMemory(state, fromOffset, endOffset)
    if (found !== null) return found
    for (let index = Math.max(0, state.floorSegment(fromOffset)); ; index++) {
      const segment = state.segments[index]
      if (segment === undefined) break
      await loadAborted(state, segment)
    }
  }
}
