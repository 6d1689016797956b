// weir reassign cancel: cancels ongoing moves, so that partitions return to their previous
// replicas.
import { alterReassignments } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { throwFirst } from '../../errors.ts'
import { selectedPartitions, topicsOrAll } from '../../lookups/selected-partitions.ts'
import { bootstrapOption, jsonOption, topicsPositional } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { movesUnderWay } from '../../reassign/progress.ts'

export const cancelReassignmentsCommand = defineCommand({
  positionals: topicsPositional,
  options: {
    ...bootstrapOption,
    ...jsonOption,
    all: { type: 'boolean', default: false, describe: 'Cancel all reassignments in progress' },
  },
  examples: [
    ['$0 reassign cancel orders', "keep the topic's original replicas"],
    ['$0 reassign cancel --all', 'cancel all reassignments'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const selections = topicsOrAll(args)
    return await withCluster(io, args, async cluster => {
      const partitions = selections && (await selectedPartitions(cluster, selections))
      const moves = await movesUnderWay(cluster, partitions)
      const outcomes =
        moves.length === 0
          ? []
          : await alterReassignments(
              cluster,
              moves.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
            )
      // A move that finished meanwhile has nothing to cancel.
      const refused = outcomes.filter(
        ({ error }) => error !== null && error.errorName !== 'NO_REASSIGNMENT_IN_PROGRESS',
      )
      const cancelled = outcomes.filter(outcome => outcome.error === null)
      if (args.json) {
        printJson(
          io,
          cancelled.map(({ topic, partition }) => ({ topic, partition })),
        )
      } else if (cancelled.length === 0) void io.stderr.write('No reassignments are in progress.\n')
      else {
        void io.stdout.write(
          cancelled.map(({ topic, partition }) => `Cancelled ${topic}-${partition}\n`).join(''),
        )
      }
      throwFirst(refused)
      return 0
    })
  },
})
