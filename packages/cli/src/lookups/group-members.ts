// Progress of consumer-group members from one assignment to the next (KIP-848).
import {
  type DescribedGroup,
  type GroupMember,
  partitionKey,
  type TopicPartition,
} from '@weir/client'

/**
 * Whether the member has the newest epoch and its whole target assignment. Members of classic
 * groups always count as settled.
 */
export function isSettled(group: DescribedGroup, member: GroupMember): boolean {
  if (group.assignmentEpoch === null || member.targetAssignment === null) return true
  if (member.memberEpoch !== group.assignmentEpoch) return false
  return minus(member.targetAssignment, member.assignment).length === 0
}

/** The member's next step in words. Empty if it is settled. */
export function reconciliationOf(group: DescribedGroup, member: GroupMember): string {
  if (isSettled(group, member)) return ''
  const target = member.targetAssignment ?? []
  const revoking = minus(member.assignment, target).length
  const waiting = minus(target, member.assignment).length
  const parts = [
    revoking > 0 ? `revoking ${revoking}` : '',
    waiting > 0 ? `waiting for ${waiting}` : '',
  ].filter(each => each !== '')
  return parts.length > 0 ? parts.join(', ') : `at epoch ${member.memberEpoch}`
}

function minus(a: readonly TopicPartition[], b: readonly TopicPartition[]): TopicPartition[] {
  const there = new Set(b.map(partitionKey))
  return a.filter(each => !there.has(partitionKey(each)))
}
