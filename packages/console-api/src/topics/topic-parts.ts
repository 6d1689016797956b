// What this node knows of the topics whose partitions it leads: sizes, ages and rates.

import type { Partition, Services } from '@weir/broker/inspect'
import type { TopicImage } from '@weir/controller'
import type { TopicPart } from '../types.ts'
import type { Rates, TopicRates } from './rates.ts'

/** By topic. Topics without a partition led here are left out. */
export function topicParts(services: Services, meter: Rates): Map<string, TopicPart> {
  const parts = new Map<string, TopicPart>()
  const rates = meter.read()
  for (const partition of services.replicaManager.partitions()) {
    if (!partition.isLeader) continue
    let part = parts.get(partition.topic)
    if (part === undefined) {
      part = partWith(rates?.(partition.topic) ?? null)
      parts.set(partition.topic, part)
    }
    addPartition(part, partition)
  }
  return parts
}

/** What this node knows about one topic, without a look at all others. */
export function topicPart(
  { replicaManager }: Services,
  rates: Rates,
  { name, partitions }: TopicImage,
): TopicPart {
  const part = partWith(rates.readOne(name))
  for (const { partitionIndex } of partitions) {
    const partition = replicaManager.getPartition(name, partitionIndex)
    if (partition?.isLeader === true) addPartition(part, partition)
  }
  return part
}

function partWith(rates: TopicRates | null): TopicPart {
  return {
    bytes: 0,
    records: 0,
    oldestMs: -1,
    isMeasured: rates !== null,
    recordsPerSecond: rates?.recordsPerSecond ?? 0,
    bytesInPerSecond: rates?.bytesInPerSecond ?? 0,
    bytesOutPerSecond: rates?.bytesOutPerSecond ?? 0,
  }
}

function addPartition(part: TopicPart, { log }: Partition): void {
  const records = log.logEndOffset - log.logStartOffset
  part.bytes += log.sizeInBytes
  if (records === 0) return
  part.records += records
  part.oldestMs = older(part.oldestMs, log.firstTimestamp)
}

export function addParts(parts: readonly (TopicPart | undefined)[]): TopicPart {
  const [first] = parts
  if (parts.length === 1 && first !== undefined) return first
  const sum = { ...partWith(null), isMeasured: true }
  for (const part of parts) {
    if (part === undefined) continue
    if (part.isMeasured === false) sum.isMeasured = false
    sum.bytes += part.bytes
    sum.records += part.records
    sum.oldestMs = older(sum.oldestMs, part.oldestMs)
    sum.recordsPerSecond += part.recordsPerSecond
    sum.bytesInPerSecond += part.bytesInPerSecond
    sum.bytesOutPerSecond += part.bytesOutPerSecond
  }
  return sum
}

function older(a: number, b: number): number {
  if (a < 0 || b < 0) return Math.max(a, b)
  return Math.min(a, b)
}
