// The table of scenarios: what is sent, over how many connections. run.ts runs them.

import type { Codec } from '@weir/protocol'
import type { GroupProtocol } from './groups/group-load.ts'
import type { QueueShape } from './queue-load.ts'

export interface Scenario {
  readonly name: string
  readonly title: string
  readonly kind:
    | 'produce'
    | 'fetch'
    | 'tail'
    | 'transactions'
    | 'share'
    | 'groups'
    | 'rebalance'
    | 'queue'
    | 'restart'
  readonly connections: number
  /** Requests in flight per connection. */
  readonly inFlight: number
  /** A produce request has a batch for each of so many partitions. */
  readonly partitionsPerRequest: number
  /** Records per batch. */
  readonly recordCount: number
  readonly recordBytes: number
  readonly acks: number
  /**
   * The codec of batches. With 'none' they hold random bytes, otherwise text that looks like
   * events.
   */
  readonly codec: Codec
  /** The partitions of the topic; null uses the option. */
  readonly partitions: number | null
  /** The rate of all connections together; null sends as fast as responses arrive. */
  readonly requestsPerSecond: number | null
  readonly topicConfigs: Readonly<Record<string, string>>
  /** The values name a schema that is registered for the topic. Only Weir checks that. */
  readonly hasSchema: boolean
  /** Over TLS, where the brokers have such a listener. */
  readonly isEncrypted: boolean
  /** Also on a broker with an authorizer and many ACLs. */
  readonly hasAcls: boolean
  /** Bytes per partition that are written before records are read. */
  readonly loadedBytes: number
  /** Records have so many keys, in turn; 0: none. */
  readonly keys: number
  /** Records are scheduled (`weir.schedule.to`), for a time that does not come. */
  readonly isLater: boolean
  /** Only for the kinds `groups` and `rebalance`. */
  readonly groups: GroupsShape | null
  /** Only for the kind `queue`, which only Weir knows. */
  readonly queue: QueueShape | null
  /** Only for the kind `rebalance`. Its result is one time, stored as the median latency. */
  readonly rebalance: RebalanceCause | null
}

/** The event after which a group has to rebalance. */
export type RebalanceCause = 'join' | 'leave'

export interface GroupsShape {
  readonly protocol: GroupProtocol
  readonly groups: number
  /** Also the number of partitions of their topic. */
  readonly membersPerGroup: number
  readonly commitIntervalMs: number
}

/** Where scheduled records arrive. */
export const LATER_TARGET = 'weir-bench-arrived'

const LARGE_GROUP = { groups: 1, membersPerGroup: 100, commitIntervalMs: 5_000 }

const MANY_GROUPS = { groups: 500, membersPerGroup: 4, commitIntervalMs: 1_000 }

const PRODUCE: Omit<Scenario, 'name' | 'title'> = {
  kind: 'produce',
  connections: 6,
  inFlight: 5,
  partitionsPerRequest: 1,
  recordCount: 1,
  recordBytes: 100,
  acks: -1,
  codec: 'none',
  partitions: null,
  requestsPerSecond: null,
  topicConfigs: {},
  hasSchema: false,
  isEncrypted: false,
  hasAcls: false,
  loadedBytes: 0,
  keys: 0,
  isLater: false,
  groups: null,
  queue: null,
  rebalance: null,
}

/** 100 records of 1,000 bytes: a request of 100 KB. */
const LARGE = { recordCount: 100, recordBytes: 1_000 }

/** Small batches for many partitions, as producers with keys send them. */
const WIDE = {
  partitions: 1_000,
  partitionsPerRequest: 50,
  recordBytes: 1_000,
  connections: 20,
  inFlight: 2,
}

const PROTOCOLS = ['classic', 'consumer'] as const

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const

/** A backlog of records of 100 bytes, in batches as producers send them. */
function backlog(records: number, partitions: number, keys: number) {
  const { recordBytes } = PRODUCE
  return { partitions, keys, recordCount: 100, loadedBytes: (records / partitions) * recordBytes }
}

/** Settings of queues (docs/reference/queues.md). */
const QUEUES: readonly Scenario[] = [
  ...[1, 32].map(members => ({
    ...PRODUCE,
    ...backlog(50_000, 4, 1_000),
    name: `queue-order-${members}`,
    title: `queue in order by key, 4 partitions, handlers of 10 ms, ${members} members`,
    kind: 'queue' as const,
    queue: {
      groupSettings: { 'weir.share.order': 'key' },
      members,
      handlerMs: 10,
      prefetch: 10,
      othersEveryMs: null,
    },
  })),
  ...[0, 1_000_000].map(records => ({
    ...PRODUCE,
    ...backlog(records, 1, 1),
    name: records === 0 ? 'queue-fair' : 'queue-fair-backlog',
    title: `fair queue, 100 records/s of 100,000 tenants, a backlog of ${records} of another one: their wait`,
    kind: 'queue' as const,
    queue: {
      groupSettings: { 'weir.share.fair.by': 'key', 'weir.share.pending.max': '2000000' },
      members: 8,
      handlerMs: 2,
      // What a member has in advance is in the order of the log.
      prefetch: 0,
      othersEveryMs: 10,
    },
  })),
  {
    ...PRODUCE,
    ...backlog(1_000_000, 4, 1_000),
    name: 'queue-later',
    title:
      '1,000,000 scheduled records: from a restart until a new one arrives (p50); memory when idle for 5 s',
    kind: 'restart',
    isLater: true,
    topicConfigs: { 'weir.schedule.to': LATER_TARGET },
  },
]

export const SCENARIOS: readonly Scenario[] = [
  {
    ...PRODUCE,
    ...LARGE,
    name: 'produce-large',
    title: 'produce, 100 KB requests, acks=all, 6 connections x 5 in flight',
  },
  {
    ...PRODUCE,
    ...LARGE,
    name: 'produce-schemas',
    title: 'produce, 100 KB requests to a topic that checks schemas, 6 connections x 5 in flight',
    topicConfigs: { 'confluent.value.schema.validation': 'true' },
    hasSchema: true,
  },
  {
    ...PRODUCE,
    name: 'produce-16k',
    title: 'produce, 16 KB requests of 1,000-byte records, acks=all, 6 connections x 5 in flight',
    recordCount: 16,
    recordBytes: 1_000,
  },
  {
    ...PRODUCE,
    name: 'produce-1m',
    title: 'produce, 1 MB requests of 1,000-byte records, acks=all, 6 connections x 5 in flight',
    recordCount: 1_000,
    recordBytes: 1_000,
  },
  ...CODECS.map(codec => ({
    ...PRODUCE,
    ...LARGE,
    name: `produce-${codec}`,
    title: `produce, requests of 100 KB before ${codec}, acks=all, 6 connections x 5 in flight`,
    codec,
  })),
  {
    ...PRODUCE,
    name: 'produce-small',
    title: 'produce, one 100-byte record a request, acks=all, 16 connections x 5 in flight',
    connections: 16,
  },
  {
    ...PRODUCE,
    name: 'produce-one',
    title: 'produce, one 100-byte record, one request at a time',
    connections: 1,
    inFlight: 1,
  },
  {
    ...PRODUCE,
    name: 'produce-rate',
    title: 'produce, one 100-byte record a request, 5,000 requests/s by the timetable',
    connections: 4,
    inFlight: 1_000,
    requestsPerSecond: 5_000,
  },
  {
    ...PRODUCE,
    name: 'partitions-1000',
    title: 'produce, one 100-byte record a request, 1,000 partitions in turn, 16 connections x 5',
    connections: 16,
    partitions: 1_000,
  },
  {
    ...PRODUCE,
    ...WIDE,
    name: 'produce-wide',
    title: 'produce, 1,000 partitions, 50 per request with 1 KB each, 20 connections x 2 in flight',
  },
  {
    ...PRODUCE,
    ...WIDE,
    name: 'produce-wide-synced',
    title: 'produce, 1,000 partitions, 50 per request with 1 KB each, flush.messages=1',
    topicConfigs: { 'flush.messages': '1' },
  },
  {
    ...PRODUCE,
    name: 'connections-1000',
    title: 'produce, one 100-byte record a request, 1,000 connections, one in flight each',
    connections: 1_000,
    inFlight: 1,
  },
  {
    ...PRODUCE,
    name: 'produce-synced',
    title: 'produce, every ack after an fsync, 16 connections x 5 in flight',
    connections: 16,
    topicConfigs: { 'flush.messages': '1' },
  },
  {
    ...PRODUCE,
    ...LARGE,
    name: 'fetch',
    title: 'fetch from the start, 1 MiB a partition, 6 connections',
    kind: 'fetch',
    inFlight: 1,
    loadedBytes: 100_000_000,
  },
  {
    ...PRODUCE,
    ...LARGE,
    name: 'produce-tls',
    title: 'produce over TLS, 100 KB requests, acks=all, 6 connections x 5 in flight',
    isEncrypted: true,
  },
  {
    ...PRODUCE,
    ...LARGE,
    name: 'fetch-tls',
    title: 'fetch over TLS from the start, 1 MiB a partition, 6 connections',
    kind: 'fetch',
    inFlight: 1,
    loadedBytes: 100_000_000,
    isEncrypted: true,
  },
  {
    ...PRODUCE,
    name: 'produce-acls',
    title:
      'produce, one 100-byte record a request, 16 connections x 5, without and with 1,000 ACLs',
    connections: 16,
    hasAcls: true,
  },
  {
    ...PRODUCE,
    name: 'tail',
    title: 'produce to consume, 100-byte records, 1,000 records/s by the timetable',
    kind: 'tail',
    connections: 1,
    inFlight: 1_000,
    requestsPerSecond: 1_000,
  },
  {
    ...PRODUCE,
    name: 'transactions',
    title: 'transactions of ten 1,000-byte records over two partitions with offsets, 16 producers',
    kind: 'transactions',
    connections: 16,
    inFlight: 1,
    recordCount: 10,
    recordBytes: 1_000,
  },
  ...[1, 8, 64].map(connections => ({
    ...PRODUCE,
    ...LARGE,
    name: `share-${connections}`,
    title: `1 KB records through a share group, ${connections} consumer${connections === 1 ? '' : 's'}`,
    kind: 'share' as const,
    connections,
    inFlight: 1,
    // Each is read once.
    loadedBytes: 250_000_000,
  })),
  {
    ...PRODUCE,
    name: 'groups-classic',
    title: 'classic groups: 500 of 4 members, each with a heartbeat in 3 s and a commit a second',
    kind: 'groups',
    groups: { ...MANY_GROUPS, protocol: 'classic' },
  },
  {
    ...PRODUCE,
    name: 'groups-consumer',
    title: 'consumer groups: 500 of 4 members, each with a heartbeat in 5 s and a commit a second',
    kind: 'groups',
    groups: { ...MANY_GROUPS, protocol: 'consumer' },
  },
  ...PROTOCOLS.flatMap(protocol => [
    {
      ...PRODUCE,
      name: `rebalance-${protocol}`,
      title: `a ${protocol} group of 100 members: from the first to join until it is stable (p50)`,
      kind: 'rebalance' as const,
      groups: { ...LARGE_GROUP, protocol },
      rebalance: 'join' as const,
    },
    {
      ...PRODUCE,
      name: `rebalance-${protocol}-leave`,
      title: `a ${protocol} group of 100 members: one leaves, until it is stable again (p50)`,
      kind: 'rebalance' as const,
      groups: { ...LARGE_GROUP, protocol },
      rebalance: 'leave' as const,
    },
  ]),
  ...QUEUES,
]

export function scenarioByName(name: string): Scenario | undefined {
  return SCENARIOS.find(scenario => scenario.name === name)
}
