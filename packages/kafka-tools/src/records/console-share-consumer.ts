// kafka-console-share-consumer.
//
// Invariant: a record is settled only after it was written to standard output.
import { ShareConsumer, type ShareRecord } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaException } from '../java-errors.ts'
import {
  type ParsedOptions,
  requireOptions,
  ToolError,
  usageError,
} from '../parsing/option-parser.ts'
import { clientProperties, type KafkaTool, type ToolContext } from '../tool.ts'
import { formatterProperties, recordFormatter } from './record-formatter.ts'

const LOGGER = 'org.apache.kafka.tools.consumer.ConsoleShareConsumer'
const DEFAULT_GROUP = 'console-share-consumer'
/** How many records are locked ahead of those that are printed. */
const PREFETCH = 500
/** How many records may wait for the broker to note what became of them. */
const MAX_UNSETTLED = 1_000

export const consoleShareConsumerTool: KafkaTool = {
  description:
    'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of consumer settings.' },
    'command-property': { value: 'required', repeats: true, doc: 'A consumer setting, key=value.' },
    'consumer-config': { value: 'required', doc: 'Deprecated: as --command-config.' },
    'consumer-property': {
      value: 'required',
      repeats: true,
      doc: 'Deprecated: as --command-property.',
    },
    'enable-systest-events': { value: 'none', doc: 'Has no effect.' },
    formatter: {
      value: 'required',
      doc: "Only Kafka's own DefaultMessageFormatter, LoggingMessageFormatter and NoOpMessageFormatter.",
    },
    'formatter-config': { value: 'required', doc: 'A file of formatter properties.' },
    'formatter-property': {
      value: 'required',
      repeats: true,
      doc: 'print.timestamp, print.key, print.offset, print.delivery, print.partition, print.headers, print.value, key.separator, line.separator, headers.separator, null.literal.',
    },
    group: { value: 'required', doc: `The share group to consume in (${DEFAULT_GROUP}).` },
    'key-deserializer': { value: 'required', doc: 'Has no effect: keys are printed as they are.' },
    'max-messages': { value: 'required', doc: 'End after this many records.' },
    property: { value: 'required', repeats: true, doc: 'Deprecated: as --formatter-property.' },
    reject: { value: 'none', doc: 'Reject the records: nobody gets them again.' },
    'reject-message-on-error': { value: 'none', doc: 'Reject a record that cannot be shown.' },
    release: { value: 'none', doc: 'Release the records: they are delivered again.' },
    'timeout-ms': { value: 'required', doc: 'End when no record came for this long.' },
    topic: { value: 'required', doc: 'REQUIRED: the topic.' },
    'value-deserializer': {
      value: 'required',
      doc: 'Has no effect: values are printed as they are.',
    },
  },
  async run(context) {
    const settings = checkArguments(context.options)
    const { groupId, topic, maxMessages } = settings
    const consumer = new ShareConsumer(context.cluster, {
      groupId,
      topics: [topic],
      // Records that will not be printed are not locked for the other members.
      prefetch: maxMessages < 0 ? PREFETCH : Math.min(PREFETCH, Math.max(0, maxMessages - 1)),
    })
    // What it has locked is free again when it has left.
    context.io.watchReader()
    const stop = () => consumer.stop()
    context.io.signal.addEventListener('abort', stop, { once: true })
    const printer = new Printer(context, consumer, settings)
    try {
      await printer.run()
    } finally {
      context.io.signal.removeEventListener('abort', stop)
      await printer.settle()
      await consumer.close()
      context.printError(`Processed a total of ${printer.count} messages\n`)
    }
    return 0
  },
}

type Outcome = 'accept' | 'release' | 'reject'

interface Settings {
  readonly groupId: string
  readonly topic: string
  /** -1: no limit. */
  readonly maxMessages: number
  /** -1: no limit. */
  readonly timeoutMs: number
  readonly outcome: Outcome
  readonly rejectsOnError: boolean
  readonly format: (record: ShareRecord) => Buffer
}

function checkArguments(options: ParsedOptions): Settings {
  const topic = options.value('topic')
  if (topic === undefined) throw usageError('--topic is a required argument')
  requireOptions(options, 'bootstrap-server')
  if (options.has('reject') && options.has('release')) {
    throw usageError('At most one of --reject and --release may be specified.')
  }
  return {
    groupId: groupOf(options),
    topic,
    maxMessages: options.integer('max-messages') ?? -1,
    timeoutMs: options.integer('timeout-ms') ?? -1,
    outcome: options.has('reject') ? 'reject' : options.has('release') ? 'release' : 'accept',
    rejectsOnError: options.has('reject-message-on-error'),
    format: recordFormatter(options.value('formatter'), formatterProperties(options)),
  }
}

function groupOf(options: ParsedOptions): string {
  const given = [options.value('group'), clientProperties(options).get('group.id')]
  const names = new Set(given.filter(name => name !== undefined))
  if (names.size > 1) {
    const list = [...names].map(name => `'${name}'`).join(', ')
    throw usageError(
      `The group ids provided in different places (directly using '--group', via '--command-property', or via '--command-config') do not match. Detected group ids: ${list}`,
    )
  }
  const [name = DEFAULT_GROUP] = names
  return name
}

class Printer {
  readonly #context: ToolContext
  readonly #consumer: ShareConsumer
  readonly #settings: Settings
  readonly #unsettled = new Set<Promise<void>>()
  count = 0

  constructor(context: ToolContext, consumer: ShareConsumer, settings: Settings) {
    this.#context = context
    this.#consumer = consumer
    this.#settings = settings
  }

  /** Prints records until there are enough, none comes in time, or the user ends it. */
  async run(): Promise<void> {
    const { maxMessages } = this.#settings
    while (maxMessages < 0 || this.count < maxMessages) {
      const record = await this.#next()
      if (record === null) return
      this.count++
      await this.#print(record)
      if (this.#unsettled.size >= MAX_UNSETTLED) await this.settle()
    }
  }

  /** Waits until the broker has noted what became of the records. */
  async settle(): Promise<void> {
    await Promise.all(this.#unsettled)
  }

  async #next(): Promise<ShareRecord | null> {
    const { timeoutMs } = this.#settings
    let isLate = false
    const timer =
      timeoutMs < 0
        ? undefined
        : setTimeout(() => {
            isLate = true
            this.#consumer.stop()
          }, timeoutMs)
    try {
      const record = await this.#consumer.next()
      if (record === null && isLate) {
        this.#logError('Error processing message, terminating consumer process: ')
        this.#context.printError('org.apache.kafka.common.errors.TimeoutException\n')
      }
      return record
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      throw new ToolError(javaException(error), { cause: error })
    } finally {
      clearTimeout(timer)
    }
  }

  async #print(record: ShareRecord): Promise<void> {
    const { format, outcome, rejectsOnError } = this.#settings
    let text: Buffer
    try {
      text = format(record)
    } catch (error) {
      if (!rejectsOnError) throw error
      this.#logError(`Error processing message, rejecting this message: ${javaException(error)}`)
      this.#settle(record, 'reject')
      return
    }
    await this.#context.io.stdout.write(text)
    this.#settle(record, outcome)
  }

  /** Does not wait: the answers to many records come together. */
  #settle(record: ShareRecord, outcome: Outcome): void {
    const settled = record[outcome]()
      .catch((error: unknown) => {
        const name = `${record.topic}-${record.partition} at offset ${record.offset}`
        this.#logError(`Could not ${outcome} the record of ${name}: ${javaException(error)}`)
      })
      .finally(() => this.#unsettled.delete(settled))
    this.#unsettled.add(settled)
  }

  #logError(text: string): void {
    this.#context.log('ERROR', text, LOGGER)
  }
}
