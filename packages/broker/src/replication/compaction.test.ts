// Compaction on several replicas: a tombstone or a transaction marker stays until every replica has
// compacted past it, however long one of them is away.

import { batchPositions, buildRecordBatch, records } from '@weir/protocol'
import t from 'tap'
import { ReplicaCluster } from '../testing/replica-cluster.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
const log = {
  cleanupCompact: true,
  cleanupDelete: false,
  segmentMs: 300,
  deleteRetentionMs: 500,
  minCleanableDirtyRatio: 0,
}
const PRODUCER = { producerId: 7, producerEpoch: 0 }

async function start() {
  const cluster = await ReplicaCluster.start({ brokers: 3, config: { log } })
  await cluster.createTopic('a', TOPIC_ID, [[1, 2, 3]])
  const leader = cluster.node(1).partition('a')
  const nowMs = () => cluster.node(1).life.env.clock.nowMs()
  const send = (key: string, value: string | null, options = {}) => {
    const batch = buildRecordBatch([{ timestamp: nowMs(), key, value }], options)
    t.match(leader.appendAsLeader(batch, 'client', nowMs(), 'unverified'), { kind: 'appended' })
  }
  const end = (isCommit: boolean) => {
    const marker = { ...PRODUCER, coordinatorEpoch: 0, isCommit, transactionVersion: 0 }
    t.match(leader.appendMarker(marker, nowMs()), { kind: 'appended' })
  }
  const compactFor = async (rounds: number) => {
    for (let round = 0; round < rounds; round++) {
      send('filler', 'x')
      await cluster.run(10_000)
      for (const node of cluster.nodes.values()) {
        if (node.isUp) await cluster.sim.complete(node.life.logManager.runCleaner())
      }
    }
  }
  /** What the replica has, apart from the filler. */
  const stored = async (id: number) => {
    const found: string[] = []
    const partition = cluster.node(id).partition('a')
    for (let fetchOffset = 0; fetchOffset < partition.highWatermark; ) {
      const request = { fetchOffset, maxBytes: 1e6, minOneBatch: true, view: 'logEnd' } as const
      const read = await cluster.sim.complete(Promise.resolve(partition.read(request)))
      if (read.kind === 'failed') throw new Error(read.message)
      for (const chunk of read.chunks) {
        for (const at of batchPositions(chunk)) {
          for (const { key, value } of records(chunk, at)) {
            found.push(
              key?.[0] === 0 ? (['abort', 'commit'][key[3] ?? 0] ?? '') : `${key}=${value}`,
            )
          }
        }
      }
      fetchOffset = read.endOffset
      read.release()
    }
    return found.filter(each => each !== 'filler=x')
  }
  return { cluster, send, end, compactFor, stored }
}

t.test('a replica that was away receives the tombstones and markers that it missed', async t => {
  const { cluster, send, end, compactFor, stored } = await start()
  const transactional = { ...PRODUCER, isTransactional: true }
  send('deleted', 'old')
  send('aborted', 'never', { ...transactional, baseSequence: 0 })
  await cluster.converge('a')
  await cluster.node(3).stop()
  end(false)
  send('deleted', null)
  send('committed', 'yes', { ...transactional, baseSequence: 1 })
  end(true)
  await compactFor(8)
  const kept = ['abort', 'deleted=null', 'committed=yes', 'commit']
  t.same(await stored(1), kept, 'the leader keeps them')
  t.same(await stored(2), kept, 'so does the follower, which may become the leader')

  await cluster.node(3).start(true)
  await cluster.converge('a')
  t.same(await stored(3), ['deleted=old', 'aborted=never', ...kept])
  await compactFor(5)
  for (const id of [1, 2, 3]) {
    t.same(await stored(id), ['committed=yes', 'commit'], `broker ${id} removes them in the end`)
  }
})
