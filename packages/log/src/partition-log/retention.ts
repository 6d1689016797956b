// Deletes segments that are too old, or exceed the configured size.
//
// Invariants: deletes only whole segments, starting with the oldest, and nothing at or above the
// high watermark; the age of a segment counts from its largest timestamp, so a record from the
// future keeps it; the active segment is only deleted if all of it is too old, after a new one
// replaced it.

import { LOG_SUFFIX, segmentPath } from '../files/file-names.ts'
import type { Segment } from '../segment/segment.ts'
import { loadActiveIndexesSync } from './index-files.ts'
import { roll } from './log-append.ts'
import { removeBehindStart } from './log-delete.ts'
import type { LogState } from './log-state.ts'
import { advanceLogStartOffset } from './log-truncate.ts'

/** Returns the number of deleted segments. */
export async function applyRetention(state: LogState, nowMs: number): Promise<number> {
  if (state.segments.some(lacksTime)) await learnChangeTimes(state)
  const endOffset = state.segments[countExpired(state, nowMs) - 1]?.endOffset
  if (endOffset === undefined) return 0
  const asked = state.listener?.retainedFrom?.(endOffset) ?? endOffset
  const startOffset = asked instanceof Promise ? await asked : asked
  const countBefore = state.segments.length
  // The segment that has the new start stays until later records expire, too.
  if (startOffset < endOffset && startOffset <= state.highWatermark) {
    await advanceLogStartOffset(state, startOffset)
  }
  const countBelowStart = Math.max(0, countBefore - state.segments.length)
  return countBelowStart + (await removeExpired(state, nowMs, Math.min(startOffset, endOffset)))
}

async function removeExpired(state: LogState, nowMs: number, endOffset: number): Promise<number> {
  return await state.runExclusive(async () => {
    // On a full disk retention frees the space.
    if (state.isGone || (state.refusal !== null && state.refusal !== 'disk full')) return 0
    let count = countExpired(state, nowMs)
    while (count > 0 && (state.segments[count - 1] as Segment).endOffset > endOffset) count--
    if (count === 0) return 0
    if (count === state.segments.length) {
      if (state.activeSegment.offsetIndex === null) loadActiveIndexesSync(state)
      roll(state, state.endOffset, nowMs)
      state.seals = null
    }
    const removed = state.segments.splice(0, count)
    state.startOffset = Math.max(state.startOffset, state.segments[0]?.baseOffset ?? 0)
    state.tail?.dropBelow(state.startOffset)
    state.epochs.truncateFromStart(state.startOffset)
    state.firstDirtyOffset = Math.max(state.firstDirtyOffset, state.startOffset)
    state.isDirty = true
    await removeBehindStart(state, removed)
    return removed.length
  })
}

/**
 * If no record of a segment has a timestamp, the modification time of its file counts, as in Kafka.
 * Old clients and some tools send such records.
 */
async function learnChangeTimes({ segments, directory, context }: LogState): Promise<void> {
  for (const segment of segments) {
    if (!lacksTime(segment)) continue
    const path = segmentPath(directory, segment.baseOffset) + LOG_SUFFIX
    const stat = await context.env.disk.stat(path)
    if (stat !== null) segment.changedMs = stat.modifiedMs
  }
}

function lacksTime(segment: Segment): boolean {
  return segment.largestTimestamp < 0 && segment.writtenBytes > 0
}

export type RetentionRules = Pick<
  LogState['config'],
  'cleanupDelete' | 'retentionMs' | 'retentionBytes'
>

/** What `applyRetention` would delete now under these rules. `offsets` also counts markers and gaps. */
export function previewRetention(
  state: LogState,
  nowMs: number,
  rules: RetentionRules,
): { readonly bytes: number; readonly offsets: number } {
  const { startOffset } = state
  const expired = state.segments.slice(0, countExpired(state, nowMs, rules))
  const visible = expired.filter(segment => segment.endOffset > startOffset)
  return {
    bytes: sizeOf(visible),
    offsets: (visible.at(-1)?.endOffset ?? startOffset) - startOffset,
  }
}

/** The number of oldest segments that may be deleted now. */
function countExpired(
  state: LogState,
  nowMs: number,
  config: RetentionRules = state.config,
): number {
  const { segments } = state
  const { minRetentionMs } = state.config
  let excessBytes = sizeOf(segments) - config.retentionBytes
  let count = 0
  for (const [index, segment] of segments.entries()) {
    const isActive = segment === state.activeSegment
    if (segment.endOffset > state.highWatermark) break
    if (segment.bytes === 0) {
      if (isActive) break
      // Its file was lost: it goes with the next one.
      continue
    }
    if (isActive && segment.writtenBytes < segment.bytes) break
    const isBelowStart = segment.endOffset <= state.startOffset
    const ageMs = nowMs - segment.newestMs
    const mayDelete = config.cleanupDelete && (minRetentionMs === 0 || ageMs > minRetentionMs)
    const isTooOld = mayDelete && ageMs > config.retentionMs
    const isTooMuch = mayDelete && !isActive && excessBytes >= segment.bytes
    if (!isTooOld && !isTooMuch && !(isBelowStart && !isActive)) break
    excessBytes -= segment.bytes
    count = index + 1
  }
  return count
}

export function sizeOf(segments: readonly Segment[]): number {
  let bytes = 0
  for (const segment of segments) bytes += segment.bytes
  return bytes
}
