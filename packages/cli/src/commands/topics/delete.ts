// weir topics delete
import { deleteTopics } from '@weir/client'
import { errorName } from '@weir/protocol'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { throwFirst } from '../../errors.ts'
import { findTopics } from '../../lookups/names.ts'
import { bootstrapOption, jsonOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { counted } from '../../output/counted.ts'
import { printJson } from '../../output/json.ts'

export const deleteTopicsCommand = defineCommand({
  positionals: {
    topics: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'The names of the topics',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    ...yesOption,
    'if-exists': {
      type: 'boolean',
      default: false,
      describe: 'Succeed if the topic does not exist',
    },
  },
  examples: [
    ['$0 topics delete old-orders', 'delete a group, after a confirmation'],
    ['$0 topics delete a b --yes', 'delete without a confirmation'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      let names: readonly string[] = args.topics
      if (args['if-exists']) {
        const { topics: found } = await cluster.retry(() => cluster.refreshMetadata(names))
        // What this user may not see is not known to be gone.
        const gone = found.filter(
          each => errorName(each.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION',
        )
        names = names.filter(name => !gone.some(each => each.name === name))
      }
      if (names.length === 0) {
        if (args.json) printJson(io, [])
        return 0
      }
      const topics = await findTopics(cluster, names)
      if (!args.yes) {
        const count = topics.reduce((sum, topic) => sum + topic.partitions.length, 0)
        const what = topics.length === 1 ? `topic '${names[0]}'` : `${topics.length} topics`
        await confirm(io, {
          warning: `This permanently deletes ${what} and all records in ${counted(count, 'partition')}.`,
          expected: topics.length === 1 ? (names[0] ?? '') : `delete ${topics.length} topics`,
        })
      }
      const outcomes = await deleteTopics(cluster, names)
      if (args.json) {
        printJson(
          io,
          outcomes.map(({ name, error }) => ({ name, error: error?.errorName ?? null })),
        )
      } else {
        for (const outcome of outcomes) {
          if (outcome.error === null) void io.stdout.write(`Deleted ${outcome.name}\n`)
        }
      }
      throwFirst(outcomes)
      return 0
    })
  },
})
