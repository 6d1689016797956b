// Queues: what a share group has in each partition, from the brokers that lead them. Only Weir knows.
import {
  type Decoded,
  describeQueueApi,
  errorName,
  KafkaError,
  produceApi,
  purgeQueueApi,
} from '@weir/protocol'
import type { Cluster } from '../cluster.ts'
import { errorOf } from '../errors.ts'
import { type LedPartition, type PartitionOutcome, sendToLeaders } from '../leaders.ts'
import type { TopicPartition } from '../topic-partition.ts'

type Answer = Decoded<typeof describeQueueApi.response>['partitions'][number]
export type QueuePartition = Omit<Answer, 'partitionIndex' | 'errorCode'>

export interface QueueQuestion {
  readonly nextCount?: number
  readonly tenantCount?: number
  readonly tenant?: string | null
  readonly offset?: number
}

const ACK_TIMEOUT_MS = 30_000

export async function describeQueue(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  question: QueueQuestion = {},
): Promise<PartitionOutcome<TopicPartition, QueuePartition>[]> {
  return await ofEachTopic(cluster, partitions, async (leaderId, topicId, partitionIndexes) => {
    const connection = await cluster.connectionToLeader(leaderId)
    const request = { nextCount: 0, tenantCount: 0, tenant: null, offset: -1, ...question }
    const asked = { ...request, groupId, topicId, partitionIndexes }
    return (await connection.requestAt(describeQueueApi, 0, asked)).partitions
  })
}

/** Gives up what waits in the partitions; the values are numbers of records. */
export async function purgeQueue(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  filter: { readonly tenant: string | null; readonly key: string | null },
): Promise<PartitionOutcome<TopicPartition, { readonly purged: number }>[]> {
  return await ofEachTopic(cluster, partitions, async (leaderId, topicId, partitionIndexes) => {
    const connection = await cluster.connectionToLeader(leaderId)
    const asked = { ...filter, groupId, topicId, partitionIndexes }
    return (await connection.requestAt(purgeQueueApi, 0, asked)).partitions
  })
}

interface Answered {
  readonly partitionIndex: number
  readonly errorCode: number
}

async function ofEachTopic<R extends Answered>(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  ask: (leaderId: number, topicId: string, partitionIndexes: number[]) => Promise<R[]>,
): Promise<PartitionOutcome<TopicPartition, R>[]> {
  return await sendToLeaders<TopicPartition, R>(cluster, partitions, async (leaderId, led) => {
    const byTopic = new Map<string, LedPartition<TopicPartition>[]>()
    for (const each of led) {
      const known = byTopic.get(each.topic.topicId)
      if (known === undefined) byTopic.set(each.topic.topicId, [each])
      else known.push(each)
    }
    const outcomes = [...byTopic].map(async ([topicId, ofTopic]) => {
      const indexes = ofTopic.map(({ request }) => request.partition)
      const answers = await ask(leaderId, topicId, indexes)
      return ofTopic.map(({ request }) => {
        const value = answers.find(each => each.partitionIndex === request.partition) ?? null
        const what = `queue in ${request.topic}-${request.partition}`
        return { request, value, error: errorOf(value?.errorCode ?? -1, what) }
      })
    })
    return (await Promise.all(outcomes)).flat()
  })
}

/**
 * Sends a batch that has the id and the sequence of a producer, until all replicas have it. Sent again, it is
 * recognised. Returns the base offset, or -1 if the broker does not say it. Throws KafkaError and ClientError.
 */
export async function sendBatch(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  records: Buffer,
): Promise<number> {
  return await cluster.retry(async () => {
    const { partitions } = await cluster.topic(topic)
    const leaderId = partitions[partition]?.leaderId ?? -1
    try {
      const connection = await cluster.connectionToLeader(leaderId)
      const partitionData = [{ index: partition, records }]
      const request = { acks: -1, timeoutMs: ACK_TIMEOUT_MS }
      const answer = await connection.request(
        produceApi,
        { ...request, topicData: [{ name: topic, partitionData }] },
        { maxVersion: LAST_NAMED_PRODUCE },
      )
      const response = answer.responses[0]?.partitionResponses[0]
      const code = response?.errorCode ?? -1
      if (code === 0) return response?.baseOffset ?? -1
      if (errorName(code) === 'DUPLICATE_SEQUENCE_NUMBER') return -1
      const text = response?.errorMessage ?? errorName(code)
      throw new KafkaError(errorName(code), `${topic}-${partition}: ${text}`)
    } catch (error) {
      // The leader may have changed, also if the connection failed.
      cluster.forgetTopic(topic)
      throw error
    }
  })
}

/** Later versions name topics by their ids. */
const LAST_NAMED_PRODUCE = 12
