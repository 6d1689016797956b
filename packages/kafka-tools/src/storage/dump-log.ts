// kafka-dump-log: batches, records and index entries of the files of a partition.
// Difference from the Java tool: the logs of metadata and of remote segments are not decoded.
import { basename } from 'node:path'
import { createClientEnv } from '@weir/cli/toolkit'
import { type DumpedBatch, dumpSegment, dumpSmallFile } from '@weir/log'
import type { DecodedRecord, TopicRecord } from '@weir/protocol'
import { requireOptions, ToolError } from '../parsing/option-parser.ts'
import { decodeTopicRecord, TOPIC_RECORDS } from '../records/record-decoders.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'

/** Options for logs that Weir does not have. */
const OTHER_DECODERS = ['cluster-metadata-decoder', 'remote-log-metadata-decoder'] as const

export const dumpLogTool: KafkaTool = {
  description:
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly corrupt log segment.',
  options: {
    ...Object.fromEntries(
      OTHER_DECODERS.map(name => [
        name,
        { value: 'none', doc: 'Not there: use --print-data-log.' } as const,
      ]),
    ),
    'deep-iteration': { value: 'none', doc: 'Print offset, time and sizes of each record, too.' },
    files: { value: 'required', doc: 'REQUIRED: The files to be dumped, with commas between.' },
    'index-sanity-check': { value: 'none', doc: 'Only check indexes, do not print them.' },
    'key-decoder-class': { value: 'optional', doc: 'Has no effect: keys are printed as text.' },
    'max-bytes': { value: 'required', doc: 'End after this many bytes of batches of a file.' },
    'max-message-size': { value: 'required', doc: 'Has no effect.' },
    'offsets-decoder': { value: 'none', doc: 'The files are of __consumer_offsets.' },
    'print-data-log': { value: 'none', doc: 'Print the records, too.' },
    'share-group-state-decoder': { value: 'none', doc: 'The files are of __share_group_state.' },
    'skip-record-metadata': { value: 'none', doc: 'Of records print key and value alone.' },
    'transaction-log-decoder': { value: 'none', doc: 'The files are of __transaction_state.' },
    'value-decoder-class': { value: 'optional', doc: 'Has no effect: values are printed as text.' },
    'verify-index-only': { value: 'none', doc: 'Only check indexes, do not print them.' },
  },
  async run(context) {
    const { options } = context
    requireOptions(options, 'files')
    const missing = OTHER_DECODERS.find(name => options.has(name))
    if (missing !== undefined) {
      throw new ToolError(
        `--${missing} is not there: --print-data-log prints the records as they are`,
      )
    }
    for (const path of (options.value('files') ?? '').split(',')) {
      context.print(`Dumping ${path}\n`)
      if (path.endsWith('.log')) await dumpBatches(context, path)
      else await dumpEntries(context, path)
    }
    return 0
  },
}

interface RecordParts {
  readonly hasPosition: boolean
  readonly hasContent: boolean
  /** Of the internal topic that the file is of. */
  readonly records: readonly TopicRecord[] | null
}

async function dumpBatches(context: ToolContext, path: string): Promise<void> {
  const { options } = context
  const name = basename(path, '.log')
  if (!/^\d+$/.test(name)) {
    throw new ToolError(`java.lang.NumberFormatException: For input string: "${name}"`)
  }
  context.print(`Log starting offset: ${Number(name)}\n`)
  const decodes = ['key-decoder-class', 'value-decoder-class'].some(each => options.has(each))
  const decoder = [...TOPIC_RECORDS].find(([option]) => options.has(option))
  const parts: RecordParts = {
    hasPosition: !options.has('skip-record-metadata'),
    hasContent: options.has('print-data-log') || decodes || decoder !== undefined,
    records: decoder?.[1] ?? null,
  }
  const withRecords = parts.hasContent || options.has('deep-iteration')
  const maxBytes = options.integer('max-bytes') ?? Number.POSITIVE_INFINITY
  const { disk } = createClientEnv()
  for (const batch of dumpSegment(disk, path, { withRecords })) {
    if (batch.position + batch.sizeInBytes > maxBytes) return
    if (batch.recordCount === 0 && batch.problem !== null) {
      context.print(`Found ${batch.problem} at position ${batch.position} in ${basename(path)}\n`)
      return
    }
    const lines = [describeBatch(batch)]
    for (const [index, record] of batch.records.entries()) {
      lines.push(describeRecord(batch, record, index, parts))
    }
    await context.io.stdout.write(lines.map(line => `${line}\n`).join(''))
  }
}

function describeBatch(batch: DumpedBatch): string {
  const { baseSequence, recordCount, baseOffset, lastOffset } = batch
  const lastSequence = baseSequence < 0 ? -1 : baseSequence + (lastOffset - baseOffset)
  const horizon = batch.hasDeleteHorizon
    ? `OptionalLong[${batch.baseTimestamp}]`
    : 'OptionalLong.empty'
  return (
    `baseOffset: ${baseOffset} lastOffset: ${lastOffset} count: ${recordCount} ` +
    `baseSequence: ${baseSequence} lastSequence: ${lastSequence} producerId: ${batch.producerId} ` +
    `producerEpoch: ${batch.producerEpoch} partitionLeaderEpoch: ${batch.leaderEpoch} ` +
    `isTransactional: ${batch.isTransactional} isControl: ${batch.isControl} ` +
    `deleteHorizonMs: ${horizon} position: ${batch.position} ` +
    `${timestampType(batch)}: ${batch.maxTimestamp} size: ${batch.sizeInBytes} magic: 2 ` +
    `compresscodec: ${batch.codec} crc: ${batch.crc} isvalid: ${batch.problem === null}`
  )
}

function timestampType({ isLogAppendTime }: DumpedBatch): string {
  return isLogAppendTime ? 'LogAppendTime' : 'CreateTime'
}

/** An empty line where nothing of a record is to be printed, as in the Java tool. */
function describeRecord(
  batch: DumpedBatch,
  record: DecodedRecord,
  index: number,
  { hasPosition, hasContent, records }: RecordParts,
): string {
  if (!hasPosition && (batch.isControl || !hasContent)) return ''
  const size = (bytes: Buffer | null) => bytes?.length ?? -1
  const sequence = batch.baseSequence < 0 ? -1 : batch.baseSequence + index
  const names = record.headers.map(header => header.key).join(',')
  const head = !hasPosition
    ? '|'
    : `| offset: ${record.offset} ${timestampType(batch)}: ${record.timestamp} ` +
      `keySize: ${size(record.key)} valueSize: ${size(record.value)} sequence: ${sequence} ` +
      `headerKeys: [${names}]`
  if (batch.isControl) return `${head}${marker(record)}`
  if (!hasContent) return head
  if (records !== null) {
    const decoded = decodeTopicRecord(records, record)
    return `${head} key: ${decoded.key}${decoded.payload === null ? '' : ` payload: ${decoded.payload}`}`
  }
  const key = record.key === null ? '' : ` key: ${record.key.toString()}`
  const payload = record.value === null ? '' : ` payload: ${record.value.toString()}`
  return `${head}${key}${payload}`
}

/** The end of a transaction. */
function marker({ key, value }: DecodedRecord): string {
  const type = key !== null && key.length >= 4 ? key.readInt16BE(2) : -1
  if (type !== 0 && type !== 1) return ` controlType: UNKNOWN(${type})`
  const epoch = value !== null && value.length >= 6 ? value.readInt32BE(2) : -1
  return ` endTxnMarker: ${type === 1 ? 'COMMIT' : 'ABORT'} coordinatorEpoch: ${epoch}`
}

async function dumpEntries(context: ToolContext, path: string): Promise<void> {
  const { options } = context
  const { disk } = createClientEnv()
  const isIndex = /\.(index|timeindex|txnindex|snapshot)$/.test(path)
  const dump = isIndex ? await dumpSmallFile(disk, path) : null
  if (isIndex && dump === null) throw new ToolError(`java.nio.file.NoSuchFileException: ${path}`)
  if (dump === null) {
    context.printError(`Ignoring unknown file ${path}\n`)
    return
  }
  for (const problem of dump.problems) context.print(`${path} is damaged: ${problem}\n`)
  if (options.has('index-sanity-check') && dump.problems.length === 0) {
    context.print(`${path} passed sanity check.\n`)
  }
  if (options.has('index-sanity-check') || options.has('verify-index-only')) return
  for (const row of dump.rows) {
    const fields = Object.entries(row).map(([name, value]) => `${name}: ${String(value)}`)
    context.print(`${fields.join(' ')}\n`)
  }
}
