import type { ReadResult } from '@weir/log'
import t from 'tap'
import { batchWithRecords } from '../../partition/batch-with-records.ts'
import { batchOf } from '../../testing/data-plane.ts'
import { spansOf } from './log-spans.ts'

t.test(
  'a batch without records is not delivered, since librdkafka would never acknowledge it',
  async t => {
    const chunks = [batchWithRecords(batchOf(['dropped']), 0, []), batchOf(['kept'])]
    const spans = spansOf({ chunks, abortedTransactions: null } as unknown as ReadResult)
    t.same(
      spans.map(span => span.isDeliverable),
      [false, true],
    )
  },
)
