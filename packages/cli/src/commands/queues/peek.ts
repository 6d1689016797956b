// weir queues peek: the records that members get next. No delivery is counted.
import { type Cluster, type ConsumerRecord, Fetcher, type TopicPartition } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { type PrintableRecord, parseRecordFormat } from '../../output/record-format.ts'
import { recordToJson } from '../../output/record-json.ts'
import { partitionsOfQueue, readQueue, shareGroupIds } from '../../queues/queue-state.ts'
import { checkInteger } from '../../values/key-values.ts'

const MAX_RECORDS = 1000
const READ_TIMEOUT_MS = 10_000

export const peekQueueCommand = defineCommand({
  positionals: {
    group: { type: 'string', demandOption: true, describe: 'A share group' },
    topic: { type: 'string', describe: 'Use only this topic' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    max: {
      alias: 'n',
      type: 'number',
      default: 10,
      describe: 'The number of records per partition',
    },
    format: {
      alias: 'f',
      type: 'string',
      default: '%t-%p/%o\\t%k\\t%s\\n',
      describe: "The output format, as for 'weir consume --format'",
      requiresArg: true,
    },
  },
  examples: [['$0 queues peek mails -n 3', 'show the next three records of each partition']],
  completePositional: ['groups', 'topics'],
  async run({ io }, args) {
    const nextCount = checkInteger(args.max, '--max', { min: 1, max: MAX_RECORDS }) ?? 1
    const format = parseRecordFormat(args.format)
    return await withCluster(io, args, async cluster => {
      await shareGroupIds(cluster, [args.group])
      const partitions = await partitionsOfQueue(cluster, args.group, args.topic)
      const states = await readQueue(cluster, args.group, partitions, { nextCount })
      let count = 0
      for (const { topic, partition, nextOffsets } of states) {
        for (const record of await readRecords(cluster, { topic, partition }, nextOffsets)) {
          const line = args.json ? Buffer.from(`${recordToJson(record)}\n`) : format(record)
          void io.stdout.write(line)
          count++
        }
      }
      if (count === 0 && !args.json) void io.stderr.write('No records are waiting.\n')
      return 0
    })
  },
})

/** In the order of the offsets, which may jump. Records that are gone meanwhile are left out. */
async function readRecords(
  cluster: Cluster,
  place: TopicPartition,
  offsets: readonly number[],
): Promise<PrintableRecord[]> {
  const found = new Map<number, ConsumerRecord>()
  const endMs = cluster.env.clock.monotonicMs() + READ_TIMEOUT_MS
  for (const offset of offsets) {
    if (found.has(offset)) continue
    const fetcher = new Fetcher(cluster, { onOutOfRange: 'earliest' })
    try {
      fetcher.assign([{ ...place, offset }])
      const records = await fetcher.poll(Math.max(0, endMs - cluster.env.clock.monotonicMs()))
      for (const record of records) found.set(record.offset, record)
    } finally {
      fetcher.close()
    }
  }
  return offsets.flatMap(offset => found.get(offset) ?? [])
}
