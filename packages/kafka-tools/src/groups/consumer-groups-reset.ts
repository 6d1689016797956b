// kafka-consumer-groups --reset-offsets
import {
  type CommittedOffset,
  comparePartitions,
  fetchGroupOffsets,
  type TopicPartition,
} from '@weir/client'
import { usageError } from '../parsing/option-parser.ts'
import { readText, type ToolContext } from '../tool.ts'
import { chosenGroups, describeConsumerGroup, splitTopic } from './group-names.ts'
import {
  commitTargets,
  exportCsv,
  type OffsetPlan,
  parsePlan,
  planTargets,
  printPlans,
  RESET_SCENARIOS,
} from './offset-targets.ts'

export async function resetOffsets(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const scenarios = RESET_SCENARIOS.filter(name => options.has(name))
  const isImport = options.has('from-file')
  const hasScope = options.has('topic') || options.has('all-topics') || isImport
  const plans: OffsetPlan[] = []
  const groups = await chosenGroups(context)
  for (const groupId of groups) {
    const group = await describeConsumerGroup(context, groupId)
    const isInactive = group.error !== null || group.state === 'Empty' || group.state === 'Dead'
    if (!isInactive) {
      context.print(
        `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${group.state}.\n`,
      )
      plans.push({ groupId, targets: [] })
      continue
    }
    if (!hasScope)
      throw usageError('One of the reset scopes should be defined: --all-topics, --topic.')
    const committed = await fetchGroupOffsets(cluster, groupId)
    const partitions = isImport
      ? parsePlan(readText(options.value('from-file') ?? ''), groupId)
      : await partitionsInScope(context, committed)
    if (scenarios.length !== 1) {
      throw usageError(
        `Option '[reset-offsets]' requires one of the following scenarios: [${RESET_SCENARIOS.map(name => `[${name}]`).join(', ')}]`,
      )
    }
    const targets = await planTargets(context, partitions, committed)
    if (options.has('execute')) await commitTargets(context, groupId, targets)
    plans.push({ groupId, targets })
  }
  if (options.has('export')) context.print(`${exportCsv(context, plans)}\n`)
  else printPlans(context, plans)
  return 0
}

async function partitionsInScope(
  { options, cluster }: ToolContext,
  committed: readonly CommittedOffset[],
): Promise<TopicPartition[]> {
  if (options.has('all-topics')) return [...committed].sort(comparePartitions)
  const partitions: TopicPartition[] = []
  for (const text of options.values('topic')) {
    const [topic, numbers] = splitTopic(text)
    const all = (await cluster.topic(topic)).partitions.map(item => item.partitionIndex)
    for (const partition of numbers ?? all) partitions.push({ topic, partition })
  }
  return partitions
}
