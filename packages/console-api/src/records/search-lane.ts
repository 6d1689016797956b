// The state of a search in one partition. A lane goes from the newest record back, or from an offset forward.

import type { ApiCall } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { askNode } from '../call/gather.ts'
import type { ShownRecord } from '../types.ts'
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
  /** Returns the oldest records first, starting at `after` or `fromMs`. */
  readonly isForward?: boolean
  readonly limit: number
  readonly maxValueBytes: number
}

/** The first windows are small, so that the first records come at once. */
const FIRST_WINDOW_BYTES = 128 * 1024
const MAX_WINDOW_BYTES = 8 * 1024 * 1024
const GROWTH = 4
const LEAST_HIT_BYTES = 4 * 1024
/** The assumed size of a record on a node of an earlier version, which does not report it. */
const USUAL_RECORD_BYTES = 1_000

type Range = Pick<SliceRequest, 'fromOffset' | 'beforeOffset' | 'maxHits' | 'maxBytes'>

export abstract class Lane {
  readonly partition: number
  /** The records that were found and not yet passed on, in the order of the search. */
  hits: ShownRecord[] = []
  heldBytes = 0
  searchedBytes = 0
  leftBytes = 0
  /** The rank that the search has reached. Records of a higher rank come first. */
  rank = Number.POSITIVE_INFINITY
  isDone = false
  failure: string | null = null
  readonly #call: ApiCall
  readonly #options: SearchOptions
  #head: number | null = null

  constructor(call: ApiCall, options: SearchOptions, partition: number) {
    this.#call = call
    this.#options = options
    this.partition = partition
  }

  /** The rank of a record with this timestamp. */
  abstract rankOf(timeMs: number): number
  /** The offset at which a later search continues; null if the lane has not started. */
  protected abstract get nextOffset(): number | null
  /** Makes `record` the next one to be found. */
  protected abstract rewindTo(record: ShownRecord): void
  protected abstract step(maxHits: number): Promise<void>

  get cursor(): string {
    return this.nextOffset === null ? '' : `${this.partition}:${this.nextOffset}`
  }

  /** Where newer records begin. */
  get head(): string {
    return this.#head === null ? '' : `${this.partition}:${this.#head}`
  }

  /** The rank of the first waiting record; NaN if none waits. */
  get nextRank(): number {
    return this.rankOf(this.hits[0]?.timeMs ?? Number.NaN)
  }

  shift(): ShownRecord | undefined {
    const record = this.hits.shift()
    if (record !== undefined) this.heldBytes -= memoryOf(record)
    return record
  }

  /** Drops the waiting records, which are found again later. */
  forget(): void {
    const [first] = this.hits
    if (first === undefined) return
    this.rewindTo(first)
    this.rank = this.nextRank
    this.isDone = false
    this.failure = null
    this.hits = []
    this.heldBytes = 0
  }

  async advance(maxHits: number): Promise<void> {
    try {
      await this.step(maxHits)
    } catch (error) {
      if (!(error instanceof Error)) throw error
      this.failure = error.message
      this.isDone = true
    }
  }

  protected hold(hits: readonly ShownRecord[]): void {
    for (const hit of hits) {
      this.hits.push(hit)
      this.heldBytes += memoryOf(hit)
    }
  }

  protected async search(range: Range): Promise<Slice> {
    const { partitions, topic, maxValueBytes } = this.#options
    const { filter = '', fromMs = null, beforeMs = null } = this.#options
    const { partition } = this
    const maxHitBytes = Math.max(LEAST_HIT_BYTES, Math.floor(MAX_HIT_BYTES / partitions.length))
    const limits = { maxValueBytes, maxHitBytes }
    const slice = await this.#ask({
      topic,
      partition,
      filter,
      fromMs,
      beforeMs,
      ...limits,
      ...range,
    })
    this.#head ??= slice.endOffset
    return slice
  }

  async #ask(request: SliceRequest): Promise<Slice> {
    const { services } = this.#call
    const { topic, partition } = request
    if (copyHere(services, topic, partition) !== null) {
      return await searchSlice(this.#call, request)
    }
    const leader = services.metadata.partition(topic, partition)?.leader ?? -1
    if (leader < 0) throw new ApiError(409, 'NO_LEADER', 'the partition has no leader')
    const question = { method: 'POST', path: 'node/search', body: request }
    return await askNode<Slice>(this.#call, leader, question)
  }
}

export class BackwardLane extends Lane {
  #fromOffset: number | null
  #beforeOffset: number | null
  #windowBytes = FIRST_WINDOW_BYTES

  constructor(call: ApiCall, options: SearchOptions, partition: number) {
    super(call, options, partition)
    this.#fromOffset = options.after?.get(partition) ?? null
    this.#beforeOffset = options.before?.get(partition) ?? null
  }

  rankOf(timeMs: number): number {
    return timeMs
  }

  protected get nextOffset(): number | null {
    const [first] = this.hits
    return first === undefined ? this.#beforeOffset : Number(first.offset) + 1
  }

  protected rewindTo(record: ShownRecord): void {
    this.#beforeOffset = Number(record.offset) + 1
    this.#windowBytes = FIRST_WINDOW_BYTES
  }

  protected async step(maxHits: number): Promise<void> {
    const slice = await this.search({
      fromOffset: this.#fromOffset,
      beforeOffset: this.#beforeOffset,
      maxHits,
      maxBytes: this.#windowBytes,
    })
    this.hold(slice.hits)
    this.searchedBytes += slice.searchedBytes
    this.leftBytes = slice.leftBytes
    this.rank = slice.timeMs
    this.#fromOffset = slice.fromOffset
    this.#beforeOffset = slice.beforeOffset
    this.isDone = slice.beforeOffset <= slice.fromOffset
    this.#windowBytes = Math.min(MAX_WINDOW_BYTES, this.#windowBytes * GROWTH)
  }
}

/**
 * Slices search backward, so this lane asks for a short span of offsets and reverses its records. A span that
 * one slice cannot cover is shortened and searched again; a span with few records makes the next one longer.
 */
export class ForwardLane extends Lane {
  #fromOffset: number | null
  /** Null before the first step, which finds the two ends of the search. */
  #endOffset: number | null = null
  readonly #limitOffset: number
  #span = 0
  #offsetBytes = USUAL_RECORD_BYTES

  constructor(call: ApiCall, options: SearchOptions, partition: number) {
    super(call, options, partition)
    this.#fromOffset = options.after?.get(partition) ?? null
    this.#limitOffset = options.before?.get(partition) ?? Number.POSITIVE_INFINITY
  }

  rankOf(timeMs: number): number {
    return -timeMs
  }

  protected get nextOffset(): number | null {
    const [first] = this.hits
    return first === undefined ? this.#fromOffset : Number(first.offset)
  }

  protected rewindTo(record: ShownRecord): void {
    this.#fromOffset = Number(record.offset)
  }

  protected async step(maxHits: number): Promise<void> {
    if (this.#fromOffset === null || this.#endOffset === null) {
      const ends = await this.search({
        fromOffset: this.#fromOffset,
        beforeOffset: 0,
        maxHits,
        maxBytes: 0,
      })
      this.#fromOffset = ends.fromOffset
      this.#endOffset = Math.min(ends.endOffset, this.#limitOffset)
      this.#offsetBytes = Math.max(1, ends.offsetBytes ?? USUAL_RECORD_BYTES)
      this.#span = maxHits
    }
    const fromOffset = this.#fromOffset
    const beforeOffset = Math.min(this.#endOffset, fromOffset + this.#span)
    const spanBytes = (beforeOffset - fromOffset) * this.#offsetBytes
    const maxBytes = Math.ceil(
      Math.min(MAX_WINDOW_BYTES, Math.max(FIRST_WINDOW_BYTES, 2 * spanBytes)),
    )
    const slice = await this.search({ fromOffset, beforeOffset, maxHits, maxBytes })
    if (slice.beforeOffset > slice.fromOffset) {
      this.#span = Math.max(
        1,
        Math.min(slice.beforeOffset - fromOffset, Math.floor(this.#span / 2)),
      )
      return
    }
    this.hold(slice.hits.toReversed())
    this.#fromOffset = Math.max(beforeOffset, slice.fromOffset)
    this.searchedBytes += Math.max(0, Math.round(spanBytes))
    this.leftBytes = Math.max(
      0,
      Math.round((this.#endOffset - this.#fromOffset) * this.#offsetBytes),
    )
    this.rank = this.rankOf(slice.hits[0]?.timeMs ?? slice.timeMs)
    this.isDone = this.#fromOffset >= this.#endOffset
    // A span without any batch lies in a gap that compaction has left.
    const hasRoom = spanBytes < MAX_WINDOW_BYTES / 4 || slice.searchedBytes < MAX_WINDOW_BYTES / 4
    if (slice.hits.length <= maxHits / 2 && hasRoom) this.#span *= 2
  }
}
