// Checks that each record produced to a scheduled topic (weir.schedule.to) says when it is due. A compressed batch
// may hold a million cron expressions, so only small batches without any are checked on the event loop.

import { defineWorkerJob, type Workers } from '@weir/core'
import {
  batchAttributes,
  codecOf,
  type RecordError,
  records,
  type ValidationOutcome,
} from '@weir/protocol'
import { recordTimeOf } from '@weir/shares'

/** A batch is refused as a whole, so the search for more wrong times ends here. */
const MAX_RECORD_ERRORS = 100
const INLINE_BYTES = 16 * 1024
const CRON_HEADER = Buffer.from('weir-cron')
const NOT_CANCELLABLE =
  'weir-cron needs a topic with cleanup.policy=compact, so that a tombstone can cancel the schedule'

export interface TimeRules {
  readonly nowMs: number
  readonly isCompacted: boolean
}

function timeErrors(batch: Buffer, { nowMs, isCompacted }: TimeRules): RecordError[] {
  const errors: RecordError[] = []
  let batchIndex = 0
  for (const { headers } of records(batch, 0)) {
    const time = recordTimeOf(headers, nowMs)
    if (time.kind === 'invalid') errors.push({ batchIndex, message: time.message })
    if (time.kind === 'cron' && !isCompacted) errors.push({ batchIndex, message: NOT_CANCELLABLE })
    if (errors.length >= MAX_RECORD_ERRORS) break
    batchIndex++
  }
  return errors
}

export const timeChecksJob = defineWorkerJob<
  { readonly bytes: Uint8Array; readonly rules: TimeRules },
  RecordError[]
>({
  module: import.meta.url,
  name: 'timeChecksJob',
  run: (_context, { bytes, rules }) =>
    timeErrors(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength), rules),
})

function isCheap(batch: Buffer): boolean {
  const isPlain = codecOf(batchAttributes(batch, 0)) === 'none'
  return isPlain && batch.length <= INLINE_BYTES && !batch.includes(CRON_HEADER)
}

function timeErrorsInWorker(
  workers: Workers,
  batch: Buffer,
  rules: TimeRules,
): Promise<RecordError[]> {
  const bytes = new Uint8Array(batch)
  return workers.run(timeChecksJob, { bytes, rules }, [bytes.buffer])
}

/** Turns a valid outcome into INVALID_RECORD if a record of its batch has no valid time. */
export async function checkTimes(
  workers: Workers,
  outcome: ValidationOutcome,
  rules: TimeRules,
): Promise<ValidationOutcome> {
  if (outcome.kind !== 'valid') return outcome
  const recordErrors = isCheap(outcome.records)
    ? timeErrors(outcome.records, rules)
    : await timeErrorsInWorker(workers, outcome.records, rules)
  const [first] = recordErrors
  if (first === undefined) return outcome
  return { kind: 'invalid', error: 'INVALID_RECORD', message: first.message, recordErrors }
}
