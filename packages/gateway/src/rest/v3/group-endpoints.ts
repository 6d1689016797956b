// /v3/.../consumer-groups: groups, their members and their lag.

import {
  type DescribedGroup,
  describeGroup,
  groupLag,
  listGroups,
  type PartitionLag,
  type TopicPartition,
} from '@weir/client'
import type { EndpointTable, RestCall } from '../endpoint.ts'
import { flag, int, long, orNull, text } from '../json-schemas.ts'
import { notFound, RestError } from '../rest-error.ts'
import { LINK, link, listed, listSchema, resource, resourceSchema } from './resources.ts'

const GROUP = resourceSchema({
  consumer_group_id: text,
  is_simple: flag,
  partition_assignor: text,
  state: text,
  coordinator: LINK,
  consumers: LINK,
  lag_summary: LINK,
})
const CONSUMER = resourceSchema({
  consumer_group_id: text,
  consumer_id: text,
  instance_id: orNull(text),
  client_id: text,
})
const LAG = resourceSchema({
  consumer_group_id: text,
  topic_name: text,
  partition_id: int,
  current_offset: long,
  log_end_offset: long,
  lag: long,
  consumer_id: text,
  instance_id: orNull(text),
  client_id: text,
})
const LAG_SUMMARY = resourceSchema({
  consumer_group_id: text,
  max_lag_consumer_id: text,
  max_lag_instance_id: orNull(text),
  max_lag_client_id: text,
  max_lag_topic_name: text,
  max_lag_partition_id: int,
  max_lag: long,
  total_lag: long,
})
/** Groups that are described at one time for a list. */
const PARALLEL = 16
const NAMED_GAPS = 20

function groupPath(groupId: string): string {
  return `/consumer-groups/${encodeURIComponent(groupId)}`
}

async function groupOf({ user, path }: RestCall): Promise<DescribedGroup> {
  const groupId = path('consumer_group_id')
  const group = await describeGroup(user.cluster, groupId)
  if (group.error !== null) throw group.error
  if (group.state === 'Dead') throw notFound(`there is no consumer group '${groupId}'`)
  return group
}

function groupResource(call: RestCall, group: DescribedGroup) {
  const { groupId, state, protocol, protocolType, coordinatorId } = group
  const path = groupPath(groupId)
  const members = {
    consumer_group_id: groupId,
    is_simple: protocolType === '',
    partition_assignor: protocol,
    state: state.replace(/([a-z])([A-Z])/g, '$1_$2').toUpperCase(),
    coordinator: link(call, `/brokers/${coordinatorId}`),
    consumers: link(call, `${path}/consumers`),
    lag_summary: link(call, `${path}/lag-summary`),
  }
  return resource(call, { kind: 'KafkaConsumerGroup', path, members })
}

async function allGroups(call: RestCall): Promise<DescribedGroup[]> {
  const { cluster } = call.user
  const found = (await listGroups(cluster)).filter(({ type }) => type !== 'share')
  const groups: DescribedGroup[] = []
  for (let at = 0; at < found.length; at += PARALLEL) {
    const some = found.slice(at, at + PARALLEL)
    groups.push(...(await Promise.all(some.map(({ groupId }) => describeGroup(cluster, groupId)))))
  }
  return groups.filter(({ error }) => error === null)
}

interface Lag {
  readonly topic_name: string
  readonly partition_id: number
  readonly current_offset: number
  readonly log_end_offset: number
  readonly lag: number
  readonly consumer_id: string
  readonly instance_id: string | null
  readonly client_id: string
}

async function lagsOf(
  call: RestCall,
  isWanted: (partition: TopicPartition) => boolean = () => true,
): Promise<Lag[]> {
  return knownLags((await groupLag(call.user.cluster, await groupOf(call))).filter(isWanted))
}

/**
 * The lag in each partition with a committed offset. Throws RestError 503 if one of them is unknown: Confluent's
 * format has only numbers, and any number would be wrong.
 */
export function knownLags(partitions: readonly PartitionLag[]): Lag[] {
  const lags: Lag[] = []
  const gaps: string[] = []
  for (const each of partitions) {
    const { topic, partition, committed, endOffset, lag, gap, member } = each
    if (committed === null) continue
    if (endOffset === null || lag === null) {
      gaps.push(`${topic}-${partition} (${gap})`)
      continue
    }
    lags.push({
      topic_name: topic,
      partition_id: partition,
      current_offset: committed,
      log_end_offset: endOffset,
      lag,
      consumer_id: member?.memberId ?? '',
      instance_id: member?.groupInstanceId ?? null,
      client_id: member?.clientId ?? '',
    })
  }
  if (gaps.length === 0) return lags
  const more = gaps.length > NAMED_GAPS ? ` and ${gaps.length - NAMED_GAPS} more partitions` : ''
  const known = lags.reduce((sum, { lag }) => sum + lag, 0)
  const rest = lags.length === 0 ? '' : `; the total lag is at least ${known}`
  const named = gaps.slice(0, NAMED_GAPS).join(', ')
  throw new RestError(503, 50003, `the lag is unknown in ${named}${more}${rest}`)
}

function lagResource(call: RestCall, lag: Lag) {
  const groupId = call.path('consumer_group_id')
  const topic = encodeURIComponent(lag.topic_name)
  const path = `${groupPath(groupId)}/lags/${topic}/partitions/${lag.partition_id}`
  const members = { consumer_group_id: groupId, ...lag }
  return resource(call, { kind: 'KafkaConsumerLag', path, members })
}

async function lagSummary(call: RestCall) {
  const groupId = call.path('consumer_group_id')
  const lags = await lagsOf(call)
  const [first, ...others] = lags
  if (first === undefined) throw notFound(`group '${groupId}' has committed no offsets`)
  const largest = others.reduce((most, lag) => (lag.lag > most.lag ? lag : most), first)
  return resource(call, {
    kind: 'KafkaConsumerGroupLagSummary',
    path: `${groupPath(groupId)}/lag-summary`,
    members: {
      consumer_group_id: groupId,
      max_lag_consumer_id: largest.consumer_id,
      max_lag_instance_id: largest.instance_id,
      max_lag_client_id: largest.client_id,
      max_lag_topic_name: largest.topic_name,
      max_lag_partition_id: largest.partition_id,
      max_lag: largest.lag,
      total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
    },
  })
}

const BASE = '/v3/clusters/{cluster_id}/consumer-groups'

export const GROUP_ENDPOINTS: EndpointTable = {
  [`GET ${BASE}`]: {
    summary: 'The consumer groups that the user is authorized to describe',
    status: 200,
    response: listSchema(GROUP),
    async handle(call) {
      const groups = await allGroups(call)
      return listed(
        call,
        'KafkaConsumerGroupList',
        groups.map(group => groupResource(call, group)),
      )
    },
  },
  [`GET ${BASE}/{consumer_group_id}`]: {
    summary: 'A consumer group',
    status: 200,
    response: GROUP,
    handle: async call => groupResource(call, await groupOf(call)),
  },
  [`GET ${BASE}/{consumer_group_id}/consumers`]: {
    summary: 'The members of a consumer group',
    status: 200,
    response: listSchema(CONSUMER),
    async handle(call) {
      const { groupId, members } = await groupOf(call)
      const consumers = members.map(({ memberId, groupInstanceId, clientId }) =>
        resource(call, {
          kind: 'KafkaConsumer',
          path: `${groupPath(groupId)}/consumers/${encodeURIComponent(memberId)}`,
          members: {
            consumer_group_id: groupId,
            consumer_id: memberId,
            instance_id: groupInstanceId,
            client_id: clientId,
          },
        }),
      )
      return listed(call, 'KafkaConsumerList', consumers)
    },
  },
  [`GET ${BASE}/{consumer_group_id}/lags`]: {
    summary: 'The lag of a consumer group in each partition',
    status: 200,
    response: listSchema(LAG),
    handle: async call =>
      listed(
        call,
        'KafkaConsumerLagList',
        (await lagsOf(call)).map(lag => lagResource(call, lag)),
      ),
  },
  [`GET ${BASE}/{consumer_group_id}/lags/{topic_name}/partitions/{partition_id}`]: {
    summary: 'The lag of a consumer group in one partition',
    status: 200,
    response: LAG,
    async handle(call) {
      const topic = call.path('topic_name')
      const index = call.pathNumber('partition_id')
      const [found] = await lagsOf(call, each => each.topic === topic && each.partition === index)
      if (found === undefined) throw notFound(`the group has no offset for ${topic}-${index}`)
      return lagResource(call, found)
    },
  },
  [`GET ${BASE}/{consumer_group_id}/lag-summary`]: {
    summary: 'The total and maximum lag of a consumer group',
    status: 200,
    response: LAG_SUMMARY,
    handle: lagSummary,
  },
}
