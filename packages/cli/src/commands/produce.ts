// weir produce: sends lines or JSON from standard input as records.
import { Producer, type ProducerOptions, type ProducerRecord } from '@weir/client'
import { defineCommand } from '../command.ts'
import { timeoutMsOf, withCluster } from '../connection/connect.ts'
import { CommandError, UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import { textLines } from '../io/text-lines.ts'
import { findTopics } from '../lookups/names.ts'
import { bootstrapOption, jsonOption } from '../options.ts'
import { startProgress } from '../output/progress.ts'
import type { RecordEncoder } from '../registry/record-schemas.ts'
import { type RegistryArguments, registryOption } from '../registry/registry-options.ts'
import { checkInteger, parseKeyValues } from '../values/key-values.ts'
import { type LineParser, type ParsedRecord, parseLineRecord } from '../values/record-input.ts'

const MAX_PARTITION = 1_000_000
const ACKS: ReadonlyMap<string, -1 | 0 | 1> = new Map<string, -1 | 0 | 1>([
  ['all', -1],
  ['-1', -1],
  ['0', 0],
  ['1', 1],
])

export const produceCommand = defineCommand({
  positionals: {
    topic: { type: 'string', demandOption: true, describe: 'The topic to produce to' },
  },
  options: {
    ...bootstrapOption,
    input: {
      alias: 'i',
      type: 'string',
      choices: ['lines', 'json'] as const,
      default: 'lines' as const,
      describe:
        'The format of each line: text, or JSON with "key", "value", "headers", "partition" and "timestamp"',
    },
    key: { alias: 'k', type: 'string', describe: 'The key of every record', requiresArg: true },
    'key-separator': {
      alias: 'K',
      type: 'string',
      describe: 'Split each line into key and value at this string',
      requiresArg: true,
    },
    header: {
      alias: 'H',
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'Add a header to every record, as NAME=VALUE (repeatable)',
      nargs: 1,
    },
    partition: {
      alias: 'p',
      type: 'number',
      describe: 'Produce to this partition instead of partitioning by key',
    },
    compression: {
      alias: 'z',
      type: 'string',
      choices: ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const,
      default: 'none' as const,
      describe: 'The compression codec',
    },
    acks: {
      type: 'string',
      choices: ['all', '-1', '0', '1'] as const,
      default: 'all' as const,
      describe: 'The acknowledgements to wait for',
    },
    tombstones: {
      type: 'boolean',
      default: false,
      describe:
        'Send an empty value as null (a tombstone), which deletes its key in a compacted topic',
    },
    schema: {
      type: 'boolean',
      default: false,
      describe: 'Serialize JSON values with the latest schema of the subject TOPIC-value',
    },
    'key-schema': {
      type: 'boolean',
      default: false,
      describe: 'Serialize JSON keys with the latest schema of the subject TOPIC-key',
    },
    ...registryOption,
    create: { type: 'boolean', default: false, describe: 'Let the broker create a missing topic' },
    'one-record': {
      alias: '1',
      type: 'boolean',
      default: false,
      describe: 'Send the whole input as one record',
    },
    ...jsonOption,
    quiet: { alias: 'q', type: 'boolean', default: false, describe: 'Do not print a summary' },
  },
  examples: [
    ['echo hello | $0 produce orders', 'send one record'],
    ["printf 'k1:v1\\nk2:v2\\n' | $0 produce orders -K :", 'send records with keys'],
    ['$0 produce orders -1 < picture.png', 'send a file as one record'],
    [
      `echo '{"id": 1}' | $0 produce orders --schema`,
      'serialize JSON as Avro, Protobuf or JSON Schema data',
    ],
    [
      'jq -c .[] orders.json | $0 produce orders -i json',
      'send JSON lines with key, value and headers',
    ],
  ],
  strayWords: "records are read from standard input, as in 'echo hello | weir produce TOPIC'",
  completePositional: ['topics', 'none'],
  async run({ io }, args) {
    const partition = checkInteger(args.partition, '--partition', { min: 0, max: MAX_PARTITION })
    if (args.key !== undefined && args['key-separator'] !== undefined) {
      throw new UsageError('use either --key or --key-separator')
    }
    const headers = [...parseKeyValues(args.header, '--header')].map(([key, value]) => {
      return { key, value }
    })
    const parse: LineParser =
      args.input === 'json'
        ? (await import('../values/json-record.ts')).parseJsonRecord
        : parseLineRecord({
            key: args.key ?? null,
            keySeparator: expandEscapes(args['key-separator']),
            isEmptyNull: args.tombstones,
          })
    const options: ProducerOptions = {
      compression: args.compression,
      acks: ACKS.get(args.acks) ?? -1,
      allowAutoTopicCreation: args.create,
      deliveryTimeoutMs: timeoutMsOf(args),
    }
    return await withCluster(io, args, async cluster => {
      if (!args.create) await findTopics(cluster, [args.topic])
      const encode = await encodersOf(io, args)
      const producer = new Producer(cluster, options)
      const toRecord = (line: string | Buffer, number: number): ProducerRecord | null => {
        const parsed = parse(line, number)
        if (parsed === null) return null
        return {
          topic: args.topic,
          ...encode(parsed, number),
          headers: [...headers, ...parsed.headers],
          ...(partition === undefined ? {} : { partition }),
        }
      }
      const lines = args['one-record'] ? wholeInput(io) : inputLines(io)
      const sent = await sendAll(io, producer, lines, toRecord)
      if (args.json) void io.stdout.write(`${JSON.stringify({ topic: args.topic, ...sent })}\n`)
      else if (!args.quiet && io.stderr.isTerminal) {
        const plural = sent.records === 1 ? '' : 's'
        void io.stderr.write(`Sent ${sent.records} record${plural} to ${args.topic}\n`)
      }
      return 0
    })
  },
})

interface SchemaArguments extends RegistryArguments {
  readonly topic: string
  readonly schema: boolean
  readonly 'key-schema': boolean
}

/** Turns keys and values from JSON into the data of their schemas, where the options say so. */
async function encodersOf(
  io: CliIo,
  args: SchemaArguments,
): Promise<(record: ParsedRecord, line: number) => ParsedRecord> {
  if (!args.schema && !args['key-schema']) return record => record
  const { RecordSchemas } = await import('../registry/record-schemas.ts')
  const { RegistryClient } = await import('../registry/registry-client.ts')
  const schemas = new RecordSchemas(new RegistryClient(io, args))
  const encodeKey = args['key-schema'] ? await schemas.encoder(`${args.topic}-key`) : null
  const encodeValue = args.schema ? await schemas.encoder(`${args.topic}-value`) : null
  return (record, line) => ({
    ...record,
    key: encodePart(encodeKey, record, 'key', `the key in line ${line}`),
    value: encodePart(encodeValue, record, 'value', `line ${line}`),
  })
}

function encodePart(
  encode: RecordEncoder | null,
  record: ParsedRecord,
  name: 'key' | 'value',
  what: string,
): Buffer | string | null {
  const part = record[name]
  if (encode === null || part === null) return part
  const text = part.toString()
  if (record.texts?.has(name) !== true) return encode(text, what)
  try {
    return encode(JSON.stringify(text), what)
  } catch (error) {
    // What does not fit as a text may have the data inside, as records without a schema have it.
    try {
      return encode(text, what)
    } catch (inner) {
      throw /^\s*[[{]/.test(text) ? inner : error
    }
  }
}

async function sendAll(
  io: CliIo,
  producer: Producer,
  lines: AsyncIterable<string | Buffer>,
  toRecord: (line: string | Buffer, number: number) => ProducerRecord | null,
): Promise<{ records: number; partitions: Record<string, number> }> {
  let records = 0
  let acknowledged = 0
  let failure: Error | null = null
  // After one batch has failed, the batches behind it would each wait just as long, so the command
  // gives up.
  let giveUp: () => void = () => undefined
  const failed = new Promise<void>(resolve => {
    giveUp = resolve
  })
  const partitions: Record<string, number> = {}
  // The progress line would overwrite what a user is typing.
  const progress = io.isInteractive
    ? null
    : startProgress(io, () => `${records} read, ${acknowledged} acknowledged`)
  try {
    let number = 0
    for await (const line of lines) {
      if (failure !== null || io.signal.aborted) break
      number++
      const record = toRecord(line, number)
      if (record === null) continue
      records++
      await producer.enqueue(record, (error, metadata) => {
        failure ??= error
        if (error !== null) giveUp()
        if (metadata === null) return
        acknowledged++
        partitions[metadata.partition] = (partitions[metadata.partition] ?? 0) + 1
      })
    }
    await Promise.race([producer.flush(), failed])
  } catch (error) {
    // Records read before the bad line are still sent, as they would be if the lines had arrived
    // slowly.
    await Promise.race([producer.flush().catch(() => {}), failed])
    if (error instanceof CommandError) {
      throw new CommandError(`${error.message}; ${acknowledged} sent before it`, error)
    }
    failure ??= error instanceof Error ? error : new Error(String(error))
  } finally {
    progress?.stop()
  }
  if (failure !== null) {
    void io.stderr.write(`${acknowledged} of the ${records} records read were acknowledged\n`)
    throw failure
  }
  return { records: acknowledged, partitions }
}

async function* inputLines(io: CliIo): AsyncGenerator<string> {
  if (io.isInteractive) {
    void io.stderr.write('Type one record per line. Press Ctrl-D or Ctrl-C to finish.\n')
  }
  yield* textLines(io)
}

/** @limit Command line | Standard input that is sent as one record | bytes | The command fails and names the limit. */
export const MAX_RECORD_BYTES = 1024 * 1024 * 1024

async function* wholeInput(io: CliIo): AsyncGenerator<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of io.stdin) {
    const data = Buffer.from(chunk)
    bytes += data.length
    if (bytes > MAX_RECORD_BYTES)
      throw new CommandError(
        `the input is too large for one record: the limit is ${MAX_RECORD_BYTES} bytes`,
      )
    chunks.push(data)
  }
  yield Buffer.concat(chunks)
}

/** Expands `\t` and `\n` as typed in a shell. */
function expandEscapes(text: string | undefined): string | null {
  if (text === undefined) return null
  return text.replaceAll('\\t', '\t').replaceAll('\\n', '\n').replaceAll('\\0', '\0')
}
