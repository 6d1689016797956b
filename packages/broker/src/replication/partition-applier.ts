// Applies one partition of a fetch response on a follower: appends records, truncates where the
// logs differ (KIP-595), starts again at the leader's log start, or waits.
//
// Invariants: a log is truncated by epochs, never by the high watermark; a damaged log is truncated
// only after the controller has removed this replica from the ISR, because the removed records may
// be committed.

import type { Connection } from '@weir/client'
import { DiskError, type Env, errorMessage, LogThrottle } from '@weir/core'
import { HUGE_BATCH_BYTES } from '@weir/log'
import {
  batchBaseOffset,
  batchLastOffset,
  batchSizeInBytes,
  type ErrorName,
  errorName,
  type FetchResponse,
  listOffsetsApi,
  RECORD_BATCH_HEADER_BYTES,
} from '@weir/protocol'
import type { ReplicationQuota } from '../limits/replication-quota.ts'
import type { Partition } from '../partition/partition.ts'
import { type FollowedPartition, firstDamage } from './followed-partition.ts'
import type { ReplicationLinks } from './replication-links.ts'

export type PartitionAnswer = FetchResponse['responses'][number]['partitions'][number]

/**
 * appended: the next fetch continues after it. again: the partition has to be requested again.
 * paused: it is not fetched until its pause or the started work ends.
 */
export type Applied = 'unchanged' | 'appended' | 'again' | 'paused'

/** The part of the fetcher that the applier uses. */
export interface FetchSource {
  readonly connection: Connection | null
  /** The partition may be fetched again, or has something to report. */
  changed(followed: FollowedPartition): void
  /** Prevents a request on the same connection from waiting behind a fetch. */
  hurry(): void
}

export interface ApplierOptions {
  readonly nodeId: number
  readonly links: ReplicationLinks
  readonly quota: ReplicationQuota
}

const EARLIEST = -2

export class PartitionApplier {
  readonly #env: Env
  readonly #options: ApplierOptions
  readonly #troubleLog: LogThrottle

  constructor(env: Env, options: ApplierOptions) {
    this.#env = env
    this.#options = options
    this.#troubleLog = new LogThrottle(env.clock, env.log)
  }

  /** The records of the answer are only valid during the call. */
  apply(source: FetchSource, followed: FollowedPartition, answer: PartitionAnswer): Applied {
    const error = errorName(answer.errorCode)
    if (error === 'OFFSET_OUT_OF_RANGE') return this.#beginAnew(source, followed)
    if (error !== 'NONE')
      return this.#pause(followed, error, 'the leader refused to serve a partition')
    const { epoch, endOffset } = answer.divergingEpoch
    if (epoch >= 0 || endOffset >= 0) return this.#truncate(source, followed, epoch, endOffset)
    if (followed.damagedFrom !== null) return this.#repair(source, followed)
    const { records } = answer
    if (records === null || records.length === 0) {
      this.#follow(source, followed, answer)
      return 'unchanged'
    }
    return this.#append(source, followed, answer, records)
  }

  #append(
    source: FetchSource,
    followed: FollowedPartition,
    answer: PartitionAnswer,
    records: Buffer,
  ): Applied {
    const { partition, leaderEpoch } = followed
    const { log } = partition
    // The limit of the response may have cut off the last batch.
    const whole = wholeBatches(records)
    if (whole.length === 0)
      return this.#pause(followed, 'CORRUPT_MESSAGE', 'the leader sent an incomplete batch')
    if (batchBaseOffset(whole, 0) < log.logEndOffset) {
      return this.#beginInside(source, followed, answer, whole)
    }
    const outcome = partition.appendAsFollower(keepable(whole), leaderEpoch)
    if (outcome.kind === 'failed') return this.#onRefused(followed, outcome.error, outcome.message)
    if (partition.isThrottledFollower) this.#options.quota.record(whole.length)
    followed.succeeded()
    this.#follow(source, followed, answer)
    return 'appended'
  }

  /** Adopts the leader's high watermark and log start. */
  #follow(source: FetchSource, followed: FollowedPartition, answer: PartitionAnswer): void {
    const { partition } = followed
    const { log } = partition
    followed.succeeded()
    partition.updateFollowerHighWatermark(answer.highWatermark)
    partition.leaderCompactedOffset = answer.compactedOffset
    const logStartOffset = Math.min(answer.logStartOffset, log.highWatermark)
    if (logStartOffset <= log.logStartOffset || followed.isAdvancing) return
    followed.isAdvancing = true
    const advancing = log
      .advanceLogStartOffset(logStartOffset)
      .then(() => {
        partition.onLogStartOffset()
        source.changed(followed)
      })
      .catch(failure => this.#onDiskError(followed, failure))
      .finally(() => {
        followed.isAdvancing = false
      })
    this.#env.log.background(advancing, `log start of ${nameOf(followed)}`)
  }

  #onRefused(followed: FollowedPartition, error: ErrorName, message: string): Applied {
    if (!followed.partition.log.isOffline) return this.#pause(followed, error, message)
    // Its directory has failed: fetching makes no sense until the controller decides something
    // else.
    followed.isBusy = true
    return 'paused'
  }

  #pause(followed: FollowedPartition, error: ErrorName, what: string): Applied {
    const maxMs = this.#options.links.settings.get('replica.fetch.backoff.ms')
    const delayMs = followed.failed(this.#env.clock.monotonicMs(), maxMs)
    const fields = { partition: nameOf(followed), epoch: followed.leaderEpoch, error, delayMs }
    if (delayMs < maxMs) this.#env.log.debug(what, fields)
    else this.#troubleLog.warn(what, fields)
    return 'paused'
  }

  /**
   * The leader's log differs: its largest epoch up to the requested one ends at `endOffset`. The
   * records here up to that epoch and offset are equal. The rest is removed, and the next fetch
   * asks again.
   */
  #truncate(
    source: FetchSource,
    followed: FollowedPartition,
    epoch: number,
    endOffset: number,
  ): Applied {
    const { partition } = followed
    const { log } = partition
    const own = log.endOffsetForEpoch(epoch)
    const toOffset = own.endOffset < 0 ? endOffset : Math.min(own.endOffset, endOffset)
    const fields = {
      partition: nameOf(followed),
      toOffset,
      logEndOffset: log.logEndOffset,
      highWatermark: log.highWatermark,
      epoch,
    }
    if (toOffset < log.highWatermark) {
      this.#env.log.warn('truncating below the high watermark after an unclean election', fields)
    } else {
      this.#env.log.info("truncating to the last offset shared with the leader's log", fields)
    }
    return this.#during(source, followed, async () => {
      await partition.truncateTo(toOffset)
      followed.damagedFrom = firstDamage(partition)
    })
  }

  /** Fetches everything from the first damaged offset on again. */
  #repair(source: FetchSource, followed: FollowedPartition): Applied {
    const { partition, damagedFrom } = followed
    if (damagedFrom === null) return 'again'
    if (this.#isInSync(partition)) {
      // The fetch offset shows the leader that records are missing here, and it removes this
      // replica from the ISR.
      return this.#pause(
        followed,
        'CORRUPT_MESSAGE',
        'the log is damaged: waiting to be removed from the ISR',
      )
    }
    const fields = { partition: nameOf(followed), damagedFrom }
    this.#env.log.warn('fetching a damaged log again from the leader', fields)
    return this.#during(source, followed, async () => {
      await partition.truncateTo(damagedFrom)
      followed.damagedFrom = firstDamage(partition)
    })
  }

  /**
   * The offset does not exist on the leader: its log starts later, or it is empty and this one is
   * ahead.
   */
  #beginAnew(source: FetchSource, followed: FollowedPartition): Applied {
    const { partition } = followed
    const { log } = partition
    return this.#during(source, followed, async () => {
      const startOffset = await this.#askLogStart(source, followed)
      if (followed.isGone || startOffset === null) return
      const isEmpty = log.logEndOffset === log.logStartOffset
      // The leader has deleted the damaged part. The valid rest is removed as well, and fetched
      // again.
      const isBeforeStart = followed.damagedFrom !== null && followed.damagedFrom < startOffset
      if (startOffset <= log.logEndOffset && !isEmpty && !isBeforeStart) {
        this.#pause(followed, 'OFFSET_OUT_OF_RANGE', 'the leader does not have this offset')
        return
      }
      if (isBeforeStart && this.#isInSync(partition)) {
        this.#pause(
          followed,
          'CORRUPT_MESSAGE',
          'the log is damaged: waiting to be removed from the ISR',
        )
        return
      }
      const fields = { partition: nameOf(followed), startOffset, logEndOffset: log.logEndOffset }
      this.#env.log.info("starting a new log at the start of the leader's log", fields)
      await partition.restartAt(startOffset)
      followed.damagedFrom = null
    })
  }

  #isInSync(partition: Partition): boolean {
    return partition.isr.includes(this.#options.nodeId)
  }

  async #askLogStart(source: FetchSource, followed: FollowedPartition): Promise<number | null> {
    const { partition, leaderEpoch } = followed
    const { topic, partitionIndex } = partition
    try {
      const asked = source.connection?.request(listOffsetsApi, {
        replicaId: -1,
        isolationLevel: 0,
        topics: [
          {
            name: topic,
            partitions: [{ partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp: EARLIEST }],
          },
        ],
      })
      source.hurry()
      const found = (await asked)?.topics[0]?.partitions[0]
      if (found === undefined || found.errorCode !== 0) {
        const error = found === undefined ? 'NETWORK_EXCEPTION' : errorName(found.errorCode)
        this.#pause(followed, error, "the leader did not return its log's start offset")
        return null
      }
      return found.offset
    } catch (error) {
      this.#pause(followed, 'NETWORK_EXCEPTION', errorMessage(error))
      return null
    }
  }

  /**
   * Handles a batch that starts before the end of this log and extends beyond it. In an empty log
   * it contains the leader's log start: the log begins with this batch, and its start offset stays
   * the same.
   */
  #beginInside(
    source: FetchSource,
    followed: FollowedPartition,
    answer: PartitionAnswer,
    records: Buffer,
  ): Applied {
    const { partition, leaderEpoch } = followed
    const { log } = partition
    const isEmpty = log.logEndOffset === log.logStartOffset
    if (!isEmpty || batchLastOffset(records, 0) < log.logEndOffset) {
      return this.#pause(
        followed,
        'CORRUPT_MESSAGE',
        'the leader sent records that are already in the log',
      )
    }
    const kept = Buffer.from(records)
    return this.#during(source, followed, async () => {
      await partition.restartAt(batchBaseOffset(kept, 0))
      const outcome = partition.appendAsFollower(kept, leaderEpoch)
      if (outcome.kind === 'failed') {
        this.#onRefused(followed, outcome.error, outcome.message)
        return
      }
      await log.flush()
      if (!followed.isGone) this.#follow(source, followed, answer)
    })
  }

  /** Runs a longer task; the partition is not fetched meanwhile. */
  #during(source: FetchSource, followed: FollowedPartition, task: () => Promise<void>): Applied {
    followed.isBusy = true
    const done = task()
      .catch(error => this.#onDiskError(followed, error))
      .then(() => {
        followed.isBusy = followed.partition.log.isOffline
        source.changed(followed)
      })
    this.#env.log.background(done, `following the leader of ${nameOf(followed)}`)
    return 'paused'
  }

  #onDiskError(followed: FollowedPartition, error: unknown): void {
    if (!(error instanceof DiskError)) throw error
    this.#pause(followed, 'KAFKA_STORAGE_ERROR', error.message)
  }
}

function nameOf({ partition }: FollowedPartition): string {
  return `${partition.topic}-${partition.partitionIndex}`
}

/** Removes an incomplete batch at the end, which the limit of the response may have cut off. */
function wholeBatches(records: Buffer): Buffer {
  let at = 0
  while (records.length - at >= RECORD_BATCH_HEADER_BYTES) {
    const size = batchSizeInBytes(records, at)
    if (size < RECORD_BATCH_HEADER_BYTES || size > records.length - at) break
    at += size
  }
  return at === records.length ? records : records.subarray(0, at)
}

/** Returns the bytes, or a copy if the log would keep a slice of the response. */
function keepable(records: Buffer): Buffer {
  if (records.length < HUGE_BATCH_BYTES) return records
  for (let at = 0; at < records.length; at += batchSizeInBytes(records, at)) {
    if (batchSizeInBytes(records, at) >= HUGE_BATCH_BYTES) return Buffer.from(records)
  }
  return records
}
