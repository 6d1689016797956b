import { MemoryBudget } from '@weir/core'
import t from 'tap'
import { ShareSessions } from './share-sessions.ts'

t.test('share sessions and their partitions are limited in bytes', async t => {
  const budget = new MemoryBudget(10_000)
  const sessions = new ShareSessions(
    () => 2_000,
    { maySurvive: () => false, onEnd: () => undefined },
    budget,
  )
  const open = (memberId: string) =>
    sessions.open({ groupId: 'g', memberId, epoch: 0, connectionId: 1 })
  t.match(open('m'.repeat(32_000)), { error: 'SHARE_SESSION_LIMIT_REACHED' })
  open('m')
  const choice = open('m')
  if (choice.kind !== 'session') throw new Error(choice.error)
  for (let partitionIndex = 0; partitionIndex < 1_000; partitionIndex++) {
    choice.session.add({ topicId: 't', partitionIndex })
  }
  t.equal(choice.session.partitions.size, 46)
  sessions.onConnectionClosed(1)
  t.equal(budget.usedBytes, 0)
})
