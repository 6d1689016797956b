// weir transactions describe
import { type DescribedTransaction, describeTransaction } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError } from '../../errors.ts'
import type { Output } from '../../io/io.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderFields } from '../../output/table.ts'
import { formatDurationMs } from '../../values/duration.ts'

export const describeTransactionsCommand = defineCommand({
  positionals: {
    transactions: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'Transactional ids',
    },
  },
  options: { ...bootstrapOption, ...jsonOption },
  examples: [['$0 transactions describe billing-1', 'show the producer, state and partitions']],
  completePositional: ['none'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const described: DescribedTransaction[] = []
      for (const transactionalId of args.transactions) {
        const transaction = await describeTransaction(cluster, transactionalId)
        if (transaction === null) {
          throw new CommandError(
            `the transactional id '${transactionalId}' does not exist (see 'weir transactions list')`,
          )
        }
        described.push(transaction)
      }
      if (args.json) printJson(io, described)
      else void io.stdout.write(described.map(each => render(io.stdout, each)).join('\n'))
      return 0
    })
  },
})

function render(output: Output, transaction: DescribedTransaction): string {
  const { startMs, partitions, producerId, producerEpoch } = transaction
  const isOpen = transaction.state === 'Ongoing' || transaction.state.startsWith('Prepare')
  const ageMs = startMs === null || !isOpen ? null : Math.max(0, Date.now() - startMs)
  return renderFields(output, [
    { name: 'Transactional id', value: transaction.transactionalId, style: 'cyan' },
    { name: 'State', value: transaction.state },
    { name: 'Producer', value: `${producerId}, epoch ${producerEpoch}` },
    { name: 'Coordinator', value: `node ${transaction.coordinatorId}` },
    { name: 'Open for', value: ageMs === null ? null : formatDurationMs(ageMs) },
    { name: 'Timeout', value: formatDurationMs(transaction.timeoutMs) },
    {
      name: transaction.state.startsWith('Prepare') ? 'Awaiting markers' : 'Partitions',
      value: partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(', '),
    },
  ])
}
