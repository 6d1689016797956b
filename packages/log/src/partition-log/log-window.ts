// Finds pieces of a log's files that end before an offset, for searches from the newest record back.
// The worker that reads them knows nothing of the log.

import type { LogWindow } from '../log-types.ts'
import { loadIndexes } from './index-files.ts'
import { type LogState, retryIfChanged } from './log-state.ts'
import { untilInSegments } from './log-write.ts'

/** Null if there is nothing before the offset. */
export function windowBefore(
  state: LogState,
  beforeOffset: number,
  maxBytes: number,
): Promise<LogWindow | null> {
  return retryIfChanged(state, () => findWindow(state, beforeOffset, maxBytes))
}

async function findWindow(
  state: LogState,
  beforeOffset: number,
  maxBytes: number,
): Promise<LogWindow | null> {
  if (!state.awaitsSpace) await untilInSegments(state, Math.min(beforeOffset, state.endOffset))
  if (beforeOffset <= state.startOffset || state.isGone) return null
  let at = state.floorSegment(beforeOffset - 1)
  while (at >= 0 && state.segments[at]?.writtenBytes === 0) at--
  const segment = state.segments[at]
  if (segment === undefined) return null
  await loadIndexes(state, segment)
  const { baseOffset, writtenBytes, offsetIndex: index } = segment
  const path = state.fileOf(segment).path
  if (index === null) return { path, baseOffset, fromPosition: 0, toPosition: writtenBytes }
  // The entry of the first indexed batch that ends at or after the offset. The offset may lie in it, so
  // the window reaches to the next entry.
  const entry = index.floor(Math.min(beforeOffset - baseOffset - 1, 0x7fff_ffff)) + 1
  const nextPosition = entry + 1 < index.count ? index.positionAt(entry + 1) : writtenBytes
  const toPosition = Math.min(nextPosition, writtenBytes)
  let first = entry - 1
  while (first >= 0 && toPosition - index.positionAt(first) < maxBytes) first--
  const fromPosition = first < 0 ? 0 : index.positionAt(first)
  return { path, baseOffset, fromPosition, toPosition }
}
