// weir transactions abort
import {
  abortOpenTransaction,
  type Cluster,
  describeProducers,
  describeTransaction,
  fenceProducer,
  type TopicPartition,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { selectedPartitions } from '../../lookups/selected-partitions.ts'
import { bootstrapOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { parseTopicSelection } from '../../values/key-values.ts'

export const abortTransactionCommand = defineCommand({
  positionals: {
    transaction: { type: 'string', describe: 'The transactional id of the producer to fence' },
  },
  options: {
    ...bootstrapOption,
    partition: {
      type: 'string',
      describe:
        'The partition of a hanging transaction, as TOPIC:PARTITION, instead of a transactional id',
      requiresArg: true,
    },
    'start-offset': {
      type: 'number',
      describe: 'The first offset of the hanging transaction',
      requiresArg: true,
    },
    ...yesOption,
  },
  examples: [
    ['$0 transactions abort billing-1', 'fence the producer and abort its transaction'],
    [
      '$0 transactions abort --partition orders:3 --start-offset 120',
      'abort a hanging transaction (see find-hanging)',
    ],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    const { transaction, partition, yes } = args
    const startOffset = args['start-offset']
    if ((transaction === undefined) === (partition === undefined)) {
      throw new UsageError('give a transactional id, or --partition and --start-offset')
    }
    if ((partition === undefined) !== (startOffset === undefined)) {
      throw new UsageError('--partition and --start-offset must be used together')
    }
    return await withCluster(io, args, async cluster => {
      if (transaction !== undefined) {
        const state = await stateOf(cluster, transaction)
        if (!yes) {
          const warning = `This fences the producer of '${transaction}' and aborts its open transaction.`
          await confirm(io, { warning, expected: transaction })
        }
        await fenceProducer(cluster, transaction)
        const result =
          state === 'Ongoing' ? 'aborted its open transaction' : 'found no open transaction'
        void io.stdout.write(`Fenced the producer of ${transaction}, and ${result}\n`)
        return 0
      }
      const place = await partitionOf(cluster, partition ?? '')
      const name = `${place.topic}-${place.partition}`
      const producer = await producerAt(cluster, place, startOffset ?? -1)
      if (!yes) {
        const warning = `This aborts the transaction of producer ${producer.producerId} in ${name}.`
        await confirm(io, { warning, expected: name })
      }
      await abortOpenTransaction(cluster, { ...place, ...producer })
      void io.stdout.write(`Aborted the transaction at offset ${startOffset} of ${name}\n`)
      return 0
    })
  },
})

/** Refuses an unknown id: fencing it would create it. */
async function stateOf(cluster: Cluster, transactionalId: string): Promise<string> {
  const described = await describeTransaction(cluster, transactionalId)
  if (described !== null) return described.state
  throw new CommandError(
    `the transactional id '${transactionalId}' does not exist (see 'weir transactions list')`,
  )
}

async function partitionOf(cluster: Cluster, text: string): Promise<TopicPartition> {
  const [only, ...others] = await selectedPartitions(cluster, [parseTopicSelection(text)])
  if (only !== undefined && others.length === 0) return only
  throw new UsageError(`--partition takes one partition, as in orders:3, not '${text}'`)
}

async function producerAt(cluster: Cluster, partition: TopicPartition, startOffset: number) {
  const [outcome] = await describeProducers(cluster, [partition])
  if (outcome?.error != null) throw outcome.error
  const found = outcome?.value?.find(each => each.transactionStartOffset === startOffset)
  if (found === undefined) {
    throw new CommandError(
      `no open transaction starts at offset ${startOffset} of ${partition.topic}-${partition.partition}`,
    )
  }
  const { producerId, producerEpoch, coordinatorEpoch } = found
  // A producer whose first transaction hangs has not written a marker yet, so the coordinator epoch
  // is unknown.
  return { producerId, producerEpoch, coordinatorEpoch: Math.max(coordinatorEpoch, 0) }
}
