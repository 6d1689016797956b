// The acknowledgements of one request for one partition, checked and joined: runs of offsets with one type.

import type { ErrorName } from '@weir/protocol'

export const GAP = 0
export const ACCEPT = 1
export const RELEASE = 2
export const REJECT = 3
export const RENEW = 4

export type AcknowledgeType =
  | typeof GAP
  | typeof ACCEPT
  | typeof RELEASE
  | typeof REJECT
  | typeof RENEW

/** As ShareFetch and ShareAcknowledge carry it: one type for all, or one for each offset. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  /** Inclusive. */
  readonly lastOffset: number
  readonly acknowledgeTypes: readonly number[]
}

export interface AcknowledgedRun {
  readonly firstOffset: number
  /** Exclusive. */
  readonly endOffset: number
  readonly type: AcknowledgeType
}

export interface Refused {
  readonly kind: 'refused'
  readonly error: ErrorName
  readonly message: string
}

export function refused(error: ErrorName, message: string): Refused {
  return { kind: 'refused', error, message }
}

/** `maxType` is 3 for clients that know no renewal. */
export function acknowledgedRuns(
  batches: readonly AcknowledgementBatch[],
  maxType: number,
): AcknowledgedRun[] | Refused {
  const runs: AcknowledgedRun[] = []
  let endOffset = 0
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    if (firstOffset > lastOffset) return invalid(`offsets ${firstOffset} to ${lastOffset}`)
    if (firstOffset < endOffset)
      return invalid(`offset ${firstOffset} does not follow the previous batch`)
    endOffset = lastOffset + 1
    const typeCount = acknowledgeTypes.length
    const count = endOffset - firstOffset
    if (typeCount === 0 || (typeCount !== 1 && typeCount !== count)) {
      return invalid(`${typeCount} acknowledge types for ${count} offsets`)
    }
    for (const [index, type] of acknowledgeTypes.entries()) {
      if (type < GAP || type > maxType) return invalid(`acknowledge type ${type}`)
      const from = firstOffset + index
      const run = { firstOffset: from, endOffset: typeCount === 1 ? endOffset : from + 1 }
      const last = runs.at(-1)
      if (last?.type === type && last.endOffset === from) {
        runs[runs.length - 1] = { ...last, endOffset: run.endOffset }
      } else {
        runs.push({ ...run, type: type as AcknowledgeType })
      }
    }
  }
  return runs
}

function invalid(message: string): Refused {
  return refused('INVALID_REQUEST', message)
}
