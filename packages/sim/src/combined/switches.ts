// The features and faults that the combined simulation mixes. A new feature adds a row here.

import { SimRandom } from '@weir/core/sim'
import { redriveSometimes } from './dead-letters.ts'
import { absence, restarts } from './faults.ts'
import { DEAD_LETTER_TOPIC, emptyPlan, type Plan, SCHEDULED_TOPIC, WORK } from './plan.ts'
import { writeScheduled, writeTransactions } from './writers.ts'

export interface Switch {
  readonly name: string
  /** Earlier rows that are switched on with this one. */
  readonly needs?: readonly string[]
  /** The counters that show its effect. A test requires that each of them rises. */
  readonly counters: readonly string[]
  apply(plan: Plan, random: SimRandom): void
}

const SEGMENT_MS = '200'

export const SWITCHES: readonly Switch[] = [
  {
    name: 'compaction',
    counters: ['records compacted', 'tombstones removed'],
    apply({ rules, topic }, random) {
      rules.deleteRetentionMs = 200 + random.below(300)
      topic.set('cleanup.policy', 'compact')
      topic.set('delete.retention.ms', String(rules.deleteRetentionMs))
      topic.set('min.cleanable.dirty.ratio', '0.01')
      topic.set('segment.ms', SEGMENT_MS)
    },
  },
  {
    name: 'retention',
    counters: ['records past retention'],
    apply({ rules, topic }, random) {
      rules.retentionMs = 600 + random.below(1400)
      topic.set('cleanup.policy', rules.deleteRetentionMs === null ? 'delete' : 'compact,delete')
      topic.set('retention.ms', String(rules.retentionMs))
      topic.set('segment.ms', SEGMENT_MS)
    },
  },
  {
    name: 'transactions',
    counters: ['records committed', 'records aborted'],
    apply: plan => plan.activities.push(writeTransactions),
  },
  {
    name: 'dedup',
    counters: ['duplicates dropped'],
    apply({ rules, topic }, random) {
      const by = random.chance(0.5) ? 'key' : 'header'
      rules.dedup = { by, windowMs: random.chance(0.5) ? 60_000 : 500 + random.below(2500) }
      topic.set('weir.dedup.by', by === 'key' ? 'key' : 'header:id')
      topic.set('weir.dedup.window.ms', String(rules.dedup.windowMs))
    },
  },
  {
    name: 'schedule',
    counters: ['scheduled records arrived'],
    apply(plan) {
      plan.otherTopics.set(SCHEDULED_TOPIC, new Map([['weir.schedule.to', WORK.topic]]))
      plan.activities.push(writeScheduled)
    },
  },
  {
    name: 'shares',
    counters: ['records accepted', 'records released'],
    apply(plan, random) {
      plan.queue = new Map([['weir.share.retry.backoff.ms', random.chance(0.5) ? '0' : '100']])
    },
  },
  {
    name: 'order',
    needs: ['shares'],
    counters: ['deliveries behind their key'],
    apply({ rules, queue }) {
      rules.isOrderedByKey = true
      queue?.set('weir.share.order', 'key')
    },
  },
  {
    name: 'fairness',
    needs: ['shares'],
    counters: ['deliveries behind their tenant'],
    apply({ rules, queue }, random) {
      rules.tenantLimit = 1 + random.below(2)
      queue?.set('weir.share.fair.by', 'header:tenant')
      queue?.set('weir.share.fair.max.in.flight', String(rules.tenantLimit))
    },
  },
  {
    name: 'ttl',
    needs: ['shares'],
    counters: ['records expired'],
    apply({ rules, topic }, random) {
      rules.ttlMs = 300 + random.below(2000)
      topic.set('weir.ttl.ms', String(rules.ttlMs))
    },
  },
  {
    name: 'redrive',
    needs: ['shares'],
    counters: ['dead-letter records', 'records redriven'],
    apply({ rules, queue, otherTopics, activities }) {
      rules.hasDeadLetters = true
      otherTopics.set(DEAD_LETTER_TOPIC, new Map([['errors.deadletterqueue.group.enable', 'true']]))
      queue?.set('errors.deadletterqueue.topic.name', DEAD_LETTER_TOPIC)
      queue?.set('errors.deadletterqueue.copy.record.enable', 'true')
      queue?.set('weir.share.dead.letter.headers', 'true')
      activities.push(redriveSometimes)
    },
  },
  {
    name: 'quotas',
    counters: ['requests throttled'],
    apply({ quotas }, random) {
      quotas.set('producer_byte_rate', 100 + random.below(300))
      quotas.set('consumer_byte_rate', 200 + random.below(800))
    },
  },
  {
    name: 'restarts',
    counters: ['kills', 'shutdowns', 'leader moves'],
    apply: plan => plan.faults.push(restarts),
  },
  {
    name: 'journal',
    counters: ['journal files replayed'],
    apply(plan) {
      plan.hasJournal = true
      // Only a start after a kill reads the journal.
      if (!plan.faults.includes(restarts)) plan.faults.push(restarts)
    },
  },
  {
    name: 'absence',
    counters: ['absences'],
    apply: plan => plan.faults.push(absence),
  },
]

/** A switch that others need is also on through them, so it is drawn less often. */
const CHANCE = { plain: 0.5, dependent: 0.3, needed: 0.1 }

/** The seed's switches, or exactly the `asked` ones and what they need. Throws on an unknown name. */
export function planOf(seed: number, asked?: readonly string[]): { names: string[]; plan: Plan } {
  const all = SWITCHES.map(each => each.name)
  const unknown = asked?.find(name => !all.includes(name))
  if (unknown !== undefined) throw new Error(`'${unknown}' is none of ${all.join(', ')}`)
  const needed = SWITCHES.flatMap(each => each.needs ?? [])
  // Each row has its own random numbers, so a new row leaves the choices of the others as they are.
  const randomOf = (purpose: string, name: string) => new SimRandom(`${purpose} ${name} ${seed}`)
  const chosen = SWITCHES.filter(({ name, needs }) => {
    const kind = needs !== undefined ? 'dependent' : needed.includes(name) ? 'needed' : 'plain'
    return asked?.includes(name) ?? randomOf('switch', name).chance(CHANCE[kind])
  })
  const wanted = chosen.flatMap(each => [each.name, ...(each.needs ?? [])])
  const rows = SWITCHES.filter(each => wanted.includes(each.name))
  const plan = emptyPlan()
  for (const row of rows) row.apply(plan, randomOf('settings', row.name))
  return { names: rows.map(each => each.name), plan }
}
