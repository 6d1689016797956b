// weir configs set
import { alterConfigs } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { secretsAmong, withSuggestion } from '../../lookups/setting-names.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { describeResource, parseConfigResource } from '../../values/config-resource.ts'
import { parseKeyValues } from '../../values/key-values.ts'

export const setConfigsCommand = defineCommand({
  positionals: {
    resource: {
      type: 'string',
      demandOption: true,
      describe: 'topic/NAME, broker/ID, broker (the cluster-wide default) or group/NAME',
    },
    settings: { type: 'string', array: true, demandOption: true, describe: 'NAME=VALUE ...' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    'dry-run': {
      type: 'boolean',
      default: false,
      describe: 'Validate the change without applying it',
    },
  },
  examples: [
    ['$0 configs set topic/orders retention.ms=3600000', 'keep records for an hour'],
    ['$0 configs set broker log.retention.ms=86400000', 'set the cluster-wide default'],
  ],
  completePositional: ['resources', 'settings'],
  async run({ io }, args) {
    const resource = parseConfigResource(args.resource)
    const changes = [...parseKeyValues(args.settings, 'configs set')].map(([name, value]) => {
      return { name, value }
    })
    return await withCluster(io, args, async cluster => {
      await withSuggestion(
        resource.type,
        changes.map(({ name }) => name),
        () => alterConfigs(cluster, resource, changes, { validateOnly: args['dry-run'] }),
      )
      // What is printed may end in a log.
      const secrets = await secretsAmong(
        resource.type,
        changes.map(({ name }) => name),
      )
      const shown = changes.map(({ name, value }) => {
        return { name, value: secrets.includes(name) ? '[hidden]' : value }
      })
      if (args.json) {
        printJson(io, { resource, changes: shown, dryRun: args['dry-run'] })
        return 0
      }
      const verb = args['dry-run'] ? 'Would set' : 'Set'
      const list = shown.map(({ name, value }) => `${name}=${value}`).join(' ')
      void io.stdout.write(`${verb} ${list} for ${describeResource(resource)}\n`)
      return 0
    })
  },
})
