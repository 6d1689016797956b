// Metrics of share groups, from the partitions that this broker leads.

import type { Samples } from '@weir/core/metrics'
import type { Services } from '../handlers/services.ts'

/** More groups and topics than this are left out of the page. */
const MAX_SERIES = 1000

/** Share groups on the partitions that this broker leads, by group and topic. */
export function shareMetrics({ shares }: Services): Samples {
  const { delivery } = shares
  const counts = new Map<
    string,
    {
      labels: string[]
      waiting: number
      resting: number
      oldestMs: number
      locked: number
      setAside: number
      expired: number
    }
  >()
  for (const share of delivery.shares()) {
    const { key, partition, deliveries, expiredCount, waitingCount } = share
    const labels = [key.groupId, partition.topic]
    const text = labels.join('\0')
    const known = counts.get(text) ?? {
      labels,
      waiting: 0,
      resting: 0,
      oldestMs: 0,
      locked: 0,
      setAside: 0,
      expired: 0,
    }
    counts.set(text, known)
    known.waiting += waitingCount
    known.resting += deliveries?.waitingCount ?? 0
    known.oldestMs = Math.max(known.oldestMs, share.oldest.ageMs(waitingCount))
    known.locked += deliveries?.lockedCount ?? 0
    known.setAside += deliveries?.setAsideCount ?? 0
    known.expired += expiredCount
  }
  const each = [...counts.values()].slice(0, MAX_SERIES)
  return {
    weir_share_sessions: [{ value: delivery.sessions.size }],
    weir_share_records_waiting: each.map(({ labels, waiting: value }) => ({ labels, value })),
    weir_share_records_resting: each.map(({ labels, resting: value }) => ({ labels, value })),
    weir_share_oldest_record_seconds: each.map(({ labels, oldestMs }) => ({
      labels,
      value: oldestMs / 1000,
    })),
    weir_share_records_locked: each.map(({ labels, locked: value }) => ({ labels, value })),
    weir_share_records_set_aside: each.map(({ labels, setAside: value }) => ({ labels, value })),
    weir_share_locks_expired: each.map(({ labels, expired: value }) => ({ labels, value })),
    weir_schedule_records_waiting: [{ value: waitingInSchedules(shares.schedules) }],
    weir_share_dead_letters_total: [{ value: delivery.deadLetters.sentCount }],
    weir_share_dead_letter_failures_total: [{ value: delivery.deadLetters.failedCount }],
  }
}

function waitingInSchedules({ runners }: Services['shares']['schedules']): number {
  let count = 0
  for (const { waitingCount } of runners) count += waitingCount
  return count
}
