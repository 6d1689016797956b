// weir queues redrive: sends dead letters back to where they came from.
import {
  type ChosenLetter,
  chosenLetter,
  type DeadLetter,
  deadLetterTopicOf,
  openDeadLetters,
  Redrive,
  waitingLetters,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { bootstrapOption, executeOption, jsonOption, NOTHING_CHANGED } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { parseTimestampMs } from '../../values/duration.ts'
import { parseKeyValues } from '../../values/key-values.ts'

export const redriveQueueCommand = defineCommand({
  positionals: {
    group: { type: 'string', demandOption: true, describe: 'A share group' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    reason: {
      type: 'string',
      describe: 'Select records whose failure reason contains this text',
      requiresArg: true,
    },
    since: {
      type: 'string',
      describe: 'Select records that were dead-lettered at or after this time',
      requiresArg: true,
    },
    until: {
      type: 'string',
      describe: 'Select records that were dead-lettered before this time',
      requiresArg: true,
    },
    header: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'Select records with this header, as NAME=VALUE (repeatable)',
      nargs: 1,
    },
    max: {
      alias: 'n',
      type: 'number',
      describe: 'The maximum number of records to send, oldest first',
    },
    rate: {
      type: 'number',
      describe: 'The maximum number of records per second',
      defaultDescription: 'no limit',
    },
    'max-returns': {
      type: 'number',
      describe:
        'Skip records that were already sent back this many times, as counted in the header weir-sent-back',
      defaultDescription: 'no limit',
    },
    ...executeOption,
  },
  examples: [
    ['$0 queues redrive payments', 'show how many records would be sent back, and why they failed'],
    ['$0 queues redrive payments --rate 50 --execute', 'send them back at 50 records per second'],
    [
      '$0 queues redrive payments --header customer=acme --execute',
      'select only the records of one customer',
    ],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    const { rate = Number.POSITIVE_INFINITY, max = Number.POSITIVE_INFINITY } = args
    if (!(rate > 0)) throw new UsageError('--rate must be a number above 0')
    if (!(max > 0)) throw new UsageError('--max must be a number above 0')
    const maxReturns = args['max-returns'] ?? Number.POSITIVE_INFINITY
    if (!(maxReturns > 0)) throw new UsageError('--max-returns must be a number above 0')
    const isWanted = filterOf(args)
    return await withCluster(io, args, async cluster => {
      const topic = await deadLetterTopicOf(cluster, args.group)
      if (topic === null) {
        throw new CommandError(
          `group '${args.group}' has no dead-letter topic: errors.deadletterqueue.topic.name is not set`,
        )
      }
      const logs = await openDeadLetters(cluster, topic)
      const chosen: ChosenLetter[] = []
      const summaries = new Map<string, Summary>()
      for await (const letter of waitingLetters(logs)) {
        if (chosen.length + 1 > max) break
        if (!isWanted(letter) || letter.origin.sentBack >= maxReturns) continue
        chosen.push(chosenLetter(letter))
        addTo(summaries, letter)
      }
      if (!args.execute) {
        const rows = [...summaries.values()].sort((a, b) => b.count - a.count)
        if (args.json) printJson(io, rows)
        else void io.stdout.write(renderTable(io.stdout, COLUMNS, rows))
        if (!args.json) void io.stderr.write(`${NOTHING_CHANGED}\n`)
        return 0
      }
      const isInterrupted = () => io.signal.aborted
      const countsReturns = Number.isFinite(maxReturns)
      const redrive = new Redrive(cluster, logs, { rate, countsReturns, isInterrupted })
      await redrive.run(chosen)
      const { sent, sentByOthers } = redrive
      const others = sentByOthers === 0 ? '' : `; another redrive sent ${sentByOthers}`
      if (args.json) printJson(io, { sent, ...(sentByOthers === 0 ? {} : { sentByOthers }) })
      else
        void io.stdout.write(`Sent ${sent} of ${chosen.length} dead-letter records back${others}\n`)
      const failures = redrive.describeFailures()
      if (failures.length > 0) throw new CommandError(failures.join('; '))
      return isInterrupted() ? 1 : 0
    })
  },
})

interface Summary {
  readonly topic: string
  readonly reason: string
  readonly count: number
}

const COLUMNS = [
  { title: 'TOPIC', cell: (row: Summary) => row.topic },
  { title: 'REASON', cell: (row: Summary) => row.reason },
  { title: 'RECORDS', cell: (row: Summary) => row.count, align: 'right' as const },
]

function addTo(summaries: Map<string, Summary>, { origin: { topic, reason } }: DeadLetter): void {
  const key = `${topic}\0${reason}`
  summaries.set(key, { topic, reason, count: (summaries.get(key)?.count ?? 0) + 1 })
}

function filterOf(args: {
  readonly group: string
  readonly reason?: string | undefined
  readonly since?: string | undefined
  readonly until?: string | undefined
  readonly header: readonly string[]
}): (letter: DeadLetter) => boolean {
  const sinceMs = args.since === undefined ? 0 : parseTimestampMs(args.since)
  const untilMs = args.until === undefined ? Number.POSITIVE_INFINITY : parseTimestampMs(args.until)
  const headers = parseKeyValues(args.header, '--header')
  const reason = args.reason?.toLowerCase() ?? ''
  return letter => {
    const { timestamp } = letter.record
    const hasHeaders = [...headers].every(([key, value]) =>
      letter.record.headers.some(each => each.key === key && each.value?.toString() === value),
    )
    const isInTime = timestamp >= sinceMs && timestamp < untilMs
    return (
      letter.origin.group === args.group &&
      letter.origin.reason.toLowerCase().includes(reason) &&
      isInTime &&
      hasHeaders
    )
  }
}
