// weir acls why: the rule that decides about a request.
import { explainAccess } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import {
  operationWord,
  parseOperations,
  parsePattern,
  parsePrincipal,
} from '../../values/acl-words.ts'

export const whyAclCommand = defineCommand({
  positionals: {
    user: { type: 'string', demandOption: true, describe: 'A user' },
    operation: { type: 'string', demandOption: true, describe: 'read, write, describe, ...' },
    resource: { type: 'string', demandOption: true, describe: 'topic/orders, group/x, cluster' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    from: {
      type: 'string',
      default: '127.0.0.1',
      describe: 'The address that the user comes from',
      requiresArg: true,
    },
  },
  examples: [['$0 acls why alice write topic/orders', 'may she, and which rule says so']],
  epilogue: 'Exit code 0: allowed; 1: refused.',
  completePositional: ['none'],
  async run({ io }, args) {
    const { resourceType, name, patternType } = parsePattern(args.resource)
    const [operation, ...more] = parseOperations(args.operation)
    if (patternType === 'PREFIXED' || operation === undefined || more.length > 0) {
      throw new UsageError('ask about one operation and one name')
    }
    return await withCluster(io, args, async cluster => {
      const principal = parsePrincipal(args.user)
      const question = { principal, host: args.from, operation, resourceType, name }
      const { isAllowed, reason } = await explainAccess(cluster, question)
      if (args.json) printJson(io, { ...question, isAllowed, reason })
      else {
        const verdict = isAllowed ? 'may' : 'may not'
        const what = `${operationWord(operation)} ${args.resource}`
        void io.stdout.write(`${principal} ${verdict} ${what}: ${reason}\n`)
      }
      return isAllowed ? 0 : 1
    })
  },
})
