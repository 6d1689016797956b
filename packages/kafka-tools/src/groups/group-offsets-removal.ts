// --delete-offsets of kafka-consumer-groups and kafka-streams-groups
import { deleteGroupOffsets, type TopicPartition } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaClass, javaException, javaMessage, MISSING_TOPIC } from '../java-errors.ts'
import { left, type ToolContext } from '../tool.ts'

const MIN_COLUMN = 15

/** Deletes the offsets and prints what became of each; resolves to the exit code. `missingTopics` do not exist. */
export async function removeOffsets(
  context: ToolContext,
  groupId: string,
  partitions: readonly TopicPartition[],
  missingTopics: readonly string[] = [],
): Promise<number> {
  const { outcomes, refusal } = await deleteOrRefuse(context, groupId, partitions)
  const hasErrors = outcomes.some(outcome => outcome.error !== null)
  if (refusal !== null) context.print(`\nError: ${javaMessage(refusal)}\n`)
  else
    context.print(
      hasErrors
        ? '\nError: Encountered some partition-level error, see the follow-up details.\n'
        : `Request succeeded for deleting offsets from group ${groupId}.\n`,
    )
  const topics = [...partitions.map(({ topic }) => topic), ...missingTopics]
  const width = Math.max(MIN_COLUMN, ...topics.map(topic => topic.length))
  const line = (cells: readonly [string, string | number, string]): string =>
    `${left(cells[0], width)} ${left(cells[1], 10)} ${left(cells[2], 15)}\n`
  context.print(`\n${line(['TOPIC', 'PARTITION', 'STATUS'])}`)
  for (const { request, error } of outcomes) {
    const status = error === null ? 'Successful' : `Error: ${javaException(error)}`
    context.print(line([request.topic, request.partition, status]))
  }
  for (const topic of missingTopics) {
    const error = `${javaClass('UNKNOWN_TOPIC_OR_PARTITION')}: ${MISSING_TOPIC}`
    context.print(line([topic, '-', `Error: ${error}`]))
  }
  return 0
}

/** A group that cannot be changed at all has the same error for every partition. */
async function deleteOrRefuse(
  { cluster }: ToolContext,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<{
  outcomes: readonly { request: TopicPartition; error: KafkaError | null }[]
  refusal: KafkaError | null
}> {
  try {
    return { outcomes: await deleteGroupOffsets(cluster, groupId, partitions), refusal: null }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { outcomes: partitions.map(request => ({ request, error })), refusal: error }
  }
}
