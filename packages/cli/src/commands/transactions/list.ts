// weir transactions list
import { listTransactions } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { parseDurationMs } from '../../values/duration.ts'

const STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const

export const listTransactionsCommand = defineCommand({
  positionals: {},
  options: {
    ...bootstrapOption,
    ...jsonOption,
    state: {
      type: 'string',
      array: true,
      choices: STATES,
      describe: 'Show only transactions in this state',
    },
    'older-than': {
      type: 'string',
      describe: 'Show only transactions that have been open for longer than this, such as 5m',
      requiresArg: true,
    },
  },
  examples: [
    ['$0 transactions list', 'list every transactional id and its state'],
    [
      '$0 transactions list --state Ongoing --older-than 5m',
      'find long transactions, which block read_committed consumers',
    ],
  ],
  async run({ io }, args) {
    const olderThan = args['older-than']
    const filter = {
      states: args.state ?? [],
      ...(olderThan === undefined ? {} : { minDurationMs: parseDurationMs(olderThan) }),
    }
    return await withCluster(io, args, async cluster => {
      const transactions = await listTransactions(cluster, filter)
      if (args.json) printJson(io, transactions)
      else if (transactions.length === 0) void io.stderr.write('There are no transactions.\n')
      else {
        void io.stdout.write(
          renderTable(
            io.stdout,
            [
              { title: 'TRANSACTIONAL ID', cell: row => row.transactionalId },
              { title: 'STATE', cell: row => row.state },
              { title: 'PRODUCER', cell: row => row.producerId, align: 'right' },
              { title: 'COORDINATOR', cell: row => row.coordinatorId, align: 'right' },
            ],
            transactions,
          ),
        )
      }
      return 0
    })
  },
})
