// weir configs get
import { type ConfigEntry, describeConfigs } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError } from '../../errors.ts'
import { unknownTopic } from '../../lookups/names.ts'
import { noSuchSetting } from '../../lookups/setting-names.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { parseConfigResource } from '../../values/config-resource.ts'

export const getConfigsCommand = defineCommand({
  positionals: {
    resource: {
      type: 'string',
      demandOption: true,
      describe: 'topic/NAME, broker/ID, broker (the cluster-wide default) or group/NAME',
    },
    names: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'none',
      describe: 'Show only these settings',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    all: {
      alias: 'a',
      type: 'boolean',
      default: false,
      describe: 'Include settings that have their default value',
    },
  },
  examples: [
    ['$0 configs get topic/orders', 'show the settings that differ from the defaults'],
    ['$0 configs get topic/orders retention.ms', 'show the value of one setting'],
    ['$0 configs get broker/1 --all', 'show all settings of a broker'],
  ],
  completePositional: ['resources', 'settings'],
  async run({ io }, args) {
    const resource = parseConfigResource(args.resource)
    return await withCluster(io, args, async cluster => {
      const { entries, error } = await describeConfigs(cluster, resource)
      if (error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') {
        throw new CommandError(await unknownTopic(cluster, resource.name))
      }
      if (error !== null) throw error
      if (resource.type === 'broker') await refuseUnset(resource.name, entries, args.names)
      const chosen = chooseEntries(entries, args)
      if (args.json) {
        printJson(io, chosen)
        return 0
      }
      if (chosen.length === 0) {
        void io.stderr.write('All settings are at their defaults; --all shows them.\n')
        return 0
      }
      void io.stdout.write(
        renderTable(
          io.stdout,
          [
            { title: 'SETTING', cell: row => row.name },
            { title: 'VALUE', cell: row => (row.isSensitive ? '(hidden)' : row.value) },
            { title: 'FROM', cell: row => SOURCES.get(row.source) ?? row.source },
            { title: 'DEFAULT', cell: row => defaultOf(row) },
          ],
          chosen,
        ),
      )
      return 0
    })
  },
})

const SOURCES: ReadonlyMap<string, string> = new Map([
  ['DYNAMIC_TOPIC_CONFIG', 'topic'],
  ['DYNAMIC_BROKER_CONFIG', 'broker'],
  ['DYNAMIC_DEFAULT_BROKER_CONFIG', 'all brokers'],
  ['STATIC_BROKER_CONFIG', 'file'],
  ['DEFAULT_CONFIG', 'default'],
  ['DYNAMIC_GROUP_CONFIG', 'group'],
  ['DYNAMIC_CLIENT_METRICS_CONFIG', 'client metrics'],
])

/** The default of all brokers has only what was set, and one broker leaves out throttles: others exist, too. */
async function refuseUnset(
  broker: string,
  entries: readonly ConfigEntry[],
  names: readonly string[],
): Promise<void> {
  const absent = names.find(name => !entries.some(entry => entry.name === name))
  if (absent === undefined) return
  const { brokerRow } = await import('@weir/settings')
  if (brokerRow(absent) === undefined) return
  throw new CommandError(
    broker === ''
      ? `${absent} has no cluster-wide default: 'weir configs get broker/ID ${absent}' shows the value of one broker`
      : `${absent} is not set for broker ${broker}`,
  )
}

function chooseEntries(
  entries: readonly ConfigEntry[],
  args: { names: readonly string[]; all: boolean },
): ConfigEntry[] {
  if (args.names.length > 0) {
    return args.names.map(name => {
      const entry = entries.find(candidate => candidate.name === name)
      if (entry !== undefined) return entry
      throw noSuchSetting(
        name,
        entries.map(candidate => candidate.name),
      )
    })
  }
  return entries.filter(entry => args.all || entry.source !== 'DEFAULT_CONFIG')
}

/**
 * The default, with the name of its setting if that uses another unit: 168 hours are not 168 ms.
 */
function defaultOf(entry: ConfigEntry): string | null {
  const inherited = entry.synonyms.find(synonym => synonym.source === 'DEFAULT_CONFIG')
  if (inherited === undefined) return null
  const isSameUnit = lastWord(inherited.name) === lastWord(entry.name)
  return isSameUnit ? inherited.value : `${inherited.name}=${inherited.value}`
}

function lastWord(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}
