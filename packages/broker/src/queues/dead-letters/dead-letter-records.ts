// The records that a share group writes to its dead letter topic (KIP-1191). Headers contain the
// origin and the reason; key and value are copied only if the group's settings ask for it.

import {
  batchPositions,
  type DecodedRecord,
  KafkaError,
  type NewRecord,
  RecordBatchBuilder,
  RecordsError,
  records,
} from '@weir/protocol'
import type { DeadLetters } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'

const REJECTED = 'Offset rejected by client.'
const TOO_OFTEN = 'Offset delivery count exceeded the threshold.'
/** Neither rejected nor delivered too often: that happens to records past weir.ttl.ms only. */
const TOO_OLD = 'Offset was older than its time to live.'
const READ_BYTES = 256 * 1024

type Original = Pick<DecodedRecord, 'key' | 'value' | 'headers'>

export interface Origin {
  readonly groupId: string
  readonly partition: Partition
}

/**
 * Builds batches of at most `maxBytes`, or of one larger record. A record that no longer exists in
 * the log, or is damaged, is written with headers only.
 */
export async function deadLetterBatches(
  { groupId, partition }: Origin,
  letters: DeadLetters,
  options: {
    readonly copies: boolean
    readonly copiesHeaders: boolean
    readonly maxBytes: number
    /** share.delivery.count.limit */
    readonly maxDeliveryCount: number
    readonly nowMs: number
  },
): Promise<{ readonly batch: Buffer; readonly endOffset: number }[]> {
  const { copies, copiesHeaders, maxBytes, nowMs } = options
  const reason = reasonOf(letters, options.maxDeliveryCount)
  const originals =
    copies || copiesHeaders ? await readRecords(partition, letters) : new Map<number, Original>()
  const batches: { batch: Buffer; endOffset: number }[] = []
  let builder: RecordBatchBuilder | null = null
  for (let offset = letters.firstOffset; offset < letters.endOffset; offset++) {
    const original = originals.get(offset)
    const record: NewRecord = {
      timestamp: nowMs,
      key: (copies && original?.key) || null,
      value: (copies && original?.value) || null,
      headers: [
        ...((copiesHeaders && original?.headers) || []),
        { key: '__dlq.errors.topic', value: partition.topic },
        { key: '__dlq.errors.partition', value: String(partition.partitionIndex) },
        { key: '__dlq.errors.offset', value: String(offset) },
        { key: '__dlq.errors.group', value: groupId },
        { key: '__dlq.errors.delivery.count', value: String(letters.deliveryCount) },
        { key: '__dlq.errors.message', value: reason },
      ],
    }
    const bytes = sizeOf(record)
    if (builder !== null && builder.sizeInBytes + bytes > maxBytes) {
      batches.push({ batch: builder.build(), endOffset: offset })
      builder = null
    }
    // The topic of such a record took it because it was compressed.
    builder ??= new RecordBatchBuilder({ codec: bytes > maxBytes ? 'gzip' : 'none' })
    builder.append(record)
  }
  if (builder !== null) batches.push({ batch: builder.build(), endOffset: letters.endOffset })
  return batches
}

function reasonOf({ deliveryCount, isRejected }: DeadLetters, maxDeliveryCount: number): string {
  if (isRejected) return REJECTED
  return deliveryCount < maxDeliveryCount ? TOO_OLD : TOO_OFTEN
}

/** The size of a record, rounded up. */
function sizeOf({ key, value, headers = [] }: NewRecord): number {
  let bytes = 30 + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += 4 + header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** Without those that are damaged: members reject them, and their letters have headers only. */
function* readableRecords(bytes: Buffer, position: number): Generator<DecodedRecord> {
  try {
    yield* records(bytes, position)
  } catch (error) {
    if (!(error instanceof RecordsError)) throw error
  }
}

/** What is left of them in the log. Rejects with KafkaError if that cannot be read now. */
async function readRecords(
  partition: Partition,
  { firstOffset, endOffset }: DeadLetters,
): Promise<Map<number, Original>> {
  const found = new Map<number, Original>()
  let fetchOffset = Math.max(firstOffset, partition.log.logStartOffset)
  while (fetchOffset < endOffset) {
    const read = {
      fetchOffset,
      maxBytes: READ_BYTES,
      minOneBatch: true,
      view: 'uncommitted',
    } as const
    const outcome = await partition.read(read)
    if (outcome.kind === 'failed') throw new KafkaError(outcome.error, outcome.message)
    if (outcome.bytes === 0) {
      outcome.release()
      break
    }
    try {
      const bytes = Buffer.concat(outcome.chunks)
      for (const position of batchPositions(bytes)) {
        for (const { offset, key, value, headers } of readableRecords(bytes, position)) {
          if (offset >= firstOffset && offset < endOffset)
            found.set(offset, { key, value, headers })
        }
      }
      fetchOffset = outcome.endOffset
    } finally {
      outcome.release()
    }
  }
  return found
}
