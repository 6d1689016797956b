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
  type Cluster,
  type CommittedOffset,
  commitGroupOffsets,
  listOffsets,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  partitionKey,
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
  const { options, cluster } = context
  const current = new Map(committed.map(item => [partitionKey(item), item.offset]))
  const currentOf = ({ topic, partition }: TopicPartition): number | undefined =>
    current.get(partitionKey({ topic, partition }))
  if (options.has('to-earliest')) return await ask(cluster, partitions, OFFSET_EARLIEST)
  if (options.has('to-latest')) return await ask(cluster, partitions, OFFSET_LATEST)
  if (options.has('to-datetime')) {
    const timestamp = parseDateTime(options.value('to-datetime') ?? '')
    return await askByTime(context, partitions, timestamp)
  }
  if (options.has('by-duration')) {
    const durationMs = parseIsoDurationMs(options.value('by-duration') ?? '')
    if (durationMs === null) throw new ToolError('Text cannot be parsed to a Duration')
    return await askByTime(context, partitions, Date.now() - durationMs)
  }
  if (options.has('to-current')) {
    const ends = await ask(cluster, partitions, OFFSET_LATEST)
    return ends.map(end => ({ ...end, offset: currentOf(end) ?? end.offset }))
  }
  const shift = options.integer('shift-by')
  const wanted = partitions.map(item => {
    if (shift === undefined)
      return { ...item, offset: item.offset ?? options.integer('to-offset') ?? 0 }
    const offset = currentOf(item)
    if (offset === undefined) {
      throw new ToolError(
        `Cannot shift offset for partition ${item.topic}-${item.partition} since there is no current committed offset`,
      )
    }
    return { ...item, offset: offset + shift }
  })
  return await keepWithinLog(context, wanted)
}

/** Offsets outside of the log become its first or end offset, with a warning. */
async function keepWithinLog(context: ToolContext, wanted: readonly Target[]): Promise<Target[]> {
  const first = await ask(context.cluster, wanted, OFFSET_EARLIEST)
  const end = await ask(context.cluster, wanted, OFFSET_LATEST)
  return wanted.map((item, index) => {
    const earliest = first[index]?.offset ?? 0
    const latest = end[index]?.offset ?? 0
    const name = `${item.topic}-${item.partition}`
    if (item.offset > latest) {
      context.log(
        'WARN',
        `New offset (${item.offset}) is higher than latest offset for topic partition ${name}. Value will be set to ${latest}.`,
        LOGGER,
      )
      return { ...item, offset: latest }
    }
    if (item.offset < earliest) {
      context.log(
        'WARN',
        `New offset (${item.offset}) is lower than earliest offset for topic partition ${name}. Value will be set to ${earliest}.`,
        LOGGER,
      )
      return { ...item, offset: earliest }
    }
    return item
  })
}

async function askByTime(
  context: ToolContext,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Target[]> {
  const found = await ask(context.cluster, partitions, timestamp)
  if (!found.some(item => item.offset < 0)) return found
  const ends = await ask(context.cluster, partitions, OFFSET_LATEST)
  return found.map((item, index) => {
    if (item.offset >= 0) return item
    context.print(
      `\nWarn: Partition ${item.partition} from topic ${item.topic} is empty. Falling back to latest known offset.\n`,
    )
    return { ...item, offset: ends[index]?.offset ?? 0 }
  })
}

async function ask(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Target[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }))
  return (await listOffsets(cluster, queries)).map(({ request, value, error }) => {
    if (value === null) throw error
    return { topic: request.topic, partition: request.partition, offset: value.offset }
  })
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
