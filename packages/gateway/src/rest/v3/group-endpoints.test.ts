import t from 'tap'
import { knownLags } from './group-endpoints.ts'

const place = { topic: 't', committed: 2, committedEpoch: 0, member: null }
const known = { ...place, partition: 0, endOffset: 9, lag: 7, gap: null }
const unknown = { ...place, partition: 1, endOffset: null, lag: null, gap: 'LEADER_NOT_AVAILABLE' }

t.test('an unknown lag is an error that names its partition, never 0', async t => {
  const refusal = { status: 503, message: /t-1 \(LEADER_NOT_AVAILABLE\).*at least 7/ }
  t.throws(() => knownLags([known, unknown]), refusal)
  t.match(knownLags([known, { ...unknown, committed: null }]), [{ log_end_offset: 9, lag: 7 }])
})
