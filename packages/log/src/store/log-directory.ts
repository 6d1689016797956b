// One data directory: its lock, its logs, its checkpoint of offsets, its clean-shutdown marker.
//
// Invariants: the marker is durably deleted before anything is served; offsets in the checkpoint
// were confirmed by syncs; a directory that went offline stays offline, and affects only its own
// logs.

import { assert, type Disk, type DiskLock, type Env, errorMessage } from '@weir/core'
import {
  directoryOf,
  readCheckpoint,
  writeCacheFile,
  writeCheckpoint,
} from '../files/checkpoint-file.ts'
import { CLEAN_SHUTDOWN, DISK_FAILED } from '../files/file-names.ts'
import type { Log } from '../partition-log/log.ts'
import type { ClosedLog } from '../partition-log/log-close.ts'
import type { DataDirectory, LogState } from '../partition-log/log-state.ts'
import type { KnownOffsets } from '../recovery/recovery-types.ts'
import {
  knownOffsets,
  type OffsetsRow,
  readOffsets,
  writeOffsetsText,
} from './offsets-checkpoint.ts'

const CLEAN_KIND = 'clean-shutdown'

export interface OpenLog {
  readonly log: Log
  readonly state: LogState
}

export interface CleanShutdown {
  readonly brokerEpoch: number
  readonly logs: readonly ClosedLog[]
}

export class LogDirectory implements DataDirectory {
  readonly path: string
  readonly logs = new Map<string, OpenLog>()
  failure: Error | null = null
  cleanShutdownEpoch: number | null = null
  /** Whether its content is unknown in this process. */
  hasFailedToOpen = false
  /** Whether it went offline in the last run, so that a part of its logs may only be in memory. */
  hadFailure = false
  readonly #env: Env
  readonly #onOffline: (directory: LogDirectory, cause: Error) => void
  #lock: DiskLock | null = null
  #writing: Promise<void> | null = null
  #mustWriteAgain = false
  #lastWritten = ''
  #lastSum = -1
  /** Offsets from the last run, until the log is opened. */
  #known = new Map<string, OffsetsRow>()

  constructor(env: Env, path: string, onOffline: (directory: LogDirectory, cause: Error) => void) {
    this.#env = env
    this.path = path
    this.#onOffline = onOffline
  }

  get isOnline(): boolean {
    return this.failure === null
  }

  /**
   * Creates and locks the directory. Returns the clean-shutdown marker and deletes it. Rejects with
   * DiskError.
   */
  async open(): Promise<CleanShutdown | null> {
    const { disk, log } = this.#env
    await createDurably(disk, this.path)
    this.#lock = await disk.lock(this.path)
    const { rows, damage } = await readOffsets(disk, this.path)
    if (damage !== null) {
      log.warn('ignoring a damaged offsets checkpoint', {
        directory: this.path,
        reason: damage,
      })
    }
    this.#known = rows
    this.hadFailure = (await disk.stat(`${this.path}/${DISK_FAILED}`)) !== null
    const markerPath = `${this.path}/${CLEAN_SHUTDOWN}`
    const marker = await readCheckpoint(disk, markerPath, CLEAN_KIND)
    if (marker.kind !== 'missing') {
      await disk.unlink(markerPath)
      await disk.syncDir(this.path)
    }
    if (marker.kind === 'damaged') {
      log.warn('the clean-shutdown marker is damaged: recovering the logs', {
        directory: this.path,
      })
    }
    if (marker.kind !== 'valid') return null
    const clean = marker.value as CleanShutdown
    this.cleanShutdownEpoch = clean.brokerEpoch
    return clean
  }

  /** What the last run knew about a log; null if nothing, or if the topic had another id. */
  knownOffsets(name: string, topicId: string | null): KnownOffsets | null {
    return knownOffsets(this.#known.get(name), topicId)
  }

  knownTopicId(name: string): string | null {
    return this.#known.get(name)?.[0] ?? null
  }

  /** The log is open, or never will be. */
  forgetKnown(name: string): void {
    this.#known.delete(name)
  }

  goOffline(cause: Error): void {
    if (this.failure !== null) return
    this.failure = cause
    this.#env.log.error('data directory taken offline after an error', {
      directory: this.path,
      cause: errorMessage(cause),
    })
    for (const { state } of [...this.logs.values()]) {
      state.refusal = 'offline'
      state.syncTimer?.cancel()
      // A running write keeps its memory until it ends.
      if (!state.isWriting) state.tail?.clear()
      state.listener?.onFailure({ kind: 'offline', fromOffset: state.writtenEndOffset, cause })
      state.wake()
    }
    // It is of use while the machine runs on, so it need not be durable. The disk may refuse it, too.
    const mark = writeCacheFile(this.#env.disk, `${this.path}/${DISK_FAILED}`, Buffer.alloc(0))
    mark.catch(() => undefined)
    this.#onOffline(this, cause)
  }

  /** Writes the checkpoint. One write at a time: a call during a write waits for the next one. */
  async writeOffsets(): Promise<void> {
    if (this.#writing !== null) {
      this.#mustWriteAgain = true
      while (this.#writing !== null) await this.#writing
      return
    }
    this.#writing = this.#writeUntilCurrent()
    await this.#writing
  }

  /** Called periodically: does nothing while no offset changes. */
  async writeOffsetsIfMoved(): Promise<void> {
    let sum = this.logs.size
    for (const { state } of this.logs.values()) {
      sum += state.syncedEndOffset + state.startOffset * 3 + state.highWatermark * 7
    }
    if (sum === this.#lastSum) return
    await this.writeOffsets()
    this.#lastSum = sum
  }

  async #writeUntilCurrent(): Promise<void> {
    try {
      do {
        this.#mustWriteAgain = false
        await this.#writeOnce()
      } while (this.#mustWriteAgain)
    } finally {
      // In the same step as the last question: a later caller has to write itself.
      this.#writing = null
    }
  }

  async #writeOnce(): Promise<void> {
    if (this.failure !== null) return
    const rows: Record<string, OffsetsRow> = Object.fromEntries(this.#known)
    for (const [name, { state }] of this.logs) {
      if (!state.isCreated) continue
      assert(state.syncedEndOffset <= state.diskEndOffset, 'more bytes synced than written')
      const { topicId, syncedEndOffset, startOffset, highWatermark } = state
      rows[name] = [topicId, syncedEndOffset, startOffset, highWatermark]
    }
    const text = JSON.stringify(rows)
    if (text === this.#lastWritten) return
    await writeOffsetsText(this.#env.disk, this.path, text)
    this.#lastWritten = text
  }

  /** The last step of a clean stop. */
  async close(closed: readonly ClosedLog[] | null, brokerEpoch: number): Promise<void> {
    try {
      if (this.failure !== null || closed === null) return
      await this.writeOffsets()
      const path = `${this.path}/${CLEAN_SHUTDOWN}`
      const marker: CleanShutdown = { brokerEpoch, logs: closed }
      await writeCheckpoint(this.#env.disk, path, CLEAN_KIND, marker)
    } finally {
      await this.unlock()
    }
  }

  async unlock(): Promise<void> {
    await this.#lock?.release()
    this.#lock = null
  }
}

/** After a crash a new directory only exists if its parent was synced, and so on upwards. */
async function createDurably(disk: Disk, path: string): Promise<void> {
  const missing: string[] = []
  for (let each = path; (await disk.stat(each)) === null; each = directoryOf(each)) {
    missing.push(each)
    if (directoryOf(each) === each) break
  }
  await disk.mkdir(path)
  for (const each of missing) await disk.syncDir(directoryOf(each))
}
