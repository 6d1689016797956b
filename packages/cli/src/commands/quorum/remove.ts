// weir quorum remove: removes a voter, which then is an observer or can be switched off.
import { describeCluster, describeQuorum, removeVoter } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError } from '../../errors.ts'
import { bootstrapOption, jsonOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { printJson } from '../../output/json.ts'
import { parseNodeId } from './add.ts'

export const removeVoterCommand = defineCommand({
  positionals: {
    node: { type: 'string', demandOption: true, describe: 'The id of the node' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    'directory-id': {
      type: 'string',
      describe: "The id of the node's data directory",
      defaultDescription: "the id in 'weir quorum status'",
      requiresArg: true,
    },
    ...yesOption,
  },
  examples: [
    ['$0 quorum remove 3', 'remove a voter, after a confirmation'],
    ['$0 quorum remove 3 --yes', 'remove node 3 without a confirmation, even if it is offline'],
  ],
  async run({ io }, args) {
    const nodeId = parseNodeId(args.node)
    return await withCluster(io, args, async cluster => {
      const [{ clusterId }, { replicas }] = await Promise.all([
        describeCluster(cluster),
        describeQuorum(cluster),
      ])
      const voters = replicas.filter(({ role }) => role !== 'observer')
      const voter = voters.find(candidate => candidate.nodeId === nodeId)
      if (voter === undefined) {
        throw new CommandError(`node ${nodeId} is not a voter (see 'weir quorum status')`)
      }
      if (voters.length === 1)
        throw new CommandError(`node ${nodeId} is the only voter and cannot be removed`)
      const directoryId = args['directory-id'] ?? voter.directoryId
      if (directoryId === null) {
        throw new CommandError(`the directory id of node ${nodeId} is unknown: pass --directory-id`)
      }
      if (!args.yes) {
        await confirm(io, {
          warning: `This removes node ${nodeId} from the quorum. The number of voters will be ${voters.length - 1}.`,
          expected: String(nodeId),
        })
      }
      await removeVoter(cluster, clusterId, { nodeId, directoryId })
      if (args.json) printJson(io, { nodeId, directoryId })
      else void io.stdout.write(`Removed node ${nodeId} from the voters\n`)
      return 0
    })
  },
})
