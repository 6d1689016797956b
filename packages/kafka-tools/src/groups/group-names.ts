// The groups and topics that the options of kafka-consumer-groups select.
import { type DescribedGroup, describeGroup, type ListedGroup, listGroups } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import type { ToolContext } from '../tool.ts'

/** All groups of consumers, including those without members so far. */
export async function listConsumerGroups(context: ToolContext): Promise<ListedGroup[]> {
  const groups = await listGroups(context.cluster)
  return groups.filter(
    ({ type, protocolType }) =>
      (protocolType === '' || protocolType === 'consumer') &&
      type !== 'share' &&
      type !== 'streams',
  )
}

/** For the Java tool, groups of other kinds do not exist: the result has error GROUP_ID_NOT_FOUND. */
export async function describeConsumerGroup(
  { cluster }: ToolContext,
  groupId: string,
): Promise<DescribedGroup> {
  const group = await describeGroup(cluster, groupId)
  if (group.type !== 'share' && group.type !== 'streams') return group
  const text = `group '${groupId}': Group ${groupId} not found.`
  return { ...group, error: new KafkaError('GROUP_ID_NOT_FOUND', text) }
}

/** The groups selected by --group or --all-groups. */
export async function chosenGroups(context: ToolContext): Promise<string[]> {
  if (!context.options.has('all-groups')) return [...context.options.values('group')]
  return (await listConsumerGroups(context)).map(group => group.groupId)
}

/** `orders:0,2` -> ['orders', [0, 2]]; without partitions the second is undefined. */
export function splitTopic(text: string): [topic: string, partitions?: number[]] {
  const match = /^(.*):(\d+(?:,\d+)*)$/.exec(text)
  if (match === null) return [text]
  return [match[1] ?? '', (match[2] ?? '').split(',').map(Number)]
}
