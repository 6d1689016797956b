// Records that Weir makes from other records (dead-letter, returned and scheduled records) carry the
// key and headers of their original. Their origin is part of their id, so that deduplication does not
// mistake them for repetitions of the original or of each other.

import { ORIGIN_HEADER } from '@weir/client'
import type { RecordHeader } from '@weir/protocol'

const ORIGIN_HEADERS: ReadonlySet<string> = new Set([
  ORIGIN_HEADER,
  '__dlq.errors.topic',
  '__dlq.errors.partition',
  '__dlq.errors.offset',
  '__dlq.errors.group',
])

/** Ids are Latin-1 strings, so no id contains this character. */
const SEPARATOR = '\u0100'

/** The id of a record with these headers. It is `id` itself if they name no origin. */
export function withOrigin(id: string, headers: readonly RecordHeader[]): string {
  let result = id
  for (const { key, value } of headers) {
    if (ORIGIN_HEADERS.has(key)) result += SEPARATOR + (value?.toString('latin1') ?? '')
  }
  return result
}
