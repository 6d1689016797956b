// Formats responses and records as lines of a scenario. For tests only.

import { subscribedTopics } from '../classic/subscription.ts'
import type { ConsumerRecord } from '../consumer/consumer-records.ts'
import type { OwnedPartitions, PartitionSet } from '../consumer/partitions.ts'
import type { GroupRecord } from '../records.ts'
import type { NamedPartitions, ShareGroupRecord } from '../shares/share-records.ts'
import type { StreamsHeartbeatReply } from '../streams/heartbeat-response.ts'
import { formatStreamsRecord, formatStreamsReply } from './streams.ts'
import { describeAssignment } from './subscriptions.ts'

type ErrorNames = (code: number) => string
type Fields = Readonly<Record<string, unknown>>

export function formatRecord(record: GroupRecord): string {
  switch (record.kind) {
    case 'offset-commit': {
      const { groupId, topic, partitionIndex, value } = record
      const where = `offset ${groupId} ${topic}-${partitionIndex}`
      if (value === null) return `${where} tombstone`
      const epoch = value.leaderEpoch === -1 ? '' : ` epoch=${value.leaderEpoch}`
      const metadata = value.metadata === '' ? '' : ` meta=${value.metadata}`
      const expiry = value.expireTimestampMs === null ? '' : ` expires=${value.expireTimestampMs}`
      return `${where} ${value.offset}${epoch}${metadata}${expiry}`
    }
    case 'group-metadata': {
      const { groupId, value } = record
      if (value === null) return `group ${groupId} tombstone`
      const { generationId, protocolName, leaderId } = value
      const members = value.members.map(({ memberId, groupInstanceId, assignment }) => {
        const instance = groupInstanceId === null ? '' : `@${groupInstanceId}`
        return `${memberId}${instance}:${formatBytes('assignment', assignment)}`
      })
      const head = `group ${groupId} gen=${generationId} protocol=${protocolName} leader=${leaderId}`
      return `${head} [${members.join(' ')}]`
    }
    case 'streams-metadata':
    case 'streams-topology':
    case 'streams-target-metadata':
    case 'streams-member':
    case 'streams-target':
    case 'streams-current':
      return formatStreamsRecord(record)
    case 'share-metadata':
    case 'share-target-metadata':
    case 'share-state-partitions':
    case 'share-member':
    case 'share-target':
    case 'share-current':
      return formatShareRecord(record)
    default:
      return formatConsumerRecord(record)
  }
}

function formatConsumerRecord(record: ConsumerRecord): string {
  const { groupId } = record
  const member = 'memberId' in record ? ` ${record.memberId}` : ''
  const head = `${record.kind} ${groupId}${member}`
  if (record.value === null) return `${head} tombstone`
  switch (record.kind) {
    case 'consumer-metadata':
      return `${head} epoch=${record.value.epoch}`
    case 'consumer-target-metadata':
      return `${head} epoch=${record.value.epoch}`
    case 'consumer-member': {
      const { instanceId, subscribedTopicNames: names, subscribedTopicRegex } = record.value
      const instance = instanceId === null ? '' : ` instance=${instanceId}`
      const regex = subscribedTopicRegex === null ? '' : ` regex=${subscribedTopicRegex}`
      const classic = record.value.classic === null ? '' : ' classic'
      return `${head}${instance} topics=${names.join()}${regex}${classic}`
    }
    case 'consumer-target':
      return `${head} [${formatPartitions(record.value)}]`
    case 'consumer-current': {
      const { memberEpoch, previousMemberEpoch, state, assigned, revoking } = record.value
      const epochs = `epoch=${memberEpoch} previous=${previousMemberEpoch}`
      const rest = revoking.size === 0 ? '' : ` revoking=[${formatPartitions(revoking)}]`
      return `${head} ${epochs} ${state} [${formatPartitions(assigned)}]${rest}`
    }
    case 'consumer-regex':
      return `${record.kind} ${groupId} ${record.regex} topics=${[...record.value.topics].join()}`
  }
}

function formatShareRecord(record: ShareGroupRecord): string {
  const member = 'memberId' in record ? ` ${record.memberId}` : ''
  const head = `${record.kind} ${record.groupId}${member}`
  if (record.value === null) return `${head} tombstone`
  switch (record.kind) {
    case 'share-metadata':
    case 'share-target-metadata':
      return `${head} epoch=${record.value.epoch}`
    case 'share-state-partitions': {
      const { initializing, initialized } = record.value
      return `${head} initializing=[${formatNamed(initializing)}] initialized=[${formatNamed(initialized)}]`
    }
    case 'share-member':
      return `${head} topics=${record.value.subscribedTopicNames.join()}`
    case 'share-target':
      return `${head} [${formatPartitions(record.value)}]`
    case 'share-current': {
      const { memberEpoch, previousMemberEpoch, assigned } = record.value
      return `${head} epoch=${memberEpoch} previous=${previousMemberEpoch} [${formatPartitions(assigned)}]`
    }
  }
}

function formatNamed(partitions: NamedPartitions): string {
  return [...partitions.values()]
    .map(({ name, partitions: indexes }) => `${name}:${[...indexes].sort().join('+')}`)
    .join(' ')
}

function formatPartitions(partitions: PartitionSet | OwnedPartitions): string {
  return [...partitions]
    .map(([topicId, indexes]) => `${topicName(topicId)}:${[...indexes.keys()].sort().join('+')}`)
    .join(' ')
}

export function formatResponse(api: string, response: unknown, name: ErrorNames): string {
  if (api === 'StreamsGroupHeartbeat') {
    return formatStreamsReply(response as StreamsHeartbeatReply, name)
  }
  if (Array.isArray(response)) {
    return response.map((each: Fields) => formatEntry(api, each, name)).join('; ') || 'nothing'
  }
  return response === null ? 'done' : formatEntry(api, response as Fields, name)
}

function formatEntry(api: string, entry: Fields, name: ErrorNames): string {
  const parts: string[] = []
  for (const [key, value] of Object.entries(entry)) {
    const text = formatField(api, key, value, name)
    if (text !== null) parts.push(text)
  }
  return parts.join(' ')
}

const HIDDEN: ReadonlySet<string> = new Set([
  'throttleTimeMs',
  'authorizedOperations',
  'clientHost',
  'topicId',
])

function formatField(api: string, key: string, value: unknown, name: ErrorNames): string | null {
  if (HIDDEN.has(key)) return null
  if (key === 'errorCode') return name(value as number)
  if (Buffer.isBuffer(value)) {
    return `${key}=${formatBytes(key, value)}`
  }
  if (Array.isArray(value)) {
    const texts = value.map(each =>
      typeof each === 'object' ? formatEntry(api, each as Fields, name) : String(each),
    )
    return `${key}=[${texts.join(' | ')}]`
  }
  const isAssignment = key === 'assignment' || key === 'targetAssignment'
  if (isAssignment && !api.startsWith('Streams')) {
    return `${key}=${formatWirePartitions(value as WireAssignment | null)}`
  }
  if (typeof value === 'object' && value !== null) {
    return `${key}={${formatEntry(api, value as Fields, name)}}`
  }
  return `${key}=${String(value)}`
}

/** Decodes embedded data of clients if possible. */
function formatBytes(key: string, value: Buffer): string {
  if (key === 'metadata' || key === 'memberMetadata') {
    return subscribedTopics(value)?.join('+') ?? value.toString()
  }
  return describeAssignment(value) ?? value.toString()
}

interface WireAssignment {
  readonly topicPartitions: readonly { readonly topicId: string; readonly partitions: number[] }[]
}

function formatWirePartitions(assignment: WireAssignment | null): string {
  if (assignment === null) return 'unchanged'
  const topics = assignment.topicPartitions.map(
    ({ topicId, partitions }) => `${topicName(topicId)}:${partitions.join('+')}`,
  )
  return `[${topics.join(' ')}]`
}

/** Topic ids in scenarios are padded names. */
function topicName(topicId: string): string {
  return topicId.replace(/_*A$/, '')
}
