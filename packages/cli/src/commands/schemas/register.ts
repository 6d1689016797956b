// weir schemas register
import { defineCommand } from '../../command.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { type RegisteredSchema, RegistryClient } from '../../registry/registry-client.ts'
import { registryOption } from '../../registry/registry-options.ts'
import {
  readSchemaFile,
  schemaFileOptions,
  schemaFilePositionals,
} from '../../registry/schema-file.ts'

export const registerSchemaCommand = defineCommand({
  positionals: schemaFilePositionals,
  options: { ...bootstrapOption, ...registryOption, ...schemaFileOptions, ...jsonOption },
  examples: [
    [
      '$0 schemas register orders-value order.avsc',
      'register a schema for the values of the topic orders',
    ],
    [
      '$0 schemas register orders-value order.proto -r item.proto=item',
      'register a schema that imports another',
    ],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    const body = readSchemaFile(args)
    const registry = new RegistryClient(io, args)
    const { subject } = args
    const path = `/subjects/${encodeURIComponent(subject)}`
    const { id } = await registry.request<{ id: number }>('POST', `${path}/versions`, body)
    const { version } = await registry.request<RegisteredSchema>('POST', path, body)
    if (args.json) printJson(io, { subject, version, id })
    else void io.stdout.write(`${subject} has this schema as version ${version}, id ${id}\n`)
    return 0
  },
})
