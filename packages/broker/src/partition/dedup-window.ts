// The ids that a partition has seen lately (weir.dedup.by), on its leader. A record with one of them is left out
// of its batch, and its producer is told success.
//
// Invariants: an id is known only if its record is in the log, so that nothing is lost when an append fails; each
// leader reads the window from its own log before it takes records. Records of transactions are not looked at:
// they may be aborted, and have to come again then.

import { type Env, errorMessage } from '@weir/core'
import {
  batchAttributes,
  batchBaseOffset,
  batchMaxTimestamp,
  batchPayload,
  batchPositions,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  isControl,
  isTransactional,
  KafkaError,
  RecordsError,
  RecordWalker,
} from '@weir/protocol'
import { batchWithRecords } from './batch-with-records.ts'
import { withOrigin } from './dedup-origin.ts'
import type { Partition } from './partition.ts'
import type { PartitionListener } from './partition-types.ts'

const READ_BYTES = 1024 * 1024
/** Beyond it the oldest ids are forgotten early. */
const MAX_IDS = 1_000_000
const WARN_INTERVAL_MS = 60_000

export interface DedupRules {
  /** The header with the id; null: the key is it. */
  readonly header: string | null
  readonly windowMs: number
}

export class DedupWindow implements PartitionListener {
  readonly leaderEpoch: number
  readonly rules: DedupRules
  /** Rejects with KafkaError if the log cannot be read; then another window has to be made. */
  readonly loaded: Promise<void>
  isLoaded = false
  /** The log lost records, or could not be read. */
  isBroken = false
  readonly #env: Env
  readonly #partition: Partition
  /** When each id was seen, the oldest first. */
  readonly #seenMs = new Map<string, number>()
  #fresh: string[] = []
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, partition: Partition, rules: DedupRules) {
    this.#env = env
    this.#partition = partition
    this.rules = rules
    this.leaderEpoch = partition.leaderEpoch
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
      if (outcome.bytes === 0) break
      for (const chunk of outcome.chunks) {
        for (const at of batchPositions(chunk))
          if (isPlain(chunk, at)) this.#seeAll(chunk, at, nowMs)
      }
      fetchOffset = outcome.endOffset
      outcome.release()
    }
    this.isLoaded = true
  }

  #seeAll(chunk: Buffer, at: number, nowMs: number): void {
    // The clock of an earlier leader may have been ahead.
    const seenMs = Math.min(nowMs, batchMaxTimestamp(chunk, at))
    try {
      for (const { id } of this.#recordsOf(chunk, at)) if (id !== null) this.#see(id, seenMs)
    } catch (error) {
      // From before the topic had ids, when nobody looked into its batches.
      if (!(error instanceof RecordsError)) throw error
      this.#env.log.warn('the ids of damaged records are not known', {
        topic: this.#partition.topic,
        partitionIndex: this.#partition.partitionIndex,
        offset: batchBaseOffset(chunk, at),
        reason: errorMessage(error),
      })
    }
  }

  /** The batch with the records whose ids are new. `remember` has to be called once it is in the log. */
  withoutDuplicates(batch: Buffer, nowMs: number): Buffer {
    this.#fresh = []
    if (!isPlain(batch, 0)) return batch
    this.#expire(nowMs)
    const kept: Buffer[] = []
    const fresh = new Set<string>()
    let hasDuplicates = false
    for (const { id, bytes } of this.#recordsOf(batch, 0)) {
      if (id !== null && (this.#isKnown(id, nowMs) || fresh.has(id))) {
        hasDuplicates = true
        continue
      }
      kept.push(bytes)
      if (id !== null) fresh.add(id)
    }
    this.#fresh = [...fresh]
    return hasDuplicates ? batchWithRecords(batch, 0, kept) : batch
  }

  remember(nowMs: number): void {
    for (const id of this.#fresh) this.#see(id, nowMs)
    this.#fresh = []
  }

  #isKnown(id: string, nowMs: number): boolean {
    const seenMs = this.#seenMs.get(id)
    return seenMs !== undefined && nowMs - seenMs < this.rules.windowMs
  }

  #see(id: string, nowMs: number): void {
    // Behind the others, also if it was stored before.
    this.#seenMs.delete(id)
    this.#seenMs.set(id, nowMs)
    if (this.#seenMs.size <= MAX_IDS) return
    const [oldest] = this.#seenMs.keys()
    if (oldest !== undefined) this.#seenMs.delete(oldest)
    if (nowMs - this.#warnedMs < WARN_INTERVAL_MS) return
    this.#warnedMs = nowMs
    this.#env.log.warn('ids are forgotten before their window is over', {
      topic: this.#partition.topic,
      partitionIndex: this.#partition.partitionIndex,
      ids: MAX_IDS,
      setting: 'weir.dedup.window.ms',
    })
  }

  #expire(nowMs: number): void {
    for (const [id, seenMs] of this.#seenMs) {
      if (nowMs - seenMs < this.rules.windowMs) return
      this.#seenMs.delete(id)
    }
  }

  *#recordsOf(b: Buffer, at: number): Generator<{ id: string | null; bytes: Buffer }> {
    const payload = batchPayload(b, at, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
    const walker = new RecordWalker()
    walker.reset(payload, 0, payload.length)
    let start = 0
    while (!walker.isAtEnd && walker.next()) {
      const end = walker.position
      yield { id: this.#idOf(walker, payload), bytes: payload.subarray(start, end) }
      start = end
    }
  }

  /** The exact bytes: two ids are never taken for one. Null: the record has none, and is always kept. */
  #idOf(walker: RecordWalker, payload: Buffer): string | null {
    const { header } = this.rules
    const { keyAt, keyLength, headerCount } = walker
    const headers = headerCount === 0 ? [] : walker.headers()
    const key = () =>
      keyLength < 0 ? undefined : payload.toString('latin1', keyAt, keyAt + keyLength)
    const id =
      header === null ? key() : headers.find(each => each.key === header)?.value?.toString('latin1')
    return id === undefined ? null : withOrigin(id, headers)
  }
}

function isPlain(b: Buffer, at: number): boolean {
  const attributes = batchAttributes(b, at)
  return !isControl(attributes) && !isTransactional(attributes)
}
