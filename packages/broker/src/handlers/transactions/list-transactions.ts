// ListTransactions, versions 0-2: the transactions that this broker coordinates.
// v1 filter by duration; v2 by a pattern that the whole transactional id has to match, in RE2 syntax.
// Difference from Kafka: Patterns that would take long to match are refused.

import { compilePattern } from '@weir/groups'
import {
  errorCode,
  type ListTransactionsRequest,
  type ListTransactionsResponseInit,
} from '@weir/protocol'
import { type ListedTransaction, unknownStates } from '@weir/transactions'
import type { RequestContext } from '../../server/request-context.ts'
import type { NodeServices, TransactionServices } from '../services.ts'
import { replyOrFailure } from './transaction-requests.ts'

export async function handleListTransactions(
  services: NodeServices & TransactionServices,
  context: RequestContext,
  request: ListTransactionsRequest,
): Promise<ListTransactionsResponseInit> {
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request
  const hasPattern = transactionalIdPattern !== null && transactionalIdPattern !== ''
  const pattern = hasPattern ? compilePattern(transactionalIdPattern) : null
  if (hasPattern && pattern === null) {
    const code = errorCode('INVALID_REGULAR_EXPRESSION')
    return { errorCode: code, unknownStateFilters: [], transactionStates: [] }
  }
  const filter = {
    states: stateFilters,
    producerIds: producerIdFilters,
    minDurationMs: Number(durationFilter),
    matches: pattern === null ? null : (id: string) => pattern.matches(id),
  }
  const listed = services.transactions.shards.submitToAll<readonly ListedTransaction[]>(
    (id, shard, nowMs) => shard.list(id, filter, nowMs),
  )
  const isShown = ({ transactionalId }: ListedTransaction) =>
    services.authorizer.sees(context, 'DESCRIBE', 'TRANSACTIONAL_ID', transactionalId)
  const response = listed.then(lists => ({
    errorCode: 0,
    unknownStateFilters: unknownStates(stateFilters),
    transactionStates: lists
      .flat()
      .filter(isShown)
      .map(({ transactionalId, producerId, state }) => ({
        transactionalId,
        producerId,
        transactionState: state,
      })),
  }))
  return await replyOrFailure<ListTransactionsResponseInit>(response, error => ({
    errorCode: errorCode(error),
    unknownStateFilters: [],
    transactionStates: [],
  }))
}
