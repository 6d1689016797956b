// The keys of the registry's topic, byte for byte as Confluent's registry writes them. Other registries
// wrote the same key in other bytes: both mean one thing, and compaction takes them for two.

/** The parts of a key that matter, whatever bytes it was written in. */
export interface TopicKey {
  readonly kind: string
  /** Empty for the settings of all. */
  readonly subject: string
  readonly version: number
}

export function schemaKey(subject: string, version: number): string {
  return JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })
}

/** The key of a CONFIG, MODE or DELETE_SUBJECT record. */
export function subjectKey(keytype: string, subject: string): string {
  return JSON.stringify({ keytype, subject: subject === '' ? null : subject, magic: 0 })
}

export function contextKey(context: string): string {
  return JSON.stringify({ keytype: 'CONTEXT', tenant: 'default', context, magic: 0 })
}

export const HIGHEST_ID_PREFIX = 'weir-highest-id:'

/**
 * The key of the record with the highest id that a context has given. It is a NOOP, which other registries skip, and
 * its subject keeps compaction from taking it for one of theirs.
 */
export function highestIdKey(context: string): string {
  return subjectKey('NOOP', `${HIGHEST_ID_PREFIX}${context}`)
}

export function associationKey(resourceId: string, associationType: string): string {
  return JSON.stringify({
    keytype: 'WEIR_ASSOCIATION',
    subject: `${resourceId}/${associationType}`,
    magic: 0,
  })
}

export function parseKey(text: string): TopicKey | null {
  let key: Partial<Record<string, unknown>>
  try {
    key = JSON.parse(text)
  } catch {
    // Somebody else's record: it is left alone.
    return null
  }
  if (typeof key !== 'object' || key === null || typeof key['keytype'] !== 'string') return null
  const subject = key['keytype'] === 'CONTEXT' ? key['context'] : key['subject']
  return {
    kind: key['keytype'],
    subject: typeof subject === 'string' ? subject : '',
    version: typeof key['version'] === 'number' ? key['version'] : 0,
  }
}
