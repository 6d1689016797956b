// kafka-streams-groups --delete and --delete-offsets
import {
  comparePartitions,
  deleteGroup,
  deleteTopics,
  describeStreamsGroup,
  fetchGroupOffsets,
  type ListedGroup,
  listGroups,
} from '@weir/client'
import { javaException } from '../java-errors.ts'
import type { ToolContext } from '../tool.ts'
import { removeOffsets } from './group-offsets-removal.ts'
import { chosenStreamsGroups, inputPartitions, internalTopics } from './streams-group-names.ts'

export async function deleteStreamsGroups(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const names = new Set(await chosenStreamsGroups(context))
  const known = await listGroups(cluster, { types: ['streams'] })
  const failed = new Map<string, string>()
  const deleted: string[] = []
  const topics = new Map<string, string[]>()
  for (const name of names) {
    const problem = obstacle(
      name,
      known.find(({ groupId }) => groupId === name),
    )
    if (problem !== null) {
      failed.set(name, problem)
      continue
    }
    if (options.has('delete-all-internal-topics')) {
      const internal = internalTopics(context, await describeStreamsGroup(cluster, name))
      if (internal.length > 0) topics.set(name, internal)
    }
    try {
      await deleteGroup(cluster, name)
      deleted.push(name)
    } catch (error) {
      failed.set(name, javaException(error))
    }
  }
  printOutcome(context, deleted, failed)
  if (topics.size > 0) await deleteInternalTopics(context, deleted, topics)
  return 0
}

/** Why a group cannot be deleted, as the Java tool finds out before it asks. */
function obstacle(name: string, group: ListedGroup | undefined): string | null {
  if (group === undefined) {
    return `java.lang.IllegalArgumentException: Group '${name}' does not exist or is not a streams group.`
  }
  if (group.state === 'Empty') return null
  return `org.apache.kafka.common.errors.GroupNotEmptyException: Streams group '${name}' is not EMPTY.`
}

function printOutcome(
  context: ToolContext,
  deleted: readonly string[],
  failed: ReadonlyMap<string, string>,
): void {
  const names = deleted.map(name => `'${name}'`).join(', ')
  if (failed.size === 0) {
    context.print(`Deletion of requested streams groups (${names || "''"}) was successful.\n`)
    return
  }
  const lines = [...failed].map(
    ([name, error]) => `* Group '${name}' could not be deleted due to: ${error}\n`,
  )
  context.print(`\nError: Deletion of some streams groups failed:\n${lines.join('')}`)
  if (deleted.length === 0) return
  context.print(`\nThese streams groups were deleted successfully: ${names}.\n`)
}

async function deleteInternalTopics(
  context: ToolContext,
  deleted: readonly string[],
  topics: ReadonlyMap<string, readonly string[]>,
): Promise<void> {
  const failures = new Map<string, string>()
  const groups = deleted.filter(name => topics.has(name))
  for (const name of groups) {
    const outcomes = await deleteTopics(context.cluster, topics.get(name) ?? [])
    for (const { name: topic, error } of outcomes) {
      if (error === null) continue
      context.print(`Failed to delete internal topic: ${topic}\n`)
      failures.set(name, javaException(error))
    }
  }
  if (deleted.length === 0) return
  if (failures.size === 0) {
    const names = groups.join("', '")
    context.print(
      `Deletion of associated internal topics of the streams groups ('${names}') was successful.\n`,
    )
    return
  }
  context.print('Deletion of some associated internal topics failed:\n')
  for (const [name, error] of failures) {
    context.print(
      `* Internal topics of the streams group '${name}' could not be deleted due to: ${error}\n`,
    )
  }
}

export async function deleteStreamsOffsets(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const groupId = options.value('group') ?? ''
  if (!options.has('all-input-topics')) {
    const { partitions, missing } = await inputPartitions(context)
    return await removeOffsets(context, groupId, partitions, missing)
  }
  const group = await describeStreamsGroup(cluster, groupId)
  if (group.error !== null) throw group.error
  const sources = new Set(group.subtopologies.flatMap(each => each.sourceTopics))
  const committed = await fetchGroupOffsets(cluster, groupId)
  const partitions = committed.filter(({ topic }) => sources.has(topic)).sort(comparePartitions)
  return await removeOffsets(context, groupId, partitions)
}
