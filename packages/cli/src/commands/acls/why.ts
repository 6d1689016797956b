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
    operation: {
      type: 'string',
      demandOption: true,
      describe: 'An operation, such as read, write or describe',
    },
    resource: {
      type: 'string',
      demandOption: true,
      describe: 'A resource, such as topic/orders, group/billing or cluster',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    from: {
      type: 'string',
      default: '127.0.0.1',
      describe: 'The IP address that the user connects from',
      requiresArg: true,
    },
  },
  examples: [
    [
      '$0 acls why alice write topic/orders',
      'show whether alice may write, and which rule decides',
    ],
  ],
  epilogue: 'The exit code is 0 if the operation is allowed, and 1 if it is denied.',
  completePositional: ['none'],
  async run({ io }, args) {
    const { resourceType, name, patternType } = parsePattern(args.resource)
    const [operation, ...more] = parseOperations(args.operation)
    if (patternType === 'PREFIXED' || operation === undefined || more.length > 0) {
      throw new UsageError('give exactly one operation and one resource name')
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
