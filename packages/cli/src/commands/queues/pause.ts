// weir queues pause and resume: members get no records of a group, or of one of its tenants.
import { alterConfigs, type Cluster, describeConfigs } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { UsageError } from '../../errors.ts'
import { bootstrapOption } from '../../options.ts'
import { shareGroupIds } from '../../queues/queue-state.ts'

const SETTING = 'weir.share.paused'
const ALL = '*'

const positionals = {
  group: { type: 'string', demandOption: true, describe: 'A share group' },
} as const
const options = {
  ...bootstrapOption,
  tenant: {
    type: 'string',
    describe: 'Apply only to the records of this tenant',
    requiresArg: true,
  },
} as const

export const pauseQueueCommand = defineCommand({
  positionals,
  options,
  examples: [
    ['$0 queues pause mails', 'stop deliveries; the records stay in the topic'],
    ['$0 queues pause mails --tenant acme', 'pause only one tenant'],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    const name = nameOf(args.tenant)
    return await withCluster(io, args, async cluster => {
      await pausedNow(cluster, args.group)
      await change(cluster, args.group, 'append', name)
      void io.stdout.write(`Paused ${args.tenant ?? args.group}\n`)
      return 0
    })
  },
})

export const resumeQueueCommand = defineCommand({
  positionals,
  options,
  examples: [['$0 queues resume mails', 'resume the group and all its paused tenants']],
  completePositional: ['groups'],
  async run({ io }, args) {
    const name = nameOf(args.tenant)
    return await withCluster(io, args, async cluster => {
      const paused = await pausedNow(cluster, args.group)
      if (name !== ALL && paused.includes(ALL)) {
        throw new UsageError(`the whole group ${args.group} is paused: resume it without --tenant`)
      }
      if (name === ALL) await change(cluster, args.group, 'delete', null)
      else await change(cluster, args.group, 'subtract', name)
      void io.stdout.write(`Resumed ${args.tenant ?? args.group}\n`)
      return 0
    })
  },
})

function nameOf(tenant: string | undefined): string {
  if (tenant === undefined) return ALL
  if (!/^[^,*\s][^,]*$/.test(tenant)) {
    throw new UsageError(
      `tenant '${tenant}' cannot be written in the comma-separated list ${SETTING}`,
    )
  }
  return tenant
}

/** Throws a CommandError if there is no such queue. */
async function pausedNow(cluster: Cluster, groupId: string): Promise<readonly string[]> {
  const { entries, error } = await describeConfigs(cluster, { type: 'group', name: groupId })
  if (error !== null) throw error
  // A queue that was made has settings before its first worker comes, and may be paused then.
  const isMade = entries.some(entry => entry.source === 'DYNAMIC_GROUP_CONFIG')
  if (!isMade) await shareGroupIds(cluster, [groupId])
  return entries.find(entry => entry.name === SETTING)?.value?.split(',') ?? []
}

/** Leaves the other tenants as they are: somebody else may be changing them. */
async function change(
  cluster: Cluster,
  groupId: string,
  operation: 'append' | 'subtract' | 'delete',
  value: string | null,
): Promise<void> {
  await alterConfigs(cluster, { type: 'group', name: groupId }, [
    { name: SETTING, value, operation },
  ])
}
