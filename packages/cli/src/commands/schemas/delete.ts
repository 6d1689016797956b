// weir schemas delete
import { defineCommand } from '../../command.ts'
import { bootstrapOption, jsonOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { printJson } from '../../output/json.ts'
import { RegistryClient, RegistryRefusal } from '../../registry/registry-client.ts'
import { registryOption } from '../../registry/registry-options.ts'

const NOT_FOUND = 404

export const deleteSchemaCommand = defineCommand({
  positionals: {
    subject: { type: 'string', demandOption: true, describe: 'A subject, such as orders-value' },
    number: { type: 'string', describe: 'A version number', defaultDescription: 'all versions' },
  },
  options: {
    ...bootstrapOption,
    ...registryOption,
    ...jsonOption,
    ...yesOption,
    permanent: {
      type: 'boolean',
      default: false,
      describe: 'Delete permanently; records that use the schema can no longer be decoded',
    },
  },
  examples: [
    [
      '$0 schemas delete orders-value 3',
      'soft-delete version 3; consumers can still look up its id',
    ],
    [
      '$0 schemas delete orders-value --permanent',
      'delete the subject permanently, after a confirmation',
    ],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    const { subject, number: version, permanent } = args
    const what =
      version === undefined ? `subject '${subject}'` : `version ${version} of '${subject}'`
    if (permanent && !args.yes) {
      const warning = `This permanently deletes ${what}. Records that use its schemas can no longer be decoded.`
      await confirm(io, { warning, expected: subject })
    }
    const registry = new RegistryClient(io, args)
    const base = `/subjects/${encodeURIComponent(subject)}`
    const path = version === undefined ? base : `${base}/versions/${encodeURIComponent(version)}`
    let deleted: number | number[] = []
    try {
      deleted = await registry.request('DELETE', path)
    } catch (error) {
      // It may have been hidden before: then the second step is still to be done.
      const isHidden = permanent && error instanceof RegistryRefusal && error.status === NOT_FOUND
      if (!isHidden) throw error
    }
    if (permanent) deleted = await registry.request('DELETE', `${path}?permanent=true`)
    const versions = [deleted].flat()
    if (args.json) printJson(io, { subject, versions, permanent })
    else void io.stdout.write(`Deleted ${what}${permanent ? ' permanently' : ''}\n`)
    return 0
  },
})
