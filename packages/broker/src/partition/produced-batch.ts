// Appends a valid batch as the leader, without the records whose ids are known (weir.dedup.by).

import type { AppendOptions, AppendOutcome } from '@weir/log'
import { batchRecordCount } from '@weir/protocol'
import { MAX_DEDUP_BATCH_RECORDS } from './dedup-window.ts'
import type { Partition } from './partition.ts'
import type { AppendRefusal } from './partition-types.ts'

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
    const message = 'the deduplication ids of earlier records are still loading'
    return { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER', message }
  }
  if (batchRecordCount(batch, 0) > MAX_DEDUP_BATCH_RECORDS) {
    const message = `a batch for a topic with weir.dedup.by may have at most ${MAX_DEDUP_BATCH_RECORDS} records`
    return { kind: 'failed', error: 'MESSAGE_TOO_LARGE', message }
  }
  const fresh = dedup.withoutDuplicates(batch, nowMs)
  const outcome = partition.appendAsLeader(fresh, 'client', nowMs, guard)
  dedup.settle(outcome.kind === 'appended')
  return outcome
}
