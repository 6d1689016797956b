// GET topics/T: its partitions with their copies and causes, its settings, and what the user may do to it.

import { topicEntries } from '@weir/broker/inspect'
import { isInternalTopic, type TopicImage } from '@weir/controller'
import type { HttpResponse } from '@weir/core'
import { type ApiCall, json, missingRight } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { topicOf } from '../call/input.ts'
import type { PartitionPart, Topic } from '../types.ts'
import { causeOf, healthOf, minInsyncOf } from './partition-health.ts'
import type { Rates } from './rates.ts'
import { addParts, topicPart } from './topic-parts.ts'

interface TopicDetails {
  readonly partitions: Record<number, PartitionPart>
  readonly sums: ReturnType<typeof addParts>
}

export async function describeTopic(call: ApiCall, rates: Rates): Promise<HttpResponse> {
  const topic = topicOf(call)
  const { services } = call
  const { name } = topic
  const { parts, silent } = await gather(call, () => detailsHere(call, rates, topic))
  if (call.isFromPeer) return json(parts[0])
  const minInsync = minInsyncOf(services, topic)
  return json<Topic>({
    name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(name),
    ...addParts(parts.map(({ sums }) => sums)),
    partitions: topic.partitions.map(partition => {
      const { partitionIndex: index, leader, replicas, isr } = partition
      const part = parts.find(each => each.partitions[index] !== undefined)?.partitions[index]
      const health = healthOf(partition, minInsync)
      return { index, leader, replicas, isr, health, cause: causeOf(services, partition), ...part }
    }),
    settings: call.sees('DESCRIBE_CONFIGS', 'TOPIC', name) ? settingsOf(call, name) : null,
    lacks: {
      write: isInternalTopic(name)
        ? 'only the broker writes to internal topics'
        : call.lack('WRITE', 'TOPIC', name),
      read: call.sees('READ', 'TOPIC', name) ? null : missingRight('READ', 'TOPIC', name),
      alter: call.lack('ALTER', 'TOPIC', name),
      alterConfigs: call.lack('ALTER_CONFIGS', 'TOPIC', name),
      delete: call.lack('DELETE', 'TOPIC', name),
    },
    silent,
  })
}

async function detailsHere(
  { services }: ApiCall,
  rates: Rates,
  topic: TopicImage,
): Promise<TopicDetails> {
  const partitions: Record<number, PartitionPart> = {}
  for (const { partitionIndex } of topic.partitions) {
    const partition = services.replicaManager.getPartition(topic.name, partitionIndex)
    if (partition?.isLeader !== true) continue
    const { log } = partition
    partitions[partitionIndex] = {
      start: String(log.logStartOffset),
      end: String(await partition.consumerEndOffset()),
      bytes: log.sizeInBytes,
      oldestMs: log.firstTimestamp,
    }
  }
  return { partitions, sums: topicPart(services, rates, topic) }
}

function settingsOf({ services }: ApiCall, topic: string) {
  return topicEntries(services, topic).map(entry => ({
    name: entry.name,
    value: entry.value,
    isDefault: entry.source !== 'dynamic-topic',
    doc: entry.documentation,
  }))
}
