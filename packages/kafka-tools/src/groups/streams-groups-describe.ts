// kafka-streams-groups --describe: offsets, members, state.
import {
  comparePartitions,
  type DescribedStreamsGroup,
  describeStreamsGroup,
  fetchGroupOffsets,
  listOffsets,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  partitionKey,
  type StreamsMember,
  type StreamsTasks,
  sourcePartitions,
} from '@weir/client'
import { left, type ToolContext } from '../tool.ts'
import { chosenStreamsGroups } from './streams-group-names.ts'

const MIN_COLUMN = 15

export async function describeStreamsGroups(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const isVerbose = options.has('verbose')
  let exitCode = 0
  for (const groupId of await chosenStreamsGroups(context)) {
    const group = await describeStreamsGroup(cluster, groupId)
    if (group.error !== null) throw group.error
    if (options.has('topology')) {
      const what = 'No topology description is stored for streams group'
      context.print(`\nError: ${what} '${groupId}'.\n`)
      exitCode = 1
    } else if (options.has('state')) printState(context, group, isVerbose)
    else if (group.members.length === 0) continue
    else if (options.has('members')) printMembers(context, group, isVerbose)
    else await printOffsets(context, group, isVerbose)
  }
  return exitCode
}

function widthOf(texts: readonly string[], atLeast = MIN_COLUMN): number {
  return Math.max(atLeast, ...texts.map(text => text.length))
}

/** Each column but the last is padded. */
function printTable(
  context: ToolContext,
  widths: readonly number[],
  rows: readonly (readonly (string | number)[])[],
): void {
  const lines = rows.map(cells => cells.map((cell, at) => left(cell, widths[at] ?? 0)).join(' '))
  context.print(lines.map(line => `${line}\n`).join(''))
}

function printState(context: ToolContext, group: DescribedStreamsGroup, isVerbose: boolean): void {
  const { groupId, state, members, groupEpoch, assignmentEpoch, coordinatorId, assignor } = group
  if (state === 'Empty') {
    context.print(`\nError: Streams group '${groupId}' has no active members.\n`)
  }
  const broker = context.cluster.brokers.get(coordinatorId)
  const coordinator = `${broker?.host}:${broker?.port} (${coordinatorId})`
  const head = ['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE']
  const row = [groupId, coordinator, assignor, state]
  const widths = [widthOf([groupId]), widthOf([coordinator], 25), widthOf([assignor]), 25]
  if (isVerbose) {
    head.push('GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH')
    row.push(String(groupEpoch), String(assignmentEpoch))
    widths.push(15, 25)
  }
  printTable(context, widths, [
    [...head, '#MEMBERS'],
    [...row, members.length],
  ])
}

function printMembers(
  context: ToolContext,
  group: DescribedStreamsGroup,
  isVerbose: boolean,
): void {
  const { groupId, members, assignmentEpoch, topologyEpoch } = group
  const groupWidth = widthOf([groupId])
  const member = widthOf(members.map(each => each.memberId))
  const process = widthOf(members.map(each => each.processId))
  const client = widthOf(members.map(each => each.clientId))
  if (!isVerbose) {
    printTable(
      context,
      [groupWidth, member, process, client],
      [
        ['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'],
        ...members.map(each => [
          groupId,
          each.memberId,
          each.processId,
          each.clientId,
          tasksText(each.assignment),
        ]),
      ],
    )
    return
  }
  // The Java tool has no space between these two columns.
  const epochAndMember = (epoch: string | number, memberId: string) =>
    `${left(epoch, 15)}${left(memberId, member)}`
  const verboseRow = (each: StreamsMember) => [
    groupId,
    assignmentEpoch,
    epochAndMember(topologyEpoch, each.memberId),
    each.isClassic ? 'classic' : 'streams',
    each.memberEpoch,
    each.processId,
    each.clientId,
    `${tasksText(each.assignment)}${tasksText(each.targetAssignment, 'TARGET-')}`,
  ]
  printTable(
    context,
    [groupWidth, 25, 0, 15, 15, process, client],
    [
      [
        'GROUP',
        'TARGET-ASSIGNMENT-EPOCH',
        epochAndMember('TOPOLOGY-EPOCH', 'MEMBER'),
        'MEMBER-PROTOCOL',
        'MEMBER-EPOCH',
        'PROCESS',
        'CLIENT-ID',
        'ASSIGNMENTS',
      ],
      ...members.map(verboseRow),
    ],
  )
}

/** `ACTIVE: 0:[0,1]; STANDBY: 0:[2]; ` */
function tasksText({ activeTasks, standbyTasks, warmupTasks }: StreamsTasks, prefix = ''): string {
  const text = (role: string, tasks: StreamsTasks['activeTasks']) =>
    tasks.length === 0
      ? ''
      : `${prefix}${role}: ${tasks
          .map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join()}]; `)
          .join('')}`
  return `${text('ACTIVE', activeTasks)}${text('STANDBY', standbyTasks)}${text('WARMUP', warmupTasks)}`
}

async function printOffsets(
  context: ToolContext,
  group: DescribedStreamsGroup,
  isVerbose: boolean,
): Promise<void> {
  const { cluster } = context
  const { groupId } = group
  const partitions = group.members
    .flatMap(member => sourcePartitions(group, member.assignment.activeTasks))
    .sort(comparePartitions)
  const committed = new Map(
    (await fetchGroupOffsets(cluster, groupId)).map(each => [partitionKey(each), each]),
  )
  const ask = (timestamp: number) =>
    listOffsets(
      cluster,
      partitions.map(each => ({ ...each, timestamp })),
    )
  const [first, end] = await Promise.all([ask(OFFSET_EARLIEST), ask(OFFSET_LATEST)])
  const rows = partitions.flatMap(({ topic, partition }, at) => {
    const endOffset = end[at]?.value?.offset
    const firstOffset = first[at]?.value?.offset
    // A topic may have fewer partitions than its subtopology has tasks.
    if (end[at]?.error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') return []
    const offset = committed.get(partitionKey({ topic, partition }))
    const from = offset?.offset ?? firstOffset
    const lag = endOffset === undefined || from === undefined ? '-' : endOffset - from
    const epoch = offset === undefined || offset.leaderEpoch < 0 ? '-' : offset.leaderEpoch
    return [
      isVerbose
        ? [groupId, topic, partition, offset?.offset ?? '-', epoch, endOffset ?? '-', left(lag, 15)]
        : [groupId, topic, partition, lag],
    ]
  })
  const widths = [widthOf([groupId]), widthOf(partitions.map(each => each.topic)), 10]
  const head = isVerbose
    ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET', left('OFFSET-LAG', 15)]
    : ['OFFSET-LAG']
  const all = [['GROUP', 'TOPIC', 'PARTITION', ...head], ...rows]
  printTable(context, isVerbose ? [...widths, 15, 15, 15] : widths, all)
}
