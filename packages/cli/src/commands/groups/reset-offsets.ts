// weir groups reset-offsets: shows the new offsets, and commits them with --execute.
import {
  alterShareGroupOffsets,
  type Cluster,
  type CommittedOffset,
  commitGroupOffsets,
  comparePartitions,
  describeConfigs,
  describeGroup,
  fetchGroupOffsets,
  fetchShareGroupOffsets,
  type TopicPartition,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, throwFirst, UsageError } from '../../errors.ts'
import { readText } from '../../io/read-text.ts'
import { refuseActiveGroup } from '../../lookups/existing-group.ts'
import { selectedPartitions } from '../../lookups/selected-partitions.ts'
import {
  bootstrapOption,
  executeOption,
  jsonOption,
  NOTHING_CHANGED,
  topicsPositional,
} from '../../options.ts'
import { counted } from '../../output/counted.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { parseTopicSelection } from '../../values/key-values.ts'
import {
  type MoveTarget,
  type OffsetMove,
  parseOffsetCsv,
  planMoves,
} from '../../values/offset-plan.ts'
import { parseStart } from '../../values/read-range.ts'

export const resetOffsetsCommand = defineCommand({
  positionals: {
    group: { type: 'string', demandOption: true, describe: 'The group id' },
    topics: {
      ...topicsPositional.topics,
      describe:
        'Topics, or TOPIC:PARTITIONS, such as orders:0,3-5; by default all topics with committed offsets',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    to: {
      type: 'string',
      describe: 'The new position: earliest, latest, current, an offset, a time, or a duration ago',
      requiresArg: true,
    },
    shift: {
      type: 'number',
      describe: 'Shift the offsets by this number; a negative number moves them back',
      conflicts: ['to', 'file'],
      requiresArg: true,
    },
    file: {
      type: 'string',
      describe: 'A file with TOPIC,PARTITION,OFFSET lines',
      conflicts: ['to', 'shift'],
      requiresArg: true,
    },
    ...executeOption,
  },
  examples: [
    [
      '$0 groups reset-offsets billing orders --to earliest',
      'preview a reset to the earliest offsets',
    ],
    ['$0 groups reset-offsets billing orders --to earliest --execute', 'commit them'],
    [
      '$0 groups reset-offsets billing orders:0 --shift -100 --execute',
      'go back 100 records in each partition',
    ],
    [
      '$0 groups reset-offsets billing --to 2h --execute',
      'go back two hours in all topics of the group',
    ],
  ],
  completePositional: ['groups', 'topics'],
  async run({ io }, args) {
    const target = targetOf(args)
    const selections = args.topics.map(parseTopicSelection)
    return await withCluster(io, args, async cluster => {
      if (args.execute) await refuseActiveGroup(cluster, args.group)
      const isShare = await isShareGroup(cluster, args.group)
      const committed = isShare
        ? await startOffsets(cluster, args.group)
        : await fetchGroupOffsets(cluster, args.group)
      let partitions: TopicPartition[] = committed
      if (target.kind === 'file') partitions = [...target.offsets]
      if (selections.length > 0) partitions = await selectedPartitions(cluster, selections)
      if (partitions.length === 0) {
        throw new CommandError(
          `group '${args.group}' has no committed offsets: name the topics to reset`,
        )
      }
      partitions.sort(comparePartitions)
      const plan = await planMoves(cluster, partitions, { target, committed })
      if (args.execute) await execute(cluster, { groupId: args.group, isShare }, plan)
      if (args.json) printJson(io, plan)
      else {
        void io.stdout.write(renderTable(io.stdout, COLUMNS, plan))
        const hint = args.execute
          ? `Reset ${counted(plan.length, 'offset')}.\n`
          : `${NOTHING_CHANGED}\n`
        void io.stderr.write(hint)
      }
      return 0
    })
  },
})

const COLUMNS = [
  { title: 'TOPIC', cell: (row: OffsetMove) => row.topic },
  { title: 'PARTITION', cell: (row: OffsetMove) => row.partition, align: 'right' as const },
  { title: 'FROM', cell: (row: OffsetMove) => row.from, align: 'right' as const },
  { title: 'TO', cell: (row: OffsetMove) => row.to, align: 'right' as const },
  { title: 'NOTE', cell: (row: OffsetMove) => row.note },
]

function targetOf(args: {
  to?: string | undefined
  shift?: number | undefined
  file?: string | undefined
}): MoveTarget {
  if (args.shift !== undefined) {
    if (!Number.isSafeInteger(args.shift)) throw new UsageError('--shift takes a whole number')
    return { kind: 'shift', by: args.shift }
  }
  if (args.file !== undefined) {
    return { kind: 'file', offsets: parseOffsetCsv(readText(args.file)) }
  }
  if (args.to === undefined) {
    throw new UsageError(
      'give the new position: --to earliest, --to latest, --shift -10 or --file PLAN',
    )
  }
  return args.to === 'current' ? { kind: 'current' } : parseStart(args.to)
}

/** A queue that has had no consumer yet exists only as settings. A commit would make it a classic group. */
async function isShareGroup(cluster: Cluster, groupId: string): Promise<boolean> {
  const group = await describeGroup(cluster, groupId)
  if (group.type === 'share' || group.state !== 'Dead') return group.type === 'share'
  const { entries } = await describeConfigs(cluster, { type: 'group', name: groupId })
  return entries.some(
    ({ name, source }) => source === 'DYNAMIC_GROUP_CONFIG' && /^(?:weir\.)?share\./.test(name),
  )
}

/** Where a share group goes on, in the form of committed offsets. */
async function startOffsets(cluster: Cluster, groupId: string): Promise<CommittedOffset[]> {
  const offsets = await fetchShareGroupOffsets(cluster, groupId)
  return offsets.flatMap(({ topic, partition, startOffset, leaderEpoch }) =>
    startOffset === null
      ? []
      : [{ topic, partition, offset: startOffset, leaderEpoch, metadata: '' }],
  )
}

async function execute(
  cluster: Cluster,
  { groupId, isShare }: { readonly groupId: string; readonly isShare: boolean },
  plan: readonly OffsetMove[],
): Promise<void> {
  const offsets = plan.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
  const set = isShare ? alterShareGroupOffsets : commitGroupOffsets
  throwFirst(await set(cluster, groupId, offsets))
}
