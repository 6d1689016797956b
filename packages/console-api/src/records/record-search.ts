// A search through the partitions of a topic, from the newest record back, in slices. What is found comes in
// the order of its time: it waits until the other partitions are searched back to there. What waits is
// bounded in bytes: past the bound a partition keeps only the time of its next record, and reads that again.

import { ownTurn } from '@weir/core'
import type { ApiCall } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { askNode } from '../call/gather.ts'
import type { SearchEnd, SearchPlace, SearchProgress, ShownRecord } from '../types.ts'
import { memoryOf } from './record-json.ts'
import {
  copyHere,
  MAX_HIT_BYTES,
  type Slice,
  type SliceRequest,
  searchSlice,
} from './search-slice.ts'

export interface SearchOptions {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly filter?: string
  readonly fromMs?: number | null
  readonly beforeMs?: number | null
  /** By partition, exclusive: where an earlier search ended. */
  readonly before?: ReadonlyMap<number, number>
  /** By partition, inclusive: only what is newer. */
  readonly after?: ReadonlyMap<number, number>
  readonly limit: number
  readonly maxValueBytes: number
}

export type SearchPiece =
  | { readonly kind: 'hits'; readonly hits: readonly ShownRecord[]; readonly place: SearchPlace }
  | { readonly kind: 'progress'; readonly progress: SearchProgress; readonly place: SearchPlace }
  | { readonly kind: 'end'; readonly end: SearchEnd }

/** The first windows are small, so that the first records come at once. */
const FIRST_WINDOW_BYTES = 128 * 1024
const MAX_WINDOW_BYTES = 8 * 1024 * 1024
const GROWTH = 4
const PROGRESS_MS = 100
/** A piece is this small, unless it is one record, so that a slow reader holds little. */
const PIECE_BYTES = 128 * 1024
const LEAST_HIT_BYTES = 4 * 1024
/** Partitions that are searched at one time. */
const PARALLEL = 8
/** A search that reads longer values takes part in the memory budget of HTTP, with this claim for each step. */
const LARGE_VALUE_BYTES = 256 * 1024
const STEP_BYTES = 40 * 1024 * 1024

class Lane {
  readonly partition: number
  readonly #call: ApiCall
  readonly #options: SearchOptions
  /** Found and not yet passed on, newest first. */
  hits: ShownRecord[] = []
  heldBytes = 0
  searchedBytes = 0
  leftBytes = 0
  timeMs = Number.POSITIVE_INFINITY
  isDone = false
  failure: string | null = null
  #head: number | null = null
  #fromOffset: number | null
  #beforeOffset: number | null
  #windowBytes = FIRST_WINDOW_BYTES

  constructor(call: ApiCall, options: SearchOptions, partition: number) {
    this.#call = call
    this.#options = options
    this.partition = partition
    this.#fromOffset = options.after?.get(partition) ?? null
    this.#beforeOffset = options.before?.get(partition) ?? null
  }

  /** Exclusive: everything from here on was passed on or did not match. */
  get cursor(): string {
    const [first] = this.hits
    const before = first === undefined ? this.#beforeOffset : Number(first.offset) + 1
    return before === null ? '' : `${this.partition}:${before}`
  }

  /** Where newer records begin. */
  get head(): string {
    return this.#head === null ? '' : `${this.partition}:${this.#head}`
  }

  shift(): ShownRecord | undefined {
    const record = this.hits.shift()
    if (record !== undefined) this.heldBytes -= memoryOf(record)
    return record
  }

  /** Goes back to before the records that wait. */
  forget(): void {
    const [first] = this.hits
    if (first === undefined) return
    this.#beforeOffset = Number(first.offset) + 1
    this.timeMs = first.timeMs
    this.isDone = false
    this.failure = null
    this.hits = []
    this.heldBytes = 0
    this.#windowBytes = FIRST_WINDOW_BYTES
  }

  async advance(maxHits: number): Promise<void> {
    const { partitions, topic, maxValueBytes } = this.#options
    const { filter = '', fromMs = null, beforeMs = null } = this.#options
    try {
      const slice = await this.#search({
        topic,
        partition: this.partition,
        filter,
        fromOffset: this.#fromOffset,
        beforeOffset: this.#beforeOffset,
        fromMs,
        beforeMs,
        maxHits,
        maxBytes: this.#windowBytes,
        maxValueBytes,
        maxHitBytes: Math.max(LEAST_HIT_BYTES, Math.floor(MAX_HIT_BYTES / partitions.length)),
      })
      this.#take(slice)
    } catch (error) {
      if (!(error instanceof Error)) throw error
      this.failure = error.message
      this.isDone = true
    }
  }

  #take(slice: Slice): void {
    for (const hit of slice.hits) {
      this.hits.push(hit)
      this.heldBytes += memoryOf(hit)
    }
    this.#head ??= slice.endOffset
    this.searchedBytes += slice.searchedBytes
    this.leftBytes = slice.leftBytes
    this.timeMs = slice.timeMs
    this.#fromOffset = slice.fromOffset
    this.#beforeOffset = slice.beforeOffset
    this.isDone = slice.beforeOffset <= slice.fromOffset
    this.#windowBytes = Math.min(MAX_WINDOW_BYTES, this.#windowBytes * GROWTH)
  }

  async #search(request: SliceRequest): Promise<Slice> {
    const { services } = this.#call
    const { topic, partition } = request
    if (copyHere(services, topic, partition) !== null) {
      return await searchSlice(this.#call, request)
    }
    const leader = services.metadata.partition(topic, partition)?.leader ?? -1
    if (leader < 0) throw new ApiError(409, 'NO_LEADER', 'no node with its records runs')
    const question = { method: 'POST', path: 'node/search', body: request }
    return await askNode<Slice>(this.#call, leader, question)
  }
}

export async function* searchRecords(
  call: ApiCall,
  options: SearchOptions,
): AsyncGenerator<SearchPiece> {
  const lanes = options.partitions.map(partition => new Lane(call, options, partition))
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
  const fresh = open.filter(({ timeMs }) => timeMs === Number.POSITIVE_INFINITY)
  const next =
    fresh.length > 0
      ? fresh.slice(0, parallel)
      : [open.reduce((newest, lane) => (lane.timeMs > newest.timeMs ? lane : newest))]
  await Promise.all(next.map(lane => lane.advance(maxHits)))
  if (lanes.reduce((sum, lane) => sum + lane.heldBytes, 0) <= 2 * MAX_HIT_BYTES) return
  for (const lane of next) {
    const timeMs = lane.hits[0]?.timeMs ?? Number.POSITIVE_INFINITY
    // The lane with the newest time keeps its records, so the search always advances.
    if (open.some(other => other !== lane && !other.isDone && other.timeMs > timeMs)) lane.forget()
  }
}

/** What was found and is newer than everything that was not searched yet, newest first. */
function takeSettled(lanes: readonly Lane[], limit: number): ShownRecord[] {
  const settledMs = unsearchedMs(lanes)
  const timeOf = (lane: Lane) => lane.hits[0]?.timeMs ?? Number.NaN
  // A partition whose times are out of order must not collect records without end.
  const isReady = (lane: Lane) =>
    timeOf(lane) >= settledMs || (lane.hits.length > 1 && lane.heldBytes > 2 * MAX_HIT_BYTES)
  const ready = lanes.filter(isReady)
  const taken: ShownRecord[] = []
  for (let bytes = 0; taken.length < limit && bytes < PIECE_BYTES; ) {
    let newest: Lane | null = null
    for (const lane of ready) {
      if (isReady(lane) && (newest === null || timeOf(lane) > timeOf(newest))) newest = lane
    }
    const record = newest?.shift()
    if (record === undefined) break
    taken.push(record)
    bytes += memoryOf(record)
  }
  return taken
}

/** Everything newer than this time was searched. */
function unsearchedMs(lanes: readonly Lane[]): number {
  return lanes.reduce(
    (newest, { isDone, timeMs }) => (isDone ? newest : Math.max(newest, timeMs)),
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
  const backToMs = Math.max(-1, unsearchedMs(lanes))
  return {
    searchedBytes: lanes.reduce((sum, lane) => sum + lane.searchedBytes, 0),
    leftBytes: lanes.reduce((sum, lane) => sum + (lane.isDone ? 0 : lane.leftBytes), 0),
    backToMs: Number.isFinite(backToMs) ? backToMs : -1,
  }
}
