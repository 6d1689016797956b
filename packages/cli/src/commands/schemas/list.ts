// weir schemas list
import { defineCommand } from '../../command.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { type RegisteredSchema, RegistryClient } from '../../registry/registry-client.ts'
import { registryOption } from '../../registry/registry-options.ts'

export const listSchemasCommand = defineCommand({
  positionals: {
    prefix: { type: 'string', describe: 'List only the subjects with this prefix' },
  },
  options: { ...bootstrapOption, ...registryOption, ...jsonOption },
  examples: [
    ['$0 schemas list', 'list the latest schema of each subject'],
    ['$0 schemas list orders', 'list the subjects that begin with orders'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const registry = new RegistryClient(io, args)
    const prefix = encodeURIComponent(args.prefix ?? ':*:')
    const path = `/schemas?latestOnly=true&subjectPrefix=${prefix}`
    const schemas = await registry.request<RegisteredSchema[]>('GET', path)
    const rows = schemas.map(({ subject, version, id, schemaType = 'AVRO' }) => {
      return { subject, version, id, type: schemaType }
    })
    if (args.json) printJson(io, rows)
    else if (rows.length === 0) {
      void io.stderr.write(
        'There are no schemas. Register one: weir schemas register SUBJECT FILE\n',
      )
    } else {
      void io.stdout.write(
        renderTable(
          io.stdout,
          [
            { title: 'SUBJECT', cell: row => row.subject },
            { title: 'VERSION', cell: row => row.version, align: 'right' },
            { title: 'ID', cell: row => row.id, align: 'right' },
            { title: 'TYPE', cell: row => row.type },
          ],
          rows,
        ),
      )
    }
    return 0
  },
})
