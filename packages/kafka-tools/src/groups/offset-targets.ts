// Where the scenarios of --reset-offsets lead: the options of kafka-consumer-groups,
// kafka-streams-groups and kafka-share-groups, offsets that exist, and plans as CSV.

import {
  csvCell,
  csvCount,
  csvRows,
  OFFSET_DIGITS,
  PARTITION_DIGITS,
  parseIsoDurationMs,
} from '@weir/cli/toolkit'
import {
  type CommittedOffset,
  commitGroupOffsets,
  NothingToShiftError,
  type PlannedOffset,
  planOffsets,
  type ResetTarget,
  type TopicPartition,
} from '@weir/client'
import { ToolError } from '../parsing/option-parser.ts'
import { left, type ToolContext } from '../tool.ts'

/** Options, of which exactly one has to be given. */
export const RESET_SCENARIOS = [
  'to-current',
  'to-earliest',
  'to-offset',
  'shift-by',
  'from-file',
  'to-datetime',
  'by-duration',
  'to-latest',
]
const MIN_COLUMN = 15
const MAX_BARE_TEXT = 24
const LOGGER = 'org.apache.kafka.tools.GroupOffsetsResetter'

type Target = TopicPartition & { readonly offset: number }

export interface OffsetPlan {
  readonly groupId: string
  readonly targets: readonly Target[]
}

export async function planTargets(
  context: ToolContext,
  partitions: readonly (TopicPartition & { offset?: number })[],
  committed: readonly CommittedOffset[],
): Promise<Target[]> {
  const scenario = scenarioOf(context)
  const resets = partitions.map(({ topic, partition, offset }) => {
    const isGiven = scenario.kind === 'offset' && offset !== undefined
    const target: ResetTarget = isGiven ? { kind: 'offset', offset } : scenario
    return { topic, partition, target }
  })
  try {
    return (await planOffsets(context.cluster, resets, committed)).map(planned => {
      const { topic, partition, from, to } = planned
      // The Java tools leave a current offset as it is, even outside the log.
      if (scenario.kind === 'current') return { topic, partition, offset: from ?? to }
      warnOfChange(context, planned)
      return { topic, partition, offset: to }
    })
  } catch (error) {
    if (!(error instanceof NothingToShiftError)) throw error
    throw new ToolError(
      `Cannot shift offset for partition ${error.partitionName} since there is no current committed offset`,
    )
  }
}

function scenarioOf({ options }: ToolContext): ResetTarget {
  if (options.has('to-earliest')) return { kind: 'earliest' }
  if (options.has('to-latest')) return { kind: 'latest' }
  if (options.has('to-current')) return { kind: 'current' }
  if (options.has('to-datetime')) {
    return { kind: 'time', timestampMs: parseDateTime(options.value('to-datetime') ?? '') }
  }
  if (options.has('by-duration')) {
    const durationMs = parseIsoDurationMs(options.value('by-duration') ?? '')
    if (durationMs === null) throw new ToolError('Text cannot be parsed to a Duration')
    return { kind: 'time', timestampMs: Date.now() - durationMs }
  }
  const by = options.integer('shift-by')
  if (by !== undefined) return { kind: 'shift', by }
  return { kind: 'offset', offset: options.integer('to-offset') ?? 0 }
}

/** Prints the warning of the Java tools if the new offset is not the one that was asked for. */
function warnOfChange(context: ToolContext, { topic, partition, wanted, to }: PlannedOffset): void {
  if (wanted === null) {
    context.print(
      `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`,
    )
  } else if (wanted !== to) {
    const where = wanted > to ? 'higher than latest' : 'lower than earliest'
    context.log(
      'WARN',
      `New offset (${wanted}) is ${where} offset for topic partition ${topic}-${partition}. Value will be set to ${to}.`,
      LOGGER,
    )
  }
}

export async function commitTargets(
  context: ToolContext,
  groupId: string,
  targets: readonly Target[],
): Promise<void> {
  for (const { error } of await commitGroupOffsets(context.cluster, groupId, targets)) {
    if (error !== null) throw error
  }
}

/** As kafka-consumer-groups and kafka-share-groups show them. */
export function printPlans(context: ToolContext, plans: readonly OffsetPlan[]): void {
  const rows = plans.flatMap(({ groupId, targets }) =>
    targets.map(target => ({ groupId, ...target })),
  )
  const groupWidth = Math.max(MIN_COLUMN, ...rows.map(row => row.groupId.length))
  const topicWidth = Math.max(MIN_COLUMN, ...rows.map(row => row.topic.length))
  const line = (group: string, topic: string, partition: string, offset: string): string =>
    `${left(group, groupWidth)} ${left(topic, topicWidth)} ${left(partition, 10)} ${offset}\n`
  context.print(`\n${line('GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET')}`)
  for (const { groupId, topic, partition, offset } of rows) {
    context.print(line(groupId, topic, String(partition), String(offset)))
  }
}

/** The group is left out only if --group names a single one, as the Java tools do. */
export function exportCsv({ options }: ToolContext, plans: readonly OffsetPlan[]): string {
  const hasOneGroup = options.values('group').length === 1
  return plans
    .flatMap(({ groupId, targets }) =>
      targets.map(({ topic, partition, offset }) =>
        [...(hasOneGroup ? [] : [csvText(groupId)]), csvText(topic), partition, offset].join(','),
      ),
    )
    .map(line => `${line}\n`)
    .join('')
}

/** The Java tools also quote what is long. */
function csvText(text: string): string {
  return text.length > MAX_BARE_TEXT ? `"${text.replaceAll('"', '""')}"` : csvCell(text)
}

/** `topic,partition,offset`, or with the group in front for several groups. */
export function parsePlan(text: string, groupId: string): Target[] {
  return csvRows(text).flatMap(({ cells }) => {
    const [group, topic, partitionText, offsetText] =
      cells.length === 4 ? cells : [groupId, ...cells]
    const partition = csvCount(partitionText, PARTITION_DIGITS)
    const offset = csvCount(offsetText, OFFSET_DIGITS)
    if (topic === undefined || partition === null || offset === null) {
      throw new ToolError(`Invalid line in the CSV file: ${cells.join()}`)
    }
    return group === groupId ? [{ topic, partition, offset }] : []
  })
}

/** `YYYY-MM-DDThh:mm:ss.sss`, with a zone or else in UTC, as the Java tool reads it. */
function parseDateTime(text: string): number {
  const hasZone = /(Z|[+-]\d{2}:?\d{2})$/.test(text)
  const value = Date.parse(hasZone ? text : `${text}Z`)
  if (Number.isNaN(value)) throw new ToolError(`Unparseable date: "${text}"`)
  return value
}
