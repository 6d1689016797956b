// Counts what the switches of a finished run have really done, so that an idle switch is noticed.

import { originalOf, type Stored } from './model.ts'
import type { Stage } from './plan.ts'
import type { Reading, Sharing } from './visibility.ts'

export function countStored(stage: Stage, last: Reading): void {
  const { sent, stored, rules } = stage.history
  const count = (name: string, test: (record: Stored) => boolean) =>
    stage.count(name, stored.filter(test).length)
  const firstOffset = rules.retentionMs === null ? 0 : (last.seen[0]?.offset ?? last.endOffset)
  const isCompacted = ({ offset }: Stored) =>
    offset >= firstOffset && !last.seen.some(each => each.offset === offset)
  const isLastOfKey = (record: Stored) =>
    stored.findLast(each => each.sent.key === record.sent.key) === record
  stage.count('records stored', stored.length)
  count('records past retention', each => each.offset < firstOffset)
  count('records compacted', isCompacted)
  count(
    'tombstones removed',
    each => each.sent.isTombstone && isLastOfKey(each) && isCompacted(each),
  )
  count('records committed', each => each.sent.transaction !== null && each.state === 'committed')
  count('records aborted', each => each.state === 'aborted')
  count('scheduled records arrived', each => each.sent.dueMs !== null && !each.isCopy)
  count('records redriven', each => each.isCopy)
  const plain = sent.filter(each => each.transaction === null)
  stage.count('duplicates dropped', plain.filter(each => !originalOf(stage.history, each)).length)
}

export function countShared(stage: Stage, { deliveries, deadOffsets, isQueue }: Sharing): void {
  const { stored, rules } = stage.history
  if (rules.ttlMs !== null && rules.retentionMs === null && rules.deleteRetentionMs === null) {
    const skipped = stored.filter(
      ({ state, offset }) =>
        state === 'committed' && !deliveries.some(each => each.offset === offset),
    )
    stage.count('records expired', skipped.length)
  }
  if (!isQueue) return
  stage.count('dead-letter records', deadOffsets.length)
  const recordAt = (offset: number) => stored.find(each => each.offset === offset)
  // The deliveries of records that were in the log while a worker held another one of their kind.
  const behind = (field: 'key' | 'tenant') =>
    deliveries.filter(({ offset }) => {
      const record = recordAt(offset)
      return deliveries.some(
        other =>
          other.offset < offset &&
          recordAt(other.offset)?.sent[field] === record?.sent[field] &&
          other.answeredMs > (record?.committedMs ?? 0),
      )
    }).length
  if (rules.isOrderedByKey) stage.count('deliveries behind their key', behind('key'))
  if (rules.tenantLimit !== null) stage.count('deliveries behind their tenant', behind('tenant'))
}
