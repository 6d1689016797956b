// Records that were read for a member of a share group, and are not locked yet.

import type { ReadOutcome } from '@weir/log'
import { KafkaError } from '@weir/protocol'
import type { AcquiredRange } from '@weir/shares'
import { type BatchSpan, recordsOf, spansOf } from './log-spans.ts'

export interface AcquireLimits {
  readonly owner: number
  readonly maxBytes: number
  readonly maxRecords: number
  readonly isExact: boolean
  readonly batchSize: number
}

export interface Delivered {
  readonly acquired: readonly AcquiredRange[]
  readonly records: readonly Buffer[]
  readonly bytes: number
}

/** Records read for a member but not locked yet. `release` frees their memory. */
export interface FoundRecords {
  readonly bytes: number
  /** Locks them. Records that others have locked meanwhile are left out. */
  lock(limits: AcquireLimits): Omit<Delivered, 'bytes'>
  release(): void
}

/** Records of a read in the order of the log. */
export interface ReadRecords extends FoundRecords {
  /** Exclusive. */
  readonly endOffset: number
}

/** What a read in the order of the log has found; null if nothing. Throws KafkaError. */
export function foundInOrder(
  outcome: ReadOutcome,
  acquire: (spans: readonly BatchSpan[], limits: AcquireLimits) => readonly AcquiredRange[],
): ReadRecords | null {
  if (outcome.kind === 'failed') {
    // The start of the log has moved. The next read begins there.
    if (outcome.error === 'OFFSET_OUT_OF_RANGE') return null
    throw new KafkaError(outcome.error, outcome.message)
  }
  if (outcome.bytes === 0) {
    outcome.release()
    return null
  }
  const spans = spansOf(outcome)
  return {
    bytes: outcome.bytes,
    endOffset: (spans.at(-1)?.lastOffset ?? -1) + 1,
    lock: limits => {
      const acquired = acquire(spans, limits)
      return { acquired, records: recordsOf(spans, acquired) }
    },
    release: () => outcome.release(),
  }
}
