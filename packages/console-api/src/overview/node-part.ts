// What this node knows of itself, for the overview and the page of nodes.

import type { Services } from '@weir/broker/inspect'
import type { ApiCall } from '../call/api-call.ts'
import type { Disk, NodeFigures, Traffic } from '../types.ts'
import type { NodeHistory } from './node-history.ts'
import type { Counts, HotPartition, Survey } from './survey.ts'

export interface NodePart extends NodeFigures, Counts {
  readonly nodeId: number
  readonly loads: readonly HotPartition[]
}

const RECENT_MS = 15_000
const NO_TRAFFIC: Traffic = { bytesInPerSecond: 0, bytesOutPerSecond: 0 }

/** The sources of a node's figures. */
export interface NodeSources {
  readonly version: string
  readonly survey: Survey
  readonly history: NodeHistory
}

export async function nodePart(
  { services }: ApiCall,
  { version, survey, history }: NodeSources,
): Promise<NodePart> {
  const { nodeId, servers } = services
  const traffic = lastSample(history)
  const counts = await survey.counts()
  const { growthBytesPerDay, loads } = await survey.trends()
  return {
    nodeId,
    version,
    isMeasured: traffic !== null,
    ...(traffic ?? NO_TRAFFIC),
    connections: servers.all.reduce((sum, each) => sum + each.connectionCount, 0),
    ...counts,
    lastSeenMs: lastContacts(services, history, counts.lastSeenMs),
    disks: await disksOf(services, growthBytesPerDay),
    loads,
  }
}

function lastSample(history: NodeHistory): Traffic | null {
  const point = history.throughput(RECENT_MS).at(-1)
  return point === undefined ? null : { bytesInPerSecond: point[1], bytesOutPerSecond: point[2] }
}

/**
 * The latest sign of life of each broker that this node knows. Followers of idle partitions do not fetch them, so
 * the metadata quorum counts, too. A broker that is active has sent a heartbeat within the session timeout.
 */
function lastContacts(
  { quorum, settings }: Services,
  history: NodeHistory,
  fetchedMs: Counts['lastSeenMs'],
): Record<number, number> {
  const seenMs = { ...fetchedMs }
  const note = (id: number, timeMs: number) => {
    if (timeMs > (seenMs[id] ?? 0)) seenMs[id] = timeMs
  }
  for (const { nodeId, lastFetchMs } of quorum().status().replicas) note(nodeId, lastFetchMs)
  const sessionMs = settings.get('broker.session.timeout.ms')
  for (const [id, activeMs] of history.lastActiveMs) note(id, activeMs - sessionMs)
  return seenMs
}

async function disksOf(
  { logManager, env }: Services,
  growth: ReadonlyMap<string, number>,
): Promise<Disk[]> {
  return await Promise.all(
    logManager.directories.map(async ({ path, isOnline, failure }) => {
      const sizes = Promise.all([env.disk.freeBytes(path), env.disk.totalBytes(path)])
      const [freeBytes, totalBytes] = await sizes.catch(() => [0, 0])
      return {
        path,
        isOnline,
        failure: failure?.message ?? null,
        freeBytes,
        totalBytes,
        growthBytesPerDay: Math.round(growth.get(path) ?? 0),
      }
    }),
  )
}
