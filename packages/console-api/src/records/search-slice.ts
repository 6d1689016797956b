// One step of a search in one partition on this node: a piece of a file, searched in a worker thread.
// The caller sends the state with each request, so nothing has to be ended when the caller is gone.

import { NODE_TYPE, type Partition, type Services } from '@weir/broker/inspect'
import { scaledToHeap } from '@weir/core'
import type { ApiCall } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import type { ShownRecord } from '../types.ts'
import { shownRecord } from './record-json.ts'
import {
  type FoundRecord,
  type SearchInput,
  type SearchOutput,
  searchWindow,
} from './search-job.ts'

export interface SliceRequest {
  readonly topic: string
  readonly partition: number
  readonly filter: string
  /** Half-open; null: from the first record that is not older than `fromMs`. */
  readonly fromOffset: number | null
  /** Null: the end. */
  readonly beforeOffset: number | null
  /** Half-open; null: no limit. */
  readonly fromMs: number | null
  readonly beforeMs: number | null
  readonly maxHits: number
  readonly maxBytes: number
  readonly maxValueBytes: number
  /** Nodes of earlier versions leave it out. */
  readonly maxHitBytes?: number
}

export interface Slice {
  /** Newest first. */
  readonly hits: readonly ShownRecord[]
  readonly fromOffset: number
  /** The high watermark when it was searched. */
  readonly endOffset: number
  /** Where the next slice ends. */
  readonly beforeOffset: number
  readonly searchedBytes: number
  /** An estimate. */
  readonly leftBytes: number
  /** How far back the search is; -1: the records have no time. */
  readonly timeMs: number
  /** The mean size per offset, in a slice that searched nothing. Nodes of earlier versions leave it out. */
  readonly offsetBytes?: number
}

/** Decompressed size of one batch at most; larger ones count as damaged. */
const MAX_BATCH_BYTES = 128 * 1024 * 1024
/** The records of one slice; the next slice has the older ones. */
export const MAX_HIT_BYTES = 4 * 1024 * 1024
/** @limit Console | Headers of a record that are searched, shown or exported | headers | The record is marked as having more, and an export breaks off. With a heap below 2 GiB the limit is lower, down to 40,000. */
export const MAX_HEADERS = 200_000
const LEAST_HEADERS = 40_000
const MAX_BYTES_HERE = 256 * 1024
const MAX_BATCH_BYTES_HERE = 2 * 1024 * 1024

/** What is hidden from this user in the records of the topic. */
export function masksFor(call: ApiCall, topic: string): readonly string[] {
  const masks = call.services.settings.get('weir.console.mask')
  if (masks.length === 0 || call.user.principal.type === NODE_TYPE) return []
  // A user who is not logged in may change nothing, whatever the ACLs say.
  return call.user.mayChange && call.sees('ALTER', 'TOPIC', topic) ? [] : masks
}

/** The partition, if this node has a copy that is in sync. */
export function copyHere(
  { replicaManager, nodeId }: Services,
  topic: string,
  partitionIndex: number,
): Partition | null {
  const partition = replicaManager.getPartition(topic, partitionIndex)
  if (partition === undefined || partition.log.isOffline) return null
  return partition.isLeader || partition.imageIsr.includes(nodeId) ? partition : null
}

export async function searchSlice(call: ApiCall, request: SliceRequest): Promise<Slice> {
  const { services } = call
  const { topic, partition: partitionIndex, filter, beforeMs, maxHits, maxValueBytes } = request
  const partition = copyHere(services, topic, partitionIndex)
  if (partition === null) {
    throw new ApiError(
      409,
      'NOT_HERE',
      `${topic}/${partitionIndex} has no in-sync replica on this broker`,
    )
  }
  const { log, highWatermark } = partition
  const beforeOffset = Math.min(request.beforeOffset ?? highWatermark, highWatermark)
  const fromOffset = Math.max(
    log.logStartOffset,
    request.fromOffset ?? (await offsetOf(partition, request.fromMs)),
  )
  const window =
    beforeOffset <= fromOffset ? null : await log.windowBefore(beforeOffset, request.maxBytes)
  const count = Math.max(1, log.logEndOffset - log.logStartOffset)
  if (window === null) {
    const none = {
      hits: [],
      searchedBytes: 0,
      leftBytes: 0,
      timeMs: -1,
      offsetBytes: log.sizeInBytes / count,
    }
    return { ...none, fromOffset, endOffset: highWatermark, beforeOffset: fromOffset }
  }
  const input: SearchInput = {
    window,
    filter,
    fromOffset,
    beforeOffset,
    fromMs: request.fromMs ?? Number.NEGATIVE_INFINITY,
    beforeMs: beforeMs ?? Number.POSITIVE_INFINITY,
    maxHits,
    maxHitBytes: request.maxHitBytes ?? MAX_HIT_BYTES,
    maxHeaders: scaledToHeap(services.env, LEAST_HEADERS, MAX_HEADERS),
    maxValueBytes,
    maxBatchBytes: MAX_BATCH_BYTES,
    masks: masksFor(call, topic),
  }
  const found =
    findHere(services, input) ??
    (await call.reading.searches.inWorker.run(() => services.env.workers.run(searchWindow, input)))
  // A window that could not be read, or without a batch before the offset, must not be tried for ever.
  const next = Math.min(found.searchedFrom, beforeOffset - 1)
  const left = Math.max(0, next - fromOffset)
  return {
    hits: found.hits.map((hit: FoundRecord) => shownRecord(partitionIndex, hit)),
    fromOffset,
    endOffset: highWatermark,
    beforeOffset: Math.max(next, fromOffset),
    searchedBytes: window.toPosition - window.fromPosition,
    leftBytes: Math.round((log.sizeInBytes * left) / count),
    timeMs: found.searchedFromMs,
  }
}

/**
 * A small window needs no thread: to start one takes longer than to search it. Null for everything that
 * could hold up clients.
 */
function findHere({ env }: Services, input: SearchInput): SearchOutput | null {
  const { window } = input
  if (window.toPosition - window.fromPosition > MAX_BYTES_HERE) return null
  const { disk, clock } = env
  const found = searchWindow.run(
    { disk, clock },
    { ...input, maxBatchBytes: MAX_BATCH_BYTES_HERE, maxDecodedBytes: MAX_BATCH_BYTES_HERE - 1 },
  )
  // The job is synchronous.
  if (found instanceof Promise) return null
  return found.damagedBatches === 0 ? found : null
}

async function offsetOf({ log }: Partition, fromMs: number | null): Promise<number> {
  if (fromMs === null) return log.logStartOffset
  return (await log.offsetForTimestamp(fromMs))?.offset ?? log.logEndOffset
}
