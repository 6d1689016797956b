// Committed offsets of groups as a file: either JSON with all fields, or the lines
// GROUP,TOPIC,PARTITION,OFFSET that kafka-consumer-groups writes.
import type { CommittedOffset } from '@weir/client'
import { CommandError } from '../errors.ts'
import { csvCell, csvCount, csvRows, OFFSET_DIGITS, PARTITION_DIGITS, rowProblem } from './csv.ts'

export interface ExportedGroup {
  readonly group: string
  readonly offsets: readonly CommittedOffset[]
}

const FORMAT = 'weir-group-offsets'
const VERSION = 1
const MAX_PARTITION = 2 ** 31 - 1

export function toJsonFile(groups: readonly ExportedGroup[]): string {
  return `${JSON.stringify({ format: FORMAT, version: VERSION, groups }, null, 2)}\n`
}

/** The lines of kafka-consumer-groups: without metadata and leader epochs. */
export function toCsvFile(groups: readonly ExportedGroup[]): string {
  return groups
    .flatMap(({ group, offsets }) =>
      offsets.map(
        ({ topic, partition, offset }) => `${csvCell(group)},${topic},${partition},${offset}\n`,
      ),
    )
    .join('')
}

/** Parses either format. Throws a CommandError that names the position of a mistake. */
export function parseGroupFile(text: string): ExportedGroup[] {
  return text.trimStart().startsWith('{') ? parseJson(text) : parseCsv(text)
}

function parseJson(text: string): ExportedGroup[] {
  let file: unknown
  try {
    file = JSON.parse(text)
  } catch (error) {
    throw new CommandError(`the file is not JSON: ${(error as Error).message}`, error)
  }
  const groups = field(file, 'groups')
  if (field(file, 'format') !== FORMAT || !Array.isArray(groups)) {
    throw new CommandError("the file was not written by 'weir groups export'")
  }
  return groups.map(each => {
    const group = field(each, 'group')
    const offsets = field(each, 'offsets')
    if (typeof group !== 'string' || group === '' || !Array.isArray(offsets)) {
      throw new CommandError('a group in the file has no name or no offsets')
    }
    return { group, offsets: offsets.map(offset => checkedOffset(group, offset)) }
  })
}

function checkedOffset(group: string, from: unknown): CommittedOffset {
  const topic = field(from, 'topic')
  const partition = field(from, 'partition')
  const offset = field(from, 'offset')
  const leaderEpoch = field(from, 'leaderEpoch') ?? -1
  const metadata = field(from, 'metadata') ?? ''
  const isRight =
    typeof topic === 'string' &&
    topic !== '' &&
    isInteger(partition, 0, MAX_PARTITION) &&
    isInteger(offset, 0, Number.MAX_SAFE_INTEGER) &&
    isInteger(leaderEpoch, -1, MAX_PARTITION) &&
    typeof metadata === 'string'
  if (!isRight) {
    throw new CommandError(`group '${group}' has an invalid offset: ${JSON.stringify(from)}`)
  }
  return { topic, partition, offset, leaderEpoch, metadata }
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name)
    ? (value as Record<string, unknown>)[name]
    : undefined
}

function isInteger(value: unknown, min: number, max: number): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max
}

function parseCsv(text: string): ExportedGroup[] {
  const groups = new Map<string, CommittedOffset[]>()
  for (const row of csvRows(text)) {
    const { cells } = row
    const [group = '', topic = '', partitionText, offsetText] = cells
    const partition = csvCount(partitionText, PARTITION_DIGITS)
    const offset = csvCount(offsetText, OFFSET_DIGITS)
    const isRight = cells.length === 4 && group !== '' && topic !== ''
    if (!isRight || partition === null || offset === null) {
      throw new CommandError(rowProblem(row, 'GROUP,TOPIC,PARTITION,OFFSET'))
    }
    const offsets = groups.get(group) ?? []
    groups.set(group, offsets)
    offsets.push({ topic, partition, offset, leaderEpoch: -1, metadata: '' })
  }
  if (groups.size === 0) throw new CommandError('the file has no offsets')
  return [...groups].map(([group, offsets]) => ({ group, offsets }))
}
