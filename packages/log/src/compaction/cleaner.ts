// Compacts one log: determines what may be cleaned, runs the two jobs, and replaces the original
// segments by the cleaned ones. A crash at any moment leaves a complete log.
//
// Invariants: the active segment, everything at or above the high watermark, open transactions and
// records younger than the compaction lag are not touched; readers of the originals keep their
// files; before and after the replacement the log has the same newest record for every key.

import { DiskError } from '@weir/core'
import { unlinkIfThere } from '../files/disk-reads.ts'
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  LOG_SUFFIX,
  SWAP_SUFFIX,
  segmentPath,
} from '../files/file-names.ts'
import { loadAborted, writeIndexFiles } from '../partition-log/index-files.ts'
import { listClosedSegment, writeLogCheckpoint } from '../partition-log/log-checkpoint.ts'
import { examineSegment } from '../partition-log/log-damage.ts'
import { removeIndexFiles } from '../partition-log/log-delete.ts'
import type { LogState } from '../partition-log/log-state.ts'
import { replaceLostFiles } from '../partition-log/lost-files.ts'
import { loadProducersSync } from '../partition-log/producer-files.ts'
import type { AbortedEntry } from '../producers/transaction-index.ts'
import { Segment } from '../segment/segment.ts'
import { OffsetIndex, TimeIndex } from '../segment/sparse-index.ts'
import { type CleanOutput, cleanGroup, type LastOfProducer } from './clean-job.ts'
import { CleanTransactions, type CleanTransactionsData } from './clean-transactions.ts'
import { buildOffsetMap, type MapOutput } from './map-job.ts'
import type { CleaningRefused, SourceSegment } from './source-walk.ts'

export interface CleanerOptions {
  /** Memory for the map of keys. */
  readonly mapBytes: number
  /** Limits reads and writes together. */
  readonly bytesPerSecond: number
}

export interface CleaningStats {
  readonly sourceBytes: number
  readonly cleanedBytes: number
  readonly recordsKept: number
  readonly recordsDropped: number
  /** Batches with a valid checksum and unreadable records, which are copied unchanged. */
  readonly batchesUnreadable: number
  /** Everything below this offset is clean now. */
  readonly endOffset: number
}

export interface Cleanable {
  /** The share of the cleanable bytes that no cleaning has seen, in [0, 1]. */
  readonly dirtyRatio: number
  readonly isDue: boolean
  /** Exclusive. */
  readonly endOffset: number
}

/** The range that a cleaning would cover; null if there is nothing to do. */
export function cleanableOf(state: LogState, nowMs: number): Cleanable | null {
  if (!state.config.cleanupCompact || state.refusal !== null || state.isGone) return null
  if (state.segments.some(segment => segment.damage !== null && segment.damage.length > 0)) {
    return null
  }
  const limit = Math.min(state.highWatermark, state.firstUnstableOffset)
  const from = Math.max(state.firstDirtyOffset, state.startOffset)
  let endOffset = from
  let cleanBytes = 0
  let dirtyBytes = 0
  let oldestMs = Number.POSITIVE_INFINITY
  for (const segment of state.segments) {
    if (segment === state.activeSegment || segment.endOffset > limit) break
    if (segment.endOffset <= from) {
      cleanBytes += segment.bytes
      continue
    }
    const isTooYoung =
      state.config.minCompactionLagMs > 0 &&
      segment.newestMs > nowMs - state.config.minCompactionLagMs
    if (isTooYoung || segment.syncedBytes < segment.bytes) break
    dirtyBytes += segment.bytes
    oldestMs = Math.min(
      oldestMs,
      segment.firstTimestamp >= 0 ? segment.firstTimestamp : segment.createdMs,
    )
    endOffset = segment.endOffset
  }
  if (dirtyBytes === 0) return null
  const dirtyRatio = dirtyBytes / (cleanBytes + dirtyBytes)
  const isOverdue = nowMs - oldestMs > state.config.maxCompactionLagMs
  return {
    dirtyRatio,
    endOffset,
    isDue: isOverdue || dirtyRatio >= state.config.minCleanableDirtyRatio,
  }
}

/** Null if there was nothing to do, or if the log changed or is damaged. */
export async function cleanLog(
  state: LogState,
  options: CleanerOptions,
): Promise<CleaningStats | null> {
  const { structureEpoch } = state
  try {
    return await new Cleaning(state, options).run()
  } catch (error) {
    // A source segment was deleted meanwhile: the rest is cleaned another time.
    const isMissing = error instanceof DiskError && error.code === 'ENOENT'
    const hasChanged = structureEpoch !== state.structureEpoch || state.exclusive !== null
    if (isMissing && (hasChanged || state.isGone)) return null
    if (isMissing && (await replaceLostFiles(state))) return null
    throw error
  }
}

class Cleaning {
  readonly #state: LogState
  readonly #options: CleanerOptions
  #sourceBytes = 0
  #cleanedBytes = 0
  #kept = 0
  #dropped = 0
  #unreadable = 0
  /**
   * Detects truncations: truncated records must not return with a segment that was copied before.
   */
  readonly #cutEpoch: number
  /** The directory of the copies, since the log may move to another one meanwhile. */
  readonly #directory: string
  readonly #compactedByAllOffset: number

  constructor(state: LogState, options: CleanerOptions) {
    this.#state = state
    this.#options = options
    this.#cutEpoch = state.cutEpoch
    this.#directory = state.directory
    this.#compactedByAllOffset =
      state.listener?.compactedByAllOffset?.() ?? Number.POSITIVE_INFINITY
  }

  get #isObsolete(): boolean {
    const { isGone, cutEpoch, isCutting, directory } = this.#state
    const hasMoved = directory !== this.#directory
    return isGone || isCutting || hasMoved || cutEpoch !== this.#cutEpoch
  }

  async run(): Promise<CleaningStats | null> {
    const state = this.#state
    const { env } = state.context
    const cleanable = cleanableOf(state, env.clock.nowMs())
    if (cleanable === null) return null
    if (state.producers === null && !loadProducersSync(state)) return null
    const segments = state.segments.filter(each => each.endOffset <= cleanable.endOffset)
    await state.context.journal.release(state)
    const aborted = await this.#abortedTransactions()
    const fromOffset = Math.max(state.firstDirtyOffset, state.segments[0]?.baseOffset ?? 0)
    const dirty = segments.filter(each => each.endOffset > fromOffset)
    const map = await env.workers.run(buildOffsetMap, {
      sources: dirty.map(each => this.#source(each)),
      fromOffset,
      endOffset: cleanable.endOffset,
      limitBytes: this.#options.mapBytes,
      seed: env.random.u32() | 0,
      transactions: CleanTransactions.begin(aborted, fromOffset),
      bytesPerSecond: this.#options.bytesPerSecond,
    })
    if (this.#isObsolete) return null
    if (map.kind === 'damaged') return await this.#refused(map)
    if (map.endOffset <= fromOffset) return null
    const upTo = segments.filter(each => each.baseOffset < map.endOffset)
    const isComplete = await this.#cleanGroups(upTo, map, aborted)
    if (!isComplete || this.#isObsolete) return null
    state.firstDirtyOffset = Math.max(state.firstDirtyOffset, map.endOffset)
    state.isDirty = true
    await writeLogCheckpoint(state)
    return {
      sourceBytes: this.#sourceBytes,
      cleanedBytes: this.#cleanedBytes,
      recordsKept: this.#kept,
      recordsDropped: this.#dropped,
      batchesUnreadable: this.#unreadable,
      endOffset: map.endOffset,
    }
  }

  #source(segment: Segment): SourceSegment {
    return {
      path: segmentPath(this.#state.directory, segment.baseOffset) + LOG_SUFFIX,
      baseOffset: segment.baseOffset,
      bytes: segment.bytes,
    }
  }

  async #abortedTransactions(): Promise<AbortedEntry[]> {
    const all: AbortedEntry[] = []
    for (const segment of [...this.#state.segments]) {
      if (segment.abortedCount === 0) continue
      await loadAborted(this.#state, segment)
      all.push(...(segment.aborted ?? []))
    }
    return all
  }

  /** False if the log changed meanwhile or is damaged. */
  async #cleanGroups(
    segments: readonly Segment[],
    map: MapOutput,
    aborted: readonly AbortedEntry[],
  ): Promise<boolean> {
    const state = this.#state
    let transactions = CleanTransactions.begin(aborted, segments[0]?.baseOffset ?? 0)
    for (const group of groupsOf(segments, state.config)) {
      const next = await this.#cleanOne(group, map, transactions)
      if (next === null) return false
      transactions = next
    }
    return true
  }

  async #cleanOne(
    group: readonly Segment[],
    map: MapOutput,
    transactions: CleanTransactionsData,
  ): Promise<CleanTransactionsData | null> {
    const state = this.#state
    const { env } = state.context
    const first = group[0]
    if (first === undefined || this.#isObsolete || group.some(each => each.isDeleted)) return null
    const path = segmentPath(state.directory, first.baseOffset) + LOG_SUFFIX
    const output = await env.workers.run(cleanGroup, {
      sources: group.map(each => this.#source(each)),
      outputPath: path + CLEANED_SUFFIX,
      map: map.map,
      mapEndOffset: map.endOffset,
      transactions,
      lastOfProducers: this.#lastOfProducers(),
      nowMs: env.clock.nowMs(),
      deleteRetentionMs: state.config.deleteRetentionMs,
      compactedByAllOffset: this.#compactedByAllOffset,
      indexIntervalBytes: state.config.indexIntervalBytes,
      bytesPerSecond: this.#options.bytesPerSecond,
    })
    if (this.#isObsolete) {
      await unlinkIfThere(env.disk, path + CLEANED_SUFFIX)
      return null
    }
    if (output.kind === 'damaged') {
      await unlinkIfThere(env.disk, path + CLEANED_SUFFIX)
      await this.#refused(output)
      return null
    }
    this.#sourceBytes += output.sourceBytes
    this.#cleanedBytes += output.summary.bytes
    this.#kept += output.recordsKept
    this.#dropped += output.recordsDropped
    this.#unreadable += output.batchesUnreadable
    if (output.batchesChanged === 0 && group.length === 1) {
      await unlinkIfThere(env.disk, path + CLEANED_SUFFIX)
      return output.transactions
    }
    return (await this.#swap(group, output)) ? output.transactions : null
  }

  #lastOfProducers(): LastOfProducer[] {
    return [...(this.#state.producers?.entries() ?? [])].map(entry => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastDataOffset: entry.batches.at(-1)?.lastOffset ?? -1,
    }))
  }

  async #refused(refusal: CleaningRefused): Promise<null> {
    const state = this.#state
    const segment = state.segments.find(each => each.baseOffset === refusal.baseOffset)
    if (segment !== undefined) {
      const reason = 'found during compaction'
      await examineSegment(state, segment, { position: refusal.position, reason })
    }
    return null
  }

  /** Replaces the group by the cleaned file. False if the group changed meanwhile. */
  #swap(group: readonly Segment[], output: CleanOutput): Promise<boolean> {
    const state = this.#state
    return state.runExclusive(async () => {
      const path = segmentPath(state.directory, output.summary.baseOffset) + LOG_SUFFIX
      const { disk } = state.context.env
      const at = state.segments.indexOf(group[0] as Segment)
      const isSame = group.every((each, index) => state.segments[at + index] === each)
      if (at < 0 || !isSame || this.#isObsolete || state.context.directory.failure !== null) {
        await unlinkIfThere(disk, path + CLEANED_SUFFIX)
        return false
      }
      if (!state.mayHaveGaps) {
        state.mayHaveGaps = true
        await writeLogCheckpoint(state)
      }
      await this.#replaceFiles(group, path)
      const segment = this.#replaceSegments(group, at, output)
      await this.#writeIndexes(segment)
      await listClosedSegment(state, segment, state.segments.length - 1)
      return true
    })
  }

  /** After the first rename even a start after a crash completes the cleaning. */
  async #replaceFiles(group: readonly Segment[], path: string): Promise<void> {
    const state = this.#state
    const { files, env } = state.context
    const { disk } = env
    // Readers continue to use the originals through open files. Their names are removed now.
    const references = group.map(each => state.fileOf(each))
    for (const reference of references) files.acquire(reference)
    try {
      await disk.rename(path + CLEANED_SUFFIX, path + SWAP_SUFFIX)
      await disk.syncDir(state.directory)
      for (const reference of references) {
        await disk.rename(reference.path, reference.path + DELETED_SUFFIX)
      }
      for (const segment of group) await removeIndexFiles(state, segment.baseOffset)
      await disk.rename(path + SWAP_SUFFIX, path)
      await disk.syncDir(state.directory)
    } finally {
      for (const reference of references) files.release(reference)
    }
    const paths = references.map(each => each.path + DELETED_SUFFIX)
    const unlink = async () => {
      for (const each of paths) await unlinkIfThere(disk, each)
    }
    state.context.later(state.config.fileDeleteDelayMs, unlink, 'deleting compacted segments')
  }

  #replaceSegments(group: readonly Segment[], at: number, output: CleanOutput): Segment {
    const state = this.#state
    const segment = Segment.fromSummary(output.summary)
    segment.offsetIndex = new OffsetIndex(
      Buffer.from(output.offsetIndex),
      output.offsetIndex.length / 8,
    )
    segment.timeIndex = new TimeIndex(Buffer.from(output.timeIndex), output.timeIndex.length / 12)
    segment.aborted = output.aborted
    segment.hasDirtyIndexes = true
    state.segments.splice(at, group.length, segment)
    state.tail?.dropBelow(segment.endOffset)
    state.structureEpoch++
    state.isDirty = true
    for (const old of group) {
      old.isDeleted = true
      state.context.indexes.forget(old)
      if (old.reference === null) continue
      const retired = state.context.files.retire(old.reference)
      state.context.env.log.background(retired, 'closing a compacted segment')
    }
    return segment
  }

  async #writeIndexes(segment: Segment): Promise<void> {
    try {
      await writeIndexFiles(this.#state, segment)
      this.#state.context.indexes.touch(segment)
    } catch (error) {
      // On a full disk the index stays in memory. Other errors are detected and reported elsewhere.
      if (!(error instanceof DiskError)) throw error
      this.#state.context.env.log.warn('could not write an index', { error: error.message })
    }
  }
}

/** Groups neighbouring segments that fit into one. */
function groupsOf(
  segments: readonly Segment[],
  config: { readonly segmentBytes: number; readonly maxIndexBytes: number },
): Segment[][] {
  const groups: Segment[][] = []
  let bytes = 0
  for (const segment of segments) {
    const last = groups[groups.length - 1]
    const fits =
      last !== undefined &&
      bytes + segment.bytes <= config.segmentBytes &&
      last[0]?.canHold(segment.endOffset) === true
    if (fits) {
      last.push(segment)
      bytes += segment.bytes
    } else {
      groups.push([segment])
      bytes = segment.bytes
    }
  }
  return groups
}
