// The memory of one partition with a million records that the group is not done with: below 50 MB. Each record
// costs the same, so a fifth of them is measured.

import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { buildRecordBatch } from '@weir/protocol'
import t from 'tap'
import type { ChoiceRules } from './choice/choice-rules.ts'
import type { ChosenDeliveries } from './choice/chosen-deliveries.ts'
import { DeliveryRanges } from './delivery/delivery-ranges.ts'
import { DEFAULT_DELIVERY_RULES } from './delivery/delivery-rules.ts'
import { PartitionDeliveries } from './delivery/partition-deliveries.ts'
import { ACKNOWLEDGED, ACQUIRED, settled } from './delivery/record-state.ts'
import { recordTimeOf } from './schedule/record-time.ts'
import { Schedule } from './schedule/schedule.ts'

const COUNT = 200_000
const MAX_BYTES = 10_000_000
const BATCH = 1_000

const FAIR: ChoiceRules = {
  isOrderedByKey: false,
  tenant: { kind: 'key' },
  maxHeldPerTenant: Number.POSITIVE_INFINITY,
  priorityHeader: null,
  pausedTenants: [],
  maxPending: COUNT,
}

/** Without what nobody refers to any more. */
function usedBytes(): number {
  setFlagsFromString('--expose_gc')
  const gc = runInNewContext('gc')
  // The second one counts what the first one has freed.
  gc()
  gc()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB for ${COUNT} records`

t.test('records that differ from their neighbours take less than 50 bytes each', async t => {
  const before = usedBytes()
  const ranges = new DeliveryRanges(0)
  ranges.extendTo(COUNT)
  for (let offset = 0; offset < COUNT; offset += 2) {
    ranges.set(offset, offset + 1, {
      state: ACQUIRED,
      deliveryCount: 1,
      owner: offset % 64,
      deadlineMs: 30_000 + offset,
    })
    ranges.set(offset + 1, offset + 2, settled(ACKNOWLEDGED, 1))
  }
  t.equal(ranges.rangeCount, COUNT)
  const bytes = usedBytes() - before
  t.ok(bytes < MAX_BYTES, megabytes(bytes))
  t.equal(ranges.nextDeadlineMs(), 30_000)
})

/** All records wait; they belong to 100 tenants. */
function backlog(deliveries: PartitionDeliveries): ChosenDeliveries | null {
  const records = Array.from({ length: BATCH }, (_, index) => {
    return { timestamp: 0, key: `tenant-${index % 100}`, value: 'v' }
  })
  const chunk = buildRecordBatch(records)
  const choice = deliveries.chooseBy(FAIR)
  for (let firstOffset = 0; firstOffset < COUNT; firstOffset += BATCH) {
    const lastOffset = firstOffset + BATCH - 1
    choice?.scan({ firstOffset, lastOffset, isDeliverable: true, chunk, position: 0 })
  }
  return choice
}

t.test('unacknowledged records of a fair group take less than 50 bytes each', async t => {
  const held = COUNT / 10
  const rules = { ...DEFAULT_DELIVERY_RULES, maxRecordLocks: held, limitsHeldOnly: true }
  const before = usedBytes()
  const deliveries = new PartitionDeliveries(rules, { startOffset: 0, stateBatches: [] }, 0, 0)
  const choice = backlog(deliveries)
  const waitingBytes = (usedBytes() - before) / COUNT
  t.ok(waitingBytes < 24, `${waitingBytes.toFixed(1)} bytes for a record that waits`)
  // As many as a group may hold, one by one.
  while (deliveries.lockedCount < held) {
    for (const [owner, offset] of (choice?.pick(7) ?? []).entries()) {
      choice?.acquire(owner, [offset], 0)
    }
  }
  const bytes = usedBytes() - before
  t.equal(choice?.pendingCount, COUNT)
  t.ok(bytes < MAX_BYTES, megabytes(bytes))
})

t.test('a schedule remembers nothing of the keys whose records have gone', async t => {
  const schedule = new Schedule()
  const before = usedBytes()
  for (let offset = 0; offset < COUNT; offset++) {
    const key = `reminder of customer ${offset}`
    schedule.add({ offset, key, isCancellation: false, dueMs: offset, cron: null })
    schedule.settle(schedule.take(offset, 1).length, offset)
  }
  const bytes = usedBytes() - before
  t.equal(schedule.size, 0)
  t.ok(bytes < MAX_BYTES / 10, megabytes(bytes))
})

t.test('waiting cron records in all time zones cost what the manual says', async t => {
  const count = 50_000
  const zones = Intl.supportedValuesOf('timeZone')
  const schedule = new Schedule()
  const before = usedBytes()
  for (let offset = 0; offset < count; offset++) {
    const text = `${offset % 60} ${offset % 23} ${1 + (offset % 28)} * *`
    const headers = [
      { key: 'weir-cron', value: Buffer.from(text) },
      { key: 'weir-time-zone', value: Buffer.from(zones[offset % zones.length] ?? '') },
    ]
    const time = recordTimeOf(headers, 0)
    const cron = time.kind === 'cron' ? time.cron : null
    const key = Buffer.from(`${offset}`.padStart(44, 'k')).toString('latin1')
    schedule.add({ offset, key, isCancellation: false, dueMs: cron?.nextAfter(0) ?? 0, cron })
  }
  const bytes = (usedBytes() - before) / count
  t.equal(schedule.size, count)
  t.ok(bytes < 350, `${bytes.toFixed(0)} bytes each`)
})
