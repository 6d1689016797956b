// Metadata, versions 0-13.
// v1 null = all topics; v4 the client may forbid creation; v8 authorized operations; v10 topic ids;
// v12 topics by id; v13 a top-level error, which nothing sets yet.
// Difference from Kafka: Topics are sorted by name. An auto-created topic appears in the same
// response, unless a topic of that name was deleted moments ago.

import { isInternalTopic, type TopicImage } from '@weir/controller'
import { ZERO_UUID } from '@weir/core'
import {
  type ErrorName,
  errorCode,
  KafkaError,
  type MetadataRequest,
  type MetadataResponseInit,
} from '@weir/protocol'
import type { HandlerResult, RequestContext } from '../../server/request-context.ts'
import { OPERATIONS_NOT_ASKED } from '../cluster/authorized-operations.ts'
import type { BrokerViews, ControllerServices, NodeServices, TopicServices } from '../services.ts'
import { fromFreshMetadata } from './fresh-metadata.ts'
import { mayCreateTopic } from './topic-access.ts'
import { describePartition, missingTopicError } from './topic-description.ts'

type Used = NodeServices & ControllerServices & TopicServices & BrokerViews

type TopicEntry = MetadataResponseInit['topics'][number]

/** Afterwards the client has to ask again. */
const CREATION_WAIT_MS = 1_000
/** First version in which topics may be asked for by id. */
const BY_ID_VERSION = 12
const LISTENER_NOT_FOUND_VERSION = 6

export function handleMetadata(
  services: Used,
  context: RequestContext,
  request: MetadataRequest,
): HandlerResult<MetadataResponseInit> {
  const created: string[] = []
  const describe = () => describeTopics(services, context, request, created)
  if (isCovered(services, context, request)) return describe()
  const first = fromFreshMetadata(services, describe)
  const finish = (answer: MetadataResponseInit) =>
    created.length === 0 ? answer : withCreated(services, created, answer, describe)
  return first instanceof Promise ? first.then(finish) : finish(first)
}

/**
 * Creates topics on first use. A client that is told of them at once need not ask again, and members of a group
 * that read a new topic get its partitions.
 */
async function withCreated(
  services: Used,
  names: string[],
  before: MetadataResponseInit,
  describe: () => MetadataResponseInit,
): Promise<MetadataResponseInit> {
  const { autoTopics, env } = services
  const wasDeleted = names.some(name => autoTopics.wasJustDeleted(name))
  const creation = create(services, [...names])
  if (wasDeleted) return before
  await Promise.race([creation, env.clock.sleep(CREATION_WAIT_MS)])
  return describe()
}

function isForAll({ apiVersion }: RequestContext, { topics }: MetadataRequest): boolean {
  return topics === null || (apiVersion === 0 && topics.length === 0)
}

/** Named topics that this node knows: what else may have changed clients learn by their next requests. */
function isCovered(
  { authorizer, metadata }: Used,
  context: RequestContext,
  request: MetadataRequest,
): boolean {
  if (isForAll(context, request)) return false
  // What the client may not see is refused at once: time must not tell whether it exists.
  const isKnown = (name: string) =>
    metadata.topic(name) !== undefined || !authorizer.sees(context, 'DESCRIBE', 'TOPIC', name)
  return (request.topics ?? []).every(
    ({ name, topicId }) =>
      (name !== null && isKnown(name)) || metadata.topicById(topicId) !== undefined,
  )
}

/** Adds to `created` what does not exist and shall. */
function describeTopics(
  services: Used,
  context: RequestContext,
  request: MetadataRequest,
  created: string[],
): MetadataResponseInit {
  const { authorizer, metadata } = services
  if (isForAll(context, request)) {
    const topics = [...metadata.topics]
      .filter(({ name }) => authorizer.sees(context, 'DESCRIBE', 'TOPIC', name))
      .map(topic => describeTopic(services, context, request, topic))
    return respond(services, context, request, topics)
  }
  // Each once, however often it is named: a topic may have thousands of partitions.
  const names = new Set<string>()
  const ids = new Set<string>()
  const entries: TopicEntry[] = []
  for (const { name, topicId } of request.topics ?? []) {
    if (topicId !== ZERO_UUID && context.apiVersion >= BY_ID_VERSION) {
      if (ids.has(topicId)) continue
      ids.add(topicId)
      const topic = metadata.topicById(topicId)
      if (topic === undefined) entries.push(missing(null, topicId, 'UNKNOWN_TOPIC_ID'))
      else if (authorizer.allows(context, 'DESCRIBE', 'TOPIC', topic.name)) {
        entries.push(describeTopic(services, context, request, topic))
      } else entries.push(missing(null, topicId, 'TOPIC_AUTHORIZATION_FAILED'))
    } else if (name === null) {
      throw new KafkaError('INVALID_REQUEST', 'topic without a name and without an id')
    } else {
      names.add(name)
    }
  }
  const unknown: string[] = []
  for (const name of names) {
    if (!authorizer.allows(context, 'DESCRIBE', 'TOPIC', name)) {
      entries.push(missing(name, ZERO_UUID, 'TOPIC_AUTHORIZATION_FAILED'))
      continue
    }
    const topic = metadata.topic(name)
    if (topic !== undefined) entries.push(describeTopic(services, context, request, topic))
    else unknown.push(name)
  }
  const isCreating =
    request.allowAutoTopicCreation && services.settings.get('auto.create.topics.enable')
  for (const name of unknown) {
    const mayCreate = !isCreating || mayCreateTopic(services, context, name)
    const error = mayCreate ? missingTopicError(name) : 'TOPIC_AUTHORIZATION_FAILED'
    entries.push(missing(name, ZERO_UUID, error))
    if (isCreating && mayCreate) created.push(name)
  }
  return respond(services, context, request, entries)
}

/** A creation that fails is asked for again by the client's next request. */
async function create(services: Used, names: readonly string[]): Promise<void> {
  try {
    for (const [topic, error] of await services.autoTopics.create(names)) {
      services.env.log.debug('could not create a topic on demand', { topic, error })
    }
  } catch (error) {
    services.env.log.warn('could not create topics on demand', { names, error })
  }
}

/** The answer to a request that failed as a whole. */
export function failMetadata(
  request: MetadataRequest,
  error: { readonly errorCode: number },
): MetadataResponseInit {
  const topics = (request.topics ?? []).map(({ name, topicId }) => ({
    errorCode: error.errorCode,
    name: name ?? '',
    topicId,
    partitions: [],
  }))
  return { brokers: [], topics, errorCode: error.errorCode }
}

function respond(
  services: Used,
  context: RequestContext,
  request: MetadataRequest,
  topics: TopicEntry[],
): MetadataResponseInit {
  topics.sort(byName)
  return {
    brokers: services.liveBrokers(context).map(({ brokerId, host, port, rack }) => ({
      nodeId: brokerId,
      host,
      port,
      rack,
    })),
    clusterId: services.clusterId,
    controllerId: services.controllerId(context),
    topics,
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? services.authorizer.clusterOperationBits(context)
      : OPERATIONS_NOT_ASKED,
    errorCode: 0,
  }
}

function byName(a: TopicEntry, b: TopicEntry): number {
  const left = a.name ?? ''
  const right = b.name ?? ''
  return left < right ? -1 : left > right ? 1 : 0
}

function describeTopic(
  services: Used,
  context: RequestContext,
  request: MetadataRequest,
  topic: TopicImage,
): TopicEntry {
  // Older clients do not know LISTENER_NOT_FOUND.
  const name = context.apiVersion >= LISTENER_NOT_FOUND_VERSION ? context.listener.name : null
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map(partition => describePartition(services, partition, name)),
    topicAuthorizedOperations: request.includeTopicAuthorizedOperations
      ? services.authorizer.operationBits(context, 'TOPIC', topic.name)
      : OPERATIONS_NOT_ASKED,
  }
}

function missing(name: string | null, topicId: string, error: ErrorName): TopicEntry {
  return {
    errorCode: errorCode(error),
    name,
    topicId,
    isInternal: name !== null && isInternalTopic(name),
    partitions: [],
  }
}
