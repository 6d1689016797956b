// Checks of a group before a command reads or changes it.
import { type Cluster, type DescribedGroup, describeGroup, fetchGroupOffsets } from '@weir/client'
import { CommandError } from '../errors.ts'
import { counted } from '../output/counted.ts'
import { unknownGroup } from './names.ts'

/** Describes a group. Throws a CommandError if it does not exist. */
export async function describeExistingGroup(
  cluster: Cluster,
  groupId: string,
): Promise<DescribedGroup> {
  const group = await describeGroup(cluster, groupId)
  if (group.error?.errorName === 'GROUP_ID_NOT_FOUND' || isGone(group)) {
    // A group that has offsets but never had members exists, although this API does not return it.
    const offsets = await fetchGroupOffsets(cluster, groupId)
    if (offsets.length === 0) throw new CommandError(await unknownGroup(cluster, groupId))
    return { ...group, error: null, state: 'Empty' }
  }
  if (group.error !== null) throw group.error
  return group
}

const ACTIVE_STATES = new Set([
  'Stable',
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
])

/**
 * Throws a CommandError if the group has members: they would not notice the change and would
 * overwrite it with their next commit.
 */
export async function refuseActiveGroup(cluster: Cluster, groupId: string): Promise<void> {
  const group = await describeGroup(cluster, groupId)
  if (group.error !== null || !ACTIVE_STATES.has(group.state)) return
  throw new CommandError(
    `group '${groupId}' is ${group.state} with ${counted(group.members.length, 'member')}: stop the members before changing its offsets`,
  )
}

function isGone(group: DescribedGroup): boolean {
  return group.error === null && group.state === 'Dead'
}
