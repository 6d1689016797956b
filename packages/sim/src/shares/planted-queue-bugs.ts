// Rules of share groups and queues, broken on purpose (docs/reference/queues.md). The production code has no switches.

import {
  DeadLetterSender,
  DedupWindow,
  PartitionDeliveries,
  RecordQueue,
  Schedule,
  ShareState,
  ShareStateShard,
} from '@weir/broker/internals'
import { SHARE_BUGS } from '../cluster/planted-share-bugs.ts'
import { both, bug, type PlantedClusterBug, patch, patchGetter } from '../cluster/planting.ts'

const NOBODY = 0
const EARLY_MS = 700
const MAX_EPOCH = 0x7fff_ffff

type Traits = Parameters<RecordQueue['add']>[1]

/** The choice sees other traits than the records have. */
function withTraits(change: Partial<Traits>): () => () => void {
  const { add, addUnderWay } = RecordQueue.prototype
  return both(
    () =>
      patch(RecordQueue.prototype, 'add', function (this: RecordQueue, offset, traits) {
        add.call(this, offset, { ...traits, ...change })
      }),
    () =>
      patch(
        RecordQueue.prototype,
        'addUnderWay',
        function (this: RecordQueue, offset, traits, isHeld) {
          addUnderWay.call(this, offset, { ...traits, ...change }, isHeld)
        },
      ),
  )
}

const GROUP_BUGS: readonly PlantedClusterBug[] = [
  ...SHARE_BUGS,
  bug('S1', 'locks-end-early', 'a record is given to others while its lock runs', () => {
    const { expire } = PartitionDeliveries.prototype
    const { nextDeadlineMs } = PartitionDeliveries.prototype
    return both(
      () =>
        patch(PartitionDeliveries.prototype, 'expire', function (this: PartitionDeliveries, nowMs) {
          return expire.call(this, nowMs + EARLY_MS)
        }),
      () =>
        patch(
          PartitionDeliveries.prototype,
          'nextDeadlineMs',
          function (this: PartitionDeliveries) {
            return nextDeadlineMs.call(this) - EARLY_MS
          },
        ),
    )()
  }),
  bug('S1', 'counts-forgotten', 'a new leader begins to count deliveries anew', () => {
    const batches = Object.getOwnPropertyDescriptor(ShareState.prototype, 'stateBatches')?.get
    return patchGetter(ShareState.prototype, 'stateBatches', function (this: ShareState) {
      const known = batches?.call(this) as ShareState['stateBatches']
      return known.map(each => ({ ...each, deliveryCount: 0 }))
    })
  }),
  bug('S1', 'leader-unfenced', 'what a former leader writes counts', () => {
    const { write } = ShareStateShard.prototype
    return patch(
      ShareStateShard.prototype,
      'write',
      function (this: ShareStateShard, requestId, partitions, nowMs) {
        const trusted = partitions.map(each => ({ ...each, leaderEpoch: MAX_EPOCH }))
        const effects = write.call(this, requestId, trusted, nowMs)
        const leaderEpoch = partitions[0]?.leaderEpoch ?? 0
        const records = effects.records.map(
          record =>
            ({
              ...record,
              value: record.value && { ...record.value, leaderEpoch },
            }) as typeof record,
        )
        return { ...effects, records }
      },
    )
  }),
  bug('S1', 'reset-unfenced', 'writes from before a reset of the group count after it', () => {
    const { write } = ShareStateShard.prototype
    return patch(
      ShareStateShard.prototype,
      'write',
      function (this: ShareStateShard, requestId, partitions, nowMs) {
        const fresh = partitions.map(each => ({ ...each, stateEpoch: MAX_EPOCH }))
        return write.call(this, requestId, fresh, nowMs)
      },
    )
  }),
  bug(
    'S1',
    'no-snapshots',
    'the state topic is pruned without a snapshot of what was there',
    () => {
      const { refresh } = ShareStateShard.prototype
      return patch(
        ShareStateShard.prototype,
        'refresh',
        function (this: ShareStateShard, requestId, hasTopic, nowMs) {
          return { ...refresh.call(this, requestId, hasTopic, nowMs), records: [] }
        },
      )
    },
  ),
  bug('S1', 'letters-dropped', 'records are given up when their dead letter topic is missing', () =>
    patch(DeadLetterSender.prototype, 'send', (_share, letters, onDone) => onDone(letters)),
  ),
  bug('S2', 'locks-unlimited', 'members hold any number of records', () =>
    patchGetter(PartitionDeliveries.prototype, 'lockedCount', () => 0),
  ),
]

const QUEUE_BUGS: readonly PlantedClusterBug[] = [
  bug('order', 'keys-ignored', 'records of a key do not wait for each other', () =>
    withTraits({ key: NOBODY })(),
  ),
  bug('fairness', 'tenants-ignored', 'a tenant with a backlog comes before the others', () =>
    withTraits({ tenant: NOBODY })(),
  ),
  bug('priority', 'priorities-ignored', 'records come in the order of the log', () =>
    withTraits({ priority: 0 })(),
  ),
  bug('back-off', 'no-rest', 'a failed record comes again at once', () => {
    const { finishWrite } = PartitionDeliveries.prototype
    return patch(
      PartitionDeliveries.prototype,
      'finishWrite',
      function (this: PartitionDeliveries, isWritten, nowMs) {
        return finishWrite.call(this, isWritten, isWritten ? Number.POSITIVE_INFINITY : nowMs)
      },
    )
  }),
  bug('schedule', 'progress-forgotten', 'a new leader moves again what was moved', () =>
    patch(Schedule.prototype, 'replay', () => {}),
  ),
  bug('schedule', 'moved-early', 'records are moved before their time', () => {
    const { take } = Schedule.prototype
    const next = Object.getOwnPropertyDescriptor(Schedule.prototype, 'nextDueMs')?.get
    return both(
      () =>
        patch(Schedule.prototype, 'take', function (this: Schedule, nowMs, maxCount) {
          return take.call(this, nowMs + EARLY_MS, maxCount)
        }),
      () =>
        patchGetter(Schedule.prototype, 'nextDueMs', function (this: Schedule) {
          return (next?.call(this) as number) - EARLY_MS
        }),
    )()
  }),
  bug('deduplication', 'ids-forgotten', 'a second copy of a record is stored', () =>
    patch(DedupWindow.prototype, 'withoutDuplicates', batch => batch),
  ),
  bug('until consumed', 'deleted-ahead', 'records go before their group has passed them', () => {
    const { summarize } = ShareStateShard.prototype
    return patch(
      ShareStateShard.prototype,
      'summarize',
      function (this: ShareStateShard, requestId, partitions) {
        const effects = summarize.call(this, requestId, partitions)
        const replies = effects.replies.map(reply => ({
          ...reply,
          response: (reply.response as { startOffset: number }[]).map(each => ({
            ...each,
            startOffset: each.startOffset + 10,
          })),
        }))
        return { ...effects, replies }
      },
    )
  }),
  bug(
    'time to live',
    'expired-kept',
    'records that are too old are neither given nor settled',
    () => patch(PartitionDeliveries.prototype, 'expireRecord', () => {}),
  ),
]

export const PLANTED_QUEUE_BUGS: readonly PlantedClusterBug[] = [...GROUP_BUGS, ...QUEUE_BUGS]
