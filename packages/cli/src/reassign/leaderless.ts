// Explains why a reassignment cannot make progress.
import type { Cluster, TopicPartition } from '@weir/client'

const MAX_NAMED = 10

/** One line for each partition that has no leader in the cached metadata, with the brokers to start. */
export function leaderlessText(cluster: Cluster, partitions: readonly TopicPartition[]): string {
  const lines = partitions.flatMap(({ topic, partition }) => {
    const info = cluster
      .cachedTopic(topic)
      ?.partitions.find(each => each.partitionIndex === partition)
    if (info === undefined || info.leaderId >= 0) return []
    const away = info.replicas.filter(nodeId => info.offlineReplicas.includes(nodeId))
    const brokers = (away.length > 0 ? away : info.replicas).join(' or ')
    return `Partition ${topic}-${partition} has no leader, so it cannot move until you start broker ${brokers}.\n`
  })
  const more = lines.length - MAX_NAMED
  return (
    lines.slice(0, MAX_NAMED).join('') +
    (more > 0 ? `Other partitions without a leader: ${more}.\n` : '')
  )
}
