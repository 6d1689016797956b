// weir elect-leaders: makes the preferred replica the leader again, or elects an unclean leader.
import { type ElectionOutcome, type ElectionType, electLeaders } from '@weir/client'
import { defineCommand } from '../command.ts'
import { withCluster } from '../connection/connect.ts'
import { selectedPartitions, topicsOrAll } from '../lookups/selected-partitions.ts'
import { bootstrapOption, jsonOption, topicsPositional, yesOption } from '../options.ts'
import { confirm } from '../output/confirm.ts'
import { printJson } from '../output/json.ts'

export const electLeadersCommand = defineCommand({
  positionals: topicsPositional,
  options: {
    ...bootstrapOption,
    ...jsonOption,
    all: {
      type: 'boolean',
      default: false,
      describe: 'Run the election for all partitions of all topics',
    },
    unclean: {
      type: 'boolean',
      default: false,
      describe:
        'Elect an out-of-sync replica if no in-sync replica is available; this can lose records',
    },
    ...yesOption,
  },
  examples: [
    ['$0 elect-leaders --all', 'elect the preferred leader of each partition'],
    ['$0 elect-leaders orders:0 --unclean', 'run an unclean election, after a confirmation'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const selections = topicsOrAll(args)
    const type: ElectionType = args.unclean ? 'unclean' : 'preferred'
    return await withCluster(io, args, async cluster => {
      const partitions = selections && (await selectedPartitions(cluster, selections))
      if (args.unclean && !args.yes) {
        const what = args.all
          ? 'run it for every partition without a leader'
          : args.topics.join(', ')
        await confirm(io, {
          warning: `An unclean election of ${what} permanently loses the records that only the offline replicas have.`,
          expected: 'lose records',
        })
      }
      const outcomes = await electLeaders(cluster, type, partitions)
      const counted = outcomes.filter(({ error }) => error?.errorName !== 'ELECTION_NOT_NEEDED')
      if (args.json) {
        printJson(
          io,
          outcomes.map(({ error, ...place }) => ({ ...place, error: error?.errorName ?? null })),
        )
      } else if (counted.length === 0) {
        void io.stderr.write('No election was needed.\n')
      } else {
        void io.stdout.write(counted.map(renderOutcome).join(''))
      }
      return counted.some(outcome => outcome.error !== null) ? 1 : 0
    })
  },
})

function renderOutcome({ topic, partition, error }: ElectionOutcome): string {
  const place = `${topic}-${partition}`
  if (error === null) return `Elected a leader for ${place}\n`
  const reason = error.message.startsWith(`${place}: `)
    ? error.message.slice(place.length + 2)
    : error.message
  return `Could not elect a leader for ${place}: ${reason}\n`
}
