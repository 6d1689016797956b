// The log_dirs of a plan: replicas that are to be in a certain directory of their broker. The texts
// are those of the Java tool.
import {
  alterReplicaLogDirs,
  type Cluster,
  describeLogDirs,
  type TopicPartition,
} from '@weir/client'
import type { ToolContext } from '../tool.ts'
import { failure } from './reassign-failure.ts'

export interface LogDirTarget extends TopicPartition {
  readonly brokerId: number
  readonly path: string
}

const ANY = 'any'
const DEFAULT_TIMEOUT_MS = 10_000
const POLL_MS = 200

/** The directories in a valid plan. Throws ToolError. */
export function logDirTargets(text: string): LogDirTarget[] {
  const { partitions } = JSON.parse(text) as { partitions: readonly PlanEntry[] }
  return partitions.flatMap(({ topic, partition, replicas, log_dirs: paths }) => {
    if (!Array.isArray(paths)) return []
    if (paths.length !== replicas.length) {
      throw failure(
        `Size of replicas list ${replicas.length} is different from size of log dirs list ${paths.length} for partition ${topic}-${partition}`,
      )
    }
    return replicas.flatMap((brokerId, index) => {
      const path = String(paths[index])
      return path === ANY ? [] : { topic, partition, brokerId, path }
    })
  })
}

interface PlanEntry extends TopicPartition {
  readonly replicas: readonly number[]
  readonly log_dirs?: unknown
}

/**
 * Starts the moves. If a broker does not have the replica yet, the request is retried until
 * --timeout.
 */
export async function startLogDirMoves(
  context: ToolContext,
  targets: readonly LogDirTarget[],
): Promise<void> {
  const { clock } = context.cluster.env
  const deadlineMs =
    clock.monotonicMs() + (context.options.integer('timeout') ?? DEFAULT_TIMEOUT_MS)
  let waiting = [...targets]
  for (;;) {
    const started = await startOnce(context.cluster, waiting)
    for (const { topic, partition, brokerId, path } of started) {
      context.print(
        `Successfully started moving log directory to ${path} for replica ${topic}-${partition} with broker ${brokerId} \n`,
      )
    }
    waiting = waiting.filter(target => !started.includes(target))
    if (waiting.length === 0) return
    if (clock.monotonicMs() >= deadlineMs) {
      const plural = waiting.length === 1 ? '' : 's'
      const names = waiting.map(replicaName).sort().join(',')
      throw failure(`Timed out before log directory move${plural} could be started for: ${names}`)
    }
    await clock.sleep(POLL_MS)
  }
}

async function startOnce(
  cluster: Cluster,
  targets: readonly LogDirTarget[],
): Promise<LogDirTarget[]> {
  const started: LogDirTarget[] = []
  for (const brokerId of new Set(targets.map(target => target.brokerId))) {
    const own = targets.filter(target => target.brokerId === brokerId)
    for (const { topic, partition, error } of await alterReplicaLogDirs(cluster, brokerId, own)) {
      const target = own.find(each => each.topic === topic && each.partition === partition)
      if (target === undefined || error?.errorName === 'REPLICA_NOT_AVAILABLE') continue
      if (error !== null) throw failure(`Failed to alter dir for ${replicaName(target)}`)
      started.push(target)
    }
  }
  return started
}

interface LogDirState {
  readonly target: LogDirTarget
  /** Undefined: in none of the directories that work. */
  readonly current: string | undefined
  /** Where the replica is being copied to. */
  readonly future: string | undefined
}

async function statesOf(
  { cluster }: ToolContext,
  targets: readonly LogDirTarget[],
): Promise<LogDirState[]> {
  const states: LogDirState[] = []
  for (const target of targets) {
    const directories = await describeLogDirs(cluster, target.brokerId, [target])
    const pathOf = (isFuture: boolean): string | undefined =>
      directories.find(({ replicas }) => replicas.some(replica => replica.isFuture === isFuture))
        ?.path
    states.push({ target, current: pathOf(false), future: pathOf(true) })
  }
  return states
}

/** Prints one line per replica. Returns whether one is still being copied. */
export async function printLogDirMoves(
  context: ToolContext,
  targets: readonly LogDirTarget[],
): Promise<boolean> {
  const states = await statesOf(context, targets)
  for (const { target, current, future } of states) {
    const { topic, partition, brokerId, path } = target
    const what = `Partition ${topic}-${partition}`
    if (future === path) {
      context.print(`Reassignment of replica ${replicaName(target)} is still in progress.\n`)
    } else if (future !== undefined) {
      context.print(
        `${what} on broker ${brokerId} is being moved to log dir ${future} instead of ${path}.\n`,
      )
    } else if (current === undefined) {
      context.print(
        `${what} is not found in any live log dir on broker ${brokerId}. There is likely an offline log directory on the broker.\n`,
      )
    } else if (current === path) {
      context.print(`Reassignment of replica ${replicaName(target)} completed successfully.\n`)
    } else {
      context.print(
        `${what} on broker ${brokerId} is not being moved from log dir ${current} to ${path}.\n`,
      )
    }
  }
  return states.some(({ future }) => future !== undefined)
}

/** Lets replicas stay in the directories where they are. */
export async function cancelLogDirMoves(
  context: ToolContext,
  targets: readonly LogDirTarget[],
): Promise<void> {
  const states = await statesOf(context, targets)
  const moving = states.flatMap(({ target, current, future }) =>
    current === undefined || future === undefined ? [] : { ...target, path: current },
  )
  if (moving.length > 0) await startLogDirMoves(context, moving)
  // The Java tool prints this message without a line break as well.
  else context.print('None of the specified partition moves are active.')
}

function replicaName({ topic, partition, brokerId }: LogDirTarget): string {
  return `${topic}-${partition}-${brokerId}`
}
