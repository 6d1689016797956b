// weir acls suggest: the ACLs that a user's last requests needed, as commands that add them.
import { type RecentNeed, recentNeeds } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { operationWord, parsePrincipal, patternWord } from '../../values/acl-words.ts'

/** An ALLOW of one of these lets its user describe, too. */
const ALSO_DESCRIBES = new Set(['READ', 'WRITE', 'DELETE', 'ALTER'])

export const suggestAclsCommand = defineCommand({
  positionals: {
    user: {
      type: 'string',
      demandOption: true,
      describe: 'A user that has sent requests recently',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    missing: {
      type: 'boolean',
      default: false,
      describe: 'Show only the ACLs for denied requests',
    },
  },
  examples: [
    [
      '$0 acls suggest billing',
      'list the ACLs it needs, after running the application once as a super user',
    ],
    ['$0 acls suggest billing --missing', 'list only the missing ACLs'],
  ],
  completePositional: ['none'],
  async run({ io }, args) {
    return await withCluster(io, args, async cluster => {
      const principal = parsePrincipal(args.user)
      // CLUSTER_ACTION makes its holder a broker. A refused request is no reason to suggest that.
      const needs = (await recentNeeds(cluster, principal)).filter(
        need => need.isAllowed || need.operation !== 'CLUSTER_ACTION',
      )
      const wanted = withoutImplied(args.missing ? needs.filter(need => !need.isAllowed) : needs)
      if (args.json) {
        printJson(io, wanted)
        return 0
      }
      if (wanted.length === 0) {
        const what = args.missing ? 'has had no request denied' : 'has sent no requests'
        throw new CommandError(`${principal} ${what} in the brokers' recent history`)
      }
      const byResource = new Map<string, Set<string>>()
      for (const need of wanted) {
        const resource = patternWord({ ...need, patternType: 'LITERAL' })
        const operations = byResource.get(resource) ?? new Set()
        byResource.set(resource, operations.add(operationWord(need.operation)))
      }
      for (const [resource, operations] of [...byResource].sort()) {
        const words = [args.user, [...operations].sort().join(), resource].map(quoted)
        void io.stdout.write(`weir acls add ${words.join(' ')}\n`)
      }
      return 0
    })
  },
})

function withoutImplied(needs: readonly RecentNeed[]): RecentNeed[] {
  const resourceOf = ({ resourceType, name }: RecentNeed) => `${resourceType} ${name}`
  const describing = new Set(
    needs.filter(({ operation }) => ALSO_DESCRIBES.has(operation)).map(resourceOf),
  )
  return needs.filter(need => need.operation !== 'DESCRIBE' || !describing.has(resourceOf(need)))
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what a terminal would obey
const CONTROL = /[\u0000-\u001f\u007f-\u009f]/

/** For a shell: names come from clients. */
function quoted(word: string): string {
  if (CONTROL.test(word)) {
    const escaped = (text: string) => Buffer.from(text).toString('hex').replaceAll(/../g, '\\x$&')
    return `$'${word.replaceAll(new RegExp(`${CONTROL.source}|['\\\\]`, 'g'), escaped)}'`
  }
  return /^[\w./:@,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}
