// The headers of dead-letter records, as share groups, Kafka Connect and Spring write them: where a
// record came from, why it failed, and which of the headers its producer wrote.
import type { ConsumerRecord } from '../../fetch-decoder.ts'

type Headers = ConsumerRecord['headers']

/** Counts how often a record was sent back, in redrives that limit the number of returns. */
export const SENT_BACK_HEADER = 'weir-sent-back'
/**
 * Names the record that a returned or scheduled record was made from. Deduplication treats it as
 * part of the record's id, so it is only written to topics with deduplication.
 */
export const ORIGIN_HEADER = 'weir-origin'

interface Convention {
  /** The names of the headers `topic`, `partition` and `offset` begin with this. */
  readonly originPrefix: string
  readonly reason: string
  /** Matches the headers that were added when the record was dead-lettered. */
  readonly added: RegExp
}

const SHARE_GROUP: Convention = {
  originPrefix: '__dlq.errors.',
  reason: '__dlq.errors.message',
  added: /^__dlq\.errors\.(topic|partition|offset|group|delivery\.count|message)$/,
}

const CONVENTIONS: readonly Convention[] = [
  SHARE_GROUP,
  {
    originPrefix: '__connect.errors.',
    reason: '__connect.errors.exception.message',
    added: /^__connect\.errors\./,
  },
  {
    originPrefix: 'kafka_dlt-original-',
    reason: 'kafka_dlt-exception-message',
    added: /^kafka_dlt-/,
  },
  {
    originPrefix: 'x-original-',
    reason: 'x-exception-message',
    added:
      /^x-(original-(topic|partition|offset|timestamp(-type)?)|exception-(fqcn|message|stacktrace))$/,
  },
]

export interface DeadLetterOrigin {
  readonly topic: string
  readonly partition: number | null
  readonly offset: number | null
  /** Empty if the headers give no reason. */
  readonly reason: string
  /** Null unless a share group wrote the record. Empty if the headers do not name the group. */
  readonly group: string | null
  /** How often the record was sent back before. */
  readonly sentBack: number
}

function conventionOf(headers: Headers): Convention | undefined {
  return CONVENTIONS.find(({ originPrefix }) =>
    headers.some(({ key, value }) => key === `${originPrefix}topic` && (value?.length ?? 0) > 0),
  )
}

/** Returns null if the headers are not those of a dead-letter record. */
export function deadLetterOrigin(headers: Headers): DeadLetterOrigin | null {
  const convention = conventionOf(headers)
  if (convention === undefined) return null
  const isOfShareGroup = convention === SHARE_GROUP
  // A share group appends its headers to the record's own, which may have the same names.
  const ordered = isOfShareGroup ? headers.toReversed() : headers
  const read = (name: string) => ordered.find(({ key }) => key === name)?.value ?? null
  const { originPrefix, reason } = convention
  return {
    topic: read(`${originPrefix}topic`)?.toString() ?? '',
    partition: numberIn(read(`${originPrefix}partition`)),
    offset: numberIn(read(`${originPrefix}offset`)),
    reason: read(reason)?.toString() ?? '',
    group: isOfShareGroup ? (read(`${originPrefix}group`)?.toString() ?? '') : null,
    sentBack: numberIn(read(SENT_BACK_HEADER)) ?? 0,
  }
}

/** The headers that a dead-letter record had before it was dead-lettered. */
export function ownHeaders(headers: Headers): Headers {
  const convention = conventionOf(headers)
  if (convention === undefined) return headers
  if (convention !== SHARE_GROUP) return headers.filter(({ key }) => !convention.added.test(key))
  const lastIndexes = new Map(headers.map(({ key }, index) => [key, index]))
  return headers.filter(
    ({ key }, index) => !convention.added.test(key) || lastIndexes.get(key) !== index,
  )
}

/** Reads decimal digits, or the four or eight bytes that Spring writes. */
function numberIn(bytes: Buffer | null): number | null {
  if (bytes === null) return null
  const text = bytes.toString('latin1')
  let value = -1
  if (/^\d+$/.test(text)) value = Number(text)
  else if (bytes.length === 4) value = bytes.readInt32BE(0)
  else if (bytes.length === 8) value = Number(bytes.readBigInt64BE(0))
  return Number.isSafeInteger(value) && value >= 0 ? value : null
}
