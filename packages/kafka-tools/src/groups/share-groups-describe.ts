// kafka-share-groups --describe: offsets, members, state.
import {
  comparePartitions,
  type DescribedGroup,
  describeShareGroup,
  fetchShareGroupOffsets,
  type GroupMember,
  listGroups,
  type ShareGroupOffset,
} from '@weir/client'
import type { ToolContext } from '../tool.ts'
import { renderToolTable, type ToolColumn } from '../tool-table.ts'

const MIN_COLUMN = 15
const WIDE = { atLeast: MIN_COLUMN }

export async function describeShareGroups(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const names = options.has('all-groups')
    ? (await listGroups(cluster, { types: ['share'] })).map(({ groupId }) => groupId)
    : [...new Set(options.values('group'))]
  // All are asked before the first is printed: one that is missing fails the whole call.
  const groups: DescribedGroup[] = []
  for (const name of names.sort()) {
    const group = await describeShareGroup(cluster, name)
    if (group.error !== null) throw group.error
    groups.push(group)
  }
  for (const group of groups) {
    if (options.has('members')) printMembers(context, group)
    else if (options.has('state')) printState(context, group)
    else await printOffsets(context, group)
  }
  return 0
}

function groupColumn<Row>(groupId: string): ToolColumn<Row> {
  return {
    title: 'GROUP',
    width: { atLeast: Math.max(MIN_COLUMN, groupId.length) },
    cell: () => groupId,
  }
}

async function printOffsets(context: ToolContext, { groupId }: DescribedGroup): Promise<void> {
  const offsets = await fetchShareGroupOffsets(context.cluster, groupId)
  const epoch: ToolColumn<ShareGroupOffset> = {
    title: 'LEADER-EPOCH',
    width: 13,
    cell: row => (row.startOffset === null ? '-' : row.leaderEpoch),
  }
  const columns: ToolColumn<ShareGroupOffset>[] = [
    groupColumn(groupId),
    { title: 'TOPIC', width: WIDE, cell: row => row.topic },
    { title: 'PARTITION', width: 10, cell: row => row.partition },
    ...(context.options.has('verbose') ? [epoch] : []),
    { title: 'START-OFFSET', width: 13, cell: row => row.startOffset ?? '-' },
    { title: 'LAG', width: 0, cell: row => row.lag ?? '-' },
  ]
  context.print(`${renderToolTable(columns, offsets.sort(comparePartitions))}\n`)
}

/** The Java tool says it on standard error, so that the tables stay clean. */
function noteEmptyGroup(context: ToolContext, { groupId, state }: DescribedGroup): void {
  if (state === 'Empty') context.printError(`\nShare group '${groupId}' has no active members.\n`)
}

function printMembers(context: ToolContext, group: DescribedGroup): void {
  noteEmptyGroup(context, group)
  if (group.members.length === 0) return
  const epoch: ToolColumn<GroupMember> = {
    title: 'MEMBER-EPOCH',
    width: 13,
    cell: row => row.memberEpoch ?? '-',
  }
  const columns: ToolColumn<GroupMember>[] = [
    groupColumn(group.groupId),
    { title: 'CONSUMER-ID', width: WIDE, cell: row => row.memberId },
    { title: 'HOST', width: WIDE, cell: row => row.clientHost },
    { title: 'CLIENT-ID', width: WIDE, cell: row => row.clientId },
    { title: '#PARTITIONS', width: 12, cell: row => row.assignment.length },
    ...(context.options.has('verbose') ? [epoch] : []),
    { title: 'ASSIGNMENT', width: 0, cell: assignmentText },
  ]
  const members = [...group.members].sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
  context.print(`${renderToolTable(columns, members)}\n`)
}

/** `bills:0;orders:0,1` */
function assignmentText({ assignment }: GroupMember): string {
  const topics = new Map<string, number[]>()
  for (const { topic, partition } of [...assignment].sort(comparePartitions)) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition])
  }
  return [...topics].map(([topic, partitions]) => `${topic}:${partitions.join()}`).join(';')
}

function printState(context: ToolContext, group: DescribedGroup): void {
  noteEmptyGroup(context, group)
  const { groupId, coordinatorId, groupEpoch, assignmentEpoch } = group
  const broker = context.cluster.brokers.get(coordinatorId)
  const coordinator = `${broker?.host}:${broker?.port}  (${coordinatorId})`
  const epochs: ToolColumn<DescribedGroup>[] = [
    { title: 'GROUP-EPOCH', width: 12, cell: () => groupEpoch ?? '-' },
    { title: 'ASSIGNMENT-EPOCH', width: 17, cell: () => assignmentEpoch ?? '-' },
  ]
  const columns: ToolColumn<DescribedGroup>[] = [
    groupColumn(groupId),
    { title: 'COORDINATOR (ID)', width: { atLeast: 25 }, cell: () => coordinator },
    { title: 'STATE', width: 15, cell: row => row.state },
    ...(context.options.has('verbose') ? epochs : []),
    { title: '#MEMBERS', width: 0, cell: row => row.members.length },
  ]
  context.print(`${renderToolTable(columns, [group])}\n`)
}
