// The page cache of the machine that the brokers share. Bulk writes are measured within it: beyond it the
// disk sets the rate, and what one broker has left unwritten slows down the next one.

import { execFile } from 'node:child_process'
import { totalmem } from 'node:os'
import { promisify } from 'node:util'
import type { Clock } from '@weir/core'
import { readProcBytes } from './process-usage.ts'

/** Linux begins to write to the disk when a tenth of the memory is unwritten. */
const MEMORY_SHARE = 1 / 14
const CLEAN_BYTES = 100_000_000
const MAX_WAIT_MS = 3_000
const STEP_MS = 20

export interface PageCache {
  /** How much may be written before the disk takes part. */
  readonly bytes: number
  /** Resolves when the files of deleted topics have left it, or after a few seconds. */
  untilClean(): Promise<void>
  /** Writes all files to the disk, so that this work does not fall into the next round. */
  sync(): Promise<void>
}

export function localPageCache(clock: Clock): PageCache {
  return {
    bytes: totalmem() * MEMORY_SHARE,
    sync: async () => void (await promisify(execFile)('sync')),
    async untilClean() {
      const endMs = clock.monotonicMs() + MAX_WAIT_MS
      while (unwrittenBytes() > CLEAN_BYTES && clock.monotonicMs() < endMs) {
        await clock.sleep(STEP_MS)
      }
    },
  }
}

function unwrittenBytes(): number {
  return readProcBytes('/proc/meminfo', 'Dirty') + readProcBytes('/proc/meminfo', 'Writeback')
}
