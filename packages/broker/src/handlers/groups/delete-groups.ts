// DeleteGroups, versions 0-3.
// Difference from Kafka: None known. The error message of version 3 is for plugins that refuse a
// deletion, which Weir does not have.

import { type DeleteGroupsRequest, type DeleteGroupsResponseInit, errorCode } from '@weir/protocol'
import { divide } from '../../access/divide.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices, ShareServices } from '../services.ts'
import { deleteShareGroup } from '../shares/delete-share-group.ts'

type Result = DeleteGroupsResponseInit['results'][number]

export async function handleDeleteGroups(
  services: NodeServices & GroupServices & ShareServices,
  context: RequestContext,
  request: DeleteGroupsRequest,
): Promise<DeleteGroupsResponseInit> {
  const [allowed, refused] = divide(new Set(request.groupsNames), groupId =>
    services.authorizer.allows(context, 'DELETE', 'GROUP', groupId),
  )
  const results = await services.groups.submitByShard<readonly Result[]>(
    allowed,
    groupIds => (requestId, shard) => shard.deleteGroups(requestId, groupIds),
    (error, groupIds) => groupIds.map(groupId => ({ groupId, errorCode: errorCode(error) })),
  )
  const notFound = errorCode('GROUP_ID_NOT_FOUND')
  // A share group is another kind: what it has at the share coordinator goes first.
  const deleted = results.flat().map(async result => {
    if (result.errorCode !== notFound) return result
    const error = await deleteShareGroup(services, result.groupId)
    return { groupId: result.groupId, errorCode: error === null ? 0 : errorCode(error) }
  })
  const code = errorCode('GROUP_AUTHORIZATION_FAILED')
  const refusals = refused.map(groupId => ({ groupId, errorCode: code }))
  return { results: [...(await Promise.all(deleted)), ...refusals] }
}
