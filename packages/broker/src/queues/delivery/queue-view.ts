// What administrators see of a share partition: how much waits, is held or rests, whose records they are, and the
// life of one record.

import type { Decoded, describeQueueApi, Init } from '@weir/protocol'
import { ShareInspection } from './share-inspection.ts'
import type { SharePartition } from './share-partition.ts'

type Request = Decoded<typeof describeQueueApi.request>
export type QueueView = Omit<
  Init<typeof describeQueueApi.response>['partitions'][number],
  'partitionIndex' | 'errorCode'
>

const NONE = -1

export const NOTHING_SEEN: QueueView = {
  startOffset: NONE,
  endOffset: NONE,
  waiting: 0,
  held: 0,
  resting: 0,
  setAside: 0,
  oldestTimestamp: NONE,
  nextOffsets: [],
  tenants: [],
  state: NONE,
  deliveryCount: 0,
  events: [],
}

/** The share partition has been loaded. */
export async function queueViewOf(share: SharePartition, request: Request): Promise<QueueView> {
  const { deliveries } = share
  if (deliveries === null) return NOTHING_SEEN
  const { startOffset, lockedCount: held, waitingCount: resting, setAsideCount } = deliveries
  const endOffset = Math.max(startOffset, share.partition.endOffsetOf(share.rules.view))
  const waiting = share.waitingCount
  const { nextCount, tenantCount, tenant } = request
  if (nextCount > 0 || tenantCount > 0) await share.readAhead()
  const inspection = new ShareInspection(share.partition, deliveries, share.rules.view)
  const found = request.offset < 0 ? null : deliveries.deliveryOf(request.offset)
  return {
    startOffset,
    endOffset,
    waiting,
    held,
    resting,
    setAside: setAsideCount,
    oldestTimestamp: waiting === 0 ? NONE : await inspection.oldestTimestamp(),
    nextOffsets: nextCount > 0 ? deliveries.nextOffsets(nextCount, endOffset) : [],
    tenants: tenantCount > 0 ? await inspection.tenants(tenantCount, tenant) : [],
    state: found?.state ?? NONE,
    deliveryCount: found?.deliveryCount ?? 0,
    events: request.offset < 0 ? [] : share.journal.of(request.offset),
  }
}
