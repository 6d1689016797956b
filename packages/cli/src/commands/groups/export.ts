// weir groups export: writes the committed offsets of groups to standard output.
import { comparePartitions, fetchGroupOffsets, listGroups } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { unknownGroup } from '../../lookups/names.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { counted } from '../../output/counted.ts'
import { sanitise } from '../../output/table.ts'
import { type ExportedGroup, toCsvFile, toJsonFile } from '../../values/group-file.ts'

export const exportGroupsCommand = defineCommand({
  positionals: {
    groups: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'The group ids',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    all: { type: 'boolean', default: false, describe: 'Export all groups' },
    csv: {
      type: 'boolean',
      default: false,
      describe:
        'Print GROUP,TOPIC,PARTITION,OFFSET lines for kafka-consumer-groups. Do not open them in a spreadsheet, which runs a name such as =1+1 as a formula',
    },
  },
  examples: [
    ['$0 groups export billing > billing.json', 'save the committed offsets of a group'],
    ['$0 groups export --all --csv > offsets.csv', 'export all groups for kafka-consumer-groups'],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    if (args.all === args.groups.length > 0)
      throw new UsageError('name at least one group, or pass --all')
    return await withCluster(io, args, async cluster => {
      const known = await listGroups(cluster)
      const shares = known.filter(({ type }) => type === 'share').map(({ groupId }) => groupId)
      const names = args.all
        ? known.map(({ groupId }) => groupId).filter(name => !shares.includes(name))
        : args.groups
      const [share] = names.filter(name => shares.includes(name))
      if (share !== undefined) {
        throw new CommandError(
          `'${share}' is a share group and has no committed offsets: 'weir groups describe ${share}' shows its start offsets`,
        )
      }
      const groups: ExportedGroup[] = []
      for (const group of names) {
        const offsets = await fetchGroupOffsets(cluster, group)
        const isThere = offsets.length > 0 || known.some(each => each.groupId === group)
        if (!isThere) throw new CommandError(await unknownGroup(cluster, group))
        if (offsets.length > 0) groups.push({ group, offsets: offsets.sort(comparePartitions) })
      }
      await io.stdout.write(args.csv ? toCsvFile(groups) : toJsonFile(groups))
      const count = groups.reduce((sum, { offsets }) => sum + offsets.length, 0)
      void io.stderr.write(`${counted(count, 'offset')} of ${counted(groups.length, 'group')}.\n`)
      if (args.all && shares.length > 0) {
        void io.stderr.write(
          `Skipped share groups, which have no committed offsets: ${sanitise(shares.join(' '))}\n`,
        )
      }
      return 0
    })
  },
})
