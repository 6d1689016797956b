// AddPartitionsToTxn, versions 0-5: partitions join a transaction.
// v0-3 are for clients, with one transaction. v4 has several: the leaders of partitions ask whether a
// partition is in its transaction, or have it added. @platformatic/kafka sends v5 as a client.
// Difference from Kafka: The coordinator waits for the latest metadata before it reports a
// partition as unknown.

import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResponseInit,
  type ErrorName,
  errorCode,
} from '@weir/protocol'
import type { ProducerRequest, TopicPartitions, VerifyReply } from '@weir/transactions'
import type { RequestContext } from '../../server/request-context.ts'
import type { ControllerServices, NodeServices, TransactionServices } from '../services.ts'
import { producerErrorCode, replyOrFailure } from './transaction-requests.ts'

type Used = NodeServices & ControllerServices & TransactionServices

const FENCED_VERSION = 2
const BATCHED_VERSION = 4

/** What is asked for one transaction. */
export interface JoinRequest extends ProducerRequest {
  readonly transactionalId: string
  /** True: nothing is added, and partitions that are not in the transaction fail. */
  readonly isVerification: boolean
  readonly clientVersion: 0 | 2
}

export type PartitionError = (topic: string, partitionIndex: number) => ErrorName

export async function handleAddPartitionsToTxn(
  services: Used,
  context: RequestContext,
  request: AddPartitionsToTxnRequest,
): Promise<AddPartitionsToTxnResponseInit> {
  const knowsFencing = context.apiVersion >= FENCED_VERSION
  const resultOf = async (join: JoinRequest) => {
    const errorOf = refusalOf(services, context, join) ?? (await joinTransaction(services, join))
    return join.topics.map(({ topic: name, partitionIndexes }) => ({
      name,
      resultsByPartition: partitionIndexes.map(partitionIndex => ({
        partitionIndex,
        partitionErrorCode: producerErrorCode(errorOf(name, partitionIndex), knowsFencing),
      })),
    }))
  }
  if (context.apiVersion < BATCHED_VERSION) {
    const resultsByTopicV3AndBelow = await resultOf({
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      isVerification: false,
      clientVersion: 0,
      topics: topicsOf(request.v3AndBelowTopics),
    })
    return { resultsByTopicV3AndBelow }
  }
  const isOfNode = request.transactions.length !== 1 || request.transactions[0]?.verifyOnly === true
  if (isOfNode && !services.authorizer.allowsOnCluster(context, 'CLUSTER_ACTION')) {
    return { errorCode: errorCode('CLUSTER_AUTHORIZATION_FAILED') }
  }
  const results = request.transactions.map(async each => ({
    transactionalId: each.transactionalId,
    topicResults: await resultOf({
      transactionalId: each.transactionalId,
      producerId: each.producerId,
      producerEpoch: each.producerEpoch,
      isVerification: each.verifyOnly,
      clientVersion: 2,
      topics: topicsOf(each.topics),
    }),
  }))
  return { resultsByTransaction: await Promise.all(results) }
}

/** What a client needs; nodes that verify for one were checked before. */
function refusalOf(
  { authorizer }: Used,
  context: RequestContext,
  { transactionalId, topics, isVerification }: JoinRequest,
): PartitionError | null {
  const isOfNode = isVerification || authorizer.seesOnCluster(context, 'CLUSTER_ACTION')
  if (authorizer.parts === null || isOfNode) return null
  if (!authorizer.allows(context, 'WRITE', 'TRANSACTIONAL_ID', transactionalId)) {
    return () => 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  }
  const refused = new Set<string>()
  for (const { topic } of topics) {
    if (!authorizer.allows(context, 'WRITE', 'TOPIC', topic)) refused.add(topic)
  }
  if (refused.size === 0) return null
  return topic => (refused.has(topic) ? 'TOPIC_AUTHORIZATION_FAILED' : 'OPERATION_NOT_ATTEMPTED')
}

function topicsOf(
  topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
): TopicPartitions[] {
  return topics.map(({ name, partitions }) => ({ topic: name, partitionIndexes: partitions }))
}

/** Also for partitions that this broker leads itself. */
export async function joinTransaction(services: Used, join: JoinRequest): Promise<PartitionError> {
  const { transactionalId, topics } = join
  const isKnown = await knownPartitions(services, topics)
  const areAllKnown = topics.every(({ topic, partitionIndexes }) =>
    partitionIndexes.every(each => isKnown(topic, each)),
  )
  if (!areAllKnown) {
    // All or nothing.
    return (topic, index) =>
      isKnown(topic, index) ? 'OPERATION_NOT_ATTEMPTED' : 'UNKNOWN_TOPIC_OR_PARTITION'
  }
  const { shards } = services.transactions
  if (!join.isVerification) {
    const added = shards.submit<ErrorName>(transactionalId, (id, shard, nowMs) =>
      shard.addPartitions(id, join, nowMs),
    )
    const error = await replyOrFailure(added, failure => failure)
    return () => error
  }
  const verified = shards.submit<VerifyReply>(transactionalId, (id, shard) =>
    shard.verifyPartitions(id, join),
  )
  const reply = await replyOrFailure(verified, error => ({ error, isInTransaction: () => false }))
  return (topic, index) => {
    if (reply.error !== 'NONE') return reply.error
    return reply.isInTransaction(topic, index) ? 'NONE' : 'TRANSACTION_ABORTABLE'
  }
}

async function knownPartitions(
  services: Used,
  topics: readonly TopicPartitions[],
): Promise<(topic: string, partitionIndex: number) => boolean> {
  const { metadata, quorum } = services
  const isKnown = (topic: string, index: number) => metadata.partition(topic, index) !== undefined
  const areAllKnown = topics.every(({ topic, partitionIndexes }) =>
    partitionIndexes.every(each => isKnown(topic, each)),
  )
  // The topic may have been created a moment ago, through another broker.
  if (!areAllKnown) await quorum().catchUp()
  return isKnown
}
