// weir acls add, weir acls remove
import { type AclBinding, createAcls, deleteAcls } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError } from '../../errors.ts'
import { bootstrapOption } from '../../options.ts'
import {
  operationWord,
  parseOperations,
  parsePattern,
  parsePrincipal,
  patternWord,
} from '../../values/acl-words.ts'

const positionals = {
  user: { type: 'string', demandOption: true, describe: "A user name, or '*' for all users" },
  operations: {
    type: 'string',
    demandOption: true,
    describe: 'Comma-separated operations, such as read,write, or all',
  },
  resource: {
    type: 'string',
    demandOption: true,
    describe: "The resource: cluster, topic/orders, or 'group/billing-*' for a prefix",
  },
} as const

const options = {
  ...bootstrapOption,
  deny: {
    type: 'boolean',
    default: false,
    describe: 'Make it a deny ACL, which overrides allow ACLs',
  },
  from: { type: 'string', describe: 'Apply only to clients at this IP address', requiresArg: true },
} as const

interface ChangeArguments {
  readonly user: string
  readonly operations: string
  readonly resource: string
  readonly deny: boolean
  readonly from?: string | undefined
}

function aclsOf({ user, operations, resource, deny, from }: ChangeArguments): AclBinding[] {
  const pattern = parsePattern(resource)
  return parseOperations(operations).map(operation => ({
    ...pattern,
    principal: parsePrincipal(user),
    host: from ?? '*',
    operation,
    permission: deny ? 'DENY' : 'ALLOW',
  }))
}

function sentenceOf({ principal, permission, operation, ...pattern }: AclBinding): string {
  const may = permission === 'ALLOW' ? 'may' : 'may not'
  return `${principal} ${may} ${operationWord(operation)} ${patternWord(pattern)}`
}

export const addAclCommand = defineCommand({
  positionals,
  options,
  examples: [
    [
      '$0 acls add alice read,write topic/orders',
      'let alice consume from the topic and produce to it',
    ],
    ["$0 acls add billing read 'group/billing-*'", 'allow all groups with this prefix'],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const acls = aclsOf(args)
      await createAcls(cluster, acls)
      for (const acl of acls) void io.stdout.write(`${sentenceOf(acl)}\n`)
      return 0
    })
  },
})

export const removeAclCommand = defineCommand({
  positionals,
  options,
  examples: [
    ['$0 acls remove alice write topic/orders', 'remove an ACL with the arguments that added it'],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const removed = await deleteAcls(cluster, aclsOf(args))
      if (removed.length === 0) {
        throw new CommandError("no such ACL exists: 'weir acls list' shows the existing ACLs")
      }
      for (const acl of removed) void io.stdout.write(`Removed: ${sentenceOf(acl)}\n`)
      return 0
    })
  },
})
