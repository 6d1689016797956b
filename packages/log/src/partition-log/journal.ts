// The shared journal of a data directory. When many logs get small batches in one event loop iteration, one
// write to the journal stands in for a write to each of their segments. The batches stay in the tails and
// reach their segments within a second, in larger writes. The journal is only read after a crash.
//
// Invariants: the journal is never synced, so logs with flush.messages or flush.ms do not use it; a file is
// removed only when the segments have all of its entries; a log's files are cut, replaced or moved only after
// `release`, because a replay would add the old bytes again.

import { DiskError, type DiskFile, type Env, isOutOfSpace, type Timer } from '@weir/core'
import { writeFully } from '../files/checkpoint-file.ts'
import { FrameBuilder, journalFileName } from '../files/journal-format.ts'
import type { DataDirectory, LogState } from './log-state.ts'
import { publishJournaled } from './log-sync.ts'
import { untilInSegments, writePending } from './log-write.ts'
import type { TailBudget } from './tail-budget.ts'
import type { TailMemory } from './tail-memory.ts'

/** A write of this size is worth a system call of its own. */
const MAX_ENTRY_BYTES = 16 * 1024
/** The largest write that the event loop makes itself. */
const MAX_FRAME_BYTES = 256 * 1024
const MAX_FILE_BYTES = 16 * 1024 * 1024
const MAX_FILE_MS = 1_000
/** While this many files exist, logs write to their segments. */
const MAX_FILES = 3
/** Acknowledged records need room in their segments, so a disk with less free space has no journal. */
const MIN_FREE_BYTES = 1024 * 1024 * 1024
const FREE_CHECK_MS = 500
/** How many logs move their entries to their segments in one event loop iteration. */
const LOGS_PER_TURN = 32

interface JournalFile {
  readonly serial: number
  readonly handle: DiskFile
  readonly timer: Timer
  /** By segment number. */
  readonly logs: LogState[]
  bytes: number
}

/** The logs in one write, and the end offset of each. */
interface Frame {
  readonly logs: LogState[]
  readonly endOffsets: number[]
}

export class Journal {
  /** Set when the node stops. A log then no longer waits for space on a full disk. */
  isClosing = false
  readonly #env: Env
  readonly #directory: DataDirectory
  readonly #tails: TailBudget
  #builder: FrameBuilder | null = null
  #file: JournalFile | null = null
  #offered: LogState[] = []
  #writing: Promise<void> | null = null
  /** Removals and syncs run one after the other. */
  #upkeep: Promise<void> = Promise.resolve()
  /** The newest file that was created, that was removed, and whose removal is durable. */
  #serial = 0
  #removedSerial = 0
  #forgottenSerial = 0
  #checkedMs = Number.NEGATIVE_INFINITY
  #hasRoomUntilMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, directory: DataDirectory, tails: TailBudget) {
    this.#env = env
    this.#directory = directory
    this.#tails = tails
  }

  /** False if the log has to write to its segment. Otherwise the next `write` takes care of it. */
  offer(state: LogState): boolean {
    if (!mayJournal(state)) return false
    this.#offered.push(state)
    return true
  }

  /** Writes the new bytes of the offered logs, now or after the running write. */
  write(): void {
    while (this.#writing === null && this.#offered.length > 0) {
      const file = this.#fileWithRoom()
      if (file === null) for (const state of this.#offered.splice(0)) writePending(state)
      else this.#writeFrame(file)
    }
  }

  /** Resolves when no start can replay an earlier entry of the log, or the directory is offline. */
  async release(state: LogState): Promise<void> {
    const slot = state.journalSlot
    if (slot === null) return
    await this.#forget(slot.serial)
    if (state.journalSlot === slot) state.journalSlot = null
  }

  /** Removes all files. Call it after the logs were closed. */
  close(): Promise<void> {
    return this.#forget(this.#serial)
  }

  async #forget(serial: number): Promise<void> {
    if (serial <= this.#forgottenSerial) return
    if (serial === this.#file?.serial) this.#retire()
    await this.#enqueue(async () => {
      if (serial <= this.#forgottenSerial || this.#directory.failure !== null) return
      await this.#env.disk.syncDir(this.#directory.path)
      this.#forgottenSerial = this.#removedSerial
    })
  }

  #fileWithRoom(): JournalFile | null {
    const { isOverLimit, limitBytes } = this.#tails
    const maxBytes = Math.min(MAX_FILE_BYTES, limitBytes / 2)
    if (isOverLimit || (this.#file?.bytes ?? 0) >= maxBytes) this.#retire()
    if (isOverLimit || this.isClosing || !this.#hasRoomOnDisk()) return null
    if (this.#file === null && this.#serial - this.#removedSerial < MAX_FILES) this.#open()
    return this.#file
  }

  #hasRoomOnDisk(): boolean {
    const { clock, disk } = this.#env
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#checkedMs > FREE_CHECK_MS) {
      this.#checkedMs = nowMs
      const check = disk.freeBytes(this.#directory.path).catch(() => 0)
      void check.then(freeBytes => {
        this.#hasRoomUntilMs = nowMs + (freeBytes >= MIN_FREE_BYTES ? 3 * FREE_CHECK_MS : 0)
      })
    }
    return nowMs < this.#hasRoomUntilMs && this.#directory.failure === null
  }

  #open(): void {
    const serial = this.#serial + 1
    try {
      const path = `${this.#directory.path}/${journalFileName(serial)}`
      const handle = this.#env.disk.openSync(path, 'write')
      const timer = this.#env.clock.after(MAX_FILE_MS, () => this.#retire())
      this.#file = { serial, handle, timer, logs: [], bytes: 0 }
      this.#serial = serial
    } catch (error) {
      // The logs write to their segments instead, and deal with the error if they get it too.
      if (!(error instanceof DiskError)) throw error
      this.#hasRoomUntilMs = Number.NEGATIVE_INFINITY
    }
  }

  #writeFrame(file: JournalFile): void {
    this.#builder ??= new FrameBuilder(MAX_FRAME_BYTES)
    const builder = this.#builder
    const frame: Frame = { logs: [], endOffsets: [] }
    const others: LogState[] = []
    for (const state of this.#offered) {
      if (!builder.hasRoomFor(MAX_ENTRY_BYTES)) break
      if (state.context.journal === this && mayJournal(state)) {
        addEntry(builder, file, state)
        frame.logs.push(state)
        frame.endOffsets.push(state.endOffset)
      } else others.push(state)
    }
    this.#offered = this.#offered.slice(frame.logs.length + others.length)
    if (frame.logs.length > 0) this.#send(file, builder.finish(), frame)
    for (const state of others) writePending(state)
  }

  #send(file: JournalFile, bytes: Buffer, frame: Frame): void {
    const position = file.bytes
    file.bytes += bytes.length
    let written: number | Promise<number>
    try {
      written = file.handle.write([bytes], position)
    } catch (error) {
      this.#onFailure(error, frame)
      return
    }
    if (written === bytes.length) {
      publish(frame)
      return
    }
    this.#writing = Promise.resolve(written)
      .then(count => writeFully(file.handle, bytes.subarray(count), position + count))
      .then(
        () => publish(frame),
        (error: unknown) => this.#onFailure(error, frame),
      )
      .then(() => {
        this.#writing = null
        this.write()
      })
    this.#env.log.background(this.#writing, 'writing the journal')
  }

  /** A replay ends at the broken frame, so no other frame may follow it. */
  #onFailure(error: unknown, frame: Frame): void {
    if (!(error instanceof DiskError)) throw error
    if (!isOutOfSpace(error)) this.#directory.goOffline(error)
    this.#hasRoomUntilMs = Number.NEGATIVE_INFINITY
    this.#retire()
    for (const state of frame.logs) writePending(state)
  }

  /** Closes the current file to new entries, and removes it when the segments have all of them. */
  #retire(): void {
    const file = this.#file
    if (file === null) return
    this.#file = null
    file.timer.cancel()
    const writing = this.#writing
    void this.#enqueue(async () => {
      await writing
      file.handle.closeSync()
      await this.#writeOut(file.logs)
      if (this.#directory.failure !== null) return
      await this.#env.disk.unlink(file.handle.path)
      this.#removedSerial = file.serial
    })
  }

  async #writeOut(logs: readonly LogState[]): Promise<void> {
    const waits: Promise<void>[] = []
    let count = 0
    for (const state of logs) {
      if (!state.hasJournaledBytes) continue
      const { endOffset } = state
      writePending(state)
      if (state.diskEndOffset < endOffset) waits.push(untilInSegments(state, endOffset))
      if (++count % LOGS_PER_TURN === 0) await new Promise<void>(go => this.#env.clock.soon(go))
    }
    await Promise.all(waits)
  }

  #enqueue(task: () => Promise<void>): Promise<void> {
    this.#upkeep = this.#upkeep.then(task).catch((error: unknown) => {
      if (!(error instanceof DiskError)) throw error
      this.#directory.goOffline(error)
    })
    this.#env.log.background(this.#upkeep, 'removing a file of the journal')
    return this.#upkeep
  }
}

/** Whether the new bytes only continue a segment file that exists, and nothing else waits for that file. */
function mayJournal(state: LogState): boolean {
  const newBytes = state.tail?.newBytes ?? 0
  if (newBytes === 0 || newBytes > MAX_ENTRY_BYTES) return false
  if (state.isWriting || state.isCutting || state.waiters !== null) return false
  if (state.refusal !== null || !state.isCheckpointDurable) return false
  const { flushMessages, flushMs } = state.config
  const isNeverFlushed = Math.min(flushMessages, flushMs) === Number.POSITIVE_INFINITY
  return isNeverFlushed && state.activeSegment.writtenBytes > 0
}

function addEntry(builder: FrameBuilder, file: JournalFile, state: LogState): void {
  const tail = state.tail as TailMemory
  const segment = state.activeSegment
  let slot = state.journalSlot
  let newPath: string | null = null
  if (slot?.serial !== file.serial || slot.segment !== segment) {
    slot = { serial: file.serial, segment, number: file.logs.push(state) - 1 }
    state.journalSlot = slot
    newPath = state.fileOf(segment).path.slice(state.context.directory.path.length + 1)
  }
  const { newBytes } = tail
  const at = builder.add(slot.number, newPath, segment.bytes - newBytes, newBytes)
  tail.journalTo(builder.buffer, at)
  state.isWriteScheduled = false
}

function publish({ logs, endOffsets }: Frame): void {
  for (let index = 0; index < logs.length; index++) {
    publishJournaled(logs[index] as LogState, endOffsets[index] as number)
  }
}
