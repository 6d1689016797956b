// kafka-console-consumer.
//
// Difference from the Java tool: without --group it reads partitions directly instead of joining a
// group.

import { orOutage, untilInterrupted } from '@weir/cli/toolkit'
import {
  ClientError,
  type ConsumerRecord,
  Fetcher,
  GroupConsumer,
  listOffsets,
  listTopics,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  type TopicPartition,
} from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaException } from '../java-errors.ts'
import { namePattern } from '../parsing/name-pattern.ts'
import {
  oneOf,
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  ToolError,
  usageError,
} from '../parsing/option-parser.ts'
import { clientProperties, isInternalTopic, type KafkaTool, type ToolContext } from '../tool.ts'
import { formatterProperties, recordFormatter } from './record-formatter.ts'

const POLL_MS = 500

export const consoleConsumerTool: KafkaTool = {
  description: 'This tool helps to read data from Kafka topics and outputs it to standard output.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of consumer settings.' },
    'command-property': { value: 'required', repeats: true, doc: 'A consumer setting, key=value.' },
    'consumer-property': {
      value: 'required',
      repeats: true,
      doc: 'Deprecated: as --command-property.',
    },
    'consumer.config': { value: 'required', doc: 'Deprecated: as --command-config.' },
    'enable-systest-events': { value: 'none', doc: 'Has no effect.' },
    formatter: {
      value: 'required',
      doc: "Only Kafka's own: DefaultMessageFormatter, LoggingMessageFormatter, NoOpMessageFormatter, and OffsetsMessageFormatter and others for internal topics.",
    },
    'formatter-config': { value: 'required', doc: 'A file of formatter properties.' },
    'formatter-property': {
      value: 'required',
      repeats: true,
      doc: 'print.timestamp, print.key, print.offset, print.partition, print.headers, print.value, key.separator, line.separator, headers.separator, null.literal.',
    },
    'from-beginning': {
      value: 'none',
      doc: 'Begin with the first record where nothing is committed.',
    },
    group: { value: 'required', doc: 'The group to consume in.' },
    include: { value: 'required', doc: 'A regular expression of topics.' },
    'isolation-level': {
      value: 'required',
      doc: 'read_committed or read_uncommitted (the default).',
    },
    'key-deserializer': { value: 'required', doc: "One of Kafka's own: Long, Double, String ..." },
    'max-messages': { value: 'required', doc: 'End after this many records.' },
    offset: { value: 'required', doc: 'With --partition: earliest, latest or a number.' },
    partition: { value: 'required', doc: 'The partition to read.' },
    property: { value: 'required', repeats: true, doc: 'Deprecated: as --formatter-property.' },
    'skip-message-on-error': { value: 'none', doc: 'Go on when a record cannot be shown.' },
    'timeout-ms': { value: 'required', doc: 'End when no record came for this long.' },
    topic: { value: 'required', doc: 'The topic.' },
    'value-deserializer': {
      value: 'required',
      doc: "One of Kafka's own: Long, Double, String ...",
    },
  },
  // The group may answer late, and nothing is lost if nobody waits for it.
  run: context => untilInterrupted(context.io, consume(context)),
}

async function consume(context: ToolContext): Promise<number> {
  const settings = checkArguments(context)
  const source = await openSource(context, settings)
  let count = 0
  try {
    count = await printRecords(context, source, settings)
  } catch (error) {
    context.log(
      'ERROR',
      'Error processing message, terminating consumer process: ',
      'org.apache.kafka.tools.consumer.ConsoleConsumer',
    )
    throw error
  } finally {
    await source.close()
  }
  context.printError(`Processed a total of ${count} messages\n`)
  return 0
}

interface Settings {
  readonly maxMessages: number
  readonly timeoutMs: number
  readonly isolationLevel: 'read_committed' | 'read_uncommitted'
  readonly fromBeginning: boolean
  readonly groupId: string | undefined
  readonly partition: number | undefined
  /** -1: latest, -2: earliest. */
  readonly offset: number
  readonly mustCommit: boolean
  readonly print: (record: ConsumerRecord) => Buffer
}

function checkArguments(context: ToolContext): Settings {
  const { options } = context
  requireOptions(options, 'bootstrap-server')
  if (options.has('topic') === options.has('include')) {
    throw usageError('Exactly one of the following arguments is required: [topic], [include]')
  }
  const partition = options.integer('partition')
  if (partition !== undefined) {
    if (!options.has('topic'))
      throw usageError('The topic is required when partition is specified.')
    if (options.has('offset') && options.has('from-beginning')) {
      throw usageError('The offset and from-beginning options cannot be specified together.')
    }
  } else if (options.has('offset')) {
    throw usageError('The partition is required when offset is specified.')
  }
  const groupId = options.value('group')
  refuseTogether(options, 'partition', ['include'])
  if (groupId !== undefined && partition !== undefined) {
    throw usageError('Options group and partition cannot be specified together.')
  }
  const properties = clientProperties(options)
  const isolation = options.value('isolation-level') ?? properties.get('isolation.level')
  const reset = properties.get('auto.offset.reset')
  return {
    maxMessages: options.integer('max-messages') ?? -1,
    timeoutMs: options.integer('timeout-ms') ?? -1,
    isolationLevel: oneOf(ISOLATION_LEVELS, isolation ?? 'read_uncommitted', 'isolation.level'),
    fromBeginning:
      options.has('from-beginning') ||
      oneOf(['latest', 'earliest', 'none'], reset ?? 'latest', 'auto.offset.reset') === 'earliest',
    groupId: groupId ?? properties.get('group.id'),
    partition,
    offset: parseOffset(options),
    mustCommit: properties.get('enable.auto.commit') !== 'false',
    print: printerOf(context),
  }
}

const ISOLATION_LEVELS = ['read_committed', 'read_uncommitted'] as const

function printerOf(context: ToolContext): Settings['print'] {
  const { options } = context
  const print = recordFormatter(options.value('formatter'), formatterProperties(options))
  if (!options.has('skip-message-on-error')) return print
  return record => {
    try {
      return print(record)
    } catch (error) {
      if (!(error instanceof ToolError)) throw error
      const text = `Error processing message, skipping this message: ${error.message}`
      context.log('ERROR', text, 'org.apache.kafka.tools.consumer.ConsoleConsumer')
      return Buffer.alloc(0)
    }
  }
}

function parseOffset(options: ParsedOptions): number {
  const text = options.value('offset')
  if (text === undefined) return options.has('from-beginning') ? OFFSET_EARLIEST : OFFSET_LATEST
  if (text.toLowerCase() === 'earliest') return OFFSET_EARLIEST
  if (text.toLowerCase() === 'latest') return OFFSET_LATEST
  if (!/^\d{1,16}$/.test(text)) {
    throw usageError(
      `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
    )
  }
  return Number(text)
}

/** The source of the records: a group, or partitions read directly. */
interface Source {
  poll(timeoutMs: number): Promise<ConsumerRecord[]>
  /** Called after each poll with the records that were not printed. */
  done(unprinted: readonly ConsumerRecord[]): Promise<void>
  close(): Promise<void>
  wakeUp(): void
}

async function openSource(context: ToolContext, settings: Settings): Promise<Source> {
  const { cluster } = context
  const { groupId, isolationLevel, mustCommit } = settings
  const startAt = settings.fromBeginning ? 'earliest' : 'latest'
  const topics = await topicsOf(context)
  if (groupId === undefined) {
    const fetcher = new Fetcher(cluster, { isolationLevel, onOutOfRange: startAt, maxWaitMs: 500 })
    fetcher.assign(await startPositions(context, topics, settings))
    return {
      poll: timeoutMs => fetcher.poll(timeoutMs),
      done: () => Promise.resolve(),
      close: () => Promise.resolve(fetcher.close()),
      wakeUp: () => fetcher.wakeUp(),
    }
  }
  const consumer = new GroupConsumer(cluster, {
    groupId,
    topics,
    startAt,
    isolationLevel,
    commitsOnRebalance: mustCommit,
  })
  return {
    poll: timeoutMs => consumer.poll(timeoutMs),
    async done(unprinted) {
      if (mustCommit) await consumer.commit(unprinted)
    },
    close: () => consumer.close(),
    wakeUp: () => consumer.wakeUp(),
  }
}

async function topicsOf({ options, cluster }: ToolContext): Promise<string[]> {
  const topic = options.value('topic')
  if (topic !== undefined) return [topic]
  const pattern = namePattern(options.value('include') ?? '')
  const topics = await listTopics(cluster)
  return topics.map(({ name }) => name).filter(name => pattern.test(name) && !isInternalTopic(name))
}

async function startPositions(
  { cluster }: ToolContext,
  topics: readonly string[],
  settings: Settings,
): Promise<(TopicPartition & { offset: number })[]> {
  const partitions: TopicPartition[] = []
  for (const name of topics) {
    const topic = await cluster.topic(name, { allowAutoTopicCreation: true })
    for (const { partitionIndex: partition } of topic.partitions) {
      if (settings.partition === undefined || settings.partition === partition) {
        partitions.push({ topic: name, partition })
      }
    }
  }
  if (partitions.length === 0 && settings.partition !== undefined) {
    throw new ToolError(
      `Unable to find partition ${settings.partition} of topic ${topics.join(',')}`,
    )
  }
  if (settings.offset >= 0) return partitions.map(item => ({ ...item, offset: settings.offset }))
  const timestamp = settings.fromBeginning ? OFFSET_EARLIEST : settings.offset
  const queries = partitions.map(item => ({ ...item, timestamp }))
  return (await listOffsets(cluster, queries, settings)).map(({ request, value, error }) => {
    if (value === null) throw error
    return { topic: request.topic, partition: request.partition, offset: value.offset }
  })
}

/** Prints records and returns how many. */
async function printRecords(
  context: ToolContext,
  source: Source,
  settings: Settings,
): Promise<number> {
  const { io } = context
  io.signal.addEventListener('abort', () => source.wakeUp(), { once: true })
  const reader = io.watchReader()
  let count = 0
  let lastMs = performance.now()
  while (!io.signal.aborted && (settings.maxMessages < 0 || count < settings.maxMessages)) {
    const records = await outlast(context, pollOnce(source, settings, lastMs), [])
    if (records.length === 0) {
      await outlast(context, source.done([]), undefined)
      if (settings.timeoutMs < 0 || performance.now() - lastMs < settings.timeoutMs) continue
      context.log(
        'ERROR',
        'Error processing message, terminating consumer process: ',
        'org.apache.kafka.tools.consumer.ConsoleConsumer',
      )
      context.printError('org.apache.kafka.common.errors.TimeoutException\n')
      break
    }
    lastMs = performance.now()
    const limit = settings.maxMessages < 0 ? records.length : settings.maxMessages - count
    const chosen = records.slice(0, limit)
    count += chosen.length
    const texts: Buffer[] = []
    try {
      for (const record of chosen) texts.push(settings.print(record))
    } finally {
      // Also those in front of one that cannot be shown.
      const written = io.stdout.write(Buffer.concat(texts))
      if (written !== undefined) await written
    }
    const finishing = source.done((await reader.hasLeft()) ? records : records.slice(limit))
    // The next commit has what this one could not say, if there is a next one.
    await (count === settings.maxMessages ? finishing : outlast(context, finishing, undefined))
  }
  return count
}

/** Logs that no broker can be reached, and goes on with `otherwise`. */
async function outlast<T>(context: ToolContext, step: Promise<T>, otherwise: T): Promise<T> {
  const result = await orOutage(step)
  if (!(result instanceof ClientError)) return result
  context.log('WARN', result.message, 'org.apache.kafka.clients.NetworkClient')
  return otherwise
}

async function pollOnce(
  source: Source,
  settings: Settings,
  lastMs: number,
): Promise<ConsumerRecord[]> {
  const leftMs =
    settings.timeoutMs < 0 ? POLL_MS : settings.timeoutMs - (performance.now() - lastMs)
  try {
    return await source.poll(Math.max(1, Math.min(POLL_MS, leftMs)))
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw new ToolError(javaException(error), { cause: error })
  }
}
