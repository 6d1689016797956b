// Rules of transactions, broken on purpose (docs/internals/transactions.md). The production code has no switches.

import { ProducerIdControl } from '@weir/controller/internals'
import { GroupShard } from '@weir/groups'
import { Log } from '@weir/log'
import { ProducerState, TransactionGuards } from '@weir/log/internals'
import type { ErrorName } from '@weir/protocol'
import { type TransactionEffects, TransactionShard } from '@weir/transactions'
import { both, bug, type PlantedClusterBug, patch, patchGetter } from '../cluster/planting.ts'

const NO_PRODUCER_ID = -1

const replyOnly = (requestId: number, response: unknown): TransactionEffects => ({
  records: [],
  replies: [{ requestId, response }],
  afterReplay: null,
})

/** Batches that are refused with this error are appended. */
function patchRefusals(error: ErrorName): () => void {
  const { check } = ProducerState.prototype
  return patch(
    ProducerState.prototype,
    'check',
    function (this: ProducerState, b, at, options, marker) {
      const outcome = check.call(this, b, at, options, marker)
      const isRefused = outcome.kind === 'refused' && outcome.error === error
      return isRefused ? { kind: 'accepted' } : outcome
    },
  )
}

export const TRANSACTION_BUGS: readonly PlantedClusterBug[] = [
  bug('T1', 'copies-appended', 'a second copy of a batch is appended again', () => {
    const { check } = ProducerState.prototype
    return patch(
      ProducerState.prototype,
      'check',
      function (this: ProducerState, b, at, options, marker) {
        const outcome = check.call(this, b, at, options, marker)
        return outcome.kind === 'duplicate' ? { kind: 'accepted' } : outcome
      },
    )
  }),
  bug('T2', 'any-sequence', 'a batch is appended before the one that was sent earlier', () =>
    patchRefusals('OUT_OF_ORDER_SEQUENCE_NUMBER'),
  ),
  bug('T3', 'producers-forgotten', 'snapshots hold no producers and no open transactions', () =>
    both(
      () => patch(ProducerState.prototype, 'data', () => ({ entries: [], undecided: [] })),
      () => patch(ProducerState.prototype, 'entries', () => []),
    )(),
  ),
  bug('T4', 'open-expires', 'a producer is forgotten while its transaction is open', () => {
    const { expire } = ProducerState.prototype
    return patch(ProducerState.prototype, 'expire', function (this: ProducerState, nowMs, limitMs) {
      for (const entry of this.entries()) {
        if (nowMs - entry.lastTimestamp >= limitMs) entry.transactionFirstOffset = -1
      }
      return expire.call(this, nowMs, limitMs)
    })
  }),
  bug('T5', 'ids-again', 'producer ids are given out before the block is in the log', () => {
    const { allocate } = ProducerIdControl.prototype
    return patch(ProducerIdControl.prototype, 'allocate', function (this: ProducerIdControl) {
      return { ...allocate.call(this), records: [] }
    })
  }),
  bug('T6', 'markers-first', 'markers leave before the decision is in the log', () => {
    const { endTransaction } = TransactionShard.prototype
    return patch(
      TransactionShard.prototype,
      'endTransaction',
      function (this: TransactionShard, requestId, request, nowMs) {
        const effects = endTransaction.call(this, requestId, request, nowMs)
        const isDecision = effects.records.some(({ value }) => value?.state === 'PrepareCommit')
        // The decision itself is never written: what follows goes by memory alone.
        if (!isDecision) return effects
        const { records } = effects
        for (const record of records.splice(0)) this.replay(record, nowMs)
        return effects
      },
    )
  }),
  bug('T7', 'old-clients-trusted', 'partitions that a client says it added are not verified', () =>
    patch(TransactionShard.prototype, 'verifyPartitions', requestId =>
      replyOnly(requestId, { error: 'NONE', isInTransaction: () => true }),
    ),
  ),
  bug('T7', 'nobody-added', 'records take part in a transaction without the coordinator', () => {
    const { addPartitions } = TransactionShard.prototype
    return patch(
      TransactionShard.prototype,
      'addPartitions',
      function (this: TransactionShard, requestId, request, nowMs) {
        return request.clientVersion === 2
          ? replyOnly(requestId, 'NONE')
          : addPartitions.call(this, requestId, request, nowMs)
      },
    )
  }),
  bug('T7', 'guards-outlive-markers', 'a late batch begins a transaction after its marker', () =>
    patch(TransactionGuards.prototype, 'onMarker', () => {}),
  ),
  bug('T8', 'fenced-in-words', 'the epoch stays when an open transaction is taken over', () => {
    const { initProducer } = TransactionShard.prototype
    return patch(
      TransactionShard.prototype,
      'initProducer',
      function (this: TransactionShard, requestId, request, nowMs) {
        const effects = initProducer.call(this, requestId, request, nowMs)
        const records = effects.records.map(record =>
          record.value?.state === 'PrepareAbort'
            ? {
                ...record,
                value: { ...record.value, producerEpoch: record.value.producerEpoch - 1 },
              }
            : record,
        )
        return { ...effects, records }
      },
    )
  }),
  bug('T9', 'next-at-once', 'a transaction may begin before the markers of the last one', () => {
    const { addPartitions } = TransactionShard.prototype
    return patch(
      TransactionShard.prototype,
      'addPartitions',
      function (this: TransactionShard, requestId, request, nowMs) {
        const effects = addPartitions.call(this, requestId, request, nowMs)
        // Otherwise the request waits until all markers are written.
        const isPostponed = effects.replies.length === 0
        const replies = isPostponed ? [{ requestId, response: 'NONE' }] : effects.replies
        return { ...effects, replies }
      },
    )
  }),
  bug('T10', 'open-is-stable', 'the last stable offset is the high watermark', () =>
    patchGetter(Log.prototype, 'lastStableOffset', function (this: Log) {
      return this.highWatermark
    }),
  ),
  bug('T10', 'old-coordinators-heard', 'a marker of an earlier coordinator is accepted', () =>
    patchRefusals('TRANSACTION_COORDINATOR_FENCED'),
  ),
  bug('T11', 'no-aborted-list', 'consumers are not told which transactions were aborted', () => {
    const { read } = Log.prototype
    return patch(Log.prototype, 'read', function (this: Log, request) {
      return read.call(this, { ...request, withAborted: false })
    })
  }),
  bug('T12', 'offsets-at-once', 'offsets of a transaction count before it is committed', () => {
    const { replay } = GroupShard.prototype
    return patch(GroupShard.prototype, 'replay', function (this: GroupShard, record, nowMs) {
      replay.call(this, record, nowMs, NO_PRODUCER_ID)
    })
  }),
  bug('T13', 'no-time-out', 'a transaction whose producer is gone stays open', () => {
    const { expire } = TransactionShard.prototype
    return patch(TransactionShard.prototype, 'expire', function (this: TransactionShard, nowMs) {
      const effects = expire.call(this, nowMs)
      const { records } = effects
      const isAbort = records.some(({ value }) => value?.state === 'PrepareAbort')
      if (isAbort) records.splice(0)
      return effects
    })
  }),
]
