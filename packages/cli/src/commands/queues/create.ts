// weir queues create: a topic, its share group and its dead letter topic, in one step.
import { alterConfigs, createTopics, listTopics } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { throwFirst } from '../../errors.ts'
import { featuresOff } from '../../lookups/features-off.ts'
import { withSuggestion } from '../../lookups/setting-names.ts'
import { bootstrapOption, MAX_REPLICAS } from '../../options.ts'
import { checkInteger, parseKeyValues } from '../../values/key-values.ts'

const MAX_PARTITIONS = 100_000

export const createQueueCommand = defineCommand({
  positionals: {
    name: {
      type: 'string',
      demandOption: true,
      describe: 'The name of the topic and of the share group',
    },
  },
  options: {
    ...bootstrapOption,
    partitions: {
      alias: 'p',
      type: 'number',
      describe: 'The number of partitions of the topic',
      defaultDescription: "the cluster's num.partitions",
    },
    replicas: {
      alias: 'r',
      type: 'number',
      describe: 'The replication factor of the topic and its dead-letter topic',
      defaultDescription:
        "that of the topic if it exists, or the cluster's default.replication.factor",
    },
    config: {
      alias: 'c',
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'A group setting, as NAME=VALUE (repeatable)',
      nargs: 1,
    },
  },
  examples: [
    [
      '$0 queues create mails',
      'create the topic mails, the group mails and the dead-letter topic dlq.mails',
    ],
    [
      '$0 queues create payments -c weir.share.retry.backoff.ms=1000 -c weir.share.order=key',
      'create a queue with a retry backoff and ordering by key',
    ],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    const { name } = args
    const partitionCount =
      checkInteger(args.partitions, '--partitions', { min: 1, max: MAX_PARTITIONS }) ?? -1
    const replicas = checkInteger(args.replicas, '--replicas', { min: 1, max: MAX_REPLICAS })
    const asked = parseKeyValues(args.config, '--config')
    const deadLetters = `dlq.${name}`
    const settings = new Map([
      ['share.auto.offset.reset', 'earliest'],
      ['errors.deadletterqueue.topic.name', deadLetters],
      ['errors.deadletterqueue.copy.record.enable', 'true'],
      ['weir.share.dead.letter.headers', 'true'],
      ...asked,
    ])
    return await withCluster(io, args, async cluster => {
      // The settings first: if one is wrong, nothing was made.
      const changes = [...settings].map(([key, value]) => ({ name: key, value }))
      await withSuggestion('group', [...asked.keys()], () =>
        alterConfigs(cluster, { type: 'group', name }, changes),
      )
      const configs = new Map([['errors.deadletterqueue.group.enable', 'true']])
      const existing = (await listTopics(cluster)).find(topic => topic.name === name)
      const replicationFactor = replicas ?? existing?.partitions[0]?.replicas.length ?? -1
      const size = { partitionCount, replicationFactor }
      const outcomes = await createTopics(cluster, [
        { name, ...size },
        { name: deadLetters, ...size, configs },
      ])
      const isThere = outcomes.filter(each => each.error?.errorName === 'TOPIC_ALREADY_EXISTS')
      throwFirst(outcomes.filter(each => !isThere.includes(each)))
      void io.stdout.write(
        `Queue ${name}: topic ${name}, group ${name}, dead-letter topic ${deadLetters}\n`,
      )
      for (const { name: topic } of isThere) {
        void io.stderr.write(`Topic ${topic} already exists and was not changed.\n`)
      }
      const off = (await featuresOff(cluster)).find(each => each.name === 'share.version')
      if (off !== undefined) void io.stderr.write(`Warning: ${off.problem}. ${off.advice}\n`)
      return 0
    })
  },
})
