// weir transactions find-hanging
import { findHangingTransactions, type OpenTransaction } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import type { Output } from '../../io/io.ts'
import {
  abortCommandOf,
  DEFAULT_MIN_AGE_MS,
  hangingTransactions,
} from '../../lookups/hanging-transactions.ts'
import { selectedPartitions } from '../../lookups/selected-partitions.ts'
import { bootstrapOption, jsonOption, topicsPositional } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { formatDurationMs, parseDurationMs } from '../../values/duration.ts'
import { parseTopicSelection } from '../../values/key-values.ts'

export const findHangingCommand = defineCommand({
  positionals: topicsPositional,
  options: {
    ...bootstrapOption,
    ...jsonOption,
    'older-than': {
      type: 'string',
      describe: 'Show only transactions whose last record is older than this',
      defaultDescription: '15m',
      requiresArg: true,
    },
  },
  examples: [
    ['$0 transactions find-hanging', 'search all topics; the exit code is 1 if one is found'],
    ['$0 transactions find-hanging orders:3', 'search one partition'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const olderThan = args['older-than']
    const minAgeMs = olderThan === undefined ? DEFAULT_MIN_AGE_MS : parseDurationMs(olderThan)
    return await withCluster(io, args, async cluster => {
      const selections = args.topics.map(parseTopicSelection)
      const hanging =
        selections.length === 0
          ? await hangingTransactions(cluster, minAgeMs)
          : await findHangingTransactions(cluster, await selectedPartitions(cluster, selections), {
              minAgeMs,
            })
      const rows = hanging.map(each => ({ ...each, endedBy: abortCommandOf(each) }))
      if (args.json) printJson(io, rows)
      else if (rows.length === 0) void io.stderr.write('There are no hanging transactions.\n')
      else void io.stdout.write(render(io.stdout, hanging))
      return rows.length === 0 ? 0 : 1
    })
  },
})

function render(output: Output, hanging: readonly OpenTransaction[]): string {
  const nowMs = Date.now()
  const table = renderTable(
    output,
    [
      { title: 'TOPIC', cell: row => row.topic },
      { title: 'PARTITION', cell: row => row.partition, align: 'right' },
      { title: 'PRODUCER', cell: row => row.producer.producerId, align: 'right' },
      { title: 'EPOCH', cell: row => row.producer.producerEpoch, align: 'right' },
      { title: 'START OFFSET', cell: row => row.producer.transactionStartOffset, align: 'right' },
      {
        title: 'IDLE FOR',
        cell: row => formatDurationMs(Math.max(0, nowMs - row.producer.lastTimestampMs)),
        align: 'right',
      },
    ],
    hanging,
  )
  return `${table}\nTo abort them:\n${hanging.map(each => `  ${abortCommandOf(each)}\n`).join('')}`
}
