// InitProducerId, versions 0-5: a producer id and an epoch, for idempotent and for transactional producers.
// v3 sends what the producer had, to go on after an error; v4 tells PRODUCER_FENCED from an old epoch.
// Difference from Kafka: A fenced producer cannot abort the open transaction of its successor.

import {
  type ErrorName,
  errorCode,
  type InitProducerIdRequest,
  type InitProducerIdResponseInit,
} from '@weir/protocol'
import type { ProducerReply } from '@weir/transactions'
import type { RequestContext } from '../../server/request-context.ts'
import type { NodeServices, RecordServices, TransactionServices } from '../services.ts'
import { producerErrorCode, replyOrFailure } from './transaction-requests.ts'

type Used = NodeServices & RecordServices & TransactionServices

/** Sends PRODUCER_FENCED; those before know an invalid epoch only. */
const FENCED_VERSION = 4
const NONE = -1

export async function handleInitProducerId(
  services: Used,
  context: RequestContext,
  request: InitProducerIdRequest,
): Promise<InitProducerIdResponseInit> {
  const { transactionalId, producerId, producerEpoch, transactionTimeoutMs: timeoutMs } = request
  const refusal = refusalOf(services, context, transactionalId)
  if (refusal !== null) return failed(refusal)
  const isHalf = (producerId === NONE) !== (producerEpoch === NONE)
  if (isHalf) return failed('INVALID_REQUEST')
  if (transactionalId === null) return await newProducer(services)
  const submitted = services.transactions.submitForProducer(transactionalId, (id, shard, nowMs) =>
    shard.initProducer(id, { transactionalId, timeoutMs, producerId, producerEpoch }, nowMs),
  )
  const reply = await replyOrFailure<ProducerReply>(submitted, error => ({
    error,
    producerId: NONE,
    producerEpoch: NONE,
  }))
  return {
    errorCode: producerErrorCode(reply.error, context.apiVersion >= FENCED_VERSION),
    producerId: reply.producerId,
    producerEpoch: reply.producerEpoch,
  }
}

/** Producers are idempotent unless they say otherwise: whoever may write to some topic gets an id. */
function refusalOf(
  { authorizer }: NodeServices,
  context: RequestContext,
  transactionalId: string | null,
): ErrorName | null {
  if (transactionalId !== null) {
    if (authorizer.allows(context, 'WRITE', 'TRANSACTIONAL_ID', transactionalId)) return null
    return 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  }
  const isAllowed =
    authorizer.seesAny(context, 'WRITE', 'TOPIC') ||
    authorizer.allowsOnCluster(context, 'IDEMPOTENT_WRITE')
  return isAllowed ? null : 'CLUSTER_AUTHORIZATION_FAILED'
}

async function newProducer(services: Used): Promise<InitProducerIdResponseInit> {
  try {
    return { errorCode: 0, producerId: await services.producerIds.next(), producerEpoch: 0 }
  } catch (error) {
    services.env.log.warn('could not get a block of producer ids', { error })
    return failed('COORDINATOR_LOAD_IN_PROGRESS')
  }
}

function failed(error: ErrorName): InitProducerIdResponseInit {
  return { errorCode: errorCode(error), producerId: NONE, producerEpoch: NONE }
}
