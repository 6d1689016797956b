// weir queues purge: gives up what waits in a queue, all of it or that of a tenant or a key.
import { purgeQueue } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { bootstrapOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { counted } from '../../output/counted.ts'
import { partitionsOfQueue, shareGroupIds } from '../../queues/queue-state.ts'

export const purgeQueueCommand = defineCommand({
  positionals: {
    group: { type: 'string', demandOption: true, describe: 'A share group' },
    topic: { type: 'string', describe: 'Use only this topic' },
  },
  options: {
    ...bootstrapOption,
    tenant: {
      type: 'string',
      describe: 'Apply only to the records of this tenant',
      requiresArg: true,
    },
    key: { type: 'string', describe: 'Purge only the records with this key', requiresArg: true },
    ...yesOption,
  },
  examples: [
    ['$0 queues purge mails', 'skip all waiting records; acquired records are not affected'],
    ['$0 queues purge mails --tenant acme', 'skip only the records of one tenant'],
  ],
  completePositional: ['groups', 'topics'],
  async run({ io }, args) {
    const { group, tenant = null, key = null } = args
    return await withCluster(io, args, async cluster => {
      await shareGroupIds(cluster, [group])
      const partitions = await partitionsOfQueue(cluster, group, args.topic)
      if (!args.yes) {
        const whose = tenant ?? key
        const what = whose === null ? 'all waiting records' : `the waiting records of '${whose}'`
        const warning = `Group '${group}' will never receive ${what}. Other groups are not affected.`
        await confirm(io, { warning, expected: group })
      }
      let count = 0
      for (const { value, error } of await purgeQueue(cluster, group, partitions, {
        tenant,
        key,
      })) {
        if (error !== null) throw error
        count += value?.purged ?? 0
      }
      void io.stdout.write(`Purged ${counted(count, 'record')} of ${group}\n`)
      return 0
    })
  },
})
