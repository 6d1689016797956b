// weir quotas set, weir quotas unset
import { alterQuotas } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { UsageError } from '../../errors.ts'
import { bootstrapOption } from '../../options.ts'
import { nearest } from '../../values/nearest.ts'
import { parseQuotaEntity, QUOTAS } from '../../values/quota-words.ts'

const whose = {
  type: 'string',
  demandOption: true,
  describe:
    "The entity: user/alice, client/app, ip/10.0.0.1 or user/alice,client/app; the name '*' sets the default",
} as const

const epilogue = `Quotas:\n${[...QUOTAS].map(([name, doc]) => `  ${name}  ${doc}`).join('\n')}`

function checkName(name: string): string {
  if (QUOTAS.has(name)) return name
  const near = nearest(name, [...QUOTAS.keys()])
  const advice =
    near === null ? `one of ${[...QUOTAS.keys()].join(', ')}` : `did you mean '${near}'?`
  throw new UsageError(`'${name}' is not a quota: ${advice}`)
}

export const setQuotasCommand = defineCommand({
  positionals: {
    whose,
    quotas: { type: 'string', array: true, demandOption: true, describe: 'QUOTA=NUMBER ...' },
  },
  options: bootstrapOption,
  examples: [
    [
      '$0 quotas set user/alice producer_byte_rate=1000000',
      'allow one megabyte per second on each broker',
    ],
    ["$0 quotas set 'client/*' request_percentage=50", 'allow each client id half a core'],
  ],
  epilogue,
  completePositional: ['none'],
  async run({ io }, args) {
    const changes = new Map<string, number>()
    for (const text of args.quotas) {
      const [name = '', value = '', ...more] = text.split('=')
      if (more.length > 0 || !/^\d+(\.\d+)?$/.test(value)) {
        throw new UsageError(`quotas are written as QUOTA=NUMBER, not '${text}'`)
      }
      changes.set(checkName(name), Number(value))
    }
    return await withCluster(io, args, async cluster => {
      await alterQuotas(cluster, parseQuotaEntity(args.whose), changes)
      for (const [name, value] of changes) {
        void io.stdout.write(`${args.whose}: ${name} is ${value}\n`)
      }
      return 0
    })
  },
})

export const unsetQuotasCommand = defineCommand({
  positionals: {
    whose,
    quotas: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'The names of the quotas',
    },
  },
  options: bootstrapOption,
  examples: [
    [
      '$0 quotas unset user/alice producer_byte_rate',
      'remove a quota, so that a less specific one applies',
    ],
  ],
  epilogue,
  completePositional: ['none'],
  async run({ io }, args) {
    const names = args.quotas.map(checkName)
    return await withCluster(io, args, async cluster => {
      const changes = new Map(names.map(name => [name, null]))
      await alterQuotas(cluster, parseQuotaEntity(args.whose), changes)
      for (const name of names) void io.stdout.write(`${args.whose}: ${name} is removed\n`)
      return 0
    })
  },
})
