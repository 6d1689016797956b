// weir schemas check
import { defineCommand } from '../../command.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { RegistryClient } from '../../registry/registry-client.ts'
import { registryOption } from '../../registry/registry-options.ts'
import {
  readSchemaFile,
  schemaFileOptions,
  schemaFilePositionals,
} from '../../registry/schema-file.ts'

interface Verdict {
  readonly is_compatible: boolean
  readonly messages?: readonly string[]
}

export const checkSchemaCommand = defineCommand({
  positionals: schemaFilePositionals,
  options: { ...bootstrapOption, ...registryOption, ...schemaFileOptions, ...jsonOption },
  examples: [
    ['$0 schemas check orders-value order.avsc', 'check whether the schema could be registered'],
  ],
  epilogue:
    'The exit code is 0 if the schema is compatible, and 1 if it is incompatible or invalid.',
  completePositional: ['none'],
  async run({ io }, args) {
    const body = readSchemaFile(args)
    const registry = new RegistryClient(io, args)
    const path = `/compatibility/subjects/${encodeURIComponent(args.subject)}/versions?verbose=true`
    const verdict = await registry.request<Verdict>('POST', path, body)
    const { is_compatible: isCompatible, messages = [] } = verdict
    if (args.json) printJson(io, { subject: args.subject, isCompatible, messages })
    else if (isCompatible) void io.stdout.write(`Compatible with ${args.subject}\n`)
    else
      void io.stdout.write(
        `Incompatible with ${args.subject}:\n${messages.map(each => `  ${each}\n`).join('')}`,
      )
    return isCompatible ? 0 : 1
  },
})
