import { MemoryBudget } from '@weir/core'
import t from 'tap'
import { MetadataImage } from './image.ts'
import { PartitionMemory } from './partition-memory.ts'
import type { MetadataRecord } from './records.ts'

const topic = (name: string, partitionCount: number) =>
  [
    { kind: 'topic', name, topicId: name },
    ...Array(partitionCount).fill({ kind: 'partition', topicId: name, replicas: [1] }),
  ] as MetadataRecord[]

t.test('partitions are refused at the limit until a topic is deleted', async t => {
  const budget = new MemoryBudget(100_000)
  const memory = new PartitionMemory(new MetadataImage(), budget)
  t.equal(memory.problemOf(topic('a', 10)), null)
  for (const record of topic('a', 10)) memory.replay(record)
  t.match(memory.problemOf(topic('b', 10)), { error: 'POLICY_VIOLATION', message: /100000 bytes/ })
  t.equal(memory.problemOf(topic('__consumer_offsets', 50)), null)
  memory.replay({ kind: 'removeTopic', topicId: 'a' })
  t.equal(budget.usedBytes, 0)
  t.equal(memory.problemOf(topic('b', 10)), null)
})
