// weir consume: prints records of topics, read directly or as a member of a group.
import {
  ClientError,
  type Cluster,
  type ConsumerRecord,
  Fetcher,
  GroupConsumer,
  partitionKey,
  redriveNoteOf,
  type TopicPartition,
} from '@weir/client'
import { defineCommand } from '../command.ts'
import { timeoutMsOf, withCluster } from '../connection/connect.ts'
import { orOutage } from '../connection/outage.ts'
import { UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import { findTopics } from '../lookups/names.ts'
import { bootstrapOption } from '../options.ts'
import {
  type PrintableRecord,
  parseRecordFormat,
  type RecordFormat,
} from '../output/record-format.ts'
import { recordToJson } from '../output/record-json.ts'
import { styled } from '../output/style.ts'
import { type RegistryArguments, registryOption } from '../registry/registry-options.ts'
import { checkInteger, parseTopicSelection, type TopicSelection } from '../values/key-values.ts'
import { parseStart, type Range, resolveRange } from '../values/read-range.ts'

const POLL_MS = 1_000
/** The poll time with --exit, so that the end is noticed soon even if there is nothing to read. */
const SHORT_POLL_MS = 100
const MAX_RECORDS = Number.MAX_SAFE_INTEGER

export const consumeCommand = defineCommand({
  positionals: {
    topics: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'Topics, or TOPIC:PARTITIONS, such as orders:0,3-5',
    },
  },
  options: {
    ...bootstrapOption,
    from: {
      type: 'string',
      describe:
        'The start position: earliest, latest, an offset, -N (the last N records of each partition), a time, or a duration ago',
      defaultDescription: "latest, or the group's committed offset",
      requiresArg: true,
    },
    'from-beginning': { type: 'boolean', default: false, describe: 'The same as --from earliest' },
    to: {
      type: 'string',
      describe: 'The end position (exclusive), in the same forms as --from',
      requiresArg: true,
    },
    exit: {
      alias: 'e',
      type: 'boolean',
      default: false,
      describe: 'Exit at the end of the log instead of waiting for new records',
    },
    max: { alias: 'n', type: 'number', describe: 'Exit after this many records' },
    group: {
      alias: 'g',
      type: 'string',
      describe: 'Consume as a member of this group',
      requiresArg: true,
    },
    commit: {
      type: 'boolean',
      default: true,
      describe: 'With --group, commit the offsets of printed records',
    },
    format: {
      alias: 'f',
      type: 'string',
      describe:
        'The output format: %t topic, %p partition, %o offset, %k key, %s value, %K and %S sizes, %T timestamp, %D date, %h headers',
      requiresArg: true,
    },
    json: { type: 'boolean', default: false, describe: 'Print each record as one line of JSON' },
    keys: { type: 'boolean', default: false, describe: 'Print the key before the value' },
    schema: {
      type: 'boolean',
      default: false,
      describe: 'Decode keys and values with the schema registry and print them as JSON',
    },
    ...registryOption,
    isolation: {
      type: 'string',
      choices: ['read_uncommitted', 'read_committed'] as const,
      default: 'read_uncommitted' as const,
      describe:
        'The isolation level; read_committed hides records of open and aborted transactions',
    },
  },
  examples: [
    ['$0 consume orders', 'print new records until Ctrl-C'],
    ['$0 consume orders --from earliest --exit', 'print all existing records and exit'],
    ['$0 consume orders:0 --from -10 -e', 'print the last ten records of partition 0'],
    [
      "$0 consume orders --from 1h -f '%D %p/%o %k=%s\\n'",
      'print the last hour in a custom format',
    ],
    ['$0 consume orders --schema', 'print Avro, Protobuf or JSON Schema data as JSON'],
    ['$0 consume orders --group audit --json | jq .value', 'consume as a member of a group'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const from = args['from-beginning'] ? 'earliest' : args.from
    const max = checkInteger(args.max, '--max', { min: 1, max: MAX_RECORDS }) ?? MAX_RECORDS
    const selections = args.topics.map(parseTopicSelection)
    const decode = args.schema ? await decoderOf(io, args) : null
    const skipsNotes = args.format === undefined && !args.json
    const printer = new RecordPrinter(io, formatOf(io, args), { max, decode, skipsNotes })
    if (args.group !== undefined) checkGroupArguments({ ...args, from }, selections)
    const range = {
      from: parseStart(from ?? 'latest'),
      to: args.to === undefined ? null : parseStart(args.to),
      mustExit: args.exit,
      isolationLevel: args.isolation,
    }
    return await withCluster(io, args, async cluster => {
      await findTopics(
        cluster,
        selections.map(selection => selection.topic),
      )
      if (args.group === undefined) {
        const isBounded = args.exit || args.to !== undefined
        const plan = await resolveRange(cluster, selections, range)
        await consumeAlone(io, cluster, {
          ranges: plan,
          isolation: args.isolation,
          printer,
          isBounded,
          patienceMs: timeoutMsOf(args),
        })
      } else {
        await consumeInGroup(io, cluster, {
          groupId: args.group,
          topics: selections.map(selection => selection.topic),
          startAt: from === 'earliest' ? 'earliest' : 'latest',
          isolation: args.isolation,
          mustCommit: args.commit,
          mustExit: args.exit,
          printer,
          patienceMs: timeoutMsOf(args),
        })
      }
      return 0
    })
  },
})

function checkGroupArguments(
  args: { from?: string | undefined; to?: string | undefined },
  selections: readonly TopicSelection[],
): void {
  if (selections.some(selection => selection.partitions !== null)) {
    throw new UsageError(
      'partitions cannot be selected with --group, because the group assigns them: remove ":PARTITIONS"',
    )
  }
  if (args.to !== undefined) throw new UsageError('--to cannot be used with --group')
  if (args.from !== undefined && args.from !== 'earliest' && args.from !== 'latest') {
    throw new UsageError(
      "with --group, --from must be earliest or latest; use 'weir groups reset-offsets' for other positions",
    )
  }
}

function formatOf(
  io: CliIo,
  args: { format?: string | undefined; json: boolean; keys: boolean },
): RecordFormat {
  if (args.format !== undefined) return parseRecordFormat(args.format)
  if (args.json) return record => Buffer.from(`${recordToJson(record)}\n`)
  const newline = Buffer.from('\n')
  const nothing = Buffer.alloc(0)
  if (!args.keys) return record => Buffer.concat([record.value ?? nothing, newline])
  return record => {
    const key = styled(io.stdout, 'cyan', record.key?.toString() ?? '')
    return Buffer.concat([Buffer.from(`${key}\t`), record.value ?? nothing, newline])
  }
}

type Decoder = (record: PrintableRecord) => Promise<PrintableRecord>

async function decoderOf(io: CliIo, args: RegistryArguments): Promise<Decoder> {
  const { RecordSchemas } = await import('../registry/record-schemas.ts')
  const { RegistryClient } = await import('../registry/registry-client.ts')
  const schemas = new RecordSchemas(new RegistryClient(io, args))
  return record => schemas.decode(record)
}

interface PrinterOptions {
  readonly max: number
  readonly decode: Decoder | null
  /** Whether to leave out redrive notes, which have no value and would appear as empty lines. */
  readonly skipsNotes: boolean
}

/** Prints records up to the requested number. Waits when the output is slow. */
class RecordPrinter {
  readonly #io: CliIo
  readonly #format: RecordFormat
  readonly #max: number
  /** Null: records are printed as they are. */
  readonly #decode: Decoder | null
  readonly #skipsNotes: boolean
  #printed = 0
  #hasSkippedNote = false

  constructor(io: CliIo, format: RecordFormat, { max, decode, skipsNotes }: PrinterOptions) {
    this.#io = io
    this.#format = format
    this.#max = max
    this.#decode = decode
    this.#skipsNotes = skipsNotes
  }

  get isDone(): boolean {
    return this.#printed >= this.#max || this.#io.signal.aborted
  }

  /** Prints records and returns how many of them were within the limit. */
  async print(records: readonly ConsumerRecord[]): Promise<number> {
    let consumed = 0
    const lines: Buffer[] = []
    try {
      for (const record of records) {
        if (this.#printed >= this.#max) break
        consumed++
        if (this.#skips(record)) continue
        this.#printed++
        lines.push(this.#format(this.#decode === null ? record : await this.#decode(record)))
      }
    } finally {
      // Also those in front of one that cannot be shown.
      const output = this.#io.stdout.write(Buffer.concat(lines))
      if (output !== undefined) await output
    }
    return consumed
  }

  #skips({ value, headers }: ConsumerRecord): boolean {
    if (!this.#skipsNotes || value?.length || redriveNoteOf(headers) === null) return false
    if (!this.#hasSkippedNote) {
      void this.#io.stderr.write(
        'weir: skipping the notes that a redrive wrote; --json shows them\n',
      )
    }
    this.#hasSkippedNote = true
    return true
  }
}

interface AloneOptions {
  readonly ranges: readonly Range[]
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly printer: RecordPrinter
  readonly isBounded: boolean
  /** The time for which errors are retried before the command gives up. */
  readonly patienceMs: number
}

async function consumeAlone(io: CliIo, cluster: Cluster, options: AloneOptions): Promise<void> {
  const { printer, isBounded, patienceMs } = options
  const fetcher = new Fetcher(cluster, {
    isolationLevel: options.isolation,
    onOutOfRange: 'earliest',
  })
  io.signal.addEventListener('abort', () => fetcher.close(), { once: true })
  const limits = new Map(options.ranges.map(range => [partitionKey(range), range]))
  const isOpen = (at: TopicPartition & { readonly offset: number }): boolean =>
    !isBounded || at.offset < (limits.get(partitionKey(at))?.endOffset ?? 0)
  fetcher.assign(options.ranges.filter(isOpen))
  let isTroubleSaid = false
  const silence = isBounded ? null : tellSilence(io)
  while (!printer.isDone) {
    const positions = fetcher.positions()
    const open = positions.filter(isOpen)
    if (open.length === 0) break
    if (open.length < positions.length) fetcher.assign(open)
    const polling = fetcher.poll(POLL_MS)
    const polled = await (isBounded ? polling : orOutage(polling))
    const isOutage = polled instanceof ClientError
    const records = isOutage ? [] : polled
    const trouble = isOutage ? { error: polled, forMs: patienceMs } : fetcher.trouble()
    if (trouble !== null && trouble.forMs >= patienceMs) {
      if (isBounded) throw trouble.error
      // Without an end condition the command keeps trying, since the problem may pass, but it
      // reports it once.
      if (!isTroubleSaid) void io.stderr.write(`weir: still trying: ${trouble.error.message}\n`)
    }
    isTroubleSaid = trouble !== null && (isTroubleSaid || trouble.forMs >= patienceMs)
    if (records.length > 0) silence?.end()
    await printer.print(records.filter(isOpen))
  }
  silence?.end()
  fetcher.close()
}

const SILENCE_MS = 1_000

/** Explains once, on a terminal, why nothing is printed. */
function tellSilence(io: CliIo): { end(): void } {
  const timer = setTimeout(() => {
    if (!io.stderr.isTerminal) return
    const text = 'waiting for new records; use --from earliest for existing ones, or Ctrl-C to exit'
    void io.stderr.write(`${styled(io.stderr, 'dim', text)}\n`)
  }, SILENCE_MS)
  return { end: () => clearTimeout(timer) }
}

interface GroupOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly startAt: 'earliest' | 'latest'
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly mustCommit: boolean
  readonly mustExit: boolean
  readonly printer: RecordPrinter
  /** The time after which a member without partitions reports that it is waiting. */
  readonly patienceMs: number
}

async function consumeInGroup(io: CliIo, cluster: Cluster, options: GroupOptions): Promise<void> {
  const { groupId, topics, startAt, printer, mustCommit, mustExit } = options
  const consumer = new GroupConsumer(cluster, {
    groupId,
    topics,
    startAt,
    isolationLevel: options.isolation,
    commitsOnRebalance: mustCommit,
  })
  io.signal.addEventListener('abort', () => consumer.wakeUp(), { once: true })
  // A member that does not leave keeps its partitions until its session is over.
  const reader = io.watchReader()
  const tellWaiting = setTimeout(() => {
    void io.stderr.write(
      `weir: still waiting for an assignment in group '${groupId}': check 'weir groups describe ${groupId}' and 'weir doctor'\n`,
    )
  }, options.patienceMs)
  consumer.onAssigned(partitions => {
    clearTimeout(tellWaiting)
    if (!io.stderr.isTerminal) return
    const list = partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(' ')
    void io.stderr.write(`${styled(io.stderr, 'dim', `assigned: ${list || 'nothing'}`)}\n`)
  })
  let isOutageSaid = false
  const outlast = async <T>(step: Promise<T>): Promise<T | null> => {
    const result = await (mustExit ? step : orOutage(step))
    const isOutage = result instanceof ClientError
    if (isOutage && !isOutageSaid) {
      void io.stderr.write(`weir: still trying: ${result.message}\n`)
    }
    isOutageSaid = isOutage
    return isOutage ? null : result
  }
  try {
    while (!printer.isDone) {
      const records = await outlast(consumer.poll(mustExit ? SHORT_POLL_MS : POLL_MS))
      if (records === null) continue
      const printed = await printer.print(records)
      if (mustCommit) {
        const isUnread = printed > 0 && (await reader.hasLeft())
        const committing = consumer.commit(isUnread ? records : records.slice(printed))
        // The next commit has what this one could not say, if there is a next one.
        await (printer.isDone ? committing : outlast(committing))
      }
      if (mustExit && (await consumer.isAtEnd())) break
    }
  } finally {
    clearTimeout(tellWaiting)
    await consumer.close()
  }
}
