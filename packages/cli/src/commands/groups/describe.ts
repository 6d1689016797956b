// weir groups describe: state, offsets and lag. With --watch it refreshes the table.
import {
  type Cluster,
  type DescribedGroup,
  groupLag,
  type PartitionLag,
  type TopicPartition,
  totalLag,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import type { CliIo, Output } from '../../io/io.ts'
import { describeExistingGroup } from '../../lookups/existing-group.ts'
import { type LagAge, lagAges } from '../../lookups/group-lag-age.ts'
import { isSettled } from '../../lookups/group-members.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { counted } from '../../output/counted.ts'
import { printJson } from '../../output/json.ts'
import { control, styled } from '../../output/style.ts'
import { type Field, renderFields, renderTable } from '../../output/table.ts'
import { formatDurationMs, parseDurationMs } from '../../values/duration.ts'
import { formatAssignment } from './members.ts'

type PartitionRow = PartitionLag & LagAge

interface GroupReport {
  readonly group: DescribedGroup
  readonly lag: readonly PartitionRow[]
}

const MIN_INTERVAL_MS = 200

export const describeGroupsCommand = defineCommand({
  positionals: {
    groups: { type: 'string', array: true, demandOption: true, describe: 'The group ids' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    watch: {
      alias: 'w',
      type: 'boolean',
      default: false,
      describe: 'Refresh the output until Ctrl-C',
    },
    interval: { type: 'string', default: '2s', describe: 'The refresh interval of --watch' },
  },
  examples: [
    [
      '$0 groups describe billing',
      'show the committed offsets, and the lag in records and in time',
    ],
    ['$0 groups describe billing --watch', 'refresh the output until Ctrl-C'],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    const intervalMs = Math.max(MIN_INTERVAL_MS, parseDurationMs(args.interval))
    return await withCluster(io, args, async cluster => {
      if (args.watch) await watch(io, cluster, args.groups, { intervalMs, json: args.json })
      else {
        const reports = await readReports(cluster, args.groups)
        if (args.json) printJson(io, reports.map(toJson))
        else void io.stdout.write(renderReports(io.stdout, reports))
      }
      return 0
    })
  },
})

async function readReports(cluster: Cluster, names: readonly string[]): Promise<GroupReport[]> {
  return await Promise.all(
    names.map(async name => {
      const group = await describeExistingGroup(cluster, name)
      const lag = await groupLag(cluster, group)
      const ages = await lagAges(cluster, lag)
      return { group, lag: lag.map((row, index) => ({ ...row, ...(ages[index] as LagAge) })) }
    }),
  )
}

/**
 * Refreshes the output: on a terminal the table is redrawn; in a pipe each round prints a new table
 * or one line of JSON.
 */
async function watch(
  io: CliIo,
  cluster: Cluster,
  names: readonly string[],
  { intervalMs, json }: { readonly intervalMs: number; readonly json: boolean },
): Promise<void> {
  while (!io.signal.aborted) {
    const reports = await readReports(cluster, names)
    if (json) {
      const line = { time: new Date().toISOString(), groups: reports.map(toJson) }
      void io.stdout.write(`${JSON.stringify(line)}\n`)
    } else {
      const clear = io.stdout.isTerminal ? control(io.stdout, '\u001b[H\u001b[2J') : ''
      const time = styled(io.stdout, 'dim', new Date().toLocaleTimeString())
      void io.stdout.write(`${clear}${time}\n${renderReports(io.stdout, reports)}\n`)
    }
    await interruptibleSleep(io.signal, intervalMs)
  }
}

function interruptibleSleep(signal: AbortSignal, delayMs: number): Promise<void> {
  return new Promise(resolve => {
    const finish = (): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', finish)
      void resolve()
    }
    const timer = setTimeout(finish, delayMs)
    signal.addEventListener('abort', finish, { once: true })
  })
}

function toJson({ group, lag }: GroupReport): unknown {
  return {
    group: group.groupId,
    state: group.state,
    type: group.type,
    assignor: group.protocol,
    coordinator: group.coordinatorId,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.length,
    reconcilingMembers: group.members.filter(member => !isSettled(group, member)).length,
    lag: totalLag(lag).lag,
    isLagComplete: totalLag(lag).gaps.length === 0,
    lagSeconds: secondsOf(largestAge(lag)),
    partitions: lag.map(({ member, lagMs, isOnlyMarkers, ...row }) => ({
      ...row,
      ...(isOnlyMarkers ? { isOnlyMarkers } : {}),
      lagSeconds: secondsOf(lagMs),
      memberId: member?.memberId ?? null,
      clientId: member?.clientId ?? null,
      host: member?.clientHost ?? null,
      ...(group.type === 'share' ? { memberIds: membersAt(group, row) } : {}),
    })),
  }
}

/** The members of a share group that work on the partition. */
function membersAt(group: DescribedGroup, { topic, partition }: TopicPartition): string[] {
  return group.members
    .filter(({ assignment }) =>
      assignment.some(each => each.topic === topic && each.partition === partition),
    )
    .map(member => member.memberId)
}

function renderReports(output: Output, reports: readonly GroupReport[]): string {
  return reports.map(report => renderReport(output, report)).join('\n')
}

/** The total, and the partitions that are missing from it. */
function lagFields(rows: readonly PartitionRow[]): Field[] {
  const { lag, gaps } = totalLag(rows)
  const age = formatAge(largestAge(rows))
  const total = age === null ? lag : `${counted(lag, 'record')}, ${age}`
  if (gaps.length === 0) return [{ name: 'Lag', value: total }]
  const names = gaps.map(({ topic, partition, gap }) => `${topic}-${partition} (${gap})`)
  return [
    { name: 'Lag', value: `at least ${total}` },
    { name: 'Lag unknown', value: names.join(', ') },
  ]
}

function markerFields(rows: readonly PartitionRow[]): Field[] {
  const names = rows.filter(row => row.isOnlyMarkers).map(row => `${row.topic}-${row.partition}`)
  if (names.length === 0) return []
  return [{ name: 'Caught up', value: `only transaction markers remain in ${names.join(', ')}` }]
}

/** The largest known age. Null if none is known. */
function largestAge(lag: readonly PartitionRow[]): number | null {
  const ages = lag.flatMap(({ lagMs }) => lagMs ?? [])
  return ages.length === 0 ? null : Math.max(...ages)
}

function secondsOf(durationMs: number | null): number | null {
  return durationMs === null ? null : Math.round(durationMs) / 1000
}

function formatAge(durationMs: number | null): string | null {
  return durationMs === null ? null : formatDurationMs(durationMs)
}

/**
 * Fields that only consumer groups (KIP-848) have: epochs, and members that have not reached the
 * newest assignment.
 */
function consumerFields(group: DescribedGroup): Field[] {
  if (group.groupEpoch === null) return []
  if (group.type === 'share') return [{ name: 'Epoch', value: group.groupEpoch }]
  const behind = group.members.filter(member => !isSettled(group, member)).length
  const classic = group.members.filter(member => member.protocol === 'classic').length
  return [
    { name: 'Epoch', value: group.groupEpoch },
    { name: 'Assignment', value: `of epoch ${group.assignmentEpoch}` },
    { name: 'Reconciling', value: behind === 0 ? 'none' : counted(behind, 'member') },
    ...(classic === 0 ? [] : [{ name: 'Classic', value: counted(classic, 'member') }]),
  ]
}

function renderReport(output: Output, { group, lag }: GroupReport): string {
  const fields = renderFields(output, [
    { name: 'Group', value: group.groupId, style: 'cyan' },
    { name: 'State', value: group.state },
    { name: 'Protocol', value: group.type },
    ...consumerFields(group),
    { name: 'Members', value: group.members.length },
    { name: 'Assignor', value: group.protocol },
    { name: 'Coordinator', value: `node ${group.coordinatorId}` },
    ...lagFields(lag),
    ...markerFields(lag),
  ])
  if (lag.length === 0) return `${fields}\nThe group has no committed offsets and no partitions.\n`
  if (group.type === 'share') return `${fields}\n${renderShareGroup(output, { group, lag })}`
  const table = renderTable(
    output,
    [
      { title: 'TOPIC', cell: row => row.topic },
      { title: 'PARTITION', cell: row => row.partition, align: 'right' },
      { title: 'COMMITTED', cell: row => row.committed, align: 'right' },
      { title: 'END', cell: row => row.endOffset, align: 'right' },
      { title: 'LAG', cell: row => row.lag, align: 'right' },
      { title: 'TIME-LAG', cell: row => formatAge(row.lagMs), align: 'right' },
      { title: 'CLIENT', cell: row => row.member?.clientId },
      { title: 'HOST', cell: row => row.member?.clientHost.replace(/^\//, '') },
    ],
    lag,
  )
  return `${fields}\n${table}`
}

/** Partitions and members apart, since each partition may have several members. */
function renderShareGroup(output: Output, { group, lag }: GroupReport): string {
  const partitions = renderTable(
    output,
    [
      { title: 'TOPIC', cell: row => row.topic },
      { title: 'PARTITION', cell: row => row.partition, align: 'right' },
      { title: 'START', cell: row => row.committed, align: 'right' },
      { title: 'END', cell: row => row.endOffset, align: 'right' },
      { title: 'LAG', cell: row => row.lag, align: 'right' },
      { title: 'TIME-LAG', cell: row => formatAge(row.lagMs), align: 'right' },
      { title: 'MEMBERS', cell: row => membersAt(group, row).length, align: 'right' },
    ],
    lag,
  )
  if (group.members.length === 0) return partitions
  const members = renderTable(
    output,
    [
      { title: 'MEMBER', cell: row => row.memberId },
      { title: 'CLIENT', cell: row => row.clientId },
      { title: 'HOST', cell: row => row.clientHost.replace(/^\//, '') },
      { title: 'PARTITIONS', cell: row => formatAssignment(row.assignment) },
    ],
    group.members,
  )
  return `${partitions}\n${members}`
}
