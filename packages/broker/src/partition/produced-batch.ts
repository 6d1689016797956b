// What a leader does with a valid batch for the settings that Kafka does not have: checks the times of records that
// are produced to a scheduled topic (weir.schedule.to), and leaves out those with known ids (weir.dedup.by).

import type { Clock } from '@weir/core'
import type { AppendOptions, AppendOutcome } from '@weir/log'
import { records, type ValidationOutcome } from '@weir/protocol'
import { recordTimeOf } from '@weir/shares'
import type { Partition } from './partition.ts'
import type { PartitionConfig } from './partition-config.ts'
import type { AppendRefusal } from './partition-types.ts'

/** A batch is refused as a whole, so the search for more wrong times ends here. */
const MAX_RECORD_ERRORS = 100
const NOT_CANCELLABLE =
  'weir-cron needs a topic with cleanup.policy=compact, where a tombstone of its key ends it'

/** The outcome for a batch that is valid otherwise: INVALID_RECORD if nobody could tell when a record is due. */
export function checkTimes(
  outcome: ValidationOutcome,
  { scheduleTo, log }: PartitionConfig,
  clock: Clock,
): ValidationOutcome {
  if (scheduleTo === null || outcome.kind !== 'valid') return outcome
  const nowMs = clock.nowMs()
  const recordErrors: { batchIndex: number; message: string }[] = []
  let batchIndex = 0
  for (const { headers } of records(outcome.records, 0)) {
    const time = recordTimeOf(headers, nowMs)
    if (time.kind === 'invalid') recordErrors.push({ batchIndex, message: time.message })
    if (time.kind === 'cron' && !log.cleanupCompact) {
      recordErrors.push({ batchIndex, message: NOT_CANCELLABLE })
    }
    if (recordErrors.length >= MAX_RECORD_ERRORS) break
    batchIndex++
  }
  const [first] = recordErrors
  if (first === undefined) return outcome
  return { kind: 'invalid', error: 'INVALID_RECORD', message: first.message, recordErrors }
}

export function appendProduced(
  partition: Partition,
  batch: Buffer,
  nowMs: number,
  guard: AppendOptions['guard'] = null,
): AppendOutcome | AppendRefusal {
  const { dedup } = partition
  if (dedup === null) return partition.appendAsLeader(batch, 'client', nowMs, guard)
  if (!dedup.isLoaded) {
    // The leader epoch has changed since the batch was validated.
    const message = 'the ids of earlier records are being read'
    return { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER', message }
  }
  const fresh = dedup.withoutDuplicates(batch, nowMs)
  const outcome = partition.appendAsLeader(fresh, 'client', nowMs, guard)
  if (outcome.kind === 'appended') dedup.remember(nowMs)
  return outcome
}
