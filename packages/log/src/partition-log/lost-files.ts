// Segment files that somebody deleted while the log was open, to make room on the disk. Empty ones replace them:
// then what they had is found to be damaged, and the rest is served.

import { LOG_SUFFIX, segmentPath } from '../files/file-names.ts'
import type { LogState } from './log-state.ts'

/** False if no file is missing. */
export function replaceLostFiles(state: LogState): Promise<boolean> {
  const { disk, log } = state.context.env
  return state.runExclusive(async () => {
    let hasReplaced = false
    for (const segment of state.segments) {
      if (segment.writtenBytes === 0 || state.isGone) continue
      const path = segmentPath(state.directory, segment.baseOffset) + LOG_SUFFIX
      if ((await disk.stat(path)) !== null) continue
      log.error('a segment file was deleted by another process', { path })
      await (await disk.open(path, 'write')).close()
      hasReplaced = true
    }
    return hasReplaced
  })
}
