// The part that ConsumerGroupDescribe, StreamsGroupDescribe and ShareGroupDescribe have in common.

import type { GroupRecord, GroupShard } from '@weir/groups'
import type { ErrorName } from '@weir/protocol'
import { divide } from '../../access/divide.ts'
import type { ShardRun } from '../../coordinator/shard-directory.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { GroupServices, NodeServices } from '../services.ts'
import { withOperations } from './describe-groups.ts'

interface GroupKind<Described> {
  ask(groupIds: readonly string[]): ShardRun<GroupRecord, GroupShard>
  /** The topics that a description names. A client receives it only if it may describe all of them. */
  topicsOf(group: Described): readonly string[]
  failed(groupId: string, error: ErrorName): Described
}

/** Describes each group only once, because a description may be large. */
export async function describeEachGroup<Described extends { groupId: string; errorCode: number }>(
  services: NodeServices & GroupServices,
  context: RequestContext,
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
  { ask, topicsOf, failed }: GroupKind<Described>,
): Promise<{ groups: Described[] }> {
  const mayDescribe = (type: 'GROUP' | 'TOPIC') => (name: string) =>
    services.authorizer.allows(context, 'DESCRIBE', type, name)
  const groupIds = [...new Set(request.groupIds)]
  const [allowed, refused] = divide(groupIds, mayDescribe('GROUP'))
  const described = await services.groups.submitByShard<readonly Described[]>(
    allowed.filter(groupId => groupId !== ''),
    ask,
    (error, ids) => ids.map(groupId => failed(groupId, error)),
  )
  const byId = new Map(refused.map(id => [id, failed(id, 'GROUP_AUTHORIZATION_FAILED')]))
  for (const group of described.flat()) {
    const isShown = topicsOf(group).every(mayDescribe('TOPIC'))
    byId.set(group.groupId, isShown ? group : failed(group.groupId, 'TOPIC_AUTHORIZATION_FAILED'))
  }
  byId.set('', failed('', 'INVALID_GROUP_ID'))
  const groups = groupIds.flatMap(groupId => byId.get(groupId) ?? [])
  if (!request.includeAuthorizedOperations) return { groups }
  return { groups: groups.map(group => withOperations(services, context, group)) }
}
