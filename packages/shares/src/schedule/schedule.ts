// The records of one partition that wait for their time, and how far they have been moved.
//
// Records are moved by time, so three numbers say which of a million are done: all below `endOffset` that were
// due up to (`dueMs`, `offset`). What comes later with a time before that is *late*: it is moved in the order of
// the log, before anything else that stands behind it.
//
// The log is the truth: every leader calls `add` and `replay` with what is in it, in its order.

import type { Cron } from './cron.ts'
import { DueHeap, type DueRecord } from './due-heap.ts'

/** The records below `endOffset` that were due before `dueMs`, or then with an offset up to `offset`, are moved. */
export interface ScheduleProgress {
  readonly dueMs: number
  readonly offset: number
  /** Exclusive. */
  readonly endOffset: number
}

export interface ScheduledRecord {
  readonly offset: number
  /** In a compacted topic: a newer record of the key takes the place of one that waits. */
  readonly key: string | null
  /** Cancels what waits, and goes nowhere itself. */
  readonly isCancellation: boolean
  readonly dueMs: number
  readonly cron: Cron | null
}

const NOTHING_MOVED: ScheduleProgress = { dueMs: 0, offset: -1, endOffset: 0 }
/** Replaced records are dropped before their time when they are this many, and more than the others. */
const MIN_DROPPED_AT_ONCE = 1024

export class Schedule {
  readonly #waiting = new DueHeap()
  /** In the order of the log. */
  #late: DueRecord[] = []
  readonly #crons = new Map<number, Cron>()
  /** The newest record of each key, as long as it waits. */
  readonly #newestByKey = new Map<string, number>()
  readonly #keysByOffset = new Map<number, string>()
  /** Waiting records whose place a newer one has taken. */
  readonly #replaced = new Set<number>()
  #progress = NOTHING_MOVED
  /** The end of what was added. */
  #endOffset = 0
  #taken: { readonly late: readonly DueRecord[]; readonly due: readonly DueRecord[] } | null = null

  /** Records that wait for their time, without those that were replaced or cancelled. */
  get size(): number {
    return this.#waiting.size + this.#late.length - this.#replaced.size
  }

  /** When the next record is due; Infinity if none waits. */
  get nextDueMs(): number {
    const late = this.#late[0]
    if (late !== undefined) return late.dueMs
    return this.#waiting.first?.dueMs ?? Number.POSITIVE_INFINITY
  }

  /** Nothing below is waiting any more. */
  get lowestOffset(): number {
    return Math.min(this.#waiting.lowestOffset, this.#late[0]?.offset ?? Number.POSITIVE_INFINITY)
  }

  /** The log was read up to `endOffset`. */
  readTo(endOffset: number): void {
    this.#endOffset = Math.max(this.#endOffset, endOffset)
  }

  add({ offset, key, isCancellation, dueMs, cron }: ScheduledRecord): void {
    this.readTo(offset + 1)
    if (key !== null) this.#replace(key, offset, isCancellation)
    if (isCancellation) return
    if (cron !== null) this.#crons.set(offset, cron)
    if (isMoved({ dueMs, offset }, this.#progress)) this.#late.push({ dueMs, offset })
    else this.#waiting.push(dueMs, offset)
  }

  #replace(key: string, offset: number, isCancellation: boolean): void {
    const older = this.#newestByKey.get(key)
    if (older !== undefined) {
      this.#forget(older)
      this.#replaced.add(older)
      if (this.#replaced.size > Math.max(MIN_DROPPED_AT_ONCE, this.size)) this.#dropReplaced()
    }
    if (isCancellation) return
    this.#newestByKey.set(key, offset)
    this.#keysByOffset.set(offset, key)
  }

  #dropReplaced(): void {
    this.#waiting.remove(this.#replaced)
    this.#late = this.#late.filter(each => !this.#replaced.has(each.offset))
    this.#replaced.clear()
  }

  /** Whether a newer record of its key has taken the place of this one. */
  isReplaced(offset: number): boolean {
    return this.#replaced.has(offset)
  }

  #forget(offset: number): void {
    this.#replaced.delete(offset)
    this.#crons.delete(offset)
    const key = this.#keysByOffset.get(offset)
    if (key === undefined) return
    this.#keysByOffset.delete(offset)
    this.#newestByKey.delete(key)
  }

  /** The record does not repeat any more. */
  stopRepeating(offset: number): void {
    this.#crons.delete(offset)
  }

  /** A leader had moved so much at this point of the log. */
  replay(progress: ScheduleProgress): void {
    this.#progress = progress
    const isDone = ({ offset }: DueRecord) => offset < progress.endOffset
    const done = this.#late.filter(isDone)
    this.#late = this.#late.filter(each => !isDone(each))
    for (let first = this.#waiting.first; first !== null; first = this.#waiting.first) {
      if (!isMoved(first, progress)) break
      this.#waiting.pop()
      if (isDone(first)) done.push(first)
      else this.#late.push(first)
    }
    this.#late.sort((a, b) => a.offset - b.offset)
    for (const { offset } of done) this.#repeat(offset, progress.dueMs)
  }

  /** The record was moved, or dropped: nothing is remembered of it, unless it repeats. */
  #repeat(offset: number, afterMs: number): void {
    const nextMs = this.#crons.get(offset)?.nextAfter(afterMs) ?? null
    if (nextMs === null) this.#forget(offset)
    else this.#waiting.push(nextMs, offset)
  }

  /** The next records to move, at most `maxCount`. Then `settle` has to say how many of them are. */
  take(nowMs: number, maxCount: number): number[] {
    // The clock of an earlier leader may have been ahead.
    const notDue = this.#late.findIndex(each => each.dueMs > nowMs)
    const late = this.#late.slice(0, Math.min(maxCount, notDue < 0 ? maxCount : notDue))
    const due: DueRecord[] = []
    const mayTakeDue = late.length === this.#late.length
    while (mayTakeDue && late.length + due.length < maxCount) {
      const { first } = this.#waiting
      if (first === null || first.dueMs > nowMs) break
      this.#waiting.pop()
      due.push(first)
    }
    this.#taken = { late, due }
    return [...late, ...due].map(each => each.offset)
  }

  /** The first `count` records that were taken are moved, or dropped; the others wait on. */
  settle(count: number, nowMs: number): ScheduleProgress {
    const { late, due } = this.#taken ?? { late: [], due: [] }
    this.#taken = null
    const movedLate = late.slice(0, count)
    const movedDue = due.slice(0, Math.max(0, count - late.length))
    for (const { dueMs, offset } of due.slice(movedDue.length)) this.#waiting.push(dueMs, offset)
    this.#late.splice(0, movedLate.length)
    this.#progress = this.#progressAfter(movedLate.at(-1)?.offset, movedDue.at(-1), nowMs)
    // Times that were missed are not made up for.
    const afterMs = Math.max(nowMs, this.#progress.dueMs)
    for (const { offset } of [...movedLate, ...movedDue]) this.#repeat(offset, afterMs)
    return this.#progress
  }

  #progressAfter(
    lastLate: number | undefined,
    lastDue: DueRecord | undefined,
    nowMs: number,
  ): ScheduleProgress {
    const { dueMs, offset, endOffset } = this.#progress
    if (this.#late.length > 0) {
      return { dueMs, offset, endOffset: lastLate === undefined ? endOffset : lastLate + 1 }
    }
    const nextDueMs = this.#waiting.first?.dueMs ?? Number.POSITIVE_INFINITY
    if (nextDueMs > nowMs && nowMs > dueMs) {
      return { dueMs: nowMs, offset: Number.MAX_SAFE_INTEGER, endOffset: this.#endOffset }
    }
    return { dueMs, offset, ...lastDue, endOffset: this.#endOffset }
  }
}

function isMoved({ dueMs, offset }: DueRecord, progress: ScheduleProgress): boolean {
  return dueMs < progress.dueMs || (dueMs === progress.dueMs && offset <= progress.offset)
}
