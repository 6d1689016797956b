// weir quorum add: makes a controller that is an observer a voter.
import {
  addVoter,
  type DescribedQuorum,
  describeCluster,
  describeQuorum,
  parseAddresses,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'

/** The usual name of the controller listener, in Weir and in Kafka's sample files. */
const CONTROLLER_LISTENER = 'CONTROLLER'

export const addVoterCommand = defineCommand({
  positionals: {
    node: { type: 'string', demandOption: true, describe: 'The id of the node' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    'controller-listen': {
      type: 'string',
      describe: "The address of the node's controller listener, as HOST:PORT",
      defaultDescription: 'the registered address, if there is one',
      requiresArg: true,
    },
    'directory-id': {
      type: 'string',
      describe: "The id of the node's data directory, from its meta.properties",
      defaultDescription: 'the id that the node registered',
      requiresArg: true,
    },
  },
  examples: [
    [
      '$0 quorum add 4 --controller-listen 10.0.0.4:10092',
      'add node 4, whose controller listens at this address',
    ],
  ],
  epilogue:
    "First start the node with --roles broker,controller (or controller) and the current voters, and wait until 'weir quorum status' lists it as an observer. Change one voter at a time, and keep an odd number of voters.",
  async run({ io }, args) {
    const nodeId = parseNodeId(args.node)
    const given = args['controller-listen']
    const address = given === undefined ? undefined : parseAddresses(given)?.[0]
    if (given !== undefined && address === undefined) {
      throw new UsageError(`--controller-listen takes HOST:PORT, not '${given}'`)
    }
    return await withCluster(io, args, async cluster => {
      const [{ clusterId }, quorum] = await Promise.all([
        describeCluster(cluster),
        describeQuorum(cluster),
      ])
      const voter = {
        nodeId,
        directoryId: args['directory-id'] ?? directoryOf(quorum, nodeId),
        listeners:
          address === undefined
            ? listenersOf(quorum, nodeId)
            : [{ name: CONTROLLER_LISTENER, ...address }],
      }
      await addVoter(cluster, clusterId, voter)
      if (args.json) printJson(io, voter)
      else
        void io.stdout.write(
          `Added node ${nodeId} as a voter with directory id ${voter.directoryId}\n`,
        )
      return 0
    })
  },
})

/** Parses a node id. Throws UsageError. */
export function parseNodeId(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new UsageError(`a node id must be a number, not '${text}'`)
  return Number(text)
}

function directoryOf(quorum: DescribedQuorum, nodeId: number): string {
  const replica = quorum.replicas.find(candidate => candidate.nodeId === nodeId)
  if (replica !== undefined && replica.role !== 'observer') {
    throw new CommandError(`node ${nodeId} is already a voter (see 'weir quorum status')`)
  }
  if (replica === undefined) {
    throw new CommandError(
      `node ${nodeId} is not an observer of the quorum: start it with the controller role first`,
    )
  }
  if (replica.directoryId === null) {
    throw new CommandError(
      `the directory id of node ${nodeId} is unknown: pass --directory-id with the value from its meta.properties`,
    )
  }
  return replica.directoryId
}

function listenersOf(quorum: DescribedQuorum, nodeId: number) {
  const listeners = quorum.nodes.find(node => node.nodeId === nodeId)?.listeners ?? []
  if (listeners.length > 0) return listeners
  throw new CommandError(
    `the controller address of node ${nodeId} is unknown: pass --controller-listen HOST:PORT`,
  )
}
