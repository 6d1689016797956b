// weir topics create
import { createTopics } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { throwFirst, UsageError } from '../../errors.ts'
import { withSuggestion } from '../../lookups/setting-names.ts'
import { bootstrapOption, jsonOption, MAX_REPLICAS } from '../../options.ts'
import { counted } from '../../output/counted.ts'
import { printJson } from '../../output/json.ts'
import { checkInteger, parseKeyValues } from '../../values/key-values.ts'

const MAX_PARTITIONS = 100_000

export const createTopicsCommand = defineCommand({
  positionals: {
    topics: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'The names of the new topics',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    partitions: {
      alias: 'p',
      type: 'number',
      describe: 'The number of partitions',
      defaultDescription: "the cluster's num.partitions",
    },
    replicas: {
      alias: 'r',
      type: 'number',
      describe: 'The replication factor',
      defaultDescription: "the cluster's default.replication.factor",
    },
    assignment: {
      type: 'string',
      describe:
        "The broker ids of each partition's replicas; 1:2,2:3 means two partitions with two replicas each",
    },
    config: {
      alias: 'c',
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'A setting, as NAME=VALUE (repeatable)',
      nargs: 1,
    },
    'if-not-exists': {
      type: 'boolean',
      default: false,
      describe: 'Succeed if the topic already exists',
    },
    'dry-run': {
      type: 'boolean',
      default: false,
      describe: 'Validate the change without applying it',
    },
  },
  examples: [
    ['$0 topics create orders --partitions 6', 'create a topic with six partitions'],
    [
      '$0 topics create clicks -c retention.ms=3600000 -c cleanup.policy=delete',
      'create a topic with settings',
    ],
  ],
  async run({ io }, args) {
    const partitionCount =
      checkInteger(args.partitions, '--partitions', { min: 1, max: MAX_PARTITIONS }) ?? -1
    const replicationFactor =
      checkInteger(args.replicas, '--replicas', { min: 1, max: MAX_REPLICAS }) ?? -1
    const configs = parseKeyValues(args.config, '--config')
    const assignments = args.assignment === undefined ? undefined : parseAssignment(args.assignment)
    if (assignments !== undefined && (partitionCount !== -1 || replicationFactor !== -1)) {
      throw new UsageError('--assignment cannot be used with --partitions or --replicas')
    }
    return await withCluster(io, args, async cluster => {
      const wanted = args.topics.map(name => ({
        name,
        partitionCount,
        replicationFactor,
        configs,
        ...(assignments === undefined ? {} : { assignments }),
      }))
      const outcomes = await createTopics(cluster, wanted, { validateOnly: args['dry-run'] })
      const done = outcomes.filter(outcome => outcome.error === null)
      const failed = outcomes.filter(({ error }) => {
        const isThere = error?.errorName === 'TOPIC_ALREADY_EXISTS'
        return error !== null && !(isThere && args['if-not-exists'])
      })
      if (args.json) {
        printJson(
          io,
          outcomes.map(({ error, ...topic }) => ({ ...topic, error: error?.errorName ?? null })),
        )
      } else {
        for (const topic of done) {
          const size =
            topic.partitionCount < 0
              ? ''
              : `: ${counted(topic.partitionCount, 'partition')}, ${counted(topic.replicationFactor, 'replica')}`
          const verb = args['dry-run'] ? 'Would create' : 'Created'
          void io.stdout.write(`${verb} ${topic.name}${size}\n`)
        }
      }
      return await withSuggestion('topic', [...configs.keys()], async () => {
        throwFirst(failed)
        return 0
      })
    })
  },
})

/** `1:2,2:3` -> [[1, 2], [2, 3]] */
export function parseAssignment(text: string): number[][] {
  return text.split(',').map(part => {
    if (!/^\s*\d+(:\d+)*\s*$/.test(part)) {
      throw new UsageError(`'${text}' is not an assignment: write 1:2,2:3`)
    }
    return part.trim().split(':').map(Number)
  })
}
