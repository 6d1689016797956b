// CreateTopics, versions 2-7.
// v5 tells the partitions, replicas and settings of the new topic; v6 knows throttling errors; v7 tells
// the topic id.
// Differences from Kafka: None known. The controller creates a large request's topics one after
// another, and does other work in between. As in Kafka, a client that retries after a controller
// failover may find that some of them exist.

import type { CreatedTopic } from '@weir/controller'
import { ZERO_UUID } from '@weir/core'
import {
  type CreateTopicsRequest,
  type CreateTopicsResponseInit,
  type ErrorName,
  errorCode,
  errorText,
} from '@weir/protocol'
import { divide } from '../../access/divide.ts'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ControlServices } from '../services.ts'
import { sourceCode, topicEntries } from './config-description.ts'
import { MutationQuota } from './mutation-quota.ts'
import { mayCreateTopic } from './topic-access.ts'

type Result = CreateTopicsResponseInit['topics'][number]
type RequestTopic = CreateTopicsRequest['topics'][number]

/** Partitions that are created by one decision, unless they are of one topic: some 5 ms on every node. */
const PARTITIONS_PER_DECISION = 500
/** More than a request may create is refused as a whole, by the controller. */
const MAX_PARTITIONS = 10_000
/** First version whose answer describes the topic. */
const DESCRIBES_VERSION = 5
const STRICT_QUOTA_VERSION = 6

export async function handleCreateTopics(
  services: ControlServices,
  context: RequestContext,
  request: CreateTopicsRequest,
): Promise<CreateTopicsResponseInit> {
  const results: CreatedTopic[] = []
  const [asked, refused] = divide(request.topics, ({ name }) =>
    mayCreateTopic(services, context, name),
  )
  const quota = new MutationQuota(services, context, STRICT_QUOTA_VERSION)
  const [counted, throttled] = divide(
    asked,
    topic => request.validateOnly || quota.take(partitionsOf(topic)),
  )
  for (const part of inParts(counted)) {
    const topics = part.map(topic => ({
      name: topic.name,
      partitionCount: topic.numPartitions,
      replicationFactor: topic.replicationFactor,
      assignments: topic.assignments,
      configs: topic.configs,
    }))
    const created = await services.controller.submit(active =>
      active.topics.createTopics(topics, request.validateOnly),
    )
    results.push(...created)
  }
  const wanted = new Map(asked.map(topic => [topic.name, topic]))
  const topics = results.map(({ name, error, message, ...created }): Result => {
    if (error !== 'NONE') {
      const errorMessage = message ?? errorText(error)
      return { name, topicId: ZERO_UUID, errorCode: errorCode(error), errorMessage, configs: [] }
    }
    const topic = wanted.get(name)
    const isDescribed = context.apiVersion >= DESCRIBES_VERSION && topic !== undefined
    if (isDescribed && !services.authorizer.sees(context, 'DESCRIBE_CONFIGS', 'TOPIC', name)) {
      const topicConfigErrorCode = errorCode('TOPIC_AUTHORIZATION_FAILED')
      const { topicId } = created
      return {
        name,
        topicId,
        errorCode: 0,
        errorMessage: null,
        topicConfigErrorCode,
        configs: null,
      }
    }
    return {
      name,
      topicId: created.topicId,
      errorCode: 0,
      errorMessage: null,
      numPartitions: created.partitionCount,
      replicationFactor: created.replicationFactor,
      configs: isDescribed ? describe(services, topic) : [],
    }
  })
  return {
    throttleTimeMs: quota.throttleTimeMs,
    topics: [
      ...topics,
      ...refusedTopics(refused, 'TOPIC_AUTHORIZATION_FAILED'),
      ...refusedTopics(throttled, 'THROTTLING_QUOTA_EXCEEDED'),
    ],
  }
}

function refusedTopics(topics: readonly RequestTopic[], error: ErrorName): Result[] {
  return topics.map(({ name }) => ({
    name,
    errorCode: errorCode(error),
    errorMessage: errorText(error),
    configs: [],
  }))
}

/** Splits a large request into decisions. The controller gets it whole if it has to refuse it as a whole. */
function inParts(topics: readonly RequestTopic[]): (readonly RequestTopic[])[] {
  const total = topics.reduce((sum, topic) => sum + partitionsOf(topic), 0)
  const hasTwins = new Set(topics.map(topic => topic.name)).size < topics.length
  if (total <= PARTITIONS_PER_DECISION || total > MAX_PARTITIONS || hasTwins) return [topics]
  const parts: RequestTopic[][] = []
  let room = 0
  for (const topic of topics) {
    const last = parts[parts.length - 1]
    const count = partitionsOf(topic)
    if (last === undefined || count > room) {
      parts.push([topic])
      room = PARTITIONS_PER_DECISION - count
    } else {
      last.push(topic)
      room -= count
    }
  }
  return parts
}

function partitionsOf(topic: RequestTopic): number {
  return Math.max(1, topic.numPartitions, topic.assignments.length)
}

export function failCreateTopics(
  request: CreateTopicsRequest,
  error: KafkaFailure,
): CreateTopicsResponseInit {
  return {
    topics: request.topics.map(({ name }) => ({
      name,
      errorCode: error.errorCode,
      errorMessage: error.message,
      configs: [],
    })),
  }
}

function describe(services: ControlServices, topic: RequestTopic): NonNullable<Result['configs']> {
  const overrides = new Map<string, string>()
  for (const { name, value } of topic.configs) if (value !== null) overrides.set(name, value)
  return topicEntries(services, topic.name, overrides).map(entry => ({
    name: entry.name,
    value: entry.value,
    readOnly: entry.isReadOnly,
    configSource: sourceCode(entry.source),
    isSensitive: entry.isSensitive,
  }))
}
