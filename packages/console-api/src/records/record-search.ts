// A search through the partitions of a topic, from the newest record back or the oldest forward, in slices. What is found comes in
// the order of its time: it waits until the other partitions are searched back to there. What waits is
// bounded in bytes: past the bound a partition keeps only the time of its next record, and reads that again.

import { ownTurn } from '@weir/core'
import type { ApiCall } from '../call/api-call.ts'
import type { SearchEnd, SearchPlace, SearchProgress, ShownRecord } from '../types.ts'
import { memoryOf } from './record-json.ts'
import { BackwardLane, ForwardLane, type Lane, type SearchOptions } from './search-lane.ts'
import { MAX_HIT_BYTES } from './search-slice.ts'

export type SearchPiece =
  | { readonly kind: 'hits'; readonly hits: readonly ShownRecord[]; readonly place: SearchPlace }
  | { readonly kind: 'progress'; readonly progress: SearchProgress; readonly place: SearchPlace }
  | { readonly kind: 'end'; readonly end: SearchEnd }

const PROGRESS_MS = 100
/** A piece is this small, unless it is one record, so that a slow reader holds little. */
const PIECE_BYTES = 128 * 1024
/** Partitions that are searched at one time. */
const PARALLEL = 8
/** A search that reads longer values takes part in the memory budget of HTTP, with this claim for each step. */
const LARGE_VALUE_BYTES = 256 * 1024
const STEP_BYTES = 40 * 1024 * 1024

export async function* searchRecords(
  call: ApiCall,
  options: SearchOptions,
): AsyncGenerator<SearchPiece> {
  const Kind = options.isForward === true ? ForwardLane : BackwardLane
  const lanes: Lane[] = options.partitions.map(partition => new Kind(call, options, partition))
  const { clock } = call.services.env
  let toldMs = clock.monotonicMs()
  let left = options.limit
  const isLarge = options.maxValueBytes > LARGE_VALUE_BYTES
  while (left > 0 && !call.signal.aborted) {
    const hits = takeSettled(lanes, left)
    left -= hits.length
    if (hits.length > 0) {
      if (isLarge) await call.holdMemory(2 * hits.reduce((sum, hit) => sum + memoryOf(hit), 0))
      yield {
        kind: 'hits',
        hits,
        // Exports never ask for it.
        get place() {
          return placeOf(lanes)
        },
      }
      if (isLarge) await call.holdMemory(0)
    } else {
      if (lanes.every(({ isDone }) => isDone)) break
      if (isLarge) await call.holdMemory(STEP_BYTES)
      await searchOn(lanes, left, isLarge ? 1 : PARALLEL)
    }
    await ownTurn(clock)
    if (clock.monotonicMs() - toldMs < PROGRESS_MS) continue
    toldMs = clock.monotonicMs()
    yield { kind: 'progress', progress: progressOf(lanes), place: placeOf(lanes) }
  }
  if (isLarge) await call.holdMemory(0)
  yield {
    kind: 'end',
    end: {
      ...progressOf(lanes),
      ...placeOf(lanes),
      isComplete: lanes.every(({ isDone, hits }) => isDone && hits.length === 0),
      skipped: lanes.flatMap(({ partition, failure }) =>
        failure === null ? [] : { partition, reason: failure },
      ),
    },
  }
}

/** Searches on where the search reaches least far back. */
async function searchOn(lanes: readonly Lane[], maxHits: number, parallel: number): Promise<void> {
  const open = lanes.filter(({ isDone }) => !isDone)
  const fresh = open.filter(({ rank }) => rank === Number.POSITIVE_INFINITY)
  const next =
    fresh.length > 0
      ? fresh.slice(0, parallel)
      : [open.reduce((newest, lane) => (lane.rank > newest.rank ? lane : newest))]
  await Promise.all(next.map(lane => lane.advance(maxHits)))
  if (lanes.reduce((sum, lane) => sum + lane.heldBytes, 0) <= 2 * MAX_HIT_BYTES) return
  for (const lane of next) {
    const rank = lane.nextRank
    // The lane with the highest rank keeps its records, so the search always advances.
    if (open.some(other => other !== lane && !other.isDone && other.rank > rank)) lane.forget()
  }
}

/** The records that rank above everything that was not searched yet, in the order of their rank. */
function takeSettled(lanes: readonly Lane[], limit: number): ShownRecord[] {
  const settled = unsearchedRank(lanes)
  // A partition whose times are out of order must not collect records without end.
  const isReady = (lane: Lane) =>
    lane.nextRank >= settled || (lane.hits.length > 1 && lane.heldBytes > 2 * MAX_HIT_BYTES)
  const ready = lanes.filter(isReady)
  const taken: ShownRecord[] = []
  for (let bytes = 0; taken.length < limit && bytes < PIECE_BYTES; ) {
    let newest: Lane | null = null
    for (const lane of ready) {
      if (isReady(lane) && (newest === null || lane.nextRank > newest.nextRank)) newest = lane
    }
    const record = newest?.shift()
    if (record === undefined) break
    taken.push(record)
    bytes += memoryOf(record)
  }
  return taken
}

/** Everything of a higher rank was searched. */
function unsearchedRank(lanes: readonly Lane[]): number {
  return lanes.reduce(
    (newest, { isDone, rank }) => (isDone ? newest : Math.max(newest, rank)),
    Number.NEGATIVE_INFINITY,
  )
}

function placeOf(lanes: readonly Lane[]): SearchPlace {
  return {
    cursor: lanes.flatMap(lane => lane.cursor || []).join(),
    heads: lanes.flatMap(lane => lane.head || []).join(),
  }
}

function progressOf(lanes: readonly Lane[]): SearchProgress {
  const backToMs = lanes[0] instanceof BackwardLane ? Math.max(-1, unsearchedRank(lanes)) : -1
  return {
    searchedBytes: lanes.reduce((sum, lane) => sum + lane.searchedBytes, 0),
    leftBytes: lanes.reduce((sum, lane) => sum + (lane.isDone ? 0 : lane.leftBytes), 0),
    backToMs: Number.isFinite(backToMs) ? backToMs : -1,
  }
}
