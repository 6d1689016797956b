// Handles the acknowledgements in ShareFetch and ShareAcknowledge. They are validated as a whole,
// then passed to the share partitions. Each partition responds when its part is durable.

import type { ErrorName } from '@weir/protocol'
import { RENEW } from '@weir/shares'
import type { ShareSession } from '../../queues/delivery/share-sessions.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { NodeServices, ShareServices } from '../services.ts'
import { mayReadTopic } from '../topics/topic-access.ts'

/** The first version of both requests that can renew locks. */
const RENEW_VERSION = 2

export interface AskedPartition {
  readonly partitionIndex: number
  readonly acknowledgementBatches: readonly {
    readonly firstOffset: number
    readonly lastOffset: number
    readonly acknowledgeTypes: readonly number[]
  }[]
}

export interface AskedTopic {
  readonly topicId: string
  readonly partitions: readonly AskedPartition[]
}

export function hasAcknowledgements(topics: readonly AskedTopic[]): boolean {
  return topics.some(({ partitions }) =>
    partitions.some(each => each.acknowledgementBatches.length > 0),
  )
}

/** Checks the renewals in a request. Returns null if they match its isRenewAck field. */
export function renewProblem(topics: readonly AskedTopic[], isRenewAck: boolean): string | null {
  if (isRenewAck) return null
  const renews = topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) =>
      acknowledgementBatches.some(each => each.acknowledgeTypes.includes(RENEW)),
    ),
  )
  return renews ? 'A lock renewal must set isRenewAck.' : null
}

export interface Acknowledged {
  readonly topicId: string
  readonly partitionIndex: number
  /** Null: the acknowledgements are durable. */
  readonly error: ErrorName | null
}

/** Returns one result for each partition with acknowledgements. */
export async function acknowledgeAll(
  services: NodeServices & ShareServices,
  context: RequestContext,
  session: ShareSession,
  topics: readonly AskedTopic[],
): Promise<Acknowledged[]> {
  const { delivery } = services.shares
  const maxType = context.apiVersion >= RENEW_VERSION ? RENEW : RENEW - 1
  const results: (Promise<Acknowledged> | Acknowledged)[] = []
  for (const { topicId, partitions } of topics) {
    const isAllowed = mayReadTopic(services, context, topicId)
    for (const { partitionIndex, acknowledgementBatches: batches } of partitions) {
      if (batches.length === 0) continue
      if (!isAllowed) {
        results.push({ topicId, partitionIndex, error: 'TOPIC_AUTHORIZATION_FAILED' })
        continue
      }
      const found = delivery.find(session.groupId, topicId, partitionIndex)
      const outcome =
        found.kind === 'failed'
          ? found.error
          : found.share.acknowledge(session.owner, batches, maxType)
      results.push(
        outcome instanceof Promise
          ? outcome.then(error => ({ topicId, partitionIndex, error }))
          : { topicId, partitionIndex, error: outcome },
      )
    }
  }
  return await Promise.all(results)
}
