// ListOffsets, versions 1-11: latest, earliest, largest timestamp (v7), earliest local (v8), latest
// tiered (v9) and earliest pending upload (v11), of which the last two are -1 without tiered storage.
// Difference from Kafka: The replica id in a request is ignored, and the request is served as a
// consumer's. Weir's followers do not use this API to find the log end offset.

import { DiskError } from '@weir/core'
import {
  type ErrorName,
  errorCode,
  type ListOffsetsRequest,
  type ListOffsetsResponseInit,
} from '@weir/protocol'
import type { Partition } from '../../partition/partition.ts'
import type { ReadView } from '../../partition/partition-types.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ControllerServices, NodeServices, RecordServices } from '../services.ts'
import { fromFreshMetadata } from '../topics/fresh-metadata.ts'
import { missingPartitionError } from './partition-lookup.ts'

type Used = NodeServices & RecordServices & ControllerServices

const LATEST = -1
const EARLIEST = -2
const MAX_TIMESTAMP = -3
const EARLIEST_LOCAL = -4
const LATEST_TIERED = -5
const EARLIEST_PENDING_UPLOAD = -6

/** The special timestamps with the first version that knows each. */
const SPECIAL_MIN_VERSIONS = new Map([
  [LATEST, 1],
  [EARLIEST, 1],
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL, 8],
  [LATEST_TIERED, 9],
  [EARLIEST_PENDING_UPLOAD, 11],
])

const LEADER_EPOCH_MIN_VERSION = 4
/** Before it a client does not know OFFSET_NOT_AVAILABLE. */
const OFFSET_NOT_AVAILABLE_MIN_VERSION = 5

type RequestPartition = ListOffsetsRequest['topics'][number]['partitions'][number]

interface Answer {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly timestamp: number
  readonly offset: number
  readonly leaderEpoch: number
}

export async function handleListOffsets(
  services: Used,
  context: RequestContext,
  request: ListOffsetsRequest,
): Promise<ListOffsetsResponseInit> {
  const view: ReadView = request.isolationLevel === 1 ? 'committed' : 'uncommitted'
  const topics: { name: string; partitions: Answer[] }[] = []
  const counts = countsOf(request)
  let isFresh = false
  for (const { name, partitions } of request.topics) {
    if (!services.authorizer.allows(context, 'DESCRIBE', 'TOPIC', name)) {
      const refusal = 'TOPIC_AUTHORIZATION_FAILED'
      const answers = partitions.map(asked => refused(asked.partitionIndex, refusal))
      topics.push({ name, partitions: answers })
      continue
    }
    const answers: Answer[] = []
    for (const asked of partitions) {
      const index = asked.partitionIndex
      const count = counts.get(`${name}-${index}`) ?? 0
      // As in Kafka, a partition that is asked for twice has one answer: that this is wrong.
      if (count === 0) continue
      if (count > 1) {
        answers.push(refused(index, 'INVALID_REQUEST'))
        counts.delete(`${name}-${index}`)
        continue
      }
      // A member of a group may hear of a new topic before its leader does, and librdkafka tells its
      // application that there is no such topic.
      if (!isFresh && services.metadata.topic(name)?.partitions[index] === undefined) {
        await fromFreshMetadata(services, () => null)
        isFresh = true
      }
      const partition = services.replicaManager.getPartition(name, index)
      if (partition === undefined) {
        const error = missingPartitionError(services, { name, topicId: '' }, index)
        answers.push(refused(index, error))
      } else {
        const found = await lookUp(services, partition, asked, {
          view,
          version: context.apiVersion,
        })
        // Older versions have no place for the epoch.
        answers.push(
          context.apiVersion < LEADER_EPOCH_MIN_VERSION ? { ...found, leaderEpoch: -1 } : found,
        )
      }
    }
    topics.push({ name, partitions: answers })
  }
  return { topics }
}

/** How often each partition is asked for. */
function countsOf(request: ListOffsetsRequest): Map<string, number> {
  const counts = new Map<string, number>()
  for (const { name, partitions } of request.topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`
      counts.set(key, (counts.get(key) ?? 0) + 1)
    }
  }
  return counts
}

interface Lookup {
  readonly view: ReadView
  readonly version: number
}

/** What the disk does not tell is told of that partition only. */
async function lookUp(
  { env }: Used,
  partition: Partition,
  asked: RequestPartition,
  lookup: Lookup,
): Promise<Answer> {
  try {
    return await answer(partition, asked, lookup)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    const { topic, partitionIndex } = partition
    env.log.error('could not look up an offset', { topic, partitionIndex, error })
    return refused(partitionIndex, 'KAFKA_STORAGE_ERROR')
  }
}

async function answer(
  partition: Partition,
  asked: RequestPartition,
  { view, version }: Lookup,
): Promise<Answer> {
  const index = asked.partitionIndex
  const { timestamp } = asked
  if (timestamp < 0 && version < (SPECIAL_MIN_VERSIONS.get(timestamp) ?? Infinity)) {
    return refused(index, 'UNSUPPORTED_VERSION')
  }
  const refusal = partition.checkLeader(asked.currentLeaderEpoch)
  if (refusal !== null) return refused(index, refusal)
  if (!partition.knowsEndOffset && timestamp !== EARLIEST && timestamp !== EARLIEST_LOCAL) {
    const isKnown = version >= OFFSET_NOT_AVAILABLE_MIN_VERSION
    return refused(index, isKnown ? 'OFFSET_NOT_AVAILABLE' : 'LEADER_NOT_AVAILABLE')
  }
  const { log } = partition
  switch (timestamp) {
    case LATEST:
      return found(index, await partition.consumerEndOffset(view), -1, log.latestEpoch)
    case EARLIEST:
    case EARLIEST_LOCAL:
      return found(index, log.logStartOffset, -1, log.epochForOffset(log.logStartOffset))
    case LATEST_TIERED:
    case EARLIEST_PENDING_UPLOAD:
      return found(index, -1, -1, -1)
    default: {
      const hit =
        timestamp === MAX_TIMESTAMP
          ? await log.offsetOfMaxTimestamp()
          : await log.offsetForTimestamp(timestamp)
      if (hit === null || hit.offset >= partition.endOffsetOf(view)) return found(index, -1, -1, -1)
      return found(index, hit.offset, hit.timestamp, hit.leaderEpoch)
    }
  }
}

function found(
  partitionIndex: number,
  offset: number,
  timestamp: number,
  leaderEpoch: number,
): Answer {
  return { partitionIndex, errorCode: 0, offset, timestamp, leaderEpoch }
}

function refused(partitionIndex: number, error: ErrorName): Answer {
  return { ...found(partitionIndex, -1, -1, -1), errorCode: errorCode(error) }
}
