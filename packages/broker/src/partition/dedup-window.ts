// The ids that a partition has seen lately (weir.dedup.by), on its leader. A record with one of them is left out
// of its batch, and the produce request succeeds.
//
// Invariants: an id is known only if its record is in the log, so that nothing is lost when an append fails; each
// leader reads the window from its own log before it takes records. Records of transactions are always stored and
// never remembered, because they may be aborted and sent again. A tombstone and a value are never duplicates of
// each other, and each makes the window forget the other.

import { type Env, errorMessage } from '@weir/core'
import {
  batchAttributes,
  batchBaseOffset,
  batchMaxTimestamp,
  batchPayload,
  batchPositions,
  batchRecordCount,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  isControl,
  isTransactional,
  KafkaError,
  RecordsError,
  RecordWalker,
} from '@weir/protocol'
import { batchWithRecords } from './batch-with-records.ts'
import { OPPOSITE_ID, OWN_ID, RecordIds } from './dedup-id.ts'
import { type IdMemory, IdTable, MAX_PARTITION_IDS } from './id-table.ts'
import type { Partition } from './partition.ts'
import type { PartitionListener } from './partition-types.ts'

const READ_BYTES = 1024 * 1024
/** @limit Topics | Records in one batch for a topic with `weir.dedup.by` | records | The batch is refused with MESSAGE_TOO_LARGE. */
export const MAX_DEDUP_BATCH_RECORDS = 100_000
const WARN_INTERVAL_MS = 60_000

export interface DedupRules {
  /** The header with the id; null: the key is it. */
  readonly header: string | null
  readonly windowMs: number
}

export class DedupWindow implements PartitionListener {
  readonly rules: DedupRules
  /** Rejects with KafkaError if the log cannot be read; then another window has to be made. */
  readonly loaded: Promise<void>
  isLoaded = false
  /** The log lost records, or could not be read. */
  isBroken = false
  readonly #env: Env
  readonly #partition: Partition
  readonly #ids: RecordIds
  readonly #seen: IdTable
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, partition: Partition, rules: DedupRules, memory: IdMemory) {
    this.#env = env
    this.#partition = partition
    this.rules = rules
    this.#ids = new RecordIds(rules.header, env.random.u32() | 0)
    this.#seen = new IdTable(memory)
    partition.watchers.addListener(this)
    this.loaded = this.#load()
    this.loaded.catch(() => this.close())
  }

  onHighWatermark(): void {}

  /** A full disk may take back what was appended. */
  onAppendsLost(): void {
    this.close()
  }

  close(): void {
    this.isBroken = true
    this.#seen.clear()
    this.#partition.watchers.removeListener(this)
  }

  async #load(): Promise<void> {
    const { log } = this.#partition
    const nowMs = this.#env.clock.nowMs()
    const endOffset = log.logEndOffset
    const first = await log.offsetForTimestamp(nowMs - this.rules.windowMs)
    let fetchOffset = first?.offset ?? endOffset
    while (fetchOffset < endOffset) {
      const outcome = await this.#partition.read({
        fetchOffset,
        maxBytes: READ_BYTES,
        minOneBatch: true,
        view: 'logEnd',
      })
      if (outcome.kind === 'failed') throw new KafkaError(outcome.error, outcome.message)
      if (outcome.bytes === 0 || this.isBroken) {
        outcome.release()
        break
      }
      for (const chunk of outcome.chunks) {
        for (const at of batchPositions(chunk)) this.#seeAll(chunk, at, nowMs)
      }
      fetchOffset = outcome.endOffset
      outcome.release()
      // Reads from memory complete at once, and would keep other clients waiting.
      await new Promise<void>(resolve => this.#env.clock.soon(resolve))
    }
    this.isLoaded = true
  }

  #seeAll(chunk: Buffer, at: number, nowMs: number): void {
    if (isControl(batchAttributes(chunk, at))) return
    // The clock of an earlier leader may have been ahead.
    const seenMs = Math.min(nowMs, batchMaxTimestamp(chunk, at))
    try {
      this.#see(chunk, at, { seenMs, oldMs: Number.POSITIVE_INFINITY })
    } catch (error) {
      // From before the topic had ids, when nobody looked into its batches.
      if (!(error instanceof RecordsError)) throw error
      this.#env.log.warn('the deduplication ids of damaged records are unknown', {
        topic: this.#partition.topic,
        partitionIndex: this.#partition.partitionIndex,
        offset: batchBaseOffset(chunk, at),
        reason: errorMessage(error),
      })
    }
  }

  /** The batch with the records whose ids are new, which are known from now on. Call `settle` after its append. */
  withoutDuplicates(batch: Buffer, nowMs: number): Buffer {
    const oldMs = nowMs - this.rules.windowMs
    this.#seen.expire(oldMs)
    this.#seen.beginChanges()
    const kept = this.#see(batch, 0, { seenMs: nowMs, oldMs })
    if (kept.count === batchRecordCount(batch, 0)) return batch
    return batchWithRecords(batch, 0, kept.pieces(), {
      hadDuplicates: true,
      count: kept.count,
      maxPlainBytes: this.#partition.config.maxMessageBytes,
    })
  }

  /** Takes back what the last batch changed, unless it was appended. */
  settle(isAppended: boolean): void {
    this.#seen.endChanges(isAppended)
  }

  /** Notes the records of a batch, apart from those whose ids were seen after `oldMs`. */
  #see(
    b: Buffer,
    at: number,
    { seenMs, oldMs }: { readonly seenMs: number; readonly oldMs: number },
  ): KeptRecords {
    const isPlain = !isTransactional(batchAttributes(b, at))
    const ids = this.#ids
    const seen = this.#seen
    const payload = batchPayload(b, at, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
    const kept = new KeptRecords(payload)
    const walker = new RecordWalker()
    walker.reset(payload, 0, payload.length)
    for (let start = 0; !walker.isAtEnd && walker.next(); start = walker.position) {
      if (ids.read(walker, payload)) {
        if (isPlain && ids.isRemembered) {
          if (seen.timeOf(ids.hashes, OWN_ID) > oldMs) continue
          seen.add(ids.hashes, OWN_ID, seenMs)
        }
        // Also in a transaction: if it is aborted, a duplicate may be stored, but no record is lost.
        if (ids.isTombstone || ids.hasTombstones) seen.delete(ids.hashes, OPPOSITE_ID)
      }
      kept.add(start, walker.position)
    }
    if (seen.evictedCount > 0) this.#warnOfEvictions()
    return kept
  }

  #warnOfEvictions(): void {
    const nowMs = this.#env.clock.monotonicMs()
    if (nowMs - this.#warnedMs < WARN_INTERVAL_MS) return
    this.#warnedMs = nowMs
    this.#env.log.warn('evicting deduplication ids before their window has ended', {
      topic: this.#partition.topic,
      partitionIndex: this.#partition.partitionIndex,
      ids: this.#seen.capacity,
      setting:
        this.#seen.capacity < MAX_PARTITION_IDS
          ? 'weir.dedup.memory.bytes'
          : 'weir.dedup.window.ms',
    })
    this.#seen.evictedCount = 0
  }
}

/** The records that stay in a batch, as runs of neighbours. */
class KeptRecords {
  count = 0
  readonly #payload: Buffer
  /** The start and end of each run. */
  readonly #bounds: number[] = []

  constructor(payload: Buffer) {
    this.#payload = payload
  }

  add(start: number, end: number): void {
    this.count++
    if (this.#bounds.at(-1) === start) this.#bounds[this.#bounds.length - 1] = end
    else this.#bounds.push(start, end)
  }

  pieces(): Buffer[] {
    return Array.from({ length: this.#bounds.length / 2 }, (_, index) =>
      this.#payload.subarray(this.#bounds[2 * index], this.#bounds[2 * index + 1]),
    )
  }
}
