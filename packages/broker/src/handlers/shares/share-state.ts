// InitializeShareGroupState, version 0; ReadShareGroupState, version 0; WriteShareGroupState, versions 0-1;
// DeleteShareGroupState, version 0; ReadShareGroupStateSummary, versions 0-1.
// Difference from Kafka in InitializeShareGroupState: Repeating an initialization changes nothing.
// Difference from Kafka in WriteShareGroupState: A write is merged into the stored state, so a
// delayed write cannot undo a later one.
// Difference from Kafka: None known.
//
// The share coordinator, as leaders of partitions on other brokers reach it.

import {
  type DeleteShareGroupStateRequest,
  type DeleteShareGroupStateResponseInit,
  errorCode,
  errorCodes,
  type InitializeShareGroupStateRequest,
  type InitializeShareGroupStateResponseInit,
  type ReadShareGroupStateRequest,
  type ReadShareGroupStateResponseInit,
  type ReadShareGroupStateSummaryRequest,
  type ReadShareGroupStateSummaryResponseInit,
  type WriteShareGroupStateRequest,
  type WriteShareGroupStateResponseInit,
} from '@weir/protocol'
import { type SharePartitionKey, sharePartitionText } from '@weir/shares'
import { coordinatorErrorOf } from '../../coordinator/shard-directory.ts'
import type { ShareStateRun } from '../../coordinator/share-state/share-state-coordinator.ts'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ShareServices } from '../services.ts'

interface AskedTopics<P> {
  readonly groupId: string
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly P[] }[]
}

/** Asks the shard of each partition; all at the same time. */
async function ofEach<P extends { readonly partition: number }, R>(
  services: ShareServices,
  { groupId, topics }: AskedTopics<P>,
  run: (partition: P & SharePartitionKey) => ShareStateRun,
  onFailure: (failure: { partition: number; errorCode: number; errorMessage: string }) => R,
): Promise<{ topicId: string; partitions: R[] }[]> {
  const { shards } = services.shares.stateCoordinator
  const ofTopics = topics.map(async ({ topicId, partitions }) => {
    const results = partitions.map(async each => {
      const asked = { ...each, groupId, topicId }
      try {
        const [result] = await shards.submit<R[]>(sharePartitionText(asked), run(asked))
        if (result !== undefined) return result
      } catch (error) {
        return onFailure(failureOf(each.partition, error))
      }
      return onFailure(failureOf(each.partition, null))
    })
    return { topicId, partitions: await Promise.all(results) }
  })
  return await Promise.all(ofTopics)
}

function failureOf(partition: number, error: unknown) {
  const name = error === null ? 'UNKNOWN_SERVER_ERROR' : coordinatorErrorOf(error)
  return { partition, errorCode: errorCode(name), errorMessage: errorCodes[name].message }
}

/** The answer of all these APIs to who is no node: the error of each partition. */
export function failShareState(
  { topics }: Pick<AskedTopics<{ readonly partition: number }>, 'topics'>,
  { errorCode, message: errorMessage }: KafkaFailure,
) {
  const nothing = { stateEpoch: 0, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 }
  const failed = { ...nothing, stateBatches: [], errorCode, errorMessage }
  return {
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, ...failed })),
    })),
  }
}

export async function handleInitializeShareGroupState(
  services: ShareServices,
  _context: RequestContext,
  request: InitializeShareGroupStateRequest,
): Promise<InitializeShareGroupStateResponseInit> {
  type Partition = InitializeShareGroupStateResponseInit['results'][number]['partitions'][number]
  const results = await ofEach<Asked<typeof request>, Partition>(
    services,
    request,
    asked => (requestId, shard, nowMs) => shard.initialize(requestId, [asked], nowMs),
    failure => failure,
  )
  return { results }
}

type Asked<R extends { readonly topics: readonly { readonly partitions: readonly unknown[] }[] }> =
  R['topics'][number]['partitions'][number] & { readonly partition: number }

export async function handleReadShareGroupState(
  services: ShareServices,
  _context: RequestContext,
  request: ReadShareGroupStateRequest,
): Promise<ReadShareGroupStateResponseInit> {
  type Partition = ReadShareGroupStateResponseInit['results'][number]['partitions'][number]
  const results = await ofEach<Asked<typeof request>, Partition>(
    services,
    request,
    asked => (requestId, shard) => shard.read(requestId, [asked]),
    failure => ({ ...failure, stateEpoch: 0, startOffset: -1, stateBatches: [] }),
  )
  return { results }
}

export async function handleWriteShareGroupState(
  services: ShareServices,
  _context: RequestContext,
  request: WriteShareGroupStateRequest,
): Promise<WriteShareGroupStateResponseInit> {
  type Partition = WriteShareGroupStateResponseInit['results'][number]['partitions'][number]
  const results = await ofEach<Asked<typeof request>, Partition>(
    services,
    request,
    asked => (requestId, shard, nowMs) => shard.write(requestId, [asked], nowMs),
    failure => failure,
  )
  return { results }
}

export async function handleDeleteShareGroupState(
  services: ShareServices,
  _context: RequestContext,
  request: DeleteShareGroupStateRequest,
): Promise<DeleteShareGroupStateResponseInit> {
  type Partition = DeleteShareGroupStateResponseInit['results'][number]['partitions'][number]
  const results = await ofEach<Asked<typeof request>, Partition>(
    services,
    request,
    asked => (requestId, shard) => shard.delete(requestId, [asked]),
    failure => failure,
  )
  return { results }
}

export async function handleReadShareGroupStateSummary(
  services: ShareServices,
  _context: RequestContext,
  request: ReadShareGroupStateSummaryRequest,
): Promise<ReadShareGroupStateSummaryResponseInit> {
  type Partition = ReadShareGroupStateSummaryResponseInit['results'][number]['partitions'][number]
  const results = await ofEach<Asked<typeof request>, Partition>(
    services,
    request,
    asked => (requestId, shard) => shard.summarize(requestId, [asked]),
    failure => ({
      ...failure,
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: -1,
      deliveryCompleteCount: -1,
    }),
  )
  return { results }
}
