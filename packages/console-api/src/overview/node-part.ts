// What this node knows of itself, for the overview and the page of nodes.

import type { Services } from '@weir/broker/inspect'
import type { ApiCall } from '../call/api-call.ts'
import type { Rates, Traffic } from '../topics/rates.ts'
import type { Counts, HotPartition, Survey } from './survey.ts'

export interface Disk {
  readonly path: string
  readonly isOnline: boolean
  readonly failure: string | null
  readonly freeBytes: number
  readonly totalBytes: number
  /** The bytes received in the last day, less those that retention will delete in the next. */
  readonly growthBytesPerDay: number
}

export interface NodePart extends Traffic, Counts {
  readonly nodeId: number
  readonly version: string
  /** False for the first look, which has nothing to compare with. */
  readonly isMeasured: boolean
  readonly connections: number
  readonly disks: readonly Disk[]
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
