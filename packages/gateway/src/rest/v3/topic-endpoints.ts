// /v3/.../topics: topics and their partitions.

import {
  createPartitions,
  createTopics,
  deleteTopics,
  listTopics,
  type PartitionInfo,
  type TopicInfo,
} from '@weir/client'
import { isArray, isObject, JsonNumber, type JsonValue } from '@weir/schemas'
import { type EndpointTable, type RestCall, textIn } from '../endpoint.ts'
import { flag, int, list, object, orNull, text } from '../json-schemas.ts'
import { notFound, RestError } from '../rest-error.ts'
import { LINK, link, listed, listSchema, resource, resourceSchema } from './resources.ts'

const TOPIC = resourceSchema({
  topic_name: text,
  is_internal: flag,
  replication_factor: int,
  partitions_count: int,
  partitions: LINK,
  configs: LINK,
})
const PARTITION = resourceSchema({
  topic_name: text,
  partition_id: int,
  'leader?': LINK,
  replicas: LINK,
})
const REPLICA = resourceSchema({
  topic_name: text,
  partition_id: int,
  broker_id: int,
  is_leader: flag,
  is_in_sync: flag,
  broker: LINK,
})
const CONFIGS = list(object({ name: text, 'value?': orNull(text) }), 100)
const NEW_TOPIC = object({
  topic_name: { type: 'string', minLength: 1, maxLength: 249 },
  'partitions_count?': { type: 'integer', minimum: 1, maximum: 100_000 },
  'replication_factor?': { type: 'integer', minimum: 1, maximum: 32_767 },
  'configs?': CONFIGS,
  'validate_only?': flag,
})

function topicPath(name: string): string {
  return `/topics/${encodeURIComponent(name)}`
}

function topicResource(call: RestCall, { name, isInternal, partitions }: TopicInfo) {
  const path = topicPath(name)
  const members = {
    topic_name: name,
    is_internal: isInternal,
    replication_factor: partitions[0]?.replicas.length ?? 0,
    partitions_count: partitions.length,
    partitions: link(call, `${path}/partitions`),
    configs: link(call, `${path}/configs`),
  }
  return resource(call, { kind: 'KafkaTopic', path, members })
}

function partitionResource(call: RestCall, topic: string, partition: PartitionInfo) {
  const { partitionIndex, leaderId } = partition
  const path = `${topicPath(topic)}/partitions/${partitionIndex}`
  const members = {
    topic_name: topic,
    partition_id: partitionIndex,
    ...(leaderId < 0 ? {} : { leader: link(call, `${path}/replicas/${leaderId}`) }),
    replicas: link(call, `${path}/replicas`),
  }
  return resource(call, { kind: 'KafkaPartition', path, members })
}

function replicaResources(call: RestCall, topic: string, partition: PartitionInfo) {
  const { partitionIndex, leaderId, replicas, isr } = partition
  return replicas.map(brokerId =>
    resource(call, {
      kind: 'KafkaReplica',
      path: `${topicPath(topic)}/partitions/${partitionIndex}/replicas/${brokerId}`,
      members: {
        topic_name: topic,
        partition_id: partitionIndex,
        broker_id: brokerId,
        is_leader: brokerId === leaderId,
        is_in_sync: isr.includes(brokerId),
        broker: link(call, `/brokers/${brokerId}`),
      },
    }),
  )
}

/** As it is now, not from the cache. */
async function topicOf({ user, path }: RestCall): Promise<TopicInfo> {
  const name = path('topic_name')
  user.cluster.forgetTopic(name)
  return await user.cluster.topic(name)
}

async function partitionOf(call: RestCall): Promise<PartitionInfo> {
  const index = call.pathNumber('partition_id')
  const found = (await topicOf(call)).partitions[index]
  if (found !== undefined) return found
  throw notFound(`topic '${call.path('topic_name')}' has no partition ${index}`, 40402)
}

function numberIn(value: JsonValue | undefined): number {
  return value instanceof JsonNumber ? value.value : -1
}

async function createTopic(call: RestCall) {
  const { body, user } = call
  const name = textIn(body, 'topic_name') ?? ''
  const configs = new Map<string, string>()
  const given = body.get('configs')
  for (const each of isArray(given) ? given : []) {
    const value = isObject(each) ? textIn(each, 'value') : undefined
    if (isObject(each) && value !== undefined) configs.set(textIn(each, 'name') ?? '', value)
  }
  const partitionCount = numberIn(body.get('partitions_count'))
  const replicationFactor = numberIn(body.get('replication_factor'))
  const topic = { name, partitionCount, replicationFactor, configs }
  const validateOnly = body.get('validate_only') === true
  const [created] = await createTopics(user.cluster, [topic], { validateOnly })
  if (created === undefined) throw new RestError(503, 50003, 'no response about the new topic')
  if (created.error !== null) throw created.error
  const partition = { leaderId: -1, leaderEpoch: -1, isr: [], offlineReplicas: [] }
  const replicas = Array.from({ length: created.replicationFactor }, (_, index) => index)
  const partitions = Array.from({ length: created.partitionCount }, (_, partitionIndex) => {
    return { ...partition, partitionIndex, replicas }
  })
  return topicResource(call, { name, topicId: created.topicId, isInternal: false, partitions })
}

export const TOPIC_ENDPOINTS: EndpointTable = {
  'GET /v3/clusters/{cluster_id}/topics': {
    summary: 'The topics that the user is authorized to describe',
    status: 200,
    response: listSchema(TOPIC),
    async handle(call) {
      const topics = await listTopics(call.user.cluster)
      return listed(
        call,
        'KafkaTopicList',
        topics.map(topic => topicResource(call, topic)),
      )
    },
  },
  'POST /v3/clusters/{cluster_id}/topics': {
    summary: 'Create a topic, or only validate the request with validate_only',
    body: { schema: NEW_TOPIC, example: { topic_name: 'orders', partitions_count: 3 } },
    status: 201,
    response: TOPIC,
    handle: createTopic,
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}': {
    summary: 'A topic',
    status: 200,
    response: TOPIC,
    handle: async call => topicResource(call, await topicOf(call)),
  },
  'PATCH /v3/clusters/{cluster_id}/topics/{topic_name}': {
    summary: 'Add partitions to a topic',
    body: {
      schema: object({ partitions_count: { type: 'integer', minimum: 1, maximum: 100_000 } }),
      example: { partitions_count: 6 },
    },
    status: 200,
    response: TOPIC,
    async handle(call) {
      const name = call.path('topic_name')
      const partitionCount = numberIn(call.body.get('partitions_count'))
      const [grown] = await createPartitions(call.user.cluster, [{ name, partitionCount }])
      if (grown?.error) throw grown.error
      return topicResource(call, await topicOf(call))
    },
  },
  'DELETE /v3/clusters/{cluster_id}/topics/{topic_name}': {
    summary: 'Delete a topic with all its records',
    status: 204,
    async handle(call) {
      const [deleted] = await deleteTopics(call.user.cluster, [call.path('topic_name')])
      if (deleted?.error) throw deleted.error
      return undefined
    },
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/partitions': {
    summary: 'The partitions of a topic',
    status: 200,
    response: listSchema(PARTITION),
    async handle(call) {
      const { name, partitions } = await topicOf(call)
      const data = partitions.map(partition => partitionResource(call, name, partition))
      return listed(call, 'KafkaPartitionList', data)
    },
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}': {
    summary: 'A partition',
    status: 200,
    response: PARTITION,
    handle: async call => partitionResource(call, call.path('topic_name'), await partitionOf(call)),
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/replicas': {
    summary: 'The replicas of a partition',
    status: 200,
    response: listSchema(REPLICA),
    async handle(call) {
      const replicas = replicaResources(call, call.path('topic_name'), await partitionOf(call))
      return listed(call, 'KafkaReplicaList', replicas)
    },
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/replicas/{broker_id}':
    {
      summary: 'The replica of a partition on a broker',
      status: 200,
      response: REPLICA,
      async handle(call) {
        const id = call.pathNumber('broker_id')
        const partition = await partitionOf(call)
        const index = partition.replicas.indexOf(id)
        if (index < 0) throw notFound(`the partition has no replica on broker ${id}`)
        return replicaResources(call, call.path('topic_name'), partition)[index]
      },
    },
}
