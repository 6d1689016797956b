import { OFFSETS_TOPIC } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from './api-call.ts'
import { ApiError } from './api-error.ts'
import { askNode } from './gather.ts'

/** Runs `here` if this node coordinates the group of the path, else asks the node that does. */
export async function onCoordinator(
  call: ApiCall,
  here: () => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const { groups, metadata, nodeId } = call.services
  const name = call.param('group')
  const leader = metadata.partition(OFFSETS_TOPIC, groups.partitionOf(name))?.leader
  if (leader === nodeId) return await here()
  if (leader === undefined) throw new ApiError(404, 'UNKNOWN_GROUP', `group ${name} does not exist`)
  if (leader < 0)
    throw new ApiError(503, 'NO_COORDINATOR', `group ${name} has no coordinator at the moment`)
  if (call.isFromPeer)
    throw new ApiError(
      409,
      'MOVED',
      `the coordinator of group ${name} has just changed`,
      'try again',
    )
  const body = call.method === 'GET' ? undefined : await call.body()
  return json(await askNode(call, leader, { body }))
}
