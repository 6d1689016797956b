import type { Services } from '@weir/broker/inspect'
import type { PartitionImage, TopicImage } from '@weir/controller'
import t from 'tap'
import { sickPartitions } from '../topics/partition-health.ts'
import { diskFindings, nodeFindings, partitionFindings } from './findings.ts'
import type { NodePart } from './node-part.ts'

const NOW_MS = 1_000_000

function topic(name: string, ...partitions: Partial<PartitionImage>[]): TopicImage {
  const whole = { leader: 1, isr: [1, 2, 3], elr: [], replicas: [1, 2, 3] }
  return {
    name,
    partitions: partitions.map((each, partitionIndex) => ({ ...whole, ...each, partitionIndex })),
  } as unknown as TopicImage
}

function servicesWith(topics: readonly TopicImage[], stopped: readonly number[]): Services {
  return {
    metadata: { topics, isActive: (id: number) => !stopped.includes(id) },
    replicaManager: { getPartition: () => undefined },
    settings: {
      topicConfig: (name: string) => ({ minInsyncReplicas: name === 'relaxed' ? 1 : 2 }),
    },
  } as unknown as Services
}

function findingsOf(services: Services, node3SeenMs: number) {
  const parts = [{ lastSeenMs: { 3: node3SeenMs } }] as unknown as NodePart[]
  return partitionFindings(services, sickPartitions(services), parts, NOW_MS)
}

t.test('partitions with one cause are one finding, worst first, with the next step', async t => {
  const topics = [
    topic('orders', { isr: [1, 2] }, { isr: [1, 2] }, {}),
    topic('payments', { isr: [1] }),
    topic('logs', { leader: -1, isr: [3], replicas: [3] }),
  ]
  const services = servicesWith(topics, [3])
  t.match(findingsOf(services, NOW_MS - 60_000), [
    {
      level: 'bad',
      text: /^logs\/0 is offline: the latest records are only on broker 3/,
      fix: 'Start broker 3.',
    },
    {
      level: 'bad',
      text: /^payments\/0 rejects writes with acks=all/,
      to: '/topics/payments?tab=partitions',
    },
    {
      level: 'warn',
      text: /^2 partitions \(orders\) are under-replicated: broker 3 is offline/,
      sinceMs: NOW_MS - 60_000,
    },
  ])
})

t.test('min.insync.replicas is that of the topic, also on a node without a copy', async t => {
  const services = servicesWith([topic('relaxed', { isr: [1] })], [3])
  t.match(findingsOf(services, NOW_MS - 60_000), [{ text: /^relaxed\/0 is under-replicated/ }])
})

t.test('a node that has just gone is no finding, and one that does not answer is', async t => {
  const services = servicesWith([topic('orders', { isr: [1, 2] })], [3])
  t.same(findingsOf(services, NOW_MS - 5_000), [])
  const silent = [{ nodeId: 2, reason: 'no answer in 2 s' }]
  t.match(nodeFindings(services, silent, new Map()), [
    {
      text: /^Broker 2 is active in the cluster but does not respond.*no answer in 2 s/,
      to: '/nodes',
    },
  ])
})

t.test('a disk is only called full if its size is known', async t => {
  const disk = { path: '/data', isOnline: true, failure: null, freeBytes: 0, growthBytesPerDay: 9 }
  const findings = (totalBytes: number) =>
    diskFindings([{ nodeId: 1, disks: [{ ...disk, totalBytes }] }] as unknown as NodePart[])
  t.same(findings(0), [])
  t.match(findings(100), [{ text: /100 % full/ }])
})
