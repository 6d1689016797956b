// kafka-consumer-perf-test
import { GroupConsumer, listTopics } from '@weir/client'
import { namePattern } from '../parsing/name-pattern.ts'
import { requireOptions, usageError } from '../parsing/option-parser.ts'
import { clientProperties, type KafkaTool, type ToolContext } from '../tool.ts'

const MIB = 1024 * 1024
const POLL_MS = 100
const TIMEOUT_MS = 10_000
const REPORT_MS = 5_000

export const consumerPerfTool: KafkaTool = {
  description: 'This tool is used to verify the consumer performance.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of consumer settings.' },
    'command-property': { value: 'required', repeats: true, doc: 'A consumer setting, key=value.' },
    'consumer.config': { value: 'required', doc: 'Deprecated: as --command-config.' },
    'date-format': { value: 'required', doc: 'Has no effect: times are yyyy-MM-dd HH:mm:ss:SSS.' },
    'fetch-size': { value: 'required', doc: 'Bytes of a partition in one request.' },
    'from-latest': { value: 'none', doc: 'Begin at the end where nothing is committed.' },
    group: { value: 'required', doc: 'The group to consume in.' },
    'hide-header': { value: 'none', doc: 'Leave out the first line.' },
    include: { value: 'required', doc: 'A regular expression of topics.' },
    messages: { value: 'required', doc: 'Deprecated: as --num-records.' },
    'num-records': { value: 'required', doc: 'REQUIRED: how many records are consumed.' },
    'print-metrics': { value: 'none', doc: 'Has no effect.' },
    'reporting-interval': { value: 'required', doc: 'Milliseconds between two detailed lines.' },
    'show-detailed-stats': { value: 'none', doc: 'A line for each interval.' },
    'socket-buffer-size': { value: 'required', doc: 'Has no effect.' },
    timeout: { value: 'required', doc: 'End when nothing came for this many milliseconds.' },
    topic: { value: 'required', doc: 'The topic.' },
  },
  async run(context) {
    const { options } = context
    requireOptions(options, 'bootstrap-server')
    if (options.has('messages')) {
      context.print('Warning: --messages is deprecated. Use --num-records instead.\n')
    }
    const wanted = options.integer('num-records') ?? options.integer('messages')
    if (wanted === undefined) throw usageError('Missing required argument "[num-records]"')
    if (options.has('topic') === options.has('include')) {
      throw usageError('Exactly one of the following arguments is required: [topic], [include]')
    }
    const isDetailed = options.has('show-detailed-stats')
    if (!options.has('hide-header')) context.print(`${header(isDetailed)}\n`)
    const total = await consume(context, wanted)
    if (!isDetailed) context.print(`${total.row(total.startedAtMs)}\n`)
    return 0
  },
}

function header(isDetailed: boolean): string {
  const times = isDetailed ? 'time, threadId' : 'start.time, end.time'
  return `${times}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec`
}

async function consume(context: ToolContext, wanted: number): Promise<Figures> {
  const { options, cluster, io } = context
  const properties = clientProperties(options)
  const fetchBytes = options.integer('fetch-size')
  const consumer = new GroupConsumer(cluster, {
    groupId:
      options.value('group') ??
      properties.get('group.id') ??
      `perf-consumer-${Math.floor(Math.random() * 100_000)}`,
    topics: await topicsOf(context),
    startAt: options.has('from-latest') ? 'latest' : 'earliest',
    ...(fetchBytes === undefined ? {} : { partitionMaxBytes: fetchBytes }),
  })
  const timeoutMs = options.integer('timeout') ?? TIMEOUT_MS
  const reportMs = options.integer('reporting-interval') ?? REPORT_MS
  const total = new Figures(null)
  let interval = new Figures(total)
  consumer.onAssigned(() => total.joined())
  let heardMs = performance.now()
  try {
    while (total.count < wanted && !io.signal.aborted) {
      const records = await consumer.poll(POLL_MS)
      const nowMs = performance.now()
      if (records.length > 0) heardMs = nowMs
      for (const { key, value } of records.slice(0, wanted - total.count)) {
        total.add((key?.length ?? 0) + (value?.length ?? 0))
      }
      if (options.has('show-detailed-stats') && nowMs - interval.startedMs >= reportMs) {
        context.print(`${interval.row(null)}\n`)
        interval = new Figures(total)
      }
      if (nowMs - heardMs <= timeoutMs) continue
      context.print(
        `WARNING: Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.\n`,
      )
      break
    }
    total.stopped()
  } finally {
    await consumer.close()
  }
  return total
}

async function topicsOf({ options, cluster }: ToolContext): Promise<string[]> {
  const topic = options.value('topic')
  if (topic !== undefined) return [topic]
  const pattern = namePattern(options.value('include') ?? '')
  return (await listTopics(cluster)).map(each => each.name).filter(name => pattern.test(name))
}

/** The figures of the whole run, or of an interval of it. */
class Figures {
  readonly startedMs = performance.now()
  readonly startedAtMs = Date.now()
  readonly #whole: Figures | null
  readonly #before: { readonly count: number; readonly bytes: number; readonly joinMs: number }
  count = 0
  bytes = 0
  joinMs = 0
  #endedMs: number | null = null

  constructor(whole: Figures | null) {
    this.#whole = whole
    this.#before =
      whole === null
        ? { count: 0, bytes: 0, joinMs: 0 }
        : { count: whole.count, bytes: whole.bytes, joinMs: whole.joinMs }
  }

  add(bytes: number): void {
    this.count++
    this.bytes += bytes
  }

  /** The first partitions are there. */
  joined(): void {
    if (this.joinMs === 0) this.joinMs = Math.round(performance.now() - this.startedMs)
  }

  stopped(): void {
    this.#endedMs = performance.now()
  }

  /** `startedAtMs` null: a line of an interval, which has the time and the thread. */
  row(startedAtMs: number | null): string {
    const { count, bytes, joinMs } = this.#whole ?? this
    const [newCount, newMib] = [count - this.#before.count, (bytes - this.#before.bytes) / MIB]
    const elapsedMs = Math.max(1, (this.#endedMs ?? performance.now()) - this.startedMs)
    const rebalanceMs = joinMs - this.#before.joinMs
    const fetchMs = Math.max(1, Math.round(elapsedMs) - rebalanceMs)
    const times =
      startedAtMs === null
        ? `${timeText(Date.now())}, 0`
        : `${timeText(startedAtMs)}, ${timeText(startedAtMs + elapsedMs)}`
    const perSecond = (value: number, ms: number) => ((value * 1_000) / ms).toFixed(4)
    return [
      times,
      (bytes / MIB).toFixed(4),
      perSecond(newMib, elapsedMs),
      count,
      perSecond(newCount, elapsedMs),
      rebalanceMs,
      fetchMs,
      perSecond(newMib, fetchMs),
      perSecond(newCount, fetchMs),
    ].join(', ')
  }
}

/** Java's yyyy-MM-dd HH:mm:ss:SSS, in local time. */
function timeText(timeMs: number): string {
  const date = new Date(timeMs)
  const two = (value: number) => String(value).padStart(2, '0')
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`
  const time = [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':')
  return `${day} ${time}:${String(date.getMilliseconds()).padStart(3, '0')}`
}
