import assert from 'node:assert/strict'
import { buildRecordBatch } from '@weir/protocol'
import { DEFAULT_DELIVERY_RULES, PartitionDeliveries } from '@weir/shares'

export const title = 'tenants of a fair queue, with two adjacent records each'
export const size = 100_000

const BATCH = 1000
const ACCEPT = 1

export async function run(tenants, measure) {
  const count = 2 * tenants
  const rules = { ...DEFAULT_DELIVERY_RULES, limitsHeldOnly: true }
  const deliveries = new PartitionDeliveries(rules, { startOffset: 0, stateBatches: [] }, 0, 0)
  const choice = deliveries.chooseBy({
    isOrderedByKey: false,
    tenant: { kind: 'key' },
    maxHeldPerTenant: Number.POSITIVE_INFINITY,
    priorityHeader: null,
    pausedTenants: [],
    maxPending: count,
  })
  for (let at = 0; at < count; at += BATCH) {
    const records = Array.from({ length: BATCH }, (_, index) => {
      return { timestamp: 0, key: `t${(at + index) >> 1}`, value: 'v' }
    })
    const chunk = buildRecordBatch(records, { baseOffset: at })
    choice.scan({
      firstOffset: at,
      lastOffset: at + BATCH - 1,
      isDeliverable: true,
      chunk,
      position: 0,
    })
  }
  await measure(async () => {
    for (let request = 1; ; request++) {
      const picked = choice.pick(500).sort((a, b) => a - b)
      if (picked.length === 0) return
      const batches = choice
        .acquire(1, picked, 0)
        .map(each => ({ ...each, acknowledgeTypes: [ACCEPT] }))
      deliveries.acknowledge(request, { owner: 1, batches, maxType: 4 }, 0)
      deliveries.takeWrite()
      deliveries.finishWrite(true, 0)
      deliveries.advance()
    }
  })
  assert.equal(deliveries.startOffset, count)
}
