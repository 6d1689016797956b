import t from 'tap'
import type { Partition } from '../../partition/partition.ts'
import { PartitionWatchers } from '../../partition/partition-watchers.ts'
import { ShareWaiters } from './share-waiters.ts'

/** Members by name; `woken` has the names of those that were woken, in order. */
function membersOf(...names: string[]) {
  const watchers = new PartitionWatchers()
  const partition = { watchers } as unknown as Partition
  const waiters = new ShareWaiters(partition)
  const woken: string[] = []
  const members = new Map(names.map(name => [name, () => void woken.push(name)]))
  for (const member of members.values()) waiters.add(member)
  const leave = (name: string) => waiters.remove(members.get(name) ?? (() => undefined))
  /** The request is answered, and the member sends the next one. */
  const again = (name: string) => {
    leave(name)
    waiters.add(members.get(name) ?? (() => undefined))
  }
  return { waiters, woken, leave, again, change: () => watchers.tellAll(partition) }
}

t.test('who finds records wakes the next one, until one finds nothing', async t => {
  const { waiters, woken, change } = membersOf('a', 'b', 'c')
  change()
  t.same(woken, ['a'])
  waiters.found()
  t.same(woken, ['a', 'b'], 'before the first one has locked anything')
  waiters.nothingLeft()
  waiters.settled()
  t.same(woken, ['a', 'b', 'a'], 'what was found may have been given back')
  waiters.nothingLeft()
  t.same(woken, ['a', 'b', 'a'])
})

t.test('members take turns, however often there is news of the same records', async t => {
  const { waiters, woken, again, change } = membersOf('a', 'b')
  for (let round = 0; round < 4; round++) {
    change()
    waiters.nothingLeft()
    woken.length = 0
    change()
    const taker = woken[0] ?? ''
    t.equal(taker, round % 2 === 0 ? 'a' : 'b')
    waiters.found()
    waiters.settled()
    again(taker)
    waiters.nothingLeft()
  }
})

t.test('who was woken and leaves without a look wakes the next one', async t => {
  const { woken, leave, change } = membersOf('a', 'b')
  change()
  leave('a')
  t.same(woken, ['a', 'b'])
  leave('b')
  change()
  t.same(woken, ['a', 'b'], 'nobody waits any more')
})

t.test('all are woken when the partition moves', async t => {
  const { waiters, woken } = membersOf('a', 'b', 'c')
  waiters.close()
  t.same(woken, ['a', 'b', 'c'])
})
