// Why a partition is not healthy, and what to do about it, from the metadata.

import type { Services } from '@weir/broker/inspect'
import type { PartitionImage, TopicImage } from '@weir/controller'
import type { Cause } from '../types.ts'

/** 0: in sync. 1: replicas are missing. 2: writes with acks=all are refused. 3: no leader. */
export type Health = 0 | 1 | 2 | 3

type Used = Pick<Services, 'metadata' | 'settings'>

/** What is whole is healthy, whatever min.insync.replicas says: to find that out takes a while. */
export const isWhole = ({ leader, isr, replicas }: PartitionImage): boolean =>
  leader >= 0 && isr.length >= replicas.length

/** min.insync.replicas of the topic. */
export function minInsyncOf({ replicaManager, settings }: Services, topic: TopicImage): number {
  const [first] = topic.partitions
  const here = first && replicaManager.getPartition(topic.name, first.partitionIndex)
  return (here?.config ?? settings.topicConfig(topic.name)).minInsyncReplicas
}

export function healthOf({ leader, isr, replicas }: PartitionImage, minInsync: number): Health {
  if (leader < 0) return 3
  if (isr.length < Math.min(minInsync, replicas.length)) return 2
  return isr.length < replicas.length ? 1 : 0
}

/** Null for a healthy partition. */
export function causeOf(services: Used, partition: PartitionImage): Cause | null {
  const { leader, isr, replicas, elr } = partition
  if (leader < 0) {
    const able = isr.length > 0 ? isr : elr
    const names = nodeNames(able.length > 0 ? able : replicas)
    return {
      text: `its latest records are only on ${names}, which ${able.length === 1 ? 'is' : 'are'} offline`,
      fix: `start ${names}`,
    }
  }
  const missing = replicas.filter(id => !isr.includes(id))
  if (missing.length === 0) return null
  const stopped = missing.filter(id => !services.metadata.isActive(id))
  if (stopped.length > 0) {
    const names = nodeNames(stopped)
    const verb = stopped.length === 1 ? 'is' : 'are'
    return { text: `${names} ${verb} offline`, fix: `start ${names}` }
  }
  return {
    text: `${nodeNames(missing)} ${missing.length === 1 ? 'is' : 'are'} catching up`,
    fix: "wait, and check the broker's disk and log if the replica does not catch up",
  }
}

export function nodeNames(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`
}

export interface Sick {
  readonly topic: TopicImage
  readonly partition: PartitionImage
  readonly health: Health
}

/** The partitions of the cluster that are not healthy. The answer only depends on the metadata. */
export function sickPartitions(services: Services): Sick[] {
  const sick: Sick[] = []
  for (const topic of services.metadata.topics) {
    if (topic.partitions.every(isWhole)) continue
    const minInsync = minInsyncOf(services, topic)
    for (const partition of topic.partitions) {
      const health = healthOf(partition, minInsync)
      if (health > 0) sick.push({ topic, partition, health })
    }
  }
  return sick
}
