// Determines where a share group starts in a partition that it has never consumed
// (share.auto.offset.reset).

import type { Env } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import type { Partition } from '../../partition/partition.ts'
import type { ShareGroupRules } from './share-rules.ts'

const BY_DURATION = 'by_duration:'
/** The setting was validated when it was changed. */
const DURATION = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/
const SECOND_MS = 1000
const MINUTE_MS = 60 * SECOND_MS
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/**
 * Rejects with OFFSET_NOT_AVAILABLE while a new leader does not know which records are committed.
 */
export async function initialOffset(
  env: Env,
  partition: Partition,
  { offsetReset, view }: ShareGroupRules,
): Promise<number> {
  const { log } = partition
  if (offsetReset === 'earliest') return log.logStartOffset
  if (!partition.knowsEndOffset) {
    throw new KafkaError('OFFSET_NOT_AVAILABLE', 'the end offset of the partition is not known yet')
  }
  const endOffset = partition.endOffsetOf(view)
  if (!offsetReset.startsWith(BY_DURATION)) return endOffset
  const sinceMs = env.clock.nowMs() - durationMs(offsetReset.slice(BY_DURATION.length))
  const first = await log.offsetForTimestamp(sinceMs)
  return first === null ? endOffset : Math.min(first.offset, endOffset)
}

function durationMs(text: string): number {
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = DURATION.exec(text) ?? []
  const dayMs = Number(days) * DAY_MS + Number(hours) * HOUR_MS
  return dayMs + Number(minutes) * MINUTE_MS + Number(seconds) * SECOND_MS
}
