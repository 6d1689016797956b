// Writes the results of a recovery for one segment: its indexes and its length, and syncs them.
// Index files that are correct already stay unchanged. After the end of a process most of them are,
// and thousands of logs may have to be opened.

import type { Disk, DiskFile, Env } from '@weir/core'
import { crc32c } from '@weir/protocol'
import { unlessDiskIsFull, writeFully } from '../files/checkpoint-file.ts'
import { readFully, unlinkIfThere } from '../files/disk-reads.ts'
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  segmentPath,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-names.ts'
import type { QuickReads } from '../files/quick-reads.ts'
import { encodeTransactionIndex } from '../producers/transaction-index.ts'
import type { Segment } from '../segment/segment.ts'
import type { ScanOutput } from '../segment/segment-scan.ts'

const TIME_ENTRY_BYTES = 12
const NONE_CRC = -1
const COPY_BYTES = 1024 * 1024

/** The directory of a partition. */
export interface RecoveryPlace {
  readonly directory: string
  /** The names in the directory. */
  readonly names: ReadonlySet<string>
  readonly quick: QuickReads
}

/** Writes the indexes that the scan built, and records them in the segment. */
export async function writeIndexes(
  { disk, log }: Env,
  place: RecoveryPlace,
  segment: Segment,
  scanned: ScanOutput,
  isActive: boolean,
): Promise<void> {
  const offsetIndex = Buffer.from(scanned.offsetIndex)
  const timeIndex = Buffer.from(scanned.timeIndex)
  const aborted = encodeTransactionIndex(scanned.aborted)
  segment.offsetIndexCrc = crc32c(offsetIndex)
  segment.timeIndexCrc = crc32c(timeIndex)
  segment.transactionIndexCrc = aborted.length === 0 ? NONE_CRC : crc32c(aborted)
  const hasFiles = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX].some(suffix =>
    isThere(place, { segment, suffix }),
  )
  if (isActive && !hasFiles && offsetIndex.length + aborted.length === 0) {
    // The segment is too small for any entry, and empty indexes need no files.
    segment.timeIndexCrc = segment.offsetIndexCrc
    return
  }
  const files = async () => {
    const known = await knownBytes(place, { segment, suffix: TIME_INDEX_SUFFIX })
    // The last entry is only added when a segment is closed; one that was being written lacks it.
    const open = timeIndex.subarray(0, -TIME_ENTRY_BYTES)
    if (known?.equals(open) === true) segment.timeIndexCrc = crc32c(known)
    else if (known?.equals(timeIndex) !== true) {
      await writeIndex(disk, pathOf(place, { segment, suffix: TIME_INDEX_SUFFIX }), timeIndex)
    }
    await writeIfOther(disk, place, { segment, suffix: INDEX_SUFFIX }, offsetIndex)
    const file = { segment, suffix: TRANSACTION_INDEX_SUFFIX }
    if (aborted.length > 0) await writeIfOther(disk, place, file, aborted)
    else if (isThere(place, file)) await unlinkIfThere(disk, pathOf(place, file))
  }
  await unlessDiskIsFull(files(), log)
}

interface IndexFile {
  readonly segment: Segment
  readonly suffix: string
}

/** Null if the file is missing or large. */
async function knownBytes(place: RecoveryPlace, file: IndexFile): Promise<Buffer | null> {
  return isThere(place, file) ? await place.quick.readIfThere(pathOf(place, file)) : null
}

async function writeIfOther(
  disk: Disk,
  place: RecoveryPlace,
  file: IndexFile,
  bytes: Buffer,
): Promise<void> {
  const known = await knownBytes(place, file)
  if (known?.equals(bytes) !== true) await writeIndex(disk, pathOf(place, file), bytes)
}

/** Like `writeCacheFile` without the thread pool, which costs more than the calls while nobody is served. */
async function writeIndex(disk: Disk, path: string, bytes: Buffer): Promise<void> {
  const file = disk.openSync(path, 'write')
  try {
    file.truncateSync(0)
    await writeFully(file, bytes, 0)
  } finally {
    file.closeSync()
  }
}

function pathOf({ directory }: RecoveryPlace, { segment, suffix }: IndexFile): string {
  return segmentPath(directory, segment.baseOffset) + suffix
}

function isThere({ names }: RecoveryPlace, { segment, suffix }: IndexFile): boolean {
  return names.has(segmentPath('', segment.baseOffset).slice(1) + suffix)
}

/** Truncates the file where the segment ends. */
export async function truncateSegment(
  disk: Disk,
  { directory }: RecoveryPlace,
  segment: Segment,
): Promise<void> {
  const file = await disk.open(segmentPath(directory, segment.baseOffset) + LOG_SUFFIX, 'write')
  try {
    await file.truncate(segment.bytes)
  } finally {
    await file.close()
  }
}

/** `mustRewrite`: a sync may have failed, after which the system takes for written what only its memory has. */
export async function syncSegment(
  { disk, log }: Env,
  { directory }: RecoveryPlace,
  segment: Segment,
  mustRewrite: boolean,
): Promise<void> {
  // The file was just read, so only the sync takes time.
  const file = disk.openSync(segmentPath(directory, segment.baseOffset) + LOG_SUFFIX, 'write')
  try {
    if (mustRewrite) await unlessDiskIsFull(rewrite(file, segment.bytes), log)
    await file.sync()
  } finally {
    file.closeSync()
  }
  segment.syncedBytes = segment.bytes
}

async function rewrite(file: DiskFile, bytes: number): Promise<void> {
  const buffer = Buffer.allocUnsafe(Math.min(bytes, COPY_BYTES))
  for (let at = 0; at < bytes; ) {
    const length = await readFully(file, buffer, Math.min(buffer.length, bytes - at), at)
    if (length === 0) return
    await writeFully(file, buffer.subarray(0, length), at)
    at += length
  }
}
