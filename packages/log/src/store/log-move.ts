// Moves a log to another data directory of the node while it is in use (AlterReplicaLogDirs). It
// copies the existing data. When little is left, writes wait in memory for a moment, the rest is
// copied, synced and renamed, and the log continues in the new directory.
//
// Invariants: the copy gets the log's name only when all of it is durable, and the old directory
// loses the name only after that; a crash leaves one of them, or two equal ones; a log that was
// truncated or cleaned meanwhile is copied again from the start.

import { DiskError } from '@weir/core'
import {
  LOG_SUFFIX,
  offsetOfFile,
  partitionDirectoryName,
  segmentPath,
} from '../files/file-names.ts'
import type { LogContext, LogState } from '../partition-log/log-state.ts'
import { startSync } from '../partition-log/log-sync.ts'
import { startAsync } from '../partition-log/log-write.ts'
import { isLeftover } from '../recovery/recovery-files.ts'
import type { Segment } from '../segment/segment.ts'
import { removeDirectory } from './log-opening.ts'

const COPY_BYTES = 1024 * 1024
/** The last part of a copy: the maximum that writes have to wait for. */
const REST_BYTES = 4 * 1024 * 1024
/** Limits attempts if a log grows as fast as it is copied, or is truncated repeatedly. */
const MAX_PASSES = 20

export interface MoveOptions {
  /** The copy rate in bytes per second; Infinity means no limit. */
  readonly bytesPerSecond: () => number
  readonly onProgress: (copiedBytes: number, copiedEndOffset: number) => void
  /** Called when the copy has its name, in the turn in which the log continues there. */
  readonly onMoved: () => void
  /** Takes the name from the old directory. */
  readonly leave: () => Promise<void>
}

/** False if the log was deleted or went offline meanwhile. Rejects with a DiskError; then the log has not moved. */
export async function moveLog(
  state: LogState,
  target: LogContext,
  options: MoveOptions,
): Promise<boolean> {
  const { env } = target
  const name = partitionDirectoryName(state.topic, state.partitionIndex)
  for (let attempt = 0; attempt < MAX_PASSES; attempt++) {
    const future = `${target.directory.path}/${name}.${env.random.uuid()}-future`
    const copy = new LogCopy(state, target, future, options)
    const end = await copy.run().catch(async (error: unknown) => {
      // This directory may be the one that failed. Then the next start deletes it.
      await removeDirectory(env, future).catch(() => undefined)
      throw error
    })
    if (end === 'moved') return true
    const removed = removeDirectory(env, future)
    if (end === 'gone') {
      // What is left of the copy is deleted by the next start.
      await removed.catch(() => undefined)
      return false
    }
    await removed
  }
  throw new DiskError('EBUSY', state.directory, 'the log is changing too fast to be moved')
}

function endCutting(state: LogState): void {
  state.isCutting = false
  if (state.needsSync) startSync(state)
}

type CopyEnd = 'moved' | 'changed' | 'gone'

class LogCopy {
  readonly #state: LogState
  readonly #target: LogContext
  readonly #future: string
  readonly #options: MoveOptions
  readonly #structureEpoch: number
  /** The number of copied bytes, by base offset. */
  readonly #copied = new Map<number, number>()
  #copiedBytes = 0
  #hasMoved = false

  constructor(state: LogState, target: LogContext, future: string, options: MoveOptions) {
    this.#state = state
    this.#target = target
    this.#future = future
    this.#options = options
    this.#structureEpoch = state.structureEpoch
  }

  async run(): Promise<CopyEnd> {
    const { disk } = this.#target.env
    await disk.mkdir(this.#future)
    for (let pass = 0; pass < MAX_PASSES && this.#restBytes > REST_BYTES; pass++) {
      await this.#copySegments(this.#options.bytesPerSecond()).catch(error =>
        this.#onMissing(error),
      )
      if (this.#hasChanged) return this.#isGone ? 'gone' : 'changed'
    }
    return await this.#state.runExclusive(async () => {
      const end = await this.#finish()
      // Before any truncation: of two logs a start after a crash uses the longer one.
      if (end === 'moved') await this.#options.leave()
      return end
    })
  }

  /** Files may be renamed before the list of segments is updated. Throws any other error. */
  async #onMissing(error: unknown): Promise<void> {
    const isMissing = error instanceof DiskError && error.code === 'ENOENT'
    if (isMissing) await this.#state.exclusive
    if (!isMissing || !this.#hasChanged) throw error
  }

  /** An offline log has dropped what was not written: it must not go on elsewhere as if nothing were. */
  get #isGone(): boolean {
    return this.#state.isGone || this.#state.context.directory.failure !== null
  }

  get #hasChanged(): boolean {
    return this.#isGone || this.#state.structureEpoch !== this.#structureEpoch
  }

  get #restBytes(): number {
    let bytes = 0
    for (const segment of this.#state.segments) {
      bytes += segment.writtenBytes - (this.#copied.get(segment.baseOffset) ?? 0)
    }
    return bytes
  }

  /** Copies the rest, without any concurrent write, sync or structural change. */
  async #finish(): Promise<CopyEnd> {
    const state = this.#state
    state.isCutting = true
    await state.context.journal.release(state)
    while (state.isWriting || state.isSyncing) await state.nextChange()
    if (this.#hasChanged) {
      endCutting(state)
      return this.#isGone ? 'gone' : 'changed'
    }
    let failure: unknown = null
    const held = this.#copyRest().catch((error: unknown) => {
      failure = error
    })
    startAsync(state, held)
    await held
    endCutting(state)
    if (failure !== null) throw failure
    return this.#hasMoved ? 'moved' : 'gone'
  }

  async #copyRest(): Promise<void> {
    const state = this.#state
    const { disk } = this.#target.env
    if (state.isCreated) {
      await this.#copySegments(Number.POSITIVE_INFINITY)
      await this.#copySmallFiles()
      await disk.syncDir(this.#future)
      const path = `${this.#target.directory.path}/${state.directoryName}`
      await disk.rename(this.#future, path)
      await disk.syncDir(this.#target.directory.path)
      // Deleted meanwhile, in the old directory: the copy must not keep the name.
      if (this.#isGone) await disk.rename(path, this.#future)
    } else {
      await disk.rmdir(this.#future)
    }
    if (this.#isGone) return
    this.#hasMoved = true
    for (const segment of state.segments) {
      if (segment.reference !== null) void state.context.files.retire(segment.reference)
      segment.reference = null
      segment.syncedBytes = segment.writtenBytes
      segment.isEntrySynced = segment.writtenBytes > 0
    }
    state.syncedEndOffset = state.diskEndOffset
    state.context = this.#target
    // Readers that started with the old files will not find them any more.
    state.structureEpoch++
    this.#options.onMoved()
  }

  async #copySegments(bytesPerSecond: number): Promise<void> {
    for (const segment of [...this.#state.segments]) {
      if (this.#hasChanged) return
      await this.#copySegment(segment, bytesPerSecond)
    }
  }

  /** Copies and syncs what the segment has grown by. */
  async #copySegment(segment: Segment, bytesPerSecond: number): Promise<void> {
    const { disk, clock } = this.#target.env
    const from = this.#copied.get(segment.baseOffset) ?? 0
    const to = segment.writtenBytes
    if (to === from) return
    const path = segmentPath(this.#state.directory, segment.baseOffset) + LOG_SUFFIX
    const source = await disk.open(path, 'read')
    const copy = await disk.open(
      segmentPath(this.#future, segment.baseOffset) + LOG_SUFFIX,
      'write',
    )
    try {
      const buffer = Buffer.allocUnsafeSlow(Math.min(COPY_BYTES, to - from))
      let at = from
      while (at < to && !this.#hasChanged) {
        const length = await source.read(buffer, 0, Math.min(buffer.length, to - at), at)
        if (length === 0) throw new DiskError('EIO', path, 'the file is shorter than its segment')
        for (let done = 0; done < length; ) {
          done += await copy.write([buffer.subarray(done, length)], at + done)
        }
        at += length
        this.#copied.set(segment.baseOffset, at)
        this.#copiedBytes += length
        this.#options.onProgress(this.#copiedBytes, segment.endOffset)
        const pauseMs = (length / bytesPerSecond) * 1000
        if (pauseMs > 0) await clock.sleep(pauseMs)
      }
      await copy.sync()
    } finally {
      await source.close()
      await copy.close()
    }
  }

  /** Copies indexes, snapshots, checkpoint and metadata: everything but the segments. */
  async #copySmallFiles(): Promise<void> {
    const { disk } = this.#target.env
    const { directory } = this.#state
    for (const { name, isDirectory } of await disk.readdir(directory)) {
      if (isDirectory || isLeftover(name) || offsetOfFile(name, LOG_SUFFIX) !== null) continue
      const bytes = await disk.readFile(`${directory}/${name}`, MAX_SMALL_FILE_BYTES)
      const copy = await disk.open(`${this.#future}/${name}`, 'write')
      try {
        for (let done = 0; done < bytes.length; ) {
          done += await copy.write([bytes.subarray(done)], done)
        }
        await copy.sync()
      } finally {
        await copy.close()
      }
    }
  }
}

/** segment.index.bytes limits the size of an index, and the other files are smaller. */
const MAX_SMALL_FILE_BYTES = 256 * 1024 * 1024
