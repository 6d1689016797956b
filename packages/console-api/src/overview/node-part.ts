// What this node knows of itself, for the overview and the page of nodes.

import type { Services } from '@weir/broker/inspect'
import type { ApiCall } from '../call/api-call.ts'
import type { Rates } from '../topics/rates.ts'
import type { Disk, NodeFigures, Traffic } from '../types.ts'
import type { Counts, HotPartition, Survey } from './survey.ts'

export interface NodePart extends NodeFigures, Counts {
  readonly nodeId: number
  readonly loads: readonly HotPartition[]
}

const NO_TRAFFIC: Traffic = { bytesInPerSecond: 0, bytesOutPerSecond: 0 }

/** The sources of a node's figures. */
export interface NodeSources {
  readonly version: string
  readonly rates: Rates
  readonly survey: Survey
}

export async function nodePart(
  { services }: ApiCall,
  { version, rates, survey }: NodeSources,
): Promise<NodePart> {
  const { nodeId, servers } = services
  const traffic = rates.traffic()
  const { growthBytesPerDay, loads } = await survey.trends()
  return {
    nodeId,
    version,
    isMeasured: traffic !== null,
    ...(traffic ?? NO_TRAFFIC),
    connections: servers.all.reduce((sum, each) => sum + each.connectionCount, 0),
    ...(await survey.counts()),
    disks: await disksOf(services, growthBytesPerDay),
    loads,
  }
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
