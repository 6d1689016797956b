import t from 'tap'
import { shareMetrics } from './share-metrics.ts'

const share = (
  topic: string,
  lockedCount: number,
  setAsideCount: number,
  expiredCount: number,
) => ({
  key: { groupId: 'g' },
  partition: { topic },
  waitingCount: 2 * lockedCount,
  oldest: { ageMs: (waiting: number) => 1000 * waiting },
  deliveries: { lockedCount, setAsideCount, waitingCount: 3 * lockedCount },
  expiredCount,
})

t.test('share groups are counted by group and topic, over all their partitions', async t => {
  const shares = [share('a', 1, 2, 3), share('a', 10, 20, 30), share('b', 4, 5, 6)]
  const delivery = {
    shares: () => shares,
    sessions: { size: 7 },
    deadLetters: { sentCount: 8, failedCount: 9 },
  }
  const samples = shareMetrics({
    shares: { delivery, schedules: { runners: [{ waitingCount: 3 }, { waitingCount: 4 }] } },
  } as never)
  const series = (a: number, b: number) => [
    { labels: ['g', 'a'], value: a },
    { labels: ['g', 'b'], value: b },
  ]
  t.same(samples, {
    weir_share_sessions: [{ value: 7 }],
    weir_share_records_waiting: series(22, 8),
    weir_share_records_resting: series(33, 12),
    weir_share_oldest_record_seconds: series(20, 8),
    weir_schedule_records_waiting: [{ value: 7 }],
    weir_share_records_locked: series(11, 4),
    weir_share_records_set_aside: series(22, 5),
    weir_share_locks_expired: series(33, 6),
    weir_share_dead_letters_total: [{ value: 8 }],
    weir_share_dead_letter_failures_total: [{ value: 9 }],
  })
})
