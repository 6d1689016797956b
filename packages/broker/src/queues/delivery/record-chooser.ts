// Finds records for share groups that do not take them in the order of the log (weir.share.order, fair.by and
// priority.by). It reads the log ahead once, for the queue in `packages/shares/src/choice`, and then the batches
// of the records that the queue picks.

import { type Env, errorMessage } from '@weir/core'
import type { ReadOutcome, ReadResult } from '@weir/log'
import { KafkaError, RecordsError } from '@weir/protocol'
import type { ChosenDeliveries, PartitionDeliveries } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { AcquireLimits, FoundRecords } from './found-records.ts'
import { type BatchSpan, spansOf } from './log-spans.ts'
import { pickFromBatch } from './picked-batches.ts'
import type { ShareGroupRules } from './share-rules.ts'
import type { ShareWaiters } from './share-waiters.ts'

/** Read at a time to look ahead. */
const SCAN_BYTES = 256 * 1024
/** Read at a time for picked records, which may lie far apart. */
const READ_BYTES = 64 * 1024
const WARN_INTERVAL_MS = 60_000

export interface RecordChooserParts {
  readonly groupId: string
  readonly partition: Partition
  readonly rules: ShareGroupRules
  readonly deliveries: PartitionDeliveries
  readonly choice: ChosenDeliveries
  readonly waiters: ShareWaiters
  /** Called after a part of the log was read: there may be changes to write, and records for those who wait. */
  readonly onProgress: () => void
}

interface PickedRecords {
  /** In the order of the choice. */
  readonly offsets: readonly number[]
  readonly batches: readonly Buffer[]
}

export class RecordChooser {
  readonly choice: ChosenDeliveries
  readonly #env: Env
  readonly #parts: RecordChooserParts
  #reading: Promise<void> | null = null
  #isCatchingUp = false
  #warnedMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  constructor(env: Env, parts: RecordChooserParts) {
    this.#env = env
    this.#parts = parts
    this.choice = parts.choice
  }

  close(): void {
    this.#isClosed = true
  }

  get #isBehind(): boolean {
    const { partition, rules } = this.#parts
    const isBehind = this.choice.scannedOffset < partition.endOffsetOf(rules.view)
    if (isBehind && this.choice.isFull) this.#warn()
    return isBehind && !this.choice.isFull && !this.#isClosed
  }

  #warn(): void {
    const { groupId, partition } = this.#parts
    const nowMs = this.#env.clock.monotonicMs()
    if (nowMs - this.#warnedMs < WARN_INTERVAL_MS) return
    this.#warnedMs = nowMs
    this.#env.log.warn('a share group reads no further records until some are settled', {
      groupId,
      topic: partition.topic,
      partitionIndex: partition.partitionIndex,
      pending: this.choice.pendingCount,
      setting: 'weir.share.pending.max',
    })
  }

  /** The records that a member could get next; null if there are none. Rejects with KafkaError. */
  async find(limits: AcquireLimits): Promise<FoundRecords | null> {
    if (this.#isBehind) await this.#readOn()
    if (this.#isBehind) this.#catchUp()
    const { waiters } = this.#parts
    const picked = this.choice.pick(limits.maxRecords)
    if (picked.length === 0) {
      waiters.nothingLeft()
      return null
    }
    waiters.found()
    let found: FoundRecords | null = null
    try {
      const records = await this.#read(picked, limits.maxBytes)
      if (records.offsets.length > 0) found = this.#found(records)
      return found
    } finally {
      if (found === null) waiters.settled()
    }
  }

  #found({ offsets, batches }: PickedRecords): FoundRecords {
    const { waiters } = this.#parts
    let isOpen = true
    return {
      bytes: batches.reduce((sum, batch) => sum + batch.length, 0),
      lock: ({ owner, maxRecords }) => {
        isOpen = false
        waiters.settled()
        // The rules may have changed meanwhile: then another queue offers these records, too.
        if (this.#isClosed) return { acquired: [], records: [] }
        this.choice.putBack(offsets.slice(maxRecords))
        const taken = offsets.slice(0, maxRecords).sort(ascending)
        const acquired = this.choice.acquire(owner, taken, this.#env.clock.monotonicMs())
        return { acquired, records: batches }
      },
      release: () => {
        if (!isOpen) return
        isOpen = false
        this.choice.putBack(offsets)
        waiters.settled()
      },
    }
  }

  #readOn(): Promise<void> {
    this.#reading ??= this.#scan().finally(() => {
      this.#reading = null
    })
    return this.#reading
  }

  async #scan(): Promise<void> {
    const { partition, deliveries, onProgress } = this.#parts
    const fromOffset = Math.max(this.choice.scannedOffset, partition.log.logStartOffset)
    const outcome = resultOf(await this.#readLog(fromOffset, SCAN_BYTES))
    if (outcome === null) return
    try {
      for (const span of spansOf(outcome)) {
        if (this.choice.isFull) break
        this.#look(span)
      }
    } finally {
      outcome.release()
    }
    deliveries.advance()
    onProgress()
  }

  /** No member could read damaged records either: they are rejected, and those behind them go on. */
  #look(span: BatchSpan): void {
    try {
      this.choice.scan(span)
    } catch (error) {
      if (!(error instanceof RecordsError)) throw error
      const { partition, groupId, deliveries } = this.#parts
      const { firstOffset, lastOffset } = span
      this.#env.log.error('a share group is rejecting damaged records', {
        groupId,
        topic: partition.topic,
        partitionIndex: partition.partitionIndex,
        firstOffset,
        lastOffset,
        reason: errorMessage(error),
      })
      deliveries.rejectDamaged(Math.max(firstOffset, this.choice.scannedOffset), lastOffset + 1)
      this.choice.scan({ ...span, isDeliverable: false })
    }
  }

  /** Resolves when all records are known, or as many as may be. */
  async readAhead(): Promise<void> {
    for (let from = -1; this.#isBehind && from < this.choice.scannedOffset; ) {
      from = this.choice.scannedOffset
      await this.#readOn()
    }
  }

  /** Reads on while members are busy, so that each tenant gets its turn soon. */
  #catchUp(): void {
    if (this.#isCatchingUp) return
    this.#isCatchingUp = true
    const run = async () => {
      // Without progress the log is being truncated or closed: the next request tries again.
      for (let from = -1; this.#isBehind && from < this.choice.scannedOffset; ) {
        from = this.choice.scannedOffset
        await this.#readOn()
        await new Promise<void>(resolve => this.#env.clock.soon(resolve))
      }
    }
    const done = run()
      .catch(error => {
        if (!(error instanceof KafkaError)) throw error
      })
      .finally(() => {
        this.#isCatchingUp = false
      })
    this.#env.log.background(done, 'reading ahead for a share group')
  }

  /** Copies the picked records. Those that do not fit are put back. */
  async #read(picked: readonly number[], maxBytes: number): Promise<PickedRecords> {
    const left = new Set(picked)
    const found = new Set<number>()
    const batches: Buffer[] = []
    const expired: number[] = []
    const { partition, deliveries, onProgress } = this.#parts
    let goneCount = 0
    let bytes = 0
    try {
      const wanted = [...picked].sort(ascending)
      for (let index = 0; index < wanted.length && bytes < maxBytes; ) {
        const outcome = resultOf(await this.#readLog(wanted[index] ?? 0, READ_BYTES))
        if (outcome === null) break
        try {
          for (const span of spansOf(outcome)) {
            const first = index
            while ((wanted[index] ?? Number.POSITIVE_INFINITY) <= span.lastOffset) index++
            if (index === first) continue
            const offsets = wanted.slice(first, index)
            const time = { ttlMs: partition.config.ttlMs, nowMs: this.#env.clock.nowMs() }
            const taken = pickFromBatch(span, offsets, time)
            for (const offset of taken.found) found.add(offset)
            expired.push(...taken.expired)
            for (const offset of offsets) left.delete(offset)
            // Compaction has removed the others.
            const isThere = new Set([...taken.found, ...taken.expired])
            const gone = offsets.filter(offset => !isThere.has(offset))
            this.choice.gone(gone)
            goneCount += gone.length
            if (taken.batch === null) continue
            batches.push(taken.batch)
            bytes += taken.batch.length
            if (bytes >= maxBytes) break
          }
        } finally {
          outcome.release()
        }
      }
    } catch (error) {
      this.choice.putBack([...found, ...expired])
      throw error
    } finally {
      this.choice.putBack([...left])
    }
    if (expired.length + goneCount > 0) {
      for (const offset of expired) deliveries.expireRecord(offset)
      deliveries.advance()
      onProgress()
    }
    return { offsets: picked.filter(offset => found.has(offset)), batches }
  }

  #readLog(fetchOffset: number, maxBytes: number): ReadOutcome | Promise<ReadOutcome> {
    const { partition, rules } = this.#parts
    return partition.read({ fetchOffset, maxBytes, minOneBatch: true, view: rules.view })
  }
}

/** Null if there is nothing to read. Throws KafkaError. */
function resultOf(outcome: ReadOutcome): ReadResult | null {
  if (outcome.kind === 'failed') {
    // The start of the log has moved: the next request sees it.
    if (outcome.error === 'OFFSET_OUT_OF_RANGE') return null
    throw new KafkaError(outcome.error, outcome.message)
  }
  if (outcome.bytes > 0) return outcome
  outcome.release()
  return null
}

const ascending = (a: number, b: number) => a - b
