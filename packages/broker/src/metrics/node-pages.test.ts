import { readFileSync } from 'node:fs'
import type { HttpRequest, HttpResponse } from '@weir/core'
import { metricRows, type ProcessProbe } from '@weir/core/metrics'
import {
  buildRecordBatch,
  createTopicsApi,
  fetchApi,
  offsetCommitApi,
  produceApi,
} from '@weir/protocol'
import t from 'tap'
import type { WeirNode } from '../node/weir-node.ts'
import { TestNode } from '../testing/test-node.ts'
import type { WireClient } from '../testing/wire-client.ts'
import { NodePages } from './node-pages.ts'

const PROBE: ProcessProbe = {
  read: () => ({
    startedAtMs: 1_000,
    cpuSeconds: 2,
    residentBytes: 3,
    heapUsedBytes: 4,
    externalBytes: 5,
    eventLoop: { boundsSeconds: [0.01], counts: [6, 7], sumSeconds: 8, holdCount: 7 },
    collections: [{ kind: 'minor', runCount: 9, seconds: 0.5 }],
    droppedLogLines: 0,
  }),
}
const GET: Omit<HttpRequest, 'path' | 'query'> = {
  method: 'GET',
  search: '',
  headers: new Map(),
  remoteAddress: '',
  signal: new AbortController().signal,
  readBody: async () => Buffer.alloc(0),
  memory: { take: async () => undefined, give: () => undefined, isInTheWay: false },
  async *chunks() {},
}
/** These have a series for each share group, and here is none. */
const OF_SHARE_GROUPS = new Set([
  'weir_share_records_waiting',
  'weir_share_records_resting',
  'weir_share_oldest_record_seconds',
  'weir_share_records_locked',
  'weir_share_records_set_aside',
  'weir_share_locks_expired',
])
const VALUES = ['one', 'two', 'three']
const ALL = new Map([['partitions', '1']])

function pagesOf(node: TestNode): NodePages {
  const { clock } = node.env
  return new NodePages({ clock, version: '1.2.3', nodeVersion: 'v20', probe: PROBE })
}

async function ask(
  node: TestNode,
  pages: NodePages,
  path: string,
  query = new Map(),
): Promise<HttpResponse & { readonly body: string }> {
  const response = await node.complete(pages.handle({ ...GET, path, query }))
  return { ...response, body: String(response.body) }
}

/** Three records in one topic, ten seconds apart, and a consumer that has read them. */
async function useNode(node: TestNode): Promise<WireClient> {
  const client = await node.connect()
  const topic = {
    name: 'orders',
    numPartitions: 2,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }
  await node.complete(
    client.request(createTopicsApi, 5, { topics: [topic], timeoutMs: 1_000, validateOnly: false }),
  )
  for (const value of VALUES) {
    const timestamp = node.env.clock.nowMs()
    const records = buildRecordBatch([{ timestamp, key: null, value }])
    await node.complete(
      client.request(produceApi, 9, {
        acks: 1,
        timeoutMs: 1_000,
        topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
      }),
    )
    await node.sim.run({ forMs: 10_000 })
  }
  await node.complete(
    client.request(fetchApi, 4, {
      maxWaitMs: 100,
      minBytes: 1,
      topics: [
        {
          topic: 'orders',
          partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }],
        },
      ],
    }),
  )
  return client
}

async function commit(node: TestNode, client: WireClient, groupId: string, offset: number) {
  const { groups } = node.node.services
  await node.complete(groups.find(groupId))
  const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }]
  await node.complete(
    client.request(offsetCommitApi, 5, {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name: 'orders', partitions }],
    }),
  )
}

t.test('all metrics in the table are exported with their values', async t => {
  const node = await TestNode.start()
  const client = await useNode(node)
  await commit(node, client, 'readers', 1)
  const pages = pagesOf(node)
  pages.onStarted(node.node)
  const { status, contentType, body } = await ask(node, pages, '/metrics', ALL)
  t.equal(status, 200)
  t.match(contentType, /^text\/plain; version=0\.0\.4/)
  for (const { name, kind, isOnRequest } of metricRows()) {
    // This one is left out while every lag is known.
    if (name === 'weir_group_lag_unknown_partitions') continue
    if (OF_SHARE_GROUPS.has(name)) continue
    t.ok(body.includes(`# TYPE ${name} ${kind}\n`), name)
    if (isOnRequest === true) continue
    const short = (await ask(node, pages, '/metrics')).body
    t.ok(short.includes(`# TYPE ${name} ${kind}\n`), `${name} without asking for partitions`)
  }
  const value = (series: string) => {
    const line = body.split('\n').find(each => each.startsWith(`${series} `))
    return line === undefined ? null : Number(line.slice(series.length + 1))
  }
  t.equal(value('weir_build_info{version="1.2.3",node_version="v20"}'), 1)
  t.equal(value('weir_ready'), 1)
  t.equal(value('weir_event_loop_holds_total'), 7)
  t.equal(value('weir_request_seconds_count{api="Produce"}'), 3)
  t.equal(value('weir_connections{listener="PLAINTEXT"}'), 1)
  t.equal(value('weir_topic_received_batches_total{topic="orders"}'), 3)
  const bytes = value('weir_topic_received_bytes_total{topic="orders"}')
  t.equal(bytes, value('weir_topic_sent_bytes_total{topic="orders"}'))
  t.equal(bytes, value('weir_topic_log_bytes{topic="orders"}'))
  t.equal(value('weir_topic_records{topic="orders"}'), 3)
  t.equal(value('weir_partition_high_watermark{topic="orders",partition="0"}'), 3)
  t.equal(value('weir_partition_high_watermark{topic="orders",partition="1"}'), 0)
  t.equal(value('weir_quorum_leader_id'), 1)
  t.equal(value('weir_groups{state="Empty"}'), 1)
  t.equal(value('weir_transactions{state="open"}'), 0)
  t.equal(value('weir_hanging_transaction_partitions'), 0)
  t.equal(value('weir_group_lag_records{group="readers",topic="orders"}'), 2)
  const seconds = value('weir_group_lag_seconds{group="readers",topic="orders"}') ?? 0
  t.ok(seconds >= 20 && seconds < 25, `the second record is ${seconds} s old`)
  await node.stop()
})

t.test('one area of the page can be rendered alone', async t => {
  const node = await TestNode.start()
  const pages = pagesOf(node)
  pages.onStarted(node.node)
  const query = new Map([['area', 'replication']])
  const { body } = await ask(node, pages, '/metrics', query)
  t.match(body, 'weir_partitions_led')
  t.notMatch(body, /weir_ready|weir_topic_|weir_quorum_/)
  t.match(await ask(node, pages, '/metrics', new Map([['area', 'replicas']])), {
    status: 400,
    body: "unknown area 'replicas': choose one of process, requests, cluster, topics, replication, groups, transactions\n",
  })
  await node.stop()
})

t.test(
  'lag is 0 at the end of the log, and counted from its start if the offset is older',
  async t => {
    const node = await TestNode.start()
    const client = await useNode(node)
    await commit(node, client, 'done', 3)
    await commit(node, client, 'behind', 0)
    const partition = node.node.services.replicaManager.getPartition('orders', 0)
    await node.complete(partition?.log.advanceLogStartOffset(2) ?? Promise.resolve())
    const pages = pagesOf(node)
    pages.onStarted(node.node)
    const { body } = await ask(node, pages, '/metrics')
    t.match(body, '\nweir_group_lag_records{group="done",topic="orders"} 0\n')
    t.match(body, '\nweir_group_lag_seconds{group="done",topic="orders"} 0\n')
    t.match(body, '\nweir_group_lag_records{group="behind",topic="orders"} 1\n')
    await node.stop()
  },
)

t.test('a node is alive immediately, and ready while its broker is not fenced', async t => {
  const node = await TestNode.start()
  const pages = pagesOf(node)
  t.match(await ask(node, pages, '/healthz'), { status: 200 })
  t.match(await ask(node, pages, '/readyz'), { status: 503, body: /the node is starting/ })
  t.match(await ask(node, pages, '/metrics'), { status: 200, body: '\nweir_ready 0\n' })
  pages.onStarted(node.node)
  t.match(await ask(node, pages, '/readyz'), { status: 200, body: 'ready\n' })
  const fenced = pagesOf(node)
  fenced.onStarted({ isBroker: true, isFenced: true } as WeirNode)
  t.match(await ask(node, fenced, '/readyz'), { status: 503, body: /the broker is fenced/ })
  pages.onStopping()
  t.match(await ask(node, pages, '/readyz'), { status: 503, body: /stopping/ })
  t.match(await ask(node, pages, '/healthz'), { status: 200 })
  t.match(await ask(node, pages, '/'), { status: 200, body: /\/metrics/ })
  const put = pages.handle({ ...GET, method: 'PUT', path: '/metrics', query: new Map() })
  t.match(await put, { status: 405, headers: { allow: 'GET, HEAD' } })
  await node.stop()
})

t.test('the dashboard uses metrics that exist', t => {
  const file = new URL('../../../../config/grafana/weir.json', import.meta.url)
  const dashboard = readFileSync(file, 'utf8')
  const names = new Set([...metricRows()].flatMap(({ name, kind }) => seriesOf(name, kind)))
  const used = new Set(dashboard.match(/\b(?:weir|process)_[a-z_]+/g))
  t.ok(used.size > 20)
  for (const name of used) t.ok(names.has(name), name)
  t.doesNotThrow(() => JSON.parse(dashboard))
  t.end()
})

function seriesOf(name: string, kind: string): string[] {
  return kind === 'histogram' ? [`${name}_bucket`, `${name}_sum`, `${name}_count`] : [name]
}
