// Retention may delete a record while a member holds it. The record still counts for its key and its tenant.

import { buildRecordBatch } from '@weir/protocol'
import t from 'tap'
import { DEFAULT_DELIVERY_RULES } from '../delivery/delivery-rules.ts'
import { PartitionDeliveries } from '../delivery/partition-deliveries.ts'
import { ACKNOWLEDGED } from '../delivery/record-state.ts'
import type { ChoiceRules } from './choice-rules.ts'

const PLAIN: ChoiceRules = {
  isOrderedByKey: false,
  tenant: { kind: 'none' },
  maxHeldPerTenant: Number.POSITIVE_INFINITY,
  priorityHeader: null,
  pausedTenants: [],
  maxPending: 1000,
}

const CASES: Readonly<Record<string, ChoiceRules>> = {
  'order by key': { ...PLAIN, isOrderedByKey: true },
  'the limit of a tenant': { ...PLAIN, tenant: { kind: 'key' }, maxHeldPerTenant: 1 },
}

function spanAt(offset: number) {
  const chunk = buildRecordBatch([{ timestamp: 0, key: 'k', value: 'v' }], { baseOffset: offset })
  return { firstOffset: offset, lastOffset: offset, isDeliverable: true, chunk, position: 0 }
}

for (const [name, rules] of Object.entries(CASES)) {
  t.test(`${name} holds after the held record was deleted`, async t => {
    const deliveries = new PartitionDeliveries(
      DEFAULT_DELIVERY_RULES,
      { startOffset: 0, stateBatches: [] },
      0,
      0,
    )
    const before = deliveries.chooseBy(rules)
    for (const offset of [0, 1, 2]) before?.scan(spanAt(offset))
    t.match(before?.acquire(1, before.pick(10), 0), [{ firstOffset: 0, lastOffset: 0 }])
    deliveries.logStartMoved(2)
    const after = deliveries.chooseBy(rules)
    after?.scan(spanAt(2))
    t.same(after?.pick(10), [], 'the next record waits')
    after?.onRangeChange(0, 1, ACKNOWLEDGED)
    t.same(after?.pick(10), [2], 'until the held one is settled')
  })
}
