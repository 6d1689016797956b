// weir reassign verify: reports whether moves are complete, and then removes their throttle.
import { type Cluster, listTopics } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { isForbidden } from '../../errors.ts'
import type { CliIo } from '../../io/io.ts'
import { selectedPartitions } from '../../lookups/selected-partitions.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import { leaderlessText } from '../../reassign/leaderless.ts'
import { type MoveProgress, movesUnderWay, PROGRESS_COLUMNS } from '../../reassign/progress.ts'
import { type RemovedThrottle, removeThrottle } from '../../reassign/throttle.ts'
import { parseTopicSelection } from '../../values/key-values.ts'

const POLL_MS = 500

export const verifyReassignmentsCommand = defineCommand({
  positionals: {
    topics: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'all reassignments',
      describe: 'Topics, or TOPIC:PARTITIONS',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    wait: {
      type: 'boolean',
      default: false,
      describe: 'Wait until the reassignments are complete',
    },
  },
  examples: [
    ['$0 reassign verify', 'exit with 0 if no reassignment is in progress, otherwise with 1'],
    ['$0 reassign verify orders --wait', 'wait until the topic has moved'],
  ],
  epilogue:
    'When all reassignments in the cluster are complete, this command removes their replication throttle.',
  completePositional: ['topics'],
  async run({ io }, args) {
    const selections = args.topics.map(parseTopicSelection)
    return await withCluster(io, args, async cluster => {
      const partitions =
        selections.length === 0 ? null : await selectedPartitions(cluster, selections)
      let moves = await movesUnderWay(cluster, partitions)
      let reported = ''
      const reportLeaderless = (): void => {
        const text = leaderlessText(cluster, moves)
        if (text !== reported) void io.stderr.write(text)
        reported = text
      }
      reportLeaderless()
      while (args.wait && moves.length > 0 && !io.signal.aborted) {
        await cluster.env.clock.sleep(POLL_MS)
        moves = await movesUnderWay(cluster, partitions)
        reportLeaderless()
      }
      // A broker's rate applies to all moves, so it stays until the last one is complete.
      const isAllDone =
        moves.length === 0 &&
        (partitions === null || (await movesUnderWay(cluster, null)).length === 0)
      const removed = isAllDone ? await removeThrottles(io, cluster) : null
      print(io, args.json, { moves, removed })
      return moves.length === 0 ? 0 : 1
    })
  },
})

interface Verified {
  readonly moves: readonly MoveProgress[]
  /** Null while a move is ongoing, and for a user who may not look for it. */
  readonly removed: RemovedThrottle | null
}

function print(io: CliIo, json: boolean, { moves, removed }: Verified): void {
  if (json) {
    printJson(io, { done: moves.length === 0, moves, removedThrottle: removed })
    return
  }
  if (moves.length > 0) {
    void io.stdout.write(renderTable(io.stdout, PROGRESS_COLUMNS, moves))
    void io.stderr.write(`Reassignments still in progress: ${moves.length}\n`)
    return
  }
  void io.stdout.write('No reassignments are in progress.\n')
  if (removed === null) return
  const { brokers, topics } = removed
  if (brokers.length > 0) {
    void io.stdout.write(`Removed the throttle of broker ${brokers.join(', ')}.\n`)
  }
  if (topics.length > 0) {
    void io.stdout.write(`Removed the throttle of topic ${topics.join(', ')}.\n`)
  }
}

async function removeThrottles(io: CliIo, cluster: Cluster): Promise<RemovedThrottle | null> {
  const topics = (await listTopics(cluster)).map(topic => topic.name)
  try {
    return await removeThrottle(cluster, topics)
  } catch (error) {
    if (!isForbidden(error)) throw error
    void io.stderr.write(
      `A throttle may remain, because this user is not authorized to remove it: ${error.message}\n`,
    )
    return null
  }
}
