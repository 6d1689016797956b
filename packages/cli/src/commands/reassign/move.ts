// weir reassign move: shows the planned replicas, and moves them with --execute.
import {
  alterReassignments,
  type Cluster,
  describeCluster,
  listReassignments,
  listTopics,
  partitionKey,
  type TopicInfo,
} from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, throwFirst, UsageError } from '../../errors.ts'
import { readText } from '../../io/read-text.ts'
import { findTopics } from '../../lookups/names.ts'
import {
  bootstrapOption,
  executeOption,
  jsonOption,
  MAX_REPLICAS,
  NOTHING_CHANGED,
  topicsPositional,
} from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { leaderlessText } from '../../reassign/leaderless.ts'
import {
  addedBy,
  movesBetween,
  type PlannedMove,
  parsePlan,
  planDocument,
  removedBy,
} from '../../reassign/reassignment-plan.ts'
import { withoutAdded } from '../../reassign/settled-replicas.ts'
import { setThrottle } from '../../reassign/throttle.ts'
import { checkInteger, parseNumbers, parseTopicSelection } from '../../values/key-values.ts'
import {
  type PlacedPartition,
  type PlacementBroker,
  placeReplicas,
} from '../../values/replica-placement.ts'
import { parseBytes } from '../../values/size.ts'

export const moveReplicasCommand = defineCommand({
  positionals: topicsPositional,
  options: {
    ...bootstrapOption,
    ...jsonOption,
    all: {
      type: 'boolean',
      default: false,
      describe: 'Move all topics, including internal topics',
    },
    to: {
      type: 'string',
      describe: 'The ids of the target brokers, such as 1,2,5-7',
      defaultDescription: 'all brokers',
      requiresArg: true,
    },
    replicas: {
      alias: 'r',
      type: 'number',
      describe: 'The new replication factor',
      defaultDescription: 'unchanged',
    },
    plan: {
      type: 'string',
      describe:
        "Read the plan from this file (- for standard input), in the format of --json and of Kafka's tool",
      conflicts: ['to', 'replicas'],
      requiresArg: true,
    },
    throttle: {
      type: 'string',
      describe: 'Limit replication to this many bytes per second on each broker, such as 50MB',
      defaultDescription: 'no limit',
      requiresArg: true,
    },
    ...executeOption,
  },
  examples: [
    ['$0 reassign move orders', 'preview a plan that spreads the topic over all brokers and racks'],
    [
      '$0 reassign move orders --to 2-4 --throttle 50MB --execute',
      'move it to brokers 2 to 4, with a throttle',
    ],
    ['$0 reassign move --all --to 1-3 --execute', 'move all replicas to brokers 1 to 3'],
    ['$0 reassign move orders --replicas 3 --execute', 'change the replication factor to 3'],
    ['$0 reassign move orders --json > plan.json', 'save the plan for editing'],
    ['$0 reassign move --plan plan.json --execute', 'execute a saved plan'],
  ],
  completePositional: ['topics'],
  async run({ io }, args) {
    const replicationFactor =
      checkInteger(args.replicas, '--replicas', { min: 1, max: MAX_REPLICAS }) ?? null
    const brokerIds = args.to === undefined ? null : parseNumbers(args.to, 'brokers')
    const bytesPerSecond =
      args.throttle === undefined ? null : parseBytes(args.throttle, '--throttle')
    const sources = [args.topics.length > 0, args.all, args.plan !== undefined]
    if (sources.filter(Boolean).length !== 1) {
      throw new UsageError('give exactly one of these: topics, --all or --plan FILE')
    }
    return await withCluster(io, args, async cluster => {
      const texts = args.all ? (await listTopics(cluster)).map(({ name }) => name) : args.topics
      const planned =
        args.plan === undefined
          ? await planTopics(cluster, { texts, brokerIds, replicationFactor })
          : await readPlan(cluster, args.plan)
      const moves = movesBetween(planned.current, planned.wanted)
      if (args.execute && moves.length > 0) {
        if (bytesPerSecond !== null) await setThrottle(cluster, moves, bytesPerSecond)
        await start(cluster, moves)
      }
      if (args.json) printJson(io, planDocument(planned.wanted))
      else if (moves.length > 0) void io.stdout.write(renderTable(io.stdout, COLUMNS, moves))
      if (!args.json && moves.length > 0) {
        void io.stderr.write(`${loadText(planned)}\n`)
      }
      void io.stderr.write(leaderlessText(cluster, moves))
      void io.stderr.write(`${hint(moves, args.execute)}\n`)
      return 0
    })
  },
})

const COLUMNS = [
  { title: 'TOPIC', cell: (row: PlannedMove) => row.topic },
  { title: 'PARTITION', cell: (row: PlannedMove) => row.partition, align: 'right' as const },
  { title: 'FROM', cell: (row: PlannedMove) => row.from.join(',') },
  { title: 'TO', cell: (row: PlannedMove) => row.to.join(',') },
  { title: 'ADDS', cell: (row: PlannedMove) => addedBy(row).join(',') },
  { title: 'REMOVES', cell: (row: PlannedMove) => removedBy(row).join(',') },
]

/** The number of planned replicas on each broker, before and after. */
function loadText({ current, wanted }: Planned): string {
  const planned = new Set(wanted.map(partitionKey))
  const before = current
    .filter(each => planned.has(partitionKey(each)))
    .flatMap(each => each.replicas)
  const after = wanted.flatMap(each => each.replicas)
  const count = (ids: readonly number[], nodeId: number): number =>
    ids.filter(id => id === nodeId).length
  const loads = [...new Set([...before, ...after])]
    .sort((a, b) => a - b)
    .map(nodeId => `broker ${nodeId}: ${count(before, nodeId)} -> ${count(after, nodeId)}`)
  return `Replicas on ${loads.join(', ')}`
}

function hint(moves: readonly PlannedMove[], isExecuted: boolean): string {
  if (moves.length === 0) return 'All replicas are already in place.'
  if (!isExecuted) return NOTHING_CHANGED
  const what =
    moves.length === 1
      ? 'Started to reassign 1 partition'
      : `Started to reassign ${moves.length} partitions`
  return `${what}. Run 'weir reassign verify' to check the progress; it removes any throttle at the end.`
}

interface Planned {
  readonly current: readonly PlacedPartition[]
  readonly wanted: readonly PlacedPartition[]
}

interface Wish {
  readonly texts: readonly string[]
  readonly brokerIds: readonly number[] | null
  readonly replicationFactor: number | null
}

async function planTopics(cluster: Cluster, wish: Wish): Promise<Planned> {
  const { texts, brokerIds, replicationFactor } = wish
  const selections = texts.map(parseTopicSelection)
  const topics = await findTopics(
    cluster,
    selections.map(selection => selection.topic),
  )
  const current = topics.flatMap((topic, index) => {
    const chosen = selections[index]?.partitions ?? null
    return placesOf(topic).filter(({ partition }) => chosen?.includes(partition) ?? true)
  })
  const settled = withoutAdded(current, await listReassignments(cluster))
  const brokers = await chooseBrokers(cluster, brokerIds)
  const most = Math.max(0, ...settled.map(place => replicationFactor ?? place.replicas.length))
  if (most > brokers.length) {
    throw new CommandError(
      `a replication factor of ${most} needs that many brokers, but the plan can use only ${brokers.length}`,
    )
  }
  return { current, wanted: placeReplicas(settled, { brokers, replicationFactor }) }
}

async function chooseBrokers(
  cluster: Cluster,
  brokerIds: readonly number[] | null,
): Promise<readonly PlacementBroker[]> {
  const described = await describeCluster(cluster)
  // As the controller places new partitions: nodes of one machine count as one rack.
  const brokers = described.brokers.map(each => ({ ...each, rack: each.rack ?? each.host }))
  if (brokerIds === null) return brokers.filter(broker => !broker.isFenced)
  return brokerIds.map(nodeId => {
    const broker = brokers.find(candidate => candidate.nodeId === nodeId)
    const reason =
      broker === undefined ? 'is not in the cluster' : 'is fenced because it is not responding'
    if (broker === undefined || broker.isFenced) {
      throw new CommandError(`broker ${nodeId} ${reason} (see 'weir cluster describe')`)
    }
    return broker
  })
}

async function readPlan(cluster: Cluster, path: string): Promise<Planned> {
  const wanted = parsePlan(readText(path))
  const names = [...new Set(wanted.map(place => place.topic))]
  const topics = await findTopics(cluster, names)
  // Before anything is changed: a refused move would leave its throttle behind.
  const { brokers } = await describeCluster(cluster)
  const known = new Set(brokers.map(broker => broker.nodeId))
  const unknown = wanted.flatMap(place => place.replicas).find(nodeId => !known.has(nodeId))
  if (unknown !== undefined) {
    throw new CommandError(`broker ${unknown} is not in the cluster (see 'weir cluster describe')`)
  }
  return { current: topics.flatMap(placesOf), wanted }
}

function placesOf(topic: TopicInfo): PlacedPartition[] {
  return topic.partitions.map(({ partitionIndex, replicas }) => {
    return { topic: topic.name, partition: partitionIndex, replicas }
  })
}

async function start(cluster: Cluster, moves: readonly PlannedMove[]): Promise<void> {
  const outcomes = await alterReassignments(
    cluster,
    moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to })),
  )
  throwFirst(outcomes)
}
