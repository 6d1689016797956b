// kafka-streams-groups --reset-offsets
import {
  type CommittedOffset,
  comparePartitions,
  type DescribedStreamsGroup,
  deleteTopics,
  describeStreamsGroup,
  fetchGroupOffsets,
  partitionKey,
  type TopicPartition,
} from '@weir/client'
import { OperatorError } from '@weir/core'
import { javaException, MISSING_TOPIC } from '../java-errors.ts'
import { usageError } from '../parsing/option-parser.ts'
import { left, readText, type ToolContext } from '../tool.ts'
import {
  commitTargets,
  exportCsv,
  type OffsetPlan,
  parsePlan,
  planTargets,
  RESET_SCENARIOS,
} from './offset-targets.ts'
import { chosenStreamsGroups, inputPartitions, internalTopics } from './streams-group-names.ts'

export async function resetStreamsOffsets(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const plans: OffsetPlan[] = []
  for (const groupId of await chosenStreamsGroups(context)) {
    const group = await describeStreamsGroup(cluster, groupId)
    if (group.error !== null) throw group.error
    if (group.state !== 'Empty') {
      context.print(
        `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${group.state}.\n`,
      )
      plans.push({ groupId, targets: [] })
      continue
    }
    plans.push(await reset(context, group))
    if (options.has('execute')) await deleteInternal(context, group)
  }
  if (options.has('export')) context.print(`${exportCsv(context, plans)}\n`)
  else printPlans(context, plans)
  return 0
}

async function reset(context: ToolContext, group: DescribedStreamsGroup): Promise<OffsetPlan> {
  const { options, cluster } = context
  const { groupId } = group
  const committed = await fetchGroupOffsets(cluster, groupId)
  const partitions = options.has('from-file')
    ? parsePlan(readText(options.value('from-file') ?? ''), groupId)
    : await partitionsInScope(context, group, committed)
  if (RESET_SCENARIOS.filter(name => options.has(name)).length !== 1) {
    const names = RESET_SCENARIOS.map(name => `[${name}]`).join(', ')
    throw usageError(`Option '[reset-offsets]' requires one of the following scenarios: [${names}]`)
  }
  const targets = await planTargets(context, partitions, committed)
  if (options.has('execute')) await commitTargets(context, groupId, targets)
  return { groupId, targets }
}

async function partitionsInScope(
  context: ToolContext,
  group: DescribedStreamsGroup,
  committed: readonly CommittedOffset[],
): Promise<TopicPartition[]> {
  const { options } = context
  if (options.has('all-input-topics')) {
    const sources = new Set(group.subtopologies.flatMap(each => each.sourceTopics))
    return committed.filter(({ topic }) => sources.has(topic)).sort(comparePartitions)
  }
  if (!options.has('input-topic')) {
    throw usageError(
      'One of the reset scopes should be defined: --all-input-topics, --input-topic.',
    )
  }
  const { partitions, missing } = await inputPartitions(context)
  if (missing.length > 0) throw new OperatorError(MISSING_TOPIC)
  const known = new Set(committed.map(partitionKey))
  if (partitions.every(each => known.has(partitionKey(each)))) return partitions
  context.print(`\nError: One or more topics are not part of the group '${group.groupId}'.\n`)
  return []
}

async function deleteInternal(context: ToolContext, group: DescribedStreamsGroup): Promise<void> {
  const { options, cluster } = context
  const topics = options.has('delete-all-internal-topics')
    ? internalTopics(context, group)
    : options.values('delete-internal-topic')
  if (topics.length === 0) return
  for (const { error } of await deleteTopics(cluster, topics)) {
    if (error === null) continue
    const isGone = error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
    const why = isGone ? 'because the topics do not exist.' : `due to ${javaException(error)}`
    context.print(`\nError: Deleting internal topics for group '${group.groupId}' failed ${why}\n`)
    return
  }
}

function printPlans(context: ToolContext, plans: readonly OffsetPlan[]): void {
  const line = (cells: readonly (string | number)[]) =>
    `\n${[30, 30, 10, 15].map((width, at) => left(cells[at] ?? '', width)).join(' ')}`
  const rows = plans.flatMap(({ groupId, targets }) =>
    targets.map(({ topic, partition, offset }) => line([groupId, topic, partition, offset])),
  )
  const head = plans.length === 0 ? '' : line(['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'])
  context.print(`${head}${rows.join('')}\n`)
}
