// Takes the records of a scheduled topic into its schedule.

import {
  batchAttributes,
  batchBaseOffset,
  batchBaseTimestamp,
  batchMaxTimestamp,
  batchPayload,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  isLogAppendTime,
  RecordsError,
  RecordWalker,
} from '@weir/protocol'
import { hash } from '@weir/security'
import { plainTimeOf, recordTimeOf, type Schedule } from '@weir/shares'
import type { BatchSpan } from '../delivery/log-spans.ts'

/** The length of a SHA-256 in base64. Keys that are kept as they are are shorter, so the two never meet. */
const DIGEST_CHARS = 44
/** What a record costs, in units of a record with a plain time and a short key. */
const HEADERS_WORK = 10
export const CRON_WORK = 100
const BYTES_PER_WORK = 64
/** The work of one turn of the event loop: a few milliseconds. */
export const WORK_PER_TURN = 5_000

/** A long key is remembered as its SHA-256, so that a waiting record costs the same whatever its key is. */
function keyTextOf(payload: Buffer, { keyAt, keyLength }: RecordWalker): string {
  if (keyLength < DIGEST_CHARS) return payload.toString('latin1', keyAt, keyAt + keyLength)
  return hash('sha256', payload.subarray(keyAt, keyAt + keyLength)).toString('base64')
}

/** Yields the work that it has done, whenever that is enough for a turn and at its end. Throws RecordsError at damage. */
export function* addSpan(
  schedule: Schedule,
  { chunk, position }: Pick<BatchSpan, 'chunk' | 'position'>,
  isCompacted: boolean,
): Generator<number> {
  const payload = batchPayload(chunk, position, DEFAULT_DECOMPRESSION_LIMIT_BYTES)
  const isAppendTime = isLogAppendTime(batchAttributes(chunk, position))
  const baseOffset = batchBaseOffset(chunk, position)
  const baseTimestamp = batchBaseTimestamp(chunk, position)
  const maxTimestamp = batchMaxTimestamp(chunk, position)
  const walker = new RecordWalker()
  walker.reset(payload, 0, payload.length)
  let work = 0
  while (!walker.isAtEnd) {
    if (work >= WORK_PER_TURN) {
      yield work
      work = 0
    }
    if (!walker.next()) throw new RecordsError('INVALID_RECORD', `${walker.failure}`)
    const { keyLength, valueLength } = walker
    const offset = baseOffset + walker.offsetDelta
    const hasKey = isCompacted && keyLength >= 0
    const key = hasKey ? keyTextOf(payload, walker) : null
    work += hasKey && keyLength >= DIGEST_CHARS ? HEADERS_WORK + keyLength / BYTES_PER_WORK : 1
    const isCancellation = hasKey && valueLength < 0
    const plainMs = plainTimeOf(payload, walker)
    if (plainMs !== null) {
      schedule.add({ offset, key, isCancellation, dueMs: plainMs, cron: null })
      continue
    }
    const timestamp = isAppendTime ? maxTimestamp : baseTimestamp + walker.timestampDelta
    const time = recordTimeOf(walker.headers(), timestamp)
    // Records from before the topic was scheduled may have anything in their headers.
    const cron = time.kind === 'cron' ? time.cron : null
    const dueMs = time.kind === 'once' ? time.dueMs : (cron?.nextAfter(timestamp) ?? timestamp)
    schedule.add({ offset, key, isCancellation, dueMs, cron })
    work += walker.headerCount + (time.kind === 'once' ? HEADERS_WORK : CRON_WORK)
  }
  yield work
}
