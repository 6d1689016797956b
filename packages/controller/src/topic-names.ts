// Validates topic names, with Kafka's messages. Names become parts of file paths, so no other
// character may get through.

/** @limit Topics | Name of a topic | characters | The request fails with INVALID_TOPIC_EXCEPTION. */
const MAX_TOPIC_NAME_LENGTH = 249

/** Kafka's own topic of cluster metadata, which nobody may create. */
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata'

export const INTERNAL_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
])

/** Null if the name is valid, else the reason in Kafka's words. */
export function topicNameProblem(name: string): string | null {
  const problem = problemOf(name)
  return problem === null ? null : `Topic name is invalid: ${problem}`
}

function problemOf(name: string): string | null {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return `'${name}' is not allowed`
  if (name.length > MAX_TOPIC_NAME_LENGTH) {
    return `the length of '${name}' is longer than the max allowed length ${MAX_TOPIC_NAME_LENGTH}`
  }
  if (/^[a-zA-Z0-9._-]+$/.test(name)) return null
  return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
}

/** Whether brokers keep the topic for themselves. Clients see it marked as internal. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name)
}

/**
 * Names that differ only in '.' and '_' collide, because Kafka's metrics cannot tell them apart.
 */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
