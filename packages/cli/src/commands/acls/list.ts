// weir acls list
import { type AclBindingFilter, ANY_ACL, describeAcls } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { operationWord, parsePattern, parsePrincipal, patternWord } from '../../values/acl-words.ts'

export const listAclsCommand = defineCommand({
  positionals: {
    resource: {
      type: 'string',
      describe: 'Show only the ACLs of this resource, such as topic/orders or cluster',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    user: { type: 'string', describe: 'Show only the ACLs of this user', requiresArg: true },
  },
  examples: [
    ['$0 acls list topic/orders', 'list the ACLs that apply to a topic, including wildcards'],
    ['$0 acls list --user alice', 'list the ACLs of a user'],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const pattern = args.resource === undefined ? null : parsePattern(args.resource)
      const filter: AclBindingFilter = {
        ...ANY_ACL,
        ...(pattern === null
          ? {}
          : { ...pattern, patternType: pattern.patternType === 'PREFIXED' ? 'PREFIXED' : 'MATCH' }),
        principal: args.user === undefined ? null : parsePrincipal(args.user),
      }
      const acls = (await describeAcls(cluster, filter)).sort((a, b) =>
        patternWord(a) + a.principal < patternWord(b) + b.principal ? -1 : 1,
      )
      if (args.json) {
        printJson(io, acls)
        return 0
      }
      void io.stdout.write(
        renderTable(
          io.stdout,
          [
            { title: 'RESOURCE', cell: patternWord },
            { title: 'USER', cell: acl => acl.principal },
            { title: 'PERMISSION', cell: acl => acl.permission.toLowerCase() },
            { title: 'OPERATION', cell: acl => operationWord(acl.operation) },
            { title: 'HOST', cell: acl => (acl.host === '*' ? 'anywhere' : acl.host) },
          ],
          acls,
        ),
      )
      return 0
    })
  },
})
