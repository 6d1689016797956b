// Opens the directory of one partition after a crash.
//
// Invariants: only the torn tail is removed, that is, invalid bytes without any valid batch after
// them that no sync had confirmed. All other invalid bytes are damage: they keep their offsets and
// are reported, and the rest is served. Segments below the recovery point that a valid checkpoint
// knows are trusted; all others are scanned. Derived data is rebuilt.

import type { Disk, Env } from '@weir/core'
import { namesIn, unlinkIfThere } from '../files/disk-reads.ts'
import {
  decodePartitionMetadata,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetOfFile,
  PARTITION_METADATA,
  START_SUFFIX,
  segmentPath,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-names.ts'
import { QuickReads } from '../files/quick-reads.ts'
import { type LogCheckpoint, readLogCheckpoint } from '../partition-log/log-checkpoint.ts'
import { damageOf } from '../partition-log/log-damage.ts'
import {
  type NO_PRODUCERS,
  newestSnapshot,
  removeSnapshotsAbove,
} from '../partition-log/producer-files.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { LeaderEpochCache } from '../segment/leader-epoch-cache.ts'
import { Segment } from '../segment/segment.ts'
import {
  isWhole,
  type ScanInput,
  type ScanOutput,
  scanBytes,
  scanWithCare,
} from '../segment/segment-scan.ts'
import { finishInterrupted } from './recovery-files.ts'
import type { KnownOffsets, RecoveredLog, RecoveryRequest } from './recovery-types.ts'
import { syncSegment, truncateSegment, writeIndexes } from './recovery-writes.ts'

export async function recoverLog(env: Env, request: RecoveryRequest): Promise<RecoveredLog> {
  return await new LogRecovery(env, request).run()
}

interface Walked {
  readonly segment: Segment
  readonly scanned: ScanOutput
}

class LogRecovery {
  readonly #env: Env
  readonly #disk: Disk
  readonly #request: RecoveryRequest
  readonly #quick: QuickReads
  readonly #actions: string[] = []
  /** The names in the directory. */
  #names: readonly string[] = []
  #checkpoint: LogCheckpoint | null = null
  #scannedBytes = 0
  #unsyncedFromOffset: number | null = null

  constructor(env: Env, request: RecoveryRequest) {
    this.#env = env
    this.#disk = env.disk
    this.#request = request
    this.#quick = request.quick ?? new QuickReads(env)
  }

  async run(): Promise<RecoveredLog> {
    const { directory, mayWrite } = this.#request
    this.#names = await namesIn(this.#disk, directory)
    const metadata = await this.#quick.readIfThere(`${directory}/${PARTITION_METADATA}`)
    const writtenId = metadata === null ? null : decodePartitionMetadata(metadata)
    const read = await readLogCheckpoint(this.#disk, directory, this.#quick)
    if (read.kind === 'damaged') this.#note(`the checkpoint is damaged (${read.reason}): ignored`)
    this.#checkpoint = read.kind === 'valid' ? read.value : null
    const interrupted = await finishInterrupted(this.#env, directory, this.#names, mayWrite)
    this.#actions.push(...interrupted)
    if (interrupted.length > 0) this.#names = await namesIn(this.#disk, directory)
    const bases = this.#offsetsOfFiles(LOG_SUFFIX)
    const topicId = this.#checkpoint?.topicId ?? writtenId
    const isMetadataRight = topicId !== null && writtenId === topicId
    const recovered = await this.#recover(bases, this.#request.knownFor(topicId))
    return { topicId, isMetadataRight, ...recovered }
  }

  #offsetsOfFiles(suffix: string): number[] {
    const offsets = this.#names.map(name => offsetOfFile(name, suffix))
    return offsets.filter(each => each !== null).sort((a, b) => a - b)
  }

  async #recover(
    bases: readonly number[],
    known: KnownOffsets | null,
  ): Promise<Omit<RecoveredLog, 'topicId' | 'isMetadataRight'>> {
    const startMarks = this.#offsetsOfFiles(START_SUFFIX)
    const startOffset = Math.max(
      this.#checkpoint?.startOffset ?? 0,
      known?.startOffset ?? 0,
      startMarks.at(-1) ?? 0,
    )
    const recoveryPoint = known?.recoveryPoint ?? 0
    const trusted = await this.#trustedSegments(bases, recoveryPoint)
    const firstScanned = bases.findIndex(base => !trusted.has(base))
    const scanFrom = firstScanned < 0 ? Math.max(0, bases.length - 1) : firstScanned
    const walk = await this.#walk(bases, scanFrom, { trusted, startOffset })
    const segments = walk.segments
    const isStartKnown = this.#checkpoint !== null || known !== null
    if (isStartKnown && (bases[0] ?? 0) > startOffset) {
      // The first file is missing: an empty segment replaces it.
      segments.unshift(this.#newSegment(startOffset))
    }
    const cut = await this.#cutTail(walk, { recoveryPoint, startOffset })
    const first = segments[0]?.baseOffset ?? startOffset
    const begin = Math.max(startOffset, first)
    const endOffset = Math.max(cut.endOffset, begin)
    if (cut.endOffset < begin) await this.#dropBelowStart(segments)
    if (segments.length === 0) segments.push(this.#newSegment(endOffset))
    if (this.#request.mayWrite) {
      await removeSnapshotsAbove(this.#disk, this.#request.directory, this.#names, endOffset)
    }
    const epochs = this.#epochs(walk, endOffset)
    epochs.truncateFromStart(begin)
    const damage = segments.flatMap(segment => segment.damage ?? [])
    const knownHighWatermark = known?.highWatermark ?? 0
    const mayHaveGaps = this.#mayHaveGaps
    return {
      segments,
      startOffset: begin,
      startMarks,
      endOffset,
      highWatermark: Math.min(Math.max(knownHighWatermark, begin), endOffset),
      unsyncedFromOffset: this.#unsyncedFromOffset,
      epochs,
      producers: walk.producers,
      firstDirtyOffset: Math.min(this.#checkpoint?.firstDirtyOffset ?? begin, endOffset),
      mayHaveGaps,
      damage,
      actions: this.#actions,
      scannedBytes: this.#scannedBytes,
      checkpoint: this.#checkpoint,
    }
  }

  get #mayHaveGaps(): boolean {
    // Without a valid checkpoint nothing is known, so gaps are accepted.
    return this.#checkpoint === null ? true : this.#checkpoint.mayHaveGaps
  }

  /** Closed segments that were synced, and whose file still has the recorded size. */
  async #trustedSegments(
    bases: readonly number[],
    recoveryPoint: number,
  ): Promise<Map<number, Segment>> {
    const trusted = new Map<number, Segment>()
    const summaries = new Map(this.#checkpoint?.segments.map(each => [each.baseOffset, each]))
    for (const [index, base] of bases.entries()) {
      if (this.#request.mustScanAll === true) break
      const summary = summaries.get(base)
      if (summary === undefined || summary.endOffset > recoveryPoint) continue
      // The cleaner may have merged the following segments into a file of the same size.
      if (summary.endOffset !== bases[index + 1] && this.#mayHaveGaps) continue
      const stat = await this.#disk.stat(segmentPath(this.#request.directory, base) + LOG_SUFFIX)
      if (stat?.bytes !== summary.bytes) continue
      const segment = Segment.fromSummary(summary)
      const damage = this.#checkpoint?.damage.filter(each => each.segmentBaseOffset === base) ?? []
      if (damage.length > 0) segment.damage = [...damage]
      trusted.set(base, segment)
    }
    return trusted
  }

  /** Scans the segments from `scanFrom` on, and earlier ones that the producer state needs. */
  async #walk(
    bases: readonly number[],
    scanFrom: number,
    from: { readonly trusted: ReadonlyMap<number, Segment>; readonly startOffset: number },
  ): Promise<WalkResult> {
    const { trusted, startOffset } = from
    // Without any file the log is empty, and its producer state is that of its start.
    const snapshot = await newestSnapshot(this.#disk, this.#request.directory, this.#names, {
      atMostOffset: bases[scanFrom] ?? startOffset,
      startOffset: bases[0] ?? 0,
      cleaning: this.#checkpoint,
    })
    let producers = snapshot.data
    const walked: Walked[] = []
    const segments: Segment[] = []
    for (const [index, base] of bases.entries()) {
      const known = trusted.get(base)
      const isNeeded = index >= scanFrom || (bases[index + 1] ?? Infinity) > snapshot.offset
      if (!isNeeded && known !== undefined) {
        segments.push(known)
        continue
      }
      const limitOffset = bases[index + 1] ?? Number.POSITIVE_INFINITY
      const scanned = await this.#scan(base, limitOffset, {
        offset: snapshot.offset,
        data: producers,
      })
      producers = scanned.producers
      const segment =
        known !== undefined && index < scanFrom ? known : this.#fromScan(base, scanned)
      segments.push(segment)
      walked.push({ segment, scanned })
    }
    return { segments, walked, producers: new ProducerState(producers) }
  }

  async #scan(
    baseOffset: number,
    limitOffset: number,
    from: { readonly offset: number; readonly data: typeof NO_PRODUCERS },
  ): Promise<ScanOutput> {
    const input: ScanInput = {
      path: segmentPath(this.#request.directory, baseOffset) + LOG_SUFFIX,
      baseOffset,
      limitBytes: Number.POSITIVE_INFINITY,
      limitOffset,
      indexIntervalBytes: this.#request.config.indexIntervalBytes,
      allowsGaps: this.#mayHaveGaps,
      knownEpochs: this.#checkpoint?.epochs ?? null,
      producers: from.data,
      producersFromOffset: from.offset,
    }
    // Most logs are small. Invalid data in them is scanned carefully, as in a large one.
    const bytes = await this.#quick.readIfThere(input.path)
    const quick = bytes === null ? null : scanBytes(bytes, input)
    const isSound = quick !== null && isWhole(quick)
    const scanned = isSound ? quick : await scanWithCare(this.#env.workers, input)
    this.#scannedBytes += scanned.fileBytes
    return scanned
  }

  #fromScan(baseOffset: number, scanned: ScanOutput): Segment {
    const segment = this.#newSegment(baseOffset)
    segment.bytes = scanned.validBytes
    segment.writtenBytes = scanned.validBytes
    segment.endOffset = scanned.endOffset
    segment.largestTimestamp = scanned.largestTimestamp
    segment.offsetOfLargestTimestamp = scanned.offsetOfLargestTimestamp
    segment.firstTimestamp = scanned.firstTimestamp
    segment.abortedCount = scanned.aborted.length
    const damage = scanned.damage.map(each => ({ ...each, segmentBaseOffset: baseOffset }))
    if (damage.length > 0) segment.damage = damage
    return segment
  }

  #newSegment(baseOffset: number): Segment {
    return new Segment(baseOffset, this.#env.clock.nowMs())
  }

  /**
   * Distinguishes the torn tail from damage, removes the tail, and records gaps between segments as
   * damage. Returns the end of the log.
   */
  async #cutTail(
    walk: WalkResult,
    bounds: { readonly recoveryPoint: number; readonly startOffset: number },
  ): Promise<{ readonly endOffset: number }> {
    const { recoveryPoint, startOffset } = bounds
    const { segments } = walk
    if (segments.length === 0 && recoveryPoint > startOffset) {
      segments.push(this.#newSegment(startOffset))
    }
    const tails = new Map(walk.walked.map(each => [each.segment, each.scanned]))
    const { directory } = this.#request
    const place = { directory, names: new Set(this.#names), quick: this.#quick }
    await this.#dropEmptyTail(segments, recoveryPoint)
    for (const [index, segment] of segments.entries()) {
      const next = segments[index + 1]
      const scanned = tails.get(segment)
      const isLast = next === undefined
      const shouldEnd = isLast ? Math.max(segment.endOffset, recoveryPoint) : next.baseOffset
      if (segment.endOffset < shouldEnd) {
        this.#markMissing(segment, shouldEnd, scanned)
      } else if (isLast && scanned !== undefined && scanned.fileBytes > scanned.validBytes) {
        const bytes = scanned.fileBytes - scanned.validBytes
        this.#note(`truncated an incomplete tail: ${bytes} bytes after offset ${segment.endOffset}`)
        if (this.#request.mayWrite) await truncateSegment(this.#disk, place, segment)
      }
      if (scanned === undefined || !this.#request.mayWrite) continue
      await writeIndexes(this.#env, place, segment, scanned, isLast)
      if (
        isLast &&
        this.#mayStayUnsynced(walk) &&
        segment.endOffset >= startOffset &&
        segment.bytes > 0
      ) {
        this.#unsyncedFromOffset = Math.max(segment.baseOffset, recoveryPoint)
        continue
      }
      // Everything that was found becomes durable, since it may be below the next recovery point.
      await syncSegment(this.#env, place, segment, this.#request.mustRewrite === true)
    }
    const last = segments[segments.length - 1]
    if (last === undefined) return { endOffset: 0 }
    if (last.damage?.some(each => each.toOffset === last.endOffset) === true) {
      // The log ends with damage: new batches go to a new segment.
      segments.push(this.#newSegment(last.endOffset))
    }
    return { endOffset: last.endOffset }
  }

  /** Only the active segment was scanned, and nothing had to be repaired. */
  #mayStayUnsynced({ walked }: WalkResult): boolean {
    const { mayStayUnsynced, mustRewrite } = this.#request
    const isIntact = this.#actions.length === 0 && walked[0]?.scanned.damage.length === 0
    return mayStayUnsynced === true && mustRewrite !== true && isIntact && walked.length === 1
  }

  /** Removes segments after the last valid batch, unless synced data is missing. */
  async #dropEmptyTail(segments: Segment[], recoveryPoint: number): Promise<void> {
    for (;;) {
      const last = segments[segments.length - 1]
      if (last === undefined || segments.length === 1) return
      const before = segments[segments.length - 2]
      const isEmpty = last.endOffset === last.baseOffset && last.damage === null
      if (!isEmpty || before === undefined || before.endOffset === last.baseOffset) return
      if (last.baseOffset < recoveryPoint) return
      segments.pop()
      this.#note(`removed the empty segment ${last.baseOffset} after an incomplete one`)
      if (this.#request.mayWrite) await this.#unlinkSegment(last.baseOffset)
    }
  }

  /** Everything is below the log's start: the log is empty, and begins there. */
  async #dropBelowStart(segments: Segment[]): Promise<void> {
    for (const segment of segments.splice(0)) {
      this.#note(`removed segment ${segment.baseOffset}: it is below the log's start`)
      if (this.#request.mayWrite) await this.#unlinkSegment(segment.baseOffset)
    }
  }

  async #unlinkSegment(baseOffset: number): Promise<void> {
    const base = segmentPath(this.#request.directory, baseOffset)
    for (const suffix of [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
      await unlinkIfThere(this.#disk, base + suffix)
    }
  }

  #markMissing(segment: Segment, shouldEnd: number, scanned: ScanOutput | undefined): void {
    const ranges =
      scanned === undefined ? [] : damageOf(segment, { ...scanned, damage: [] }, shouldEnd)
    const range = ranges[0] ?? {
      fromOffset: segment.endOffset,
      toOffset: shouldEnd,
      fromPosition: segment.bytes,
      toPosition: segment.bytes,
      segmentBaseOffset: segment.baseOffset,
    }
    this.#note(
      `offsets ${range.fromOffset} to ${range.toOffset} are missing or damaged: recorded as lost`,
    )
    segment.damage = [...(segment.damage ?? []), range]
    segment.endOffset = shouldEnd
    // The damaged bytes stay as evidence, separate from new ones.
    segment.bytes = range.toPosition
    segment.writtenBytes = range.toPosition
  }

  /** Combines the epochs of the checkpoint below the scanned part with those that were found. */
  #epochs(walk: WalkResult, endOffset: number): LeaderEpochCache {
    const epochs = new LeaderEpochCache(this.#checkpoint?.epochs ?? [])
    for (const { scanned } of walk.walked) {
      for (const [epoch, startOffset] of scanned.epochs) epochs.assign(epoch, startOffset)
    }
    // An epoch that was assigned without any records starts at the end, and is kept.
    epochs.truncateFromEnd(endOffset + 1)
    return epochs
  }

  #note(action: string): void {
    this.#actions.push(action)
  }
}

interface WalkResult {
  readonly segments: Segment[]
  readonly walked: readonly Walked[]
  readonly producers: ProducerState
}
