// WeirDescribeQueue and WeirPurgeQueue, version 0: what a share group has in partitions that this broker leads.
// Difference from Kafka: it has no such APIs.

import {
  type Decoded,
  type describeQueueApi,
  type ErrorName,
  errorCode,
  type Init,
  KafkaError,
  type purgeQueueApi,
  RecordsError,
} from '@weir/protocol'
import { NOTHING_SEEN, queueViewOf } from '../../queues/delivery/queue-view.ts'
import { type PurgeFilter, ShareInspection } from '../../queues/delivery/share-inspection.ts'
import type { SharePartition } from '../../queues/delivery/share-partition.ts'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { NodeServices, ShareServices } from '../services.ts'
import { mayReadTopic } from '../topics/topic-access.ts'

type Used = NodeServices & ShareServices

interface Asked {
  readonly groupId: string
  readonly topicId: string
  readonly partitionIndexes: readonly number[]
}

export async function handleDescribeQueue(
  services: Used,
  context: RequestContext,
  request: Decoded<typeof describeQueueApi.request>,
): Promise<Init<typeof describeQueueApi.response>> {
  const partitions = await ofEach(services, context, request, {
    run: share => queueViewOf(share, request),
    nothing: NOTHING_SEEN,
  })
  return { partitions }
}

export async function handlePurgeQueue(
  services: Used,
  context: RequestContext,
  request: Decoded<typeof purgeQueueApi.request>,
): Promise<Init<typeof purgeQueueApi.response>> {
  const partitions = await ofEach(services, context, request, {
    run: async share => ({ purged: await share.purge(await rangesOf(share, request)) }),
    nothing: { purged: 0 },
  })
  return { partitions }
}

export function failDescribeQueue(
  request: Decoded<typeof describeQueueApi.request>,
  { errorCode: code }: KafkaFailure,
): Init<typeof describeQueueApi.response> {
  return { partitions: failed(request, code, NOTHING_SEEN) }
}

export function failPurgeQueue(
  request: Decoded<typeof purgeQueueApi.request>,
  { errorCode: code }: KafkaFailure,
): Init<typeof purgeQueueApi.response> {
  return { partitions: failed(request, code, { purged: 0 }) }
}

function failed<R extends object>({ partitionIndexes }: Asked, code: number, nothing: R) {
  return partitionIndexes.map(partitionIndex => ({ ...nothing, partitionIndex, errorCode: code }))
}

async function ofEach<R extends object>(
  services: Used,
  context: RequestContext,
  { groupId, topicId, partitionIndexes }: Asked,
  work: { readonly run: (share: SharePartition) => Promise<R>; readonly nothing: R },
): Promise<(R & { partitionIndex: number; errorCode: number })[]> {
  const { delivery } = services.shares
  const isAllowed = mayReadTopic(services, context, topicId)
  const one = async (partitionIndex: number): Promise<R | ErrorName> => {
    if (!isAllowed) return 'TOPIC_AUTHORIZATION_FAILED'
    const found = delivery.find(groupId, topicId, partitionIndex)
    if (found.kind === 'failed') return found.error
    const error = await found.share.loaded
    if (error !== null) return error
    try {
      return await work.run(found.share)
    } catch (failure) {
      if (failure instanceof KafkaError || failure instanceof RecordsError) return failure.errorName
      throw failure
    } finally {
      delivery.dropUnused(found.share)
    }
  }
  return await Promise.all(
    partitionIndexes.map(async partitionIndex => {
      const result = await one(partitionIndex)
      return typeof result === 'string'
        ? { ...work.nothing, partitionIndex, errorCode: errorCode(result) }
        : { ...result, partitionIndex, errorCode: 0 }
    }),
  )
}

async function rangesOf(
  share: SharePartition,
  filter: PurgeFilter,
): Promise<{ readonly firstOffset: number; readonly endOffset: number }[]> {
  const { deliveries, partition, rules } = share
  if (deliveries === null) return []
  if (filter.tenant === null && filter.key === null) {
    const endOffset = partition.endOffsetOf(rules.view)
    return [{ firstOffset: deliveries.firstOpenOffset, endOffset }]
  }
  // Tenants are known once somebody has asked for records.
  await share.readAhead()
  const offsets = await new ShareInspection(partition, deliveries, rules.view).matching(filter)
  return offsets.map(offset => ({ firstOffset: offset, endOffset: offset + 1 }))
}
