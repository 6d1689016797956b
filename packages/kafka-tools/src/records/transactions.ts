// kafka-transactions
import {
  type ActiveProducer,
  abortOpenTransaction,
  describeProducers,
  describeTransaction,
  fenceProducer,
  findHangingTransactions,
  listTopics,
  listTransactions,
  type TopicPartition,
} from '@weir/client'
import { javaMessage } from '../java-errors.ts'
import { type ParsedOptions, ToolError } from '../parsing/option-parser.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'
import { renderTabbedTable } from '../tool-table.ts'

const MINUTE_MS = 60_000
const DEFAULT_MAX_TIMEOUT_MINUTES = 15
const PARTITION_OPTIONS = {
  topic: { value: 'required', doc: 'REQUIRED: the topic.' },
  partition: { value: 'required', doc: 'REQUIRED: the partition.' },
} as const

export const transactionsTool: KafkaTool = {
  description:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and recover from hanging transactions.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of client settings.' },
  },
  subcommands: {
    list: {
      'duration-filter': { value: 'required', doc: 'Only those that run longer, in milliseconds.' },
      'transactional-id-pattern': {
        value: 'required',
        doc: 'A regular expression for the whole transactional id.',
      },
    },
    describe: { 'transactional-id': { value: 'required', doc: 'REQUIRED: the transactional id.' } },
    'describe-producers': {
      ...PARTITION_OPTIONS,
      'broker-id': { value: 'required', doc: 'Ask this replica instead of the leader.' },
    },
    abort: {
      ...PARTITION_OPTIONS,
      'start-offset': { value: 'required', doc: 'The first offset of the transaction.' },
      'producer-id': { value: 'required', doc: 'For brokers before 3.0, with both epochs.' },
      'producer-epoch': { value: 'required', doc: 'The epoch of the producer.' },
      'coordinator-epoch': { value: 'required', doc: 'The epoch of the coordinator.' },
    },
    'find-hanging': {
      'broker-id': { value: 'required', doc: 'Look at the partitions of this broker.' },
      'max-transaction-timeout': {
        value: 'required',
        doc: 'Only transactions that are older, in minutes (default: 15).',
      },
      topic: { value: 'required', doc: 'Look at this topic.' },
      partition: { value: 'required', doc: 'Look at this partition of the topic.' },
    },
    forceTerminateTransaction: {
      transactionalId: { value: 'required', doc: 'REQUIRED: the transactional id.' },
    },
  },
  async run(context) {
    demand(context.options, 'bootstrap-server')
    const { subcommand } = context
    switch (subcommand) {
      case 'list':
        return await list(context)
      case 'describe':
        return await describe(context)
      case 'describe-producers':
        return await describePartition(context)
      case 'abort':
        return await abort(context)
      case 'find-hanging':
        return await findHanging(context)
      default:
        return await terminate(context)
    }
  },
}

function demand(options: ParsedOptions, name: string): string {
  const value = options.value(name)
  if (value === undefined) throw new ToolError(`argument --${name} is required`)
  return value
}

function partitionOf(options: ParsedOptions): TopicPartition {
  const topic = demand(options, 'topic')
  demand(options, 'partition')
  return { topic, partition: options.integer('partition') ?? 0 }
}

/** Runs a request. An error ends the tool as it ends the Java tool. */
async function orExit<R>(what: string, request: Promise<R>): Promise<R> {
  try {
    return await request
  } catch (error) {
    const text = `${what}: ${javaMessage(error)}. Enable debug logging for additional detail.`
    throw new ToolError(text, { cause: error })
  }
}

async function list(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const pattern = options.value('transactional-id-pattern')
  const minDurationMs = options.integer('duration-filter')
  const filter = {
    ...(pattern === undefined ? {} : { pattern }),
    ...(minDurationMs === undefined ? {} : { minDurationMs }),
  }
  const listed = await orExit('Failed to list transactions', listTransactions(cluster, filter))
  const rows = listed.map(each => [
    each.transactionalId,
    each.coordinatorId,
    each.producerId,
    each.state,
  ])
  const titles = ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState']
  context.print(renderTabbedTable(titles, rows))
  return 0
}

const DESCRIPTION_TITLES = [
  'CoordinatorId',
  'TransactionalId',
  'ProducerId',
  'ProducerEpoch',
  'TransactionState',
  'TransactionTimeoutMs',
  'CurrentTransactionStartTimeMs',
  'TransactionDurationMs',
  'TopicPartitions',
]

async function describe(context: ToolContext): Promise<number> {
  const transactionalId = demand(context.options, 'transactional-id')
  const what = `Failed to describe transaction state of transactional-id \`${transactionalId}\``
  const described = await orExit(what, describeTransaction(context.cluster, transactionalId))
  if (described === null) {
    const reason = `DescribeTransactions request for transactionalId \`${transactionalId}\` failed because the ID could not be found`
    throw new ToolError(`${what}: ${reason}. Enable debug logging for additional detail.`)
  }
  const { startMs, partitions } = described
  const row = [
    described.coordinatorId,
    transactionalId,
    described.producerId,
    described.producerEpoch,
    described.state,
    described.timeoutMs,
    startMs ?? 'None',
    startMs === null ? 'None' : Date.now() - startMs,
    partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(','),
  ]
  context.print(renderTabbedTable(DESCRIPTION_TITLES, [row]))
  return 0
}

async function producersOf(
  context: ToolContext,
  partition: TopicPartition,
  what: string,
  brokerId?: number,
): Promise<ActiveProducer[]> {
  const [outcome] = await orExit(what, describeProducers(context.cluster, [partition], brokerId))
  if (outcome?.error != null) await orExit(what, Promise.reject(outcome.error))
  return outcome?.value ?? []
}

const PRODUCER_TITLES = [
  'ProducerId',
  'ProducerEpoch',
  'LatestCoordinatorEpoch',
  'LastSequence',
  'LastTimestamp',
  'CurrentTransactionStartOffset',
]

async function describePartition(context: ToolContext): Promise<number> {
  const partition = partitionOf(context.options)
  const brokerId = context.options.integer('broker-id')
  const whom = brokerId === undefined ? 'leader' : `broker ${brokerId}`
  const name = `${partition.topic}-${partition.partition}`
  const what = `Failed to describe producers for partition ${name} on ${whom}`
  const producers = await producersOf(context, partition, what, brokerId)
  const rows = producers.map(each => [
    each.producerId,
    each.producerEpoch,
    each.coordinatorEpoch,
    each.lastSequence,
    each.lastTimestampMs,
    each.transactionStartOffset ?? 'None',
  ])
  context.print(renderTabbedTable(PRODUCER_TITLES, rows))
  return 0
}

async function abort(context: ToolContext): Promise<number> {
  const { options } = context
  const partition = partitionOf(options)
  const startOffset = options.integer('start-offset')
  const producer =
    startOffset === undefined
      ? givenProducer(options)
      : await producerAt(context, partition, startOffset)
  const { producerId, producerEpoch, coordinatorEpoch } = producer
  const transaction = {
    ...partition,
    producerId,
    producerEpoch,
    // A producer whose first transaction hangs has not written a marker yet, so the coordinator
    // epoch is unknown.
    coordinatorEpoch: Math.max(coordinatorEpoch, 0),
  }
  const name = `${partition.topic}-${partition.partition}`
  const text = `AbortTransactionSpec(topicPartition=${name}, producerId=${producerId}, producerEpoch=${producerEpoch}, coordinatorEpoch=${transaction.coordinatorEpoch})`
  await orExit(
    `Failed to abort transaction ${text}`,
    abortOpenTransaction(context.cluster, transaction),
  )
  return 0
}

type AbortedProducer = Pick<ActiveProducer, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>

function givenProducer(options: ParsedOptions): AbortedProducer {
  const producerId = options.integer('producer-id')
  if (producerId === undefined) {
    throw new ToolError(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    )
  }
  const required = (name: string): number => {
    const value = options.integer(name)
    if (value === undefined) throw new ToolError(`Missing required argument --${name}`)
    return value
  }
  const producerEpoch = required('producer-epoch')
  return { producerId, producerEpoch, coordinatorEpoch: required('coordinator-epoch') }
}

async function producerAt(
  context: ToolContext,
  partition: TopicPartition,
  startOffset: number,
): Promise<AbortedProducer> {
  const name = `${partition.topic}-${partition.partition}`
  const what = `Failed to validate producer state for partition ${name}`
  const producers = await producersOf(context, partition, what)
  const found = producers.find(each => each.transactionStartOffset === startOffset)
  if (found !== undefined) return found
  throw new ToolError(
    `Could not find any open transactions starting at offset ${startOffset} on partition ${name}`,
  )
}

const HANGING_TITLES = [
  'Topic',
  'Partition',
  'ProducerId',
  'ProducerEpoch',
  'CoordinatorEpoch',
  'StartOffset',
  'LastTimestamp',
  'Duration(min)',
]

async function findHanging(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const brokerId = options.integer('broker-id')
  if (!options.has('topic') && brokerId === undefined) {
    throw new ToolError(
      'The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search',
    )
  }
  if (options.has('partition') && !options.has('topic')) {
    throw new ToolError('The --partition argument requires --topic to be provided')
  }
  const minutes = options.integer('max-transaction-timeout') ?? DEFAULT_MAX_TIMEOUT_MINUTES
  const partitions = await partitionsToSearch(context, brokerId)
  const hanging = await findHangingTransactions(cluster, partitions, {
    minAgeMs: minutes * MINUTE_MS,
    ...(brokerId === undefined ? {} : { brokerId }),
  })
  const nowMs = Date.now()
  const rows = hanging.map(({ topic, partition, producer }) => [
    topic,
    partition,
    producer.producerId,
    producer.producerEpoch,
    producer.coordinatorEpoch,
    producer.transactionStartOffset ?? -1,
    producer.lastTimestampMs,
    Math.floor((nowMs - producer.lastTimestampMs) / MINUTE_MS),
  ])
  context.print(renderTabbedTable(HANGING_TITLES, rows))
  return 0
}

async function partitionsToSearch(
  { options, cluster }: ToolContext,
  brokerId: number | undefined,
): Promise<TopicPartition[]> {
  const topic = options.value('topic')
  if (topic !== undefined && options.has('partition')) return [partitionOf(options)]
  const topics = await orExit('Failed to list topics', listTopics(cluster))
  const chosen = topic === undefined ? topics : topics.filter(each => each.name === topic)
  if (chosen.length === 0 && topic !== undefined) {
    throw new ToolError(
      'Failed to describe 1 topics: This server does not host this topic-partition.. Enable debug logging for additional detail.',
    )
  }
  return chosen.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
  )
}

async function terminate(context: ToolContext): Promise<number> {
  const transactionalId = demand(context.options, 'transactionalId')
  await orExit(
    `Failed to force terminate transactionalId \`${transactionalId}\``,
    fenceProducer(context.cluster, transactionalId),
  )
  return 0
}
