// The plan of `weir groups reset-offsets`: its notes, and the file of offsets that it reads.
import {
  type Cluster,
  type CommittedOffset,
  NothingToShiftError,
  type PlannedOffset,
  partitionKey,
  planOffsets,
  type ResetTarget,
  type TopicPartition,
} from '@weir/client'
import { CommandError } from '../errors.ts'
import { csvCount, csvRows, OFFSET_DIGITS, PARTITION_DIGITS, rowProblem } from './csv.ts'

export type MoveTarget =
  | ResetTarget
  | { readonly kind: 'file'; readonly offsets: readonly (TopicPartition & { offset: number })[] }

export interface OffsetMove extends TopicPartition {
  /** Null if no offset was committed. */
  readonly from: number | null
  readonly to: number
  /** Why the offset differs from what was asked for. Empty if it does not. */
  readonly note: string
}

/**
 * Throws a KafkaError for partitions that do not exist, and a CommandError if a plan is impossible.
 */
export async function planMoves(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  { target, committed }: { target: MoveTarget; committed: readonly CommittedOffset[] },
): Promise<OffsetMove[]> {
  // The first line of a partition counts.
  const lines = target.kind === 'file' ? target.offsets.toReversed() : []
  const inFile = new Map(lines.map(line => [partitionKey(line), line.offset]))
  const resets = partitions.map(({ topic, partition }) => {
    if (target.kind !== 'file') return { topic, partition, target }
    const offset = inFile.get(partitionKey({ topic, partition }))
    if (offset === undefined)
      throw new CommandError(`the file has no line for ${topic}-${partition}`)
    return { topic, partition, target: { kind: 'offset', offset } as const }
  })
  try {
    return (await planOffsets(cluster, resets, committed)).map(planned => {
      const { topic, partition, from, to } = planned
      return { topic, partition, from, to, note: noteOf(planned, target) }
    })
  } catch (error) {
    if (error instanceof NothingToShiftError) throw new CommandError(`${error.message}: use --to`)
    throw error
  }
}

function noteOf({ wanted, to }: PlannedOffset, target: MoveTarget): string {
  if (wanted === null)
    return target.kind === 'time' ? 'no record is at or after that time' : 'nothing was committed'
  if (wanted < to) return `${wanted} is before the first record`
  return wanted > to ? `${wanted} is after the log end offset` : ''
}

/**
 * Parses lines of `topic,partition,offset`. Blank lines and lines that begin with # are skipped.
 * Throws CommandError.
 */
export function parseOffsetCsv(text: string): (TopicPartition & { offset: number })[] {
  return csvRows(text).map(row => {
    const { cells } = row
    const [topic = '', partitionText, offsetText] = cells
    const partition = csvCount(partitionText, PARTITION_DIGITS)
    const offset = csvCount(offsetText, OFFSET_DIGITS)
    if (cells.length !== 3 || topic === '' || partition === null || offset === null) {
      throw new CommandError(rowProblem(row, 'TOPIC,PARTITION,OFFSET'))
    }
    return { topic, partition, offset }
  })
}
