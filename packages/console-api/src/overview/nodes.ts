// GET nodes: each broker with its state, load and disks.

import type { HttpResponse } from '@weir/core'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, json } from '../call/api-call.ts'
import { type Gathered, gather } from '../call/gather.ts'
import type { ClusterNode, ClusterNodes, NodeFigures } from '../types.ts'
import { lastSeen } from './findings.ts'
import { type NodePart, type NodeSources, nodePart } from './node-part.ts'

export async function listNodes(call: ApiCall, sources: NodeSources): Promise<HttpResponse> {
  call.need('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  const gathered = await gather(call, () => nodePart(call, sources))
  if (call.isFromPeer) return json(gathered.parts[0])
  return json<ClusterNodes>({ nodes: nodesOf(call, sources, gathered) })
}

export function nodesOf(
  { services }: ApiCall,
  { survey }: NodeSources,
  { parts, silent }: Gathered<NodePart>,
): ClusterNode[] {
  const { metadata, quorum } = services
  const { leaderId, membership } = quorum().status()
  const seenMs = lastSeen(parts)
  return [...metadata.brokers.values()]
    .sort((a, b) => a.brokerId - b.brokerId)
    .map(({ brokerId, endpoints, rack }) => {
      const part = parts.find(each => each.nodeId === brokerId)
      return {
        nodeId: brokerId,
        address: endpoints[0] === undefined ? '' : `${endpoints[0].host}:${endpoints[0].port}`,
        rack,
        isActive: metadata.isActive(brokerId),
        isController: membership.voters.includes(brokerId),
        isLeader: leaderId === brokerId,
        silent: silent.find(each => each.nodeId === brokerId)?.reason ?? null,
        lastSeenMs: seenMs.get(brokerId) ?? null,
        ...(part === undefined ? survey.assignedTo(brokerId) : figuresOf(part)),
      }
    })
}

function figuresOf(part: NodePart): NodeFigures {
  const { version, isMeasured, bytesInPerSecond, bytesOutPerSecond } = part
  const { connections, partitions, ledPartitions, disks } = part
  const traffic = { isMeasured, bytesInPerSecond, bytesOutPerSecond }
  return { version, ...traffic, connections, partitions, ledPartitions, disks }
}
