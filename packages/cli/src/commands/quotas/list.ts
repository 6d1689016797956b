// weir quotas list
import { describeQuotas } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { quotaEntityWord } from '../../values/quota-words.ts'

export const listQuotasCommand = defineCommand({
  positionals: {},
  options: { ...bootstrapOption, ...jsonOption },
  examples: [['$0 quotas list', 'list the quotas of all users, clients and IP addresses']],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const quotas = await describeQuotas(cluster, [], false)
      if (args.json) {
        printJson(io, quotas)
        return 0
      }
      const rows = quotas
        .flatMap(({ entity, values }) =>
          Object.entries(values).map(([quota, value]) => ({
            whose: quotaEntityWord(entity),
            quota,
            value,
          })),
        )
        .sort((a, b) => (a.whose + a.quota < b.whose + b.quota ? -1 : 1))
      void io.stdout.write(
        renderTable(
          io.stdout,
          [
            { title: 'ENTITY', cell: row => row.whose },
            { title: 'QUOTA', cell: row => row.quota },
            { title: 'VALUE', cell: row => row.value, align: 'right' },
          ],
          rows,
        ),
      )
      return 0
    })
  },
})
