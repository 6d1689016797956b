// The steps of a transaction at which a test can make it fail, and the transactional id of a request.

import type { FaultAction } from './fault.ts'

export type TransactionStep = 'records' | 'offsets' | 'commit' | 'committed'

export interface StepFault {
  readonly api: string
  readonly action: FaultAction
}

const STEPS: Readonly<Record<TransactionStep, StepFault>> = {
  records: { api: 'Produce', action: { kind: 'fail', error: 'INVALID_TXN_STATE' } },
  offsets: { api: 'TxnOffsetCommit', action: { kind: 'fail', error: 'ILLEGAL_GENERATION' } },
  commit: { api: 'EndTxn', action: { kind: 'abortTransaction' } },
  committed: { api: 'EndTxn', action: { kind: 'disconnect', afterwards: true } },
}

/** Throws for a step that there is not: tests in JavaScript have no types. */
export function stepFault(step: TransactionStep): StepFault {
  if (Object.hasOwn(STEPS, step)) return STEPS[step]
  throw new Error(
    `a transaction has no step '${step}': choose from ${Object.keys(STEPS).join(', ')}`,
  )
}

/** Null if the request is in no transaction. */
export function transactionalIdOf(body: unknown): string | null {
  const { transactionalId, v3AndBelowTransactionalId, transactions } = body as {
    readonly transactionalId?: string | null
    readonly v3AndBelowTransactionalId?: string
    readonly transactions?: readonly { readonly transactionalId?: string }[]
  }
  return transactionalId ?? transactions?.[0]?.transactionalId ?? v3AndBelowTransactionalId ?? null
}
