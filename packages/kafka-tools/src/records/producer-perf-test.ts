// kafka-producer-perf-test
// Difference from the Java tool: --print-metrics has the client's few own figures.
import { randomUUID } from 'node:crypto'
import { Producer, type ProducerOptions, TransactionalProducer } from '@weir/client'
import { type Codec, codecOfId } from '@weir/protocol'
import { type ParsedOptions, ToolError, usageError } from '../parsing/option-parser.ts'
import { clientProperties, type KafkaTool, readText, type ToolContext } from '../tool.ts'
import { LatencyWindow } from './latency-window.ts'
import { recordKeys, type SeededNumbers, seededNumbers } from './record-keys.ts'

const REPORT_MS = 5_000
const CODECS: readonly (string | null)[] = [0, 1, 2, 3, 4].map(codecOfId)
const TRANSACTION_MS = 3_000
/** Records that may be on their way before the loop looks at the time again. */
const CHUNK = 100

export const producerPerfTool: KafkaTool = {
  description: 'This tool is used to verify the producer performance.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'The addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of producer settings.' },
    'command-property': { value: 'many', repeats: true, doc: 'Producer settings, key=value ...' },
    'key-distribution': {
      value: 'required',
      doc: 'Keys are none (the default), range (round the key range) or random.',
    },
    'num-records': { value: 'required', doc: 'REQUIRED: how many records are sent.' },
    'payload-delimiter': { value: 'required', doc: 'Between the payloads of --payload-file: \\n.' },
    'payload-file': { value: 'required', doc: 'A file of payloads, of which each record has one.' },
    'payload-monotonic': { value: 'none', doc: 'Payloads count up from 0.' },
    'print-metrics': { value: 'none', doc: 'Print figures of the producer at the end.' },
    'producer-props': { value: 'many', repeats: true, doc: 'Deprecated: as --command-property.' },
    'producer.config': { value: 'required', doc: 'Deprecated: as --command-config.' },
    'random-seed': {
      value: 'required',
      doc: 'Another number gives other random keys and payloads; 0 unless given.',
    },
    'record-key-range': { value: 'required', doc: 'Keys are numbers from 0 to below this.' },
    'record-size': { value: 'required', doc: 'Bytes of a payload.' },
    'reporting-interval': { value: 'required', doc: 'Milliseconds between two lines.' },
    throughput: {
      value: 'required',
      doc: 'REQUIRED: records a second; -1 for as many as it takes.',
    },
    topic: { value: 'required', doc: 'REQUIRED: the topic.' },
    'transaction-duration-ms': {
      value: 'required',
      doc: 'Write in transactions, each committed after this time: 3000.',
    },
    'transactional-id': {
      value: 'required',
      doc: 'Write in transactions with this id; by default a new one.',
    },
    'warmup-records': {
      value: 'required',
      doc: 'Records at the beginning that the last line leaves out.',
    },
  },
  async run(context) {
    const { options } = context
    const plan = planOf(options)
    warnDeprecated(context)
    const transactions = transactionsOf(context)
    await transactions?.init()
    const producer = new Producer(context.cluster, { ...producerOptions(options), transactions })
    const steady = new LatencyWindow()
    const all = plan.warmupCount > 0 ? new LatencyWindow() : steady
    await send(context, producer, plan, { all, steady })
    context.print(`${all.summary()}\n`)
    if (all !== steady) context.print(`${steady.summary()}\n`)
    if (options.has('print-metrics')) {
      context.print(`\nMetric Name : Value\nproducer-metrics:record-send-total : ${all.count}\n`)
    }
    return 0
  },
}

interface Plan {
  readonly topic: string
  readonly count: number
  readonly warmupCount: number
  /** Records a second. */
  readonly rate: number
  readonly reportMs: number
  /** How long a transaction takes; null: there are none. */
  readonly transactionMs: number | null
  readonly payloadOf: (index: number) => Buffer
  readonly keyOf: (index: number) => string | null
}

function planOf(options: ParsedOptions): Plan {
  for (const name of ['topic', 'num-records', 'throughput']) {
    if (!options.has(name))
      throw usageError(`producer-performance: error: argument --${name} is required`)
  }
  const throughput = Number(options.value('throughput'))
  if (Number.isNaN(throughput)) {
    throw new ToolError(`argument --throughput: could not convert '${options.value('throughput')}'`)
  }
  const count = options.integer('num-records') ?? 0
  const warmupCount = options.integer('warmup-records') ?? 0
  if (warmupCount >= count && warmupCount > 0) {
    throw new ToolError('The value for --warmup-records must be strictly fewer than --num-records.')
  }
  const numbers = seededNumbers(options.integer('random-seed') ?? 0)
  return {
    topic: options.value('topic') ?? '',
    count,
    warmupCount,
    rate: throughput > 0 ? throughput : Number.POSITIVE_INFINITY,
    reportMs: options.integer('reporting-interval') ?? REPORT_MS,
    transactionMs: transactionMsOf(options),
    payloadOf: payloads(options, numbers),
    keyOf: recordKeys(options, numbers),
  }
}

function payloads(options: ParsedOptions, numbers: SeededNumbers): Plan['payloadOf'] {
  const given = ['record-size', 'payload-file', 'payload-monotonic'].filter(name =>
    options.has(name),
  )
  if (given.length !== 1) {
    throw usageError(
      'producer-performance: error: one of the arguments --record-size --payload-file --payload-monotonic is required',
    )
  }
  if (options.has('payload-monotonic')) return index => Buffer.from(String(index))
  const path = options.value('payload-file')
  if (path !== undefined) {
    const delimiter = (options.value('payload-delimiter') ?? '\\n').replaceAll('\\n', '\n')
    const list = readText(path)
      .split(delimiter)
      .map(text => Buffer.from(text))
    if (list.at(-1)?.length === 0) list.pop()
    if (list.length === 0) throw new ToolError('File does not exist or empty file provided.')
    return () => list[numbers(list.length)] ?? Buffer.alloc(0)
  }
  const size = options.integer('record-size') ?? 0
  if (size <= 0) throw new ToolError('--record-size should be greater than zero.')
  return () => randomLetters(size, numbers)
}

function randomLetters(size: number, numbers: SeededNumbers): Buffer {
  const letters = Buffer.allocUnsafe(size)
  for (let at = 0; at < size; at++) letters[at] = 65 + numbers(26)
  return letters
}

function warnDeprecated(context: ToolContext): void {
  const names = [
    ['producer-props', 'command-property'],
    ['producer.config', 'command-config'],
  ] as const
  for (const [old, replacement] of names) {
    if (!context.options.has(old)) continue
    context.print(
      `Option --${old} has been deprecated and will be removed in a future version. Use --${replacement} instead.\n`,
    )
  }
}

function producerOptions(options: ParsedOptions): ProducerOptions {
  const properties = clientProperties(options)
  const acks = properties.get('acks') ?? 'all'
  const codec = properties.get('compression.type') ?? 'none'
  if (!CODECS.includes(codec)) throw new ToolError(`Unknown compression name: ${codec}`)
  return {
    acks: acks === '0' ? 0 : acks === '1' ? 1 : -1,
    isIdempotent: acks !== '0' && acks !== '1' && properties.get('enable.idempotence') !== 'false',
    compression: codec as Codec,
    lingerMs: Number(properties.get('linger.ms') ?? 5),
    batchBytes: Number(properties.get('batch.size') ?? 16_384),
    bufferBytes: Number(properties.get('buffer.memory') ?? 33_554_432),
    deliveryTimeoutMs: Number(properties.get('delivery.timeout.ms') ?? 120_000),
    allowAutoTopicCreation: true,
  }
}

function transactionMsOf(options: ParsedOptions): number | null {
  const durationMs = options.integer('transaction-duration-ms')
  if (durationMs !== undefined && durationMs <= 0) {
    throw new ToolError('--transaction-duration-ms should be greater than zero.')
  }
  const hasId = options.has('transactional-id') || clientProperties(options).has('transactional.id')
  return durationMs ?? (hasId ? TRANSACTION_MS : null)
}

function transactionsOf({ cluster, options }: ToolContext): TransactionalProducer | null {
  if (transactionMsOf(options) === null) return null
  const properties = clientProperties(options)
  if (!['all', '-1'].includes(properties.get('acks') ?? 'all')) {
    throw new ToolError('Must set acks to all in order to use the idempotent producer.')
  }
  if (properties.get('enable.idempotence') === 'false') {
    throw new ToolError('Cannot set a transactional.id without also enabling idempotence.')
  }
  return new TransactionalProducer(cluster, {
    transactionalId:
      options.value('transactional-id') ??
      properties.get('transactional.id') ??
      `performance-producer-${randomUUID()}`,
    timeoutMs: Number(properties.get('transaction.timeout.ms') ?? 60_000),
  })
}

async function send(
  context: ToolContext,
  producer: Producer,
  plan: Plan,
  windows: { readonly all: LatencyWindow; readonly steady: LatencyWindow },
): Promise<void> {
  let current = new LatencyWindow()
  const startedMs = performance.now()
  let begunMs: number | null = null
  const report = setInterval(() => {
    context.print(`${current.line()}\n`)
    current = new LatencyWindow()
  }, plan.reportMs)
  try {
    for (let index = 0; index < plan.count && !context.io.signal.aborted; index++) {
      const value = plan.payloadOf(index)
      const sentMs = performance.now()
      const targets = new Set([windows.all, ...(index >= plan.warmupCount ? [windows.steady] : [])])
      await producer.enqueue({ topic: plan.topic, key: plan.keyOf(index), value }, error => {
        if (error !== null) {
          context.printError(`${error.name}: ${error.message}\n`)
          return
        }
        const latencyMs = performance.now() - sentMs
        for (const each of targets) each.add(latencyMs, value.length)
        current.add(latencyMs, value.length)
      })
      begunMs ??= sentMs
      if (plan.transactionMs !== null && sentMs - begunMs >= plan.transactionMs) {
        await producer.commit()
        begunMs = null
      }
      const aheadMs = ((index + 1) / plan.rate) * 1_000 - (performance.now() - startedMs)
      if (aheadMs > 1) await sleep(aheadMs)
      else if (index % CHUNK === 0) await sleep(0)
    }
    if (plan.transactionMs !== null && begunMs !== null) await producer.commit()
    else await producer.flush()
  } finally {
    clearInterval(report)
  }
}

function sleep(delayMs: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, delayMs))
}
