// weir cluster unregister: removes a broker that will not come back.
import {
  type Cluster,
  describeCluster,
  describeQuorum,
  listTopics,
  unregisterBroker,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption, yesOption } from '../../options.ts'
import { confirm } from '../../output/confirm.ts'
import { printJson } from '../../output/json.ts'
import { leaderlessText } from '../../reassign/leaderless.ts'

export const unregisterBrokerCommand = defineCommand({
  positionals: {
    broker: { type: 'string', demandOption: true, describe: 'The id of the broker' },
  },
  options: { ...bootstrapOption, ...jsonOption, ...yesOption },
  examples: [
    ['$0 cluster unregister 4', 'unregister broker 4 after moving its replicas and stopping it'],
  ],
  epilogue:
    "Move the broker's replicas first with 'weir reassign move'. A replica on an unregistered broker leaves its partition under-replicated.",
  async run({ io }, args) {
    if (!/^\d{1,9}$/.test(args.broker)) {
      throw new UsageError(`a broker id must be a number, not '${args.broker}'`)
    }
    const brokerId = Number(args.broker)
    return await withCluster(io, args, async cluster => {
      const { brokers } = await describeCluster(cluster)
      const broker = brokers.find(candidate => candidate.nodeId === brokerId)
      if (broker === undefined) {
        throw new CommandError(
          `broker ${brokerId} is not in the cluster (see 'weir cluster describe')`,
        )
      }
      const others = brokers.filter(({ nodeId, isFenced }) => nodeId !== brokerId && !isFenced)
      const left = await leftBehind(
        cluster,
        brokerId,
        others.map(({ nodeId }) => nodeId),
      )
      for (const note of left) void io.stderr.write(`${note}\n`)
      if (!broker.isFenced) {
        const advice =
          left.length > 0
            ? 'follow the steps above, and then stop it'
            : 'it has no replicas, so you can stop it now'
        throw new CommandError(`broker ${brokerId} is still running: ${advice}`)
      }
      if (!args.yes) {
        await confirm(io, {
          warning: `This removes broker ${brokerId} from the cluster.`,
          expected: String(brokerId),
        })
      }
      await unregisterBroker(cluster, brokerId)
      if (args.json) printJson(io, { brokerId })
      else void io.stdout.write(`Unregistered broker ${brokerId}\n`)
      return 0
    })
  },
})

/** What still counts on the broker, and the command that ends it. */
async function leftBehind(
  cluster: Cluster,
  brokerId: number,
  otherIds: readonly number[],
): Promise<string[]> {
  const notes: string[] = []
  const remaining = (await listTopics(cluster)).flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => replicas.includes(brokerId))
      .map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
  )
  const topics = [...new Set(remaining.map(({ topic }) => topic))]
  if (topics.length > 0) {
    const move = `weir reassign move ${topics.join(' ')} --to ${otherIds.join()} --execute`
    notes.push(`Broker ${brokerId} still has replicas. Move them with '${move}'.`)
    await cluster.retry(() => cluster.refreshMetadata(topics))
    notes.push(...leaderlessText(cluster, remaining).split('\n').filter(Boolean))
  }
  // Apache Kafka with ZooKeeper has no quorum to ask.
  const { replicas } = await describeQuorum(cluster).catch(() => ({ replicas: [] }))
  if (replicas.some(({ nodeId, role }) => nodeId === brokerId && role !== 'observer')) {
    notes.push(
      `Node ${brokerId} is still a voter. Remove it with 'weir quorum remove ${brokerId}'.`,
    )
  }
  return notes
}
