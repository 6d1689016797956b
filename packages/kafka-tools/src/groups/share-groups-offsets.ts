// kafka-share-groups --reset-offsets and --delete-offsets
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroup,
  fetchShareGroupOffsets,
  type ShareTopicOutcome,
  type TopicPartition,
} from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaMessage } from '../java-errors.ts'
import { ToolError } from '../parsing/option-parser.ts'
import { readText, type ToolContext } from '../tool.ts'
import { renderToolTable } from '../tool-table.ts'
import { splitTopic } from './group-names.ts'
import { exportCsv, parsePlan, planTargets, printPlans } from './offset-targets.ts'

export async function resetShareOffsets(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const groupId = options.value('group') ?? ''
  const group = await describeShareGroup(cluster, groupId)
  // A group that does not exist is made with these offsets.
  const isNew = group.error?.errorName === 'GROUP_ID_NOT_FOUND'
  if (group.error !== null && !isNew) throw group.error
  if (group.error === null && group.state !== 'Empty') {
    throw new ToolError(`Share group '${groupId}' is not empty.`)
  }
  const known = isNew ? [] : await fetchShareGroupOffsets(cluster, groupId)
  const committed = known.flatMap(({ startOffset, ...each }) =>
    startOffset === null ? [] : [{ ...each, offset: startOffset, metadata: '' }],
  )
  const partitions = options.has('from-file')
    ? parsePlan(readText(options.value('from-file') ?? ''), groupId)
    : await partitionsInScope(context, known)
  const targets = await planTargets(context, partitions, committed)
  if (options.has('execute')) {
    for (const { error } of await alterShareGroupOffsets(cluster, groupId, targets)) {
      if (error !== null) throw error
    }
  }
  const plans = [{ groupId, targets }]
  if (options.has('export')) context.print(`${exportCsv(context, plans)}\n`)
  else printPlans(context, plans)
  return 0
}

async function partitionsInScope(
  { options, cluster }: ToolContext,
  known: readonly TopicPartition[],
): Promise<TopicPartition[]> {
  if (!options.has('topic')) return [...known]
  const partitions: TopicPartition[] = []
  for (const text of options.values('topic')) {
    const [topic, numbers] = splitTopic(text)
    const all = (await cluster.topic(topic)).partitions.map(each => each.partitionIndex)
    for (const partition of numbers ?? all) partitions.push({ topic, partition })
  }
  return partitions
}

export async function deleteShareOffsets(context: ToolContext): Promise<number> {
  const { options } = context
  const topics = [...new Set(options.values('topic'))].sort()
  const outcomes = await deleteOrRefuse(context, options.value('group') ?? '', topics)
  const columns = [
    { title: 'TOPIC', width: { atLeast: 15 }, cell: (row: ShareTopicOutcome) => row.topic },
    {
      title: 'STATUS',
      width: 0,
      cell: ({ error }: ShareTopicOutcome) =>
        error === null ? 'Successful' : `Error: ${javaMessage(error)}`,
    },
  ]
  context.print(`${renderToolTable(columns, outcomes)}\n`)
  return 0
}

/** A group that cannot be changed at all has the same error for every topic. */
async function deleteOrRefuse(
  context: ToolContext,
  groupId: string,
  topics: readonly string[],
): Promise<ShareTopicOutcome[]> {
  try {
    return await deleteShareGroupOffsets(context.cluster, groupId, topics)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    context.print(`\nError: ${javaMessage(error)}\n`)
    return topics.map(topic => ({ topic, error }))
  }
}
