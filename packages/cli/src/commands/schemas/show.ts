// weir schemas show
import { defineCommand } from '../../command.ts'
import { UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { type RegisteredSchema, RegistryClient } from '../../registry/registry-client.ts'
import { registryOption } from '../../registry/registry-options.ts'
import { checkInteger } from '../../values/key-values.ts'

const MAX_ID = 2 ** 31 - 1

export const showSchemaCommand = defineCommand({
  positionals: {
    subject: { type: 'string', describe: 'A subject, such as orders-value' },
    number: { type: 'string', describe: 'A version number', defaultDescription: 'the latest' },
  },
  options: {
    ...bootstrapOption,
    ...registryOption,
    ...jsonOption,
    id: { type: 'number', describe: 'Show the schema with this id instead' },
  },
  examples: [
    ['$0 schemas show orders-value', 'show the latest schema'],
    ['$0 schemas show orders-value 2 --json', 'show version 2 with its id and references'],
    ['$0 schemas show --id 7', 'show the schema with the id from a record'],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    const id = checkInteger(args.id, '--id', { min: 1, max: MAX_ID })
    if ((id === undefined) === (args.subject === undefined)) {
      throw new UsageError('name either a subject or --id')
    }
    const registry = new RegistryClient(io, args)
    const schema =
      id === undefined
        ? await registry.version(args.subject ?? '', args.number ?? 'latest')
        : await registry.request<RegisteredSchema>('GET', `/schemas/ids/${id}`)
    if (args.json) printJson(io, schema)
    else void io.stdout.write(`${readable(schema)}\n`)
    return 0
  },
})

/** Avro and JSON schemas are stored in one line. */
function readable({ schema, schemaType }: RegisteredSchema): string {
  if (schemaType === 'PROTOBUF') return schema.trimEnd()
  try {
    return JSON.stringify(JSON.parse(schema), null, 2)
  } catch {
    // Another registry stored it: it is shown as it is.
    return schema
  }
}
