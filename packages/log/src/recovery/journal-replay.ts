// Copies what the shared journal has to the segment files, before any log is opened or repaired.
//
// Invariants: an entry only extends a file that exists and reaches its position, so a replay can be
// repeated; the journal is durably gone before a log can change.

import type { Disk, Env } from '@weir/core'
import { writeFully } from '../files/checkpoint-file.ts'
import { namesIn } from '../files/disk-reads.ts'
import { LOG_SUFFIX, offsetOfFile, parsePartitionDirectory } from '../files/file-names.ts'
import { decodeJournal, type JournalEntry, journalFilesIn } from '../files/journal-format.ts'

/** Far above the size at which a file is replaced. */
const MAX_FILE_BYTES = 256 * 1024 * 1024

export async function replayJournal({ disk, log }: Env, directory: string): Promise<void> {
  for (const name of journalFilesIn(await namesIn(disk, directory))) {
    let bytes = 0
    const file = await disk.readFile(`${directory}/${name}`, MAX_FILE_BYTES)
    for (const [path, entries] of decodeJournal(file)) {
      if (isSegmentPath(path)) bytes += await extend(disk, `${directory}/${path}`, entries)
    }
    await disk.unlink(`${directory}/${name}`)
    log.info('copied records from the journal to their segments', { directory, name, bytes })
  }
  // This also covers the files that the previous process removed without a sync.
  await disk.syncDir(directory)
}

function isSegmentPath(path: string): boolean {
  const [partition = '', name = '', ...rest] = path.split('/')
  const isSegment = offsetOfFile(name, LOG_SUFFIX) !== null
  return isSegment && rest.length === 0 && parsePartitionDirectory(partition) !== null
}

/** Returns the number of bytes that the file lacked. */
async function extend(disk: Disk, path: string, entries: readonly JournalEntry[]): Promise<number> {
  const stat = await disk.stat(path)
  if (stat === null) return 0
  const missing: Buffer[] = []
  let end = stat.bytes
  for (const { position, bytes } of entries) {
    if (position > end || position + bytes.length <= end) continue
    missing.push(bytes.subarray(end - position))
    end = position + bytes.length
  }
  if (missing.length === 0) return 0
  const file = disk.openSync(path, 'write')
  try {
    await writeFully(file, Buffer.concat(missing), stat.bytes)
  } finally {
    file.closeSync()
  }
  return end - stat.bytes
}
