// weir topics describe
import {
  type Cluster,
  describeConfigs,
  describeTopicPartitions,
  type PartitionInfo,
  type TopicInfo,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { UsageError } from '../../errors.ts'
import type { CliIo } from '../../io/io.ts'
import { findTopics } from '../../lookups/names.ts'
import {
  HEALTH_FILTERS,
  type HealthFilter,
  type PartitionHealth,
  partitionsInNeed,
} from '../../lookups/topic-health.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { type Column, renderFields, renderTable } from '../../output/table.ts'

export const describeTopicsCommand = defineCommand({
  positionals: {
    topics: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'all topics, if a filter option is given',
      describe: 'The names of the topics',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    'under-replicated': {
      type: 'boolean',
      default: false,
      describe: 'Show only partitions that have an out-of-sync replica',
    },
    offline: { type: 'boolean', default: false, describe: 'Show only partitions without a leader' },
    'under-min-isr': {
      type: 'boolean',
      default: false,
      describe: 'Show only partitions with fewer in-sync replicas than min.insync.replicas',
    },
    'at-min-isr': {
      type: 'boolean',
      default: false,
      describe: 'Show only partitions with exactly min.insync.replicas in-sync replicas',
    },
  },
  examples: [
    ['$0 topics describe orders', "show the topic's id, partitions, leaders and changed settings"],
    ['$0 topics describe --under-replicated', 'list the under-replicated partitions of all topics'],
    ['$0 topics describe --offline --under-min-isr --json', 'list the offline partitions as JSON'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const filters = HEALTH_FILTERS.filter(filter => args[filter])
    if (args.topics.length === 0 && filters.length === 0) {
      throw new UsageError(
        'name at least one topic, or pass --under-replicated, --offline, --under-min-isr or --at-min-isr',
      )
    }
    return await withCluster(io, args, async cluster => {
      const topics = args.topics.length === 0 ? null : await findTopics(cluster, args.topics)
      if (filters.length > 0) await describeNeed(io, cluster, { args, topics, filters })
      else await describeAll(io, cluster, { args, topics: topics ?? [] })
      return 0
    })
  },
})

const PARTITION_COLUMNS: readonly Column<PartitionInfo>[] = [
  { title: 'PARTITION', cell: row => row.partitionIndex, align: 'right' },
  { title: 'LEADER', cell: row => (row.leaderId < 0 ? 'none' : row.leaderId), align: 'right' },
  { title: 'EPOCH', cell: row => row.leaderEpoch, align: 'right' },
  { title: 'REPLICAS', cell: row => row.replicas.join(',') },
  { title: 'IN-SYNC', cell: row => row.isr.join(',') },
]

const NEED_COLUMNS: readonly Column<PartitionHealth>[] = [
  { title: 'TOPIC', cell: row => row.topic },
  ...PARTITION_COLUMNS,
  { title: 'OFFLINE', cell: row => row.offlineReplicas.join(',') },
  { title: 'MIN-ISR', cell: row => row.minIsr, align: 'right' },
]

async function describeNeed(
  io: CliIo,
  cluster: Cluster,
  options: {
    readonly args: { readonly json: boolean }
    readonly topics: readonly TopicInfo[] | null
    readonly filters: readonly HealthFilter[]
  },
): Promise<void> {
  const names = options.topics?.map(topic => topic.name) ?? null
  const partitions = await partitionsInNeed(cluster, names, options.filters)
  if (options.args.json) {
    printJson(
      io,
      partitions.map(partition => ({
        topic: partition.topic,
        ...partitionJson(partition),
        minIsr: partition.minIsr,
      })),
    )
  } else if (partitions.length === 0) {
    void io.stderr.write(`No partition is ${options.filters.join(' or ')}.\n`)
  } else {
    void io.stdout.write(renderTable(io.stdout, NEED_COLUMNS, partitions))
  }
}

async function describeAll(
  io: CliIo,
  cluster: Cluster,
  { args, topics }: { args: { readonly json: boolean }; topics: readonly TopicInfo[] },
): Promise<void> {
  const described = await Promise.all(
    topics.map(async topic => ({ topic, configs: await changedSettings(cluster, topic.name) })),
  )
  if (args.json) {
    const names = topics.map(topic => topic.name)
    const eligible = await describeTopicPartitions(cluster, names)
    printJson(
      io,
      described.map(({ topic, configs }) => ({
        name: topic.name,
        topicId: topic.topicId,
        internal: topic.isInternal,
        replicationFactor: topic.partitions[0]?.replicas.length ?? 0,
        configs: configs && Object.fromEntries(configs),
        partitions: topic.partitions.map(partition => ({
          ...partitionJson(partition),
          eligibleLeaderReplicas:
            eligible?.get(topic.name)?.get(partition.partitionIndex)?.eligibleLeaderReplicas ??
            null,
        })),
      })),
    )
    return
  }
  for (const [index, { topic, configs }] of described.entries()) {
    if (index > 0) void io.stdout.write('\n')
    const settings = configs?.map(([name, value]) => `${name}=${value}`)
    void io.stdout.write(
      renderFields(io.stdout, [
        { name: 'Topic', value: topic.name, style: 'cyan' },
        { name: 'Id', value: topic.topicId },
        { name: 'Partitions', value: topic.partitions.length },
        { name: 'Replication factor', value: topic.partitions[0]?.replicas.length ?? 0 },
        {
          name: 'Settings',
          value:
            settings === undefined
              ? 'hidden, because this user lacks the describe-configs permission'
              : settings.join(' ') || 'all at their defaults',
        },
      ]),
    )
    void io.stdout.write('\n')
    void io.stdout.write(renderTable(io.stdout, PARTITION_COLUMNS, topic.partitions))
  }
}

/** Null if this user may not see them. */
async function changedSettings(
  cluster: Cluster,
  name: string,
): Promise<readonly (readonly [string, string | null])[] | null> {
  const { entries, error } = await describeConfigs(cluster, { type: 'topic', name })
  if (error?.errorName === 'TOPIC_AUTHORIZATION_FAILED') return null
  if (error !== null) throw error
  return entries
    .filter(entry => entry.source === 'DYNAMIC_TOPIC_CONFIG')
    .map(entry => [entry.name, entry.value])
}

function partitionJson(partition: PartitionInfo) {
  return {
    partition: partition.partitionIndex,
    leader: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicas: partition.replicas,
    isr: partition.isr,
    offlineReplicas: partition.offlineReplicas,
  }
}
